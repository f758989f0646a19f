//! Which commands a cluster on [restore hold](crate::repository::restore_hold) refuses.

use super::lost_changes::{Loss, LostKind};
use crate::{Actor, Command, CommandKind, auth::approval, domain::TransferOp, repository::restore_hold};
use storage::{Read, StorageError};

/// Whether a command must wait for the end of the hold, because the log isn't archived until then. That goes for
/// registrars' changes of objects, and for everybody's changes of money. Staff can still repair objects, and anybody can
/// sign in and secure an account.
pub fn blocks(db: &impl Read, by: &Actor, command: &Command) -> Result<bool, StorageError> {
    if *by == Actor::System || restore_hold::since(db)?.is_none() {
        return Ok(false);
    }

    let command = approval::effective_command(db, command)?;
    Ok(match command.kind().loss() {
        Loss::Listed(LostKind::Money) => true,
        Loss::Objects => !by.is_operator() && !prevents_loss(&command),
        Loss::Routine | Loss::Compared | Loss::Listed(_) => false,
    })
}

/// Deadlines run during the hold, so a registrar must be able to keep a domain or a contact, and to stop a job that changes many.
fn prevents_loss(command: &Command) -> bool {
    let ends_transfer = |op| matches!(op, TransferOp::Reject | TransferOp::Cancel);
    match command {
        Command::DomainTransfer(transfer) => ends_transfer(transfer.op),
        Command::ContactTransfer(transfer) => ends_transfer(transfer.op),
        other => matches!(
            other.kind(),
            CommandKind::DomainRenew | CommandKind::DomainRestore | CommandKind::BulkCancel
        ),
    }
}
