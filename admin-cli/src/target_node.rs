//! The global options that choose the node which gets a request.

use crate::output::output_and_error::CliError;
use admin::Client;
use clap::Args;
use config::{ClusterFile, TlsCredentials, command_hint, environment, paths};
use std::{
    fs,
    os::unix::net::UnixStream,
    path::{Path, PathBuf},
};

pub const OPTIONS_HEADING: &str = "Which node to ask";
/// The help of `--config`, for commands that use [`TargetNode::cluster_file`].
pub const CONFIG_HELP: &str = "The cluster's file [env: NAMINGO_CONFIG] [default: DATA_DIR/cluster.toml, or else cluster.toml or \
    /etc/namingo/cluster.toml]";

#[derive(Debug, Args)]
#[command(next_help_heading = OPTIONS_HEADING)]
pub struct TargetNode {
    /// The directory that holds node-1, node-2 and so on: `data_dir` of cluster.toml [env: NAMINGO_DATA_DIR]
    /// [default: that of the file in NAMINGO_CONFIG, else ./data/dev, else /var/lib/namingo]
    #[arg(long, value_name = "DIR", global = true)]
    data_dir: Option<PathBuf>,

    /// The node of this machine to ask, through its socket [env: NAMINGO_NODE]
    /// [default: the first one in the directory that runs]
    #[arg(long, value_name = "N", global = true, conflicts_with = "endpoint")]
    node: Option<u64>,

    /// The --socket-dir of the node, for users who may not enter the data directory [env: NAMINGO_SOCKET_DIR]
    /// [default: /run/namingo, if /var/lib/namingo is closed to you]
    #[arg(long, value_name = "DIR", global = true, conflicts_with = "endpoint")]
    socket_dir: Option<PathBuf>,

    /// The node to ask over mutual TLS: its `admin` address, for example https://192.0.2.1:7091 [env: NAMINGO_ENDPOINT]
    #[arg(long, value_name = "https://HOST:PORT", global = true)]
    endpoint: Option<String>,

    /// The directory with admin.crt, admin.key and ca.crt, for --endpoint [env: NAMINGO_ADMIN_CERT_DIR]
    /// [default: DATA_DIR/admin]
    #[arg(long, value_name = "DIR", global = true)]
    admin_cert_dir: Option<PathBuf>,

    /// Whether its clients only preview writes.
    #[arg(skip)]
    pub is_dry_run: bool,
}

/// The data directory of `namingo-node dev`.
const DEV_DIR: &str = "./data/dev";
/// The data directory of an installed node, and the directory of its socket for other users.
const INSTALLED_DIR: &str = "/var/lib/namingo";
const INSTALLED_SOCKET_DIR: &str = "/run/namingo";

/// The numbers in the names `node-N` + `suffix` in a directory.
fn numbers_in(dir: &Path, suffix: &str) -> Vec<u64> {
    let names = fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.file_name());
    names
        .filter_map(|name| name.to_str()?.strip_prefix("node-")?.strip_suffix(suffix)?.parse().ok())
        .collect()
}

/// A node that was killed leaves its socket behind, so the file alone proves nothing.
fn is_listening(socket: &Path) -> bool {
    UnixStream::connect(socket).is_ok()
}

impl TargetNode {
    /// Fills in what the flags leave open. A flag that chooses a node also overrides the variables that would choose
    /// one in another way, so that a command for a local copy never reaches a remote registry.
    pub fn with_environment(mut self) -> Result<TargetNode, CliError> {
        if self.data_dir.is_none() && self.socket_dir.is_none() && self.endpoint.is_none() {
            self.endpoint = environment::text(environment::ENDPOINT).filter(|_| self.node.is_none());
            self.socket_dir = environment::path(environment::SOCKET_DIR).filter(|_| self.endpoint.is_none());
        }
        if self.node.is_none() && self.endpoint.is_none() {
            self.node = environment::node().map_err(|e| CliError::Usage(e.to_string()))?;
        }
        self.data_dir = self.data_dir.or_else(|| environment::path(environment::DATA_DIR));
        self.admin_cert_dir = self.admin_cert_dir.or_else(|| environment::path(environment::ADMIN_CERT_DIR));
        Ok(self)
    }

    /// The options for the commands that this program prints.
    pub fn options(&self) -> command_hint::ConnectionOptions {
        command_hint::ConnectionOptions {
            config: None,
            data_dir: self.data_dir.clone(),
            socket_dir: self.socket_dir.clone(),
            node: self.node,
            endpoint: self.endpoint.clone(),
            admin_cert_dir: self.admin_cert_dir.clone(),
        }
    }

    fn data_dir(&self) -> Result<PathBuf, CliError> {
        if let Some(dir) = &self.data_dir {
            return Ok(dir.clone());
        }
        if let Some(config) = environment::path(environment::CONFIG) {
            let file = ClusterFile::load(&config);
            return Ok(file
                .map_err(|e| CliError::Usage(format!("{}: {e}", environment::CONFIG)))?
                .data_dir());
        }
        let default = [DEV_DIR, INSTALLED_DIR].into_iter().find(|dir| Path::new(dir).is_dir());
        Ok(default.unwrap_or(DEV_DIR).into())
    }

