//! Sends requests to the peers' port of a test's own nodes, with the certificate of one of them.

use config::{NodeBundle, pki::tls};
use raft::{
    NodeInfo,
    network::{Network, TrafficClass},
    transport::{PeerCertificateStatus, TlsNetwork},
};
use std::{io, net::SocketAddr, sync::Arc, time::Duration};
use tokio::runtime::{Builder, Runtime};

const TIMEOUT: Duration = Duration::from_secs(5);

pub struct PeerClient {
    runtime: Runtime,
    net: TlsNetwork,
}

impl PeerClient {
    pub fn new(bundle: NodeBundle) -> PeerClient {
        let towards = Arc::new(move |to| {
            let towards = tls::client_config(&bundle, to).map_err(io::Error::other)?;
            Ok((towards.config, towards.name))
        });
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build().expect("a runtime");
        PeerClient { runtime, net: TlsNetwork::new(towards, Arc::new(|_, _| PeerCertificateStatus::Good)) }
    }

    /// The response of the node at `at`, which may be a refusal. `None` if there is none.
    pub fn call(&self, node: u64, at: SocketAddr, class: TrafficClass, request: Vec<u8>) -> Option<Vec<u8>> {
        let there = NodeInfo { raft: at.to_string(), ..NodeInfo::default() };
        self.runtime.block_on(self.net.call(node, &there, class, request, TIMEOUT)).ok()
    }
}

/// Whether a response has a value, and no refusal. The byte after the version says that.
pub fn is_value(response: &[u8]) -> bool {
    response.get(1) == Some(&0)
}
