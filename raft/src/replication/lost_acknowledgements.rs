//! Detects a node whose disk went back in time, as after a restore from a VM snapshot. It must not vote again: with
//! its vote, a leader could be elected that lacks acknowledged writes.
//!
//! Only the leader that got the acknowledgements can notice it. It tells the node, which checks its own log.

use crate::{
    log,
    network::Network,
    shared_node_state::Node,
    type_config::{TypeConfig, Vote},
};
use std::io;

impl<C: TypeConfig, N: Network> Node<C, N> {
    /// Says what is wrong if this node lacks the entry `index`, which it has acknowledged to `leader`.
    pub(crate) fn find_lost_entries(&self, leader: Vote, index: u64) -> io::Result<Option<String>> {
        let last = log::store::last_log_id(&self.log)?.map_or(0, |id| id.index).max(self.store.applied());
        // A later leader may cut the log. Its vote is stored before that, so the vote is read after the log.
        let is_lost = last < index && log::store::vote(&self.log)? == Some(leader);

        Ok(is_lost.then(|| {
            format!(
                "node {} has acknowledged entry {index} to node {}, but its log ends at {last}, as after a restore \
                 from a VM snapshot",
                self.id, leader.leader_id.node_id
            )
        }))
    }
}
