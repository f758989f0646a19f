//! `run`: finds out from the arguments and the environment what to run, one node or an edge of several clusters.

use crate::{
    dev_mode::DevMode,
    fatal_error::{FatalError, NodeResult},
    partitioned_edge,
    process::{stop_signal, systemd},
    start,
};
use clap::Args;
use config::{ClusterFile, PartitionsFile, environment};
use std::path::PathBuf;

#[derive(Args)]
pub struct RunArgs {
    /// The cluster's file [env: NAMINGO_CONFIG] [default: cluster.toml in NAMINGO_DATA_DIR, . or /etc/namingo]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Number of this node, as in [node.N] [env: NAMINGO_NODE] [default: the one in the data directory]
    #[arg(long, value_name = "N")]
    id: Option<u64>,
    /// Run an edge that follows the clusters in this file, instead of one node [env: NAMINGO_PARTITIONS]
    #[arg(long, value_name = "FILE", conflicts_with_all = ["config", "id"])]
    partitions: Option<PathBuf>,
    /// Directory for a second administration socket, node-N.sock [env: NAMINGO_SOCKET_DIR]
    ///
    /// For users who may not enter the data directory. Only Unix accounts that are linked to a user can use it.
    ///
    /// With --partitions, each socket is in a directory with the name of its partition.
    #[arg(long, value_name = "DIR")]
    socket_dir: Option<PathBuf>,
}

impl RunArgs {
    /// Runs until the node stops. Under systemd, some failures lead to a new start instead of an error.
    pub fn run(&self, dev_mode: DevMode) -> NodeResult {
        systemd::supervise(|| self.run_once(dev_mode), || self.cluster_files())
    }

    fn run_once(&self, dev_mode: DevMode) -> NodeResult {
        // The signals are handled only as long as this guard lives.
        let _signals = stop_signal::exit_on_signal_during_start()?;
        let socket_dir = self.socket_dir();

        if let Some(partitions) = self.partitions() {
            return partitioned_edge::run(&partitions, socket_dir.as_deref(), dev_mode);
        }

        let id = self.id()?;
        self.warn_of_outdated_variable(id);
        start::run(&self.config(), id, socket_dir.as_deref(), dev_mode)
    }

    /// The node that each line of the log names. An edge of several clusters has a number in each of them.
    pub fn node_in_log(&self) -> Option<u64> {
        if self.partitions().is_some() {
            return None;
        }
        // The start meets the same error again, and reports it.
        self.id().ok()
    }

    /// The node to run: that of `--id`, or else that of the variable or the data directory.
    fn id(&self) -> Result<u64, FatalError> {
        if let Some(id) = self.id {
            return Ok(id);
        }
        let variable = environment::node().map_err(FatalError::new)?;

        // If nothing names a node and none is found, --id is missing. That is an error of usage.
        let is_named = variable.is_some() || environment::path(environment::PARTITIONS).is_some();
        let fail =
            |reason: String| if is_named { FatalError::new(reason) } else { FatalError::usage(reason) };

        let file = ClusterFile::load(&self.config()).map_err(|error| fail(error.to_string()))?;
        file.choose_node(variable).map_err(|error| fail(error.to_string()))
    }

    /// A restore or a replacement gives a machine another node, but doesn't change its environment.
    fn warn_of_outdated_variable(&self, id: u64) {
        if self.id.is_none()
            && let Ok(Some(named)) = environment::node()
            && named != id
        {
            tracing::warn!(
                "{} is {named}, but the data directory has node {id}, which runs",
                environment::NODE
            );
        }
    }

    fn config(&self) -> PathBuf {
        self.config.clone().unwrap_or_else(environment::config)
    }

    fn socket_dir(&self) -> Option<PathBuf> {
        self.socket_dir.clone().or_else(|| environment::path(environment::SOCKET_DIR))
    }

    /// The file of an edge that follows several clusters.
    fn partitions(&self) -> Option<PathBuf> {
        if let Some(path) = &self.partitions {
            return Some(path.clone());
        }
        // These arguments ask for one node, and win over the variable.
        if self.id.is_some() || self.config.is_some() {
            return None;
        }
        environment::path(environment::PARTITIONS)
    }

    /// The files of the clusters that this process belongs to. There are none if one can't be read: the start itself
    /// reports that.
    fn cluster_files(&self) -> Vec<ClusterFile> {
        let loaded = match self.partitions() {
            Some(path) => PartitionsFile::load(&path).and_then(|file| file.load_clusters()),
            None => ClusterFile::load(&self.config()).map(|file| vec![file]),
        };
        loaded.unwrap_or_default()
    }
}
