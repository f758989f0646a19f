//! Writes the configuration files of the name servers behind the registry.
//!
//! This file decides who takes which zone from whom, with which key. Its siblings write that for Knot, BIND and NSD.

mod bind;
mod chain;
mod file_change;
mod first_publication;
mod keystore;
mod knot;
mod nsd;
mod primaries;
mod published_addresses;

pub use chain::ServerRole;
pub use file_change::ServerFileChange;
pub use primaries::ChosenPrimaries;

use crate::{
    ApiError, Context, Workflow,
    api_error::ApiErrorKind,
    cluster::ClusterStatus,
    doctor::GeneratedPrimaries,
    values::{Open, Secret},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use chain::{Chain, Party, Server, SigningAlgorithm, TsigKey, Zone, is_same_machine};
use clap::{Args, ValueEnum};
use registry::{
    Command, DomainName,
    audit::record_list_export::ListExport,
    types::dnssec::Ds,
    zone::{self, DnsProvider, SigningStage, SigningStatus},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
};
use storage::View;

/// The longest TTL with which timings of seconds are safe.
const SHORT_TIMINGS_TTL_MAX: u32 = 30;

/// A name server program.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum NameServerSoftware {
    Knot,
    Bind,
    Nsd,
}

/// Writes configuration files for a provider's signer, validator and public servers. They contain TSIG secrets, so the
/// journal records the request.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct GenerateServerConfig {
    /// The provider; default: the one that has a signer
    #[arg(long, value_name = "NAME")]
    pub provider: Option<String>,
    /// The signer's software, knot or bind; default: knot
    #[arg(long, value_name = "SOFTWARE")]
    pub signer: Option<NameServerSoftware>,
    /// The software of the public servers; default: nsd
    #[arg(long, value_name = "SOFTWARE")]
    pub public: Option<NameServerSoftware>,
    /// The address of a standby signer, which gets a file too
    #[arg(long, value_name = "ADDRESS:PORT")]
    pub standby: Option<String>,
    /// ecdsap256sha256, ecdsap384sha384, ed25519, rsasha256 or rsasha512; default: what the zone has now. A change starts
    /// an algorithm rollover
    #[arg(long = "algorithm", value_name = "[ZONE=]NAME")]
    pub algorithms: Vec<String>,
    /// Keep the private keys in this keystore of Knot, such as an HSM. Define it in /etc/knot/keystore.conf. Later calls
    /// remember it
    #[arg(long, value_name = "ID")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keystore: Option<String>,
    /// Forget the keystore, and keep the private keys in files
    #[arg(long, conflicts_with = "keystore")]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub no_keystore: bool,
    /// Where the signer reaches the registry; default: the dns addresses of all nodes
    #[arg(long = "primary", value_name = "ADDRESS:PORT")]
    pub primaries: Vec<String>,
    /// Let NSD follow the catalog zone, as Knot and BIND do. It needs NSD 4.9 or newer
    #[arg(long)]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub nsd_catalog: bool,
    /// List the zones in every file, and use no catalog zone
    #[arg(long, conflicts_with = "nsd_catalog")]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub no_catalog: bool,
    /// Let BIND read your own settings from local-options.conf and local.conf in /etc/bind. Both must exist
    #[arg(long)]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub bind_includes: bool,
    /// Use timings of seconds, to try rollovers on a test registry
    #[arg(long)]
    pub short_timings: bool,
    /// An absolute path below which each server keeps its data; default: the directories of Debian's packages
    #[arg(skip)]
    pub directory: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServerConfigs {
    pub files: Vec<ServerConfigFile>,
    /// What to know before installing them.
    pub warnings: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServerConfigFile {
    /// Such as `signer-192.0.2.31`. It is also the name of the server's folder in `directory`.
    pub name: String,
    /// `signer`, `standby`, `validator` or `public`.
    pub role: Open<ServerRole>,
    pub address: String,
    /// The other addresses on which the server listens.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra_addresses: Vec<String>,
    pub software: NameServerSoftware,
    pub text: Secret,
    /// Whether the server finds new zones by itself.
    #[serde(default)]
    pub follows_catalog: bool,
    /// For a signer: the keys that resolvers trust. If it starts without one of each zone, they reject that zone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_keys: Vec<TrustedKey>,
}

/// A key that a DS record in the parent names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrustedKey {
    pub zone: String,
    pub tag: u16,
    pub algorithm: u8,
}

