//! Answers the control panel's questions to its node: the state of the cluster, and recent commands of registrars at
//! all nodes.

use crate::{consensus::Peers, control::Operator, jobs::Elections};
use activity::{Activity, Found, Query};
use admin::{
    BackupKeeper, Control, Driller,
    wire::{BackupStatus, DrillKind, DrillReport, JobView},
};
use futures_util::future::join_all;
use panel::{Cluster, Health, Later, Member};
use raft::Role;
use std::time::Duration;
use storage::codec;

/// The first octet of a request for commands. Other requests begin with a version.
pub const ACTIVITY: u8 = 0xAC;
/// How long a node may take to search its files.
const ANSWER_LIMIT: Duration = Duration::from_secs(3);
/// Largest answer between nodes, in octets. Older commands come with the next page.
const ANSWER_MAX: usize = 60 << 10;

/// The control panel's access to the node.
pub struct Desk {
    pub operator: Operator,
    pub cluster: Peers,
    pub activity: Option<Activity>,
    pub elections: Elections,
}

impl Cluster for Desk {
    fn health(&self) -> Later<'_, Health> {
        Box::pin(async {
            let status = self.operator.status().await;
            let member = |member: admin::wire::Member| Member {
                id: member.id,
                role: member.role,
                addresses: member.addresses,
                is_reachable: member.reachable,
                applied: member.applied,
                state_time: member.state_time.map(|at| at.0),
                clock: member.clock,
                is_disk_full: member.disk_full,
            };
            Health {
                cluster: status.cluster_name,
                node: status.node,
                leader: status.leader,
                term: status.term,
                elections: self.elections.borrow().clone(),
                members: status.members.into_iter().map(member).collect(),
            }
        })
    }

    fn move_leader(&self) -> Later<'_, Result<u64, String>> {
        Box::pin(self.operator.transfer(None))
    }

    fn backups(&self) -> Later<'_, Result<BackupStatus, String>> {
        Box::pin(self.operator.backups())
    }

    fn jobs(&self) -> Later<'_, (Vec<JobView>, Vec<u64>)> {
        Box::pin(self.operator.jobs())
    }

    fn allows_drills(&self) -> bool {
        self.operator.allows_drills()
    }

    fn start_drill(&self, kind: DrillKind) -> Later<'_, Result<DrillReport, String>> {
        Box::pin(self.operator.start_drill(kind))
    }

    fn last_drill(&self) -> Option<DrillReport> {
        self.operator.last_drill()
    }

    fn activity(&self, query: Query) -> Later<'_, (Found, Vec<u64>)> {
        Box::pin(async move {
            let status = self.cluster.status();
            let others =
                status.members.iter().filter(|(id, node)| **id != status.id && node.role != Role::Edge);
            let question = [&[ACTIVITY], &*codec::encode_record(&query)].concat();
            let asked = others.map(|(id, _)| async {
                let reply = self.cluster.request(*id, question.clone(), ANSWER_LIMIT).await;
                (*id, reply.ok().and_then(|reply| codec::decode_record::<Found>(&reply).ok()))
            });
            let (own, others) = tokio::join!(find(self.activity.clone(), query.clone()), join_all(asked));
            let (mut all, mut silent) = (own.unwrap_or_default(), Vec::new());
            for (id, reply) in others {
                match reply {
                    Some(found) => {
                        all.records.extend(found.records);
                        all.is_partial |= found.is_partial;
                    }
                    None => silent.push(id),
                }
            }
            all.records.sort_unstable_by_key(|record| std::cmp::Reverse(record.at));
            all.is_partial |= all.records.len() > query.most;
            all.records.truncate(query.most);
            (all, silent)
        })
    }
}

async fn find(activity: Option<Activity>, query: Query) -> Result<Found, String> {
    let activity = activity.ok_or("this node keeps no commands")?;
    let found = tokio::task::spawn_blocking(move || activity.search(&query)).await;
    found.map_err(|why| why.to_string())?.map_err(|why| why.to_string())
}

/// Answers another node's request for commands.
///
/// # Errors
/// The request or the files can't be read.
pub async fn answer(activity: Option<Activity>, question: &[u8]) -> Result<Vec<u8>, String> {
    let query = question
        .get(1..)
        .and_then(|query| codec::decode_record(query).ok())
        .ok_or("no question about commands")?;
    let mut found = find(activity, query).await?;
    loop {
        let reply = codec::encode_record(&found);
        if reply.len() <= ANSWER_MAX || found.records.is_empty() {
            return Ok(reply);
        }
        found.records.truncate(found.records.len() / 2);
        found.is_partial = true;
    }
}
