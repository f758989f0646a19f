//! Starts the public services of a node with their addresses and limits.

use crate::{
    consensus::Peers,
    desk::Desk,
    failure::Failure,
    jobs::Jobs,
    metrics::NodeMetrics,
    reload::{Certificate, Reload},
    zones,
};
use cluster::{Addresses, ClusterFile, ServiceLimits};
use net::{BindError, Limits, Listener, Metrics, Patience, Plain, Queries, Service, Shutdown, tls::Identity};
use registry::{Backend, SvTrids, seal::Keys, view::Kept};
use std::{sync::Arc, thread::available_parallelism, time::Duration};
use tokio::{
    net::{TcpListener, UdpSocket},
    signal::unix::Signal,
    task::JoinSet,
};

/// Time from accept to the end of the TLS handshake.
const HANDSHAKE: Duration = Duration::from_secs(10);
/// When the node stops: time for connections to finish their current command.
const DRAIN: Duration = Duration::from_secs(5);

/// Low limits, because only a few name servers ask for zones.
const TRANSFERS: ServiceLimits = ServiceLimits {
    connections: 200,
    connections_per_source: 100,
    idle_s: 30,
    answer_s: 30,
    queries_per_minute: 0,
    queries_per_minute_of_network: 0,
};

const TERMS: &str = "The data in this registry is provided for information only. It may not be used to send unsolicited \
    messages, nor for automated processes that query this service in bulk.";

/// What the services share.
pub struct Parts {
    pub keys: Arc<Keys>,
    pub trids: Arc<SvTrids>,
    pub metrics: Metrics,
    pub node_metrics: NodeMetrics,
    /// The signals that reload the certificate, if they are handled.
    pub hangups: Option<Signal>,
    /// The state of the providers' name servers.
    pub watch: Arc<dns::Watch>,
    /// For the control panel.
    pub desk: Desk,
    /// The outside service that verifies holders.
    pub service: Option<mail::Service>,
}

pub struct Servers(JoinSet<()>);

impl Servers {
    /// Starts every service that has an address in the node's section.
    ///
    /// # Errors
    /// A port is in use, or a certificate can't be used.
    pub async fn open(
        file: &ClusterFile,
        node: u64,
        Jobs { cluster, frame, .. }: &Jobs,
        parts: Parts,
        shutdown: &Shutdown,
    ) -> Result<Servers, Failure> {
        let addresses = &file.nodes[&node].addresses;
        let mut open = JoinSet::new();
        let access = Arc::new(access(&file.access));
        let bind = async |service, address| {
            let (own, metrics) = (of_service(&file.limits, service), parts.metrics.clone());
            let listener = Listener::bind(address, service, limits(own), metrics).await?;
            Ok::<_, BindError>(listener.guarded(Arc::clone(&access), queries(own)))
        };
        if let Some(address) = addresses.whois {
            let site = Arc::new(whois::Site::new(whois_terms(file), parts.metrics.clone()));
            open.spawn(whois::serve(
                bind(Service::Whois, address).await?,
                cluster.clone(),
                site,
                shutdown.clone(),
            ));
        }
        if let Some(address) = addresses.das {
            let (listener, metrics) = (bind(Service::Das, address).await?, parts.metrics.clone());
            let format = if file.das_single_digit { das::Format::SingleDigit } else { das::Format::Lines };
            open.spawn(das::serve(listener, cluster.clone(), format, metrics, shutdown.clone()));
        }
        if let Some(address) = addresses.rdap {
            let base = addresses.rdap_url.clone().unwrap_or_else(|| format!("http://{address}/"));
            let site = rdap::Site::new(base, terms_url(file, addresses), terms(file), parts.metrics.clone());
            let site = Arc::new(site.map_err(|e| Failure::at(file.path.display(), e))?);
            let listener = bind(Service::Rdap, address).await?;
            open.spawn(rdap::serve(listener, Plain, cluster.clone(), site, shutdown.clone()));
        }
        let mut certificate = None;
        if let Some((address, files)) = addresses.epp.zip(file.epp_identity(node)) {
            let site = Arc::new(epp_site(file, cluster, &parts));
            let Certificate { tls, .. } =
                certificate.insert(Certificate::load(files, parts.node_metrics.clone())?);
            let listener = bind(Service::Epp, address).await?;
            open.spawn(epp::serve(listener, tls.clone(), shutdown.clone(), cluster.clone(), site));
        }
        if let Some(address) = addresses.dns {
            let listener = bind(Service::Dns, address).await?;
            let datagrams = UdpSocket::bind(address).await.map_err(|e| Failure::port("dns", address, &e))?;
            let site = Arc::new(dns::Site::new(parts.keys.clone(), &file.repository.name, &parts.metrics));
            let notifier = dns::Notifier::bind(parts.watch.clone(), site.clone(), address.ip()).await;
            let notifier = notifier.map_err(|e| Failure::port("dns", address, &e))?;
            open.spawn(zones::notify(notifier, cluster.clone(), frame.clone(), shutdown.clone()));
            open.spawn(dns::serve((listener, datagrams), cluster.clone(), site, shutdown.clone()));
        }
        if let Some((address, certificate)) = addresses.panel.zip(certificate.as_ref()) {
            let (listener, metrics) = (bind(Service::Panel, address).await?, parts.metrics.clone());
            let site = panel::Site {
                node,
                state: Box::new(cluster.clone()),
                cluster: Box::new(parts.desk),
                keys: parts.keys.clone(),
                svtrids: parts.trids.clone(),
                kept: Kept::default(),
                memory: panel::Memory::default(),
                service: parts.service,
            };
            open.spawn(panel::serve(listener, certificate.web.clone(), shutdown.clone(), site, metrics));
        }
        if let Some(hangups) = parts.hangups {
            let reload = Reload { file: file.clone(), node, certificate };
            open.spawn(reload.run(hangups, shutdown.clone()));
        }
        Ok(Servers(open))
    }

