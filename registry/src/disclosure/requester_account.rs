//! Accounts of frequent requesters: authorities, incident response teams, and dispute resolution providers. Before staff
//! open one, they verify the applicant by calling a publicly listed number.

use crate::{
    Feature,
    crypto::seal::Sealed,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::REQUESTER,
    },
    tld::RequesterKind,
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many accounts there can be.
const ACCOUNTS_MAX: usize = 10_000;
/// The longest name of an organisation, in characters.
const ORGANISATION_MAX: usize = 200;

/// A requester's account; its name is its key. Names are never reused, since requests refer to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterAccount {
    pub kind: RequesterKind,
    /// The public body or company.
    pub organisation: String,
    pub opened: Timestamp,
    pub closed: Option<Timestamp>,
    /// The SHA-256 of its token.
    pub token: [u8; 32],
    /// The name and address of its owner, as a [`super::DisclosureApplication`].
    pub owner: Sealed,
    /// When the token was last replaced.
    #[serde(with = "storage::Since::<8>")]
    pub replaced: Option<Timestamp>,
}

impl Record for RequesterAccount {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterOpen {
    pub name: String,
    pub kind: RequesterKind,
    pub organisation: String,
    pub token: [u8; 32],
    pub owner: Sealed,
}

/// Replaces an account's token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterToken {
    pub name: String,
    pub token: [u8; 32],
}

/// Closes an account. Its open requests are still answered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterClose {
    pub name: String,
}

/// An account by its name, also a closed one.
pub fn find_account(db: &impl Read, name: &str) -> Result<Option<RequesterAccount>, StorageError> {
    db.get(&REQUESTER, &name.to_owned())
}

/// All accounts, by name.
pub fn list_accounts(db: &impl Read) -> Result<Vec<(String, RequesterAccount)>, StorageError> {
    db.range(&REQUESTER, ..).collect()
}

/// # Errors
/// There is no such account, or it is closed.
pub(super) fn load_open(db: &impl Read, name: &str) -> Result<RequesterAccount, RuleError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("requester {name}") };
    Ok(find_account(db, name)?.filter(|account| account.closed.is_none()).ok_or_else(missing)?)
}

/// Staff who grant access to personal data must state how they verified the recipient.
fn ensure_operator_with_reason(by: &Actor) -> Result<(), RuleError> {
    by.ensure_operator()?;
    match by {
        Actor::Operator { reason, .. } if reason.is_empty() => Err(Refusal::ReasonMissing.into()),
        _ => Ok(()),
    }
}

fn invalid(field: &str, reason: &str) -> RuleError {
    Refusal::RequesterInvalid { field: field.into(), reason: reason.into() }.into()
}

impl Rule for RequesterOpen {
    fn object(&self) -> String {
        format!("requester {}", self.name)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.owner.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_operator_with_reason(ctx.by)?;

        let is_allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        if !(2..=32).contains(&self.name.len()) || !self.name.bytes().all(is_allowed) {
            return Err(invalid("name", "2 to 32 lower-case letters, digits and hyphens"));
        }
        if self.kind == RequesterKind::Anyone {
            return Err(invalid("kind", "authority, csirt or dispute; everybody else needs no account"));
        }
        let length = self.organisation.trim().chars().count();
        if !(1..=ORGANISATION_MAX).contains(&length) || self.organisation.chars().any(char::is_control) {
            return Err(invalid("organisation", "one line of 1 to 200 characters"));
        }

        if ctx.has(&REQUESTER, &self.name)? {
            return Err(Refusal::Exists { object: self.object() }.into());
        }
        if ctx.range(&REQUESTER, ..).take(ACCOUNTS_MAX).count() == ACCOUNTS_MAX {
            return Err(invalid("name", "there are 10,000 accounts already"));
        }

        let new = RequesterAccount {
            kind: self.kind,
            organisation: self.organisation.trim().into(),
            opened: ctx.at,
            closed: None,
            token: self.token,
            owner: self.owner.clone(),
            replaced: None,
        };
        ctx.insert(&REQUESTER, &self.name, &new)?;
        Ok(Reply::Ok)
    }
}

impl Rule for RequesterToken {
    fn object(&self) -> String {
        format!("requester {}", self.name)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_operator_with_reason(ctx.by)?;
        let old = load_open(ctx, &self.name)?;
        let replaced = Feature::SecretReplacementTimes.is_on(ctx)?.then_some(ctx.at);
        let new = RequesterAccount { token: self.token, replaced, ..old.clone() };
        ctx.replace(&REQUESTER, &self.name, &old, &new)?;
        Ok(Reply::Ok)
    }
}

impl Rule for RequesterClose {
    fn object(&self) -> String {
        format!("requester {}", self.name)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_operator_with_reason(ctx.by)?;
        let old = load_open(ctx, &self.name)?;
        let new = RequesterAccount { closed: Some(ctx.at), token: [0; 32], ..old.clone() };
        ctx.replace(&REQUESTER, &self.name, &old, &new)?;
        Ok(Reply::Ok)
    }
}
