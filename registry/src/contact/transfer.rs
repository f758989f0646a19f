//! Transfers a contact to another registrar (RFC 5733 section 3.2.4). It works as for a domain, but without years and
//! money. Domains that use the contact keep it.

use super::{Contact, by_handle, find, settled, write};
use crate::{
    actor::Actor,
    authinfo::{AuthInfo, AuthProof},
    due::{Kind, Next},
    history::{self, ObjectKind},
    news::{Cause, News},
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    time::Timestamp,
    transfer::{self, Transfer, TransferInfo, TransferOp, TransferStatus},
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read, View};

/// How long the sponsor can answer. After that, the contact is transferred.
const PENDING_MS: i64 = 5 * 86_400_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactTransfer {
    pub handle: String,
    pub op: TransferOp,
    /// Only used by a transfer request.
    pub proof: AuthProof,
}

impl Rule for ContactTransfer {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let missing = || Refusal::NotFound { about: About::Object, object: self.handle.clone() };
        let (id, old) = find(act, &self.handle)?.ok_or_else(missing)?;
        let mut new = old.clone();
        if self.op == TransferOp::Request {
            let asked = self.request(act, &old)?;
            new.transfer = Some(asked);
            let transfer = asked.info(act, ObjectKind::Contact, &old.handle)?;
            act.notify(old.sponsor, News::TransferRequested { transfer, unanswered: asked.unanswered });
        } else {
            let none = || Refusal::NotPendingTransfer { name: old.handle.clone() };
            let pending = old.pending_transfer().ok_or_else(none)?;
            let status = pending.answered(self.op, act.by, &old.handle)?;
            new.end_transfer(act, status, transfer::cause(act.by))?;
        }
        new.touch(act);
        write(act, id, Some(&old), Some(&mut new))?;
        Ok(Reply::ContactTransferred(new.transfer_info(act)?))
    }
}

impl ContactTransfer {
    fn request(&self, act: &Act<'_>, old: &Contact) -> Result<Transfer, Refusal> {
        let name = || old.handle.clone();
        let gaining = transfer::gaining(act.by, old.sponsor, &old.handle)?;
        if old.pending_transfer().is_some() {
            return Err(Refusal::PendingTransfer { name: name() });
        }
        if let Some(status) = transfer::prohibition(old.statuses) {
            return Err(Refusal::StatusProhibits { name: name(), status: status.word().into() });
        }
        old.check_proof(&self.proof, act.at)?;
        Ok(Transfer {
            gaining,
            losing: old.sponsor,
            requested: act.at,
            action: act.at.plus_ms(PENDING_MS),
            years: 0,
            unanswered: TransferStatus::ServerApproved,
            status: TransferStatus::Pending,
            expiry: None,
        })
    }
}

impl Contact {
    /// The transfer that waits for an answer.
    pub fn pending_transfer(&self) -> Option<&Transfer> {
        self.transfer.as_ref().filter(|transfer| transfer.status == TransferStatus::Pending)
    }

    /// The contact's next deadline: of a pending transfer, or of a new e-mail address that waits.
    pub fn next(&self) -> Option<Next> {
        let transfer = self.pending_transfer().map(|t| Next { at: t.action, kind: Kind::Transfer });
        let waiting = self.waiting.as_ref().map(|waiting| Next { at: waiting.until, kind: Kind::Life });
        [transfer, waiting].into_iter().flatten().min()
    }

    /// The authInfo that also opens domains that use this contact, provided that `sponsor` sponsors both.
    pub(crate) fn authinfo_for(&self, sponsor: u64, at: Timestamp) -> Option<AuthInfo> {
        let is_leaving = self.pending_transfer().is_some_and(|transfer| transfer.action <= at);
        self.authinfo.filter(|_| self.sponsor == sponsor && !is_leaving)
    }

    fn check_proof(&self, proof: &AuthProof, at: Timestamp) -> Result<(), Refusal> {
        let proved = proof.matched()?;
        let opens = self.authinfo.is_some_and(|stored| stored.opens(proved, at));
        if opens { Ok(()) } else { Err(Refusal::AuthInfoWrong) }
    }