    /// Completes when a service has ended, which must not happen before the shutdown. The node would report ready
    /// although nobody listens.
    pub async fn ended(&mut self) -> Failure {
        match self.0.join_next().await {
            Some(Err(error)) => Failure::at("a service of this node panicked; it stops", error),
            Some(Ok(())) => Failure::new("a service of this node ended by itself; it stops"),
            None => std::future::pending().await,
        }
    }

    /// Waits until every service has finished. The shutdown must have been requested before.
    pub async fn closed(mut self) {
        while self.0.join_next().await.is_some() {}
    }
}

/// Checks ports and certificates for [`Servers::open`], so that mistakes are found at once and not only after the node
/// has caught up.
///
/// # Errors
/// A port is in use, or a certificate can't be used.
pub async fn rehearse(file: &ClusterFile, node: u64) -> Result<(), Failure> {
    if let Some((chain, key)) = file.epp_identity(node) {
        Identity::load(&chain, &key)?.server_config()?;
    }
    // The peers' port is already open.
    let addresses = file.nodes[&node].addresses.named().filter(|(service, _)| *service != "raft");
    for (service, address) in addresses {
        // Closed again at once. Clients that come too early are refused by the system and try another node.
        let address = address.listener();
        drop(TcpListener::bind(address).await.map_err(|e| Failure::port(service, address, &e))?);
    }
    Ok(())
}

fn epp_site(file: &ClusterFile, cluster: &Peers, parts: &Parts) -> epp::Site {
    let cores = available_parallelism().map_or(1, usize::from);
    let (limits, cluster) = (file.limits.epp, cluster.clone());
    epp::Site {
        name: server_id(&file.name, cluster.id()),
        svtrids: parts.trids.clone(),
        keys: parts.keys.clone(),
        passwords: epp::Passwords::new(cores.div_ceil(2)),
        attempts: epp::Attempts::default(),
        failures: epp::Failures::default(),
        guesses: epp::Guesses::default(),
        sessions: epp::Sessions::default(),
        frames: epp::Budget::new((limits.frames_mib as usize) << 20),
        turns: net::Turns::new(cores),
        clock: Arc::new(move || cluster.now()),
        metrics: parts.metrics.clone(),
        activity: parts.desk.activity.clone(),
        kept: Kept::default(),
        limits: epp::SessionLimits {
            login: seconds(limits.login_s),
            idle: seconds(limits.service.idle_s),
            transfer: seconds(limits.service.answer_s),
            ..epp::SessionLimits::default()
        },
    }
}

fn access(own: &cluster::Access) -> net::Access {
    let cluster::Access { proxies, refused, unlimited } = own.clone();
    net::Access { proxies, refused, unlimited }
}

