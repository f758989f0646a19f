//! The session or credential that a write came with. It is checked again when the write is applied, because the write
//! may have waited, and the node that accepted it may be out of date.

use super::{session, sessions, user_by_certificate, user_by_unix_user};
use crate::{
    Actor, Refusal, Timestamp,
    engine::tables::REGISTRAR,
    registrar::{EppLogin, Registrar},
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::{Read, StorageError};

/// It enters the log, so it has no secret. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RequestCredential {
    EppSession(EppLogin),
    /// The token itself is the command's actor.
    ApiToken {
        address: IpAddr,
    },
    /// A step-up replaces a session's token while its writes may wait, so its start identifies it.
    PanelSession {
        begun: Timestamp,
    },
    UserCertificate {
        fingerprint: [u8; 32],
    },
    UnixUser(Box<str>),
}

impl RequestCredential {
    /// Why it doesn't let `by` act at `at`. `None` if it does.
    pub fn refusal(
        &self,
        db: &impl Read,
        by: &Actor,
        at: Timestamp,
    ) -> Result<Option<Refusal>, StorageError> {
        let owner = match self {
            RequestCredential::EppSession(login) => {
                return registrar_refusal(db, by, |registrar| registrar.session_refusal(db, login, at));
            }
            RequestCredential::ApiToken { address } => {
                return registrar_refusal(db, by, |registrar| Ok(registrar.validate_address(*address).err()));
            }
            RequestCredential::PanelSession { begun } => return session_refusal(db, by, *begun, at),
            RequestCredential::UserCertificate { fingerprint } => user_by_certificate(db, fingerprint, at)?,
            RequestCredential::UnixUser(unix_user) => user_by_unix_user(db, unix_user, at)?,
        };

        let is_own = owner.is_some_and(|user| by.user_name() == Some(user.name.as_str()));
        Ok(if is_own { None } else { Some(Refusal::AccessEnded) })
    }
}

fn registrar_refusal(
    db: &impl Read,
    by: &Actor,
    refusal: impl FnOnce(&Registrar) -> Result<Option<Refusal>, StorageError>,
) -> Result<Option<Refusal>, StorageError> {
    let Some(id) = by.registrar() else { return Ok(Some(Refusal::AccessEnded)) };
    Ok(match db.get_shared(&REGISTRAR, id)? {
        Some(registrar) => refusal(&registrar)?,
        None => Some(Refusal::AccessEnded),
    })
}

fn session_refusal(
    db: &impl Read,
    by: &Actor,
    begun: Timestamp,
    at: Timestamp,
) -> Result<Option<Refusal>, StorageError> {
    for (token, stored) in sessions(db, by.user_name().unwrap_or_default())? {
        if stored.begun == begun && session(db, &token, at)?.is_some() {
            return Ok(None);
        }
    }
    Ok(Some(Refusal::SessionExpired))
}
