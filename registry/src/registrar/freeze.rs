//! Freezes a registrar whose credentials may be stolen, and lifts the freeze.
//!
//! A freeze is a suspension that also stops outgoing transfers, because a thief may have set authInfo. It ends the
//! sessions of the registrar's users, and what waits for a link or for CDS records. It is urgent, so one user orders it.
//! Lifting it removes a protection, and needs approval.

use super::{
    CredentialKind, Registrar, Suspension, announce_change, by_id, handle_of, is_suspended, load_as_operator,
    load_own, suspend::validate_note, write,
};
use crate::{
    Feature, RegistrarId, Timestamp,
    auth::{self, api_token},
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::REGISTRAR,
    },
    mail::{self, MailNoticeKind},
    types::authinfo::{AuthInfo, AuthInfoValidity},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Freezes a registrar. A suspension becomes a freeze. Staff issue this, or a user of the registrar who manages its users.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarFreeze {
    pub handle: String,
    /// For operators. If it is empty, an earlier note stays.
    pub note: String,
}

/// Lifts a freeze, and so also ends the suspension.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarUnfreeze {
    pub handle: String,
    /// A new EPP password, hashed and sealed. With it, the API tokens, webhooks, authInfo and users' credentials end.
    pub password: Option<Sealed>,
}

impl Registrar {
    /// Whether its suspension is a freeze.
    pub fn is_frozen(&self) -> bool {
        self.suspended.as_ref().is_some_and(|suspension| suspension.is_freeze)
    }
}

/// Whether a registrar is frozen. A frozen registrar is also suspended.
pub fn is_frozen(db: &impl Read, registrar: RegistrarId) -> Result<bool, StorageError> {
    // The index spares nearly all callers the row.
    Ok(is_suspended(db, registrar)? && by_id(db, registrar)?.is_some_and(|found| found.is_frozen()))
}

/// # Errors
/// [`Refusal::Frozen`].
pub(crate) fn ensure_not_frozen(db: &impl Read, registrar: RegistrarId) -> Result<(), RuleError> {
    if is_frozen(db, registrar)? {
        return Err(Refusal::Frozen { registrar: handle_of(db, registrar)? }.into());
    }
    Ok(())
}

/// Whether a freeze keeps others from completing what the registrar has begun. They may be the thief.
pub(crate) fn is_stopped_by_freeze(db: &impl Read, registrar: RegistrarId) -> Result<bool, StorageError> {
    Ok(is_frozen(db, registrar)? && Feature::CompleteFreeze.is_on(db)?)
}

/// # Errors
/// [`Refusal::Frozen`].
pub(crate) fn ensure_not_stopped_by_freeze(db: &impl Read, registrar: RegistrarId) -> Result<(), RuleError> {
    if is_stopped_by_freeze(db, registrar)? {
        return Err(Refusal::Frozen { registrar: handle_of(db, registrar)? }.into());
    }
    Ok(())
}

/// Checks a request that was made at the log index `requested`.
///
/// # Errors
/// [`Refusal::Frozen`], if [`is_stopped_by_freeze`]. [`Refusal::LinkInvalid`], if a freeze has followed the request.
pub(crate) fn ensure_confirmable(
    db: &impl Read,
    registrar: Option<RegistrarId>,
    requested: u64,
) -> Result<(), RuleError> {
    let Some(id) = registrar else { return Ok(()) };
    ensure_not_stopped_by_freeze(db, id)?;
    if by_id(db, id)?.and_then(|found| found.freeze_index).is_some_and(|freeze| requested <= freeze) {
        return Err(Refusal::LinkInvalid.into());
    }
    Ok(())
}

fn credentials_replaced(db: &impl Read, sponsor: RegistrarId) -> Result<Option<Timestamp>, StorageError> {
    Ok(db.get_shared(&REGISTRAR, sponsor)?.and_then(|found| found.credentials_replaced))
}

