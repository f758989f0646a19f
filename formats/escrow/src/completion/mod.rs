//! Completes the objects of files that lack something: a flat sheet, an export without glue, or a zone file alone.
//!
//! The files decide what is registered, and their values win. The zones supply the name servers, addresses and DS
//! records that they lack. Each name server becomes a host, unless its TLD has host attributes. Whatever else the
//! zones have is a [`ZoneFinding`].
//!
//! One survey of the files finds the hosts and the conflicts. After it, each pass completes its objects as they go by.

mod defaults;
mod findings;
mod remaining_records;
mod survey;
mod tlds;

pub use defaults::SourceDefaults;
pub use findings::{LossCause, LostDelegation, ZoneFinding, ZoneFindingKind};
pub(crate) use survey::Survey;
pub use tlds::TargetTlds;

use crate::{
    DomainRecord, DsDataRecord, FileLocation, HostAttrRecord, HostRecord, ObjectRecord, OldZones,
    ParsedRecord, RecordKind, RecordMeta, canonical_name,
    error::display_name,
    source_report::{Diagnostics, ObjectDiagnostics},
    zone_file::{Delegation, is_at_or_below, parent},
};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The zones and the registry's TLDs, which together tell what a name is.
#[derive(Debug)]
pub(crate) struct ZoneView {
    pub zones: OldZones,
    tlds: TargetTlds,
}

/// A name server that the files use, and have no host for.
#[derive(Debug)]
struct MissingHost {
    location: FileLocation,
    /// That of its superordinate domain, or else of the first domain that uses it.
    registrar: String,
    /// Those that the files write beside its name.
    addresses: BTreeSet<String>,
}

/// The result of a [`Survey`].
#[derive(Debug, Default)]
pub(crate) struct Completion {
    missing_hosts: BTreeMap<String, MissingHost>,
    /// The hosts that the files have.
    file_hosts: HashSet<String>,
    pub findings: Vec<ZoneFinding>,
    pub lost: Vec<LostDelegation>,
    /// How many of the zones' records went into an object or a refusal, and how many into a finding.
    records_read: u64,
    records_listed: u64,
}

impl ZoneView {
    /// A zone counts as a TLD before the registry has it, so that the dry run can say which one to create.
    pub fn new(zones: OldZones, mut tlds: TargetTlds) -> ZoneView {
        tlds.all.extend(zones.apexes.keys().cloned());
        ZoneView { zones, tlds }
    }

    /// Whether these records delegate a name that can be registered.
    fn is_domain(&self, delegation: &Delegation) -> bool {
        !delegation.servers.is_empty()
            && !self.tlds.all.contains(&*delegation.name)
            && parent(&delegation.name).is_some_and(|tld| self.tlds.all.contains(tld))
    }

    /// The names without a delegation that hold the glue of others. A host can't exist without its domain.
    fn undelegated_parents(&self) -> BTreeMap<&str, &FileLocation> {
        let domains = self.zones.delegations.iter().filter(|delegation| self.is_domain(delegation));
        let servers: HashSet<&str> = domains.flat_map(|domain| &domain.servers).map(|name| &**name).collect();

        let mut parents = BTreeMap::new();
        for (host, addresses) in &self.zones.addresses {
            if let Some(domain) = self.tlds.domain_of(host)
                && servers.contains(host.as_str())
                && self.zones.position(domain).is_none()
            {
                parents.entry(domain).or_insert(&addresses.location);
            }
        }
        parents
    }

    /// Gives `visit` the domains of an import that has only zone files. They have no more than a name and a sponsor.
    pub fn bare_domains<E>(
        &self,
        registrar: &str,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        let delegations = self.zones.delegations.iter().filter(|delegation| self.is_domain(delegation));
        let delegated = delegations.map(|delegation| (&*delegation.name, &delegation.location));
        for (name, location) in delegated.chain(self.undelegated_parents()) {
            let past = RecordMeta { registrar: registrar.to_owned(), ..RecordMeta::default() };
            let domain = DomainRecord { name: name.to_owned(), past, ..DomainRecord::default() };
            let object = Ok(ObjectRecord::Domain(Box::new(domain)));
            visit(ParsedRecord { location: location.clone(), kind: RecordKind::Domain, object })?;
        }
        Ok(())
    }
}

