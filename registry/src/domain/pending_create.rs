//! Registration by approval (RFC 5731 section 3.3). The domain exists with the status `pendingCreate`, outside the zone,
//! and its price is reserved. Staff approve or reject it; at its deadline it is rejected. The term begins with the
//! approval.

use super::{Domain, DomainStage, lifecycle, load_sponsored, write};
use crate::{
    Actor, DomainId, DomainName, Refusal, Reply, RuleError, SvTrid, Timestamp,
    billing::{BillableItem, Quote},
    engine::{
        event::BillableService,
        rule::{Rule, RuleContext},
        tables::PENDING_CREATE,
    },
    poll::message::PollMessage,
    tld::{self, Tld},
    verification::{self, Trigger},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// A create that waits for a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingCreate {
    /// The deadline. The attribute gives the domain's row its feature level.
    #[serde(with = "storage::Since::<3>")]
    pub until: Timestamp,
    pub years: u8,
    /// The reserved price; `None`: it is free.
    pub quote: Option<Quote>,
    /// The identifiers of the create. The poll message about the decision repeats them.
    pub cltrid: Option<Box<str>>,
    pub svtrid: SvTrid,
}

/// Approves or rejects a pending create. A rejection needs a reason, which the registrar gets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainDecide {
    pub name: String,
    pub approve: bool,
    /// The pending create that staff have reviewed. Its registrar can withdraw it, and apply for somebody else.
    #[serde(with = "storage::Since::<7>")]
    pub id: Option<DomainId>,
}

impl Rule for DomainDecide {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let (name, old) = load_sponsored(ctx, &self.name)?;
        let pending =
            old.pending_create().ok_or_else(|| Refusal::NotPendingCreate { name: name.to_string() })?;
        if self.id.is_some_and(|id| id != old.id) {
            return Err(Refusal::PendingCreateReplaced { name: name.to_string() }.into());
        }

        if !self.approve {
            ctx.by.ensure_reason()?;
            lifecycle::purge(ctx, &name, &old)?;
            return Ok(Reply::Ok);
        }
        let tld = tld::for_domain(ctx, &name)?;
        if let Some(quote) = &pending.quote {
            ctx.release_funds(old.sponsor, quote.money);
        }
        let mut new = Domain { created: ctx.at, expiry: ctx.at, ..old.clone() };
        let expiry = ctx.at.plus_years(pending.years);
        new.add_years_and_charge(
            ctx,
            &tld,
            BillableService::Create,
            pending.years,
            expiry,
            tld.policy.add_grace_days,
        )?;
        new.stage = DomainStage::Active;
        verification::request_verification(ctx, &name, &tld, &mut new, &Trigger::Created)?;
        write(ctx, &name, Some(&old), Some(&mut new))?;
        crate::launch::report_approved(ctx, &tld, &name, &old)?;
        old.notify_decision(ctx, &name, pending, true);
        Ok(Reply::Ok)
    }
}

impl Domain {
    pub fn pending_create(&self) -> Option<&PendingCreate> {
        if let DomainStage::PendingCreate(pending) = &self.stage { Some(pending) } else { None }
    }

    /// Makes a new domain wait for a decision, and reserves its price. Returns the deadline.
    pub(crate) fn await_decision(
        &mut self,
        ctx: &mut RuleContext<'_>,
        tld: &Tld,
        years: u8,
        cltrid: Option<Box<str>>,
    ) -> Result<Timestamp, StorageError> {
        let quote = ctx.reserve_funds(&BillableItem {
            tld,
            class: self.class.as_deref(),
            registrar: self.sponsor,
            service: BillableService::Create,
            years,
            grace_days: tld.policy.add_grace_days,
            period: None,
            agreed: None,
        })?;
        let until = tld.defer(ctx.at.plus_days(tld.policy.pending_create_days));
        let pending = PendingCreate { until, years, quote, cltrid, svtrid: ctx.svtrid };
        (self.expiry, self.stage) = (ctx.at.plus_years(years), DomainStage::PendingCreate(Box::new(pending)));
        Ok(until)
    }

    /// Releases the price of a pending create whose domain is being removed, and notifies the sponsor.
    pub(super) fn cancel_pending_create(
        &self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
    ) -> Result<(), RuleError> {
        let Some(pending) = self.pending_create() else { return Ok(()) };
        if let Some(quote) = &pending.quote {
            let tld = tld::for_domain(ctx, name)?;
            ctx.release_funds(self.sponsor, quote.money);
            ctx.return_discount_use(&tld, self.sponsor, quote)?;
        }
        self.notify_decision(ctx, name, pending, false);
        Ok(())
    }

    fn notify_decision(
        &self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        pending: &PendingCreate,
        approved: bool,
    ) {
        let message = PollMessage::DomainCreateDecided {
            name: name.to_string(),
            approved,
            timed_out: *ctx.by == Actor::System && ctx.at >= pending.until,
            cltrid: pending.cltrid.clone(),
            svtrid: pending.svtrid,
        };
        ctx.notify(self.sponsor, message);
    }
}

/// The domains that wait for a decision, each with its deadline, earliest first.
pub fn pending_creates(
    db: &impl Read,
) -> impl Iterator<Item = Result<(Timestamp, DomainName), StorageError>> {
    let deferred = |(until, name)| Ok((tld::defer_for(db, &name, Timestamp(until))?, name));
    db.keys(&PENDING_CREATE, ..).map(move |key| key.and_then(deferred))
}