/// The validity of an authInfo that an object of `sponsor` gets now.
pub(crate) fn authinfo_validity(
    db: &impl Read,
    sponsor: RegistrarId,
    until: Timestamp,
) -> Result<AuthInfoValidity, StorageError> {
    Ok(AuthInfoValidity { until, credentials_replaced: credentials_replaced(db, sponsor)? })
}

/// An object's authInfo, unless its sponsor's credentials were replaced since it was set.
///
/// A registrar can have millions of objects, so a replacement clears none of their codes.
pub(crate) fn unreplaced_authinfo(
    db: &impl Read,
    sponsor: RegistrarId,
    stored: Option<AuthInfo>,
) -> Result<Option<AuthInfo>, StorageError> {
    let Some(authinfo) = stored else { return Ok(None) };
    Ok(if authinfo.credentials_replaced == credentials_replaced(db, sponsor)? { stored } else { None })
}

impl Rule for RegistrarFreeze {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        // A stolen password or token must not be enough to lock its owner out.
        if ctx.by.is_client() {
            return Err(Refusal::NotOperator.into());
        }
        let (id, old) = load_own(ctx, &self.handle)?;
        validate_note(&self.note)?;

        let earlier = old.suspended.as_ref();
        let since = earlier.map_or(ctx.at, |it| it.since);
        let note = earlier.filter(|_| self.note.is_empty()).map_or(&self.note, |it| &it.note).clone();
        let suspended = Some(Suspension { since, note, is_freeze: true });
        let mut new = Registrar { suspended, updated: Some(ctx.at), ..old.clone() };
        if !old.is_frozen() {
            new.end_epp_sessions(ctx)?;
        }
        if !old.is_frozen() && Feature::CompleteFreeze.is_on(ctx)? {
            new.freeze_index = Some(ctx.row.0);
        }
        write(ctx, id, Some(&old), &mut new)?;
        if Feature::CompleteFreeze.is_on(ctx)? {
            auth::end_sessions_of_registrar(ctx, id)?;
        }
        if !old.is_frozen() {
            mail::to_registrar_at_once(ctx, id, MailNoticeKind::Freeze { is_lifted: false })?;
        }
        Ok(Reply::Ok)
    }
}

impl Rule for RegistrarUnfreeze {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.password.as_ref().map(|password| password.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, old) = load_as_operator(ctx, &self.handle)?;
        if !old.is_frozen() {
            return Err(Refusal::NotFrozen { registrar: old.handle }.into());
        }

        let password = self.password.as_ref().unwrap_or(&old.password).clone();
        let mut new = Registrar { suspended: None, password, updated: Some(ctx.at), ..old.clone() };
        if old.freeze_index.is_none() && Feature::CompleteFreeze.is_on(ctx)? {
            // A freeze from before feature level 6 has left no index, but is no later than the last change.
            new.freeze_index = Some(old.row.0);
        }
        if old.session_resets.is_none() {
            // A freeze from before feature level 8 was not counted.
            new.end_epp_sessions(ctx)?;
        }
        let ends_all_access = self.password.is_some() && Feature::UnfreezeEndsAllAccess.is_on(ctx)?;
        if ends_all_access {
            new.credentials_replaced = Some(ctx.at);
        }
        write(ctx, id, Some(&old), &mut new)?;
        if self.password.is_some() {
            api_token::revoke_all(ctx, id)?;
            if ends_all_access {
                // A thief may have added an endpoint, or know the secret of one.
                super::delete::delete_webhooks(ctx, id)?;
                auth::sign_in::end_credentials_of_registrar(ctx, id)?;
                auth::approval::outdate_access_requests(ctx, id, &old.handle)?;
            }
            auth::end_sessions_of_registrar(ctx, id)?;
            announce_change(ctx, id, CredentialKind::Password, "")?;
        } else if Feature::CompleteFreeze.is_on(ctx)? {
            // A freeze from before feature level 6 has left their rows, so they would work again.
            auth::end_sessions_of_registrar(ctx, id)?;
        }
        mail::to_registrar_at_once(ctx, id, MailNoticeKind::Freeze { is_lifted: true })?;
        Ok(Reply::Ok)
    }
}
