//! `run`: finds out from the arguments and the environment what to run, one node or an edge of several clusters.

use crate::{
    dev_mode::DevMode,
    fatal_error::{FatalError, NodeResult},
    partitioned_edge,
    process::{port_reservation::PortReservation, stop_signal, systemd},
    start,
};
use clap::Args;
use config::{ClusterFile, PartitionsFile, environment};
use std::path::{Path, PathBuf};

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

    /// Reserves nothing if the node or its file is unknown: the start reports that.
    pub fn reserve_ports(&self) -> PortReservation {
        if let Some(id) = self.node_in_log()
            && let Ok(file) = ClusterFile::load(&self.config())
        {
            return PortReservation::of_node(&file, id);
        }
        PortReservation::default()
    }

    /// The node that each line of the log names. An edge of several clusters has a number in each of them.
    pub fn node_in_log(&self) -> Option<u64> {
        if self.partitions().is_some() {
            return None;
        }
        // The start meets the same error again, and reports it.
        self.id().ok()
    }

    /// The node to run. `--id` comes first, then `NAMINGO_NODE`, then the node in the data directory. But the directory
    /// wins over a variable that is outdated: see [`ClusterFile::choose_node`].
    fn id(&self) -> Result<u64, FatalError> {
        if let Some(id) = self.id {
            return Ok(id);
        }
        let variable = environment::node().map_err(FatalError::new)?;

        // A failure below is an error of usage only if the operator has not said what to run: then --id is missing.
        // `NAMINGO_PARTITIONS` says that too, even though --config has overridden it here.
        let has_target = variable.is_some() || environment::path(environment::PARTITIONS).is_some();
        let fail =
            |reason: String| if has_target { FatalError::new(reason) } else { FatalError::usage(reason) };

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

    fn partitions(&self) -> Option<PathBuf> {
        partitions_file(self.partitions.as_deref(), self.config.as_deref(), self.id)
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

/// The file of an edge that follows several clusters, given the three arguments with these names. `None` means that the
/// command is about one node.
pub fn partitions_file(partitions: Option<&Path>, config: Option<&Path>, id: Option<u64>) -> Option<PathBuf> {
    if let Some(path) = partitions {
        return Some(path.to_owned());
    }
    // These arguments ask for one node, and win over the variable.
    if id.is_some() || config.is_some() {
        return None;
    }
    environment::path(environment::PARTITIONS)
}
