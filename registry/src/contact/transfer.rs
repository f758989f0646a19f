//! Transfers a contact to another registrar (RFC 5733 section 3.2.4). It works as for a domain, but without a period
//! or a fee. Domains that use the contact keep it.

use super::{Contact, by_handle, find, find_effective, write};
use crate::{
    ContactId, Feature, ObjectKind, RegistrarId, TaskName,
    engine::{
        actor::Actor,
        outcome::Reply,
        record_with_history::change_chain,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        scheduler::{ScheduledTask, TaskKind},
        tables::CONTACT_TRANSFER,
    },
    poll::message::{PollMessage, TransferEndCause},
    registrar, tld,
    types::{
        authinfo::{AuthInfo, AuthProof},
        time::{DAY_MS, Timestamp},
        transfer::{self, Transfer, TransferInfo, TransferOp, TransferStatus},
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

/// How long the sponsor can answer. After that, the contact is transferred.
const PENDING_MS: i64 = 5 * DAY_MS;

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

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.handle.clone() };
        let (id, old) = find(ctx, &self.handle)?.ok_or_else(missing)?;
        let mut new = old.clone();
        if self.op == TransferOp::Request {
            registrar::ensure_not_frozen(ctx, old.sponsor)?;
            let asked = self.request(ctx, &old)?;
            let status = crate::types::epp_status::Status::ServerTransferProhibited;
            crate::restriction::ensure_not_covered(ctx, id.0, None, &old.handle, status)?;
            new.transfer = Some(asked);
            let transfer = asked.info(ctx, ObjectKind::Contact, &old.handle)?;
            ctx.notify(
                old.sponsor,
                PollMessage::TransferRequested { transfer, unanswered: asked.unanswered },
            );
        } else {
            let none = || Refusal::NotPendingTransfer { name: old.handle.clone() };
            let pending = old.pending_transfer().ok_or_else(none)?;
            let status = pending.status_after(self.op, ctx.by, &old.handle)?;
            new.end_transfer(ctx, status, transfer::end_cause(ctx.by))?;
        }
        new.touch(ctx);
        write(ctx, id, Some(&old), Some(&mut new))?;
        Ok(Reply::ContactTransferred(new.transfer_info(ctx)?))
    }
}

