//! Connects to the public ports of all nodes and to the public hosts, and fetches RDAP's help from its public URLs.

use super::{ONLY_LOOPBACK, Observer, PROBE_TIMEOUT, certificates::rejection, host_of, is_loopback};
use futures_util::{FutureExt, future::join_all};
use http_client::{Addresses, Client, ClientOptions, HttpError, Method, Response, Url, header};
use operations::{
    cluster::ClusterStatus,
    doctor::{AddressProbe, AddressProbes, NodeObservation, Probe},
    node_control::ControlError,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    io,
    net::{IpAddr, SocketAddr},
    time::Instant,
};

const NO_RESPONSE: &str = "it does not respond";
const SERVICES: [&str; 7] = ["epp", "whois", "das", "rdap", "rdap_https", "panel", "dns"];

impl Observer {
    pub(super) async fn ports(
        &self,
        cluster: &ClusterStatus,
        nodes: &BTreeMap<u64, NodeObservation>,
    ) -> BTreeMap<(u64, String), Probe<AddressProbes>> {
        let mut probes = Vec::new();
        for member in &cluster.members {
            let Some(machine) = member.addresses.get("raft").and_then(|at| host_of(&format!("http://{at}")))
            else {
                continue;
            };

            for service in SERVICES {
                let listed = member.addresses.get(service).and_then(|at| at.parse::<SocketAddr>().ok());
                let mut listeners = BTreeSet::from_iter(listed);
                if service == "rdap_https"
                    && let Some(node) = nodes.get(&member.id)
                {
                    listeners.extend(node.rdap_https.iter().copied());
                }
                // A port on loopback is for a proxy on its own machine.
                if member.id != cluster.node && !is_loopback(&machine) {
                    listeners.retain(|at| !at.ip().is_loopback());
                }
                if listeners.is_empty() {
                    continue;
                }

                let machine = machine.clone();
                probes.push(async move {
                    ((member.id, service.to_owned()), self.port(&machine, &listeners).await)
                });
            }
        }
        join_all(probes).await.into_iter().collect()
    }

    /// A wildcard listener stands for the addresses of `machine`.
    async fn port(&self, machine: &str, listeners: &BTreeSet<SocketAddr>) -> Probe<AddressProbes> {
        let mut addresses = BTreeSet::new();
        for listener in listeners {
            if !listener.ip().is_unspecified() {
                addresses.insert(*listener);
                continue;
            }
            if !self.may_contact(machine) {
                return Probe::Unknown(ONLY_LOOPBACK.into());
            }

            let mut found = match dial::look_up(&format!("{machine}:{}", listener.port())).addresses().await {
                Ok(found) => found,
                Err(error) => return Probe::Failed(error.to_string()),
            };
            // `[::]` takes both families, and `0.0.0.0` only its own.
            found.retain(|at| listener.is_ipv6() || at.is_ipv4());
            if found.is_empty() && listeners.len() == 1 {
                return Probe::Failed(no_connection(machine, listener.port()));
            }
            addresses.extend(found);
        }

        let request = |at: SocketAddr| {
            let host = if listeners.contains(&at) { at.ip().to_string() } else { machine.to_owned() };
            connect(host, at).boxed()
        };
        self.ask_each(addresses, &request).await
    }

    /// EPP and the control panel, where their users are told to connect.
    pub(super) async fn public_hosts(&self) -> BTreeMap<(String, String), Probe<AddressProbes>> {
        let epp = self.file.epp_public_address.as_ref().map(|at| (at.host().to_string(), at.port()));
        let panel = self.file.panel_url().and_then(host_and_port);

        let mut probes = Vec::new();
        for (service, address) in [("epp", epp), ("panel", panel)] {
            // Loopback means the user's machine, which need not be this one.
            let Some((host, port)) = address.filter(|(host, _)| !is_loopback(host)) else { continue };
            probes.push(async move {
                let probe =
                    self.ask_published(&host, &[], port, &|at| connect(host.clone(), at).boxed()).await;
                ((service.to_owned(), host), probe)
            });
        }
        join_all(probes).await.into_iter().collect()
    }

    pub(super) async fn rdap(
        &self,
        nodes: &BTreeMap<u64, NodeObservation>,
    ) -> BTreeMap<String, Probe<AddressProbes>> {
        // This node's file may be older than an edge, and lacks its URL then.
        let mut urls: BTreeSet<String> = nodes.values().filter_map(|node| node.rdap_url.clone()).collect();
        let unreported = self.file.nodes.iter().filter(|(id, _)| !nodes.contains_key(*id));
        urls.extend(unreported.filter_map(|(_, node)| node.addresses.rdap_url.clone()));

        let mut probes = Vec::new();
        for url in urls {
            probes.push(async move {
                let (host, port) = host_and_port(&url).unwrap_or_default();
                let started = Instant::now();
                let probe =
                    self.ask_published(&host, &[], port, &|at| rdap_help(&url, &host, at.ip()).boxed()).await;
                match probe {
                    // A look-up that takes all the time leaves the URL without an answer.
                    Probe::Unknown(_) if started.elapsed() >= PROBE_TIMEOUT => {
                        (url, Probe::Failed(NO_RESPONSE.into()))
                    }
                    probe => (url, probe),
                }
            });
        }
        join_all(probes).await.into_iter().collect()
    }
}

fn host_and_port(url: &str) -> Option<(String, u16)> {
    Some((host_of(url)?, Url::parse(url).ok()?.port_or_known_default()?))
}

fn no_connection(host: &str, port: u16) -> String {
    format!("{host} accepts no connection on port {port}")
}

async fn connect(host: String, at: SocketAddr) -> AddressProbe {
    match dial::connect(&at.to_string(), PROBE_TIMEOUT).await {
        Ok(_) => AddressProbe::Answered,
        Err(_) => AddressProbe::Failed(no_connection(&host, at.port())),
    }
}

async fn rdap_help(url: &str, host: &str, address: IpAddr) -> AddressProbe {
    let response = match get(&format!("{}/help", url.trim_end_matches('/')), address).await {
        Ok(response) => response,
        Err(error) if error.downcast_ref::<HttpError>().is_some_and(HttpError::is_timeout) => {
            return AddressProbe::Failed(NO_RESPONSE.into());
        }
        Err(error) => return AddressProbe::Failed(root_cause(&*error, host)),
    };

    let media_type = response.headers().get(header::CONTENT_TYPE);
    match response.status().as_u16() {
        200 if media_type.is_some_and(|it| it.as_bytes().starts_with(b"application/rdap+json")) => {
            AddressProbe::Answered
        }
        200 => AddressProbe::Failed("the response to `help` is not RDAP".into()),
        status => AddressProbe::Failed(format!("`help` gets the HTTP status {status}")),
    }
}

async fn get(url: &str, address: IpAddr) -> Result<Response, ControlError> {
    let client = Client::new(ClientOptions {
        deadline: PROBE_TIMEOUT,
        addresses: Addresses::Only(vec![address]),
        tls: Some(crate::trusted_authorities::client_config(None).await?),
        user_agent: Some("namingo"),
    })?;
    // The body is never read.
    Ok(client.request(Method::GET, url).send(0).await?)
}

fn root_cause(error: &(dyn Error + 'static), host: &str) -> String {
    let rejected = error.downcast_ref::<io::Error>().and_then(|error| rejection(error, host));
    rejected
        .map(|reason| reason.english())
        .unwrap_or_else(|| error.source().map_or_else(|| error.to_string(), |cause| root_cause(cause, host)))
}
