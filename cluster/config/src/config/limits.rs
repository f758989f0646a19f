//! Limits and timeouts of a node: the section `[limits]` of `cluster.toml`. They apply to every node.

use registry::repository::public_settings::{PublicSettings, QueryRate};

/// The limits of a node. The file may override [`LimitsConfig::default`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LimitsConfig {
    /// Writes from registrars that a node has accepted and that are not finished. Further writes wait up to 5 s.
    pub writes: u32,
    /// Proposals from all nodes that the leader may have in progress.
    pub proposals: u32,
    pub epp: EppLimits,
    pub whois: ServiceLimits,
    pub das: ServiceLimits,
    pub rdap: ServiceLimits,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceLimits {
    pub connections: u32,
    /// Open connections from one IPv4 address or IPv6 /64. At most `connections`.
    pub connections_per_source: u32,
    /// How long a client may be silent while the server waits for it.
    pub idle_s: u32,
    /// How long a client may take to read a response.
    pub answer_s: u32,
    /// Queries per minute from one IPv4 address or IPv6 /64. 0 means no limit. EPP has none, because registrars are
    /// scheduled fairly.
    pub queries_per_minute: u32,
    /// The same from one IPv4 /24 or IPv6 /56.
    pub queries_per_minute_of_network: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EppLimits {
    /// `idle_s` applies after the login. `answer_s` is the time for one frame in either direction.
    pub service: ServiceLimits,
    /// How long a client may be silent before its login.
    pub login_s: u32,
    /// Memory of all sessions for frames larger than 16 KiB, in MiB.
    pub frames_mib: u32,
}

impl Default for LimitsConfig {
    fn default() -> LimitsConfig {
        let settings = PublicSettings::default();
        let public = |connections_per_source, idle_s, rate: QueryRate| ServiceLimits {
            connections: 2000,
            connections_per_source,
            idle_s,
            answer_s: 30,
            queries_per_minute: rate.per_source,
            queries_per_minute_of_network: rate.per_network,
        };
        LimitsConfig {
            writes: 512,
            proposals: 2048,
            epp: EppLimits {
                // High enough that a registrar behind one address gets result 2502 instead of a closed connection.
                service: ServiceLimits {
                    connections: 5000,
                    connections_per_source: 1000,
                    idle_s: 600,
                    answer_s: 30,
                    queries_per_minute: 0,
                    queries_per_minute_of_network: 0,
                },
                login_s: 60,
                frames_mib: 64,
            },
            whois: public(100, 10, settings.whois),
            das: public(100, 30, settings.das),
            // A TLS proxy in front counts as one source.
            rdap: public(1000, 15, settings.rdap),
        }
    }
}

impl LimitsConfig {
    /// Most connections of all services together.
    pub fn connections(&self) -> u64 {
        let services = [self.epp.service, self.whois, self.das, self.rdap];
        services.iter().map(|service| u64::from(service.connections)).sum()
    }
}
