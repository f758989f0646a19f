//! Finds out who sends a request, and what they may do, from what the connection proved. This is checked for every
//! request, and again on the state that the answer comes from. So a person whose access is removed is refused at once,
//! even on open connections.

use crate::wire::{Failure, Kind};
use registry::{
    Refusal, Timestamp,
    person::{self, Permission, Person},
};
use storage::View;

/// The other end of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    /// Root, or the user that runs the node. Both can read the node's files anyway.
    Owner,
    /// Another user of the machine.
    User(Box<str>),
    /// Somebody with a certificate from the cluster's authority.
    Certificate { name: Box<str>, fingerprint: [u8; 32] },
    /// A node of the cluster. Its certificate is genuine, but it is not a person.
    Node(u64),
}

/// The person who is calling; `None`: the owner of the node, who may do everything.
///
/// # Errors
/// The caller has no access; a storage fault.
pub(super) fn identify(view: &View, caller: &Caller, at: Timestamp) -> Result<Option<Person>, Failure> {
    let nobody = |why: String| Failure::new(Kind::Forbidden, "forbidden", why);
    match caller {
        Caller::Owner => Ok(None),
        Caller::Node(id) => {
            Err(nobody(format!("this is the certificate of node {id}; people use certificates of their own")))
        }
        Caller::User(user) => {
            let why = || {
                nobody(format!(
                    "the Unix user {user} is not linked to a person; an administrator can link it with \
                     `person unix-user add`"
                ))
            };
            person::by_unix_user(view, user, at)?.ok_or_else(why).map(Some)
        }
        Caller::Certificate { name, fingerprint } => {
            let found = person::by_certificate(view, fingerprint, at)?.filter(|person| person.name == **name);
            let why = || {
                nobody(format!("this certificate of {name} is not accepted: it was withdrawn, or has ended"))
            };
            found.ok_or_else(why).map(Some)
        }
    }
}

/// # Errors
/// The person's role does not allow it.
pub(super) fn permit(view: &View, person: Option<&Person>, needs: Option<Permission>) -> Result<(), Failure> {
    let (Some(person), Some(needs)) = (person, needs) else { return Ok(()) };
    if person.may(view, needs)? {
        return Ok(());
    }
    let (role, permission) = (person::role_name(view, person.role)?, needs.to_string());
    let refusal = Refusal::NotPermitted { name: person.name.clone(), role, permission };
    Err(Failure::new(Kind::Forbidden, refusal.reason(), refusal.to_string()))
}
