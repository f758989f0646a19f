//! The way of a zone: from the registry to the signer, to the validator, to the public servers. Without a
//! validator, the signer answers the public itself and feeds the other servers.

use super::published_addresses::NameServers;
use registry::{DomainName, zone::Secondary};
use std::{
    collections::BTreeMap,
    net::{IpAddr, SocketAddr},
};
use words::words;

/// Marks a generated file, also one of an earlier release.
pub(super) const WRITTEN_BY: &str = "Written by the registry's command `zone config`.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SigningAlgorithm {
    pub number: u8,
    /// The same for Knot and BIND.
    pub name: &'static str,
}

impl SigningAlgorithm {
    /// The first is the default.
    pub const ALL: [SigningAlgorithm; 5] = [
        SigningAlgorithm { number: 13, name: "ecdsap256sha256" },
        SigningAlgorithm { number: 14, name: "ecdsap384sha384" },
        SigningAlgorithm { number: 15, name: "ed25519" },
        SigningAlgorithm { number: 8, name: "rsasha256" },
        SigningAlgorithm { number: 10, name: "rsasha512" },
    ];
}

pub(super) struct TsigKey {
    pub name: String,
    pub algorithm: &'static str,
    /// In base64.
    pub secret: String,
}

/// A provider.
pub(super) struct Party {
    pub name: String,
    pub key: TsigKey,
    /// Empty: all.
    pub zones: Vec<DomainName>,
    pub behind_signer: Vec<SocketAddr>,
    pub servers: Vec<Secondary>,
}

impl Party {
    /// A server's first address, and then its extra ones.
    pub fn addresses_of(&self, first: SocketAddr) -> Vec<SocketAddr> {
        let extra = self.servers.iter().filter(|it| it.at == first).flat_map(|it| &it.extra_addresses);
        [first].into_iter().chain(extra.copied()).collect()
    }

    fn serves(&self, zone: &DomainName) -> bool {
        self.zones.is_empty() || self.zones.contains(zone)
    }
}

pub(super) struct Zone {
    pub name: DomainName,
    pub algorithm: SigningAlgorithm,
    /// Servers of its parent, if another registry has that.
    pub parents: Vec<SocketAddr>,
    pub max_ttl_s: u32,
    pub name_servers: NameServers,
    pub trusted_keys: Vec<super::TrustedKey>,
}

pub(super) struct Chain {
    /// The nodes' addresses, for each of `signers` and for the standby.
    pub primaries: BTreeMap<SocketAddr, Vec<SocketAddr>>,
    pub zones: Vec<Zone>,
    /// The servers that take the zones from the registry. If no server is behind them, they are public and don't sign.
    pub signers: Vec<SocketAddr>,
    pub standby: Option<SocketAddr>,
    /// One of the own provider's servers behind the signer.
    pub validator: Option<SocketAddr>,
    /// One of those servers that is the signer itself, at another port.
    pub signer_alias: Option<SocketAddr>,
    /// The id of the keystore in which the signer and the standby keep their private keys; `None`: in files.
    pub keystore: Option<String>,
    /// The signer's provider.
    pub own: Party,
    /// The providers that take the signed zones.
    pub guests: Vec<Party>,
    /// The name of the catalog zone; `None`: every file lists its zones.
    pub catalog: Option<String>,
    /// Whether the software of the public servers can follow a catalog.
    pub has_public_consumers: bool,
}

words! {
    pub enum ServerRole {
        Signer = "signer",
        Standby = "standby",
        Validator = "validator",
        Public = "public",
    }
}

/// What one configuration file says.
pub(super) struct Server<'c> {
    pub role: ServerRole,
    pub party: &'c Party,
    /// Its first address.
    pub at: SocketAddr,
    /// See [`Chain::signer_alias`].
    alias: Option<SocketAddr>,
    /// All on which it listens, beginning with the first.
    pub addresses: Vec<SocketAddr>,
    /// Whether the chain has a validator.
    has_validator: bool,
    /// For its transfers, and for the NOTIFY messages that it accepts.
    pub key: &'c TsigKey,
    pub primaries: Vec<SocketAddr>,
    pub zones: Vec<ServedZone<'c>>,
    pub catalog: Option<Catalog<'c>>,
    pub short_timings: bool,
    /// See [`Chain::keystore`].
    pub keystore: Option<&'c str>,
    base_directory: Option<&'c str>,
}

/// The catalog zone (RFC 9432) takes the same way as the other zones, so it needs no further connections.
pub(super) struct Catalog<'c> {
    pub name: &'c str,
    /// Whether the server takes its zones from the catalog. Otherwise it lists them, and only passes the catalog on.
    pub is_followed: bool,
    /// Like [`ServedZone::secondaries`], for the catalog and the zones from it.
    pub secondaries: Vec<(&'c TsigKey, Vec<SocketAddr>)>,
}

