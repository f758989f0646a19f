//! Options for choosing an EPP server and its login.

use crate::{answer::Stop, password, target::Target};
use clap::Args;
use cluster::{ClusterFile, layout};
use epp_client::{Identity, Login, Server, Trust, tls};
use rustls::ClientConfig;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

#[derive(Debug, Args)]
#[command(next_help_heading = "The EPP server")]
pub struct Service {
    /// The server; port 700 unless given [default: the one of --node in DATA_DIR/cluster.toml]
    #[arg(long, value_name = "HOST[:PORT]")]
    pub host: Vec<String>,
    /// A PEM file with the authorities that may sign the server's certificate [default: those of this machine]
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
}

/// The servers to connect to, and the authorities to trust.
#[derive(Debug)]
pub struct Place {
    pub hosts: Vec<String>,
    pub trust: Trust,
    data_dir: Option<PathBuf>,
}

impl Service {
    pub fn place(&self, target: &Target) -> Result<Place, Stop> {
        let ca_file = self.ca.clone().map(Trust::File);
        if !self.host.is_empty() {
            let trust = ca_file.unwrap_or(Trust::System);
            return Ok(Place { hosts: self.host.clone(), trust, data_dir: None });
        }
        let (node_dir, id) = target.directory()?;
        let data_dir = node_dir.parent().unwrap_or(Path::new(".")).to_owned();
        let path = data_dir.join("cluster.toml");
        let unknown = |why: String| Stop::Usage(format!("{why}; say with --host which server you mean"));
        let file = ClusterFile::load(&path).map_err(|e| unknown(e.to_string()))?;
        let address = file.nodes.get(&id).and_then(|node| node.addresses.epp);
        let address = address.ok_or_else(|| unknown(format!("{}: node {id} has no EPP", path.display())))?;
        let trust = ca_file.unwrap_or_else(|| Trust::File(node_dir.join(layout::CA_CERTIFICATE)));
        Ok(Place { hosts: vec![address.to_string()], trust, data_dir: Some(data_dir) })
    }
}

impl Place {
    pub fn tls(&self, identity: Option<&Identity>) -> Result<Arc<ClientConfig>, Stop> {
        tls(&self.trust, identity, rustls::ALL_VERSIONS).map_err(Stop::Usage)
    }

    /// All addresses of the hosts.
    pub fn servers(&self, tls: &Arc<ClientConfig>) -> Result<Vec<Server>, Stop> {
        let found = self.hosts.iter().map(|host| Server::find(host, tls));
        let found: Vec<Vec<Server>> =
            found.collect::<Result<_, _>>().map_err(|e| Stop::Failed(e.to_string()))?;
        Ok(found.concat())
    }

    /// The password comes from a file, from the one that `dev` left, or from a prompt.
    pub fn login(&self, registrar: &str, file: Option<&Path>) -> Result<Login, Stop> {
        let left = self.data_dir.as_ref().map(|dir| layout::registrar_password(dir, registrar));
        let left = left.filter(|path| path.is_file());
        let password = password::existing(registrar, file.or(left.as_deref()))?;
        Ok(Login { registrar: registrar.to_owned(), password: password.expose().to_owned(), extension: None })
    }
}

/// A certificate and its key are always given together.
pub fn identity(certificate: Option<&PathBuf>, key: Option<&PathBuf>) -> Option<Identity> {
    certificate
        .zip(key)
        .map(|(certificate, key)| Identity { certificate: certificate.clone(), key: key.clone() })
}
