//! Starts the public services of a node with their addresses and limits.

use crate::{
    certificates::{self, Certificates, ChallengeExchange, Reloader},
    consensus::RaftNode,
    fatal_error::FatalError,
    jobs::{Jobs, zone},
    metrics::NodeMetrics,
};
use command_log::CommandLog;
use config::{ClusterFile, NodeBundle, NodeSection, ServiceLimits, TlsService};
use net::{
    BindError, ClientTimeouts, Listener, ListenerLimits, Metrics, Partitions, PlainTcp, QueryRates, Service,
    Shutdown, http_connection::ConnectionMetrics,
};
use operations::Services;
use registrar_api::RegistrarApi;
use registry::{Backend, reports::Counter, view::ViewCache};
use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::Arc,
    thread::available_parallelism,
    time::Duration,
};
use tokio::{
    net::{TcpListener, UdpSocket},
    signal::unix::Signal,
    task::JoinSet,
};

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

const DEFAULT_TERMS: &str = "The data in this registry is provided for information only. It may not be used to send unsolicited \
    messages, nor for automated processes that query this service in bulk.";

/// What the services share.
pub struct ServerDependencies {
    pub services: Arc<Services>,
    pub metrics: Metrics,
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
    pub node_metrics: NodeMetrics,
    pub job_registry: job::JobRegistry,
    pub hangups: Option<Signal>,
    pub challenges: ChallengeExchange,
    pub cursor_secret: String,
    /// `None` without keys. RDAP then accepts no tokens.
    pub services: Option<&'a Services>,
}

/// Known to all nodes, edges too, and to staff, but not to the public. It encrypts the cursors of RDAP searches, which
/// hold a domain's name and nothing personal.
pub fn cursor_secret(bundle: &NodeBundle) -> String {
    format!("{} {:?}", bundle.manifest.cluster_id, bundle.manifest.operator)
}

/// Tells a cluster's monthly reports which services answer for it here.
pub fn offer_counters(cluster: &RaftNode, NodeSection { addresses, https, .. }: &NodeSection) {
    let has_rdap = addresses.rdap.is_some() || !https.rdap_https.is_empty();
    for (counter, is_offered) in [(Counter::Whois, addresses.whois.is_some()), (Counter::WebWhois, has_rdap)]
    {
        if let Some(counters) = cluster.counters().filter(|_| is_offered) {
            counters.offer(counter);
        }
    }
}

fn panel_context(file: &ClusterFile, node: u64, deps: &ServerDependencies) -> panel::PanelContext {
    let of_demo =
        |key: &str| panel::PanelMemory::with_login_links(key).expecting(crate::demo::expected_findings(file));
    panel::PanelContext {
        node,
        services: deps.services.clone(),
        cache: ViewCache::default(),
        memory: deps.login_key.as_deref().map(of_demo).unwrap_or_default(),
        provider: deps.verification_provider.clone(),
        stripe: deps.stripe.clone(),
        lookup_url: crate::duties::rdap_url(file),
    }
}

