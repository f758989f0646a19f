//! Opens the services that answer anybody: WHOIS, DAS, RDAP, and ACME's challenges. Each function does nothing if the
//! node has no address for its service.

use super::{
    context::QueryDependencies,
    settings_follower::SettingsFollower,
    terms::{terms, terms_url, whois_terms},
};
use crate::{
    certificates::{self, Certificates, ServerCertificate},
    consensus::RaftNode,
    fatal_error::{FatalError, NodeResult},
};
use config::{NodeSection, TlsService};
use net::{Partitions, PlainTcp, Service, Shutdown, http_connection::ConnectionMetrics};
use rdap::{DisclosureKeys, QueryKind, QueryObserver, RdapService};
use registry::{Backend, DomainName, RegistrarId, reports::Counter};
use std::{collections::BTreeMap, net::SocketAddr, sync::Arc};
use tokio::task::JoinSet;
use whois::WhoisContext;

pub async fn open_whois(
    tasks: &mut JoinSet<()>,
    deps: &QueryDependencies<'_>,
    follower: &mut SettingsFollower,
    shutdown: &Shutdown,
) -> NodeResult {
    let Some(address) = deps.section().addresses.whois else { return Ok(()) };

    let terms_by_partition = follower.partitions.iter().map(|it| whois_terms(&it.settings, &it.file));
    let context = Arc::new(WhoisContext::new(terms_by_partition, deps.metrics.clone()));
    follower.whois = Some(context.clone());

    let listener = deps.listen(Service::Whois, address).await?;
    tasks.spawn(whois::serve(listener, deps.partitions.clone(), context, shutdown.clone()));
    Ok(())
}

pub async fn open_das(
    tasks: &mut JoinSet<()>,
    deps: &QueryDependencies<'_>,
    follower: &SettingsFollower,
    shutdown: &Shutdown,
) -> NodeResult {
    let Some(address) = deps.section().addresses.das else { return Ok(()) };

    let format = follower.das_format.subscribe();
    let metrics = deps.metrics.clone();

    let listener = deps.listen(Service::Das, address).await?;
    tasks.spawn(das::serve(listener, deps.partitions.clone(), format, metrics, shutdown.clone()));
    Ok(())
}

/// One address on which RDAP listens.
struct RdapEndpoint<'a> {
    address: SocketAddr,
    /// `None` for plain HTTP.
    certificate: Option<&'a ServerCertificate>,
}

/// Starts RDAP on all its addresses.
pub async fn open_rdap(
    tasks: &mut JoinSet<()>,
    deps: &QueryDependencies<'_>,
    follower: &mut SettingsFollower,
    certificates: &Certificates,
    shutdown: &Shutdown,
) -> NodeResult {
    let section = deps.section();
    let mut services_by_url: BTreeMap<String, Vec<Arc<RdapService>>> = BTreeMap::new();

    for endpoint in rdap_endpoints(section, certificates) {
        // Responses contain their base URL, so only endpoints with the same one can share their services.
        let base_url = rdap_base_url(section, &endpoint);
        if !services_by_url.contains_key(&base_url) {
            services_by_url.insert(base_url.clone(), rdap_services(deps, follower, &base_url)?);
        }
        let services = services_by_url[&base_url].clone();

        let listener = deps.listen(Service::Rdap, endpoint.address).await?;
        let partitions = deps.partitions.clone();
        if let Some(certificate) = endpoint.certificate {
            let tls = certificate.rdap.clone();
            tasks.spawn(rdap::serve(listener, tls, partitions, services, shutdown.clone()));
        } else {
            tasks.spawn(rdap::serve(listener, PlainTcp, partitions, services, shutdown.clone()));
        }
    }
    Ok(())
}

fn rdap_endpoints<'a>(section: &NodeSection, certificates: &'a Certificates) -> Vec<RdapEndpoint<'a>> {
    let mut endpoints = Vec::new();
    for &address in &section.https.rdap_https {
        endpoints.push(RdapEndpoint { address, certificate: certificates.get(TlsService::Rdap) });
    }
    if let Some(address) = section.addresses.rdap {
        endpoints.push(RdapEndpoint { address, certificate: None });
    }
    endpoints
}

/// The URL with which the links in responses begin.
fn rdap_base_url(section: &NodeSection, endpoint: &RdapEndpoint<'_>) -> String {
    if let Some(configured) = &section.addresses.rdap_url {
        return configured.clone();
    }
    match endpoint.certificate {
        Some(_) => format!("https://{}/", section.https.rdap_https[0]),
        None => format!("http://{}/", endpoint.address),
    }
}

/// One service for each partition, because each has its own terms and its own reports.
fn rdap_services(
    deps: &QueryDependencies<'_>,
    follower: &mut SettingsFollower,
    base_url: &str,
) -> Result<Vec<Arc<RdapService>>, FatalError> {
    let mut by_partition = Vec::new();
    for (index, partition) in follower.partitions.iter_mut().enumerate() {
        let file = &partition.file;
        let settings = &partition.settings;
        let disclosure = deps.services.map(|services| DisclosureKeys {
            keys: services.keys.clone(),
            svtrids: services.svtrids.clone(),
        });
        let partitions = deps.partitions.clone();
        let observer: QueryObserver = Arc::new(move |kind, name| count_query(&partitions, index, kind, name));

        let service = RdapService::new(
            base_url,
            terms_url(settings, base_url),
            &terms(settings, file),
            deps.metrics.clone(),
        )
        .map_err(|error| FatalError::with_context(file.path.display(), error))?
        .with_panel_url(file.panel_url())
        .observe_queries(observer)
        .with_cursor_secret(&deps.cursor_secret)
        .with_disclosure(disclosure);
        let service = Arc::new(service);
        partition.rdap.push(service.clone());
        by_partition.push(service);
    }
    Ok(by_partition)
}

/// Counts an RDAP query for the monthly reports of the partition `index`.
fn count_query(partitions: &Partitions<RaftNode>, index: usize, kind: QueryKind, name: Option<&DomainName>) {
    let Some(cluster) = partitions.get(index) else { return };

    let counter = if kind == QueryKind::Page { Counter::WebWhois } else { Counter::Rdap };
    // A name server can serve domains of any TLD, so its name doesn't say for which one the query counts.
    let name = if kind == QueryKind::NameServer { None } else { name.map(DomainName::as_str) };
    cluster.count(&cluster.store().view(), counter, RegistrarId::NONE, name.as_slice());
}

/// Starts plain HTTP for ACME's challenges. It has the limits and the metrics of RDAP.
pub async fn open_acme_challenges(
    tasks: &mut JoinSet<()>,
    deps: &QueryDependencies<'_>,
    shutdown: &Shutdown,
) -> NodeResult {
    for &address in &deps.section().https.acme_http {
        let answers = deps.challenges.answers.clone();
        let names = certificates::web_authorities(deps.first_file(), deps.node);
        let metrics = ConnectionMetrics { service: Service::Rdap, metrics: deps.metrics.clone() };

        let listener = deps.listen(Service::Rdap, address).await?;
        tasks.spawn(acme::serve(listener, answers, names.into(), metrics, shutdown.clone()));
    }
    Ok(())
}
