//! Checks every new version of a zone before any of it is stored, and stops versions that must not be published.

use super::next_version::ZoneDraft;
use crate::{
    Feature, HOUR_MS,
    tld::{DnsPolicy, Policy},
    types::{domain_name::DomainName, time::Timestamp},
    zone::{PublishedZone, records_of_name},
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, StorageError};

/// This many names may always be removed, since the percentage of a small zone can be less than one name.
pub(crate) const REMOVALS_ALWAYS_ALLOWED: u64 = 10;

/// Why a version must not be published. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ZoneCheckFailure {
    /// The zone itself would have no name servers.
    NoServers,
    /// One of the zone's own servers is inside the zone and would have no address.
    NoAddress { server: DomainName },
    /// The policy gives a server other addresses than the registered host has.
    Contradiction { server: DomainName },
    /// More names would be removed than the policy allows within an hour.
    Shrinks { from: u64, to: u64, percent: u8 },
    /// A name would have DS records but no name servers.
    NoNameServers { name: DomainName },
    /// A name server below its own domain would have no address.
    NoGlue { name: DomainName, server: DomainName },
}

impl ZoneCheckFailure {
    /// Whether a user may approve it. Anything else would break the zone and must be corrected.
    pub fn is_approvable(&self) -> bool {
        matches!(self, ZoneCheckFailure::Shrinks { .. } | ZoneCheckFailure::Contradiction { .. })
    }
}

/// What is wrong. The text is stored in the journal: never reword it.
impl fmt::Display for ZoneCheckFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ZoneCheckFailure::NoServers => {
                f.write_str("the policy's key dns names no name servers for the zone")
            }
            ZoneCheckFailure::NoAddress { server } => {
                write!(
                    f,
                    "the zone's own server {server} has no address, neither in the policy's key dns nor as a host"
                )
            }
            ZoneCheckFailure::Contradiction { server } => {
                write!(f, "the policy's key dns gives {server} other addresses than the registered host has")
            }
            ZoneCheckFailure::Shrinks { from, to, percent } => {
                write!(
                    f,
                    "{from} delegations would become {to} within an hour; the policy lets {percent} % go"
                )
            }
            ZoneCheckFailure::NoNameServers { name } => {
                write!(f, "{name} would have DS records and no name servers")
            }
            ZoneCheckFailure::NoGlue { name, server } => {
                write!(f, "{name} would have the server {server} without an address")
            }
        }
    }
}

/// Checks the next version of a zone, which has `after` delegations.
pub(crate) fn check_version<D: Read>(
    draft: &mut ZoneDraft<'_, D>,
    zone: &PublishedZone,
    policy: &Policy,
    after: u64,
    at: Timestamp,
) -> Result<Option<ZoneCheckFailure>, StorageError> {
    let changes_apex = zone.dns != policy.dns || zone.serial.is_none();
    let is_open = |failure: &ZoneCheckFailure| zone.approved.is_none() || !failure.is_approvable();
    let found = if changes_apex { check_apex(draft, &policy.dns)?.filter(is_open) } else { None };
    if let Some(failure) = found.map_or_else(|| check_invariants(draft), |failure| Ok(Some(failure)))? {
        return Ok(Some(failure));
    }
    let percent = policy.dns_shrink_max.0;
    let (_, from) = peak(zone, at);
    let may_go = removals_allowed(from, percent);
    let is_watched = zone.is_watched(policy) && !Feature::RemovalsWithheldBySource.is_on(draft.db)?;
    Ok((is_watched && from.saturating_sub(after) > may_go).then_some(ZoneCheckFailure::Shrinks {
        from,
        to: after,
        percent,
    }))
}

/// How many delegations may go within an hour.
pub(crate) fn removals_allowed(peak: u64, percent: u8) -> u64 {
    (peak.saturating_mul(percent.into()) / 100).max(REMOVALS_ALWAYS_ALLOWED)
}

/// The highest number of delegations, from which losses are counted, and since when.
pub(crate) fn peak(zone: &PublishedZone, at: Timestamp) -> (Timestamp, u64) {
    match zone.peak {
        (since, max) if at < since.plus_ms(HOUR_MS) => (since, max.max(zone.delegations)),
        _ => (at, zone.delegations),
    }
}

/// Checks the zone's own servers. Each one inside the zone needs an address.
pub(crate) fn check_apex<D: Read>(
    draft: &mut ZoneDraft<'_, D>,
    dns: &DnsPolicy,
) -> Result<Option<ZoneCheckFailure>, StorageError> {
    if dns.servers.is_empty() {
        return Ok(Some(ZoneCheckFailure::NoServers));
    }

    let policy_wins = Feature::PolicyAddressWins.is_on(draft.db)?;
    let mut contradiction = None;
    for server in
        dns.servers.iter().map(|server| &server.name).filter(|name| name.is_subdomain_of(draft.zone))
    {
        let addresses = records_of_name::addresses(draft.db, &draft.tlds, server)?;
        let keeps_address = policy_wins && !draft.node(server)?.new.records.addresses.is_empty();
        if !keeps_address && addresses.is_none_or(|addresses| addresses.is_empty()) {
            return Ok(Some(ZoneCheckFailure::NoAddress { server: server.clone() }));
        }

        let registered = records_of_name::registered(draft.db, &draft.tlds, server)?.unwrap_or_default();
        let configured = records_of_name::set_by_policy(&draft.tlds, server).unwrap_or_default();
        let differs = !configured.is_empty()
            && !registered.is_empty()
            && (configured.len() != registered.len()
                || configured.iter().any(|address| !registered.contains(address)));
        if differs && !policy_wins {
            contradiction.get_or_insert(ZoneCheckFailure::Contradiction { server: server.clone() });
        }
    }

    Ok(contradiction)
}

/// Finds defects that the registry's rules should make impossible. If there is one, a bug must not reach the zone.
fn check_invariants<D: Read>(draft: &mut ZoneDraft<'_, D>) -> Result<Option<ZoneCheckFailure>, StorageError> {
    let changed = draft.nodes.iter().filter(|(_, pair)| pair.old != pair.new);
    let changed: Vec<_> = changed.map(|(name, pair)| (name.clone(), pair.new.records.clone())).collect();
    for (name, records) in changed {
        if records.ns.is_empty() && !records.ds.is_empty() {
            return Ok(Some(ZoneCheckFailure::NoNameServers { name }));
        }
        for server in records.ns {
            let is_own = server == name || server.is_subdomain_of(&name);
            if is_own && draft.node(&server)?.new.records.addresses.is_empty() {
                return Ok(Some(ZoneCheckFailure::NoGlue { name, server }));
            }
        }
    }
    Ok(None)
}
