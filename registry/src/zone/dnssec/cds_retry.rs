//! Repeats the check of a request that not all name servers confirm, and decides when an address is dead (RFC 9975
//! section 3).

use crate::{
    DAY_MS, DomainName, MINUTE_MS, Timestamp,
    engine::tables::CDS_RETRY,
    tld::CdsPolicy,
    zone::{Finding, FindingKind, ScanTarget, scan_target},
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Read, Record, StorageError};

/// The pause after each check, in minutes. They add up to just over a day. After them, only scans check the domain.
const BACKOFF_MINUTES: [i64; 9] = [5, 10, 20, 40, 80, 160, 320, 400, 410];
/// In how many checks in a row an address must fail before it is left out, with the present one.
const FAILED_CHECKS_MIN: usize = 3;

/// The checks of a domain since its name servers last agreed, or since another address failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CdsRetry {
    /// The addresses that failed in every one of them.
    unheard: Vec<String>,
    since: Timestamp,
    checks: u8,
    /// A check before this time doesn't count. `None`: there have been enough.
    next: Option<Timestamp>,
}

impl Record for CdsRetry {}

fn unheard(findings: &[Finding]) -> impl Iterator<Item = &String> {
    use FindingKind::{CdsQueryFailed, Lame, NoAddress, NoResponse};
    findings
        .iter()
        .filter(|it| matches!(it.kind, NoAddress | NoResponse | Lame | CdsQueryFailed))
        .map(|it| &it.subject)
}

impl CdsRetry {
    /// The row after a check. It lasts while an address stays dead, so that the next step of a rollover needn't wait.
    pub(crate) fn after(old: Option<&CdsRetry>, findings: &[Finding], at: Timestamp) -> Option<CdsRetry> {
        let is_waiting = findings.iter().any(|finding| finding.kind == FindingKind::CdsInconsistent);
        let unheard: Vec<String> = unheard(findings).cloned().collect();
        let mut new = match old.filter(|old| old.covers(findings)) {
            Some(old) if is_waiting || !unheard.is_empty() => CdsRetry { unheard, ..old.clone() },
            None if is_waiting => CdsRetry { unheard, since: at, checks: 0, next: Some(at) },
            _ => return None,
        };
        if new.is_due(at) {
            new.next =
                BACKOFF_MINUTES.get(usize::from(new.checks)).map(|pause| at.plus_ms(pause * MINUTE_MS));
            new.checks += 1;
        }
        Some(new)
    }

    /// Whether all addresses that failed in the present check have failed long enough to be left out.
    pub(crate) fn are_dead(&self, findings: &[Finding], at: Timestamp) -> bool {
        let checks = usize::from(self.checks) + 1;
        self.covers(findings) && checks >= FAILED_CHECKS_MIN && self.since.plus_ms(DAY_MS) <= at
    }

    fn covers(&self, findings: &[Finding]) -> bool {
        unheard(findings).all(|address| self.unheard.contains(address))
    }

    fn is_due(&self, at: Timestamp) -> bool {
        self.next.is_some_and(|next| next <= at)
    }
}

/// At most `limit` domains after `after` whose next check is due, by name.
pub fn due_retries(
    db: &impl Read,
    after: Option<DomainName>,
    at: Timestamp,
    limit: usize,
) -> Result<Vec<ScanTarget>, StorageError> {
    let mut due = Vec::new();
    for row in db.range(&CDS_RETRY, (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded)) {
        let (name, retry) = row?;
        if retry.is_due(at) {
            due.extend(scan_target(db, &name)?.filter(|target| target.cds != CdsPolicy::Off));
        }
        if due.len() >= limit {
            break;
        }
    }
    Ok(due)
}
