//! Findings of `doctor` that staff have accepted. The checks themselves run outside the rules.

use crate::{
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::ACCEPTED_FINDING,
    },
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError};

/// A finding as one node saw it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeenFinding {
    pub node: u64,
    /// The SHA-256 of its status and its message.
    pub fingerprint: [u8; 32],
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptedFinding {
    pub seen: SeenFinding,
    /// Has the reason, too.
    pub by: Actor,
    pub at: Timestamp,
}

impl Record for AcceptedFinding {}

/// Accepts a finding, or reopens it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingAccept {
    pub id: String,
    /// `None` reopens it.
    pub seen: Option<SeenFinding>,
}

impl Rule for FindingAccept {
    fn object(&self) -> String {
        self.id.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;

        let new = self.seen.map(|seen| AcceptedFinding { seen, by: ctx.by.clone(), at: ctx.at });
        match (ctx.get(&ACCEPTED_FINDING, &self.id)?, new) {
            (None, Some(new)) => ctx.insert(&ACCEPTED_FINDING, &self.id, &new)?,
            (Some(old), Some(new)) => ctx.replace(&ACCEPTED_FINDING, &self.id, &old, &new)?,
            (Some(old), None) => ctx.remove(&ACCEPTED_FINDING, &self.id, &old)?,
            (None, None) => {
                let object = format!("accepted finding {}", self.id);
                return Err(Refusal::NotFound { about: CommandField::Object, object }.into());
            }
        }
        Ok(Reply::Ok)
    }
}

/// All accepted findings, by id.
pub fn all(db: &impl Read) -> Result<BTreeMap<String, AcceptedFinding>, StorageError> {
    let mut all: BTreeMap<_, _> = db.range(&ACCEPTED_FINDING, ..).collect::<Result<_, _>>()?;
    all.retain(|id, _| !id.starts_with(super::upgrade::PREFIX));
    Ok(all)
}
