//! Binds the port of a public service, with the node's limits and access lists.

use config::{AccessConfig, ClusterFile, LimitsConfig, ServiceLimits};
use net::{AccessList, BindError, ClientTimeouts, Listener, ListenerLimits, Metrics, Service};
use std::{net::SocketAddr, sync::Arc, time::Duration};

/// Time from accept to the end of the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// When the node stops: time for connections to finish their current command.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Low limits, because only a few name servers ask for zones.
const DNS_LIMITS: ServiceLimits = ServiceLimits {
    connections: 200,
    connections_per_source: 100,
    idle_s: 30,
    answer_s: 30,
    queries_per_minute: 0,
    queries_per_minute_of_network: 0,
};

pub async fn bind(
    file: &ClusterFile,
    node: u64,
    service: Service,
    address: SocketAddr,
    metrics: Metrics,
) -> Result<Listener, BindError> {
    let limits = service_limits(&file.memory_budget(node).limits, service);
    let listener = Listener::bind(address, service, listener_limits(limits), metrics).await?;
    Ok(listener.with_access(Arc::new(access_list(&file.access))))
}

fn service_limits(all: &LimitsConfig, service: Service) -> ServiceLimits {
    match service {
        Service::Whois => all.whois,
        Service::Das => all.das,
        Service::Rdap => all.rdap,
        Service::Dns => DNS_LIMITS,
        Service::Epp | Service::Panel => all.epp.service,
        // These are not opened here, and have their limits elsewhere.
        Service::Admin | Service::Status | Service::Peers => all.epp.service,
    }
}

fn listener_limits(limits: ServiceLimits) -> ListenerLimits {
    ListenerLimits {
        connections: limits.connections as usize,
        connections_per_source: limits.connections_per_source as usize,
        handshake: HANDSHAKE_TIMEOUT,
        drain: DRAIN_TIMEOUT,
        timeout: ClientTimeouts { idle: seconds(limits.idle_s), write: seconds(limits.answer_s) },
    }
}

fn access_list(config: &AccessConfig) -> AccessList {
    AccessList { proxies: config.proxies.clone(), refused: config.refused.clone() }
}

pub fn seconds(number: u32) -> Duration {
    Duration::from_secs(number.into())
}
