//! What the scanner found wrong with delegations. Only domains with findings have a row.

use super::{CdsRetry, DnssecAlert, dnssec::cds};
use crate::{
    Feature, RegistrarId,
    domain::Domain,
    engine::{
        feature_level::FIRST,
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::{
            CDS_ACCEPTED, CDS_RETRY, DELEGATION_FINDINGS, DELEGATION_FINDINGS_SPONSOR, DELEGATION_SCAN,
            DOMAIN,
        },
    },
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::{fmt, ops::Bound};
use storage::{Read, Record, StorageError};
use words::words;

/// How many domains one report can have.
pub const REPORT_MAX: usize = 200;
/// How many findings of a domain are kept.
pub const FINDINGS_MAX: usize = 16;

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum FindingKind {
        NoAddress = "no_address" => "{} has no public address",
        NoResponse = "no_response" => "{} does not respond",
        Lame = "lame" => "{} is not authoritative for the domain",
        TooFewServers = "too_few_servers" => "the TLD requires at least {} name servers",
        DsMatchesNoKey = "ds_matches_no_key" => "no DS record matches a key at {}, so validating resolvers fail",
        SignatureInvalid = "signature_invalid" => "signatures at {} are missing, expired or wrong, so validating resolvers fail",
        CdsLocked = "cds_locked" => "CDS records are not applied while the domain is locked ({}) or under a measure of a case",
        CdsReplayed = "cds_replayed" => "the CDS records are older than those applied before",
        CdsInconsistent = "cds_inconsistent" => "not all name servers return the same CDS and CDNSKEY records",
        CdsMismatch = "cds_mismatch" => "the CDS and CDNSKEY records name different keys",
        CdsUnsigned = "cds_unsigned" => "the CDS records at {} are not signed by a key that has a DS record",
        CdsBreaksChain = "cds_breaks_chain" => "the zone at {} would not validate with the requested DS records",
        CdsUnacceptable = "cds_unacceptable" => "the CDS records ask for too many keys, or for an unsupported algorithm or digest",
        CdsNoExternalServer = "cds_no_external_server" => "a first DS record needs a name server outside the domain (RFC 9615)",
        CdsSignalMissing = "cds_signal_missing" => "{} does not have the domain's CDS records (RFC 9615)",
        CdsSignalInsecure = "cds_signal_insecure" => "{} is not validated by DNSSEC (RFC 9615)",
        CdsOverridden = "cds_overridden" => "the DS records were changed after these CDS records were applied, so only new ones count",
        CdsSuspended = "cds_suspended" => "the DS records were removed manually, so CDS records count again only after the registrar adds one",
        CdsSerialUnchanged = "cds_serial_unchanged" => "the CDS records have changed, but the zone's serial has not; it must rise",
        CdsUnknownAlgorithm = "cds_unknown_algorithm" => "the registry can't verify algorithm {}, so the registrar must change the DS records",
        CdsUnknownDigest = "cds_unknown_digest" => "the registry can't compute digest type {}, so automation needs a SHA-256 digest too",
        CdsNoIpv6 = "cds_no_ipv6" => "the registry has no IPv6 to ask {}, so the registrar must change the DS records",
        CdsQueryFailed = "cds_query_failed" => "{} fails queries for CDS or CDNSKEY records",
    }
    fn sentence;
}

/// One thing that is wrong.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Finding {
    pub kind: FindingKind,
    /// What the kind's sentence names, usually a server; may be empty.
    pub subject: String,
}

impl FindingKind {
    pub fn about(self, subject: &(impl fmt::Display + ?Sized)) -> Finding {
        Finding { kind: self, subject: subject.to_string() }
    }

    /// The feature level from which it can be stored.
    pub(super) fn level(self) -> u8 {
        match self {
            FindingKind::CdsQueryFailed => Feature::FailedCdsQueries.level(),
            _ if self >= FindingKind::CdsSuspended => Feature::DsAutomationPractice.level(),
            _ => FIRST,
        }
    }

    /// Whether validating resolvers fail.
    pub(super) fn is_bogus(self) -> bool {
        matches!(self, FindingKind::DsMatchesNoKey | FindingKind::SignatureInvalid)
    }

    /// Whether people are told of it. A suspension is what the registrant wanted. Many operators publish CDS records for
    /// every zone, so without the signals of RFC 9615 nobody has asked for a first DS record.
    pub fn is_dnssec_problem(self) -> bool {
        use FindingKind::{
            CdsNoExternalServer, CdsQueryFailed, CdsSignalMissing, CdsSuspended, Lame, NoAddress, NoResponse,
            TooFewServers,
        };
        !matches!(
            self,
            NoAddress
                | NoResponse
                | Lame
                | TooFewServers
                | CdsSuspended
                | CdsSignalMissing
                | CdsNoExternalServer
                | CdsQueryFailed
        )
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.kind.sentence().replace("{}", &self.subject))
    }
}

/// The findings of a domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainFindings {
    pub sponsor: RegistrarId,
    /// Since when every check has found something.
    pub since: Timestamp,
    pub findings: Vec<Finding>,
    #[serde(with = "storage::Since::<4>")]
    pub alert: Option<DnssecAlert>,
}

impl Record for DomainFindings {}

/// How far the scan of all domains is. A new leader continues from here.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScanProgress {
    /// When the scan began, in real time.
    pub started_s: u64,
    /// When it ended; `None`: it is running.
    pub finished_s: Option<u64>,
    /// The last name that it has passed.
    pub after: Option<DomainName>,
    pub checked: u64,
    /// How many of them have findings.
    pub faulty: u64,
}

impl Record for ScanProgress {}

/// The result for one domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckedDomain {
    pub name: DomainName,
    /// The journal row of the domain that was checked. If it has changed since, the result is dropped.
    pub row: (u64, u16),
    pub findings: Vec<Finding>,
}