fn api_handler(api: &Arc<RegistrarApi>, address: IpAddr) -> panel::server::ApiHandler {
    let connection = api.connect(address);
    Box::new(move |request| Box::pin(connection.clone().handle(request)))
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
        jobs: &Jobs,
        mut deps: ServerDependencies,
        shutdown: &Shutdown,
    ) -> Result<Servers, FatalError> {
        let Jobs { cluster, job_registry: frame, epp_sessions, .. } = jobs;
        let section = &file.nodes[&node];
        offer_counters(cluster, section);

        let queries = QueryDependencies {
            partitions: Partitions::single(cluster.clone()),
            files: std::slice::from_ref(file),
            node,
            metrics: deps.metrics.clone(),
            node_metrics: deps.node_metrics.clone(),
            job_registry: frame.clone(),
            hangups: deps.hangups.take(),
            challenges: deps.challenges.clone(),
            cursor_secret: deps.cursor_secret.clone(),
            services: section.role.holds_keys().then_some(&*deps.services),
        };
        let (Servers(mut open), certificates) = Servers::open_queries(queries, shutdown).await?;
        certificates.report_to(&jobs.readiness, section);

        let addresses = &section.addresses;
        let bind = |service, address| listen(file, node, service, address, deps.metrics.clone());
        let epp_service = Arc::new(epp_context(file, cluster, epp_sessions, &deps));
        if let Some((address, certificate)) = addresses.epp.zip(certificates.get(TlsService::Epp)) {
            let context = epp_service.clone();
            let listener = bind(Service::Epp, address).await?;
            open.spawn(epp::serve(
                listener,
                certificate.epp.clone(),
                shutdown.clone(),
                cluster.clone(),
                context,
            ));
        }

        let dns_context =
            Arc::new(dns::DnsContext::new(deps.services.keys.clone(), &file.repository.name, &deps.metrics));
        if let Some(address) = addresses.dns {
            let listener = bind(Service::Dns, address).await?;
            let datagrams =
                UdpSocket::bind(address).await.map_err(|e| FatalError::bind("dns", address, &e))?;
            open.spawn(dns::serve(
                listener,
                datagrams,
                cluster.clone(),
                dns_context.clone(),
                shutdown.clone(),
            ));
        }
        // Only the leader notifies, so each node that may come to lead must be able to, even if it serves no zones.
        if addresses.dns.is_some() || section.role.holds_keys() {
            let source = addresses.dns.unwrap_or(SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0)));
            let notifier =
                dns::Notifier::bind(jobs.dns_checks.secondaries.clone(), dns_context, source.ip()).await;
            let notifier = notifier.map_err(|e| FatalError::bind("dns", source, &e))?;
            open.spawn(zone::notify::notify(notifier, cluster.clone(), frame.clone(), shutdown.clone()));
        }

        if file.mail.is_some() && section.role.holds_keys() {
            open.spawn(jobs.clone().mail_inboxes(panel_context(file, node, &deps), shutdown.clone()));
        }
        if let Some((address, certificate)) = addresses.panel.zip(certificates.get(TlsService::Panel)) {
            let listener = bind(Service::Panel, address).await?;
            open.spawn(jobs.clone().record_token_use(deps.services.clone(), shutdown.clone()));
            let metrics = deps.metrics.clone();
            let context = panel_context(file, node, &deps);
            let api = RegistrarApi::new(deps.services.clone(), epp_service);
            let connect_api = Arc::new(move |address: IpAddr| api_handler(&api, address));
            open.spawn(panel::serve(
                listener,
                certificate.panel.clone(),
                shutdown.clone(),
                context,
                metrics,
                connect_api,
            ));
        }

        Ok(Servers(open))
    }

    /// Starts WHOIS, DAS and RDAP, and keeps the certificates up to date.
    ///
    /// # Errors
    /// As [`Servers::open`].
    pub async fn open_queries(
        deps: QueryDependencies<'_>,
        shutdown: &Shutdown,
    ) -> Result<(Servers, Certificates), FatalError> {
        let file = &deps.files[0];
        let node = deps.node;
        let partitions = &deps.partitions;
        let mut open = JoinSet::new();
        let addresses = &file.nodes[&node].addresses;
        let bind = |service, address| listen(file, node, service, address, deps.metrics.clone());

        if let Some(address) = addresses.whois {
            let context =
                Arc::new(whois::WhoisContext::new(deps.files.iter().map(whois_terms), deps.metrics.clone()));
            let listener = bind(Service::Whois, address).await?;
            open.spawn(whois::serve(listener, partitions.clone(), context, shutdown.clone()));
        }

        if let Some(address) = addresses.das {
            let listener = bind(Service::Das, address).await?;
            let metrics = deps.metrics.clone();
            let format =
                if file.das_single_digit { das::DasFormat::SingleDigit } else { das::DasFormat::Lines };
            open.spawn(das::serve(listener, partitions.clone(), format, metrics, shutdown.clone()));
        }

        let certificates = Certificates::load(file, node, &deps.node_metrics)?;
        open_rdap(&mut open, &certificates, &deps, shutdown).await?;
        let context = certificates::RenewalContext {
            file,
            node,
            partitions,
            jobs: &deps.job_registry,
            exchange: &deps.challenges,
        };
        certificates.start_renewals(&mut open, &context, shutdown)?;
        if let Some(hangups) = deps.hangups {
            let reload = Reloader { file: file.clone(), node, certificates: certificates.clone() };
            open.spawn(reload.run(hangups, shutdown.clone()));
        }

        Ok((Servers(open), certificates))
    }

    /// Completes when a service has ended, which must not happen before the shutdown. The node would report ready
    /// although nobody listens.
    pub async fn wait_for_failure(&mut self) -> FatalError {
        match self.0.join_next().await {
            Some(Err(error)) => FatalError::with_context("a service of this node panicked; it stops", error),
            Some(Ok(())) => FatalError::new("a service of this node ended by itself; it stops"),
            None => std::future::pending().await,
        }
    }

    /// Waits until every service has finished. The shutdown must have been requested before.
    pub async fn join(mut self) {
        while self.0.join_next().await.is_some() {}
    }
}

