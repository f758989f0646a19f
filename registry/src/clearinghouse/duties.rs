//! What each launch owes the Clearinghouse, and by when: fresh lists, and reports of its allocations.

use super::{
    TmchList, list_state,
    lordn::{LordnKind, LordnQueue, LordnState},
};
use crate::{
    DomainName, HOUR_MS, Timestamp,
    engine::tables::TLD,
    launch::{self, PhaseKind},
    tld::{self, Tld, TldCache},
};
use storage::{Read, StorageError};
use words::words;

/// So many days before a phase, its lists and the account must be in place.
const LEAD_DAYS: u16 = 7;
/// So long before its deadline, an unreported allocation is at risk.
const MARGIN_MS: i64 = 14 * HOUR_MS;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TmchDutyKind {
    List(TmchList),
    Lordn(LordnKind),
}

impl TmchDutyKind {
    pub fn as_str(self) -> &'static str {
        match self {
            TmchDutyKind::List(list) => list.as_str(),
            TmchDutyKind::Lordn(LordnKind::Sunrise) => "sunrise-lordn",
            TmchDutyKind::Lordn(LordnKind::Claims) => "claims-lordn",
        }
    }
}

words! {
    pub enum TmchDutyStatus {
        /// The list is fresh, or no allocation waits.
        Current = "current",
        Due = "due",
        /// The list was never loaded, or the TLD has no account.
        Missing = "missing",
        Outdated = "outdated",
        Failing = "failing",
        Rejected = "rejected",
        /// A line waits for a correction.
        Held = "held",
        Missed = "missed",
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TmchDuty {
    pub tld: DomainName,
    pub kind: TmchDutyKind,
    pub status: TmchDutyStatus,
    pub deadline: Option<Timestamp>,
    /// Somebody must act.
    pub is_at_risk: bool,
    /// Why the last try failed.
    pub error: Option<String>,
}

/// The start of the first phase that needs a list and has not ended. Released names need the DNL now.
fn needed_from(
    db: &impl Read,
    tld: &Tld,
    list: TmchList,
    now: Timestamp,
) -> Result<Option<Timestamp>, StorageError> {
    let is_dnl = list == TmchList::Dnl;
    let needs = |kind: PhaseKind| if is_dnl { kind == PhaseKind::Claims } else { kind.needs_mark() };
    let phases = tld.policy.phases.iter().filter(|it| now < it.until && it.kind.is_some_and(needs));
    let release = (is_dnl && launch::has_recent_release(db, tld, now)?).then_some(now);
    Ok(phases.map(|it| it.from).chain(release).min())
}

/// Whether any TLD needs a list, now or in a later phase.
pub fn is_needed(db: &impl Read, list: TmchList, now: Timestamp) -> Result<bool, StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    for (_, tld) in tlds.names() {
        if needed_from(db, tld, list, now)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The duties of the phases that have not ended, and those for unreported allocations.
pub fn duties(db: &impl Read, now: Timestamp) -> Result<Vec<TmchDuty>, StorageError> {
    let mut all = Vec::new();
    for (name, tld) in tld::all(db)? {
        for list in TmchList::ALL {
            let Some(from) = needed_from(db, &tld, list, now)? else { continue };
            let state = list_state(db, list)?;
            let outdated_at = state.current.map(|version| version.outdated_at());
            let status = match outdated_at {
                None => TmchDutyStatus::Missing,
                Some(at) if now >= at => TmchDutyStatus::Outdated,
                Some(_) if state.error.is_some() => TmchDutyStatus::Failing,
                Some(_) => TmchDutyStatus::Current,
            };
            all.push(TmchDuty {
                tld: name.clone(),
                kind: TmchDutyKind::List(list),
                status,
                deadline: outdated_at.or(Some(from)),
                is_at_risk: status != TmchDutyStatus::Current && from <= now.plus_days(LEAD_DAYS),
                error: state.error,
            });
        }
        for queue in LordnQueue::both(&name) {
            all.extend(of_queue(db, queue, &tld, now)?);
        }
    }
    Ok(all)
}

fn of_queue(
    db: &impl Read,
    queue: LordnQueue,
    tld: &Tld,
    now: Timestamp,
) -> Result<Option<TmchDuty>, StorageError> {
    let list = if queue.kind == LordnKind::Claims { TmchList::Dnl } else { TmchList::Smdrl };
    let from = needed_from(db, tld, list, now)?;
    let lines = queue.lines(db)?;
    if from.is_none() && lines.is_empty() {
        return Ok(None);
    }

    let mut has_held = false;
    for line in &lines {
        has_held = has_held || line.is_held(db)?;
    }
    let file = queue.newest_shared_file(db)?.map(|(_, file)| file);
    let is_rejected = file.as_ref().is_some_and(|file| file.state == LordnState::Rejected);
    let error = file.and_then(|file| file.error);
    let deadline = lines.first().map(|oldest| oldest.line.deadline());

    let status = match deadline {
        _ if queue.account_zone(db)?.is_none() => TmchDutyStatus::Missing,
        None => TmchDutyStatus::Current,
        Some(at) if now >= at => TmchDutyStatus::Missed,
        _ if error.is_some() => TmchDutyStatus::Failing,
        _ if has_held => TmchDutyStatus::Held,
        _ if is_rejected => TmchDutyStatus::Rejected,
        _ => TmchDutyStatus::Due,
    };
    let is_at_risk = match status {
        TmchDutyStatus::Current | TmchDutyStatus::Due => {
            deadline.is_some_and(|at| now.plus_ms(MARGIN_MS) >= at)
        }
        _ => deadline.is_some() || from.is_some_and(|from| from <= now.plus_days(LEAD_DAYS)),
    };
    Ok(Some(TmchDuty {
        tld: queue.tld,
        kind: TmchDutyKind::Lordn(queue.kind),
        status,
        deadline,
        is_at_risk,
        error,
    }))
}
