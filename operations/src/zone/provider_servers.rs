//! A DNS provider's servers, and their addresses.

use crate::ApiError;
use registry::zone::Secondary;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::net::{IpAddr, SocketAddr};

const EXTRA_ADDRESSES_MAX: usize = 8;

/// A server that is notified of new serials.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProviderServer {
    /// Address and port.
    pub address: String,
    /// Whether it gets the zone from a signer.
    #[serde(default)]
    pub behind_signer: bool,
    /// Whether it is a public server, and so never the validator. It implies `behind_signer`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub public: bool,
    /// The other addresses on which it answers, `[]` for none; default: as before. An address without a port gets the
    /// server's. A reply has them in the provider instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_addresses: Option<Vec<String>>,
}

impl From<Secondary> for ProviderServer {
    fn from(server: Secondary) -> ProviderServer {
        ProviderServer {
            address: server.at.to_string(),
            behind_signer: server.behind_signer,
            public: server.public,
            // Earlier clients refuse a server with an unknown field.
            extra_addresses: None,
        }
    }
}

impl ProviderServer {
    /// Whether `text` is its first address, with or without the port.
    pub fn is_named_by(&self, text: &str) -> bool {
        self.address.parse().is_ok_and(|at: SocketAddr| with_default_port(text, at.port()) == Some(at))
    }
}

fn with_default_port(text: &str, port: u16) -> Option<SocketAddr> {
    let text = text.trim();
    match text.trim_matches(['[', ']']).parse() {
        Ok(ip) => Some(SocketAddr::new(ip, port)),
        Err(_) => text.parse().ok(),
    }
}

fn invalid(message: String) -> ApiError {
    ApiError::bad_request("address", message)
}

/// A server that is also in `old` keeps its extra addresses, unless the request has others for it.
pub(super) fn parse_servers(
    servers: &[ProviderServer],
    old: &[Secondary],
) -> Result<Vec<Secondary>, ApiError> {
    let mut parsed = Vec::new();
    for server in servers {
        let at = super::parse_address(&server.address)?;
        let extra_addresses = match &server.extra_addresses {
            Some(texts) => parse_extra_addresses(at, texts)?,
            None => {
                old.iter().find(|it| it.at == at).map(|it| it.extra_addresses.clone()).unwrap_or_default()
            }
        };
        let behind_signer = server.behind_signer || server.public;
        parsed.push(Secondary { at, behind_signer, public: server.public, extra_addresses });
    }

    // Servers may share an extra address, for anycast. A first address identifies one of them.
    for server in &parsed {
        if let Some(other) = parsed.iter().find(|other| server.extra_addresses.contains(&other.at)) {
            return Err(invalid(format!(
                "{} is both a server and an extra address of {}; remove one of the two",
                other.at, server.at
            )));
        }
    }
    Ok(parsed)
}

fn parse_extra_addresses(server: SocketAddr, texts: &[String]) -> Result<Vec<SocketAddr>, ApiError> {
    if texts.len() > EXTRA_ADDRESSES_MAX {
        return Err(invalid(format!("{server} can have at most {EXTRA_ADDRESSES_MAX} extra addresses")));
    }

    let mut addresses = Vec::new();
    for text in texts {
        let at = with_default_port(text, server.port()).ok_or_else(|| {
            invalid(format!(
                "{text:?} is not an address for {server}; write it like 2001:db8::1 or [2001:db8::1]:53"
            ))
        })?;

        let ip = at.ip().to_canonical();
        let is_link_only = match ip {
            IpAddr::V4(ip) => ip.is_broadcast() || ip.is_link_local(),
            IpAddr::V6(ip) => ip.is_unicast_link_local(),
        };
        if is_link_only || ip.is_unspecified() || ip.is_multicast() || at.port() == 0 {
            return Err(invalid(format!(
                "resolvers can't send queries to {at}; name each address on which {server} answers them"
            )));
        }
        addresses.push(SocketAddr::new(ip, at.port()));
    }

    // The order must not change the server's file.
    addresses.sort_unstable();
    addresses.dedup();
    Ok(addresses)
}