/// Checks ports and certificates for [`Servers::open`], so that mistakes are found at once and not only after the node
/// has caught up.
///
/// # Errors
/// A port is in use, or a certificate can't be used.
pub async fn preflight(file: &ClusterFile, node: u64) -> Result<(), FatalError> {
    certificates::preflight(file, node)?;
    // The peers' port is already open.
    let addresses = file.nodes[&node].listeners().filter(|(service, _)| *service != "raft");
    for (service, address) in addresses {
        // Closed again at once. Clients that come too early are refused by the system and try another node.
        let address = file.nodes[&node].listen_address(&address);
        drop(TcpListener::bind(address).await.map_err(|e| FatalError::bind(service, address, &e))?);
    }
    Ok(())
}

/// Binds the port of a service, with the node's limits and the access lists.
async fn listen(
    file: &ClusterFile,
    node: u64,
    service: Service,
    address: SocketAddr,
    metrics: Metrics,
) -> Result<Listener, BindError> {
    let own = service_limits(&file.memory_budget(node).limits, service);
    let listener = Listener::bind(address, service, listener_limits(own), metrics).await?;
    Ok(listener.with_access(Arc::new(access(&file.access)), query_limits(own)))
}

/// Starts RDAP on all its addresses. They share the limits on queries.
async fn open_rdap(
    open: &mut JoinSet<()>,
    certificates: &Certificates,
    deps: &QueryDependencies<'_>,
    shutdown: &Shutdown,
) -> Result<(), FatalError> {
    let file = &deps.files[0];
    let section = &file.nodes[&deps.node];
    let bind = |address| listen(file, deps.node, Service::Rdap, address, deps.metrics.clone());
    let secure = section.https.rdap_https.iter().map(|at| (*at, certificates.get(TlsService::Rdap)));

    let mut rate_limiter = None;
    let mut services = std::collections::BTreeMap::new();
    for (address, certificate) in secure.chain(section.addresses.rdap.map(|at| (at, None))) {
        let base = section.addresses.rdap_url.clone().unwrap_or_else(|| match certificate {
            Some(_) => format!("https://{}/", section.https.rdap_https[0]),
            None => format!("http://{address}/"),
        });
        if !services.contains_key(&base) {
            let each = (0..deps.files.len()).map(|index| rdap_service(index, &base, deps).map(Arc::new));
            services.insert(base.clone(), each.collect::<Result<Vec<_>, _>>()?);
        }

        let listener = bind(address).await?;
        let shared = Arc::clone(rate_limiter.get_or_insert_with(|| listener.rate_limiter()));
        let listener = listener.with_rate_limiter(shared);
        let services = services[&base].clone();
        let partitions = deps.partitions.clone();
        match certificate {
            Some(it) => {
                open.spawn(rdap::serve(listener, it.rdap.clone(), partitions, services, shutdown.clone()))
            }
            None => open.spawn(rdap::serve(listener, PlainTcp, partitions, services, shutdown.clone())),
        };
    }

    for address in &section.https.acme_http {
        let answers = deps.challenges.answers.clone();
        let names = certificates::web_authorities(file, deps.node);
        let metrics = ConnectionMetrics { service: Service::Rdap, metrics: deps.metrics.clone() };
        open.spawn(acme::serve(bind(*address).await?, answers, names.into(), metrics, shutdown.clone()));
    }
    Ok(())
}

