//! Networks that a listener treats differently.

use ipnet::IpNet;
use std::net::IpAddr;

/// The section `[access]` of `cluster.toml`.
#[derive(Clone, Debug, Default)]
pub struct AccessList {
    /// Proxies: each of their connections begins with a PROXY header that names the client.
    pub proxies: Vec<IpNet>,
    /// Their connections are closed at once.
    pub refused: Vec<IpNet>,
}

impl AccessList {
    pub(crate) fn is_proxy(&self, address: IpAddr) -> bool {
        contains(&self.proxies, address)
    }

    pub(crate) fn is_refused(&self, address: IpAddr) -> bool {
        contains(&self.refused, address)
    }
}

/// Also handles IPv4 addresses in IPv6 form (`::ffff:192.0.2.1`).
fn contains(networks: &[IpNet], address: IpAddr) -> bool {
    let address = address.to_canonical();
    networks.iter().any(|network| network.contains(&address))
}
