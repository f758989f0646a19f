//! The global options that choose the node which gets a request.

use crate::output::{self, result::CliError};
use admin::Client;
use clap::Args;
use config::{ClusterFile, InstalledService, TlsCredentials, command_hint, environment, is_listening, paths};
use std::{
    path::{Path, PathBuf},
    sync::Once,
};

pub const OPTIONS_HEADING: &str = "Which node to ask";
/// The help of `--config`, for commands that use [`TargetNode::cluster_file`].
pub const CONFIG_HELP: &str = "The cluster's file [env: NAMINGO_CONFIG] [default: DATA_DIR/cluster.toml, or else cluster.toml or \
    /etc/namingo/cluster.toml]";

#[derive(Debug, Args)]
#[command(next_help_heading = OPTIONS_HEADING)]
pub struct TargetNode {
    /// The directory that holds node-1, node-2 and so on: `data_dir` of cluster.toml [env: NAMINGO_DATA_DIR]
    /// [default: that of the file in NAMINGO_CONFIG, else ./data/dev, else /var/lib/namingo or that of the service]
    #[arg(long, value_name = "DIR", global = true)]
    data_dir: Option<PathBuf>,

    /// The node of this machine to ask, through its socket: its number, or as a flag also its label in cluster.toml
    /// [env: NAMINGO_NODE] [default: the first one in the directory that runs]
    #[arg(id = "node", long = "node", value_name = "N", global = true, conflicts_with = "endpoint")]
    node_argument: Option<String>,

    /// The number of that node.
    #[arg(skip)]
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

    /// The node in the --socket-dir, or else the package's service.
    #[arg(skip)]
    service: Option<InstalledService>,
}

/// The data directory of `namingo-node dev`.
const DEV_DIR: &str = "./data/dev";

/// Prints each kind of note once, although a command may look for its files several times.
fn note_once(once: &Once, note: Option<String>) {
    if let Some(note) = note {
        once.call_once(|| output::aside(&format!("namingo-admin: {note}")));
    }
}

/// What this user may not look at counts as present.
fn is_present(dir: &Path) -> bool {
    dir.try_exists().unwrap_or(true)
}

impl TargetNode {
    /// Fills in what the flags leave open. A flag that chooses a node also overrides the variables that would choose
    /// one in another way, so that a command for a local copy never reaches a remote registry.
    pub fn with_environment(mut self) -> Result<TargetNode, CliError> {
        if self.data_dir.is_none() && self.socket_dir.is_none() && self.endpoint.is_none() {
            if self.node_argument.is_none() {
                self.endpoint = environment::text(environment::ENDPOINT);
            }
            if self.endpoint.is_none() {
                self.socket_dir = environment::path(environment::SOCKET_DIR);
            }
        }
        if self.node_argument.is_none() && self.endpoint.is_none() {
            self.node = environment::node().map_err(|e| CliError::Usage(e.to_string()))?;
        }
        self.data_dir = self.data_dir.or_else(|| environment::path(environment::DATA_DIR));
        self.admin_cert_dir = self.admin_cert_dir.or_else(|| environment::path(environment::ADMIN_CERT_DIR));
        let beside_socket = self.socket_dir.as_deref().and_then(InstalledService::running_in);
        self.service = beside_socket.or_else(InstalledService::find);

        // This comes last, because a label is in the file that the other options lead to.
        if let Some(text) = &self.node_argument {
            self.node = Some(text.parse().or_else(|_| self.node_with_label(text))?);
        }
        Ok(self)
    }