fn invalid(message: impl Into<String>) -> ApiError {
    ApiError::bad_request("zone_config", message)
}

impl Workflow for GenerateServerConfig {
    /// Returns the files only after the journal has recorded whose secrets they contain.
    async fn execute(self, context: &Context) -> Result<ServerConfigs, ApiError> {
        let signer = self.signer.unwrap_or(NameServerSoftware::Knot);
        self.validate(signer)?;

        let control = &context.services().control;
        let cluster = control.cluster_status().await;
        let statuses = control.check_signed_zones().await;
        let mut warnings = Vec::new();
        let view = first_publication::wait(context).await?;

        let providers = zone::providers(&view)?;
        let (name, provider) = self.choose(&providers)?;
        let is_guest =
            |(_, other): &&(String, DnsProvider)| other.secondaries.iter().all(|server| server.behind_signer);
        let guests = providers.iter().filter(is_guest).map(|(name, guest)| party(context, name, guest));
        let mut chain = Chain {
            primaries: BTreeMap::new(),
            zones: self.zones(&view, provider, &statuses, &mut warnings)?,
            signers: provider
                .secondaries
                .iter()
                .filter(|server| !server.behind_signer)
                .map(|server| server.at)
                .collect(),
            standby: self.standby.as_deref().map(super::parse_address).transpose()?,
            validator: provider.secondaries.iter().find(|it| it.behind_signer && !it.public).map(|it| it.at),
            signer_alias: None,
            keystore: keystore::choose(&self, name, provider)?,
            own: party(context, name, provider)?,
            catalog: (!self.no_catalog).then(|| format!("{}.catalog.invalid", context.services().repository)),
            has_public_consumers: self.nsd_catalog
                || self.public.is_some_and(|software| software != NameServerSoftware::Nsd),
            guests: guests.collect::<Result<_, _>>()?,
        };

        if chain.is_signed() && chain.signers.len() > 1 {
            return Err(invalid(format!(
                "{name} has more than one --server, and two signers would make different keys; keep one, and name the other with --standby"
            )));
        }
        let is_listed =
            |at| provider.secondaries.iter().any(|it| it.at == at || it.extra_addresses.contains(&at));
        if chain.standby.is_some_and(|at| !chain.is_signed() || is_listed(at)) {
            return Err(invalid(
                "a standby needs a provider with a signer, and an address that the provider doesn't list",
            ));
        }
        if !chain.is_signed() {
            warnings.push(format!(
                "{name} has no servers behind a signer, so these files serve the zones unsigned"
            ));
        }

        // The validator is a Knot too, and a machine has one /etc/knot/knot.conf.
        if signer == NameServerSoftware::Knot && self.directory.is_none() {
            let of_signer: Vec<_> = chain.signers.iter().flat_map(|at| chain.own.addresses_of(*at)).collect();
            let is_beside_signer =
                |at: &mut SocketAddr| is_same_machine(&of_signer, &chain.own.addresses_of(*at));
            chain.signer_alias = chain.validator.take_if(is_beside_signer);
        }
        if let Some(at) = chain.signer_alias {
            warnings.push(format!(
                "{at} is on the signer's machine, so one Knot signs and answers there, without a validator"
            ));
        }

        let new_keystore = keystore::change(&view, name, provider, chain.keystore.as_deref())?;
        drop(view);
        let chosen = self.set_primaries(&mut chain, &cluster, &mut warnings).await?;
        if let Some(change) = new_keystore {
            context.submit(change).await?;
        }
        warnings.extend(keystore::warning(provider.keystore.as_deref(), chain.keystore.as_deref()));

        let guest_names = providers.iter().filter(is_guest).map(|(guest, _)| guest.as_str());
        let filter = [name].into_iter().chain(guest_names).collect::<Vec<_>>().join(" ");
        context.write(Command::ListExport(ListExport { list: "tsig-secrets".into(), filter })).await?;

        let nodes = self.primaries.is_empty().then(|| GeneratedPrimaries::nodes_of(&cluster));
        let at = context.services().backend.now();
        control.record_primaries(name, GeneratedPrimaries { at, nodes, chosen, chosen_check: None }).await;

        let servers = chain.servers(self.directory.as_deref(), self.short_timings);
        let files: Vec<_> = servers.iter().map(|server| self.file(server, signer)).collect();
        if self.directory.is_none() {
            warnings.extend(collisions(&servers, &files));
        }
        // Zones often have the same name servers.
        let of_zones =
            chain.zones.iter().flat_map(|zone| published_addresses::warnings(zone, &servers, &providers));
        warnings.extend(of_zones.collect::<BTreeSet<_>>());
        Ok(ServerConfigs { files, warnings })
    }
}

