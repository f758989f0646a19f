//! Networks with special treatment by the public services: the section `[access]` of `cluster.toml`.

use ipnet::IpNet;
use registry::repository::public_settings::PublicSettings;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessConfig {
    /// Proxies: each of their connections begins with a PROXY header (version 2) that names the client.
    pub proxies: Vec<IpNet>,
    /// Their connections are closed at once.
    pub refused: Vec<IpNet>,
    /// They may send any number of queries.
    pub unlimited: Vec<IpNet>,
    /// They get all metrics, as loopback does.
    pub metrics: Vec<IpNet>,
}

impl Default for AccessConfig {
    /// By default only this machine has no limits.
    fn default() -> AccessConfig {
        AccessConfig {
            proxies: Vec::new(),
            refused: Vec::new(),
            unlimited: PublicSettings::default().unlimited,
            metrics: Vec::new(),
        }
    }
}