/// The settings of one partition.
fn rdap_service(
    index: usize,
    base: &str,
    deps: &QueryDependencies<'_>,
) -> Result<rdap::RdapService, FatalError> {
    let file = &deps.files[index];
    let partitions = deps.partitions.clone();
    let service = rdap::RdapService::new(base, terms_url(file, base), &terms(file), deps.metrics.clone());
    let service = service.map_err(|e| FatalError::with_context(file.path.display(), e))?;

    let disclosure = deps.services.map(|services| rdap::DisclosureKeys {
        keys: services.keys.clone(),
        svtrids: services.svtrids.clone(),
    });

    let count = move |kind, name: Option<&registry::DomainName>| {
        let Some(cluster) = partitions.get(index) else { return };
        let counter = if kind == rdap::QueryKind::Page { Counter::WebWhois } else { Counter::Rdap };
        // a name server can serve domains of any TLD
        let name = name.filter(|_| kind != rdap::QueryKind::NameServer).map(registry::DomainName::as_str);
        cluster.count(&cluster.store().view(), counter, registry::RegistrarId::NONE, name.as_slice());
    };

    Ok(service
        .with_panel_url(file.panel_url())
        .observe_queries(Arc::new(count))
        .with_cursor_secret(&deps.cursor_secret)
        .with_disclosure(disclosure))
}

fn epp_context(
    file: &ClusterFile,
    cluster: &RaftNode,
    sessions: &epp::OpenSessions,
    deps: &ServerDependencies,
) -> epp::EppService {
    let cores = available_parallelism().map_or(1, usize::from);
    let limits = file.memory_budget(cluster.id()).limits.epp;
    let max_age = file.nodes.get(&cluster.id()).and_then(|node| node.local_checks_ms);
    let cluster = cluster.clone();
    epp::EppService {
        name: match file.repository.sandbox {
            true => server_id(&format!("Sandbox: {}", file.name), cluster.id()),
            false => server_id(&file.name, cluster.id()),
        },
        svtrids: deps.services.svtrids.clone(),
        keys: deps.services.keys.clone(),
        passwords: epp::PasswordPool::new(cores.div_ceil(2)),
        login_throttle: epp::EppLoginThrottle::default(),
        failed_logins: epp::FailedLogins::default(),
        authinfo_throttle: epp::AuthInfoThrottle::default(),
        sessions: sessions.clone(),
        frame_budget: epp::FrameBudget::new((limits.frames_mib as usize) << 20),
        scheduler: deps.services.scheduler.clone(),
        clock: Arc::new(move || cluster.now()),
        metrics: deps.metrics.clone(),
        command_log: deps.command_log.clone(),
        cache: ViewCache::default(),
        local_checks: max_age.map(|ms| epp::LocalChecks::new(Duration::from_millis(ms.into()))),
        limits: epp::SessionLimits {
            login: seconds(limits.login_s),
            idle: seconds(limits.service.idle_s),
            transfer: seconds(limits.service.answer_s),
            ..epp::SessionLimits::default()
        },
    }
}

