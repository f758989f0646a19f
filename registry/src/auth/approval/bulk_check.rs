//! Four-eyes approval for commands that are previewed together.

use super::{DOMAINS_PER_DAY, unapproved_daily_totals, when_required::has_approver};
use crate::{Actor, Command, Timestamp, auth::required_permissions::is_hold};
use storage::{Read, StorageError};

/// Whether these commands together would take a user above the daily limit of holds and releases, while a colleague
/// could approve them. A dry run of each command can't show that, because it doesn't count the others.
pub fn exceeds_daily_holds<'c>(
    db: &impl Read,
    by: &Actor,
    commands: impl IntoIterator<Item = &'c Command>,
    at: Timestamp,
) -> Result<bool, StorageError> {
    let Some(user) = by.user_name().filter(|_| by.is_operator()) else { return Ok(false) };
    let left = DOMAINS_PER_DAY.saturating_sub(unapproved_daily_totals::domains(db, user, at)?);
    let counts = |command: &&Command| matches!(&*command.unwrapped(), Command::DomainUpdate(update) if is_hold(update));
    let first_above = commands.into_iter().filter(counts).nth(left as usize);
    first_above.map_or(Ok(false), |command| has_approver(db, by, command, at))
}
