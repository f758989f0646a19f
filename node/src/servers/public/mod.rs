//! Opens the services that clients use: EPP, the control panel, zone transfers, WHOIS, DAS and RDAP. It gives each
//! server its address, certificate and limits, and knows nothing of its protocol.

mod context;
mod dns;
mod epp;
mod limit_follower;
mod listener;
mod panel;
mod queries;
mod settings_follower;
mod terms;

pub use context::{QueryDependencies, ServerDependencies};

use crate::{
    certificates::{self, Certificates, Reloader, RenewalContext},
    consensus::RaftNode,
    fatal_error::FatalError,
    jobs::Jobs,
};
use config::{ClusterFile, NodeBundle, NodeSection};
use context::ServerContext;
use limit_follower::LimitFollower;
use net::{Partitions, Shutdown};
use registry::{Backend, reports::Counter};
use settings_follower::SettingsFollower;
use std::{future::pending, slice, sync::Arc};
use tokio::{net::TcpListener, task::JoinSet};

/// The open services. Each runs until the shutdown is requested.
pub struct Servers {
    tasks: JoinSet<()>,
}

/// The open WHOIS, DAS and RDAP, and the certificates of all services.
pub struct QueryServers {
    pub servers: Servers,
    pub certificates: Certificates,
}

impl Servers {
    /// [`Servers::open_queries`] for a node of one cluster. It comes first, because the other services need its
    /// certificates.
    ///
    /// # Errors
    /// A port is in use, or a certificate can't be used.
    pub async fn open_own_queries(
        file: &ClusterFile,
        node: u64,
        jobs: &Jobs,
        deps: &mut ServerDependencies,
        shutdown: &Shutdown,
    ) -> Result<QueryServers, FatalError> {
        let section = &file.nodes[&node];
        offer_counters(&jobs.cluster, section);

        let query_deps = QueryDependencies {
            partitions: Partitions::single(jobs.cluster.clone()),
            files: slice::from_ref(file),
            node,
            metrics: deps.metrics.clone(),
            limiters: deps.limiters.clone(),
            node_metrics: deps.node_metrics.clone(),
            job_registry: jobs.job_registry.clone(),
            hangups: deps.hangups.take(),
            challenges: deps.challenges.clone(),
            cursor_secret: deps.cursor_secret.clone(),
            services: if section.role.holds_keys() { Some(&*deps.services) } else { None },
        };
        let opened = Servers::open_queries(query_deps, shutdown).await?;
        opened.certificates.report_to(&jobs.readiness, section);
        Ok(opened)
    }

    /// Adds EPP, zone transfers and the control panel, as far as the section of a voter or standby has addresses for
    /// them.
    ///
    /// # Errors
    /// A port is in use.
    pub async fn open_others(
        &mut self,
        file: &ClusterFile,
        node: u64,
        jobs: &Jobs,
        deps: &ServerDependencies,
        certificates: &Certificates,
        shutdown: &Shutdown,
    ) -> Result<(), FatalError> {
        let tasks = &mut self.tasks;
        let context = ServerContext { file, node, jobs, deps, certificates, shutdown };

        // The registrar API, on the panel's port, works with the same service as EPP, even if that has no port.
        let epp_service = Arc::new(epp::service(&context));
        epp::open(tasks, &context, &epp_service).await?;
        dns::open(tasks, &context).await?;
        panel::start_inbox_mail(tasks, &context);
        panel::open(tasks, &context, epp_service).await
    }

