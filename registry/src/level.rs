//! The feature level of the cluster. It decides which commands may enter the log.
//!
//! Nodes of two neighbouring releases run together. What a release adds has the next level, and waits until every node
//! runs that release and the operator raises the level. So no node meets a log entry that it can't read. The level never
//! falls. A release reads all earlier levels. A new cluster begins at the newest one.
//!
//! A rule that behaves differently from a later level on compares it with [`of`].

use crate::{
    command::Command,
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    tables::LEVEL,
    verb::Verb,
};
use serde::{Deserialize, Serialize, Serializer};
use std::sync::OnceLock;
use storage::{Fault, Read, codec};

pub use storage::codec::{FIRST, NEWEST, readable};

/// The level of a command that came after the first release. Fields that came later say it themselves, with
/// [`storage::Since`]. Sealed data and new variants of an enum inside a command can't, so they belong here too.
fn since(verb: &Verb) -> u8 {
    match verb {
        Verb::DomainClass(_) => 2,
        Verb::ContactsCopy(_) | Verb::ListStage(_) => 3,
        Verb::ApprovalRequest(request) => since(&request.verb),
        other => REHEARSED.get().map_or(FIRST, |since| since(other)),
    }
}

/// See [`rehearse`].
static REHEARSED: OnceLock<fn(&Verb) -> u8> = OnceLock::new();

/// Makes this process behave as a release with one more feature level. `since` says which commands it brings. Only for
/// tests of upgrades.
pub fn rehearse(since: fn(&Verb) -> u8) {
    // setting a second one is a mistake of the caller
    let _ = REHEARSED.set(since);
    codec::read_up_to(NEWEST + 1);
}

/// The cluster's feature level.
///
/// # Errors
/// A storage fault.
pub fn of(db: &impl Read) -> Result<u8, Fault> {
    Ok(db.get(&LEVEL, &0)?.map_or(FIRST, |level| u8::try_from(level).unwrap_or(u8::MAX)))
}

/// Why a command may not enter the log yet. `None` if it may.
///
/// # Errors
/// A storage fault.
pub fn refuses(db: &impl Read, command: &Command) -> Result<Option<Refusal>, Fault> {
    let needed = codec::level_of(command);
    if needed == FIRST {
        return Ok(None);
    }
    let level = of(db)?;
    Ok((needed > level).then_some(Refusal::LevelNeeded { needed, level }))
}

/// Writes a verb, and marks the record around it with the level of the verb.
pub(crate) fn write_verb<S: Serializer>(verb: &Verb, to: S) -> Result<S::Ok, S::Error> {
    codec::need(since(verb));
    verb.serialize(to)
}

/// Raises the feature level. The caller must make sure that every node can read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LevelRaise {
    pub to: u8,
}

impl Rule for LevelRaise {
    fn object(&self) -> String {
        format!("level {}", self.to)
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let level = of(act)?;
        if self.to <= level {
            return Err(Refusal::LevelNotHigher { level, to: self.to }.into());
        }
        match act.get(&LEVEL, &0)? {
            Some(old) => act.replace(&LEVEL, &0, &old, &u64::from(self.to))?,
            None => act.insert(&LEVEL, &0, &u64::from(self.to))?,
        }
        Ok(Reply::Ok)
    }
}
