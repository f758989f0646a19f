//! What registrars and the public can see of a name at one instant.

use crate::fixture::*;
use registry::{
    DomainName, Timestamp,
    billing::pricing::fee_check::pending_transfer,
    domain::{self, Domain, DomainStage, NextEvent, TransferInfo},
    engine::scheduler::{self, TaskTarget},
    tld::Tld,
    types::{authinfo::AuthProof, epp_status::Status},
    view,
};

/// `straße.example` and its variant.
pub const NAMES: [&str; 2] = ["xn--strae-oqa.example", "strasse.example"];
pub const TLD: &str = "example";

/// In the order in which a name is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    PendingCreate,
    Active,
    Expired,
    OnHold,
    PendingRestore,
    Redemption,
    PendingDelete,
    Free,
}

impl Stage {
    pub fn is_renewable(self) -> bool {
        (Stage::Active..=Stage::OnHold).contains(&self)
    }
}

/// What the query of a pending transfer says. Amounts are in cents, and a credit is negative.
#[derive(Clone, Debug)]
pub struct TransferForecast {
    pub info: TransferInfo,
    pub fee: i64,
    pub credit: i64,
}

#[derive(Clone)]
pub struct Observation {
    pub at: Timestamp,
    pub tld: Tld,
    pub domain: Option<Domain>,
    pub stage: Stage,
    /// The end of the stage, even if a lock keeps it from ending.
    pub until: Timestamp,
    pub next: Option<(Timestamp, NextEvent)>,
    /// The time on the drop list.
    pub release: Option<Timestamp>,
    pub transfer: Option<TransferForecast>,
}

impl Observation {
    pub fn new(fixture: &Fixture, text: &str) -> Observation {
        let db = fixture.view();
        let own = name(text);
        let tld = fixture.stored_tld(TLD);
        let domain = domain::find_effective(&db, &own).unwrap();
        let (stage, until) = domain.as_ref().map_or((Stage::Free, Timestamp::LAST), stage_of);

        let mut release = None;
        if matches!(stage, Stage::Redemption | Stage::PendingDelete) {
            // The public sees an overdue task once it has run.
            let later =
                scheduler::state_after_overdue(&db, &TaskTarget::Domain(own.clone())).unwrap().into_view();
            let list = view::drop_list(&later, &name(TLD), &tld).unwrap();
            release = list.into_iter().find(|it| it.name == own).map(|it| it.release);
        }
        let next = domain::name_state(&db, &own).unwrap().next;
        let transfer = domain.as_ref().and_then(|domain| query_transfer(fixture, &own, domain));
        Observation { at: fixture.now(), tld, domain, stage, until, next, release, transfer }
    }

    /// Whether somebody has set the status.
    pub fn has(&self, status: Status) -> bool {
        self.domain.as_ref().is_some_and(|domain| domain.statuses.has(status))
    }

    pub fn is_locked(&self) -> bool {
        self.has(Status::ServerDeleteProhibited)
    }

    pub fn is_paused(&self) -> bool {
        self.tld.paused_until(self.at).is_some()
    }

    pub fn is_cancelled(&self) -> bool {
        self.domain.as_ref().is_some_and(|domain| domain.is_cancelled(&self.tld.policy))
    }

    pub fn expiry(&self) -> Timestamp {
        self.domain.as_ref().map_or(Timestamp::LAST, |domain| domain.expiry)
    }

    /// Alpha registers the free names.
    pub fn sponsor(&self) -> registry::Actor {
        self.domain.as_ref().map_or(ALPHA, |domain| registry::Actor::Registrar(domain.sponsor))
    }

    /// When the time to renew ends, as a warning would name it.
    pub fn last_renewal(&self) -> Timestamp {
        let policy = &self.tld.policy;
        if self.stage == Stage::OnHold {
            return self.until;
        }
        let leaves_zone = self.until.max(self.expiry().plus_days(policy.expired_zone_days));
        self.domain
            .as_ref()
            .map_or(Timestamp::LAST, |domain| domain.hold_end(policy, self.tld.defer(leaves_zone)))
    }

    pub fn describe(&self) -> String {
        let Some(domain) = &self.domain else { return "Free".into() };
        let mut parts = vec![format!("{:?} to {}", self.stage, day(self.until))];
        parts.extend(domain.statuses.iter().map(|status| status.as_str().replace("Prohibited", "")));
        parts.extend(self.transfer.as_ref().map(|it| format!("transfer to {}", day(it.info.action))));
        parts.extend(self.next.map(|(at, event)| format!("next {event:?} {}", day(at))));
        parts.join(", ")
    }
}

pub fn stage_of(domain: &Domain) -> (Stage, Timestamp) {
    match &domain.stage {
        DomainStage::PendingCreate(pending) => (Stage::PendingCreate, pending.until),
        DomainStage::Active => (Stage::Active, domain.expiry),
        DomainStage::Expired { until, .. } => (Stage::Expired, *until),
        DomainStage::OnHold { until, .. } => (Stage::OnHold, *until),
        DomainStage::PendingRestore { until, .. } => (Stage::PendingRestore, *until),
        DomainStage::Redemption { until, .. } => (Stage::Redemption, *until),
        DomainStage::PendingDelete { until, .. } => (Stage::PendingDelete, *until),
    }
}

fn query_transfer(fixture: &Fixture, name: &DomainName, domain: &Domain) -> Option<TransferForecast> {
    let pending = domain.pending_transfer()?;
    let db = fixture.view();
    let gaining = registry::Actor::Registrar(pending.gaining);
    let info = domain::transfer::query(&db, &gaining, name.as_str(), &AuthProof::Missing).unwrap();
    let sum = |registrar| -> i64 {
        let bill = pending_transfer(&db, registrar, name.as_str()).unwrap();
        bill.iter().flat_map(|(_, fees)| &fees.lines).map(|line| line.units).sum()
    };
    Some(TransferForecast { info, fee: sum(pending.gaining), credit: sum(pending.losing) })
}

/// Days count from the first expiry.
pub fn on_day(number: i64) -> Timestamp {
    START.plus_years(1).plus_ms(number * DAY)
}

/// `d12`, or `d12+30m`.
pub fn day(at: Timestamp) -> String {
    let ms = at.0 - on_day(0).0;
    match ms.rem_euclid(DAY) / registry::MINUTE_MS {
        0 => format!("d{}", ms.div_euclid(DAY)),
        minutes => format!("d{}+{minutes}m", ms.div_euclid(DAY)),
    }
}
