//! Transfers a domain to another registrar: the request, and its answer or deadline (RFC 5731 section 3.2.4).
//!
//! This folder has each way in which a domain changes its registrar. It may not know whether EPP, the API or the panel asked.

pub mod contact_copies;
pub(crate) mod move_to_registrar;

use super::{
    Domain, DomainStage, Period, by_name, find, find_effective, is_exempt,
    lifecycle::{days, safeguards},
    prohibited_actions::status_prohibits,
    variant_sets, write,
};
use crate::{
    Feature, ObjectKind, RegistrarId,
    billing::{BillableItem, Quote, STANDARD, TokenUse, redeem_token},
    contact,
    engine::{
        actor::Actor,
        event::BillableService,
        outcome::Reply,
        record_with_history::change_chain,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    mail::{self, MailNoticeKind},
    poll::message::{PollMessage, TransferEndCause},
    tld::{self, AtExpiry, Policy, Tld, TransferCost, UnansweredTransfer},
    types::{
        authinfo::{AuthInfo, AuthProof},
        domain_name::DomainName,
        epp_status::Status,
        time::Timestamp,
        transfer::{self, Transfer, TransferInfo, TransferOp, TransferStatus},
    },
    verification,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainTransfer {
    pub name: String,
    pub op: TransferOp,
    /// Used only by a transfer request, as is the proof.
    pub period: Option<Period>,
    pub proof: AuthProof,
}

impl Rule for DomainTransfer {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn reports_fees(&self) -> bool {
        self.op == TransferOp::Request
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let name = CommandField::Object.parse_name(&self.name)?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: name.to_string() };
        let old = find(ctx, &name)?.ok_or_else(missing)?;
        let tld = tld::for_domain(ctx, &name)?;

        let mut new = old.clone();
        if self.op == TransferOp::Request {
            let mut transfer = self.request(ctx, &name, &old, &tld.policy)?;
            let is_restore = old.stage.is_deleted();
            let waits = tld.policy.transfer_pending_days > 0 && !is_restore;
            if waits {
                transfer.action = tld.defer(transfer.action);
            }
            variant_sets::ensure_transferable(ctx, &tld, &name, &old)?;
            new.transfer = Some(transfer);
            tld.policy.ensure_admitted(ctx, transfer.gaining)?;
            redeem_transfer_token(ctx, &tld, &name, &old, &transfer)?;
            if transfer.years == 0 {
                ctx.ensure_renewable(&tld, old.class.as_deref(), transfer.gaining)?;
            }

            if is_restore {
                new.restore_by_transfer(ctx, &name, &tld)?;
            } else if !waits {
                new.end_transfer(ctx, &name, &tld, TransferStatus::ServerApproved, TransferEndCause::NoWait)?;
                if tld.policy.transfer_cost(transfer.years) == TransferCost::FlatFee {
                    ctx.charge(&new.item_without_years(&tld, BillableService::Transfer))?;
                }
            } else {
                new.outlast_transfer(ctx, &tld)?;
                new.transfer_quote = old.reserve_transfer_price(ctx, &tld, &transfer)?;
                let transfer = new.transfer_info(ctx, &name, &tld.policy, ctx.at)?;
                let unanswered = unanswered_status(&tld.policy);
                ctx.notify(old.sponsor, PollMessage::TransferRequested { transfer, unanswered });
                mail::to_registrar(ctx, old.sponsor, MailNoticeKind::Transfer)?;
            }
        } else {
            let none = || Refusal::NotPendingTransfer { name: name.to_string() };
            let pending = old.pending_transfer().ok_or_else(none)?;
            let status = pending.status_after(self.op, ctx.by, name.as_str())?;
            new.end_transfer(ctx, &name, &tld, status, transfer::end_cause(ctx.by))?;
        }

        new.touch(ctx);
        write(ctx, &name, Some(&old), Some(&mut new))?;
        safeguards::announce_deadline(ctx, &name, &tld, &old, &new)?;
        variant_sets::follow_transfer(ctx, &tld, &name, &old, &new)?;
        Ok(Reply::DomainTransferred(new.transfer_info(ctx, &name, &tld.policy, ctx.at)?))
    }
}

impl DomainTransfer {
    /// Checks the status before the authInfo: a registrar that can't get the domain anyway learns nothing about its
    /// authInfo.
    fn request(
        &self,
        ctx: &RuleContext<'_>,
        name: &DomainName,
        old: &Domain,
        policy: &Policy,
    ) -> Result<Transfer, RuleError> {
        let gaining = transfer::gaining(ctx.by, old.sponsor, name.as_str())?;
        crate::registrar::ensure_not_frozen(ctx, old.sponsor)?;

        let is_restore = old.is_transferable_in_redemption(policy);
        if is_restore {
            old.ensure_restorable(ctx, name)?;
        } else if old.stage.is_deleted() {
            return Err(status_prohibits(name, "pendingDelete").into());
        } else if old.pending_create().is_some() {
            return Err(status_prohibits(name, "pendingCreate").into());
        } else if old.pending_transfer().is_some() {
            return Err(Refusal::PendingTransfer { name: name.to_string() }.into());
        }
        let lock = Some(Status::ServerTransferProhibited).filter(|_| old.is_locked(policy, ctx.at));
        // Nobody can remove a client's prohibition from a deleted domain.
        let statuses =
            if is_restore { old.statuses.without(Status::ClientTransferProhibited) } else { old.statuses };
        if let Some(status) = lock.or_else(|| transfer::prohibition(statuses)) {
            return Err(status_prohibits(name, status.as_str()).into());
        }

        old.check_proof(ctx, &self.proof, ctx.at)?;
        // Its registrar could still give a contact an authInfo, and so hand a deleted domain to anybody.
        let proved = self.proof.matched()?;
        if is_restore && !old.unrevoked_authinfo(ctx)?.is_some_and(|own| own.accepts(proved, ctx.at)) {
            return Err(Refusal::AuthInfoWrong.into());
        }

        let years = years(ctx, self.period, policy)?;
        Ok(Transfer {
            gaining,
            losing: old.sponsor,
            requested: ctx.at,
            action: ctx.at.plus_ms(days(policy.transfer_pending_days)),
            years: if is_restore { 0 } else { years },
            unanswered: unanswered_status(policy),
            status: TransferStatus::Pending,
            expiry: None,
        })
    }
}

/// The years that a transfer with this period adds.
///
/// # Errors
/// The period is not in whole years, or is too long.
pub(crate) fn years(db: &impl Read, period: Option<Period>, policy: &Policy) -> Result<u8, RuleError> {
    let Some(period) = period else { return Ok(policy.transfer_years) };
    let number = period.years(db)?;
    let max = policy.transfer_years_max;
    // some clients always send a period, and EPP can't say 0
    if (number, max) == (1, 0) && Feature::IgnoredTransferPeriod.is_on(db)? {
        return Ok(0);
    }
    let years = u8::try_from(number).ok().filter(|years| *years <= max);
    Ok(years.ok_or(Refusal::TransferPeriod { years: number, max })?)
}

impl Domain {
    /// The transfer that waits for an answer.
    pub fn pending_transfer(&self) -> Option<&Transfer> {
        self.transfer.as_ref().filter(|transfer| transfer.status == TransferStatus::Pending)
    }

    /// Checks that a client proved the authInfo of the domain, or of one of its contacts.
    fn check_proof(&self, db: &impl Read, proof: &AuthProof, at: Timestamp) -> Result<(), RuleError> {
        let proved = proof.matched()?;
        let opens = |stored: Option<AuthInfo>| stored.is_some_and(|stored| stored.accepts(proved, at));
        if opens(self.unrevoked_authinfo(db)?) {
            return Ok(());
        }
        for id in self.registrant.iter().chain(self.contacts.iter().map(|(_, id)| id)) {
            // the losing registrar keeps its contacts after a transfer, and their authInfo must not be valid for the
            // domain
            let contact = contact::load_linked(db, *id)?;
            if opens(contact.authinfo_for(db, self.sponsor, at)?) {
                return Ok(());
            }
        }
        Err(Refusal::AuthInfoWrong.into())
    }

    /// Moves the domain to another registrar at once: a pending transfer ends, and the registry approves this one. Both
    /// registrars are notified of the transfer that ends. The caller must notify them of this one.
    pub(super) fn change_sponsor(
        &mut self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        tld: &Tld,
        gaining: RegistrarId,
    ) -> Result<Transfer, RuleError> {
        self.end_transfer(ctx, name, tld, TransferStatus::ServerCancelled, TransferEndCause::Operator)?;
        let transfer = Transfer {
            gaining,
            losing: self.sponsor,
            requested: ctx.at,
            action: ctx.at,
            years: 0,
            unanswered: TransferStatus::ServerApproved,
            status: TransferStatus::ServerApproved,
            expiry: None,
        };
        self.complete_transfer(ctx, &transfer, tld)?;
        self.transfer = Some(transfer);
        Ok(transfer)
    }

    /// Completes the transfer of a deleted domain at once, because RFC 5731 forbids `pendingTransfer` beside
    /// `pendingDelete`. The gaining registrar pays what a restore costs.
    fn restore_by_transfer(
        &mut self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        tld: &Tld,
    ) -> Result<(), RuleError> {
        // The poll messages name the new expiry, but the years can be charged only after the sponsor has changed.
        let years = self.years_missing(ctx.at);
        if let Some(transfer) = &mut self.transfer {
            transfer.expiry = (years > 0).then_some(self.expiry.plus_years(years));
        }
        self.stage = DomainStage::Active;
        self.end_transfer(ctx, name, tld, TransferStatus::ServerApproved, TransferEndCause::Redemption)?;
        self.charge_restore(ctx, tld)?;
        self.complete_restore(ctx, name, tld)?;
        verification::on_restore(ctx, name, tld, self)
    }

    /// The price of the transfer. It is that of the request, which the client agreed to.
    fn reserve_transfer_price(
        &self,
        ctx: &mut RuleContext<'_>,
        tld: &Tld,
        transfer: &Transfer,
    ) -> Result<Option<Quote>, StorageError> {
        let item = match tld.policy.transfer_cost(transfer.years) {
            TransferCost::Free => return Ok(None),
            TransferCost::FlatFee => BillableItem {
                registrar: transfer.gaining,
                ..self.item_without_years(tld, BillableService::Transfer)
            },
            TransferCost::AddedYears => BillableItem {
                tld,
                class: self.class.as_deref(),
                registrar: transfer.gaining,
                service: BillableService::Transfer,
                years: transfer.years,
                grace_days: tld.policy.transfer_grace_days,
                period: None,
                agreed: None,
            },
        };
        ctx.reserve_funds(&item)
    }

    /// Ends a pending transfer, if there is one, and notifies both registrars.
    pub(super) fn end_transfer(
        &mut self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        tld: &Tld,
        status: TransferStatus,
        cause: TransferEndCause,
    ) -> Result<(), RuleError> {
        let Some(pending) = self.pending_transfer().copied() else { return Ok(()) };

        // An early answer takes back no day that was announced. A transfer that never waited has cost no time.
        let has_waited = !matches!(cause, TransferEndCause::NoWait | TransferEndCause::Redemption);
        if has_waited {
            self.outlast_transfer(ctx, tld)?;
        }

        if let Some(held) = &self.transfer_quote {
            ctx.release_funds(pending.gaining, held.money);
            if !status.is_approval() {
                ctx.return_discount_use(tld, pending.gaining, held)?;
            }
        }

        let mut ended = Transfer { action: ctx.at, status, ..pending };
        if status.is_approval() {
            self.complete_transfer(ctx, &pending, tld)?;
            if let Some(flat_fee) = self.transfer_quote.take().filter(|_| pending.years == 0) {
                let item = self.item_without_years(tld, BillableService::Transfer);
                ctx.charge(&BillableItem { agreed: Some(Some(flat_fee)), ..item })?;
            }
            // The transfer may have ended a cancellation, under which there was no hold to extend.
            if has_waited && pending.years == 0 {
                self.outlast_transfer(ctx, tld)?;
            }
            self.after_transfer(ctx, name, tld)?;
            if cause != TransferEndCause::Redemption {
                ended.expiry = Some(self.expiry).filter(|_| pending.years > 0);
            }
        }
        self.transfer_quote = None;
        self.transfer = Some(ended);

        let info = ended.info(ctx, ObjectKind::Domain, name)?;
        transfer::notify_end(ctx, &ended, info, cause);
        Ok(())
    }

    /// If the transfer adds a year, it replaces an auto-renewal that can still be refunded. Everything else stays paid.
    /// The domain loses its contacts if the new sponsor's domains have none.
    fn complete_transfer(
        &mut self,
        ctx: &mut RuleContext<'_>,
        transfer: &Transfer,
        tld: &Tld,
    ) -> Result<(), StorageError> {
        let years = transfer.years;
        let policy = &tld.policy;
        self.close_graces(ctx, tld, |service| years > 0 && service == BillableService::AutoRenew)?;
        self.sponsor = transfer.gaining;
        self.transferred = Some(ctx.at);
        self.authinfo = None;
        if policy.delete_at_expiry {
            self.statuses = self.statuses.without(Status::ClientRenewProhibited);
        }
        if policy.required_contacts(ctx, self.sponsor)?.is_none() {
            (self.registrant, self.verification) = (None, None);
            self.contacts.clear();
        }
        if years > 0 {
            let at = ctx.at.plus_ms(ctx.aged_ms);
            let to = ctx.by_calendar(self.expiry, |expiry| Domain::capped_expiry(expiry, years, policy, at));
            self.add_years_and_charge(
                ctx,
                tld,
                BillableService::Transfer,
                years,
                to,
                policy.transfer_grace_days,
            )?;
        }
        Ok(())
    }

    /// The expiry after so many more years, limited by the policy. Years already paid for stay, even if the policy now
    /// allows fewer.
    fn capped_expiry(expiry: Timestamp, years: u8, policy: &Policy, at: Timestamp) -> Timestamp {
        expiry.plus_years(years).min(at.plus_years(policy.max_years)).max(expiry)
    }

    /// The expiry if the transfer were completed at `at`.
    fn expiry_after_transfer(&self, years: u8, policy: &Policy, at: Timestamp) -> Option<Timestamp> {
        let renewals = self.open_graces(at).rev().filter(|grace| grace.service == BillableService::AutoRenew);
        let expiry = renewals.fold(self.expiry, |expiry, grace| grace.undo(expiry));
        (years > 0).then(|| Domain::capped_expiry(expiry, years, policy, at))
    }

    /// The domain with the year of each automatic renewal that is still to come, if a transfer at `at` can't refund it.
    fn with_final_renewal(
        &self,
        db: &impl Read,
        name: &DomainName,
        policy: &Policy,
        at: Timestamp,
    ) -> Result<Domain, StorageError> {
        let mut later = self.clone();
        let renews_itself = policy.at_expiry == AtExpiry::Renew && !self.is_cancelled(policy);
        let (mut renewal, grace_days) = match self.stage {
            DomainStage::Active if is_exempt(db, name)? => (self.expiry, 0),
            DomainStage::Active if renews_itself => (self.expiry, policy.auto_renew_grace_days),
            DomainStage::Expired { until } if renews_itself => (until, policy.auto_renew_grace_days),
            _ => return Ok(later),
        };
        // After a change to `at_expiry = "renew"`, a late renewal can be followed by the next one within days.
        while renewal < at && renewal.plus_days(grace_days) <= at {
            later.expiry = later.expiry.plus_years(1);
            renewal = renewal.max(later.expiry);
        }
        Ok(later)
    }

    /// The last transfer, as EPP's `trnData` reports it.
    ///
    /// # Errors
    /// The domain was never transferred.
    pub fn transfer_info(
        &self,
        db: &impl Read,
        name: &DomainName,
        policy: &Policy,
        at: Timestamp,
    ) -> Result<TransferInfo, RuleError> {
        let none = || Refusal::NotPendingTransfer { name: name.to_string() };
        let mut transfer = self.transfer.ok_or_else(none)?;
        if transfer.status == TransferStatus::Pending {
            transfer.expiry = if Feature::TransferForecasts.is_on(db)? {
                let later = self.with_final_renewal(db, name, policy, transfer.action)?;
                later.expiry_after_transfer(transfer.years, policy, transfer.action)
            } else {
                self.expiry_after_transfer(transfer.years, policy, at)
            };
        }
        Ok(transfer.info(db, ObjectKind::Domain, name)?)
    }
}

/// Redeems the token of a request. A free transfer has nothing to discount, and a restore takes no token.
fn redeem_transfer_token(
    ctx: &mut RuleContext<'_>,
    tld: &Tld,
    name: &DomainName,
    domain: &Domain,
    transfer: &Transfer,
) -> Result<(), RuleError> {
    let is_charged = match tld.policy.transfer_cost(transfer.years) {
        TransferCost::Free => false,
        // The transfer of a deleted domain costs a restore instead.
        TransferCost::FlatFee => !domain.stage.is_deleted(),
        TransferCost::AddedYears => true,
    };
    if !is_charged && ctx.terms.token.is_some() {
        return Err(Refusal::TokenWrong.into());
    }
    let registrar = transfer.gaining;
    let class = domain.class.as_deref().unwrap_or(STANDARD);
    let label = name.label();
    let at = ctx.at;
    let service = BillableService::Transfer;
    redeem_token(ctx, &TokenUse { tld, label, class, is_reserved: false, service, registrar, at })
}

/// What happens to a transfer that nobody answers.
pub(crate) fn unanswered_status(policy: &Policy) -> TransferStatus {
    match policy.transfer_unanswered {
        UnansweredTransfer::Approve => TransferStatus::ServerApproved,
        UnansweredTransfer::Reject => TransferStatus::ServerCancelled,
    }
}

/// The last transfer of a domain (RFC 5731 section 3.1.3). Visible to its sponsor, both parties, and whoever proves the
/// authInfo. A party to an earlier transfer gets that one. The proof of a party is ignored, since a transfer clears the
/// authInfo.
///
/// # Errors
/// The name is malformed, there is no such domain, it was never transferred, or the client is no party and its proof is
/// missing or wrong.
pub fn query(db: &View, by: &Actor, text: &str, proof: &AuthProof) -> Result<TransferInfo, RuleError> {
    let name = CommandField::Object.parse_name(text)?;
    let missing = || Refusal::NotFound { about: CommandField::Object, object: name.to_string() };
    let domain = find_effective(db, &name)?.ok_or_else(missing)?;
    let none = || Refusal::NotPendingTransfer { name: name.to_string() };
    let last = domain.transfer.ok_or_else(none)?;
    if !last.is_open_to(by, domain.sponsor) {
        let past = change_chain::earlier_values(db, name.as_str(), by_name(db, &name)?.ok_or_else(missing)?)?;
        if let Some(own) = last.earlier_of(by, past.map(|was| Ok(was?.transfer.flatten())))? {
            return Ok(own.info(db, ObjectKind::Domain, &name)?);
        } else if *proof == AuthProof::Missing {
            return Err(Refusal::NotParty { name: name.to_string() }.into());
        }
        domain.check_proof(db, proof, Timestamp(db.header().state_time))?;
    }
    let tld = tld::for_domain(db, &name)?;
    domain.transfer_info(db, &name, &tld.policy, Timestamp(db.header().state_time))
}
