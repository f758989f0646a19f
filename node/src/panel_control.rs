//! Serves the control panel's queries to its node: the state of the cluster, and the command logs of all nodes.

use crate::{consensus::RaftNode, jobs::Elections, node_control::NodeController};
use activity::{CommandLog, CommandMatches, CommandQuery};
use admin::{
    BackupControl, DrillControl, NodeControl,
    wire::{BackupStatus, DrillKind, DrillReport, JobView},
};
use futures_util::future::join_all;
use panel::{BoxFuture, ClusterControl, ClusterHealth, MemberHealth};
use raft::RaftRole;
use std::time::Duration;
use storage::codec;

/// The first byte of a command log query. Other requests begin with a version.
pub const COMMAND_LOG_REQUEST: u8 = 0xAC;
/// How long a node may take to search its files.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(3);
/// Largest response between nodes, in bytes. Older commands come with the next page.
const RESPONSE_BYTES_MAX: usize = 60 << 10;

/// The control panel's access to the node.
pub struct PanelControl {
    pub controller: NodeController,
    pub cluster: RaftNode,
    pub command_log: Option<CommandLog>,
    pub elections: Elections,
}

impl ClusterControl for PanelControl {
    fn health(&self) -> BoxFuture<'_, ClusterHealth> {
        Box::pin(async {
            let status = self.controller.cluster_status().await;
            let member = |member: admin::wire::MemberStatus| MemberHealth {
                id: member.id,
                role: member.role,
                addresses: member.addresses,
                is_reachable: member.reachable,
                applied: member.applied,
                state_time: member.state_time.map(|at| at.0),
                clock: member.clock,
                is_disk_full: member.disk_full,
            };
            ClusterHealth {
                cluster: status.cluster_name,
                node: status.node,
                leader: status.leader,
                term: status.term,
                elections: self.elections.borrow().clone(),
                members: status.members.into_iter().map(member).collect(),
            }
        })
    }

    fn transfer_leadership(&self) -> BoxFuture<'_, Result<u64, String>> {
        Box::pin(self.controller.transfer_leader(None))
    }

    fn backups(&self) -> BoxFuture<'_, Result<BackupStatus, String>> {
        Box::pin(self.controller.backup_status())
    }

    fn jobs(&self) -> BoxFuture<'_, (Vec<JobView>, Vec<u64>)> {
        Box::pin(self.controller.jobs())
    }

    fn allows_drills(&self) -> bool {
        self.controller.allows_drills()
    }

    fn start_drill(&self, kind: DrillKind) -> BoxFuture<'_, Result<DrillReport, String>> {
        Box::pin(self.controller.start_drill(kind))
    }

    fn last_drill(&self) -> Option<DrillReport> {
        self.controller.last_drill()
    }

    fn command_log(&self, query: CommandQuery) -> BoxFuture<'_, (CommandMatches, Vec<u64>)> {
        Box::pin(async move {
            let status = self.cluster.status();
            let others =
                status.members.iter().filter(|(id, node)| **id != status.id && node.role != RaftRole::Edge);
            let request = [&[COMMAND_LOG_REQUEST], &*codec::encode_record(&query)].concat();
            let requests = others.map(|(id, _)| async {
                let reply = self.cluster.request(*id, request.clone(), RESPONSE_TIMEOUT).await;
                (*id, reply.ok().and_then(|reply| codec::decode_record::<CommandMatches>(&reply).ok()))
            });
            let (own, others) =
                tokio::join!(search_command_log(self.command_log.clone(), query.clone()), join_all(requests));
            let (mut all, mut unreachable) = (own.unwrap_or_default(), Vec::new());
            for (id, reply) in others {
                match reply {
                    Some(found) => {
                        all.records.extend(found.records);
                        all.is_partial |= found.is_partial;
                    }
                    None => unreachable.push(id),
                }
            }
            all.records.sort_unstable_by_key(|record| std::cmp::Reverse(record.at));
            all.is_partial |= all.records.len() > query.most;
            all.records.truncate(query.most);
            (all, unreachable)
        })
    }
}

async fn search_command_log(
    command_log: Option<CommandLog>,
    query: CommandQuery,
) -> Result<CommandMatches, String> {
    let command_log = command_log.ok_or("this node keeps no commands")?;
    let found = tokio::task::spawn_blocking(move || command_log.search(&query)).await;
    found.map_err(|reason| reason.to_string())?.map_err(|reason| reason.to_string())
}

/// Handles another node's command log query.
pub async fn handle_request(command_log: Option<CommandLog>, request: &[u8]) -> Result<Vec<u8>, String> {
    let query = request
        .get(1..)
        .and_then(|query| codec::decode_record(query).ok())
        .ok_or("no question about commands")?;
    let mut found = search_command_log(command_log, query).await?;
    loop {
        let reply = codec::encode_record(&found);
        if reply.len() <= RESPONSE_BYTES_MAX || found.records.is_empty() {
            return Ok(reply);
        }
        found.records.truncate(found.records.len() / 2);
        found.is_partial = true;
    }
}