    fn node_with_label(&self, label: &str) -> Result<u64, CliError> {
        let error = |reason: String| CliError::Usage(format!("--node {label}: {reason}"));
        let path = self.cluster_file(None);
        let file = ClusterFile::load(&path).map_err(|cause| {
            error(format!("the labels can't be read, so give the node's number: {cause}"))
        })?;

        let labels: Vec<(u64, &str)> = file
            .nodes
            .iter()
            .filter_map(|(id, node)| Some((*id, node.placement.label.as_deref()?)))
            .collect();
        let mut found = labels.iter().filter(|(_, own)| own.to_lowercase() == label.to_lowercase());
        match (found.next(), found.next()) {
            (Some((id, _)), None) => Ok(*id),
            (Some(_), Some(_)) => Err(error("several nodes have this label; give the node's number".into())),
            (None, _) if labels.is_empty() => {
                Err(error(format!("{} has no labels; give the node's number", path.display())))
            }
            (None, _) => {
                let known: Vec<String> = labels.iter().map(|(id, own)| format!("{id} ({own})")).collect();
                Err(error(format!("no node has this label; {} has {}", path.display(), known.join(", "))))
            }
        }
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

    /// The data directory of a node to work with. Names the service's if that is another one.
    fn local_data_dir(&self) -> Result<PathBuf, CliError> {
        static NOTED: Once = Once::new();
        let dir = self.data_dir()?;
        note_once(&NOTED, self.service.as_ref().and_then(|service| service.data_dir_note(&dir)));
        Ok(dir)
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
        let installed =
            Some(self.installed_dir()).filter(|dir| !Path::new(DEV_DIR).is_dir() && is_present(dir));
        Ok(installed.unwrap_or_else(|| DEV_DIR.into()))
    }

    /// `/var/lib/namingo`, unless no node runs there and the service has its node elsewhere, as after a restore.
    fn installed_dir(&self) -> PathBuf {
        let usual = environment::installed(environment::INSTALLED_DATA_DIR);
        let runs = |id: u64| is_listening(&paths::admin_socket(&usual, id));
        let service = self.service.as_ref().filter(|it| it.node.is_some() && !it.uses_data_dir(&usual));
        let elsewhere = service.filter(|_| !paths::node_numbers(&usual, "").into_iter().any(runs));
        elsewhere.and_then(|service| service.data_dir.clone()).unwrap_or(usual)
    }

    /// Names the service's file if a command uses another one.
    pub fn note_other_config(&self, config: &Path) {
        static NOTED: Once = Once::new();
        note_once(&NOTED, self.service.as_ref().and_then(|service| service.config_note(config)));
    }

    /// The file of an existing cluster. `flag` is the command's `--config`.
    pub fn cluster_file(&self, flag: Option<&Path>) -> PathBuf {
        let path = self.named_cluster_file(flag);
        let is_chosen =
            flag.is_some() || self.data_dir.is_some() || environment::path(environment::CONFIG).is_some();

        // The source directory has an example file, which must not hide the demo unless its cluster was created.
        let is_unused =
            || !path.exists() || ClusterFile::load(&path).is_ok_and(|file| !file.data_dir().exists());
        let path =
            environment::config_in(Path::new(DEV_DIR)).filter(|_| !is_chosen && is_unused()).unwrap_or(path);
        self.note_other_config(&path);
        path
    }

    /// The same for a cluster that is yet to be created, and so is not the demo.
    pub fn new_cluster_file(&self, flag: Option<&Path>) -> PathBuf {
        let path = self.named_cluster_file(flag);
        self.note_other_config(&path);
        path
    }

    fn named_cluster_file(&self, flag: Option<&Path>) -> PathBuf {
        let in_data_dir = || environment::config_in(self.data_dir.as_deref()?);
        flag.map(Path::to_owned).or_else(in_data_dir).unwrap_or_else(environment::config)
    }

    /// The node to use among those in a data directory.
    pub fn node(&self, data_dir: &Path) -> u64 {
        // where a cluster was bootstrapped, there are directories of nodes that run elsewhere
        let of_service = self.service.as_ref().filter(|it| it.uses_data_dir(data_dir)).and_then(|it| it.node);
        let rank =
            |id: &u64| (!is_listening(&paths::admin_socket(data_dir, *id)), Some(*id) != of_service, *id);
        let first = || match paths::node_numbers(data_dir, "").as_slice() {
            [only] => Some(*only),
            all => all.iter().copied().min_by_key(rank),
        };
        self.node.or_else(first).unwrap_or(1)
    }

    fn socket(&self) -> Result<PathBuf, CliError> {
        let shared = |dir: &Path| {
            let first = || paths::node_numbers(dir, ".sock").first().copied();
            paths::shared_socket(dir, self.node.or_else(first).unwrap_or(1))
        };
        if let Some(dir) = &self.socket_dir {
            return Ok(shared(dir));
        }
        let dir = self.local_data_dir()?;
        let own = paths::admin_socket(&dir, self.node(&dir));
        let is_for_others = own.try_exists().is_err() && dir == self.installed_dir();
        Ok(if is_for_others {
            shared(&environment::installed(environment::INSTALLED_SOCKET_DIR))
        } else {
            own
        })
    }

    /// The directory of a node on this machine, and the node's id, for commands that work on files.
    pub fn directory(&self) -> Result<(PathBuf, u64), CliError> {
        match &self.endpoint {
            Some(_) => Err(CliError::Usage(
                "this works on the files of a node of this machine: use --data-dir and --node, not --endpoint".into(),
            )),
            None => {
                let dir = self.local_data_dir()?;
                let node = self.node(&dir);
                Ok((paths::node_dir(&dir, node), node))
            }
        }
    }

    /// The directory of a node, for a command whose result is worthless if it is that of a former cluster. Unless the
    /// user has chosen one, it fails if this machine has a sign of a registry that has taken its place.
    pub fn live_directory(&self) -> Result<PathBuf, CliError> {
        let (dir, node) = self.directory()?;
        if self.data_dir.is_some() || self.node.is_some() || environment::path(environment::CONFIG).is_some()
        {
            return Ok(dir);
        }

        // For a directory that is missing or closed, the caller has the better message.
        if !dir.exists() {
            return Ok(dir);
        }

        let data_dir = self.data_dir()?;
        let runs = |dir: &Path| is_listening(&dir.join(paths::ADMIN_SOCKET));
        let service =
            self.service.as_ref().filter(|it| !it.uses_data_dir(&data_dir) || it.node != Some(node));
        let of_service = service.and_then(InstalledService::node_dir);
        let is_running = runs(&dir);
        let other = if is_running {
            of_service.filter(|other| runs(other))
        } else {
            of_service.or_else(|| config::possible_successor(&data_dir, node))
        };

        if let Some(other) = other {
            return Err(CliError::Failed(format!(
                "{} may be left from an earlier registry, because there is also {}. Choose one with --data-dir and --node",
                dir.display(),
                other.display()
            )));
        }
        if !is_running {
            output::aside(&format!(
                "namingo-admin: {} doesn't run. If the registry runs elsewhere, it may have newer keys",
                dir.display()
            ));
        }
        Ok(dir)
    }

    pub fn client(&self) -> Result<Client, CliError> {
        match &self.endpoint {
            Some(url) => self.remote(url, &self.data_dir()?),
            None => {
                let socket = self.socket()?;
                // Such a node has no socket, and "not running" would mislead.
                let marker = socket.with_file_name(paths::BEHIND_ARCHIVE_MARKER);
                if let Ok(reason) = crate::input::read_bytes(&marker, crate::input::SMALL_FILE_MAX) {
                    let endpoint = socket.display().to_string();
                    let reason = String::from_utf8_lossy(&reason).trim_end().to_owned();
                    return Err(CliError::Call(admin::CallError::Unreachable { endpoint, reason }));
                }
                Ok(Client::socket(&socket).with_dry_run(self.is_dry_run))
            }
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
