//! Finds out whether a server has a version of a zone, by querying it for the latest changes. Its serial can't tell:
//! a signer counts on its own, and takes a new serial whenever it renews signatures.

use domain::base::iana::Rtype;
use registry::{
    DomainName,
    engine::tables::ZONE_DIFFERENCE,
    zone::{self, PublishedZone, ZoneRecords},
};
use storage::{Read, StorageError, View};

/// How many changes are queried. One is not enough, since it may have undone the one before.
const PROBES_MAX: usize = 3;
/// How many versions are searched for them.
const VERSIONS_MAX: usize = 8;

/// A record set that changed lately.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Probe {
    pub name: DomainName,
    pub rtype: Rtype,
    pub is_apex: bool,
}

/// The queries that tell a version of a zone from earlier ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Probes {
    pub queries: Vec<Probe>,
    /// Those that cover the last change. They can't cover glue, which servers may leave out, or a new TTL.
    pub conclusive: Vec<Probe>,
}

impl Probes {
    /// For the current version.
    pub fn for_zone(view: &View, origin: &DomainName, zone: &PublishedZone) -> Result<Probes, StorageError> {
        let mut probes = Probes::default();
        let mut serial = zone.serial;

        for number in (zone.diff_range.0..zone.diff_range.1).rev().take(VERSIONS_MAX) {
            let found = view.get(&ZONE_DIFFERENCE, &(zone.id, number))?;
            let Some(difference) = found.filter(|difference| Some(difference.to) == serial) else { break };
            let changed = difference.changes.into_iter().filter_map(|change| {
                let ns = change.old.ns != change.new.ns;
                let ds = change.old.ds != change.new.ds;
                (ns || ds).then_some(Probe {
                    name: change.name,
                    rtype: if ns { Rtype::NS } else { Rtype::DS },
                    is_apex: false,
                })
            });

            for probe in changed {
                if serial == zone.serial {
                    probes.conclusive.push(probe.clone());
                }
                if !probes.queries.contains(&probe) {
                    probes.queries.push(probe);
                }
                if probes.queries.len() == PROBES_MAX {
                    return Ok(probes);
                }
            }
            serial = Some(difference.from);
        }

        probes.queries.push(Probe { name: origin.clone(), rtype: Rtype::NS, is_apex: true });
        Ok(probes)
    }
}

impl Probe {
    /// The records that a current server returns.
    pub fn expected(
        &self,
        view: &View,
        origin: &DomainName,
        zone: &PublishedZone,
    ) -> Result<ZoneRecords, StorageError> {
        if self.is_apex {
            let ns = zone.dns.servers.iter().map(|server| server.name.clone()).collect();
            return Ok(ZoneRecords { ns, ..ZoneRecords::default() });
        }
        zone::records(view, origin, zone, &self.name)
    }
}