/// Stores the results that differ from the last ones, and the progress of the scan.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DelegationReport {
    pub domains: Vec<CheckedDomain>,
    pub progress: Option<ScanProgress>,
}

impl DelegationReport {
    pub(crate) fn required_level(&self) -> u8 {
        let findings = self.domains.iter().flat_map(|domain| &domain.findings);
        findings.map(|finding| finding.kind.level()).max().unwrap_or(FIRST)
    }
}

impl CheckedDomain {
    fn store(&self, ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
        let name = &self.name;
        let Some(domain) = ctx.get(&DOMAIN, name)?.filter(|domain| domain.row == self.row) else {
            return Ok(());
        };
        let old = findings(ctx, name)?;
        let found: Vec<Finding> = self.findings.iter().take(FINDINGS_MAX).cloned().collect();
        let is_followed_up =
            Feature::DsAutomationPractice.is_on(ctx)? && cds::is_automated(ctx, name, &domain)?;

        let old_retry = ctx.get(&CDS_RETRY, name)?;
        let retry = CdsRetry::after(old_retry.as_ref(), &found, ctx.at).filter(|_| is_followed_up);
        ctx.set_row(&CDS_RETRY, name, old_retry.as_ref(), retry.as_ref())?;

        let old_alert = old.as_ref().and_then(|old| old.alert);
        let alert = DnssecAlert::after(old_alert, &found, ctx.at).filter(|_| is_followed_up);
        if let Some(news) = alert.filter(|_| alert != old_alert) {
            news.notify(ctx, name, &domain, &found)?;
        }

        let since = old.as_ref().map_or(ctx.at, |old| old.since);
        let new = (!found.is_empty()).then_some(DomainFindings {
            sponsor: domain.sponsor,
            since,
            findings: found,
            alert,
        });
        Ok(write(ctx, name, old.as_ref(), new.as_ref())?)
    }
}

impl Rule for DelegationReport {
    fn object(&self) -> String {
        "delegation checks".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for checked in self.domains.iter().take(REPORT_MAX) {
            checked.store(ctx)?;
        }
        match (scan_progress(ctx)?, &self.progress) {
            (Some(old), Some(new)) if old != *new => ctx.replace(&DELEGATION_SCAN, &0, &old, new)?,
            (None, Some(new)) => ctx.insert(&DELEGATION_SCAN, &0, new)?,
            _ => {}
        }
        Ok(Reply::Ok)
    }
}

pub(crate) fn write(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: Option<&DomainFindings>,
    new: Option<&DomainFindings>,
) -> Result<(), StorageError> {
    match (old, new) {
        (Some(old), Some(new)) if old != new => ctx.replace(&DELEGATION_FINDINGS, name, old, new)?,
        (Some(old), None) => ctx.remove(&DELEGATION_FINDINGS, name, old)?,
        (None, Some(new)) => ctx.insert(&DELEGATION_FINDINGS, name, new)?,
        _ => {}
    }
    let key = |row: &DomainFindings| (row.sponsor, name.clone());
    ctx.reindex(&DELEGATION_FINDINGS_SPONSOR, old.map(key), new.map(key))
}

/// Drops findings that a change of the domain made obsolete, and hands the others to a new sponsor.
pub(crate) fn on_domain_change(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    new: Option<&Domain>,
) -> Result<(), StorageError> {
    if new.is_none()
        && let Some(accepted) = ctx.get(&CDS_ACCEPTED, name)?
    {
        ctx.remove(&CDS_ACCEPTED, name, &accepted)?;
    }
    if new.is_none() {
        cds::set_state(ctx, name, None)?;
    }
    // out of the zone, nobody sees whether an address comes back
    if old.delegation().is_some()
        && new.and_then(Domain::delegation).is_none()
        && let Some(retry) = ctx.get(&CDS_RETRY, name)?
    {
        ctx.remove(&CDS_RETRY, name, &retry)?;
    }

    let sponsor = new.filter(|new| new.delegation() == old.delegation()).map(|new| new.sponsor);
    if sponsor == Some(old.sponsor) {
        return Ok(());
    }
    let Some(found) = findings(ctx, name)? else { return Ok(()) };
    let kept = sponsor.map(|sponsor| DomainFindings { sponsor, ..found.clone() });
    write(ctx, name, Some(&found), kept.as_ref())
}

/// The findings of a domain's last check, if there were any.
pub fn findings(db: &impl Read, name: &DomainName) -> Result<Option<DomainFindings>, StorageError> {
    db.get(&DELEGATION_FINDINGS, name)
}

/// At most `limit` domains with findings, by name: those of one registrar, or all.
pub fn faulty_domains(
    db: &impl Read,
    sponsor: Option<RegistrarId>,
    after: Option<DomainName>,
    limit: usize,
) -> Result<Vec<(DomainName, DomainFindings)>, StorageError> {
    let after = after.unwrap_or_else(DomainName::lowest);
    let Some(sponsor) = sponsor else {
        return db
            .range(&DELEGATION_FINDINGS, (Bound::Excluded(after), Bound::Unbounded))
            .take(limit)
            .collect();
    };
    let mut found = Vec::new();
    let range = (Bound::Excluded((sponsor, after)), Bound::Unbounded);
    for key in db.keys(&DELEGATION_FINDINGS_SPONSOR, range).take(limit) {
        let (of, name) = key?;
        if of != sponsor {
            break;
        }
        found.extend(findings(db, &name)?.map(|row| (name, row)));
    }
    Ok(found)
}

/// The running scan, or the last one.
pub fn scan_progress(db: &impl Read) -> Result<Option<ScanProgress>, StorageError> {
    db.get(&DELEGATION_SCAN, &0)
}
