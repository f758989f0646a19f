//! Drafts of a TLD's policy, and putting one in force. Only the panel offers them.

use crate::{ApiError, Context, Mutation, context::scan, operation::Prepared, tld::show::find_tld};
use registry::{
    Command, DomainName,
    tld::{self, DraftDrop, DraftKey, DraftSave, Policy, PolicySet, Tld, TldCreate},
};
use storage::{Read, View};

/// Saves a draft. Nothing changes for the TLD.
#[derive(Clone, Debug)]
pub struct SaveDraft {
    /// The number and version of the draft that is continued; `None` for a new one.
    pub based_on: Option<(u64, u32)>,
    pub tld: String,
    pub title: String,
    pub keys: Vec<DraftKey>,
}

impl Mutation for SaveDraft {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let SaveDraft { based_on, tld, title, keys } = self;
        Ok(Prepared::new(Command::DraftSave(Box::new(DraftSave { based_on, tld, title, keys }))))
    }
}

/// Deletes a draft. The policy in force stays as it is.
#[derive(Clone, Copy, Debug)]
pub struct DiscardDraft {
    pub number: u64,
}

impl Mutation for DiscardDraft {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::DraftDrop(DraftDrop { number: self.number })))
    }
}

/// Replaces the whole policy of a TLD. Its lists stay as they are.
#[derive(Clone, Debug)]
pub struct ReplacePolicy {
    pub tld: String,
    pub policy: Policy,
    pub reason: String,
}

impl Mutation for ReplacePolicy {
    /// Some changes scan all domains first, to check that each meets the new policy.
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, old) = find_tld(view, &self.tld)?;
            if self.policy.key_needing_domain_scan(&old.policy).is_some()
                && let Some(refusal) = tld::first_obstacle(view, &name, &old.policy, &self.policy)?
            {
                return Err(refusal.into());
            }
            let set = set_command(&name, &old, self.policy, view.header().index);
            Ok(Prepared::with_optional_reason(Command::PolicySet(set), self.reason))
        })
        .await
    }
}

/// Puts a draft in force: it replaces the policy of its TLD, or creates the TLD.
#[derive(Clone, Debug)]
pub struct ApplyDraft {
    pub change: ReplacePolicy,
    /// Set if the TLD doesn't exist yet.
    pub roid_suffix: Option<String>,
}

impl ApplyDraft {
    /// The command without its checks, to describe it even if it would be refused or the user may not issue it.
    pub fn to_command(&self, view: &View) -> Result<Command, ApiError> {
        let ReplacePolicy { tld, policy, .. } = self.change.clone();
        if let Some(roid_suffix) = self.roid_suffix.clone() {
            return Ok(Command::TldCreate(Box::new(TldCreate { name: tld, roid_suffix, policy })));
        }
        let (name, old) = find_tld(view, &tld)?;
        Ok(Command::PolicySet(set_command(&name, &old, policy, view.header().index)))
    }
}

impl Mutation for ApplyDraft {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        if self.roid_suffix.is_none() {
            return self.change.prepare(context).await;
        }
        let command = self.to_command(&context.view().await?)?;
        Ok(Prepared::with_optional_reason(command, self.change.reason))
    }
}

/// `checked_at` is the log index at which no domain of the TLD prevented the policy.
pub(crate) fn set_command(name: &DomainName, old: &Tld, policy: Policy, checked_at: u64) -> Box<PolicySet> {
    Box::new(PolicySet { tld: name.to_string(), revision: old.row, policy, checked_at: Some(checked_at) })
}
