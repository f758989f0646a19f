//! The failures of `doctor` that staff were told of. They are replicated, so that no leader tells of one again. The checks
//! themselves run outside the rules.

use crate::{
    engine::{
        event::StaffAlert,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::NOTIFIED_FAILURE,
    },
    mail::urgent,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckFailure {
    /// The check and the subject, such as `nodes:node-3`. Only this identifies a failure.
    pub id: String,
    /// For the mails.
    pub message: String,
}

impl Record for CheckFailure {}

/// Sends staff one mail about the failures that have begun, and one about those that have ended. It leaves out what they
/// know already.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureNotify {
    pub begun: Vec<CheckFailure>,
    /// Their ids.
    pub ended: Vec<String>,
}

impl Rule for FailureNotify {
    fn object(&self) -> String {
        "doctor".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;

        let mut begun = Vec::new();
        for failure in &self.begun {
            if !ctx.has(&NOTIFIED_FAILURE, &failure.id)? {
                ctx.insert(&NOTIFIED_FAILURE, &failure.id, failure)?;
                begun.push(failure.clone());
            }
        }
        let mut ended = Vec::new();
        for id in &self.ended {
            if let Some(failure) = ctx.get(&NOTIFIED_FAILURE, id)? {
                ctx.remove(&NOTIFIED_FAILURE, id, &failure)?;
                ended.push(failure);
            }
        }
        if begun.is_empty() && ended.is_empty() {
            return Err(Refusal::NothingToDo.into());
        }

        if !begun.is_empty() {
            urgent::send(ctx, StaffAlert::FailuresBegun { failures: begun })?;
        }
        if !ended.is_empty() {
            urgent::send(ctx, StaffAlert::FailuresEnded { failures: ended })?;
        }
        Ok(Reply::Ok)
    }
}

/// The ids of the failures whose beginning staff know of, but not their end.
pub fn notified(db: &impl Read) -> Result<BTreeSet<String>, StorageError> {
    db.row_keys(&NOTIFIED_FAILURE, ..).collect()
}