impl Completion {
    /// Adds what an object lacks.
    pub fn apply(&self, view: &ZoneView, object: &mut ObjectRecord, at: ObjectDiagnostics<'_>) {
        match object {
            ObjectRecord::Domain(domain) => {
                let name = canonical_name(&domain.name);
                if let Some(position) = view.zones.position(&name) {
                    add_delegation(domain, &view.zones.delegations[position], at);
                }

                if view.tlds.has_host_attributes(&name) {
                    self.use_attributes(view, &name, domain);
                } else {
                    // The survey has given their addresses to the hosts.
                    domain.hosts.extend(domain.attributes.drain(..).map(|server| server.name));
                }
            }
            ObjectRecord::Host(host) if host.addresses.is_empty() => {
                host.addresses = view.zones.addresses_of(&canonical_name(&host.name));
                if !host.addresses.is_empty() {
                    at.assumed("a host without addresses gets those of the zone");
                }
            }
            _ => {}
        }
    }

    /// Only a name server in its own domain has addresses. Those of a host in the files are added by the import.
    fn use_attributes(&self, view: &ZoneView, name: &str, domain: &mut DomainRecord) {
        let bare = domain.hosts.drain(..).map(|name| HostAttrRecord { name, addresses: Vec::new() });
        domain.attributes.extend(bare);
        for server in domain.attributes.iter_mut().filter(|server| server.addresses.is_empty()) {
            let host = canonical_name(&server.name);
            if is_at_or_below(&host, name) && !self.file_hosts.contains(&host) {
                server.addresses = view.zones.addresses_of(&host);
            }
        }
    }

    /// Gives `visit` a host for each name server that has none in the files.
    pub fn hosts<E>(
        &self,
        view: &ZoneView,
        log: &Diagnostics,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        for (name, MissingHost { location, registrar, addresses }) in &self.missing_hosts {
            log.assumed(
                location,
                "a name server becomes a host, with the registrar of its own domain or of the first that uses it",
            );
            let addresses = if addresses.is_empty() {
                view.zones.addresses_of(name)
            } else {
                addresses.iter().cloned().collect()
            };

            let past = RecordMeta { registrar: registrar.clone(), ..RecordMeta::default() };
            let object = Ok(ObjectRecord::Host(Box::new(HostRecord { name: name.clone(), past, addresses })));
            visit(ParsedRecord { location: location.clone(), kind: RecordKind::Host, object })?;
        }
        Ok(())
    }

    /// Accounts for all records of the zones. The reader has counted them, and the survey what became of them.
    pub fn report(&self, zones: &OldZones, log: &Diagnostics) {
        if zones.apexes.is_empty() {
            return;
        }
        let files: Vec<_> = zones.apexes.values().map(|path| display_name(path)).collect();
        let location = FileLocation { file: files.join(", ").into(), line: 0 };
        let OldZones { records, replaced, repeated, .. } = zones;
        log.ignored(
            &location,
            format!("the SOA, the zone's own NS records, keys and signatures, which are generated here: {replaced} in all"),
        );
        if *repeated > 0 {
            log.ignored(&location, format!("records that repeat earlier ones: {repeated} in all"));
        }

        let part = "zone files";
        log.found(part, *records);
        log.read(part, self.records_read);
        log.skipped(part, replaced + repeated + self.records_listed);
    }
}

fn add_delegation(domain: &mut DomainRecord, delegation: &Delegation, at: ObjectDiagnostics<'_>) {
    if domain.hosts.is_empty() && domain.attributes.is_empty() {
        domain.hosts = delegation.servers.iter().map(ToString::to_string).collect();
        at.assumed("a domain without name servers gets those of the zone");
    }
    if domain.ds.is_empty() && domain.keys.is_empty() && !delegation.ds.is_empty() {
        domain.ds = delegation.ds.iter().map(DsDataRecord::from).collect();
        at.assumed("a domain without DS records gets those of the zone");
    }
}