/// Returns the limits of a public service from the file. Other services have theirs elsewhere.
fn of_service(all: &cluster::Limits, service: Service) -> ServiceLimits {
    match service {
        Service::Whois => all.whois,
        Service::Das => all.das,
        Service::Rdap => all.rdap,
        Service::Dns => TRANSFERS,
        Service::Epp | Service::Admin | Service::Status | Service::Peers | Service::Panel => all.epp.service,
    }
}

fn queries(own: ServiceLimits) -> Queries {
    Queries { per_source: own.queries_per_minute, per_network: own.queries_per_minute_of_network }
}

fn limits(own: ServiceLimits) -> Limits {
    Limits {
        connections: own.connections as usize,
        connections_per_source: own.connections_per_source as usize,
        handshake: HANDSHAKE,
        drain: DRAIN,
        patience: Patience { idle: seconds(own.idle_s), answer: seconds(own.answer_s) },
    }
}

fn seconds(number: u32) -> Duration {
    Duration::from_secs(number.into())
}

/// Returns the operator's terms, or default ones.
fn terms(file: &ClusterFile) -> &str {
    file.terms.text.as_deref().unwrap_or(TERMS)
}

/// Returns the terms for WHOIS answers, with a separate line for the link to the full terms.
fn whois_terms(file: &ClusterFile) -> String {
    let page = file.terms.url.as_ref().map(|url| format!("\nTerms of use: {url}"));
    format!("{}{}", terms(file).trim_end(), page.unwrap_or_default())
}

/// Returns the address of the terms of service: the operator's page, or the help of this RDAP server.
fn terms_url(file: &ClusterFile, addresses: &Addresses) -> String {
    let help = || {
        let base = addresses.rdap_url.clone();
        base.or_else(|| addresses.rdap.map(|a| format!("http://{a}/")))
            .map_or_else(String::new, |b| format!("{b}help"))
    };
    file.terms.url.clone().unwrap_or_else(help)
}

/// Returns the `svID` of the greeting: at most 64 characters, however long the cluster's name is.
fn server_id(cluster: &str, node: u64) -> String {
    let name: String = cluster.chars().take(38).collect();
    format!("{name} node {node}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_terms_are_the_operators_where_there_are_any() {
        let node = "[node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:1\"\nadmin = \"127.0.0.1:2\"\n\
            rdap = \"127.0.0.1:3\"\n";
        let file = |more: &str| {
            let head = "[cluster]\nname = \"a\"\ndata_dir = \".\"\n[repository]\nname = \"main\"\n\
                roid_suffix = \"X\"\n";
            ClusterFile::parse("cluster.toml".as_ref(), &format!("{head}{more}{node}")).unwrap()
        };
        let url = |file: &ClusterFile| terms_url(file, &file.nodes[&1].addresses);
        let plain = file("");
        assert_eq!((terms(&plain), &*whois_terms(&plain)), (TERMS, TERMS));
        assert_eq!(url(&plain), "http://127.0.0.1:3/help");
        let own = file(
            "terms = \"\"\"\nOurs.\nAll ours.\n\"\"\"\nterms_url = \"https://registry.example/terms\"\n",
        );
        assert_eq!(whois_terms(&own), "Ours.\nAll ours.\nTerms of use: https://registry.example/terms");
        assert_eq!((terms(&own), &*url(&own)), ("Ours.\nAll ours.\n", "https://registry.example/terms"));
    }

    #[tokio::test]
    async fn a_service_that_ends_is_told_and_a_node_without_any_goes_on() {
        let wait_for_end =
            async |open: &mut Servers| tokio::time::timeout(Duration::from_millis(50), open.ended()).await;
        let mut open = Servers(JoinSet::new());
        assert!(wait_for_end(&mut open).await.is_err());
        open.0.spawn(std::future::pending());
        assert!(wait_for_end(&mut open).await.is_err());
        open.0.spawn(async { panic!("as a test") });
        assert!(wait_for_end(&mut open).await.unwrap().to_string().contains("panicked"));
        open.0.spawn(async {});
        assert!(wait_for_end(&mut open).await.unwrap().to_string().contains("by itself"));
    }

    #[test]
    fn a_server_id_fits_the_schema() {
        assert_eq!(server_id("dev", 1), "dev node 1");
        assert!(server_id(&"n".repeat(64), u64::MAX).chars().count() <= 64);
    }
}
