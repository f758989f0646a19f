//! The zones that name servers receive: which names are delegated, with which glue, under which serial.
//!
//! Only `records_of_name` decides which records a name has in a zone, based on the registry's tables. The published version
//! has its own tables, so that every node serves the same bytes for the same serial. The leader's [`ZoneFollower`] reads
//! the journal, and [`ZonePublish`] updates the published version in batches. `publish::checks` checks each batch first,
//! and `removal_guard` withholds mass removals. `reused_names` keeps old delegations from leading to a new registrant.
//!
//! `cds` and `findings` take in what the scanner sees at the name servers of domains.
//!
//! [`DnsProvider`]s receive the zones. The DNS protocol itself is not here.

mod compare_with_domains;
mod decision;
mod dns_provider;
mod dns_state;
mod dnssec;
mod findings;
mod own_records;
mod publish;
mod read_published;
mod records_of_name;
mod removal_guard;
mod removal_source;
mod remove;
mod reused_names;
mod sample;
mod scan_targets;
mod shrink_approval;
pub mod soa_serial;

pub(crate) use compare_with_domains::{count_delegations, delegated_name, is_misdelegated};
pub(crate) use decision::recheck_after_policy_change;
pub use decision::{ZoneDecide, ZoneDecision};
pub use dns_provider::{
    DnsProvider, KEYSTORE_ID_MAX, OwnKey, ProviderRemove, ProviderSet, Secondary, TSIG_SECRET_LEN,
    TsigAlgorithm, is_keystore_id, open_secret, providers, reseal_secret, seal_secret,
};
pub(crate) use dns_state::name_in_zone;
pub use dns_state::{DnsState, NameInZone};
pub(crate) use dnssec::cds::on_manual_update;
pub use dnssec::{
    cds::{CdsApply, CdsOptOut, CdsRequest, CdsState, CdsVerdict, has_opted_out},
    cds_retry::{CdsRetry, due_retries},
    notices::{DnssecAlert, DnssecNotice},
    signing_status::{
        KeyRole, NextStep, NextStepKind, ProblemKind, SigningProblem, SigningStage, SigningStatus, ZoneKey,
    },
};
pub use findings::{
    CheckedDomain, DelegationReport, DomainFindings, FINDINGS_MAX, Finding, FindingKind, REPORT_MAX,
    ScanProgress, faulty_domains, findings, scan_progress,
};
pub(crate) use findings::{on_domain_change, write as write_findings};
pub use own_records::{OwnRecord, RecordError};
pub(crate) use publish::publish_next_at_once;
pub use publish::{
    BATCH_MAX, ZonePublish,
    checks::ZoneCheckFailure,
    journal_follower::{FollowerStep, ZoneFollower},
};
pub use read_published::{
    NamedRecords, ZoneTransferKind, all, by_name, catalog, delegations_after, differences,
    missing_prerequisite, nodes, records,
};
pub use removal_guard::{RemovalGuard, WithheldRemoval, withheld_after};
pub use removal_source::RemovalSource;
pub(crate) use remove::remove;
pub use sample::sample_delegations;
pub use scan_targets::{ScanTarget, has_scanned_tlds, scan_target, scan_targets};
pub(crate) use shrink_approval::approve_shrink;
pub use shrink_approval::removals_left;

use crate::{
    TldId,
    engine::journal::JournalKey,
    tld::{DnsPolicy, Policy},
    types::{dnssec::Ds, domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::Record;

/// The records of one name, each list sorted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneRecords {
    pub ns: Vec<DomainName>,
    pub ds: Vec<Ds>,
    pub addresses: Vec<IpAddr>,
}

/// The data of one name in the zone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneNode {
    pub records: ZoneRecords,
    /// How many delegations in the zone use it as a name server, including the zone's own. While there are any, it
    /// keeps its addresses.
    pub uses: u64,
}

impl Record for ZoneNode {}

