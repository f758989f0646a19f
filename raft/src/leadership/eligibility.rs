//! Decides whether this node may lead: its clock must agree with a majority of the voters, and its disk must work.
//!
//! Every second, voters ask each other for the time and whether they can lead, independently of consensus. A node that
//! can't lead doesn't stand for election, and hands leadership to one that can.
//!
//! A leader that is drained, or that a majority can't reach, hands over too. It may still be elected, because it is
//! better than none.

use super::{
    reachability::InboundProbes,
    status::{RaftStatus, unresponsive},
};
use crate::{
    clock_trust::{ClockMonitor, ClockSample, ClockState, ClockTolerance, ahead_ms},
    network::{Network, PeerCallError, RemoteError, TrafficClass},
    peer::messages::PeerRequest,
    shared_node_state::Node,
    type_config::TypeConfig,
};
use futures_util::future::join_all;
use openraft::{
    async_runtime::WatchReceiver,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use registry::Timestamp;
use serde::{Deserialize, Serialize};
use std::{
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::WritePressure;

/// How often voters ask each other: normally, and until a majority has answered once.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
const FIRST_PROBE_INTERVAL: Duration = Duration::from_millis(100);
/// How long a response may take.
const RESPONSE_TIMEOUT: Duration = Duration::from_millis(500);
/// After this time without progress, while entries wait, the log's disk counts as stalled.
const STALL_TIMEOUT: Duration = Duration::from_secs(5);

/// Why leadership was not transferred.
#[derive(Debug, thiserror::Error)]
pub enum LeaderTransferError {
    #[error("the cluster has no leader at the moment")]
    NoLeader,
    #[error("node {0} is not a voter")]
    NotAVoter(u64),
    #[error("node {0} is silent: leadership stays here")]
    Silent(u64),
    #[error("node {to} does not answer, leadership stays here: {error}")]
    Unreachable { to: u64, error: PeerCallError },
    #[error(
        "node {0} says that it can't lead: it is stopping, or there is a problem with its clock or disk, or with its network"
    )]
    Ineligible(u64),
    #[error("node {0} is drained; run `namingo-admin cluster undrain {0}` first")]
    Drained(u64),
    #[error("node {to} lacks {behind} entries: try again when it has caught up")]
    Lagging { to: u64, behind: u64 },
    #[error("node {0} did not take over within 5 s")]
    TimedOut(u64),
    #[error("this node is stopping")]
    Stopping,
    /// openraft's message.
    #[error("{0}")]
    Raft(String),
    /// The request did not reach the leader.
    #[error(transparent)]
    Call(#[from] PeerCallError),
    /// The leader is another node, and it refused.
    #[error(transparent)]
    Leader(#[from] RemoteError),
}

/// What a node reports about itself to its peers.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct TimeReply {
    pub(crate) at: Timestamp,
    /// It can't lead, or with `may_lead`, it is drained. `false` while it doesn't know yet whether its clock is right.
    pub(crate) ineligible: bool,
    /// It can lead now, and its clock is known to be right.
    pub(crate) may_lead: bool,
    /// Its clock jumped and the operator has not confirmed it.
    pub(crate) jumped: bool,
}

/// Whether a node can lead, and the reasons.
pub(crate) struct Eligibility<C: TypeConfig, N: Network> {
    node: Arc<Node<C, N>>,
    pub(crate) clocks: ClockMonitor,
    pub(crate) inbound: InboundProbes,
    /// The node is about to stop and accepts no leadership.
    shutting_down: AtomicBool,
    drained: AtomicBool,
    /// The log's disk has made no progress for a long time, although entries wait for it.
    stalled: AtomicBool,
}

impl<C: TypeConfig, N: Network> Eligibility<C, N> {
    pub(crate) fn new(node: Arc<Node<C, N>>, tolerance: ClockTolerance) -> Eligibility<C, N> {
        let shutting_down = AtomicBool::new(false);
        let stalled = AtomicBool::new(false);
        Eligibility {
            node,
            clocks: ClockMonitor::new(tolerance),
            inbound: InboundProbes::default(),
            shutting_down,
            drained: AtomicBool::new(false),
            stalled,
        }
    }

    /// The node's status, including who could lead instead.
    pub(crate) fn status(&self) -> RaftStatus {
        RaftStatus::collect(&self.node, &self.clocks)
    }

    /// From now on this node stands for no election and accepts no leadership.
    pub(crate) fn begin_shutdown(&self) {
        self.shutting_down.store(true, Ordering::Relaxed);
        self.node.raft.runtime_config().elect(false);
    }

    /// The response to a peer. Checks for a clock jump first, so that a wrong time isn't reported as a right one.
    pub(crate) fn reply(&self) -> TimeReply {
        self.clocks.check(&self.node);
        TimeReply {
            at: self.node.wall_clock(),
            ineligible: self.is_ineligible()
                || self.is_shutting_down()
                || self.is_unreachable()
                || self.is_drained(),
            may_lead: self.may_lead() && !self.is_unreachable(),
            jumped: self.clocks.has_jumped(),
        }
    }

    /// Whether this node can lead. A clock behind state time is no obstacle: all nodes have the same problem, and reads
    /// need a leader.
    pub(crate) fn may_lead(&self) -> bool {
        let agrees = matches!(self.clocks.state(), ClockState::Agrees | ClockState::Behind { .. });
        agrees && !self.is_ineligible() && !self.is_shutting_down()
    }

    pub(crate) fn set_drained(&self, is_drained: bool) {
        self.drained.store(is_drained, Ordering::Relaxed);
    }

    fn is_drained(&self) -> bool {
        self.drained.load(Ordering::Relaxed)
    }

    fn is_shutting_down(&self) -> bool {
        self.shutting_down.load(Ordering::Relaxed)
    }

    fn is_unreachable(&self) -> bool {
        self.inbound.is_majority_blocked(self.node.voters().len())
    }

    fn is_ineligible(&self) -> bool {
        let clock = self.clocks.state();
        let unsure = matches!(clock, ClockState::Off | ClockState::Jumped { .. });
        unsure || self.node.store.space().is_full() || self.stalled.load(Ordering::Relaxed)
    }

    /// Whether too much waits for the log's disk to accept more entries. The log's own limit is much higher, and
    /// reaching it would end the node.
    pub(crate) fn log_is_behind(&self) -> bool {
        self.node.log.is_writer_behind()
    }

    /// Whether too many committed entries wait for apply. openraft reads all of them into memory at once.
    fn apply_is_behind(&self) -> bool {
        let next = self.node.store.applied() + 1;
        if !self.node.log.is_reader_behind(next) {
            return false;
        }
        // Entries that are not committed may need further ones to become so.
        self.node.raft.metrics().borrow_watched().local_committed.is_some_and(|id| id.index >= next)
    }

    /// Whether a follower should accept no more entries, because its disk or memory is behind.
    pub(crate) fn is_behind(&self) -> bool {
        self.log_is_behind() || self.apply_is_behind() || self.node.store.pressure() == WritePressure::Full
    }

    /// On the leader: hands leadership to another voter. openraft can't take this back once it has begun, and proposes
    /// nothing more. So this first refuses voters that are silent, unfit or far behind. If the voter dies after that,
    /// this node steps down, and an election follows.
    pub(crate) async fn transfer_leader(&self, to: u64) -> Result<(), LeaderTransferError> {
        if unresponsive(&self.node, &self.clocks).contains(&to) {
            return Err(LeaderTransferError::Silent(to));
        }
        let reply = self.node.call(to, &PeerRequest::Time, RESPONSE_TIMEOUT).await;
        let reply: TimeReply = reply.map_err(|error| LeaderTransferError::Unreachable { to, error })?;
        if !reply.may_lead {
            return Err(LeaderTransferError::Ineligible(to));
        }
        if reply.ineligible && self.reply().may_lead {
            return Err(LeaderTransferError::Drained(to));
        }
        let behind = self.node.last_log().saturating_sub(self.node.matched(to));
        if self.node.is_lagging(to) {
            return Err(LeaderTransferError::Lagging { to, behind });
        }
        let triggered = self.node.raft.trigger().transfer_leader(to).await;
        triggered.map_err(|e| LeaderTransferError::Raft(e.to_string()))
    }
}

/// The last durable index of the log, and since when.
struct StallDetector<C: TypeConfig> {
    upto: Option<u64>,
    since: InstantOf<C>,
}

impl<C: TypeConfig> StallDetector<C> {
    /// Detects a disk that stalls without an error. Entries could be committed with the other voters' disks, but not
    /// flushed here.
    fn check<N: Network>(&mut self, own: &Eligibility<C, N>) {
        let upto = own.node.log.synced();
        let now = C::now();
        // an empty log waits for nothing
        let nothing_waits = upto.unwrap_or(0) >= own.node.last_log();
        if upto != self.upto || nothing_waits {
            *self = StallDetector { upto, since: now };
        }
        let stalled = now - self.since >= STALL_TIMEOUT;
        if own.stalled.swap(stalled, Ordering::Relaxed) != stalled {
            if stalled {
                tracing::error!(
                    ?upto,
                    "the log's disk has not completed a write for {} s",
                    STALL_TIMEOUT.as_secs()
                );
            } else {
                tracing::info!("the log's disk completes writes again");
            }
        }
    }
}

/// Asks the other voters, evaluates their answers and acts on them until the node is gone.
pub(crate) async fn watch<C: TypeConfig, N: Network>(eligibility: Weak<Eligibility<C, N>>) {
    let mut elects = false;
    let mut is_logged = false;
    let mut durable = StallDetector::<C> { upto: None, since: C::now() };

    loop {
        let Some(own) = eligibility.upgrade() else { return };
        let since = own.clocks.check(&own.node);
        durable.check(&own);

        let voters = own.node.voters();
        let responses = probe_voters(&own.node, &voters).await;
        own.inbound.record_round(responses.iter().map(|sample| sample.id));
        let clock = own.clocks.evaluate(&responses, voters.len(), voters.contains(&own.node.id), since);

        let ineligible = own.is_ineligible();
        let may_lead = own.may_lead();
        if elects != may_lead {
            elects = may_lead;
            if voters.contains(&own.node.id) && !own.is_shutting_down() {
                let not = if elects { "" } else { "not " };
                let disk_full = own.node.store.space().is_full();
                tracing::info!(%clock, disk_full, "this node may {not}lead");
            }
            own.node.raft.runtime_config().elect(elects);
        }

        if may_lead && voters.contains(&own.node.id) {
            preconnect(&own.node, &responses);
        }

        // repeat this while the node leads: the chosen voter may not have been able to take over
        let must_step_down = ineligible && own.node.is_leader();
        if must_step_down {
            step_down(&own, &mut is_logged).await;
        } else if own.is_unreachable() && own.node.is_leader() {
            hand_over_to_connected_voter(&own).await;
        } else if own.is_drained()
            && own.node.is_leader()
            && let Some(to) = own.status().successor()
        {
            let result = own.transfer_leader(to).await;
            tracing::info!(to, ?result, "handing over leadership: this node is drained");
        }
        is_logged &= must_step_down;

        // A strong reference would keep the node alive during the sleep.
        drop(own);
        C::sleep(if clock == ClockState::Unknown { FIRST_PROBE_INTERVAL } else { PROBE_INTERVAL }).await;
    }
}

/// Keeps the connections open that a new leader needs, so that a failover waits for no handshake.
fn preconnect<C: TypeConfig, N: Network>(own: &Node<C, N>, answered: &[ClockSample]) {
    for (id, voter) in own.members().into_iter().filter(|(id, _)| answered.iter().any(|it| it.id == *id)) {
        own.net.preconnect(id, &voter, TrafficClass::Raft);
        own.net.preconnect(id, &voter, TrafficClass::Entries);
    }
}

/// The responses of those other voters that reply in time.
async fn probe_voters<C: TypeConfig, N: Network>(own: &Node<C, N>, voters: &[u64]) -> Vec<ClockSample> {
    let others = voters.iter().filter(|id| **id != own.id);
    let asked = others.map(|id| async move {
        let before = own.wall_clock();
        let reply: TimeReply = own.call(*id, &PeerRequest::Time, RESPONSE_TIMEOUT).await.ok()?;
        let middle = before.plus_ms((own.wall_clock().0 - before.0) / 2);
        Some(ClockSample {
            id: *id,
            offset_ms: ahead_ms(reply.at, middle),
            ineligible: reply.ineligible,
            jumped: reply.jumped,
        })
    });
    join_all(asked).await.into_iter().flatten().collect()
}

/// Hands over leadership. A leader with a full disk can't store its vote for a new leader, so it might go on believing
/// that it leads.
async fn step_down<C: TypeConfig, N: Network>(own: &Eligibility<C, N>, is_logged: &mut bool) {
    let Some(successor) = own.status().successor() else {
        // A drained voter is better than this one.
        for to in own.clocks.ineligible() {
            if own.transfer_leader(to).await.is_ok() {
                break;
            }
        }
        return;
    };
    if !std::mem::replace(is_logged, true) {
        tracing::warn!(
            to = successor,
            "handing over leadership: there is a problem with this node's clock or disk"
        );
    }
    if let Err(error) = own.transfer_leader(successor).await {
        tracing::warn!(%error, "leadership could not be handed over");
    }
}

/// Hands leadership to a voter that reaches a majority. Another could not collect the votes, and nobody would lead.
async fn hand_over_to_connected_voter<C: TypeConfig, N: Network>(own: &Eligibility<C, N>) {
    for to in own.node.voters().into_iter().filter(|id| *id != own.node.id) {
        let status = own.node.call::<RaftStatus>(to, &PeerRequest::Status, RESPONSE_TIMEOUT).await;
        let is_connected = status
            .is_ok_and(|status| status.voters.difference(&status.silent).count() > status.voters.len() / 2);
        if is_connected && own.transfer_leader(to).await.is_ok() {
            return tracing::warn!(
                to,
                "handing over leadership: a majority of the voters can't reach this node; check its firewall"
            );
        }
    }
}
