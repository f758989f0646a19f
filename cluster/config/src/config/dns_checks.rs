//! How signed zones and delegations are checked: the section `[dns_checks]` of `cluster.toml`.

use ipnet::IpNet;
use std::net::SocketAddr;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DnsChecksConfig {
    /// A validating resolver. Without one, only the providers' servers are asked.
    pub resolver: Option<SocketAddr>,
    /// Networks that are not global, in which name servers may be asked anyway.
    pub allow_networks: Vec<IpNet>,
    /// The port of name servers that are known only by name.
    pub port: u32,
    /// Seconds between two checks of the signed zones.
    pub watch_every_s: u32,
    /// Signatures that expire within this many seconds raise an alert.
    pub expiry_warning_s: u32,
    /// Seconds from the start of one scan of all domains to the next.
    pub scan_every_s: u32,
    /// Domains a second.
    pub scan_rate: u32,
}

impl Default for DnsChecksConfig {
    fn default() -> DnsChecksConfig {
        DnsChecksConfig {
            resolver: None,
            allow_networks: Vec::new(),
            port: 53,
            watch_every_s: 60,
            expiry_warning_s: 5 * 86_400,
            scan_every_s: 86_400,
            scan_rate: 200,
        }
    }
}
