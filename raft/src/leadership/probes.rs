//! Probes the voters, independently of consensus, and acts on the answers.
//!
//! Every second, a node asks them for the time and whether they can lead. A voter also asks the others for their
//! reports, and every few seconds sends them a large message. A node whose clock has jumped looks for a witness.

use super::{
    eligibility::{Eligibility, RESPONSE_TIMEOUT, TimeReply},
    handover::automatic::AutomaticHandover,
};
use crate::{
    clock_trust::{ClockSample, ClockState, SKEW_MAX_MS, VoterClock, ahead_ms},
    health::{
        disk::STALL_TIMEOUT,
        voters::{ProbeResult, VoterReport},
    },
    network::{Network, PeerCallError, TrafficClass},
    peer::messages::PeerRequest,
    shared_node_state::Node,
    type_config::{NodeInfo, TypeConfig},
};
use futures_util::future::{join, join_all};
use openraft::type_config::TypeConfigExt;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Weak},
    time::Duration,
};

/// How often voters ask each other: normally, and until a majority has answered once.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
const FIRST_PROBE_INTERVAL: Duration = Duration::from_millis(100);
/// A large probe fills a jumbo frame.
const LARGE_PROBE_BYTES: usize = 16 << 10;
const LARGE_PROBE_INTERVAL: Duration = Duration::from_secs(3);
/// Its size adds a second.
const LARGE_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// Starts probing, until the node is gone. The references are weak, so that the tasks don't keep it alive.
pub(crate) fn spawn<C: TypeConfig, N: Network>(eligibility: &Arc<Eligibility<C, N>>) {
    drop(C::spawn(send_small_probes(Arc::downgrade(eligibility))));
    drop(C::spawn(send_large_probes(Arc::downgrade(&eligibility.node))));
}

async fn send_small_probes<C: TypeConfig, N: Network>(eligibility: Weak<Eligibility<C, N>>) {
    let mut elects = false;
    let mut was_stalled = false;
    let mut handover = AutomaticHandover::new();

    loop {
        let Some(own) = eligibility.upgrade() else { return };
        let since = own.clocks.check(&own.node);
        log_disk_change(&mut was_stalled, own.is_disk_stalled());

        let voters = own.node.voters();
        let is_voter = voters.contains(&own.node.id);
        own.clocks.begin_round();
        let responses = probe_voters(&own.node, &voters).await;
        own.inbound.record_round(responses.iter().map(|sample| sample.id));

        // The clock may have moved during the round.
        own.clocks.check(&own.node);
        own.clocks.evaluate(&responses, voters.len(), is_voter, since);
        if own.clocks.has_jumped() {
            let answers =
                join_all(responses.iter().map(|sample| ask_for_steadiness(&own.node, *sample))).await;
            own.clocks.evaluate_step(own.node.id, &own.node.configs(), &answers);
        }
        let clock = own.clocks.state();
        own.node.pacing.set_deferring(own.defers());

        let may_lead = own.may_lead();
        if elects != may_lead {
            elects = may_lead;
            if is_voter && !own.is_shutting_down() {
                let not = if elects { "" } else { "not " };
                let disk_full = own.node.store.space().is_full();
                tracing::info!(%clock, disk_full, "this node may {not}lead");
            }
            own.node.raft.runtime_config().elect(elects);
        }

        if may_lead && is_voter {
            preconnect(&own.node, &responses);
        }
        handover.check(&own).await;

        // A strong reference would keep the node alive during the sleep.
        drop(own);
        C::sleep(if clock == ClockState::Unknown { FIRST_PROBE_INTERVAL } else { PROBE_INTERVAL }).await;
    }
}

fn log_disk_change(was_stalled: &mut bool, is_stalled: bool) {
    if std::mem::replace(was_stalled, is_stalled) == is_stalled {
        return;
    }
    if is_stalled {
        tracing::error!("the log's disk has not completed a write for {} s", STALL_TIMEOUT.as_secs());
    } else {
        tracing::info!("the log's disk completes writes again");
    }
}

