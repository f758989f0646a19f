//! What a node is started with. Each step of the start reads it, and none changes it.

use crate::{dev_mode::DevMode, partition_member::PartitionMember};
use config::{ClusterFile, ConfiguredRole, NodeBundle, NodeSection};
use net::Shutdown;
use std::path::Path;
use tokio::runtime;

#[derive(Clone, Copy)]
pub struct StartContext<'a> {
    pub file: &'a ClusterFile,
    pub bundle: &'a NodeBundle,
    /// The directory for a second administration socket.
    pub socket_dir: Option<&'a Path>,
    pub dev_mode: DevMode,
    pub raft_threads: &'a runtime::Handle,
    /// Set if the node is one partition of an edge. That process has other nodes too. It handles the signals and
    /// opens the public services for all of them.
    pub partition: Option<&'a PartitionMember>,
}

impl<'a> StartContext<'a> {
    /// This node's section of the cluster's file. Loading the bundle has checked that it exists.
    pub fn section(&self) -> &'a NodeSection {
        &self.file.nodes[&self.bundle.node]
    }

    /// An edge's state has only public rows, so it runs nothing that reads the others.
    pub fn is_edge(&self) -> bool {
        self.section().role == ConfiguredRole::Edge
    }

    /// What stops a partition, instead of the signals.
    pub fn partition_stop(&self) -> Option<Shutdown> {
        self.partition.map(|member| member.stop.clone())
    }
}
