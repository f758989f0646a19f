//! Tells the control panel how registrars connect to EPP, and who is connected.

use crate::consensus::RaftNode;
use config::{CertificateSource, ClusterFile, ServerChain, TlsService, paths};
use epp::OpenSessions;
use futures_util::future::join_all;
use operations::node_control::{EppEndpoint, EppSessions};
use raft::RaftRole;
use registry::RegistrarId;
use std::{collections::BTreeMap, fs, time::Duration};
use storage::codec;

/// The first byte of a request for a registrar's sessions. Its number follows.
pub const EPP_SESSIONS_REQUEST: u8 = 0xB9;
/// How long a node may take to respond.
const TIMEOUT: Duration = Duration::from_secs(1);
/// The most addresses that a node reports.
const ADDRESSES_MAX: usize = 200;

fn local_sessions(sessions: &OpenSessions, node: u64, registrar: RegistrarId) -> Vec<EppSessions> {
    let mut by_address = BTreeMap::new();
    for session in sessions.of_registrar(registrar) {
        let address = session.login.client.address.to_canonical();
        let first = || EppSessions { node, address: address.to_string(), count: 0, since: session.since };
        by_address.entry(address).or_insert_with(first).count += 1;
    }
    by_address.into_values().take(ADDRESSES_MAX).collect()
}

/// The response to [`EPP_SESSIONS_REQUEST`]. A malformed request finds no session.
pub fn handle_request(sessions: &OpenSessions, node: u64, request: &[u8]) -> Vec<u8> {
    let registrar = request.get(1..).and_then(|number| codec::decode(number).ok()).unwrap_or_default();
    codec::encode(&local_sessions(sessions, node, registrar))
}

/// The sessions of a registrar on all nodes, and the nodes that did not answer.
pub async fn cluster_sessions(
    cluster: &RaftNode,
    sessions: &OpenSessions,
    registrar: RegistrarId,
) -> (Vec<EppSessions>, Vec<u64>) {
    let status = cluster.status();
    let others = status.members.iter().filter(|(id, node)| **id != status.id && node.role != RaftRole::Edge);
    let request = [&[EPP_SESSIONS_REQUEST], &*codec::encode(&registrar)].concat();
    let requests = others.map(|(id, _)| async {
        let response = cluster.request(*id, request.clone(), TIMEOUT).await;
        (*id, response.ok().and_then(|bytes| codec::decode::<Vec<EppSessions>>(&bytes).ok()))
    });
    let mut all = local_sessions(sessions, status.id, registrar);
    let mut unreachable = Vec::new();
    for (id, response) in join_all(requests).await {
        match response {
            Some(found) => all.extend(found),
            None => unreachable.push(id),
        }
    }
    (all, unreachable)
}

/// The address of `cluster.toml`, or else the first name of the node's certificate with its own port. Reads files, since the
/// certificate can be replaced while the node runs.
pub async fn endpoint(file: &ClusterFile, node: u64) -> Option<EppEndpoint> {
    let section = file.nodes.get(&node)?;
    let listen = section.addresses.epp?;
    let chain = match file.certificate_source(node, TlsService::Epp)? {
        CertificateSource::Files(chain, _) => {
            read_file(&chain).await.and_then(|pem| ServerChain::parse(pem.as_bytes()))
        }
        CertificateSource::Acme(names) => Some(ServerChain { names, ..ServerChain::default() }),
    };
    let chain = chain.unwrap_or_default();
    let is_built_in = section.epp_certificate.is_none() && section.https.epp_acme.is_none();
    let cluster_ca = file.node_dir(node).join(paths::CA_CERTIFICATE);
    let own_address = (!listen.ip().is_unspecified()).then(|| listen.ip().to_string());
    let (host, port) = match &file.epp_public_address {
        Some(config::NodeAddress::Name(host, port)) => (Some(host.clone()), *port),
        Some(config::NodeAddress::Ip(address)) => (Some(address.ip().to_string()), address.port()),
        // the only name of the built-in certificate is localhost
        None if is_built_in => (own_address, listen.port()),
        None => (chain.names.into_iter().next().or(own_address), listen.port()),
    };
    let authority = if is_built_in { read_file(&cluster_ca).await } else { chain.authority };
    Some(EppEndpoint { host: host.unwrap_or_default(), port, issuer: chain.issuer, authority })
}

async fn read_file(path: &std::path::Path) -> Option<String> {
    let bytes = path_permits::read(path, |path| fs::read(path)).await.ok()?.ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}
