//! Tells the scanner which domains to check, and what the registry knows about them.

use super::{
    CdsRetry, CheckedDomain, DnssecAlert,
    dnssec::cds,
    findings::{Finding, findings},
    records_of_name,
};
use crate::{
    Timestamp,
    engine::{
        journal::JournalKey,
        tables::{CDS_RETRY, DOMAIN, TLD},
    },
    tld::{CdsPolicy, DnssecInterface, Policy, TldCache},
    types::{dnssec::Ds, domain_name::DomainName},
};
use std::{net::IpAddr, ops::Bound};
use storage::{Read, StorageError};

/// A delegated domain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScanTarget {
    pub name: DomainName,
    pub row: JournalKey,
    /// Its name servers, each with its glue.
    pub servers: Vec<(DomainName, Vec<IpAddr>)>,
    pub servers_min: u8,
    pub ds: Vec<Ds>,
    /// What its CDS records may do. `Off` also if its sponsor has opted out.
    pub cds: CdsPolicy,
    /// Whether the TLD stores keys, and computes DS records from them.
    pub needs_keys: bool,
    /// The findings of the last check.
    pub findings: Vec<Finding>,
    alert: Option<DnssecAlert>,
    retry: Option<CdsRetry>,
}

impl ScanTarget {
    /// Whether a request counts without the addresses that failed in this check. A first DS record never does, or whoever
    /// takes over one name server could take over the domain (RFC 9975 appendix A.2).
    pub fn may_leave_out(&self, findings: &[Finding], at: Timestamp) -> bool {
        !self.ds.is_empty() && self.retry.as_ref().is_some_and(|retry| retry.are_dead(findings, at))
    }

    /// The result of a check as an entry of a report. `None`: it would change nothing.
    pub fn report(&self, findings: &[Finding], at: Timestamp) -> Option<CheckedDomain> {
        let is_followed_up = self.cds != CdsPolicy::Off;
        let retry = CdsRetry::after(self.retry.as_ref(), findings, at).filter(|_| is_followed_up);
        let alert = DnssecAlert::after(self.alert, findings, at).filter(|_| is_followed_up);
        let is_changed = findings != self.findings || retry != self.retry || alert != self.alert;
        is_changed.then(|| CheckedDomain {
            name: self.name.clone(),
            row: self.row,
            findings: findings.to_vec(),
        })
    }
}

impl Policy {
    /// Whether the leader scans the TLD's domains.
    pub fn is_scanned(&self) -> bool {
        self.delegation_checks || self.cds != CdsPolicy::Off
    }
}

/// `None`: the name is not a delegated domain.
pub fn scan_target(db: &impl Read, name: &DomainName) -> Result<Option<ScanTarget>, StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    let Some((zone, domain)) = name.parent().zip(db.get(&DOMAIN, name)?) else { return Ok(None) };
    let Some(policy) = tlds.get(&zone).map(|tld| &tld.policy) else { return Ok(None) };
    let (names, ds) = records_of_name::delegation(db, &tlds, &zone, name)?;
    if names.is_empty() {
        return Ok(None);
    }
    let mut servers = Vec::new();
    for server in names {
        let glue = records_of_name::addresses(db, &tlds, &server)?.unwrap_or_default();
        servers.push((server, glue));
    }
    let last = findings(db, name)?;
    Ok(Some(ScanTarget {
        name: name.clone(),
        row: domain.row,
        servers,
        servers_min: policy.name_servers_min.0,
        ds,
        cds: if cds::has_opted_out(db, domain.sponsor)? { CdsPolicy::Off } else { policy.cds },
        needs_keys: policy.dnssec == DnssecInterface::Key,
        alert: last.as_ref().and_then(|row| row.alert),
        findings: last.map(|row| row.findings).unwrap_or_default(),
        retry: db.get(&CDS_RETRY, name)?,
    }))
}

/// Examines the next `rows` domains. Returns those to scan, and the last name examined; `None`: there are no more.
pub fn scan_targets(
    db: &impl Read,
    after: Option<DomainName>,
    rows: usize,
) -> Result<(Vec<ScanTarget>, Option<DomainName>), StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    let mut targets = Vec::new();
    let mut last = None;
    let from = after.map_or(Bound::Unbounded, Bound::Excluded);
    for name in db.row_keys(&DOMAIN, (from, Bound::Unbounded)).take(rows) {
        let name = name?;
        if name.parent().and_then(|zone| tlds.get(&zone)).is_some_and(|tld| tld.policy.is_scanned()) {
            targets.extend(scan_target(db, &name)?);
        }
        last = Some(name);
    }
    Ok((targets, last))
}

/// Whether the policy of any TLD asks for scans.
pub fn has_scanned_tlds(db: &impl Read) -> Result<bool, StorageError> {
    Ok(db.cached(TLD.meta(), TldCache::load)?.any(Policy::is_scanned))
}
