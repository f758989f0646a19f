//! A simulated node as the host of drills.

use super::world::{Flaw, Shape, TICK, World};
use crate::drills::{
    DrillRunner,
    error::HostError,
    host::{DrillHost, FAULT_DURATION, Fault, HistoryPosition, MachineLoad, NodeCondition},
    public::QueryTargets,
    requests::DrillRequest,
};
use async_trait::async_trait;
use operations::cluster::ClusterStatus;
use raft::{
    AppRequestError, HistoryHash, LeaderTransferError, LoggedEntry, RaftRole, network::PeerCallError,
};
use registry::{
    Actor, Command, Outcome, Reply, Request, StampedRequest, SvTrid, SvTridGenerator, Timestamp, Unavailable,
    engine::feature_level::NEWEST,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    sync::Arc,
    time::Duration,
};
use storage::{View, codec};
use tokio::time::{Instant, sleep, timeout};

const RESTART_TIME: Duration = Duration::from_secs(2);
const LASTING_FAULT: Duration = Duration::from_secs(60);
const READ_TIMEOUT: Duration = Duration::from_secs(5);
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(15);
/// The write that [`Flaw::LosesWrite`] loses.
const LOST_SEQ: u64 = 20;

struct SimulatedHost {
    world: Arc<World>,
    id: u64,
    svtrids: SvTridGenerator,
}

impl World {
    pub fn start(shape: Shape, seed: u64) -> Arc<World> {
        World::with_runners(shape, seed, |world, id, boot| {
            let host = SimulatedHost { world: world.clone(), id, svtrids: SvTridGenerator::new(id, boot) };
            DrillRunner::new(Arc::new(host), boot)
        })
    }

    /// It goes on when its sender has given up.
    async fn deliver(
        self: Arc<World>,
        from: u64,
        to: u64,
        request: Vec<u8>,
    ) -> Result<Vec<u8>, PeerCallError> {
        let broken = || PeerCallError::Lost("the connection broke".into());
        let shape = self.state.lock().shape;
        sleep(shape.one_way).await;

        let runner =
            self.runner(to).ok_or_else(|| PeerCallError::ConnectionRefused("nothing listens".into()))?;
        let is_same_process = || self.runner(to).is_some_and(|now| Arc::ptr_eq(&now, &runner));
        loop {
            if !is_same_process() {
                return Err(broken());
            }
            if self.state.lock().machine(to).is_reachable() {
                break;
            }
            sleep(TICK).await;
        }

        if let Ok(DrillRequest::Begin { ticket, .. }) = codec::decode_record::<DrillRequest>(&request[1..]) {
            let issued = runner.started + Duration::from_millis(ticket.uptime_ms);
            self.state.lock().machine(to).ticket_issued = issued;
        }
        let response = runner.handle_request(from, shape.role(from), &request).await.unwrap();

        // A process that ends may do so before it has responded.
        let lost_permille = if is_same_process() { shape.lost_permille } else { 500 };
        let is_lost = self.state.lock().rng.permille(lost_permille);
        sleep(shape.one_way).await;
        if is_lost { Err(broken()) } else { Ok(response) }
    }
}

impl SimulatedHost {
    fn shape(&self) -> Shape {
        self.world.state.lock().shape
    }

    /// Waits until this node has a leader with a majority.
    async fn reach_leader(&self, limit: Duration) -> Result<(), Unavailable> {
        let until = Instant::now() + limit;
        let round_trip = 2 * self.shape().one_way;
        sleep(round_trip).await;
        loop {
            self.world.wait_while_paused(self.id).await;
            if self.has_leader() {
                return Ok(());
            }
            if Instant::now() >= until {
                return Err(Unavailable::NoLeader);
            }
            sleep(TICK).await;
        }
    }

    fn has_leader(&self) -> bool {
        let state = self.world.state.lock();
        state.commits() && state.machines[&self.id].works()
    }

    fn change_leader(&self, to: Option<u64>) -> Result<(), LeaderTransferError> {
        let mut state = self.world.state.lock();
        let successors = state.successors();
        let to = to.or_else(|| state.rng.pick(&successors)).ok_or(LeaderTransferError::NoSuccessor)?;
        if state.leader != Some(to) && !successors.contains(&to) {
            return Err(LeaderTransferError::Silent(to));
        }
        state.leader = Some(to);
        state.term += 1;
        Ok(())
    }
}

#[async_trait]
impl DrillHost for SimulatedHost {
    fn id(&self) -> u64 {
        self.id
    }

    fn now(&self) -> Timestamp {
        self.world.registry.now()
    }

    fn allows_drills(&self) -> bool {
        true
    }

    fn leader(&self) -> Option<u64> {
        self.world.state.lock().leader
    }

    fn term(&self) -> u64 {
        self.world.state.lock().term
    }

    fn roles(&self) -> BTreeMap<u64, RaftRole> {
        let shape = self.shape();
        (1..=shape.nodes()).map(|node| (node, shape.role(node))).collect()
    }

    fn voter_sets(&self) -> Vec<BTreeSet<u64>> {
        vec![(1..=self.shape().voters).collect()]
    }

    fn condition(&self) -> NodeCondition {
        let now = Instant::now();
        let is_ready = self.has_leader();
        let waits_per_run = if self.shape().is_busy { 4 } else { 0 };

        let mut state = self.world.state.lock();
        let machine = state.machine(self.id);
        if machine.works() {
            machine.last_working = now;
        }
        let Some(process) = &machine.process else { return NodeCondition::default() };
        let running_ms = (now - process.started).as_millis() as u64 / 5;
        let paused_ms = process.paused.as_millis() as u64;
        NodeCondition {
            is_ready,
            is_drained: false,
            has_slow_disk: process.slow_until > now,
            has_stuck_link: process.stuck_until > now,
            step_asides: process.step_asides,
            load: MachineLoad { paused_ms, running_ms, waiting_ms: waits_per_run * running_ms },
        }
    }

