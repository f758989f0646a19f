//! The simulated network. It delays, loses and repeats messages, cuts connections in one or both directions, and makes
//! peers hang. Each message has its own task, which survives a crash of the sender but not of the receiver.
//! `simulated_connections` closes and refuses connections, and `simulated_links` adds distance and rates.

use super::{
    client_workload::NOTE,
    deterministic_runtime::{Seeded, Sim},
    disk_copy::contains,
    injected_bugs::{Mutant, leave_out_rows},
    shared_run_state::{Inner, World},
    simulated_links::{Links, Transit},
};
use openraft::{async_runtime::AsyncRuntime, type_config::TypeConfigExt};
use raft::{
    NodeInfo, deadlines,
    network::{Network, PeerCallError, PeerService, TrafficClass},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::sync::oneshot;

/// How often a delayed message checks whether the peer still hangs.
const HUNG_POLL_INTERVAL: Duration = Duration::from_millis(40);

/// The second byte of a request, after the version, is its kind.
const APPEND: u8 = 0;
const VOTE: u8 = 1;
pub const PROBE: u8 = 30;
pub const CLOCK_STEADY: u8 = 33;
pub const LOG_SAMPLE: u8 = 34;
pub const ADDRESS: u8 = 36;
const UNKNOWN_KIND: u8 = 127;

pub struct NetworkFaults {
    /// Cut connections (from, to): nothing gets through.
    pub cut: BTreeSet<(u64, u64)>,
    /// A firewall resets connections (from, to), and refuses new ones.
    pub rejected: BTreeSet<(u64, u64)>,
    /// Messages from and to these nodes are delayed.
    pub hung: BTreeSet<u64>,
    /// The next append to each of these nodes is lost.
    pub loses_append: BTreeSet<u64>,
    pub links: Links,
    pub lost_permille: u64,
    pub repeated_permille: u64,
    pub delay_ms: u64,
    /// The number of calls for snapshots.
    pub snapshot_calls: u64,
    /// How many more of them get through. `None`: all.
    pub snapshot_calls_left: Option<u64>,
    /// The first one that did not get through, and its sender.
    pub withheld: Option<(u64, Vec<u8>)>,
    /// A node whose key was stolen, and the thief's answers.
    pub liar: Option<(u64, Vec<Vec<u8>>)>,
    /// The number of such answers so far.
    pub lies: u64,
    /// Messages to these nodes arrive in another world, as those of a clone do in production.
    pub foreign_nodes: BTreeMap<u64, Arc<World>>,
    /// Each node refuses this kind of request: (node, kind).
    pub refused_kinds: BTreeSet<(u64, u8)>,
    /// Leaders find no conflict, like one that has compared the logs before they forked.
    pub has_empty_log_samples: bool,
}

impl Default for NetworkFaults {
    fn default() -> NetworkFaults {
        NetworkFaults {
            cut: BTreeSet::new(),
            rejected: BTreeSet::new(),
            hung: BTreeSet::new(),
            loses_append: BTreeSet::new(),
            links: Links::default(),
            lost_permille: 0,
            repeated_permille: 0,
            delay_ms: 2,
            snapshot_calls: 0,
            snapshot_calls_left: None,
            withheld: None,
            liar: None,
            lies: 0,
            foreign_nodes: BTreeMap::new(),
            refused_kinds: BTreeSet::new(),
            has_empty_log_samples: false,
        }
    }
}

impl NetworkFaults {
    fn is_snapshot_withheld(&mut self, from: u64, request: &[u8]) -> bool {
        match &mut self.snapshot_calls_left {
            None => false,
            Some(0) => {
                self.withheld.get_or_insert_with(|| (from, request.to_vec()));
                true
            }
            Some(left) => {
                *left -= 1;
                false
            }
        }
    }
}

#[derive(Clone)]
pub struct SimNet {
    pub from: u64,
    /// Which start of the machine this process is.
    pub life: u64,
    pub world: Arc<World>,
}

type CallResult = Result<Vec<u8>, PeerCallError>;

enum Delivery {
    Unreachable,
    Lost,
    Arrives { after_ms: u64, again_after_ms: Option<u64> },
}

impl SimNet {
    fn plan_delivery(&self, to: u64, lane: TrafficClass, request: &[u8]) -> Delivery {
        let bytes = request.len();
        let mut inner = self.world.lock();
        let Inner { rng, network, .. } = &mut *inner;
        let fate = if network.cut.contains(&(self.from, to)) {
            if rng.permille(500) { Delivery::Unreachable } else { Delivery::Lost }
        } else if (lane == TrafficClass::Snapshot && network.is_snapshot_withheld(self.from, request))
            || (request.get(1) == Some(&APPEND) && network.loses_append.remove(&to))
            || rng.permille(network.lost_permille)
        {
            Delivery::Lost
        } else {
            let mut after = || rng.between(0, network.delay_ms);
            let after_ms = after();
            let later = 3 * after() + 5;
            let repeated = rng.permille(network.repeated_permille);
            Delivery::Arrives { after_ms, again_after_ms: repeated.then_some(later) }
        };
        network.snapshot_calls += u64::from(lane == TrafficClass::Snapshot);
        let from = self.from;
        match &fate {
            Delivery::Arrives { after_ms, .. } => {
                inner.message(format_args!("{from} > {to} {lane:?} {bytes} octets, {after_ms} ms"));
            }
            Delivery::Lost | Delivery::Unreachable => {
                inner.message(format_args!("{from} > {to} {lane:?} lost"));
            }
        }
        fate
    }

    /// Delivers one copy of a message. Sends the response to `reply`, if set.
    fn spawn_delivery(
        &self,
        to: u64,
        request: Vec<u8>,
        after_ms: u64,
        reply: Option<oneshot::Sender<CallResult>>,
    ) {
        let net = self.clone();
        drop(Seeded::spawn(async move {
            Sim::sleep(Duration::from_millis(after_ms)).await;
            while net.is_held(to) {
                Sim::sleep(HUNG_POLL_INTERVAL).await;
            }
            let response = net.deliver(to, request).await;
            let (back_ms, lost) = net.return_path(to, response.as_ref().map_or(0, Vec::len));
            Sim::sleep(Duration::from_millis(back_ms)).await;
            if let (Some(reply), false) = (reply, lost) {
                // the caller may have given up
                let _ = reply.send(response);
            }
        }));
    }

    fn is_held(&self, to: u64) -> bool {
        let inner = self.world.lock();
        inner.network.hung.contains(&to) || inner.network.hung.contains(&self.from)
    }

    /// The response of a lying node.
    fn forged_response(&self, to: u64) -> Option<Vec<u8>> {
        let mut inner = self.world.lock();
        let Inner { rng, network, .. } = &mut *inner;
        let (_, responses) = network.liar.as_ref().filter(|(liar, _)| *liar == to)?;
        network.lies += 1;
        rng.pick(responses)
    }

    async fn deliver(&self, to: u64, mut request: Vec<u8>) -> CallResult {
        if let Some(reason) = self.forged_response(to) {
            return Ok(reason);
        }
        if self.world.lock().refuses(self.from, to) {
            return Err(PeerCallError::ConnectionRefused("connection refused".into()));
        }
        let foreign = self.world.lock().network.foreign_nodes.get(&to).cloned();
        let Some((node, group)) = foreign.as_ref().unwrap_or(&self.world).node(to) else {
            return Err(PeerCallError::Unreachable("nobody listens there".into()));
        };
        let from = self.from;
        if foreign.is_some() {
            let answering = group.spawn(async move { node.handle(from, request).await });
            return answering.await.map_err(|_| PeerCallError::Lost("the peer went away".into()));
        }

        let connection = self.world.lock().connect((from, self.life), to);
        if self.world.lock().network.refused_kinds.contains(&(to, request[1])) {
            request[1] = UNKNOWN_KIND;
        }
        if request[1] == LOG_SAMPLE && self.world.lock().network.has_empty_log_samples {
            let sample = Ok::<_, String>((None::<()>, None::<()>, None::<()>));
            return Ok(storage::codec::encode_record(&Ok::<_, String>(sample)));
        }
        let answering = group.spawn(async move { node.handle(from, request).await });
        let response = answering.await.map_err(|_| PeerCallError::Lost("the peer went away".into()))?;
        match self.world.lock().connections.number(from, to) == connection {
            true => Ok(response),
            false => Err(PeerCallError::Lost("the connection broke".into())),
        }
    }

    fn return_path(&self, to: u64, bytes: usize) -> (u64, bool) {
        let mut inner = self.world.lock();
        let Inner { rng, network, .. } = &mut *inner;
        let back = (to, self.from);
        let lost = network.cut.contains(&back)
            || network.links.is_too_large(back, bytes)
            || rng.permille(network.lost_permille);
        let sending_ms = network.links.sending_time(back, bytes).as_millis() as u64;
        let way_ms =
            rng.between(0, network.delay_ms) + network.links.between(self.from, to).round_trip_ms / 2;
        (sending_ms + way_ms, lost)
    }
}

impl Network for SimNet {
    async fn call(
        &self,
        to: u64,
        node: &NodeInfo,
        lane: TrafficClass,
        mut request: Vec<u8>,
        limit: Duration,
    ) -> Result<Vec<u8>, PeerCallError> {
        let shape = self.world.shape;
        if shape.is_raised && shape.is_edge(to) && contains(&request, NOTE) {
            self.world.lock().violation(format!("node {} sends edge {to} a note", self.from));
        }
        if self.world.mutant == Mutant::RowsLeftOut {
            request = leave_out_rows(request);
        }
        if request.get(1) == Some(&VOTE) {
            self.world.lock().connections.candidacies.insert(request.clone());
        }

        let mut limit = deadlines::for_distance(limit, self.round_trip(to));
        if self.world.lock().deployment.copies.contains(&node.raft) {
            return Ok(storage::codec::encode_record(&Ok::<_, String>(Some(&node.raft))));
        }
        let is_reachable = self.world.lock().deployment.is_reachable(to, &node.raft);
        let handshake = if is_reachable { self.handshake_left(to, lane) } else { Duration::MAX };
        if !handshake.is_zero() {
            Sim::sleep(handshake.min(limit)).await;
        }
        if handshake > limit {
            return Err(PeerCallError::Unreachable("no connection in time".into()));
        }

        let transit = self.enqueue(to, lane, request.len(), limit);
        limit += deadlines::transfer_time(request.len());
        let (queued, total_ms) = match transit {
            Transit::Moves { queued, total_ms } => (queued, total_ms),
            Transit::Stuck(closed_after) => {
                Sim::sleep(if lane.is_bulk() { closed_after } else { closed_after.min(limit) }).await;
                return Err(PeerCallError::Lost("the connection is stuck".into()));
            }
        };
        if lane.is_bulk() {
            limit += queued;
        }

        let until = Sim::now() + limit;
        let (reply, replied) = oneshot::channel();
        match self.plan_delivery(to, lane, &request) {
            Delivery::Unreachable => {
                Sim::sleep(Duration::from_millis(1)).await;
                return Err(PeerCallError::Unreachable("cut off".into()));
            }
            Delivery::Lost => {}
            Delivery::Arrives { after_ms, again_after_ms } => {
                if let Some(again) = again_after_ms {
                    self.spawn_delivery(to, request.clone(), total_ms + again, None);
                }
                self.spawn_delivery(to, request, total_ms + after_ms, Some(reply));
                if let Ok(Ok(response)) = Sim::timeout(limit, replied).await {
                    return response;
                }
            }
        }
        Sim::sleep_until(until).await;
        Err(PeerCallError::Lost("no answer in time".into()))
    }

    fn preconnect(&self, to: u64, _: &NodeInfo, lane: TrafficClass) {
        self.handshake_left(to, lane);
    }

    fn round_trip(&self, to: u64) -> Option<Duration> {
        Some(Duration::from_millis(self.world.lock().network.links.between(self.from, to).round_trip_ms))
    }
}
