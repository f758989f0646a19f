//! What is due when, and what became of it. The deadlines are those of ICANN's registry agreement: a deposit and its
//! report by the end of the day, monthly reports within 20 days.

use super::{
    Channel, Delivery, DeliveryId, DeliveryKind, DeliveryState, Destination, destination, destinations,
};
use crate::{DAY_MS, DomainName, HOUR_MS, Timestamp, tld};
use storage::{Read, StorageError};
use words::words;

/// How far back a list of duties goes, in days.
const HISTORY_DAYS_MAX: i64 = 731;

words! {
    pub enum DutyStatus {
        /// Its day has not begun, or its month has not ended.
        Upcoming = "upcoming",
        Due = "due",
        /// The last try failed, and the leader tries again.
        Failing = "failing",
        Rejected = "rejected",
        /// The deadline has passed.
        Missed = "missed",
        Delivered = "delivered",
    }
}

/// One delivery that the calendar asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Duty {
    pub id: DeliveryId,
    pub deadline: Timestamp,
    pub status: DutyStatus,
    /// Somebody must act: it fails, was rejected, or its deadline is near or has just passed.
    pub is_at_risk: bool,
    /// The deposit should have the state of midnight, but that was lost, and it has a later one.
    pub has_late_watermark: bool,
    pub delivery: Option<Delivery>,
}

/// The duties of the last `days` days, the older ones that are at risk, and the next one of each kind. They are ordered
/// by TLD and kind, the newest first.
pub fn duties(db: &impl Read, now: Timestamp, days: u16) -> Result<Vec<Duty>, StorageError> {
    let from = now.plus_ms(-i64::from(days).min(HISTORY_DAYS_MAX) * DAY_MS);
    let mut all = Vec::new();
    for (tld, channel, mut found) in destinations(db)? {
        let since = found.since;
        for kind in DeliveryKind::ALL.into_iter().filter(|kind| kind.channel() == channel) {
            found.since = since;
            if kind == DeliveryKind::DepositReport {
                let Some(escrow) = destination(db, &tld, Channel::Escrow)? else { continue };
                found.since = since.max(escrow.since);
            }
            all.extend(of_kind(db, &tld, kind, &found, from, now)?);
        }
    }
    Ok(all)
}

fn of_kind(
    db: &impl Read,
    tld: &DomainName,
    kind: DeliveryKind,
    destination: &Destination,
    from: Timestamp,
    now: Timestamp,
) -> Result<Vec<Duty>, StorageError> {
    let Destination { since, .. } = *destination;
    // how long before and after its deadline a delivery is at risk
    let (before_ms, after_ms) = match kind {
        DeliveryKind::Deposit | DeliveryKind::DepositReport => (18 * HOUR_MS, DAY_MS),
        DeliveryKind::Brda => (18 * HOUR_MS, 6 * DAY_MS),
        DeliveryKind::TransactionsReport | DeliveryKind::ActivityReport => (5 * DAY_MS, 30 * DAY_MS),
    };

    // The periods are visited newest first, so it is known whether a later deposit has replaced one.
    let current = kind.period_at(destination, now);
    let mut period = if kind.is_monthly() { current } else { kind.next_period(current) };
    let mut all = Vec::new();
    let mut is_replaced = false;
    while kind.next_period(period) > since {
        let (opens, deadline) = match kind.is_monthly() {
            true => (kind.next_period(period), kind.next_period(period).plus_days(20)),
            false => (period, period.max(since).plus_days(1)),
        };
        let is_recent = now < deadline.plus_ms(after_ms);
        if deadline < from && !is_recent {
            break;
        }

        let id = DeliveryId { tld: tld.clone(), kind, period };
        let delivery = id.load(db)?;
        let status = match &delivery {
            Some(it) if it.state == DeliveryState::Delivered => DutyStatus::Delivered,
            Some(it) if it.state == DeliveryState::Rejected => DutyStatus::Rejected,
            _ if now < opens => DutyStatus::Upcoming,
            _ if now >= deadline || is_replaced => DutyStatus::Missed,
            Some(it) if it.error.is_some() => DutyStatus::Failing,
            _ => DutyStatus::Due,
        };

        let is_at_risk = match status {
            DutyStatus::Upcoming | DutyStatus::Delivered => false,
            DutyStatus::Due => now >= deadline.plus_ms(-before_ms),
            DutyStatus::Failing | DutyStatus::Rejected | DutyStatus::Missed => is_recent && !is_replaced,
        };
        let is_late = |it: &Delivery| it.revision == 0 && it.watermark.is_some_and(|at| at > period);

        // A destination that was added during the period could not have had a deposit from its start.
        let has_late_watermark = since < period && delivery.as_ref().is_some_and(is_late);

        // a full deposit makes up for the earlier ones
        is_replaced |= status == DutyStatus::Delivered && !kind.is_monthly();
        if deadline >= from || is_at_risk || period == current {
            all.push(Duty { id, deadline, status, is_at_risk, has_late_watermark, delivery });
        }
        period = kind.period_at(destination, period.plus_ms(-1));
    }

    Ok(all)
}

/// The destinations that TLDs with `icann = true` need and don't have.
pub fn missing_destinations(db: &impl Read) -> Result<Vec<(DomainName, Channel)>, StorageError> {
    let mut missing = Vec::new();
    for (name, _) in tld::all(db)?.into_iter().filter(|(_, tld)| tld.policy.icann) {
        for channel in [Channel::Escrow, Channel::Brda, Channel::IcannApi] {
            if destination(db, &name, channel)?.is_none() {
                missing.push((name.clone(), channel));
            }
        }
    }
    Ok(missing)
}
