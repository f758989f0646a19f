//! The records of an import's zone files, by name. Signatures are only counted, so they need no memory.

use super::{ZoneFileRecord, ZoneReader, is_at_or_below};
use crate::{
    error::{FileLocation, SourceError},
    source_report::sanitize,
};
use decoding::Encoding;
use domain::base::iana::Rtype;
use registry::{DomainName, types::dnssec::Ds};
use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    net::IpAddr,
    path::{Path, PathBuf},
    sync::Arc,
};

/// How many records the zones can have that are neither delegations nor addresses. Each becomes a finding.
const OTHER_RECORDS_MAX: usize = 100_000;

/// The zones of the old registry, together: a second level may be part of the zone above it, or have its own file.
#[derive(Debug, Default)]
pub struct OldZones {
    /// The file of each zone.
    pub(crate) apexes: BTreeMap<String, PathBuf>,
    /// The name servers of the zones themselves.
    pub(crate) apex_servers: BTreeSet<String>,
    /// Sorted by name. A map would take twice the memory.
    pub(crate) delegations: Vec<Delegation>,
    pub(crate) addresses: BTreeMap<String, Addresses>,
    pub(crate) others: Vec<OtherRecord>,
    /// For each type and TTL of delegations and addresses: the first such record, and their number.
    pub(crate) ttls: BTreeMap<(Rtype, u32), (FileLocation, u64)>,
    pub(crate) records: u64,
    /// SOA records, the apexes' NS records, and what signers make.
    pub(crate) replaced: u64,
    /// Records that were there before.
    pub(crate) repeated: u64,
    /// Each name server once, because most of them serve many domains.
    servers: HashSet<Arc<str>>,
}

/// The NS and DS records of a name below an apex. One of the lists may be empty.
#[derive(Debug)]
pub(crate) struct Delegation {
    pub name: Box<str>,
    pub location: FileLocation,
    pub servers: Vec<Arc<str>>,
    pub ds: Vec<Ds>,
}

/// The A and AAAA records of a name.
#[derive(Debug)]
pub(crate) struct Addresses {
    pub location: FileLocation,
    pub list: Vec<IpAddr>,
}

#[derive(Debug)]
pub(crate) struct OtherRecord {
    pub record: ZoneFileRecord,
    pub flaw: Option<Flaw>,
}

/// Why name servers don't load a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Flaw {
    OutsideZone,
    /// The data of a DS, A or AAAA record can't be read.
    Malformed,
}

impl OldZones {
    /// Reads a file, and returns the name of its zone. For `origin`, see [`ZoneReader::open`].
    ///
    /// # Errors
    /// The file is malformed, doesn't have exactly one zone, or has one that was added before.
    pub fn add_file(
        &mut self,
        path: &Path,
        origin: Option<&str>,
        encoding: Option<Encoding>,
    ) -> Result<String, SourceError> {
        let soa = find_soa(path, origin, encoding)?;
        if DomainName::parse(&soa.owner).is_err() {
            let message =
                format!("this SOA record is for \"{}.\", which can't be a TLD", sanitize(&soa.owner));
            return Err(SourceError::at(&soa.location, message));
        }
        if let Some(other) = self.apexes.insert(soa.owner.clone(), path.to_owned()) {
            let message = format!("{} has the zone {} too: name only one", other.display(), soa.owner);
            return Err(SourceError::in_file(path, message));
        }

        let mut reader = ZoneReader::open(path, Some(&soa.owner), encoding)?;
        while let Some(record) = reader.read()? {
            // A transfer ends with the SOA record that it began with.
            if record.rtype == Rtype::SOA && (record.owner != soa.owner || record.data != soa.data) {
                let message =
                    "this SOA record differs from the first: a file must have one version of one zone";
                return Err(SourceError::at(&record.location, message));
            }

            let before = self.others.len();
            self.add(&soa.owner, record)?;
            if let Some(OtherRecord { record, flaw: Some(Flaw::Malformed) }) = self.others.get(before)
                && reader.lacks_line_break()
            {
                let message = "the file ends in the middle of this record, so the zone is incomplete";
                return Err(SourceError::at(&record.location, message));
            }
        }

        self.merge_repeats();
        Ok(soa.owner)
    }

    /// The zone of a file, also if reading it failed after its SOA record.
    pub fn zone_of(&self, path: &Path) -> Option<&str> {
        self.apexes.iter().find(|(_, file)| *file == path).map(|(zone, _)| zone.as_str())
    }

    fn add(&mut self, apex: &str, record: ZoneFileRecord) -> Result<(), SourceError> {
        self.records += 1;
        if !is_at_or_below(&record.owner, apex) {
            return self.add_other(record, Some(Flaw::OutsideZone));
        }

        let is_apex = record.owner == apex;
        match record.rtype {
            Rtype::NS if is_apex => {
                self.apex_servers.insert(server_of(&record).to_owned());
                self.replaced += 1;
            }
            Rtype::NS => {
                let server = self.shared(server_of(&record));
                let servers = &mut self.delegation_for(&record).servers;
                servers.reserve_exact(1);
                servers.push(server);
            }
            Rtype::DS if !is_apex => {
                let Ok(ds) = record.data.join(" ").parse::<Ds>() else {
                    return self.add_other(record, Some(Flaw::Malformed));
                };
                let list = &mut self.delegation_for(&record).ds;
                list.reserve_exact(1);
                list.push(ds);
            }
            Rtype::A | Rtype::AAAA => self.add_address(record)?,
            Rtype::SOA | Rtype::DNSKEY if is_apex => self.replaced += 1,
            _ if record.is_made_by_signer() => self.replaced += 1,
            _ => self.add_other(record, None)?,
        }
        Ok(())
    }

