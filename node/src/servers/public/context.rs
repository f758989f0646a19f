//! What the public services are opened with.

use super::listener;
use crate::{
    certificates::{Certificates, ChallengeExchange},
    consensus::RaftNode,
    jobs::Jobs,
    metrics::NodeMetrics,
};
use command_log::CommandLog;
use config::{ClusterFile, NodeSection};
use net::{BindError, Listener, Metrics, Partitions, QueryLimiters, Service, Shutdown};
use operations::shared_services::Services;
use std::{net::SocketAddr, sync::Arc};
use tokio::signal::unix::Signal;

/// What the services share.
pub struct ServerDependencies {
    pub services: Arc<Services>,
    pub metrics: Metrics,
    pub limiters: QueryLimiters,
    pub node_metrics: NodeMetrics,
    /// The signals that reload the certificate, if they are handled.
    pub hangups: Option<Signal>,
    pub challenges: ChallengeExchange,
    pub cursor_secret: String,
    pub command_log: Option<CommandLog>,
    /// The external provider that verifies registrants.
    pub verification_provider: Option<mail::VerificationProvider>,
    pub stripe: Option<Arc<stripe::Stripe>>,
    /// Opens the control panel's login links. Only `dev` has one.
    pub login_key: Option<String>,
}

/// What WHOIS, DAS and RDAP need.
pub struct QueryDependencies<'a> {
    pub partitions: Partitions<RaftNode>,
    /// The file of each partition. The first also has the addresses, limits and certificates.
    pub files: &'a [ClusterFile],
    /// This node's number in the first file.
    pub node: u64,
    pub metrics: Metrics,
    pub limiters: QueryLimiters,
    pub node_metrics: NodeMetrics,
    pub job_registry: job::JobRegistry,
    pub hangups: Option<Signal>,
    pub challenges: ChallengeExchange,
    pub cursor_secret: String,
    /// `None` without keys. RDAP then accepts no tokens.
    pub services: Option<&'a Services>,
}

impl<'a> QueryDependencies<'a> {
    pub(super) fn first_file(&self) -> &'a ClusterFile {
        &self.files[0]
    }

    pub(super) fn section(&self) -> &'a NodeSection {
        &self.first_file().nodes[&self.node]
    }

    pub(super) async fn listen(&self, service: Service, address: SocketAddr) -> Result<Listener, BindError> {
        let listener =
            listener::bind(self.first_file(), self.node, service, address, self.metrics.clone()).await?;
        Ok(match self.limiters.of(service) {
            Some(limiter) => listener.with_rate_limiter(limiter.clone()),
            None => listener,
        })
    }
}

/// What EPP, the control panel and zone transfers need. Unlike the queries, they serve only one cluster.
pub(super) struct ServerContext<'a> {
    pub file: &'a ClusterFile,
    pub node: u64,
    pub jobs: &'a Jobs,
    pub deps: &'a ServerDependencies,
    pub certificates: &'a Certificates,
    pub shutdown: &'a Shutdown,
}

impl<'a> ServerContext<'a> {
    pub fn section(&self) -> &'a NodeSection {
        &self.file.nodes[&self.node]
    }

    pub async fn listen(&self, service: Service, address: SocketAddr) -> Result<Listener, BindError> {
        listener::bind(self.file, self.node, service, address, self.deps.metrics.clone()).await
    }
}
