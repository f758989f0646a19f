//! After a restore, nothing is sent out until a user has checked the registry: it may be a copy, and its messages may
//! have been sent before.
//!
//! A flag in the repository's record says so. Code with effects outside the registry checks [`since`] first.

use crate::{
    Actor, Command, CommandKind,
    auth::approval,
    cluster::lost_changes::{Loss, LostKind},
    domain::TransferOp,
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
    Ok(db.get(&REPOSITORY, &0)?.and_then(|repository| repository.held_since))
}

/// Whether a command must wait for the end of the hold, because the log isn't archived until then. That goes for
/// registrars' changes of objects, and for everybody's changes of money. Staff can still repair objects, and anybody can
/// sign in and secure an account.
pub fn blocks(db: &impl Read, by: &Actor, command: &Command) -> Result<bool, StorageError> {
    if *by == Actor::System || since(db)?.is_none() {
        return Ok(false);
    }

    let command = approval::effective_command(db, command)?;
    Ok(match command.kind().loss() {
        Loss::Listed(LostKind::Money) => true,
        Loss::Objects => !by.is_operator() && !prevents_loss(&command),
        Loss::Routine | Loss::Compared | Loss::Listed(_) => false,
    })
}

/// Deadlines run during the hold, so a registrar must be able to keep a domain, and to stop a job that changes many.
fn prevents_loss(command: &Command) -> bool {
    match command {
        Command::DomainTransfer(transfer) => matches!(transfer.op, TransferOp::Reject | TransferOp::Cancel),
        other => matches!(
            other.kind(),
            CommandKind::DomainRenew | CommandKind::DomainRestore | CommandKind::BulkCancel
        ),
    }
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
