//! The DNS providers that receive the zones.

use super::provider_servers::{ProviderServer, parse_servers};
use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    auth::password_hasher::no_keys,
    operation::Prepared,
    values::{DateTime, Secret},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use clap::Args;
use registry::{
    Command, DomainName,
    zone::{self, OwnKey, ProviderSet, Secondary, TSIG_SECRET_LEN, TsigAlgorithm},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{StorageError, View};

/// Adds a DNS provider. Unless it brings its own TSIG key, one is generated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AddProvider {
    /// The name of the provider and of its key: 1 to 32 lower-case letters, digits and hyphens.
    pub name: String,
    /// The provider's name servers.
    #[serde(default)]
    pub servers: Vec<ProviderServer>,
    /// The provider's own key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<ProviderKey>,
    /// The zones that it may transfer; default: all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub zones: Vec<String>,
}

/// A TSIG key that the provider chose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProviderKey {
    /// The key's name, such as `xfr.provider.example`.
    pub name: String,
    /// `hmac-sha256`, `hmac-sha384` or `hmac-sha512`.
    pub algorithm: String,
    /// In base64, 16 to 128 bytes.
    pub secret: Secret,
}

impl ProviderKey {
    fn parse(&self) -> Result<(OwnKey, Vec<u8>), ApiError> {
        let invalid = |message: &str| ApiError::bad_request("key", message);
        let wanted = self.algorithm.trim_end_matches('.');
        let algorithm =
            TsigAlgorithm::ALL.into_iter().find(|known| known.as_str().eq_ignore_ascii_case(wanted));
        let algorithm = algorithm
            .ok_or_else(|| invalid("the algorithm must be hmac-sha256, hmac-sha384 or hmac-sha512"))?;
        let text: String = self.secret.expose().split_whitespace().collect();
        let secret = BASE64_STANDARD
            .decode(text.trim_matches('"'))
            .ok()
            .filter(|bytes| (16..=128).contains(&bytes.len()));
        let secret = secret
            .ok_or_else(|| invalid("the secret must be 16 to 128 bytes in base64, and nothing else"))?;
        Ok((OwnKey { name: self.name.trim_end_matches('.').to_ascii_lowercase(), algorithm }, secret))
    }
}

impl Workflow for AddProvider {
    async fn execute(self, context: &Context) -> Result<ProviderAdded, ApiError> {
        let services = context.services();
        let secondaries = parse_servers(&self.servers, &[])?;

        let generated: [u8; TSIG_SECRET_LEN] = random::bytes();
        let (own_key, secret) = self.key.as_ref().map(ProviderKey::parse).transpose()?.unzip();
        let secret = secret.unwrap_or_else(|| generated.to_vec());
        let (key, algorithm) = own_key
            .as_ref()
            .map_or((self.name.clone(), TsigAlgorithm::Sha256), |key| (key.name.clone(), key.algorithm));

        let sealed =
            zone::seal_secret(&services.keys, &services.repository, &self.name, random::bytes(), &secret);
        let set = ProviderSet {
            name: self.name.clone(),
            secret: Some(sealed.map_err(|_| no_keys())?),
            secondaries,
            own_key,
            zones: Some(parse_zones(&self.zones)?).filter(|zones| !zones.is_empty()),
            keystore: None,
        };
        let submitted = context.write(Command::ProviderSet(set)).await?;
        let secret = if submitted.unchanged { String::new() } else { BASE64_STANDARD.encode(secret) };

        Ok(ProviderAdded {
            svtrid: submitted.svtrid.to_string(),
            key,
            algorithm: algorithm.as_str().to_owned(),
            secret: Secret::new(secret),
            catalog: services.control.catalog_zone(&services.repository),
            warnings: submitted.warnings,
            unchanged: submitted.unchanged,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProviderAdded {
    pub svtrid: String,
    pub key: String,
    pub algorithm: String,
    /// In base64, the form for name servers. Empty if `unchanged`.
    pub secret: Secret,
    /// The name of the zone that lists all zones (RFC 9432).
    pub catalog: String,
    /// The zones that it doesn't get, although they are inside one of its own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

/// Replaces a provider's servers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateProvider {
    /// The name of the provider.
    pub name: String,
    /// The provider's name servers.
    pub servers: Vec<ProviderServer>,
    /// The zones that it may transfer from now on, `[]` for all; default: as before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zones: Option<Vec<String>>,
}

impl Mutation for UpdateProvider {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let providers = zone::providers(&view)?;
        let old = providers.into_iter().find(|(name, _)| *name == self.name);
        let old_servers = old.map(|(_, provider)| provider.secondaries).unwrap_or_default();

        let secondaries = parse_servers(&self.servers, &old_servers)?;
        let zones = self.zones.as_deref().map(parse_zones).transpose()?;
        let set = ProviderSet { name: self.name, secondaries, zones, ..ProviderSet::default() };
        Prepared::based_on(&view, Command::ProviderSet(set))
    }
}

/// Removes a DNS provider. Its key is refused from then on.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveProvider {
    /// The name of the provider
    pub name: String,
}

impl Mutation for RemoveProvider {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let remove = zone::ProviderRemove { name: self.name };
        Ok(Prepared::new(Command::ProviderRemove(remove)))
    }
}

/// A provider that is added again, as for a new TSIG key, has no keystore.
pub(crate) fn lost_keystore_warning(view: &View, command: &Command) -> Result<Option<String>, StorageError> {
    let Command::ProviderRemove(remove) = command.unconditional() else { return Ok(None) };
    let provider = zone::providers(view)?.into_iter().find(|(name, _)| *name == remove.name);
    Ok(provider.and_then(|(_, provider)| provider.keystore).map(|id| {
        format!(
            "this forgets the keystore {id}; if you add the provider again, run `zone config --keystore {id}`"
        )
    }))
}

/// Lists the DNS providers with their servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListProviders {}

impl Query for ListProviders {
    async fn run(self, context: &Context) -> Result<Vec<ProviderView>, ApiError> {
        let providers = zone::providers(&context.view().await?)?.into_iter();
        Ok(providers
            .map(|(name, found)| ProviderView {
                key: found.own_key.map(|key| key.name),
                zones: found.zones.iter().map(ToString::to_string).collect(),
                keystore: found.keystore,
                name,
                created: DateTime(found.created),
                extra_addresses: extra_addresses(&found.secondaries),
                servers: found.secondaries.into_iter().map(ProviderServer::from).collect(),
            })
            .collect())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProviderView {
    pub name: String,
    pub created: DateTime,
    pub servers: Vec<ProviderServer>,
    /// The other addresses of its servers, by their first.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub extra_addresses: BTreeMap<String, Vec<String>>,
    /// The name of its own key, if it brought one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The zones that it may transfer; none: all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub zones: Vec<String>,
    /// The keystore in which its signer keeps the private keys, if they are not in files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keystore: Option<String>,
}

fn extra_addresses(servers: &[Secondary]) -> BTreeMap<String, Vec<String>> {
    let with_extra = servers.iter().filter(|it| !it.extra_addresses.is_empty());
    with_extra
        .map(|it| (it.at.to_string(), it.extra_addresses.iter().map(ToString::to_string).collect()))
        .collect()
}

fn parse_zones(names: &[String]) -> Result<Vec<DomainName>, ApiError> {
    let zones: BTreeSet<DomainName> =
        names.iter().map(|name| super::parse_zone(name)).collect::<Result<_, _>>()?;
    Ok(zones.into_iter().collect())
}