impl ContactTransfer {
    fn request(&self, ctx: &RuleContext<'_>, old: &Contact) -> Result<Transfer, RuleError> {
        let name = || old.handle.clone();
        let gaining = transfer::gaining(ctx.by, old.sponsor, &old.handle)?;
        if old.pending_transfer().is_some() {
            return Err(Refusal::PendingTransfer { name: name() }.into());
        }
        if let Some(status) = transfer::prohibition(old.statuses) {
            return Err(Refusal::StatusProhibits { name: name(), status: status.as_str().into() }.into());
        }
        old.check_proof(ctx, &self.proof, ctx.at)?;
        Ok(Transfer {
            gaining,
            losing: old.sponsor,
            requested: ctx.at,
            action: ctx.at.plus_ms(PENDING_MS),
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
    pub fn next_task(&self) -> Option<ScheduledTask> {
        let transfer =
            self.pending_transfer().map(|t| ScheduledTask { at: t.action, kind: TaskKind::Transfer });
        let waiting = self
            .pending_email
            .as_ref()
            .map(|waiting| ScheduledTask { at: waiting.lapse_time(), kind: TaskKind::Lifecycle });
        [transfer, waiting].into_iter().flatten().min()
    }

    /// Its authInfo, unless that has ended with its sponsor's credentials. It may have expired.
    pub fn unrevoked_authinfo(&self, db: &impl Read) -> Result<Option<AuthInfo>, StorageError> {
        registrar::unreplaced_authinfo(db, self.sponsor, self.authinfo)
    }

    /// The authInfo that is also valid for domains that use this contact, provided that `sponsor` sponsors both.
    pub(crate) fn authinfo_for(
        &self,
        db: &impl Read,
        sponsor: RegistrarId,
        at: Timestamp,
    ) -> Result<Option<AuthInfo>, StorageError> {
        let is_leaving = self.pending_transfer().is_some_and(|transfer| transfer.action <= at);
        if self.sponsor == sponsor && !is_leaving { self.unrevoked_authinfo(db) } else { Ok(None) }
    }

    fn check_proof(&self, db: &impl Read, proof: &AuthProof, at: Timestamp) -> Result<(), RuleError> {
        let proved = proof.matched()?;
        let opens = self.unrevoked_authinfo(db)?.is_some_and(|stored| stored.accepts(proved, at));
        if opens { Ok(()) } else { Err(Refusal::AuthInfoWrong.into()) }
    }

    /// Changes the sponsor at once. A pending transfer ends.
    pub(super) fn change_sponsor(
        &mut self,
        ctx: &mut RuleContext<'_>,
        gaining: RegistrarId,
    ) -> Result<(), StorageError> {
        self.end_transfer(ctx, TransferStatus::ServerCancelled, TransferEndCause::Operator)?;
        self.sponsor = gaining;
        self.transferred = Some(ctx.at);
        self.authinfo = None;
        Ok(())
    }

    /// Ends a pending transfer, if there is one, and notifies both registrars.
    pub(super) fn end_transfer(
        &mut self,
        ctx: &mut RuleContext<'_>,
        status: TransferStatus,
        cause: TransferEndCause,
    ) -> Result<(), StorageError> {
        let Some(pending) = self.pending_transfer().copied() else { return Ok(()) };
        let ended = Transfer { action: ctx.at, status, ..pending };
        if status.is_approval() {
            self.sponsor = pending.gaining;
            self.transferred = Some(ctx.at);
            self.authinfo = None;
        }
        self.transfer = Some(ended);
        let info = ended.info(ctx, ObjectKind::Contact, &self.handle)?;
        transfer::notify_end(ctx, &ended, info, cause);
        Ok(())
    }

    /// The last transfer, as EPP's `trnData` reports it.
    ///
    /// # Errors
    /// The contact was never transferred.
    pub fn transfer_info(&self, db: &impl Read) -> Result<TransferInfo, RuleError> {
        let none = || Refusal::NotPendingTransfer { name: self.handle.clone() };
        Ok(self.transfer.ok_or_else(none)?.info(db, ObjectKind::Contact, &self.handle)?)
    }
}

pub(super) fn update_index(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    old: Option<&Contact>,
    new: Option<&Contact>,
) -> Result<(), StorageError> {
    let key = |contact: &Contact| contact.pending_transfer().map(|it| (it.losing, it.action.0, id));
    let old = old.and_then(key);
    let new = new.and_then(key);
    if old == new || !Feature::ContactTransferIndex.is_on(&*ctx)? {
        return Ok(());
    }

    // A transfer that began before the feature has no key.
    let is_indexed = old.as_ref().map_or(Ok(false), |key| ctx.contains(&CONTACT_TRANSFER, key))?;
    ctx.reindex(&CONTACT_TRANSFER, old.filter(|_| is_indexed), new)
}

/// The contacts whose transfer a registrar can still answer, with their deadlines, earliest first.
pub fn awaiting_answer(
    db: &View,
    losing: RegistrarId,
) -> impl Iterator<Item = Result<(Timestamp, ContactId), StorageError>> {
    let first = (losing, db.header().state_time + 1, ContactId(0));
    let keys = db.keys(&CONTACT_TRANSFER, first..(losing, i64::MAX, ContactId(0)));
    keys.map(|key| key.map(|(_, until, id)| (Timestamp(until), id)))
}

/// Moves a contact to another registrar at once.
pub(crate) fn reassign(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    old: &Contact,
    to: RegistrarId,
) -> Result<(), RuleError> {
    // an overdue task runs first
    find(ctx, &old.handle)?;
    let mut new = old.clone();
    new.change_sponsor(ctx, to)?;
    new.touch(ctx);
    Ok(write(ctx, id, Some(old), Some(&mut new))?)
}

/// Runs a contact's overdue task: an unanswered transfer, or an unconfirmed new e-mail address. Returns the task's
/// name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, handle: &str) -> Result<TaskName, RuleError> {
    let (id, old) = by_handle(ctx, handle)?.ok_or(RuleError::Superseded)?;
    let mut new = old.clone();
    let overdue_transfer = old.pending_transfer().filter(|transfer| transfer.action <= ctx.at);

    if let Some(pause) = tld::longest_pause(ctx, ctx.at)? {
        if let Some(transfer) = overdue_transfer {
            new.transfer = Some(Transfer { action: pause.until, ..*transfer });
        } else if let Some(change) = &mut new.pending_email {
            change.until = pause.until;
        }
        write(ctx, id, Some(&old), Some(&mut new))?;
        return Ok(TaskName::Defer);
    }

    let Some(pending) = overdue_transfer else {
        new.end_email_change(ctx, false);
        write(ctx, id, Some(&old), Some(&mut new))?;
        return Ok(TaskName::EmailChangeDeadline);
    };
    let (status, cause) = pending.at_deadline(ctx)?;
    new.end_transfer(ctx, status, cause)?;
    write(ctx, id, Some(&old), Some(&mut new))?;
    Ok(TaskName::TransferDeadline)
}

/// The last transfer of a contact (RFC 5733 section 3.1.3). Visible to its sponsor, both parties, and whoever proves
/// the authInfo. A party to an earlier transfer gets that one. The proof of a party is ignored, since a transfer clears
/// the authInfo.
///
/// # Errors
/// There is no such contact, it was never transferred, or the client is no party and its proof is missing or wrong.
pub fn query(db: &View, by: &Actor, handle: &str, proof: &AuthProof) -> Result<TransferInfo, RuleError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.into() };
    let (_, contact) = find_effective(db, handle)?.ok_or_else(missing)?;
    let found = contact.transfer_info(db)?;
    if let Some(last) = contact.transfer.filter(|last| !last.is_open_to(by, contact.sponsor)) {
        let past = change_chain::earlier_values(db, handle, by_handle(db, handle)?.ok_or_else(missing)?.1)?;
        if let Some(own) = last.earlier_of(by, past.map(|was| Ok(was?.transfer.flatten())))? {
            return Ok(own.info(db, ObjectKind::Contact, &contact.handle)?);
        } else if *proof == AuthProof::Missing {
            return Err(Refusal::NotParty { name: contact.handle }.into());
        }
        contact.check_proof(db, proof, Timestamp(db.header().state_time))?;
    }
    Ok(found)
}
