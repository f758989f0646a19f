//! This node's log, as the crate `backup` reads it.

use crate::{consensus::RaftNode, data_dir::NodeData};
use backup::LocalLog;
use config::ClusterFile;
use raft::{LogExtent, LoggedEntry};
use registry::{Backend, Timestamp};
use std::{collections::BTreeSet, io, path::Path, sync::Arc};
use storage::{Log, Read, StateHeader};

/// Bytes of log that go into one file. A node that stops reads the last file first, which takes 9 s at 2 Mbit/s.
const SEGMENT_BYTES: usize = 2 << 20;

/// The applied log of a node whose consensus has started.
pub fn of_running(cluster: &RaftNode, file: &ClusterFile) -> Arc<dyn LocalLog> {
    // A copy may have another address in its file, but never in its membership.
    let address = file.nodes[&cluster.id()].addresses.raft.to_string();
    Arc::new(RunningLog { cluster: cluster.clone(), address })
}

/// The whole log of a voter, before consensus starts. A cluster's only voter will commit all of that.
pub fn of_opened(node: u64, data: &NodeData) -> io::Result<Arc<dyn LocalLog>> {
    let header = data.store.view().header().clone();
    Ok(Arc::new(OpenedLog { node, header, extent: LogExtent::of(&data.log)?, log: data.log.clone() }))
}

struct RunningLog {
    cluster: RaftNode,
    address: String,
}

impl LocalLog for RunningLog {
    fn node(&self) -> u64 {
        self.cluster.id()
    }

    fn writer(&self) -> String {
        let host = config::bounded_read::read_text(Path::new("/proc/sys/kernel/hostname"));
        let host = host.as_deref().map_or("an unknown host", str::trim);
        format!("node {} at {} on {host}", self.node(), self.address)
    }

    fn is_only_voter(&self) -> bool {
        self.cluster.voters() == BTreeSet::from([self.node()])
    }

    fn last(&self) -> io::Result<u64> {
        self.cluster.last_log_index()
    }

    fn now(&self) -> Timestamp {
        self.cluster.now()
    }

    fn header(&self) -> StateHeader {
        self.cluster.store().view().header().clone()
    }

    fn first(&self) -> u64 {
        match self.cluster.status().purged {
            0 => 0,
            purged => purged + 1,
        }
    }

    fn read(&self, from: u64) -> io::Result<Vec<LoggedEntry>> {
        self.cluster.read_entries(from, SEGMENT_BYTES)
    }
}

struct OpenedLog {
    node: u64,
    header: StateHeader,
    log: Arc<Log>,
    extent: LogExtent,
}

impl LocalLog for OpenedLog {
    fn node(&self) -> u64 {
        self.node
    }

    fn writer(&self) -> String {
        format!("node {}", self.node)
    }

    fn is_only_voter(&self) -> bool {
        true
    }

    fn last(&self) -> io::Result<u64> {
        Ok(self.extent.last)
    }

    /// Its clock has not been checked yet.
    fn now(&self) -> Timestamp {
        Timestamp(self.header.state_time)
    }

    fn header(&self) -> StateHeader {
        self.header.clone()
    }

    fn first(&self) -> u64 {
        self.extent.purged.map_or(0, |purged| purged + 1)
    }

    fn read(&self, from: u64) -> io::Result<Vec<LoggedEntry>> {
        self.extent.read(&self.log, from, SEGMENT_BYTES)
    }
}
