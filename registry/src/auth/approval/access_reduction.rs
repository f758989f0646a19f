//! Requests that take access away from a user. That user must not be able to stop them.

use super::declarations::widens_access;
use crate::{
    Command, Feature,
    auth::{UserUpdate, permissions, user_by_name},
};
use storage::{Read, StorageError};

/// A removal, a role with fewer permissions, an earlier end date, or the mark of a program.
pub(super) struct AccessReduction<'c> {
    pub user: &'c str,
    /// Whether the same command also gives the user something.
    pub also_grants: bool,
}

/// What `command` would take away in this state. `None`: nothing, or the feature level makes no difference for it yet.
pub(super) fn find<'c>(
    db: &impl Read,
    command: &'c Command,
) -> Result<Option<AccessReduction<'c>>, StorageError> {
    if !Feature::NoVetoOfOwnRemoval.is_on(db)? {
        return Ok(None);
    }
    match command.unconditional() {
        Command::UserRemove(remove) => Ok(Some(AccessReduction { user: &remove.name, also_grants: false })),
        Command::UserUpdate(update) => of_update(db, update),
        _ => Ok(None),
    }
}

fn of_update<'c>(
    db: &impl Read,
    update: &'c UserUpdate,
) -> Result<Option<AccessReduction<'c>>, StorageError> {
    let Some(user) = user_by_name(db, &update.name)? else { return Ok(None) };
    let kept = permissions(db, update.role.unwrap_or(user.role))?;
    let loses_permission = permissions(db, user.role)?.iter().any(|permission| !kept.contains(permission));
    let ends_sooner = update.until.flatten().is_some_and(|new| user.until.is_none_or(|old| new < old));
    if !loses_permission && !ends_sooner && update.is_program != Some(true) {
        return Ok(None);
    }

    let also_grants = widens_access(db, &user, update)?
        || update.add_certificate.is_some()
        || update.add_unix_user.is_some()
        || update.is_program == Some(false);
    Ok(Some(AccessReduction { user: &update.name, also_grants }))
}