pub(super) struct ServedZone<'c> {
    pub zone: &'c Zone,
    /// The keys that may transfer it, each with the servers to notify.
    pub secondaries: Vec<(&'c TsigKey, Vec<SocketAddr>)>,
    /// Where a signer looks for the zone's DS records.
    pub parents: Vec<SocketAddr>,
}

/// Whether two servers are on one machine, by their addresses. A common extra address doesn't show that: it may be anycast.
pub(super) fn is_same_machine(one: &[SocketAddr], other: &[SocketAddr]) -> bool {
    let has_first = |all: &[SocketAddr], of: &[SocketAddr]| {
        of.first().is_some_and(|first| all.iter().any(|at| at.ip() == first.ip()))
    };
    has_first(one, other) || has_first(other, one)
}

impl Chain {
    pub fn is_signed(&self) -> bool {
        !self.own.behind_signer.is_empty()
    }

    pub fn servers<'c>(&'c self, base_directory: Option<&'c str>, short_timings: bool) -> Vec<Server<'c>> {
        let server = |role: ServerRole, at: SocketAddr, party: &'c Party, primaries: &[SocketAddr]| Server {
            role,
            party,
            at,
            alias: self.alias_of(role),
            addresses: self.listening_addresses(role, at, party),
            has_validator: self.validator.is_some(),
            key: &party.key,
            primaries: primaries.to_vec(),
            zones: self
                .zones
                .iter()
                .filter(|zone| party.serves(&zone.name))
                .map(|zone| self.served(role, zone))
                .collect(),
            catalog: self.catalog_of(role, party),
            short_timings,
            keystore: self.keystore.as_deref(),
            base_directory,
        };

        if !self.is_signed() {
            return self
                .signers
                .iter()
                .map(|at| server(ServerRole::Public, *at, &self.own, &self.primaries[at]))
                .collect();
        }

        let mut servers: Vec<_> = self
            .signers
            .iter()
            .map(|at| server(ServerRole::Signer, *at, &self.own, &self.primaries[at]))
            .collect();
        servers
            .extend(self.standby.map(|at| server(ServerRole::Standby, at, &self.own, &self.primaries[&at])));
        let signers: Vec<_> = servers.iter().map(Server::public_address).collect();

        let behind = |role: ServerRole, at: SocketAddr, party: &'c Party, sources: &[SocketAddr]| {
            let own = party.addresses_of(at);
            let primaries: Vec<_> =
                sources.iter().map(|source| self.reachable_address(*source, &own)).collect();
            server(role, at, party, &primaries)
        };
        servers.extend(self.validator.map(|at| behind(ServerRole::Validator, at, &self.own, &signers)));
        let sources = self.validator.map_or(signers, |validator| vec![validator]);
        servers.extend(
            self.own_public().into_iter().map(|at| behind(ServerRole::Public, at, &self.own, &sources)),
        );
        for guest in &self.guests {
            servers.extend(
                guest.behind_signer.iter().map(|at| behind(ServerRole::Public, *at, guest, &sources)),
            );
        }

        servers.retain(|server| !server.zones.is_empty());
        servers
    }

    fn alias_of(&self, role: ServerRole) -> Option<SocketAddr> {
        if role == ServerRole::Signer { self.signer_alias } else { None }
    }

    fn listening_addresses(&self, role: ServerRole, at: SocketAddr, party: &Party) -> Vec<SocketAddr> {
        let mut addresses = party.addresses_of(at);
        for address in self.alias_of(role).into_iter().flat_map(|alias| party.addresses_of(alias)) {
            if !addresses.contains(&address) {
                addresses.push(address);
            }
        }
        addresses
    }

    /// Where a server with the addresses `from` reaches one of the own provider's. An extra address may be anycast, so it
    /// is used only if the server lacks the IP version of the first.
    fn reachable_address(&self, source: SocketAddr, from: &[SocketAddr]) -> SocketAddr {
        let is_reachable = |at: &SocketAddr| from.iter().any(|own| own.is_ipv4() == at.is_ipv4());
        self.own.addresses_of(source).into_iter().find(is_reachable).unwrap_or(source)
    }

    /// The public servers of the signer's provider.
    fn own_public(&self) -> Vec<SocketAddr> {
        let is_public = |at: &SocketAddr| ![self.validator, self.signer_alias].contains(&Some(*at));
        self.own.behind_signer.iter().copied().filter(is_public).collect()
    }

    /// Who takes a zone from a server, by key. `is_served` chooses the guests that have the zone.
    fn secondaries(
        &self,
        role: ServerRole,
        is_served: impl Fn(&Party) -> bool,
    ) -> Vec<(&TsigKey, Vec<SocketAddr>)> {
        match (role, self.validator) {
            (ServerRole::Public, _) => Vec::new(),
            (ServerRole::Signer | ServerRole::Standby, Some(validator)) => {
                vec![(&self.own.key, vec![validator])]
            }
            _ => {
                let mut all = vec![(&self.own.key, self.own_public())];
                let guests = self.guests.iter().filter(|guest| is_served(guest));
                all.extend(guests.map(|guest| (&guest.key, guest.behind_signer.clone())));
                all
            }
        }
    }

    fn catalog_of(&self, role: ServerRole, party: &Party) -> Option<Catalog<'_>> {
        let name = self.catalog.as_deref()?;
        // There is one catalog, that of the signer's provider. A guest with fewer zones must not learn of the others.
        let has_all = |guest: &Party| guest.zones.is_empty();
        let secondaries = self.secondaries(role, has_all);

        match role {
            // Knot deletes the keys of a zone that leaves its catalog, so a signer never follows one.
            // A validator couldn't while a guest has fewer zones, and a reload can't switch. Before 3.2.8, Knot also
            // refuses BIND's UDP queries for a catalog that it follows.
            ServerRole::Signer | ServerRole::Standby | ServerRole::Validator => {
                Some(Catalog { name, is_followed: false, secondaries })
            }
            ServerRole::Public => (self.has_public_consumers
                && (has_all(party) || party.key.name == self.own.key.name))
                .then_some(Catalog { name, is_followed: true, secondaries }),
        }
    }

    fn served<'c>(&'c self, role: ServerRole, zone: &'c Zone) -> ServedZone<'c> {
        let mut parents = Vec::new();
        if matches!(role, ServerRole::Signer | ServerRole::Standby) {
            parents.clone_from(&zone.parents);
            if let Some(outer) =
                zone.name.parent().filter(|outer| self.zones.iter().any(|zone| zone.name == *outer))
            {
                parents.clone_from(&self.own.behind_signer);
                let guests = self.guests.iter().filter(|guest| guest.serves(&outer));
                parents.extend(guests.flat_map(|guest| &guest.behind_signer));
            }
        }

        ServedZone { zone, secondaries: self.secondaries(role, |guest| guest.serves(&zone.name)), parents }
    }
}

