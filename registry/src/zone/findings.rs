//! What the scanner found wrong with delegations. Only domains with findings have a row.

use crate::{
    RegistrarId,
    domain::Domain,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule_and_context::{Rule, RuleContext},
        tables::{CDS_ACCEPTED, DELEGATION_FINDINGS, DELEGATION_FINDINGS_SPONSOR, DELEGATION_SCAN, DOMAIN},
    },
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::{fmt, ops::Bound};
use storage::{Read, Record, StorageError};

/// How many domains one report can have.
pub const REPORT_MAX: usize = 200;
/// How many findings of a domain are kept.
pub const FINDINGS_MAX: usize = 16;

macro_rules! kinds {
    ($($kind:ident $word:literal $sentence:literal,)*) => {
        /// The order is replicated: append only.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum FindingKind { $(#[doc = $sentence] $kind,)* }

        impl FindingKind {
            pub const ALL: &[FindingKind] = &[$(FindingKind::$kind,)*];

            /// The stable word in the API.
            pub fn as_str(self) -> &'static str {
                match self { $(FindingKind::$kind => $word,)* }
            }

            fn sentence(self) -> &'static str {
                match self { $(FindingKind::$kind => $sentence,)* }
            }
        }
    };
}

kinds! {
    NoAddress "no_address" "{} has no public address",
    NoResponse "no_response" "{} does not respond",
    Lame "lame" "{} is not authoritative for the domain",
    TooFewServers "too_few_servers" "the TLD requires at least {} name servers",
    DsMatchesNoKey "ds_matches_no_key" "no DS record matches a key at {}, so validating resolvers fail",
    SignatureInvalid "signature_invalid" "signatures at {} are missing, expired or wrong, so validating resolvers fail",
    CdsLocked "cds_locked" "CDS records are not applied while the domain has the status {}",
    CdsReplayed "cds_replayed" "the CDS records are older than those applied before",
    CdsInconsistent "cds_inconsistent" "not all name servers return the same CDS and CDNSKEY records",
    CdsMismatch "cds_mismatch" "the CDS and CDNSKEY records name different keys",
    CdsUnsigned "cds_unsigned" "the CDS records at {} are not signed by a key that has a DS record",
    CdsBreaksChain "cds_breaks_chain" "the zone at {} would not validate with the requested DS records",
    CdsUnacceptable "cds_unacceptable" "the CDS records ask for too many keys, or for an unsupported algorithm or digest",
    CdsNoExternalServer "cds_no_external_server" "a first DS record needs a name server outside the domain (RFC 9615)",
    CdsSignalMissing "cds_signal_missing" "{} does not have the domain's CDS records (RFC 9615)",
    CdsSignalInsecure "cds_signal_insecure" "{} is not validated by DNSSEC (RFC 9615)",
    CdsOverridden "cds_overridden" "the DS records were changed after these CDS records were applied, so only new ones count",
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

impl Rule for DelegationReport {
    fn object(&self) -> String {
        "delegation checks".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for checked in self.domains.iter().take(REPORT_MAX) {
            let name = &checked.name;
            let Some(domain) = ctx.get(&DOMAIN, name)?.filter(|domain| domain.row == checked.row) else {
                continue;
            };
            let old = findings(ctx, name)?;
            let new = (!checked.findings.is_empty()).then(|| DomainFindings {
                sponsor: domain.sponsor,
                since: old.as_ref().map_or(ctx.at, |old| old.since),
                findings: checked.findings.iter().take(FINDINGS_MAX).cloned().collect(),
            });
            write(ctx, name, old.as_ref(), new.as_ref())?;
        }
        match (scan_progress(ctx)?, &self.progress) {
            (Some(old), Some(new)) if old != *new => ctx.replace(&DELEGATION_SCAN, &0, &old, new)?,
            (None, Some(new)) => ctx.insert(&DELEGATION_SCAN, &0, new)?,
            _ => {}
        }
        Ok(Reply::Ok)
    }
}

fn write(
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