    fn add_other(&mut self, record: ZoneFileRecord, flaw: Option<Flaw>) -> Result<(), SourceError> {
        if self.others.len() == OTHER_RECORDS_MAX {
            let message = format!(
                "more than {OTHER_RECORDS_MAX} records are neither delegations nor glue: remove them from the file"
            );
            return Err(SourceError::at(&record.location, message));
        }
        self.others.push(OtherRecord { record, flaw });
        Ok(())
    }

    fn add_address(&mut self, record: ZoneFileRecord) -> Result<(), SourceError> {
        let is_ipv4 = record.rtype == Rtype::A;
        let address = match record.data.join(" ").parse::<IpAddr>() {
            Ok(address) if address.is_ipv4() == is_ipv4 => address,
            _ => return self.add_other(record, Some(Flaw::Malformed)),
        };
        self.count_ttl(&record);

        let first = Addresses { location: record.location, list: Vec::new() };
        self.addresses.entry(record.owner).or_insert(first).list.push(address);
        Ok(())
    }

    fn shared(&mut self, server: &str) -> Arc<str> {
        if let Some(known) = self.servers.get(server) {
            return known.clone();
        }
        let new = Arc::<str>::from(server);
        self.servers.insert(new.clone());
        new
    }

    /// The records of a name mostly follow each other. [`OldZones::merge_repeats`] joins those that don't.
    fn delegation_for(&mut self, record: &ZoneFileRecord) -> &mut Delegation {
        self.count_ttl(record);
        if self.delegations.last().is_none_or(|last| *last.name != *record.owner) {
            self.delegations.push(Delegation {
                name: record.owner.as_str().into(),
                location: record.location.clone(),
                servers: Vec::new(),
                ds: Vec::new(),
            });
        }
        let last = self.delegations.len() - 1;
        &mut self.delegations[last]
    }

    fn count_ttl(&mut self, record: &ZoneFileRecord) {
        if let Some(ttl_s) = record.ttl_s {
            self.ttls.entry((record.rtype, ttl_s)).or_insert_with(|| (record.location.clone(), 0)).1 += 1;
        }
    }

    fn merge_repeats(&mut self) {
        self.delegations.sort_unstable_by(|one, other| {
            one.name.cmp(&other.name).then_with(|| one.location.cmp(&other.location))
        });
        self.delegations.dedup_by(|later, first| {
            let is_same = later.name == first.name;
            if is_same {
                first.servers.append(&mut later.servers);
                first.ds.append(&mut later.ds);
            }
            is_same
        });

        for delegation in &mut self.delegations {
            self.repeated += remove_repeats(&mut delegation.servers) + remove_repeats(&mut delegation.ds);
        }
        for addresses in self.addresses.values_mut() {
            self.repeated += remove_repeats(&mut addresses.list);
        }
    }

    /// The index of a name in `delegations`, if it has NS records.
    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        let at = self.delegations.binary_search_by(|delegation| (*delegation.name).cmp(name)).ok()?;
        if self.delegations[at].servers.is_empty() { None } else { Some(at) }
    }

    /// The names with records in their zone, except those that only a signer makes.
    pub(crate) fn owners(&self) -> impl Iterator<Item = &str> {
        let delegated = self.delegations.iter().map(|delegation| &*delegation.name);
        let others = self.others.iter().filter(|other| other.flaw != Some(Flaw::OutsideZone));
        let with_addresses = self.addresses.keys().map(String::as_str);
        delegated.chain(with_addresses).chain(others.map(|other| other.record.owner.as_str()))
    }

    pub(crate) fn addresses_of(&self, host: &str) -> Vec<String> {
        self.addresses.get(host).iter().flat_map(|found| &found.list).map(IpAddr::to_string).collect()
    }
}

/// It is the first record in nearly all files.
fn find_soa(
    path: &Path,
    origin: Option<&str>,
    encoding: Option<Encoding>,
) -> Result<ZoneFileRecord, SourceError> {
    let mut reader = ZoneReader::open(path, origin, encoding)?;
    while let Some(record) = reader.read()? {
        if record.rtype == Rtype::SOA {
            return Ok(record);
        }
    }
    Err(SourceError::in_file(path, "it has no SOA record"))
}

fn server_of(record: &ZoneFileRecord) -> &str {
    record.data[0].strip_suffix('.').unwrap_or(&record.data[0])
}

/// Sorts a list, and returns how many items it loses.
fn remove_repeats<T: Ord>(list: &mut Vec<T>) -> u64 {
    let before = list.len();
    list.sort_unstable();
    list.dedup();
    (before - list.len()) as u64
}