/// Keeps the connections open that a new leader needs, so that a failover waits for no handshake.
fn preconnect<C: TypeConfig, N: Network>(own: &Node<C, N>, answered: &[ClockSample]) {
    for (id, voter) in own.members().into_iter().filter(|(id, _)| answered.iter().any(|it| it.id == *id)) {
        own.net.preconnect(id, &voter, TrafficClass::Raft);
        own.net.preconnect(id, &voter, TrafficClass::Entries);
    }
}

/// Records the reports of the other voters, and returns the clocks of those that answer in time.
async fn probe_voters<C: TypeConfig, N: Network>(own: &Node<C, N>, voters: &[u64]) -> Vec<ClockSample> {
    let is_voter = voters.contains(&own.id);
    let others = voters.iter().copied().filter(|id| *id != own.id);
    let asked = others.map(|id| async move {
        let report = async { if is_voter { Some(ask_for_report(own, id).await) } else { None } };
        let (time, report) = join(ask_for_time(own, id), report).await;
        (id, time, report)
    });

    let mut samples = Vec::new();
    let mut results = BTreeMap::new();
    for (id, time, report) in join_all(asked).await {
        samples.extend(time);
        if let Some(report) = report {
            results.insert(id, report.map_or(ProbeResult::Silent, ProbeResult::Report));
        }
    }
    own.measured.voters.record_round(results);
    samples
}

async fn ask_for_time<C: TypeConfig, N: Network>(own: &Node<C, N>, id: u64) -> Option<ClockSample> {
    let before = own.wall_clock();
    let reply: TimeReply = own.call(id, &PeerRequest::Time, RESPONSE_TIMEOUT).await.ok()?;
    let middle = before.plus_ms((own.wall_clock().0 - before.0) / 2);
    let offset_ms = ahead_ms(reply.at, middle);
    let TimeReply { declines_to_lead, jumped, .. } = reply;
    Some(ClockSample { id, offset_ms, declines_to_lead, jumped })
}

/// Completes a voter's sample with what decides whether it is a witness.
async fn ask_for_steadiness<C: TypeConfig, N: Network>(own: &Node<C, N>, sample: ClockSample) -> VoterClock {
    let ClockSample { id, offset_ms, jumped, .. } = sample;
    // It can't be one, and a leader with a wrong clock should hand over without another round trip.
    if jumped || offset_ms.abs() > SKEW_MAX_MS {
        return VoterClock { id, offset_ms, steady_for: None };
    }

    let steady_ms = own.call::<Option<u64>>(id, &PeerRequest::ClockSteady, RESPONSE_TIMEOUT).await;
    VoterClock { id, offset_ms, steady_for: steady_ms.ok().flatten().map(Duration::from_millis) }
}

async fn ask_for_report<C: TypeConfig, N: Network>(
    own: &Node<C, N>,
    id: u64,
) -> Result<VoterReport, PeerCallError> {
    own.call(id, &PeerRequest::Probe { padding: Vec::new() }, RESPONSE_TIMEOUT).await
}

async fn send_large_probes<C: TypeConfig, N: Network>(node: Weak<Node<C, N>>) {
    let mut logged = BTreeSet::new();
    loop {
        C::sleep(LARGE_PROBE_INTERVAL).await;
        let Some(node) = node.upgrade() else { return };
        let voters = &node.measured.voters;
        join_all(voters.reports().into_keys().map(|id| send_large_probe(&node, id))).await;

        let stuck = voters.stuck_links();
        for peer in stuck.difference(&logged) {
            tracing::warn!(
                peer,
                "small messages reach this voter, but large ones don't; check the link's MTU"
            );
        }
        logged = stuck;
    }
}

async fn send_large_probe<C: TypeConfig, N: Network>(node: &Node<C, N>, id: u64) {
    let Some(address) = node.members().remove(&id) else { return };
    let response = large_probe(node, id, &address).await;
    node.measured.voters.record_large_probe(id, response.is_ok());
}

/// Asks a peer for its report, with a message of several packets.
pub(crate) async fn large_probe<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    id: u64,
    address: &NodeInfo,
) -> Result<VoterReport, PeerCallError> {
    let request = PeerRequest::Probe { padding: vec![0; LARGE_PROBE_BYTES] };
    node.call_on(TrafficClass::Probe, id, address, &request, LARGE_PROBE_TIMEOUT).await
}
