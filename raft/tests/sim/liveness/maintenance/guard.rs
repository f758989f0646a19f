//! Asks the product's guard. The admin API is not simulated, so this collects the nodes' reports in its place. It knows
//! nothing about the faults.

use crate::shared_run_state::World;
use futures_util::future::join_all;
use raft::{RaftRole, RaftStatus};
use registry::cluster::quorum::{Quorum, VoterChange};
use std::{collections::BTreeMap, time::Duration};

/// Both as in `cluster status`.
const STATUS_TIMEOUT: Duration = Duration::from_millis(500);
const LAG_MAX_MS: i64 = 10_000;

/// The voters as node `via` sees them before `change`. `None` if that node is down.
pub async fn survey(world: &World, via: u64, change: VoterChange) -> Option<Quorum> {
    let (node, group) = world.node(via)?;
    let asking = node.clone();
    let asked = group.spawn(async move {
        if let VoterChange::Remove(id) = change
            && asking.voters().contains(&id)
        {
            asking.wait_for_new_entry(id).await;
        }
        let own = asking.status();
        let mut calls = Vec::new();
        for (id, member) in &own.members {
            if member.role == RaftRole::Voter {
                calls.push(asking.status_of(*id, STATUS_TIMEOUT));
            }
        }
        let responses = join_all(calls).await;
        (own, responses)
    });
    let (own, responses) = asked.await.ok()?;
    let statuses: Vec<RaftStatus> = responses.into_iter().flatten().collect();

    let leader = statuses.iter().find(|status| Some(status.id) == own.leader);
    let leading = leader.and_then(|leader| world.node(leader.id));
    let overdue =
        leading.map(|(node, group)| group.clock.enter(|| node.health().overdue)).unwrap_or_default();
    let newest_ms = statuses.iter().map(|status| status.state_time.0).max()?;

    let mut answering = BTreeMap::new();
    for status in &statuses {
        let id = status.id;
        let (voter, group) = world.node(id)?;
        let mut facts = group.clock.enter(|| voter.voter_facts());
        facts.is_starting = world.lock().deployment.joining.contains(&id);
        facts.is_behind = newest_ms - status.state_time.0 > LAG_MAX_MS;
        facts.overdue_ms = overdue.get(&id).map_or(0, |time| time.as_millis() as u64);
        if id != via {
            facts.clock_offset_ms = own.offsets.get(&id).copied();
        }
        answering.insert(id, facts);
    }
    Some(Quorum {
        leader: leader.map(|leader| leader.id),
        voter_sets: node.voter_sets(leader),
        answering,
        ..Quorum::default()
    })
}
