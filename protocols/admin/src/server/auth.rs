//! Finds out who sends a request, and what they may do, from what the connection proved. This is checked for every
//! request, and again on the state that the answer comes from. So a user whose access is removed is refused at once,
//! even on open connections.

use crate::wire::{ApiError, ApiErrorKind};
use registry::{
    Refusal, Timestamp,
    auth::{self, Permission, User},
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

/// The user who is calling; `None`: the owner of the node, who may do everything.
///
/// # Errors
/// The caller has no access; a storage fault.
pub(super) fn authenticate(view: &View, caller: &Caller, at: Timestamp) -> Result<Option<User>, ApiError> {
    let forbidden = |reason: String| ApiError::new(ApiErrorKind::Forbidden, "forbidden", reason);
    match caller {
        Caller::Owner => Ok(None),
        Caller::Node(id) => Err(forbidden(format!(
            "this is the certificate of node {id}; people use certificates of their own"
        ))),
        Caller::UnixUser(unix_user) => {
            let reason = || {
                forbidden(format!(
                    "the Unix user {unix_user} is not linked to a person; an administrator can link it with \
                     `person unix-user add`"
                ))
            };
            auth::user_by_unix_user(view, unix_user, at)?.ok_or_else(reason).map(Some)
        }
        Caller::Certificate { name, fingerprint } => {
            let found = auth::user_by_certificate(view, fingerprint, at)?.filter(|user| user.name == **name);
            let reason = || {
                forbidden(format!(
                    "this certificate of {name} is not accepted: it was withdrawn, or has ended"
                ))
            };
            found.ok_or_else(reason).map(Some)
        }
    }
}

/// # Errors
/// The user's role does not allow it.
pub(super) fn ensure_permission(
    view: &View,
    user: Option<&User>,
    permission: Option<Permission>,
) -> Result<(), ApiError> {
    let (Some(user), Some(permission)) = (user, permission) else { return Ok(()) };
    if user.has_permission(view, permission)? {
        return Ok(());
    }
    let (role, word) = (auth::role_name(view, user.role)?, permission.to_string());
    let refusal = Refusal::NotPermitted { name: user.name.clone(), role, permission: word };
    Err(ApiError::new(ApiErrorKind::Forbidden, refusal.reason(), refusal.to_string()))
}