impl Server<'_> {
    pub fn name(&self) -> String {
        let port = if self.at.port() == 53 { String::new() } else { format!("-{}", self.at.port()) };
        format!("{}-{}{port}", self.role.as_str(), self.at.ip()).replace(':', "_")
    }

    /// The first address at which others take the zones from it, or send it queries.
    pub fn public_address(&self) -> SocketAddr {
        self.alias.unwrap_or(self.at)
    }

    pub fn has_ip(&self, ip: IpAddr) -> bool {
        self.addresses.iter().any(|at| at.ip() == ip)
    }

    pub fn has_family_of(&self, other: SocketAddr) -> bool {
        self.addresses.iter().any(|at| at.is_ipv4() == other.is_ipv4())
    }

    /// Its own directory; `None`: those of the system.
    pub fn directory(&self) -> Option<String> {
        self.base_directory.map(|base| format!("{}/{}", base.trim_end_matches('/'), self.name()))
    }

    pub fn signs(&self) -> bool {
        matches!(self.role, ServerRole::Signer | ServerRole::Standby)
    }

    pub fn follows_catalog(&self) -> bool {
        self.catalog.as_ref().is_some_and(|catalog| catalog.is_followed)
    }

    /// The zones that its file names.
    pub fn listed_zones(&self) -> &[ServedZone<'_>] {
        if self.follows_catalog() { &[] } else { &self.zones }
    }

    /// All keys that it needs, each once.
    pub fn keys(&self) -> Vec<&TsigKey> {
        let mut keys = vec![self.key];
        for (key, _) in self.zones.iter().flat_map(|zone| &zone.secondaries) {
            if keys.iter().all(|known| known.name != key.name) {
                keys.push(*key);
            }
        }
        keys
    }

    /// The end of a file for Knot or NSD. Both accept a pattern that matches nothing, but NSD needs its directory.
    pub fn optional_include(&self, system_directory: &str) -> String {
        let directory = self.directory().unwrap_or_else(|| system_directory.to_owned());
        format!(
            "\n# Put your own settings into these files. This one gets replaced.\ninclude: \"{directory}/local*.conf\""
        )
    }

    /// The comment at the top of its file.
    pub fn heading(&self) -> String {
        let purpose = match self.role {
            ServerRole::Signer if !self.has_validator => {
                "The signer takes the zones from the registry, signs them, and serves the public and the secondaries."
            }
            ServerRole::Signer => {
                "The signer takes the zones from the registry, signs them, and gives them to the validator."
            }
            ServerRole::Standby => {
                "The standby signer. Start it only with a copy of the signer's keys, after the signer has stopped."
            }
            ServerRole::Validator => {
                "The validator checks every signature. If one is bad, it keeps serving the last good zone."
            }
            ServerRole::Public => "A public name server.",
        };
        format!("# {purpose}\n# {WRITTEN_BY} This file contains TSIG secrets.\n")
    }
}
