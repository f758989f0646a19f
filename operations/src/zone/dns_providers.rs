//! The DNS providers that receive the zones.

use crate::{
    ApiError, Context, DateTime, Mutation, Prepared, Query, Secret, Workflow,
    password_hasher::{no_keys, random},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use clap::Args;
use registry::{
    Command,
    zone::{self, ProviderSet, Secondary, TSIG_SECRET_LEN},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A server that is notified of new serials.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProviderServer {
    /// Address and port.
    pub address: String,
    /// Whether it gets the zone from a signer.
    #[serde(default)]
    pub behind_signer: bool,
}

/// Adds a DNS provider. Its TSIG key is generated here and shown once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AddProvider {
    /// The name of the provider and of its key: 1 to 32 lower-case letters, digits and hyphens.
    pub name: String,
    /// The provider's name servers.
    #[serde(default)]
    pub servers: Vec<ProviderServer>,
}

impl Workflow for AddProvider {
    async fn execute(self, context: &Context) -> Result<ProviderAdded, ApiError> {
        let (services, secondaries) = (context.services(), parse_secondaries(&self.servers)?);
        let secret: [u8; TSIG_SECRET_LEN] = random()?;
        let sealed = zone::seal_secret(&services.keys, &services.repository, &self.name, random()?, &secret);
        let set = ProviderSet {
            name: self.name.clone(),
            secret: Some(sealed.map_err(|_| no_keys())?),
            secondaries,
            ..ProviderSet::default()
        };
        let svtrid = context.write(Command::ProviderSet(set)).await?.svtrid;
        Ok(ProviderAdded {
            svtrid: svtrid.to_string(),
            key: self.name,
            algorithm: "hmac-sha256".to_owned(),
            secret: Secret::new(BASE64_STANDARD.encode(secret)),
            catalog: services.control.catalog_zone(&services.repository),
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProviderAdded {
    pub svtrid: String,
    pub key: String,
    pub algorithm: String,
    /// In base64, the form for name servers.
    pub secret: Secret,
    /// The name of the zone that lists all zones (RFC 9432).
    pub catalog: String,
}

/// Replaces a provider's servers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateProvider {
    /// The name of the provider.
    pub name: String,
    /// The provider's name servers.
    pub servers: Vec<ProviderServer>,
}

impl Mutation for UpdateProvider {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let secondaries = parse_secondaries(&self.servers)?;
        let set = ProviderSet { name: self.name, secret: None, secondaries, ..ProviderSet::default() };
        Ok(Prepared::new(Command::ProviderSet(set)))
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

/// Lists the DNS providers with their servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListProviders {}

impl Query for ListProviders {
    async fn run(self, context: &Context) -> Result<Vec<ProviderView>, ApiError> {
        let server = |secondary: Secondary| ProviderServer {
            address: secondary.at.to_string(),
            behind_signer: secondary.behind_signer,
        };
        let providers = zone::providers(&context.view().await?)?.into_iter();
        Ok(providers
            .map(|(name, found)| ProviderView {
                name,
                created: DateTime(found.created),
                servers: found.secondaries.into_iter().map(server).collect(),
            })
            .collect())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProviderView {
    pub name: String,
    pub created: DateTime,
    pub servers: Vec<ProviderServer>,
}

fn parse_secondaries(servers: &[ProviderServer]) -> Result<Vec<Secondary>, ApiError> {
    let read = |server: &ProviderServer| {
        let bad = || {
            let reason = format!("{:?} is not an address with a port, such as 192.0.2.1:53", server.address);
            ApiError::bad_request("address", reason)
        };
        let at = server.address.parse().map_err(|_| bad())?;
        Ok(Secondary { at, behind_signer: server.behind_signer })
    };
    servers.iter().map(read).collect()
}
