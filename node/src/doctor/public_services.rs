//! Connects to the public ports of all nodes, and fetches RDAP's help from its public URLs.

use super::{ONLY_LOOPBACK, Observer, PROBE_TIMEOUT, certificates::rejection, host_of, is_loopback};
use futures_util::future::join_all;
use http_client::{Addresses, Client, ClientOptions, HttpError, Method, Response, header, trust};
use operations::{ClusterStatus, ControlError, NodeObservation, Probe};
use registry::DomainName;
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr},
};
use tokio::time::timeout;

const NO_RESPONSE: &str = "it does not respond";
const SERVICES: [&str; 7] = ["epp", "whois", "das", "rdap", "rdap_https", "panel", "dns"];

impl Observer {
    pub(super) async fn ports(&self, cluster: &ClusterStatus) -> BTreeMap<(u64, String), Probe> {
        let mut probes = Vec::new();
        for member in &cluster.members {
            let Some(machine) = member.addresses.get("raft").and_then(|at| host_of(&format!("http://{at}")))
            else {
                continue;
            };

            for service in SERVICES {
                let Some(at) = member.addresses.get(service).and_then(|at| at.parse::<SocketAddr>().ok())
                else {
                    continue;
                };
                // Such a port is for a proxy on its own machine.
                if at.ip().is_loopback() && member.id != cluster.node && !is_loopback(&machine) {
                    continue;
                }

                let host = if at.ip().is_unspecified() { machine.clone() } else { at.ip().to_string() };
                probes.push(
                    async move { ((member.id, service.to_owned()), self.port(&host, at.port()).await) },
                );
            }
        }
        join_all(probes).await.into_iter().collect()
    }

    async fn port(&self, host: &str, port: u16) -> Probe {
        if !self.may_contact(host) {
            return Probe::Unknown(ONLY_LOOPBACK.into());
        }
        match dial::connect(&format!("{host}:{port}"), PROBE_TIMEOUT).await {
            Ok(_) => Probe::Passed(()),
            Err(dial::ConnectError { lookup: Some(error), .. }) => Probe::Failed(error.to_string()),
            Err(_) => Probe::Failed(format!("{host} accepts no connection on port {port}")),
        }
    }

    pub(super) async fn rdap(&self, nodes: &BTreeMap<u64, NodeObservation>) -> BTreeMap<String, Probe> {
        // This node's file may be older than an edge, and lacks its URL then.
        let mut urls: BTreeSet<String> = nodes.values().filter_map(|node| node.rdap_url.clone()).collect();
        let unreported = self.file.nodes.iter().filter(|(id, _)| !nodes.contains_key(*id));
        urls.extend(unreported.filter_map(|(_, node)| node.addresses.rdap_url.clone()));

        let mut probes = Vec::new();
        for url in urls {
            probes.push(async move {
                let probe = timeout(PROBE_TIMEOUT, Box::pin(self.rdap_help(&url))).await;
                (url, probe.unwrap_or_else(|_| Probe::Failed(NO_RESPONSE.into())))
            });
        }
        join_all(probes).await.into_iter().collect()
    }

    async fn rdap_help(&self, url: &str) -> Probe {
        let host = host_of(url).unwrap_or_default();
        let addresses = match self.addresses(&host).await {
            Ok(addresses) if addresses.is_empty() => {
                return Probe::Failed(format!("{host} has no public address"));
            }
            Ok(addresses) => addresses,
            Err(error) => return Probe::Unknown(error.to_string()),
        };
        if !addresses.iter().all(|ip| self.may_contact(&ip.to_string())) {
            return Probe::Unknown(ONLY_LOOPBACK.into());
        }

        let response = match get(&format!("{}/help", url.trim_end_matches('/')), addresses).await {
            Ok(response) => response,
            Err(error) if error.downcast_ref::<HttpError>().is_some_and(HttpError::is_timeout) => {
                return Probe::Failed(NO_RESPONSE.into());
            }
            Err(error) => return Probe::Failed(root_cause(&*error, &host)),
        };
        let media_type = response.headers().get(header::CONTENT_TYPE);
        match response.status().as_u16() {
            200 if media_type.is_some_and(|it| it.as_bytes().starts_with(b"application/rdap+json")) => {
                Probe::Passed(())
            }
            200 => Probe::Failed("the response to `help` is not RDAP".into()),
            status => Probe::Failed(format!("`help` gets the HTTP status {status}")),
        }
    }

    /// The system's resolver is not asked: it may know names that the public doesn't, and `cluster.toml` doesn't name it.
    async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, ControlError> {
        if host == "localhost" {
            return Ok(vec![Ipv4Addr::LOCALHOST.into()]);
        }
        if let Ok(ip) = host.parse::<IpAddr>() {
            return Ok(vec![ip]);
        }
        let name = DomainName::parse(host).map_err(|error| error.to_string())?;
        let public = self.public_view().ok_or(ONLY_LOOPBACK)?;
        Ok(public.addresses(&name).await?)
    }
}

async fn get(url: &str, addresses: Vec<IpAddr>) -> Result<Response, ControlError> {
    let client = Client::new(ClientOptions {
        deadline: PROBE_TIMEOUT,
        addresses: Addresses::Only(addresses),
        tls: Some(tokio::task::spawn_blocking(trust::client_config).await??),
        user_agent: Some("namingo"),
    })?;
    // The body is never read.
    Ok(client.request(Method::GET, url).send(0).await?)
}

fn root_cause(error: &(dyn Error + 'static), host: &str) -> String {
    let rejected = error.downcast_ref::<io::Error>().and_then(|error| rejection(error, host));
    rejected
        .unwrap_or_else(|| error.source().map_or_else(|| error.to_string(), |cause| root_cause(cause, host)))
}
