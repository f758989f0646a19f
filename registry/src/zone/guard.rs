//! Checks every new version of a zone before any of it is stored, and stops versions that must not be published.

use super::{Zone, content, draft::Draft};
use crate::{
    name::DomainName,
    time::Timestamp,
    tld::{Dns, Policy},
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Fault, Read};

/// The period for which losses are added up.
pub(super) const HOUR_MS: i64 = 3_600_000;
/// This many names may always be removed, since the percentage of a small zone can be less than one name.
const FEW: u64 = 10;

/// Why a version must not be published. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Concern {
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

impl Concern {
    /// Whether a person may approve it. Anything else would break the zone and must be corrected.
    pub fn is_for_a_person(&self) -> bool {
        matches!(self, Concern::Shrinks { .. } | Concern::Contradiction { .. })
    }
}

/// What is wrong.
impl fmt::Display for Concern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Concern::NoServers => f.write_str("the policy's key dns names no name servers for the zone"),
            Concern::NoAddress { server } => {
                write!(
                    f,
                    "the zone's own server {server} has no address, neither in the policy's key dns nor as a host"
                )
            }
            Concern::Contradiction { server } => {
                write!(f, "the policy's key dns gives {server} other addresses than the registered host has")
            }
            Concern::Shrinks { from, to, percent } => {
                write!(
                    f,
                    "{from} delegations would become {to} within an hour; the policy lets {percent} % go"
                )
            }
            Concern::NoNameServers { name } => write!(f, "{name} would have DS records and no name servers"),
            Concern::NoGlue { name, server } => {
                write!(f, "{name} would have the server {server} without an address")
            }
        }
    }
}

/// Checks the next version of a zone, which has `after` delegations.
pub(super) fn look<D: Read>(
    draft: &mut Draft<'_, D>,
    zone: &Zone,
    policy: &Policy,
    after: u64,
    at: Timestamp,
) -> Result<Option<Concern>, Fault> {
    let changes_apex = zone.dns != policy.dns || zone.serial.is_none();
    let is_open = |concern: &Concern| zone.approved.is_none() || !concern.is_for_a_person();
    let found = if changes_apex { apex(draft, &policy.dns)?.filter(is_open) } else { None };
    if let Some(concern) = found.map_or_else(|| broken(draft), |concern| Ok(Some(concern)))? {
        return Ok(Some(concern));
    }
    let percent = policy.dns_shrink_max.0;
    let (_, from) = peak(zone, at);
    let may_go = (from.saturating_mul(percent.into()) / 100).max(FEW);
    let is_watched = zone.serial.is_some() && zone.approved.is_none() && percent < 100;
    Ok((is_watched && from.saturating_sub(after) > may_go).then_some(Concern::Shrinks {
        from,
        to: after,
        percent,
    }))
}

/// The highest number of delegations, from which losses are counted, and since when.
pub(super) fn peak(zone: &Zone, at: Timestamp) -> (Timestamp, u64) {
    match zone.peak {
        (since, most) if at < since.plus_ms(HOUR_MS) => (since, most.max(zone.delegations)),
        _ => (at, zone.delegations),
    }
}

/// Checks the zone's own servers. Each one inside the zone needs an address.
pub(super) fn apex<D: Read>(draft: &mut Draft<'_, D>, dns: &Dns) -> Result<Option<Concern>, Fault> {
    if dns.servers.is_empty() {
        return Ok(Some(Concern::NoServers));
    }
    let mut contradiction = None;
    for server in dns.servers.iter().map(|server| &server.name).filter(|name| name.is_below(draft.zone)) {
        let addresses = content::addresses(draft.db, &draft.zones, server)?;
        if addresses.is_none_or(|addresses| addresses.is_empty()) {
            return Ok(Some(Concern::NoAddress { server: server.clone() }));
        }
        let registered = content::registered(draft.db, &draft.zones, server)?.unwrap_or_default();
        let configured = content::set_by_policy(&draft.zones, server).unwrap_or_default();
        let differs = !configured.is_empty()
            && !registered.is_empty()
            && (configured.len() != registered.len()
                || configured.iter().any(|address| !registered.contains(address)));
        if differs {
            contradiction.get_or_insert(Concern::Contradiction { server: server.clone() });
        }
    }
    Ok(contradiction)
}

/// Finds faults that the registry's rules should make impossible. If there is one, a bug must not reach the zone.
fn broken<D: Read>(draft: &mut Draft<'_, D>) -> Result<Option<Concern>, Fault> {
    let changed = draft.nodes.iter().filter(|(_, pair)| pair.was != pair.is);
    let changed: Vec<_> = changed.map(|(name, pair)| (name.clone(), pair.is.records.clone())).collect();
    for (name, records) in changed {
        if records.ns.is_empty() && !records.ds.is_empty() {
            return Ok(Some(Concern::NoNameServers { name }));
        }
        for server in records.ns {
            let is_own = server == name || server.is_below(&name);
            if is_own && draft.node(&server)?.is.records.addresses.is_empty() {
                return Ok(Some(Concern::NoGlue { name, server }));
            }
        }
    }
    Ok(None)
}
