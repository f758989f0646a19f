//! Replaces a TLD's policy without a file, as the panel's drafts do.

use crate::{ApiError, Context, Mutation, Prepared, context::scan, tld::manage::find_tld};
use registry::{
    Command, DomainName,
    tld::{self, Policy, PolicySet, Tld},
};
use storage::Read;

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

/// `checked_at` is the log index at which no domain of the TLD prevented the policy.
pub(super) fn set_command(name: &DomainName, old: &Tld, policy: Policy, checked_at: u64) -> Box<PolicySet> {
    Box::new(PolicySet { tld: name.to_string(), revision: old.row, policy, checked_at: Some(checked_at) })
}
