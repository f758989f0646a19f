//! Outdates the requests that would let a thief in again after a registrar's credentials were replaced.

use super::{Approval, pending};
use crate::{
    RegistrarId,
    auth::user_by_name,
    engine::{command::Command, rule::RuleContext, tables::APPROVAL},
};
use storage::{Read, StorageError};

/// No command has this fingerprint, so the grant finds that the request is outdated.
const OUTDATED: [u8; 32] = [0; 32];

/// Outdates the pending requests about the registrar's users and API tokens. Those about its password, certificates
/// and networks are based on its row, which the replacement changes.
pub(crate) fn outdate_access_requests(
    ctx: &mut RuleContext<'_>,
    registrar: RegistrarId,
    handle: &str,
) -> Result<(), StorageError> {
    let waiting = pending(&*ctx, ctx.at)?;
    for (number, old) in waiting {
        let Some(command) = old.planned.as_deref() else { continue };
        if changes_access(&*ctx, command.unconditional(), registrar, handle)? {
            ctx.replace(&APPROVAL, &number, &old, &Approval { fingerprint: OUTDATED, ..old.clone() })?;
        }
    }
    Ok(())
}

fn changes_access(
    db: &impl Read,
    command: &Command,
    registrar: RegistrarId,
    handle: &str,
) -> Result<bool, StorageError> {
    let is_named = |name: Option<&str>| name.is_some_and(|name| name.eq_ignore_ascii_case(handle));
    let user = match command {
        Command::ApiTokenCreate(it) => return Ok(is_named(Some(it.registrar.as_str()))),
        Command::ApiAccessSet(it) => return Ok(is_named(Some(it.registrar.as_str()))),
        Command::UserAdd(it) => return Ok(is_named(it.registrar.as_deref())),
        Command::UserInvite(it) => match &it.add {
            Some(add) => return Ok(is_named(add.registrar.as_deref())),
            None => &it.name,
        },
        Command::UserEmailSet(it) => &it.name,
        Command::UserResume(it) => &it.name,
        Command::UserSecrets(it) => &it.name,
        Command::UserUpdate(it) => &it.name,
        _ => return Ok(false),
    };
    Ok(user_by_name(db, user)?.is_some_and(|user| user.registrar == Some(registrar)))
}