    /// Starts WHOIS, DAS and RDAP, and keeps the certificates up to date.
    ///
    /// # Errors
    /// As [`Servers::open_own_queries`].
    pub async fn open_queries(
        deps: QueryDependencies<'_>,
        shutdown: &Shutdown,
    ) -> Result<QueryServers, FatalError> {
        let file = deps.first_file();
        let node = deps.node;
        let mut tasks = JoinSet::new();

        tasks.spawn(LimitFollower::new(&deps).run(shutdown.clone()));
        let mut follower = SettingsFollower::new(&deps);
        queries::open_whois(&mut tasks, &deps, &mut follower, shutdown).await?;
        queries::open_das(&mut tasks, &deps, &follower, shutdown).await?;

        let certificates = Certificates::load(file, node, &deps.node_metrics)?;
        queries::open_rdap(&mut tasks, &deps, &mut follower, &certificates, shutdown).await?;
        tasks.spawn(follower.run(shutdown.clone()));

        // The ACME server checks an order on these ports, so they are open before a renewal begins.
        queries::open_acme_challenges(&mut tasks, &deps, shutdown).await?;
        let renewal = RenewalContext {
            file,
            node,
            partitions: &deps.partitions,
            jobs: &deps.job_registry,
            exchange: &deps.challenges,
        };
        certificates.start_renewals(&mut tasks, &renewal, shutdown)?;

        if let Some(hangups) = deps.hangups {
            let reloader = Reloader { file: file.clone(), node, certificates: certificates.clone() };
            tasks.spawn(reloader.run(hangups, shutdown.clone()));
        }

        Ok(QueryServers { servers: Servers { tasks }, certificates })
    }

    /// Completes when a service has ended, which must not happen before the shutdown. The node would report ready
    /// although nobody listens.
    pub async fn wait_for_failure(&mut self) -> FatalError {
        match self.tasks.join_next().await {
            Some(Err(error)) => FatalError::with_context("a service of this node panicked; it stops", error),
            Some(Ok(())) => FatalError::new("a service of this node ended by itself; it stops"),
            // A node may have no public service at all.
            None => pending().await,
        }
    }

    /// Waits until every service has finished. The shutdown must have been requested before.
    pub async fn join(mut self) {
        // Unlike `join_all`, this doesn't pass on a service's panic, which would cut the stop short.
        while !self.tasks.is_empty() {
            self.tasks.join_next().await;
        }
    }
}

/// Checks ports and certificates for [`Servers`], so that mistakes are found at once and not only after the node
/// has caught up.
///
/// # Errors
/// A port is in use, or a certificate can't be used.
pub async fn preflight(file: &ClusterFile, node: u64) -> Result<(), FatalError> {
    certificates::preflight(file, node)?;

    let section = &file.nodes[&node];
    for (service, address) in section.listeners() {
        // The peers' port is already open.
        if service == "raft" {
            continue;
        }

        let address = section.listen_address(&address);
        let listener =
            TcpListener::bind(address).await.map_err(|error| FatalError::bind(service, address, &error))?;
        // While the port is closed, the system refuses clients that come too early, and they try another node.
        drop(listener);
    }
    Ok(())
}

/// Known to all nodes, edges too, and to staff, but not to the public. It encrypts the cursors of RDAP searches, which
/// hold a domain's name and nothing personal.
pub fn cursor_secret(bundle: &NodeBundle) -> String {
    format!("{} {:?}", bundle.manifest.cluster_id, bundle.manifest.operator)
}

/// Tells a cluster's monthly reports which services answer for it here.
pub fn offer_counters(cluster: &RaftNode, section: &NodeSection) {
    let Some(counters) = cluster.counters() else { return };

    if section.addresses.whois.is_some() {
        counters.offer(Counter::Whois);
    }
    // The reports count RDAP's pages for browsers as web WHOIS.
    if section.addresses.rdap.is_some() || !section.https.rdap_https.is_empty() {
        counters.offer(Counter::WebWhois);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[tokio::test]
    async fn reports_service_exit_and_runs_without_services() {
        let wait_for_end = async |open: &mut Servers| {
            tokio::time::timeout(Duration::from_millis(50), open.wait_for_failure()).await
        };
        let mut open = Servers { tasks: JoinSet::new() };
        assert!(wait_for_end(&mut open).await.is_err());
        open.tasks.spawn(std::future::pending());
        assert!(wait_for_end(&mut open).await.is_err());
        open.tasks.spawn(async { panic!("as a test") });
        assert!(wait_for_end(&mut open).await.unwrap().to_string().contains("panicked"));
        open.tasks.spawn(async {});
        assert!(wait_for_end(&mut open).await.unwrap().to_string().contains("by itself"));
    }
}
