//! Accounts of frequent requesters: authorities, incident response teams, and dispute resolution providers. Before staff
//! open one, they verify the applicant by calling a publicly listed number.

use crate::{
    actor::Actor,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    seal::Sealed,
    tables::REQUESTER,
    time::Timestamp,
    tld::Who,
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read, Record};

/// How many accounts there can be.
const ACCOUNTS_MAX: usize = 10_000;
/// The longest name of an organisation, in characters.
const ORGANISATION_MAX: usize = 200;

/// An account; its name is its key. Names are never used again, since requests refer to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub kind: Who,
    /// The public body or company.
    pub organisation: String,
    pub opened: Timestamp,
    pub closed: Option<Timestamp>,
    /// The SHA-256 of its token.
    pub token: [u8; 32],
    /// Name and address of its people, as a [`super::Petition`].
    pub owner: Sealed,
}

impl Record for Account {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterOpen {
    pub name: String,
    pub kind: Who,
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

/// Ends an account. Requests that are under way get their answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterClose {
    pub name: String,
}

/// An account by its name, also a closed one.
///
/// # Errors
/// A storage fault.
pub fn account(db: &impl Read, name: &str) -> Result<Option<Account>, Fault> {
    db.get(&REQUESTER, &name.to_owned())
}

/// All accounts, by name.
///
/// # Errors
/// A storage fault.
pub fn accounts(db: &impl Read) -> Result<Vec<(String, Account)>, Fault> {
    db.range(&REQUESTER, ..).collect()
}

/// # Errors
/// There is no such account, or it is closed.
pub(super) fn living(db: &impl Read, name: &str) -> Result<Account, Stop> {
    let missing = || Refusal::NotFound { about: About::Object, object: format!("requester {name}") };
    Ok(account(db, name)?.filter(|account| account.closed.is_none()).ok_or_else(missing)?)
}

/// Staff who give somebody access to personal data say how they checked who that is.
fn must_say_why(by: &Actor) -> Result<(), Stop> {
    by.must_operate()?;
    match by {
        Actor::Operator { reason, .. } if reason.is_empty() => Err(Refusal::ReasonMissing.into()),
        _ => Ok(()),
    }
}

fn invalid(field: &str, why: &str) -> Stop {
    Refusal::RequesterInvalid { field: field.into(), why: why.into() }.into()
}

impl Rule for RequesterOpen {
    fn object(&self) -> String {
        format!("requester {}", self.name)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.owner.epoch), None]
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_say_why(act.by)?;
        let fits = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        if !(2..=32).contains(&self.name.len()) || !self.name.bytes().all(fits) {
            return Err(invalid("name", "2 to 32 lower-case letters, digits and hyphens"));
        }
        if self.kind == Who::Anyone {
            return Err(invalid("kind", "authority, csirt or dispute; everybody else needs no account"));
        }
        let length = self.organisation.trim().chars().count();
        if !(1..=ORGANISATION_MAX).contains(&length) || self.organisation.chars().any(char::is_control) {
            return Err(invalid("organisation", "one line of 1 to 200 characters"));
        }
        if act.has(&REQUESTER, &self.name)? {
            return Err(Refusal::Exists { object: self.object() }.into());
        }
        if act.range(&REQUESTER, ..).take(ACCOUNTS_MAX).count() == ACCOUNTS_MAX {
            return Err(invalid("name", "there are 10,000 accounts already"));
        }
        let new = Account {
            kind: self.kind,
            organisation: self.organisation.trim().into(),
            opened: act.at,
            closed: None,
            token: self.token,
            owner: self.owner.clone(),
        };
        act.insert(&REQUESTER, &self.name, &new)?;
        Ok(Reply::Ok)
    }
}

impl Rule for RequesterToken {
    fn object(&self) -> String {
        format!("requester {}", self.name)
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_say_why(act.by)?;
        let old = living(act, &self.name)?;
        act.replace(&REQUESTER, &self.name, &old, &Account { token: self.token, ..old.clone() })?;
        Ok(Reply::Ok)
    }
}

impl Rule for RequesterClose {
    fn object(&self) -> String {
        format!("requester {}", self.name)
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_say_why(act.by)?;
        let old = living(act, &self.name)?;
        let new = Account { closed: Some(act.at), token: [0; 32], ..old.clone() };
        act.replace(&REQUESTER, &self.name, &old, &new)?;
        Ok(Reply::Ok)
    }
}
