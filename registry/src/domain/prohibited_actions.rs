//! Which actions a domain's state and statuses prohibit.

use super::Domain;
use crate::{
    engine::{actor::Actor, refusal::Refusal},
    types::{domain_name::DomainName, epp_status::Status},
};

/// An action on an existing domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DomainAction {
    Renew,
    Update,
    Delete,
    /// To create, change or delete a subordinate host.
    Host,
}

impl DomainAction {
    /// The server's prohibition and the client's. Clients have none for hosts.
    fn prohibitions(self) -> (Status, Option<Status>) {
        match self {
            DomainAction::Renew => (Status::ServerRenewProhibited, Some(Status::ClientRenewProhibited)),
            DomainAction::Update => (Status::ServerUpdateProhibited, Some(Status::ClientUpdateProhibited)),
            DomainAction::Delete => (Status::ServerDeleteProhibited, Some(Status::ClientDeleteProhibited)),
            DomainAction::Host => (Status::ServerUpdateProhibited, None),
        }
    }
}

impl Domain {
    /// The operator may ignore the clients' prohibitions, and may delete a domain whose transfer is pending.
    ///
    /// # Errors
    /// The domain is being deleted, has a pending transfer, or the server or the client prohibits it.
    pub(crate) fn ensure_allows(
        &self,
        by: &Actor,
        name: &DomainName,
        action: DomainAction,
    ) -> Result<(), Refusal> {
        let is_blocked_by_transfer =
            action == DomainAction::Renew || action == DomainAction::Delete && by.registrar().is_some();
        let status = if self.stage.is_deleted() {
            "pendingDelete"
        } else if self.pending_create().is_some() && action != DomainAction::Delete {
            "pendingCreate"
        } else if is_blocked_by_transfer && self.pending_transfer().is_some() {
            "pendingTransfer"
        } else {
            let (server, client) = action.prohibitions();
            let Some(status) = self.statuses.prohibition(by, server, client) else { return Ok(()) };
            status.as_str()
        };
        Err(status_prohibits(name, status))
    }
}

pub(super) fn status_prohibits(name: &DomainName, status: &str) -> Refusal {
    Refusal::StatusProhibits { name: name.to_string(), status: status.into() }
}