    /// The file of an existing cluster. `flag` is the command's `--config`.
    pub fn cluster_file(&self, flag: Option<&Path>) -> PathBuf {
        let path = self.new_cluster_file(flag);
        let is_chosen =
            flag.is_some() || self.data_dir.is_some() || environment::path(environment::CONFIG).is_some();

        // The source directory has an example file, which must not hide the demo unless its cluster was created.
        let is_unused =
            || !path.exists() || ClusterFile::load(&path).is_ok_and(|file| !file.data_dir().exists());
        environment::config_in(Path::new(DEV_DIR)).filter(|_| !is_chosen && is_unused()).unwrap_or(path)
    }

    /// The same for a cluster that is yet to be created, and so is not the demo.
    pub fn new_cluster_file(&self, flag: Option<&Path>) -> PathBuf {
        let in_data_dir = || environment::config_in(self.data_dir.as_deref()?);
        flag.map(Path::to_owned).or_else(in_data_dir).unwrap_or_else(environment::config)
    }

    /// The node to use among those in a data directory.
    pub fn node(&self, data_dir: &Path) -> u64 {
        // where a cluster was bootstrapped, there are directories of nodes that run elsewhere
        let rank = |id: &u64| (!is_listening(&paths::admin_socket(data_dir, *id)), *id);
        let first = || match numbers_in(data_dir, "").as_slice() {
            [only] => Some(*only),
            all => all.iter().copied().min_by_key(rank),
        };
        self.node.or_else(first).unwrap_or(1)
    }

    fn socket(&self) -> Result<PathBuf, CliError> {
        let shared = |dir: &Path| {
            let first = || numbers_in(dir, ".sock").into_iter().min();
            paths::shared_socket(dir, self.node.or_else(first).unwrap_or(1))
        };
        if let Some(dir) = &self.socket_dir {
            return Ok(shared(dir));
        }
        let dir = self.data_dir()?;
        let own = paths::admin_socket(&dir, self.node(&dir));
        let is_for_others = dir == Path::new(INSTALLED_DIR) && own.try_exists().is_err();
        Ok(if is_for_others { shared(Path::new(INSTALLED_SOCKET_DIR)) } else { own })
    }

    /// The directory of a node on this machine, and the node's id, for commands that work on files.
    pub fn directory(&self) -> Result<(PathBuf, u64), CliError> {
        match &self.endpoint {
            Some(_) => Err(CliError::Usage(
                "this works on the files of a node of this machine: use --data-dir and --node, not --endpoint".into(),
            )),
            None => {
                let dir = self.data_dir()?;
                let node = self.node(&dir);
                Ok((paths::node_dir(&dir, node), node))
            }
        }
    }

    pub fn client(&self) -> Result<Client, CliError> {
        match &self.endpoint {
            Some(url) => self.remote(url, &self.data_dir()?),
            None => Ok(Client::socket(&self.socket()?).with_dry_run(self.is_dry_run)),
        }
    }

    /// How to reach the cluster whose files are in `data_dir`: through the endpoint from the command line, otherwise
    /// through every one of `nodes` that has a socket there.
    pub fn clients_at(
        &self,
        data_dir: &Path,
        nodes: impl Iterator<Item = u64>,
    ) -> Result<Vec<Client>, CliError> {
        if let Some(url) = &self.endpoint {
            return Ok(vec![self.remote(url, data_dir)?]);
        }
        let sockets = nodes.map(|id| paths::admin_socket(data_dir, id));
        // keep a socket in a directory that this user can't enter: connecting to it gives a clear error
        let sockets = sockets.filter(|socket| socket.try_exists().unwrap_or(true));
        Ok(sockets.map(|socket| Client::socket(&socket).with_dry_run(self.is_dry_run)).collect())
    }

    /// How to reach the nodes of a file other than `except`: as [`TargetNode::clients_at`], and then through their
    /// `admin` addresses, if an administrator's certificate is here.
    pub fn clients_except(&self, file: &ClusterFile, except: u64) -> Result<Vec<Client>, CliError> {
        let dir = file.data_dir();
        let others = file.nodes.iter().filter(|(id, _)| **id != except);
        let mut clients = self.clients_at(&dir, others.clone().map(|(id, _)| *id))?;
        if self.endpoint.is_none() {
            let urls = others.map(|(_, node)| format!("https://{}", node.addresses.admin));
            clients.extend(urls.filter_map(|url| self.remote(&url, &dir).ok()));
        }
        Ok(clients)
    }

    fn remote(&self, url: &str, data_dir: &Path) -> Result<Client, CliError> {
        let dir = self.admin_cert_dir.clone().unwrap_or_else(|| paths::admin_dir(data_dir));
        let [certificate, key, authority] =
            [paths::ADMIN_CERTIFICATE, paths::ADMIN_KEY, paths::CA_CERTIFICATE].map(|name| dir.join(name));
        let own = TlsCredentials::load(&certificate, &key, &authority)
            .map_err(|e| CliError::Usage(format!("{e} (choose the directory with --admin-cert-dir)")))?;
        let client = Client::https(url, &own).map_err(|e| CliError::Usage(e.to_string()))?;
        Ok(client.with_dry_run(self.is_dry_run))
    }
}