    fn position(&self) -> HistoryPosition {
        let index = self.world.state.lock().machine(self.id).applied;
        // Whatever an edge reports as its hash, it must not count.
        let is_edge = self.shape().role(self.id) == RaftRole::Edge;
        HistoryPosition { index, hash: if is_edge { HistoryHash::new(7) } else { HistoryHash::NONE } }
    }

    fn view(&self) -> View {
        self.world.registry.store().view()
    }

    async fn current_view(&self) -> Result<View, Unavailable> {
        self.reach_leader(READ_TIMEOUT).await?;
        let last = self.world.state.lock().log.len() as u64;
        self.world.state.lock().machine(self.id).applied = last;
        Ok(self.view())
    }

    fn next_svtrid(&self) -> SvTrid {
        self.svtrids.next()
    }

    async fn submit(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable> {
        self.reach_leader(SUBMIT_TIMEOUT).await?;
        let shape = self.shape();
        if shape.flaw == Some(Flaw::LosesWrite) && svtrid.seq == LOST_SEQ {
            return Ok(Outcome::Done(Reply::Ok));
        }

        let at = self.now();
        let is_heartbeat = matches!(command, Command::Heartbeat);
        let request = Request { svtrid, issued: at, by, command, credential: None };
        let entry = StampedRequest { at, request: Arc::new(request) };
        let index = self.world.state.lock().log.len() as u64 + 1;
        self.world.state.lock().log.push((index, Some(entry.clone())));
        if is_heartbeat {
            return Ok(Outcome::Done(Reply::Ok));
        }

        let outcome = self.world.registry.run_entry(entry)?;
        if shape.level == NEWEST && self.world.running_records().len() > 1 {
            self.world.state.lock().violations.push("two drills run at once".into());
        }
        Ok(outcome)
    }

    async fn read_entries(&self, from: u64) -> io::Result<Vec<LoggedEntry>> {
        let state = self.world.state.lock();
        Ok(state.log[from as usize - 1..state.machines[&self.id].applied as usize].to_vec())
    }

    async fn request(&self, to: u64, request: Vec<u8>, limit: Duration) -> Result<Vec<u8>, AppRequestError> {
        let is_cut = !self.world.state.lock().machine(self.id).is_reachable();
        if is_cut {
            sleep(Duration::from_secs(1)).await;
            return Err(PeerCallError::Unreachable("cut off".into()).into());
        }
        match timeout(limit, tokio::spawn(self.world.clone().deliver(self.id, to, request))).await {
            Ok(delivered) => Ok(delivered.unwrap()?),
            Err(_) => Err(PeerCallError::Lost("no answer in time".into()).into()),
        }
    }

    /// The first edge is the farthest.
    async fn measure_round_trip(&self, to: u64) -> Option<Duration> {
        Some(Duration::from_millis(1_000 / to))
    }

    async fn transfer_leader(&self, to: u64) -> Result<(), LeaderTransferError> {
        self.reach_leader(Duration::ZERO).await.map_err(|_| LeaderTransferError::NoLeader)?;
        self.change_leader(Some(to))
    }

    async fn hand_over(&self) -> Result<(), LeaderTransferError> {
        self.reach_leader(Duration::ZERO).await.map_err(|_| LeaderTransferError::NoLeader)?;
        self.change_leader(None)
    }

    async fn compare_digests(&self) -> Result<BTreeMap<u64, bool>, Unavailable> {
        self.reach_leader(SUBMIT_TIMEOUT).await?;
        let state = self.world.state.lock();
        let is_flawed = state.shape.flaw == Some(Flaw::RepairsWrongly);
        let answering = state.machines.iter().filter(|(_, machine)| machine.works());
        Ok(answering.map(|(node, machine)| (*node, is_flawed && machine.was_repaired)).collect())
    }

    async fn query_targets(&self, _status: ClusterStatus, _ready: Vec<u64>) -> QueryTargets {
        QueryTargets::default()
    }

    async fn test_restore(&self, on_listed: &(dyn Fn() + Send + Sync)) -> Result<(), HostError> {
        on_listed();
        sleep(Duration::from_secs(2)).await;
        Ok(())
    }

    async fn scrub(&self) -> Result<(), HostError> {
        sleep(Duration::from_secs(1)).await;
        Ok(())
    }

    fn ensure_fit_for(&self, _fault: Fault) -> Result<(), HostError> {
        Ok(())
    }

    fn cause(&self, fault: Fault) {
        self.world.inspect_fault(self.id, fault);

        let now = Instant::now();
        let mut state = self.world.state.lock();
        let machine = state.machine(self.id);
        machine.was_repaired |= fault == Fault::DamageState;
        let Some(process) = &mut machine.process else { return };
        match fault {
            Fault::Cut => process.cut_until = now + FAULT_DURATION,
            Fault::FillDisk | Fault::ShiftClock => process.unfit_until = now + FAULT_DURATION,
            Fault::SlowDisk => process.slow_until = now + LASTING_FAULT,
            Fault::StickLink => process.stuck_until = now + LASTING_FAULT,
            Fault::Die => machine.stop(FAULT_DURATION),
            Fault::Restart | Fault::DamageState => machine.stop(RESTART_TIME),
        }
    }

    fn end_faults(&self) {
        let mut state = self.world.state.lock();
        if let Some(process) = &mut state.machine(self.id).process {
            process.slow_until = Instant::now();
            process.stuck_until = Instant::now();
        }
    }
}
