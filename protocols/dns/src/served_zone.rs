//! What is served: the zones, and a catalog of them (RFC 9432), from which secondaries learn about new zones
//! automatically.

use crate::record_conversion::{self, DnsRecord, WireName, from_labels, new_record, wire_name};
use domain::{
    base::Name,
    rdata::{Ns, Ptr, Txt},
};
use registry::{
    DomainName, TldId,
    zone::{self, PublishedZone, ZoneTransferKind},
};
use storage::{StorageError, View};

/// The TTL of the catalog's records. Resolvers never use them.
const CATALOG_TTL: u32 = 0;

/// The name of the catalog zone of a repository.
pub fn catalog_name(repository: &str) -> String {
    format!("{repository}.catalog.invalid")
}

pub(crate) enum ServedZone {
    Zone(DomainName, Box<PublishedZone>),
    Catalog { name: WireName, serial: u32, members: Vec<(TldId, DomainName)> },
}

/// How much of a zone a client requests.
#[derive(Clone, Copy, Debug)]
pub(crate) enum TransferScope {
    Full,
    /// The changes after this serial.
    Since(u32),
}

impl ServedZone {
    /// `None`: no such zone is in service.
    pub fn find(view: &View, repository: &str, name: &str) -> Result<Option<ServedZone>, StorageError> {
        if name.eq_ignore_ascii_case(&catalog_name(repository)) {
            let (serial, members) = zone::catalog(view)?;
            let name = from_labels(name.split('.')).unwrap_or_else(Name::root_vec);
            return Ok(Some(ServedZone::Catalog { name, serial, members }));
        }
        let Ok(name) = DomainName::parse(name) else { return Ok(None) };
        Ok(zone::by_name(view, &name)?.map(|zone| ServedZone::Zone(name, Box::new(zone))))
    }

    /// What a provider gets that may have only these zones; none means all.
    pub fn limited_to(mut self, zones: &[DomainName]) -> Option<ServedZone> {
        let is_allowed = |zone: &DomainName| zones.is_empty() || zones.contains(zone);
        match &mut self {
            ServedZone::Zone(name, _) if !is_allowed(&*name) => return None,
            ServedZone::Zone(..) => {}
            ServedZone::Catalog { members, .. } => members.retain(|(_, zone)| is_allowed(zone)),
        }
        Some(self)
    }

    pub fn serial(&self) -> u32 {
        match self {
            ServedZone::Zone(_, zone) => zone.serial.unwrap_or_default(),
            ServedZone::Catalog { serial, .. } => *serial,
        }
    }

    pub fn soa(&self) -> DnsRecord {
        self.soa_at(self.serial())
    }

    fn soa_at(&self, serial: u32) -> DnsRecord {
        match self {
            ServedZone::Zone(name, zone) => record_conversion::soa(name, &zone.dns, serial),
            ServedZone::Catalog { name, .. } => {
                let placeholder = from_labels(["invalid"].into_iter()).unwrap_or_else(Name::root_vec);
                record_conversion::new_soa(
                    name,
                    placeholder.clone(),
                    placeholder,
                    serial,
                    CATALOG_TTL,
                    CATALOG_TTL,
                )
            }
        }
    }

    /// Whether a transfer sends all delegations of a zone.
    pub fn is_full_transfer(&self, view: &View, scope: TransferScope) -> Result<bool, StorageError> {
        Ok(match (self, scope) {
            (ServedZone::Catalog { .. }, _) => false,
            (ServedZone::Zone(..), TransferScope::Full) => true,
            (ServedZone::Zone(_, zone), TransferScope::Since(serial)) => {
                matches!(zone.transfer_kind(view, serial)?, ZoneTransferKind::Full)
            }
        })
    }

    /// Whether a transfer would send a zone that is between two versions.
    pub fn is_partial_transfer(&self, view: &View, scope: TransferScope) -> Result<bool, StorageError> {
        Ok(matches!(self, ServedZone::Zone(_, zone) if zone.is_partial)
            && self.is_full_transfer(view, scope)?)
    }

    /// Passes the records of a transfer to `out`, in the order in which they are sent.
    pub fn for_each_record<E: From<StorageError>>(
        &self,
        view: &View,
        scope: TransferScope,
        out: &mut impl FnMut(&DnsRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        let since = match (scope, self) {
            (TransferScope::Full, _) => ZoneTransferKind::Full,
            (TransferScope::Since(serial), ServedZone::Zone(_, zone)) => zone.transfer_kind(view, serial)?,
            (TransferScope::Since(serial), ServedZone::Catalog { serial: origin, .. })
                if serial == *origin =>
            {
                ZoneTransferKind::Current
            }
            (TransferScope::Since(_), ServedZone::Catalog { .. }) => ZoneTransferKind::Full,
        };

        out(&self.soa())?;
        match (since, self) {
            (ZoneTransferKind::Current, _) => return Ok(()),
            (ZoneTransferKind::Differences(from), ServedZone::Zone(_, zone)) => {
                self.differences(view, zone, from, out)?;
            }
            (_, ServedZone::Zone(name, zone)) => {
                record_conversion::apex(name, zone).iter().try_for_each(&mut *out)?;
                record_conversion::own_records(name, &zone.dns).iter().try_for_each(&mut *out)?;
                for node in zone::nodes(view, name, zone) {
                    let (name, found) = node?;
                    record_conversion::for_name(&name, &found, &zone.dns).iter().try_for_each(&mut *out)?;
                }
            }
            (_, ServedZone::Catalog { name, members, .. }) => {
                catalog(name, members).iter().try_for_each(&mut *out)?;
            }
        }
        out(&self.soa())
    }

    fn differences<E: From<StorageError>>(
        &self,
        view: &View,
        zone: &PublishedZone,
        from: u64,
        out: &mut impl FnMut(&DnsRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        for difference in zone::differences(view, zone, from) {
            let difference = difference?;
            out(&self.soa_at(difference.from))?;
            for change in &difference.changes {
                let removed = record_conversion::subtract(&change.old, &change.new);
                record_conversion::for_name(&change.name, &removed, &zone.dns)
                    .iter()
                    .try_for_each(&mut *out)?;
            }

            out(&self.soa_at(difference.to))?;
            for change in &difference.changes {
                let added = record_conversion::subtract(&change.new, &change.old);
                record_conversion::for_name(&change.name, &added, &zone.dns)
                    .iter()
                    .try_for_each(&mut *out)?;
            }
        }

        Ok(())
    }
}

/// The catalog's records (RFC 9432 section 4): a placeholder name server, the version, and a pointer to each zone.
fn catalog(name: &WireName, members: &[(TldId, DomainName)]) -> Vec<DnsRecord> {
    let child = |labels: &[&str]| {
        let origin: Vec<_> = name.iter().filter(|label| !label.is_root()).map(|l| l.to_string()).collect();
        let labels = labels.iter().copied().chain(origin.iter().map(String::as_str));
        from_labels(labels).unwrap_or_else(Name::root_vec)
    };
    let placeholder = from_labels(["invalid"].into_iter()).unwrap_or_else(Name::root_vec);
    let mut result = vec![new_record(name, CATALOG_TTL, Ns::new(placeholder))];
    result.extend(
        Txt::from_octets(b"\x012".to_vec())
            .ok()
            .map(|version| new_record(&child(&["version"]), CATALOG_TTL, version)),
    );
    result.extend(members.iter().map(|(id, zone)| {
        new_record(&child(&[&format!("z{id}"), "zones"]), CATALOG_TTL, Ptr::new(wire_name(zone)))
    }));
    result
}
