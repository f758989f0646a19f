//! Requests that take access away from a user. That user must not be able to stop them.

use super::declarations::widens_access;
use crate::{
    Command, Feature,
    auth::{RoleChange, UserUpdate, permissions, role_by_name, user_by_name},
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

/// Whether `command` takes access from this user. That includes their credentials, which a thief would want to keep.
pub(super) fn affects(db: &impl Read, command: &Command, name: &str) -> Result<bool, StorageError> {
    if !Feature::NoVetoOfOwnRemoval.is_on(db)? {
        return Ok(false);
    }
    match command.unconditional() {
        Command::UserSecrets(secrets) => Ok(secrets.name == name),
        Command::UserInvite(invite) => Ok(invite.name == name),
        Command::UserEmailSet(set) => Ok(set.name == name),
        Command::RoleChange(change) => narrows_role_of(db, change, name),
        other => Ok(find(db, other)?.is_some_and(|reduction| reduction.user == name)),
    }
}

fn narrows_role_of(db: &impl Read, change: &RoleChange, name: &str) -> Result<bool, StorageError> {
    let Some(user) = user_by_name(db, name)? else { return Ok(false) };
    if role_by_name(db, &change.name)? != Some(user.role) {
        return Ok(false);
    }
    Ok(permissions(db, user.role)?.iter().any(|permission| match &change.permissions {
        Some(words) => words.iter().all(|word| word != permission.as_str()),
        None => !user.role.permissions().contains(permission),
    }))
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
