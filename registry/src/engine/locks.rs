//! Which locks stop a command. Its row in [`crate::engine::command`] declares that, and its rule refuses, because the
//! rule decides the order of its refusals.

use crate::types::epp_status::Status;

/// How a command treats locked domains, hosts and contacts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Locks {
    /// `unrelated`: it changes no existing domain, host or contact.
    Unrelated,
    /// `[Update, Delete]`: it leaves an object alone that has one of these.
    StoppedBy(&'static [Lock]),
    /// `ignored`: it changes locked objects, too. These are decisions of the registry, against which no lock protects.
    Ignored,
    /// `inherited`: it carries another command, whose locks apply.
    Inherited,
}

/// What can stop a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lock {
    /// `serverUpdateProhibited`, on the object or on a host's superordinate domain.
    Update,
    /// `serverDeleteProhibited`.
    Delete,
    /// `serverTransferProhibited`.
    Transfer,
    /// `serverRenewProhibited`.
    Renew,
    /// A [`crate::restriction`] of the domain, or of a domain that uses the host or contact.
    Restriction,
}

impl Lock {
    /// The status that staff set for it.
    pub fn status(self) -> Option<Status> {
        match self {
            Lock::Update => Some(Status::ServerUpdateProhibited),
            Lock::Delete => Some(Status::ServerDeleteProhibited),
            Lock::Transfer => Some(Status::ServerTransferProhibited),
            Lock::Renew => Some(Status::ServerRenewProhibited),
            Lock::Restriction => None,
        }
    }
}
