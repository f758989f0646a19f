//! What transfers of domains and contacts have in common (RFC 5730 section 2.9.3.4): the two registrars, how a transfer
//! ends, and who may end it.

use crate::{
    ObjectKind, RegistrarId,
    engine::{actor::Actor, refusal::Refusal, rule::RuleContext},
    poll::message::{PollMessage, TransferEndCause},
    registrar,
    types::{
        epp_status::{Status, Statuses},
        time::Timestamp,
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};
use words::words;

/// The most recent transfer of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    pub gaining: RegistrarId,
    pub losing: RegistrarId,
    pub requested: Timestamp,
    /// While it is pending: the deadline for an answer. Afterwards: when it ended.
    pub action: Timestamp,
    /// The years that it adds to a domain.
    pub years: u8,
    /// What happens if nobody answers. This is fixed at the request, even if the policy changes.
    pub unanswered: TransferStatus,
    pub status: TransferStatus,
    /// The new expiry, if the transfer was completed and added a year.
    pub expiry: Option<Timestamp>,
}

words! {
    /// `trStatus` (RFC 5730 section 2.8). The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum TransferStatus {
        Pending = "pending",
        ClientApproved = "clientApproved",
        ClientRejected = "clientRejected",
        ClientCancelled = "clientCancelled",
        ServerApproved = "serverApproved",
        ServerCancelled = "serverCancelled",
    }
}

impl TransferStatus {
    pub fn is_approval(self) -> bool {
        matches!(self, TransferStatus::ClientApproved | TransferStatus::ServerApproved)
    }
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferOp {
    Request,
    Approve,
    Reject,
    Cancel,
}

/// The data in EPP's `trnData` (RFC 5731 and RFC 5733, section 3.1.3). Registrars are named by clID.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransferInfo {
    /// A domain or a contact.
    pub kind: ObjectKind,
    /// Its name or handle.
    pub object: String,
    pub status: TransferStatus,
    /// `reID`.
    pub gaining: String,
    pub losing: String,
    /// `reDate`.
    pub requested: Timestamp,
    /// `acDate`. While it is pending: the deadline for an answer. Afterwards: when it ended.
    pub action: Timestamp,
    /// `exDate`, if a year is or was added.
    pub expiry: Option<Timestamp>,
}

impl TransferInfo {
    /// `acID`. While it is pending: who must answer. Afterwards: who ended it, or the losing registrar if the registry
    /// did.
    pub fn acting(&self) -> &str {
        if self.status == TransferStatus::ClientCancelled { &self.gaining } else { &self.losing }
    }
}

impl Transfer {
    pub(crate) fn info(
        &self,
        db: &impl Read,
        kind: ObjectKind,
        object: &impl ToString,
    ) -> Result<TransferInfo, StorageError> {
        Ok(TransferInfo {
            kind,
            object: object.to_string(),
            status: self.status,
            gaining: registrar::handle_of(db, self.gaining)?,
            losing: registrar::handle_of(db, self.losing)?,
            requested: self.requested,
            action: self.action,
            expiry: self.expiry,
        })
    }

    /// How a pending transfer would end if its deadline were now. Nothing leaves a frozen registrar. Nor does what was
    /// requested before its credentials were replaced, because a thief may have set the authInfo.
    pub fn at_deadline(&self, db: &impl Read) -> Result<(TransferStatus, TransferEndCause), StorageError> {
        let replaced = registrar::by_id(db, self.losing)?.and_then(|losing| losing.credentials_replaced);
        let is_suspect = replaced.is_some_and(|replaced| self.requested < replaced);
        Ok(match is_suspect || registrar::is_frozen(db, self.losing)? {
            true => (TransferStatus::ServerCancelled, TransferEndCause::Lock),
            false => (self.unanswered, TransferEndCause::Deadline),
        })
    }

    /// The new status after an answer to a pending transfer. The operator answers for the registry.
    ///
    /// # Errors
    /// Only the other registrar may give this answer.
    pub(crate) fn status_after(
        &self,
        op: TransferOp,
        by: &Actor,
        object: &str,
    ) -> Result<TransferStatus, Refusal> {
        let (decides, by_client, by_server) = match op {
            TransferOp::Request | TransferOp::Approve => {
                (self.losing, TransferStatus::ClientApproved, TransferStatus::ServerApproved)
            }
            TransferOp::Reject => {
                (self.losing, TransferStatus::ClientRejected, TransferStatus::ServerCancelled)
            }
            TransferOp::Cancel => {
                (self.gaining, TransferStatus::ClientCancelled, TransferStatus::ServerCancelled)
            }
        };
        match by.registrar() {
            None => Ok(by_server),
            Some(id) if id == decides => Ok(by_client),
            Some(_) => Err(Refusal::NotParty { name: object.into() }),
        }
    }
}

impl Transfer {
    fn has_party(&self, registrar: RegistrarId) -> bool {
        self.gaining == registrar || self.losing == registrar
    }

    /// Whether `by` may query this transfer, the latest of an object, without its authInfo.
    pub(crate) fn is_open_to(&self, by: &Actor, sponsor: RegistrarId) -> bool {
        by.registrar().is_none_or(|id| id == sponsor || self.has_party(id))
    }

    /// The last transfer before this one to which `by` was a party. `earlier` has the transfers in the object's history,
    /// newest first. The search ends at the object's first transfer.
    pub(crate) fn earlier_of(
        self,
        by: &Actor,
        earlier: impl Iterator<Item = Result<Option<Transfer>, StorageError>>,
    ) -> Result<Option<Transfer>, StorageError> {
        let mut next = self;
        for transfer in earlier {
            let Some(mut transfer) = transfer? else { break };
            if by.registrar().is_some_and(|id| transfer.has_party(id)) {
                // the operator's move cancels a pending transfer and replaces it in the same step
                if transfer.status == TransferStatus::Pending {
                    (transfer.status, transfer.action) = (TransferStatus::ServerCancelled, next.requested);
                }
                return Ok(Some(transfer));
            }
            next = transfer;
        }
        Ok(None)
    }
}

/// Notifies both registrars of how a transfer ended.
pub(crate) fn notify_end(
    ctx: &mut RuleContext<'_>,
    ended: &Transfer,
    transfer: TransferInfo,
    cause: TransferEndCause,
) {
    ctx.notify(ended.losing, PollMessage::TransferEnded { transfer: transfer.clone(), cause });
    ctx.notify(ended.gaining, PollMessage::TransferEnded { transfer, cause });
}

/// The cause of a transfer's end, if `by` answered it.
pub(crate) fn end_cause(by: &Actor) -> TransferEndCause {
    if by.registrar().is_some() { TransferEndCause::Registrar } else { TransferEndCause::Operator }
}

/// The registrar that requests an object. This is checked before the authInfo: a registrar that can't get the object
/// anyway learns nothing about its authInfo.
///
/// # Errors
/// The author is no registrar, or already sponsors the object.
pub(crate) fn gaining(by: &Actor, sponsor: RegistrarId, object: &str) -> Result<RegistrarId, Refusal> {
    let gaining = by.registrar().ok_or_else(|| Refusal::NotParty { name: object.into() })?;
    if gaining == sponsor { Err(Refusal::AlreadySponsor { name: object.into() }) } else { Ok(gaining) }
}

/// The status that prohibits transfers, if there is one.
pub(crate) fn prohibition(statuses: Statuses) -> Option<Status> {
    [Status::ServerTransferProhibited, Status::ClientTransferProhibited]
        .into_iter()
        .find(|status| statuses.has(*status))
}
