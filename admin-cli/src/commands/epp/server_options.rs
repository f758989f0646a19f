//! Options for choosing an EPP server and its login.

use crate::{input::password, output::result::CliError, target_node::TargetNode};
use clap::Args;
use config::{CertificateSource, ClusterFile, NodeAddress, ServerChain, TlsService, paths};
use epp_client::{Identity, Login, Server, Trust, tls};
use rustls::ClientConfig;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

#[derive(Debug, Args)]
#[command(next_help_heading = "The EPP server")]
pub struct EppServerArgs {
    /// The server; port 700 unless given [default: the one of --node in the cluster's file]
    #[arg(long, value_name = "HOST[:PORT]")]
    pub host: Vec<String>,
    /// A PEM file with the authorities that may sign the server's certificate [default: those of this machine]
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// The cluster's file, which has the nodes' EPP addresses [env: NAMINGO_CONFIG] [default: DATA_DIR/cluster.toml, or
    /// else cluster.toml or /etc/namingo/cluster.toml if it has this data directory]
    #[arg(long, value_name = "FILE", conflicts_with = "host")]
    config: Option<PathBuf>,
}

/// The servers to connect to, and the authorities to trust.
#[derive(Debug)]
pub struct EppEndpoint {
    pub hosts: Vec<String>,
    pub trust: Trust,
    /// The name in the server's certificate, if the hosts are addresses that it may not have.
    name: Option<String>,
    data_dir: Option<PathBuf>,
}

impl EppServerArgs {
    pub fn resolve(&self, target: &TargetNode) -> Result<EppEndpoint, CliError> {
        let ca_file = self.ca.clone().map(Trust::File);
        if !self.host.is_empty() {
            let trust = ca_file.unwrap_or(Trust::System);
            return Ok(EppEndpoint { hosts: self.host.clone(), trust, name: None, data_dir: None });
        }
        let unknown = |reason: String| CliError::Usage(format!("{reason}; or name the server with --host"));
        let load = |path: &Path| ClusterFile::load(path).map_err(|e| unknown(e.to_string()));
        let (file, data_dir) = if let Some(config) = &self.config {
            let file = load(config)?;
            let data_dir = file.data_dir();
            (file, data_dir)
        } else {
            let data_dir = target.directory()?.0.parent().unwrap_or(Path::new(".")).to_owned();
            (load(&find_config(target, &data_dir))?, data_dir)
        };
        let id = target.node(&data_dir);
        let path = &file.path;
        let node_dir = paths::node_dir(&data_dir, id);
        let address = file.nodes.get(&id).and_then(|node| node.addresses.epp);
        let address = address.ok_or_else(|| unknown(format!("{}: node {id} has no EPP", path.display())))?;
        let (name, trust) = configured_certificate(&file, id, &node_dir);
        // The test certificate of a node that listens on all addresses has none of them.
        let name = name.or_else(|| address.ip().is_unspecified().then(|| "localhost".to_owned()));
        let trust = ca_file.unwrap_or(trust);
        Ok(EppEndpoint {
            hosts: vec![config::local_address(address).to_string()],
            trust,
            name,
            data_dir: Some(data_dir),
        })
    }
}

/// The name in a node's certificate of EPP, and who may have signed it.
fn configured_certificate(file: &ClusterFile, id: u64, node_dir: &Path) -> (Option<String>, Trust) {
    let authority = node_dir.join(paths::CA_CERTIFICATE);
    let issued = paths::acme_certificate(node_dir, TlsService::Epp.as_str());
    // A node uses its test certificate until the ACME server has issued one.
    let is_waiting = authority.exists() && !issued.exists();

    match file.certificate_source(id, TlsService::Epp) {
        Some(CertificateSource::Acme(names)) if !is_waiting => {
            let private =
                file.acme.as_ref().and_then(|acme| acme.ca_file.as_ref()).map(|path| file.resolve(path));
            (names.into_iter().next(), Trust::SystemOr(private.into_iter().chain([issued]).collect()))
        }
        Some(CertificateSource::Files(chain, _)) if file.nodes[&id].epp_certificate.is_some() => {
            let pem = config::bounded_read::read_text(&chain).unwrap_or_default();
            let name = ServerChain::parse(pem.as_bytes()).and_then(|found| found.names.into_iter().next());
            let public = match &file.epp_public_address {
                Some(NodeAddress::Name(host, _)) => Some(host.to_string()),
                _ => None,
            };
            (name.or(public), Trust::SystemOr(vec![authority, chain]))
        }
        _ => (None, Trust::File(authority)),
    }
}

/// The file that describes the cluster in a data directory. `dev` keeps it inside.
fn find_config(target: &TargetNode, data_dir: &Path) -> PathBuf {
    let inside = data_dir.join("cluster.toml");
    let default = target.cluster_file(None);
    let described = ClusterFile::load(&default).ok().and_then(|file| file.data_dir().canonicalize().ok());
    let is_same = described.is_some_and(|dir| data_dir.canonicalize().is_ok_and(|own| own == dir));
    if is_same && !inside.exists() { default } else { inside }
}

impl EppEndpoint {
    pub fn tls(&self, identity: Option<&Identity>) -> Result<Arc<ClientConfig>, CliError> {
        tls(&self.trust, identity, rustls::ALL_VERSIONS).map_err(|error| CliError::Usage(error.to_string()))
    }

    /// All addresses of the hosts.
    pub fn servers(&self, tls: &Arc<ClientConfig>) -> Result<Vec<Server>, CliError> {
        let found = self.hosts.iter().map(|host| Server::resolve(host, tls));
        let found: Vec<Vec<Server>> =
            found.collect::<Result<_, _>>().map_err(|e| CliError::Failed(e.to_string()))?;
        let named = |server: Server| Server { name: self.name.clone().unwrap_or(server.name), ..server };
        Ok(found.into_iter().flatten().map(named).collect())
    }

    /// The password comes from a file, from the one that `dev` left, or from a prompt.
    pub fn login(&self, registrar: &str, file: Option<&Path>) -> Result<Login, CliError> {
        let dev_file = self.data_dir.as_ref().map(|dir| paths::registrar_password(dir, registrar));
        let dev_file = dev_file.filter(|path| path.is_file());
        let password = password::read_existing(registrar, file.or(dev_file.as_deref()))?;
        Ok(Login { registrar: registrar.to_owned(), password: password.expose().to_owned(), extension: None })
    }
}

/// A certificate and its key are always given together.
pub fn identity(certificate: Option<&PathBuf>, key: Option<&PathBuf>) -> Option<Identity> {
    certificate
        .zip(key)
        .map(|(certificate, key)| Identity { certificate: certificate.clone(), key: key.clone() })
}