/// Warns of two files for the same program on one machine, and of two programs there that need the same socket.
fn collisions(servers: &[Server<'_>], files: &[ServerConfigFile]) -> Vec<String> {
    let mut warnings = Vec::new();
    for (index, (server, file)) in servers.iter().zip(files).enumerate() {
        for (other, other_file) in servers[..index].iter().zip(files) {
            if !is_same_machine(&server.addresses, &other.addresses) {
                continue;
            }

            let both = format!("{} and {}", other_file.name, file.name);
            if other_file.software == file.software {
                warnings.push(format!(
                    "{both} are for the same program on one machine; choose other software with --public"
                ));
            } else if let Some(at) = server.addresses.iter().find(|at| other.addresses.contains(at)) {
                warnings.push(format!(
                    "{both} are for one machine, and both listen on {at}; give one of them another port"
                ));
            }
        }
    }
    warnings
}

impl GenerateServerConfig {
    fn validate(&self, signer: NameServerSoftware) -> Result<(), ApiError> {
        let is_plain = |path: &str| {
            path.starts_with('/') && !path.chars().any(|c| c.is_control() || "\"\\%".contains(c))
        };
        match signer {
            NameServerSoftware::Nsd => Err(invalid("NSD can't sign; choose knot or bind as the signer")),
            NameServerSoftware::Bind if self.short_timings => {
                Err(invalid("short timings need knot as the signer"))
            }
            _ if !self.directory.as_deref().is_none_or(is_plain) => Err(invalid(
                "the directory must be an absolute path without quotation marks, backslashes or %",
            )),
            _ => Ok(()),
        }
    }

    fn choose<'p>(
        &self,
        providers: &'p [(String, DnsProvider)],
    ) -> Result<(&'p str, &'p DnsProvider), ApiError> {
        let has = |provider: &DnsProvider, behind: bool| {
            provider.secondaries.iter().any(|server| server.behind_signer == behind)
        };
        let is_chosen = |(name, provider): &&(String, DnsProvider)| {
            has(provider, false)
                && self.provider.as_ref().map_or(has(provider, true), |wanted| wanted == name)
        };
        let chosen: Vec<_> = providers.iter().filter(is_chosen).collect();
        match (chosen.as_slice(), &self.provider) {
            ([only], _) => Ok((only.0.as_str(), &only.1)),
            ([], Some(name)) => Err(invalid(format!(
                "there is no provider {name:?} with a --server; see `namingo-admin zone provider list`"
            ))),
            ([], None) => Err(invalid(
                "no provider has a signer; for unsigned zones, choose a provider with --provider NAME, or add a signer \
                 with `namingo-admin zone provider add NAME --server SIGNER:53 --secondary PUBLIC:53`",
            )),
            _ => Err(invalid("several providers have a signer; choose one with --provider")),
        }
    }

    /// Gives primaries to the servers that take the zones from the registry. `None`: the user has named them.
    async fn set_primaries(
        &self,
        chain: &mut Chain,
        cluster: &ClusterStatus,
        warnings: &mut Vec<String>,
    ) -> Result<Option<ChosenPrimaries>, ApiError> {
        let servers: Vec<_> = chain.signers.iter().copied().chain(chain.standby).collect();
        if !self.primaries.is_empty() {
            let named = self
                .primaries
                .iter()
                .map(|text| super::parse_address(text))
                .collect::<Result<Vec<_>, _>>()?;
            warnings.extend(primaries::loopback_warnings(&named, &servers));
            chain.primaries = servers.into_iter().map(|at| (at, named.clone())).collect();
            return Ok(None);
        }

        let chosen = ChosenPrimaries::choose(cluster, &servers, warnings).await;
        if let Some((server, _)) = chosen.by_server.iter().find(|(_, primaries)| primaries.is_empty()) {
            return Err(invalid(format!(
                "no node has a known dns address that {server} can reach; name one with --primary ADDRESS:PORT. \
                 A loopback address, which /etc/hosts often gives a host name, works only on the same machine"
            )));
        }
        chain.primaries.clone_from(&chosen.by_server);
        Ok(Some(chosen))
    }

    fn zones(
        &self,
        view: &View,
        provider: &DnsProvider,
        statuses: &[SigningStatus],
        warnings: &mut Vec<String>,
    ) -> Result<Vec<Zone>, ApiError> {
        let mut zones = Vec::new();
        let requested = self.requested_algorithms()?;

        for (name, published) in zone::all(view)?.into_iter().filter(|(name, _)| provider.serves(name)) {
            let Some(published) = published.filter(|zone| zone.serial.is_some()) else {
                warnings.push(format!("{name} is left out, because it is not published"));
                continue;
            };

            let ttl = published.dns.ttl_s;
            let own = published.dns.own_records(&name);
            let ttls =
                own.iter().filter_map(|record| record.ttl_s).chain([ttl.ns, ttl.ds, ttl.glue, ttl.negative]);
            let max_ttl_s = ttls.max().unwrap_or_default();
            if self.short_timings && max_ttl_s > SHORT_TIMINGS_TTL_MAX {
                return Err(invalid(format!(
                    "short timings need TTLs of at most {SHORT_TIMINGS_TTL_MAX} s, and {name} has {max_ttl_s} s"
                )));
            }

            let status = statuses.iter().find(|status| status.zone == name);

            // If several `--algorithm` options match the zone, the last one wins.
            let wanted =
                requested.iter().rev().find(|(zone, _)| zone.as_ref().is_none_or(|zone| *zone == name));

            // The present algorithm is the default, so that new files don't start an algorithm rollover.
            let algorithm =
                wanted.map_or_else(|| present_algorithm(&name, status), |(_, algorithm)| Ok(*algorithm))?;
            let starts_rollover = status.is_some_and(|status| {
                !status.keys.is_empty() && status.keys.iter().all(|key| key.ds.algorithm != algorithm.number)
            });
            if starts_rollover {
                warnings.push(format!(
                    "the signer's file starts an algorithm rollover of {name}, in which Knot before 3.2.9 crashes on a \
                     large zone; first check `knotd --version` on every Knot, not only the signer"
                ));
            }

            let parents = status.map(|status| status.parent_servers.clone()).unwrap_or_default();
            let name_servers = published_addresses::read(view, &name, &published)?;
            let trusted_keys = status.map(trusted_keys).unwrap_or_default();
            zones.push(Zone { name, algorithm, parents, max_ttl_s, name_servers, trusted_keys });
        }

        let is_unknown = |name: &&DomainName| !zones.iter().any(|zone| zone.name == **name);
        if let Some(name) = requested.iter().filter_map(|(zone, _)| zone.as_ref()).find(is_unknown) {
            return Err(invalid(format!(
                "--algorithm names {name}, which is not a published zone of this provider"
            )));
        }

        if zones.is_empty() {
            Err(invalid("no zone is published; `namingo-admin zone status` says why"))
        } else {
            Ok(zones)
        }
    }

    fn requested_algorithms(&self) -> Result<Vec<(Option<DomainName>, SigningAlgorithm)>, ApiError> {
        let parse = |text: &String| -> Result<_, ApiError> {
            let (zone, name) =
                text.split_once('=').map_or((None, text.as_str()), |(zone, name)| (Some(zone), name));
            let zone = zone.map(super::parse_zone).transpose()?;
            let known = SigningAlgorithm::ALL.map(|algorithm| algorithm.name).join(", ");
            let found =
                SigningAlgorithm::ALL.into_iter().find(|algorithm| algorithm.name.eq_ignore_ascii_case(name));
            Ok((zone, found.ok_or_else(|| invalid(format!("the algorithm {name:?} is not one of {known}")))?))
        };
        self.algorithms.iter().map(parse).collect()
    }

    fn file(&self, server: &Server<'_>, signer: NameServerSoftware) -> ServerConfigFile {
        let software = match server.role {
            ServerRole::Signer | ServerRole::Standby => signer,
            ServerRole::Validator => NameServerSoftware::Knot,
            ServerRole::Public => self.public.unwrap_or(NameServerSoftware::Nsd),
        };
        let text = match software {
            NameServerSoftware::Knot => knot::KnotConfig(server).to_string(),
            NameServerSoftware::Bind => {
                bind::BindConfig { server, has_includes: self.bind_includes }.to_string()
            }
            NameServerSoftware::Nsd => nsd::NsdConfig(server).to_string(),
        };
        let address = server.at.to_string();
        let trusted_keys = if server.role == ServerRole::Signer {
            server.zones.iter().flat_map(|served| served.zone.trusted_keys.clone()).collect()
        } else {
            Vec::new()
        };
        ServerConfigFile {
            name: server.name(),
            role: server.role.into(),
            address,
            extra_addresses: server.addresses.iter().skip(1).map(ToString::to_string).collect(),
            software,
            text: Secret::new(text),
            follows_catalog: server.follows_catalog(),
            trusted_keys,
        }
    }
}

