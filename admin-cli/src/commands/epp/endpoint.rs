//! Options for choosing an EPP server and its login.

use crate::{input::password, output::result::CliError, target_node::TargetNode};
use clap::Args;
use cluster::{ClusterFile, paths};
use epp_client::{Identity, Login, Server, Trust, tls};
use rustls::ClientConfig;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

#[derive(Debug, Args)]
#[command(next_help_heading = "The EPP server")]
pub struct EppServerArgs {
    /// The server; port 700 unless given [default: the one of --node in DATA_DIR/cluster.toml]
    #[arg(long, value_name = "HOST[:PORT]")]
    pub host: Vec<String>,
    /// A PEM file with the authorities that may sign the server's certificate [default: those of this machine]
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
}

/// The servers to connect to, and the authorities to trust.
#[derive(Debug)]
pub struct EppEndpoint {
    pub hosts: Vec<String>,
    pub trust: Trust,
    data_dir: Option<PathBuf>,
}

impl EppServerArgs {
    pub fn resolve(&self, target: &TargetNode) -> Result<EppEndpoint, CliError> {
        let ca_file = self.ca.clone().map(Trust::File);
        if !self.host.is_empty() {
            let trust = ca_file.unwrap_or(Trust::System);
            return Ok(EppEndpoint { hosts: self.host.clone(), trust, data_dir: None });
        }
        let (node_dir, id) = target.directory()?;
        let data_dir = node_dir.parent().unwrap_or(Path::new(".")).to_owned();
        let path = data_dir.join("cluster.toml");
        let unknown =
            |reason: String| CliError::Usage(format!("{reason}; say with --host which server you mean"));
        let file = ClusterFile::load(&path).map_err(|e| unknown(e.to_string()))?;
        let address = file.nodes.get(&id).and_then(|node| node.addresses.epp);
        let address = address.ok_or_else(|| unknown(format!("{}: node {id} has no EPP", path.display())))?;
        let trust = ca_file.unwrap_or_else(|| Trust::File(node_dir.join(paths::CA_CERTIFICATE)));
        Ok(EppEndpoint { hosts: vec![address.to_string()], trust, data_dir: Some(data_dir) })
    }
}

impl EppEndpoint {
    pub fn tls(&self, identity: Option<&Identity>) -> Result<Arc<ClientConfig>, CliError> {
        tls(&self.trust, identity, rustls::ALL_VERSIONS).map_err(CliError::Usage)
    }

    /// All addresses of the hosts.
    pub fn servers(&self, tls: &Arc<ClientConfig>) -> Result<Vec<Server>, CliError> {
        let found = self.hosts.iter().map(|host| Server::resolve(host, tls));
        let found: Vec<Vec<Server>> =
            found.collect::<Result<_, _>>().map_err(|e| CliError::Failed(e.to_string()))?;
        Ok(found.concat())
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
