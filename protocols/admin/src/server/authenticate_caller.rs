//! Finds out which user sends a request, from what the connection proved.

use operations::{ApiError, Principal, api_error::ApiErrorKind};
use registry::{
    Timestamp,
    auth::{self, RequestCredential, User},
};
use storage::View;

/// The other end of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    /// Root, or the user that runs the node. Both can read the node's files anyway.
    Owner,
    /// Another user of the machine.
    UnixUser(Box<str>),
    /// Somebody with a certificate from the cluster's authority.
    Certificate { name: Box<str>, fingerprint: [u8; 32] },
    /// A node of the cluster. Its certificate is genuine, but it is not a user.
    Node(u64),
}

impl Principal for Caller {
    fn authenticate(&self, view: &View, at: Timestamp) -> Result<Option<User>, ApiError> {
        let forbidden = |reason: String| ApiError::new(ApiErrorKind::Forbidden, "forbidden", reason);
        match self {
            Caller::Owner => Ok(None),
            Caller::Node(id) => Err(forbidden(format!(
                "this is the certificate of node {id}; users have certificates of their own"
            ))),
            Caller::UnixUser(unix_user) => {
                let reason = || {
                    forbidden(format!(
                        "the Unix user {unix_user} is not linked to a user of the registry; an administrator can link it with \
                         `user unix-user add`. If it is linked already, that user is suspended or has reached their end date"
                    ))
                };
                auth::user_by_unix_user(view, unix_user, at)?.ok_or_else(reason).map(Some)
            }
            Caller::Certificate { name, fingerprint } => {
                let found =
                    auth::user_by_certificate(view, fingerprint, at)?.filter(|user| user.name == **name);
                let reason = || {
                    forbidden(format!(
                        "this certificate of {name} is not accepted: it was withdrawn or has expired, or {name} is suspended"
                    ))
                };
                found.ok_or_else(reason).map(Some)
            }
        }
    }

    fn credential(&self) -> Option<RequestCredential> {
        match self {
            Caller::Owner | Caller::Node(_) => None,
            Caller::UnixUser(unix_user) => Some(RequestCredential::UnixUser(unix_user.clone())),
            Caller::Certificate { fingerprint, .. } => {
                Some(RequestCredential::UserCertificate { fingerprint: *fingerprint })
            }
        }
    }

    fn may_be_user(&self) -> bool {
        !matches!(self, Caller::Node(_))
    }
}