/// The algorithm that a zone has, so that writing the files again never starts a rollover.
fn present_algorithm(
    name: &DomainName,
    status: Option<&SigningStatus>,
) -> Result<SigningAlgorithm, ApiError> {
    let keys = status.iter().flat_map(|status| &status.keys).map(|key| &key.ds);
    let mut all = keys.chain(status.iter().flat_map(|status| status.parent_ds.iter().flatten()));
    let Some(number) = all.next().map(|ds| ds.algorithm) else { return Ok(SigningAlgorithm::ALL[0]) };
    let is_rolling = status.is_some_and(|status| status.stage == SigningStage::AlgorithmRollover);
    let known = SigningAlgorithm::ALL.into_iter().find(|algorithm| algorithm.number == number && !is_rolling);
    known.ok_or_else(|| {
        invalid(format!("{name} is in an algorithm rollover or has a rare algorithm; name the one it should have with --algorithm {name}=NAME"))
    })
}

/// If the parent can't be asked, it is taken to have the KSKs that the zone's servers show.
fn trusted_keys(status: &SigningStatus) -> Vec<TrustedKey> {
    let published = || status.keys.iter().filter(|key| key.is_ksk).map(|key| key.ds.clone()).collect();
    let records = status.parent_ds.clone().unwrap_or_else(published);
    let key = |ds: Ds| TrustedKey { zone: status.zone.to_string(), tag: ds.key_tag, algorithm: ds.algorithm };
    records.into_iter().map(key).collect()
}

fn party(context: &Context, name: &str, provider: &DnsProvider) -> Result<Party, ApiError> {
    let services = context.services();
    let secret =
        zone::open_secret(&services.keys, &services.repository, name, &provider.secret).map_err(|_| {
            ApiError::new(
                ApiErrorKind::Unavailable,
                "no_keys",
                "this node can't decrypt TSIG secrets; ask a voter",
            )
        })?;
    let (key, algorithm) = provider.key(name);
    Ok(Party {
        name: name.to_owned(),
        servers: provider.secondaries.clone(),
        key: TsigKey {
            name: key.to_owned(),
            algorithm: algorithm.as_str(),
            secret: BASE64_STANDARD.encode(secret),
        },
        zones: provider.zones.clone(),
        behind_signer: provider
            .secondaries
            .iter()
            .filter(|server| server.behind_signer)
            .map(|server| server.at)
            .collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_signer_the_error_names_the_flag() {
        let error = GenerateServerConfig::default().choose(&[]).unwrap_err();
        assert!(error.message.contains("--provider NAME"), "{error:?}");
    }
}
