//! Compares the domains and hosts of the files with the zones, and collects the name servers that have no host.

use super::{Completion, LossCause, LostDelegation, MissingHost, ZoneFinding, ZoneFindingKind, ZoneView};
use crate::{
    DomainRecord, FileLocation, HostRecord, KeyDataRecord, canonical_name,
    zone_file::{Delegation, is_at_or_below, suffixes},
};
use registry::{
    DomainName,
    types::{dnssec::Ds, pasted_record},
};
use std::{
    collections::{BTreeSet, HashMap, HashSet},
    net::IpAddr,
};

/// Takes all hosts of the files, then all domains. If [`Survey::needs_parents`], it then takes the domains again.
pub(crate) struct Survey<'v> {
    pub(super) view: &'v ZoneView,
    pub(super) result: Completion,
    /// For each delegation, whether the files have its domain.
    pub(super) is_registered: Vec<bool>,
    /// The name servers that are host attributes with addresses.
    attributes_with_glue: HashSet<String>,
    /// The name servers with glue that are host attributes of other domains than their own.
    pub(super) siblings: HashSet<String>,
    /// For each name server with addresses in both the files and the zones, whether they share one.
    pub(super) keeps_address: HashMap<String, bool>,
    /// For each domain whose name servers differ from the zone's, those that both have.
    pub(super) common_servers: HashMap<String, Vec<String>>,
    /// The domains of the files that have name servers neither there nor in the zones, until they are refused.
    pub(super) undelegated: HashSet<String>,
    /// The registrar of each superordinate domain of a missing host, if the files have that domain.
    parents: HashMap<String, Option<String>>,
    /// Whether the domains come from the zones themselves.
    has_only_zones: bool,
}

