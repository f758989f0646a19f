//! Puts what this node measures into the form that [`Quorum::check`] takes.

use crate::{
    health::{
        disk::{DiskCondition, STALL_TIMEOUT},
        is_majority,
        voters::VoterReport,
    },
    leadership::{eligibility::Eligibility, status::RaftStatus},
    network::Network,
    peer::messages::PeerRequest,
    shared_node_state::Node,
    type_config::TypeConfig,
};
use openraft::type_config::TypeConfigExt;
use registry::cluster::{
    drill_results,
    quorum::{Quorum, VoterDisk, VoterFacts},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// An idle leader writes about once a second. A disk that hangs on that entry is reported as stalled within this time.
const NEW_ENTRY_TIMEOUT: Duration = Duration::from_secs(STALL_TIMEOUT.as_secs() + 2);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const STATUS_TIMEOUT: Duration = Duration::from_millis(500);

/// What a node knows about itself.
pub(crate) fn own<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    eligibility: &Eligibility<C, N>,
) -> VoterFacts {
    eligibility.clocks.check(node);
    let health = eligibility.health();
    let disk = match health.disk.condition {
        _ if node.store.space().is_full() => VoterDisk::Full,
        DiskCondition::Healthy => VoterDisk::Healthy,
        DiskCondition::Slow => VoterDisk::Slow { sync_ms: health.disk.sync.as_millis() as u64 },
        DiskCondition::Stalled => VoterDisk::Stalled,
    };
    VoterFacts {
        may_lead: Some(eligibility.may_lead()),
        clock_offset_ms: Some(0),
        disk,
        stall_ms: health.stall.map_or(0, |stall| stall.duration.as_millis() as u64),
        is_stepping_aside: health.is_stepping_aside,
        stuck_links: health.stuck_links,
        silent_links: health.silent_links,
        ..VoterFacts::default()
    }
}

/// What a peer's answer to a probe says about the peer itself.
pub(super) fn reported(report: &VoterReport) -> VoterFacts {
    let is_stalled = Duration::from_millis(report.sync_ms) >= STALL_TIMEOUT;
    VoterFacts {
        is_behind: !report.is_working,
        may_lead: Some(report.may_lead),
        disk: if is_stalled { VoterDisk::Stalled } else { VoterDisk::Slow { sync_ms: report.sync_ms } },
        stuck_links: report.stuck_links.clone(),
        ..VoterFacts::default()
    }
}

/// On the leader: the voters, according to its last probes.
pub(super) fn probed<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    eligibility: &Eligibility<C, N>,
) -> Quorum {
    let voters = BTreeSet::from_iter(node.voters());
    let offsets = eligibility.clocks.offsets();
    let overdue = eligibility.health().overdue;

    let mut answering = BTreeMap::from([(node.id, own(node, eligibility))]);
    for (id, report) in node.measured.voters.reports() {
        let mut facts = reported(&report);
        facts.silent_links = &(&voters - &report.answering) | &report.lossy_links;
        facts.silent_links.remove(&id);
        facts.clock_offset_ms = offsets.get(&id).copied();
        facts.overdue_ms = overdue.get(&id).map_or(0, |time| time.as_millis() as u64);
        answering.insert(id, facts);
    }
    Quorum {
        leader: node.leader().map(|(id, _)| id),
        voter_sets: node.configs(),
        answering,
        // The store reports a failed read itself.
        has_drill: drill_results::running(&node.store.view()).is_ok_and(|drills| !drills.is_empty()),
        ..Quorum::default()
    }
}

/// Waits until a majority of the voters without `removed` has stored a new entry, or until the reports say why not.
pub(crate) async fn wait_for_new_entry<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    eligibility: &Eligibility<C, N>,
    removed: u64,
) {
    let until = C::now() + NEW_ENTRY_TIMEOUT;
    let mut last_old_index = None;
    while C::now() < until {
        let status: Option<RaftStatus> = match node.leader() {
            Some((id, _)) if id == node.id => Some(eligibility.status()),
            Some((id, _)) => node.call(id, &PeerRequest::Status, STATUS_TIMEOUT).await.ok(),
            None => None,
        };
        if let Some(RaftStatus { last_log, mut voters, matched, .. }) = status {
            let old = *last_old_index.get_or_insert(last_log);
            let storing = matched.into_iter().filter(|(_, index)| *index > old).map(|(id, _)| id).collect();
            voters.remove(&removed);
            if is_majority(&[voters], &storing) {
                return;
            }
        }
        C::sleep(POLL_INTERVAL).await;
    }
}
