//! After a restore, nothing is sent out until a user has checked the registry: it may be a copy, and its messages may
//! have been sent before.
//!
//! A flag in the repository's record says so. Code with effects outside the registry checks [`since`] first.

use crate::{
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::REPOSITORY,
    },
    repository::{self, Repository},
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Sets the flag, as the first command after a restore, or clears it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoreHold {
    pub is_on: bool,
}

/// Since when outgoing effects are held back; `None`: they are not.
pub fn since(db: &impl Read) -> Result<Option<Timestamp>, StorageError> {
    Ok(db.get_shared(&REPOSITORY, 0)?.and_then(|repository| repository.held_since))
}

impl Rule for RestoreHold {
    fn object(&self) -> String {
        "jobs".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = repository::load(ctx)?;
        let held_since = self.is_on.then_some(ctx.at);
        ctx.replace(&REPOSITORY, &0, &old, &Repository { held_since, ..old.clone() })?;
        Ok(Reply::Ok)
    }
}