impl<'v> Survey<'v> {
    pub fn new(view: &'v ZoneView, has_only_zones: bool) -> Survey<'v> {
        Survey {
            view,
            result: Completion::default(),
            is_registered: vec![false; view.zones.delegations.len()],
            attributes_with_glue: HashSet::new(),
            siblings: HashSet::new(),
            keeps_address: HashMap::new(),
            common_servers: HashMap::new(),
            undelegated: HashSet::new(),
            parents: HashMap::new(),
            has_only_zones,
        }
    }

    pub fn add_host(&mut self, location: &FileLocation, host: &HostRecord) {
        let name = canonical_name(&host.name);
        self.compare_addresses(location, &name, &host.addresses);
        self.result.file_hosts.insert(name);
    }

    pub fn add_domain(&mut self, location: &FileLocation, domain: &DomainRecord) {
        let view = self.view;
        let name = canonical_name(&domain.name);
        if !view.tlds.is_selected(&name) {
            return;
        }

        let attributes = domain.attributes.iter().map(|server| (&server.name, server.addresses.as_slice()));
        let own = domain.hosts.iter().map(|host| (host, [].as_slice())).chain(attributes);
        let mut servers = BTreeSet::new();
        for (server, addresses) in own {
            let server = canonical_name(server);
            self.add_server(location, &name, domain, &server, addresses);
            servers.insert(server);
        }

        let Some(position) = view.zones.position(&name) else {
            self.note_undelegated(location, name, !servers.is_empty());
            return;
        };
        self.is_registered[position] = true;

        let delegation = &view.zones.delegations[position];
        if servers.is_empty() {
            for server in &delegation.servers {
                self.add_server(&delegation.location, &name, domain, server, &[]);
            }
        } else {
            self.compare_servers(location, delegation, &servers);
        }
        self.compare_keys(location, delegation, domain);
    }

    fn add_server(
        &mut self,
        location: &FileLocation,
        name: &str,
        domain: &DomainRecord,
        server: &str,
        addresses: &[String],
    ) {
        self.compare_addresses(location, server, addresses);
        if self.view.tlds.has_host_attributes(name) {
            if is_at_or_below(server, name) {
                self.attributes_with_glue.insert(server.to_owned());
            } else if self.view.zones.addresses.contains_key(server) {
                self.siblings.insert(server.to_owned());
            }
            return;
        }
        if self.result.file_hosts.contains(server) {
            if !addresses.is_empty() {
                let text = format!("{server}: its row as a host counts, not the addresses beside {name}");
                self.note(ZoneFindingKind::OtherAddresses, location, text);
            }
            return;
        }

        if let Some(known) = self.result.missing_hosts.get_mut(server) {
            known.addresses.extend(addresses.iter().map(|text| canonical_address(text)));
            return;
        }
        if let Some(parent) = self.view.tlds.domain_of(server) {
            self.parents.insert(parent.to_owned(), None);
        }
        let host = MissingHost {
            location: self.view.zones.addresses.get(server).map_or(location, |glue| &glue.location).clone(),
            registrar: domain.past.registrar.clone(),
            addresses: addresses.iter().map(|text| canonical_address(text)).collect(),
        };
        self.result.missing_hosts.insert(server.to_owned(), host);
    }

    fn note_undelegated(&mut self, location: &FileLocation, name: String, has_servers: bool) {
        // The zones say nothing about other TLDs, nor about a second level whose own zone is not among them.
        let zones = &self.view.zones;
        let is_cut = |above: &&str| zones.apexes.contains_key(*above) || zones.position(above).is_some();
        if !suffixes(&name).skip(1).find(is_cut).is_some_and(|cut| zones.apexes.contains_key(cut)) {
            return;
        }

        let kind = if self.has_only_zones {
            ZoneFindingKind::OnlyHosts
        } else if has_servers {
            ZoneFindingKind::NewlyDelegated
        } else {
            self.undelegated.insert(name.clone());
            ZoneFindingKind::NotDelegated
        };
        self.note(kind, location, name);
    }

    fn compare_servers(
        &mut self,
        location: &FileLocation,
        delegation: &Delegation,
        files: &BTreeSet<String>,
    ) {
        let zone: BTreeSet<String> = delegation.servers.iter().map(ToString::to_string).collect();
        if zone == *files {
            return;
        }

        self.common_servers.insert(delegation.name.to_string(), zone.intersection(files).cloned().collect());
        if zone.is_disjoint(files) {
            self.refuse(location, &delegation.name, LossCause::NoServerStays(both(files, &zone)));
        } else {
            let text = format!("{}: {}", delegation.name, both(files, &zone));
            self.note(ZoneFindingKind::OtherServers, location, text);
        }
    }

    fn compare_keys(&mut self, location: &FileLocation, delegation: &Delegation, domain: &DomainRecord) {
        if domain.ds.is_empty() && domain.keys.is_empty() {
            return;
        }

        // A name, a DS record or a key that can't be parsed is refused later.
        let Ok(owner) = DomainName::parse(&delegation.name) else { return };
        let ds_of = |key: &KeyDataRecord| Some(pasted_record::key(&key.text())?.data.ds(&owner));
        let stated = domain.ds.iter().filter_map(|ds| ds.text().parse().ok());
        let records: Vec<Ds> = stated.chain(domain.keys.iter().filter_map(ds_of)).collect();

        let files: BTreeSet<String> = records.iter().map(Ds::to_string).collect();
        let zone: BTreeSet<String> = delegation.ds.iter().map(Ds::to_string).collect();
        if !zone.is_empty() && !records.iter().any(|ds| has_key_of(&delegation.ds, ds)) {
            self.refuse(location, &delegation.name, LossCause::NoKeyStays(both(&files, &zone)));
        } else if zone != files {
            self.note(
                ZoneFindingKind::OtherDs,
                location,
                format!("{}: {}", delegation.name, both(&files, &zone)),
            );
        }
    }

    fn compare_addresses(&mut self, location: &FileLocation, host: &str, addresses: &[String]) {
        if addresses.is_empty() {
            return;
        }
        let files: BTreeSet<String> = addresses.iter().map(|text| canonical_address(text)).collect();
        let zone = BTreeSet::from_iter(self.view.zones.addresses_of(host));
        if zone.is_empty() {
            return;
        }

        // A host's own row counts, not the addresses beside a domain.
        if !self.result.file_hosts.contains(host) {
            *self.keeps_address.entry(host.to_owned()).or_default() |= !zone.is_disjoint(&files);
        }
        if zone != files {
            self.note(ZoneFindingKind::OtherAddresses, location, format!("{host}: {}", both(&files, &zone)));
        }
    }

    /// Whether a missing host may be subordinate to a domain of the files. That one can come before the host's first use.
    pub fn needs_parents(&self) -> bool {
        !self.parents.is_empty()
    }

    pub fn add_parent(&mut self, domain: &DomainRecord) {
        if let Some(registrar) = self.parents.get_mut(&canonical_name(&domain.name)) {
            registrar.get_or_insert_with(|| domain.past.registrar.clone());
        }
    }

    pub fn finish(mut self) -> Completion {
        let view = self.view;
        let parents = &self.parents;
        self.result.missing_hosts.retain(|name, host| {
            let Some(parent) = view.tlds.domain_of(name) else { return true };
            if let Some(Some(registrar)) = parents.get(parent) {
                host.registrar.clone_from(registrar);
                return true;
            }
            // Without its domain and without addresses, it can only be a host that the registry has already.
            !host.addresses.is_empty() || view.zones.addresses.contains_key(name)
        });

        self.account_for_records();
        self.result.findings.sort_by_key(|finding| finding.kind);
        self.result
    }

    /// Whether the addresses of a name go into an object.
    pub(super) fn is_glue(&self, name: &str) -> bool {
        self.result.missing_hosts.contains_key(name)
            || self.result.file_hosts.contains(name)
            || self.attributes_with_glue.contains(name)
    }

    pub(super) fn note(&mut self, kind: ZoneFindingKind, location: &FileLocation, text: String) {
        self.result.findings.push(ZoneFinding { kind, location: location.clone(), text });
    }

    pub(super) fn refuse(&mut self, location: &FileLocation, name: &str, cause: LossCause) {
        self.result.lost.push(LostDelegation { location: location.clone(), name: name.to_owned(), cause });
    }
}

/// Whether the zone has a DS record for the same key. Only digests of one type can be compared.
fn has_key_of(zone: &[Ds], ds: &Ds) -> bool {
    let alike: Vec<&Ds> =
        zone.iter().filter(|old| old.key_tag == ds.key_tag && old.algorithm == ds.algorithm).collect();
    if alike.iter().any(|old| old.digest_type == ds.digest_type) {
        return alike.contains(&ds);
    }
    !alike.is_empty()
}

/// What is no address is refused later.
fn canonical_address(text: &str) -> String {
    text.parse::<IpAddr>().map_or_else(|_| text.to_owned(), |address| address.to_string())
}

fn both(files: &BTreeSet<String>, zone: &BTreeSet<String>) -> String {
    let list = |items: &BTreeSet<String>| Vec::from_iter(items.iter().map(String::as_str)).join(", ");
    if zone.is_empty() {
        return format!("the files have {}; the zone has none", list(files));
    }
    format!("the files have {}; the zone has {}", list(files), list(zone))
}