fn access(own: &config::AccessConfig) -> net::AccessList {
    let config::AccessConfig { proxies, refused, unlimited } = own.clone();
    net::AccessList { proxies, refused, unlimited }
}

/// Returns the limits of a public service from the file. Other services have theirs elsewhere.
fn service_limits(all: &config::LimitsConfig, service: Service) -> ServiceLimits {
    match service {
        Service::Whois => all.whois,
        Service::Das => all.das,
        Service::Rdap => all.rdap,
        Service::Dns => DNS_LIMITS,
        Service::Epp | Service::Admin | Service::Status | Service::Peers | Service::Panel => all.epp.service,
    }
}

fn query_limits(own: ServiceLimits) -> QueryRates {
    QueryRates { per_source: own.queries_per_minute, per_network: own.queries_per_minute_of_network }
}

fn listener_limits(own: ServiceLimits) -> ListenerLimits {
    ListenerLimits {
        connections: own.connections as usize,
        connections_per_source: own.connections_per_source as usize,
        handshake: HANDSHAKE_TIMEOUT,
        drain: DRAIN_TIMEOUT,
        timeout: ClientTimeouts { idle: seconds(own.idle_s), write: seconds(own.answer_s) },
    }
}

fn seconds(number: u32) -> Duration {
    Duration::from_secs(number.into())
}

/// Returns the operator's terms, or default ones. A sandbox first says that it is one.
fn terms(file: &ClusterFile) -> String {
    let notice =
        if file.repository.sandbox { "This is a sandbox. Its registrations are not real.\n" } else { "" };
    format!("{notice}{}", file.terms.text.as_deref().unwrap_or(DEFAULT_TERMS))
}

/// Returns the terms for WHOIS responses, with a separate line for the link to the full terms.
fn whois_terms(file: &ClusterFile) -> String {
    let page = file.terms.url.as_ref().map(|url| format!("\nTerms of use: {url}"));
    format!("{}{}", terms(file).trim_end(), page.unwrap_or_default())
}

/// Returns the address of the terms of service: the operator's page, or the help of this RDAP server.
fn terms_url(file: &ClusterFile, base_url: &str) -> String {
    file.terms.url.clone().unwrap_or_else(|| format!("{base_url}help"))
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
    fn prefers_configured_terms() {
        let node = "[node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:1\"\nadmin = \"127.0.0.1:2\"\n\
            rdap = \"127.0.0.1:3\"\n";
        let file = |more: &str| {
            let head = "[cluster]\nname = \"a\"\ndata_dir = \".\"\n[repository]\nname = \"main\"\n\
                roid_suffix = \"X\"\n";
            ClusterFile::parse("cluster.toml".as_ref(), &format!("{head}{more}{node}")).unwrap()
        };
        let url = |file: &ClusterFile| terms_url(file, "http://127.0.0.1:3/");
        let plain = file("");
        assert_eq!((&*terms(&plain), &*whois_terms(&plain)), (DEFAULT_TERMS, DEFAULT_TERMS));
        assert_eq!(url(&plain), "http://127.0.0.1:3/help");
        let own = file(
            "terms = \"\"\"\nOurs.\nAll ours.\n\"\"\"\nterms_url = \"https://registry.example/terms\"\n",
        );
        assert_eq!(whois_terms(&own), "Ours.\nAll ours.\nTerms of use: https://registry.example/terms");
        assert_eq!((&*terms(&own), &*url(&own)), ("Ours.\nAll ours.\n", "https://registry.example/terms"));
    }

    #[tokio::test]
    async fn reports_service_exit_and_runs_without_services() {
        let wait_for_end = async |open: &mut Servers| {
            tokio::time::timeout(Duration::from_millis(50), open.wait_for_failure()).await
        };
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
    fn server_id_fits_schema() {
        assert_eq!(server_id("dev", 1), "dev node 1");
        assert!(server_id(&"n".repeat(64), u64::MAX).chars().count() <= 64);
    }
}