    /// Gives it to another registrar at once. A pending transfer ends.
    pub(super) fn give(&mut self, act: &mut Act<'_>, gaining: u64) -> Result<(), Fault> {
        self.end_transfer(act, TransferStatus::ServerCancelled, Cause::Operator)?;
        self.sponsor = gaining;
        self.transferred = Some(act.at);
        self.authinfo = None;
        Ok(())
    }

    /// Ends a pending transfer, if there is one, and notifies both registrars.
    pub(super) fn end_transfer(
        &mut self,
        act: &mut Act<'_>,
        status: TransferStatus,
        cause: Cause,
    ) -> Result<(), Fault> {
        let Some(pending) = self.pending_transfer().copied() else { return Ok(()) };
        let ended = Transfer { action: act.at, status, ..pending };
        if status.is_approval() {
            self.sponsor = pending.gaining;
            self.transferred = Some(act.at);
            self.authinfo = None;
        }
        self.transfer = Some(ended);
        let info = ended.info(act, ObjectKind::Contact, &self.handle)?;
        transfer::tell_end(act, &ended, info, cause);
        Ok(())
    }

    /// The last transfer, as EPP's `trnData` reports it.
    ///
    /// # Errors
    /// The contact was never transferred; a storage fault.
    pub fn transfer_info(&self, db: &impl Read) -> Result<TransferInfo, Stop> {
        let none = || Refusal::NotPendingTransfer { name: self.handle.clone() };
        Ok(self.transfer.ok_or_else(none)?.info(db, ObjectKind::Contact, &self.handle)?)
    }
}

/// Moves a contact to another registrar at once.
pub(crate) fn hand_over(act: &mut Act<'_>, id: u64, old: &Contact, to: u64) -> Result<(), Stop> {
    // an overdue step comes first
    find(act, &old.handle)?;
    let mut new = old.clone();
    new.give(act, to)?;
    new.touch(act);
    Ok(write(act, id, Some(old), Some(&mut new))?)
}

/// Does a contact's overdue step: a transfer that nobody answered, or a new e-mail address that nobody confirmed.
/// Returns the step's name in the journal.
pub(crate) fn turn(act: &mut Act<'_>, handle: &str) -> Result<&'static str, Stop> {
    let (id, old) = by_handle(act, handle)?.ok_or(Stop::Superseded)?;
    let mut new = old.clone();
    let Some(pending) = old.pending_transfer().filter(|transfer| transfer.action <= act.at) else {
        new.end_waiting(act, false);
        write(act, id, Some(&old), Some(&mut new))?;
        return Ok("email_change_deadline");
    };
    new.end_transfer(act, pending.unanswered, Cause::Deadline)?;
    write(act, id, Some(&old), Some(&mut new))?;
    Ok("transfer_deadline")
}

/// The last transfer of a contact (RFC 5733 section 3.1.3). Visible to its sponsor, both parties, and whoever proves
/// the authInfo. A party to an earlier transfer gets that one. The proof of a party is ignored, since a transfer clears
/// the authInfo.
///
/// # Errors
/// There is no such contact, it was never transferred, or the asker is no party and its proof is missing or wrong; a
/// storage fault.
pub fn query(db: &View, by: &Actor, handle: &str, proof: &AuthProof) -> Result<TransferInfo, Stop> {
    let missing = || Refusal::NotFound { about: About::Object, object: handle.into() };
    let (_, contact) = settled(db, handle)?.ok_or_else(missing)?;
    let found = contact.transfer_info(db)?;
    if let Some(last) = contact.transfer.filter(|last| !last.is_open_to(by, contact.sponsor)) {
        let past = history::earlier(db, handle, by_handle(db, handle)?.ok_or_else(missing)?.1)?;
        if let Some(own) = last.earlier_of(by, past.map(|was| Ok(was?.transfer.flatten())))? {
            return Ok(own.info(db, ObjectKind::Contact, &contact.handle)?);
        } else if *proof == AuthProof::Missing {
            return Err(Refusal::NotParty { name: contact.handle }.into());
        }
        contact.check_proof(proof, Timestamp(db.header().state_time))?;
    }
    Ok(found)
}
