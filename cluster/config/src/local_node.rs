//! Finds the node of this machine from the directories in `data_dir`, so that no setting needs its number.

use crate::{BootstrapManifest, ClusterFile, NodeAddress, paths};
use std::{
    fs,
    net::UdpSocket,
    path::{Path, PathBuf},
};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LocalNodeError {
    #[error(
        "{data_dir} has no directory for this machine's node of {config}. Mount its disk, or create a node with \
         `namingo-node join` or `namingo-admin cluster init`. If its disk was lost, see \"Replace a node\" in \
         docs/how-to/nodes.md"
    )]
    Missing { data_dir: PathBuf, config: PathBuf },
    #[error(
        "{data_dir} has the directories of the nodes {nodes:?}; keep only one, or say with --id which node this is"
    )]
    Ambiguous { data_dir: PathBuf, nodes: Vec<u64> },
}

impl ClusterFile {
    /// Whether the node has joined or run on this machine. Other directories may be prepared for other machines.
    pub fn is_in_use(&self, id: u64) -> bool {
        let dir = self.node_dir(id);
        dir.join(&self.repository.name).exists() || dir.join(paths::JOINED_MARKER).exists()
    }

    /// The node whose directory is in use here. Before the first start, it is the one with this machine's address.
    ///
    /// # Errors
    /// No directory fits, or several do.
    pub fn local_node(&self) -> Result<u64, LocalNodeError> {
        let is_local = |id: &u64| is_own_address(&self.nodes[id].addresses.raft);
        let mut nodes: Vec<u64> =
            self.nodes.keys().copied().filter(|id| self.node_dir(*id).exists()).collect();

        if nodes.iter().any(|id| self.is_in_use(*id)) {
            nodes.retain(|id| self.is_in_use(*id));
            prefer(&mut nodes, |id| !self.node_dir(*id).join(paths::QUARANTINE_MARKER).exists());
            prefer(&mut nodes, is_local);
        } else if !nodes.is_empty() && self.nodes.len() > 1 && self.nodes.keys().any(is_local) {
            // A machine that has lost its own directory must not take one that waits for another machine.
            nodes.retain(is_local);
        }

        let data_dir = self.data_dir();
        match nodes.as_slice() {
            [only] => Ok(*only),
            [] => Err(LocalNodeError::Missing { data_dir, config: self.path.clone() }),
            _ => Err(LocalNodeError::Ambiguous { data_dir, nodes }),
        }
    }

    /// The node to run, given the value of `NAMINGO_NODE`. The variable counts unless it is outdated: a restore or a
    /// replacement has renumbered its section, or this machine has joined as another node.
    ///
    /// # Errors
    /// There is no variable, and [`ClusterFile::local_node`] fails.
    pub fn choose_node(&self, variable: Option<u64>) -> Result<u64, LocalNodeError> {
        let Some(named) = variable else { return self.local_node() };
        let is_listed = self.nodes.contains_key(&named);
        if is_listed && self.node_dir(named).exists() {
            return Ok(named);
        }
        let has_joined = |id: &u64| self.node_dir(*id).join(paths::JOINED_MARKER).exists();
        Ok(self.local_node().ok().filter(|found| !is_listed || has_joined(found)).unwrap_or(named))
    }
}

/// Keeps the better ones among several nodes, if there are any.
fn prefer(nodes: &mut Vec<u64>, is_better: impl Fn(&u64) -> bool) {
    if nodes.len() > 1 && nodes.iter().any(&is_better) {
        nodes.retain(is_better);
    }
}

/// It sends nothing to the address: only one's own can be bound.
pub(crate) fn is_own_address(address: &NodeAddress) -> bool {
    let mut resolved = address.resolve().into_iter().flatten();
    resolved.any(|at| UdpSocket::bind((at.ip(), 0)).is_ok())
}

/// The directory of a node whose cluster may have replaced that of `node`, in `data_dir` or one level below. A restore
/// and a recovery give the cluster a new ID, and its nodes higher numbers.
pub fn possible_successor(data_dir: &Path, node: u64) -> Option<PathBuf> {
    let cluster_of = |dir: &Path| {
        BootstrapManifest::load(&dir.join(paths::BOOTSTRAP_MANIFEST)).ok().map(|manifest| manifest.cluster_id)
    };
    let own = cluster_of(&paths::node_dir(data_dir, node))?;

    let below = fs::read_dir(data_dir).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut later = below.chain([data_dir.to_owned()]).flat_map(|dir| {
        let numbers = paths::node_numbers(&dir, "").into_iter().filter(move |id| *id > node);
        numbers.map(move |id| paths::node_dir(&dir, id))
    });
    later.find(|dir| cluster_of(dir).is_some_and(|other| other != own))
}
