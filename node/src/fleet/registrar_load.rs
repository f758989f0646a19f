//! Adds up the load that registrars cause at all nodes.

use super::Fleet;
use futures_util::future::join_all;
use operations::{ClusterLoad, RegistrarLoad};
use raft::RaftRole;
use registry::RegistrarId;
use std::{cmp::Reverse, time::Duration};
use storage::{StorageError, codec};

/// The first byte of a request for the load. An optional registrar's number follows.
pub const LOAD_REQUEST: u8 = 0xD7;
const TIMEOUT: Duration = Duration::from_secs(1);
/// A node reports its busiest registrars. This many always fit into one response.
const REGISTRARS_MAX: usize = 1000;

type NodeLoad = Vec<(RegistrarId, RegistrarLoad)>;

impl Fleet {
    /// The response to [`LOAD_REQUEST`].
    pub fn handle_load_request(&self, request: &[u8]) -> Result<Vec<u8>, StorageError> {
        let only = codec::decode_record(request.get(1..).unwrap_or_default())?;
        Ok(codec::encode_record(&self.own_load(only)))
    }

    /// The load of one registrar, or of all.
    pub async fn cluster_load(&self, only: Option<RegistrarId>) -> ClusterLoad {
        let mut members = self.cluster.status().members;
        members.retain(|_, node| node.role != RaftRole::Edge);
        let nodes = Vec::from_iter(members.into_keys());
        let reports = join_all(nodes.iter().map(|node| self.load_at(*node, only))).await;

        let mut all = ClusterLoad::default();
        for (node, report) in nodes.into_iter().zip(reports) {
            let Some(report) = report else {
                all.missing_nodes.push(node);
                continue;
            };
            for (id, load) in report {
                let sum = all.registrars.entry(id).or_default();
                sum.last_minute = sum.last_minute.plus(load.last_minute);
                sum.throttled_for_s = sum.throttled_for_s.max(load.throttled_for_s);
            }
        }
        all
    }

    async fn load_at(&self, node: u64, only: Option<RegistrarId>) -> Option<NodeLoad> {
        if node == self.cluster.id() {
            return Some(self.own_load(only));
        }
        // Pages don't wait for a node that was silent a moment ago.
        if self.timed_out().contains(&node) {
            return None;
        }
        let request = [&[LOAD_REQUEST], &*codec::encode_record(&only)].concat();
        let response = self.cluster.request(node, request, TIMEOUT).await.ok()?;
        codec::decode_record(&response).ok()
    }

    fn own_load(&self, only: Option<RegistrarId>) -> NodeLoad {
        let mut all = self.state().load_rates.current();
        all.retain(|(id, _)| only.is_none_or(|only| only == *id));
        all.sort_by_key(|(_, load)| Reverse(load.last_minute.commands.max(load.last_minute.writes)));
        all.truncate(REGISTRARS_MAX);
        all
    }
}