/// A published zone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishedZone {
    /// The number of its TLD.
    pub id: TldId,
    /// `None` while the first version is being built.
    pub serial: Option<u32>,
    /// When this serial was published.
    pub at: Timestamp,
    /// When the zone was first published.
    pub opened: Timestamp,
    /// The zone's own records.
    pub dns: DnsPolicy,
    pub delegations: u64,
    /// All changes up to this journal row are in the zone.
    pub cursor: JournalKey,
    /// Whether publication is stopped until somebody unfreezes the zone.
    pub frozen: bool,
    /// Set while publication is stopped until somebody approves or discards the change.
    pub held: Option<PublicationHold>,
    /// All changes up to this journal row were approved.
    pub approved: Option<JournalKey>,
    /// When counting began, at most about an hour ago, and the most delegations since then.
    pub peak: (Timestamp, u64),
    /// The numbers of the stored differences: the first, and the next new one.
    pub diff_range: (u64, u64),
    /// How many names the stored differences have.
    pub diff_names: u64,
    /// Whether all changes that wait get one serial, however many batches they need.
    #[serde(with = "storage::Since::<4>")]
    pub is_next_at_once: bool,
    /// Whether the nodes have only some of those changes. They then belong to no serial, and must not be served.
    #[serde(with = "storage::Since::<4>")]
    pub is_partial: bool,
    /// Whether the last hold ended because its cause did. Scripts that correct it and then discard must not fail.
    #[serde(with = "storage::Since::<4>")]
    pub is_hold_lifted: bool,
    #[serde(with = "storage::Since::<5>")]
    pub guard: RemovalGuard,
}

impl Record for PublishedZone {}

impl PublishedZone {
    fn new(id: TldId, at: Timestamp) -> PublishedZone {
        PublishedZone {
            id,
            serial: None,
            at,
            opened: at,
            dns: DnsPolicy::default(),
            delegations: 0,
            cursor: (0, 0),
            frozen: false,
            held: None,
            approved: None,
            peak: (at, 0),
            diff_range: (0, 0),
            diff_names: 0,
            is_next_at_once: false,
            is_partial: false,
            is_hold_lifted: false,
            guard: RemovalGuard::default(),
        }
    }

    /// Whether publication waits for a user.
    pub fn is_stopped(&self) -> bool {
        self.frozen || self.held.is_some()
    }

    /// Whether the next version appears only when it is complete.
    fn is_built_whole(&self) -> bool {
        self.serial.is_none() || self.is_next_at_once
    }

    /// Whether removals wait for a user's decision. That stops no other change.
    pub fn is_withholding(&self) -> bool {
        !self.guard.withheld.is_empty() && self.approved.is_none()
    }

    /// The sources of the removals that wait, each with their number.
    pub fn withheld(&self) -> impl Iterator<Item = (RemovalSource, u64)> {
        self.guard.withheld.iter().filter(|_| self.is_withholding()).map(|(source, count)| (*source, *count))
    }

    /// The journal row that last withheld a removal of this source.
    pub(crate) fn last_withheld(&self, source: RemovalSource) -> Option<JournalKey> {
        self.guard.last_withheld.get(&source).copied()
    }

    /// Whether a check has stopped the zone, or some of its removals.
    pub fn is_held(&self) -> bool {
        self.held.is_some() || self.is_withholding()
    }

    /// Whether its removals are limited now.
    fn is_watched(&self, policy: &Policy) -> bool {
        self.serial.is_some() && self.approved.is_none() && policy.dns_shrink_max.0 < 100
    }
}

/// Why publication was stopped. The last good version stays in service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicationHold {
    pub at: Timestamp,
    pub failure: ZoneCheckFailure,
}

/// The changes from one serial to the next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneDiff {
    pub from: u32,
    pub to: u32,
    /// In the order of the zone.
    pub changes: Vec<RecordsChange>,
}

impl Record for ZoneDiff {}

/// The records of a name before and after.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordsChange {
    pub name: DomainName,
    pub old: ZoneRecords,
    pub new: ZoneRecords,
}

/// The sort key of a name in its zone. Labels are in reverse order, separated by spaces, so that names sort in the
/// canonical order of RFC 4034 section 6.1.
fn sort_key(zone: &DomainName, name: &DomainName) -> String {
    let below = name.as_str().strip_suffix(zone.as_str()).unwrap_or_default();
    below.trim_end_matches('.').rsplit('.').collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_sort_in_canonical_order() {
        let name = |text: &str| DomainName::parse(text).unwrap();
        // the example in RFC 4034 section 6.1, with names that hosts can have
        let names = [
            "example",
            "a.example",
            "yljkjljk.a.example",
            "z.a.example",
            "a-b.example",
            "zabc.a-b.example",
            "z.example",
        ];
        let keys: Vec<_> = names.iter().map(|text| sort_key(&name("example"), &name(text))).collect();
        assert!(keys.is_sorted(), "{keys:?}");
        assert_eq!(sort_key(&name("co.test"), &name("ns1.b.co.test")), "b ns1");
    }
}
