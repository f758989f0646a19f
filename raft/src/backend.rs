//! Implements [`registry::Backend`] for the cluster: views, and commands that take effect exactly once.
//!
//! A command passes three steps here. `submit` admits it at the node that received it. A `Submission` sends it to the
//! leader, again and again if necessary. `propose` runs on the leader, and hands it to openraft. A repeat is harmless:
//! apply recognizes its svTRID, and answers with the first outcome.

use crate::{
    apply::{checkpoint_times::CheckpointStep, progress::OutcomeWatch},
    backpressure::{Overload, PERMIT_TIMEOUT},
    budget_wait::{over_budget, wait_for_turn},
    clock_trust::ahead_ms,
    cluster::{Cluster, Inner},
    deadlines,
    network::{Network, PeerCallError, TrafficClass},
    peer::messages::{PeerRequest, SubmitResponse},
    read::queue::READ_TIMEOUT,
    repair::digest_check::DigestComparison,
    type_config::{AppliedOutcome, NodeInfo, TypeConfig},
    write_budgets::{Admission, WAIT_MAX},
};
use futures_util::future::{Either, FusedFuture, select};
use openraft::{
    errors::{ClientWriteError, RaftError},
    type_config::{TypeConfigExt, alias::InstantOf},
};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Refusal, RegistrarId, Reply, Request, StampedRequest,
    SvTrid, Timestamp, Unavailable, WriteClient,
    cluster::held_writes,
    engine::{feature_level, journal, trace_spans::TraceSpan},
    registrar::LoadCounts,
};
use std::{pin::pin, time::Duration};
use storage::{View, codec};

/// After this time the outcome of a command is reported as unknown.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(15);
/// How long to wait for one leader before the command is sent again.
const SEND_TIMEOUT: Duration = Duration::from_secs(3);
/// Pause before a command is sent again.
const RETRY_PAUSE: Duration = Duration::from_millis(20);
/// The longest pause while the leader is overloaded. It doubles each time.
const RETRY_PAUSE_MAX: Duration = Duration::from_millis(320);
/// How long a tick waits for a flush. It is short, because nodes are ready only while entries come.
const TICK_PAUSE_MAX: Duration = Duration::from_millis(500);
/// The leader rejects commands from nodes whose clock differs by more than this.
const CLOCK_MAX_MS: i64 = 10_000;
/// How long the largest command travels at the lowest rate.
const TRANSIT_MAX_MS: i64 = 400_000;
/// From this many commands in progress at a node, the next entries soon bring it the commit index.
const BUSY_COMMANDS: usize = 4;
/// How long a busy node waits for that before it asks the leader.
const COMMIT_NOTICE_TIMEOUT: Duration = Duration::from_millis(20);

/// What a large command adds to each deadline on its way. More would not help, because the command expires.
pub(crate) fn transfer_time(command_bytes: usize) -> Duration {
    let expiry = Duration::from_millis(journal::EXPIRES_MS.unsigned_abs());
    deadlines::transfer_time(command_bytes).min(expiry)
}

impl<C: TypeConfig, N: Network> Backend for Cluster<C, N> {
    fn counters(&self) -> Option<&registry::QueryCounters> {
        Some(&self.inner.counters)
    }

    fn now(&self) -> Timestamp {
        self.inner.node.registry_time()
    }

    fn is_clock_wrong(&self) -> bool {
        self.check_clock().is_wrong()
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        let is_fresh = match freshness {
            Freshness::Local => true,
            Freshness::Linearizable => false,
            Freshness::After(svtrid) => self.inner.applies_soon(svtrid).await?,
        };
        if !is_fresh {
            self.inner.catch_up().await.map_err(|reason| self.inner.explain(reason))?;
        }
        Ok(self.inner.node.store.view())
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        mut client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        let _span = TraceSpan::of("submit", &by, svtrid);
        let credential = client.credential;
        let mut request =
            Request { svtrid, issued: self.inner.node.registry_time(), by, command, credential };
        if let Some(refusal) = self.feature_level_refusal(&request).await? {
            return Ok(Outcome::Refused(refusal));
        }
        if self.is_blocked_by_restore_hold(&request).await? {
            return Err(Unavailable::RestoreHold);
        }

        // This runs at most twice, because a command that is paid for is not delayed again.
        let mut charge = Charge::Due;
        loop {
            let result = self.inner.submit_with_permit(&mut request, charge).await;
            match result {
                Ok(outcome) => return Ok(outcome),
                Err(SubmitError::Delayed(wait)) => {
                    self.inner.record_throttling(&request.by, wait);
                    // The command holds no permit meanwhile, and its deadlines begin again afterwards.
                    wait_for_turn::<C>(wait, client.hang_up.take()).await?;
                    charge = Charge::Paid;
                }
                Err(SubmitError::OverBudget(retry_after)) => {
                    self.inner.record_throttling(&request.by, retry_after);
                    return Err(over_budget(retry_after));
                }
                Err(SubmitError::Overloaded(overload)) => return Err(self.inner.refuse_for(overload)),
                Err(SubmitError::Unavailable(reason)) => return Err(self.inner.explain(reason)),
            }
        }
    }
}

impl<C: TypeConfig, N: Network> Cluster<C, N> {
    /// On the leader: charges a registrar's budget for writes that a job has made for it. Returns how long the job must
    /// pause.
    pub fn charge_writes(&self, registrar: RegistrarId, writes: u64) -> Duration {
        let node = &self.inner.node;
        let pause = self.inner.budgets.charge(&node.store.view(), registrar, writes, node.uptime());
        let throttled = if pause.is_zero() { 0 } else { writes };
        self.inner.counters.add_load(registrar, LoadCounts { writes, throttled, ..LoadCounts::default() });
        pause
    }

    /// Submits a checkpoint and compares all members' digests after it. Those that differ from the majority must
    /// withdraw. With `recompute`, each member also hashes all its rows, which takes seconds per million.
    ///
    /// For the edges, this node derives all public rows, which takes as long. An edge that differs gets a snapshot.
    ///
    /// # Errors
    /// The checkpoint could not be submitted.
    pub async fn compare_digests(
        &self,
        svtrid: SvTrid,
        recompute: bool,
    ) -> Result<DigestComparison, Unavailable> {
        let state = self.inner.node.progress.watch_checkpoint(svtrid);
        let index = self.submit_checkpoint(svtrid).await?;
        self.inner.digests.compare_all(index, recompute, Some(state)).await
    }

    /// Like [`Cluster::compare_digests`], but reads no rows. So it leaves out the edges that have only public ones.
    ///
    /// # Errors
    /// The checkpoint could not be submitted.
    pub async fn compare_digests_without_edges(
        &self,
        svtrid: SvTrid,
    ) -> Result<DigestComparison, Unavailable> {
        let index = self.submit_checkpoint(svtrid).await?;
        self.inner.digests.compare_all(index, false, None).await
    }

    /// Returns its index.
    async fn submit_checkpoint(&self, svtrid: SvTrid) -> Result<u64, Unavailable> {
        match self.submit(Command::Checkpoint, Actor::System, svtrid).await? {
            Outcome::Done(Reply::Checkpoint { index, .. }) => Ok(index),
            outcome => Err(Unavailable::Storage(format!("a checkpoint had the outcome {outcome:?}"))),
        }
    }

    /// The refusal for a request that needs a higher feature level than the cluster has.
    async fn feature_level_refusal(&self, request: &Request) -> Result<Option<Refusal>, Unavailable> {
        if feature_level::refusal_for(&self.inner.node.store.view(), request)?.is_none() {
            return Ok(None);
        }

        // Another node may have acknowledged a raise that this one has not applied yet. This case is rare, and the
        // box keeps its future out of that of every command.
        let view = Box::pin(self.view(Freshness::Linearizable)).await?;
        Ok(feature_level::refusal_for(&view, request)?)
    }

    async fn is_blocked_by_restore_hold(&self, request: &Request) -> Result<bool, Unavailable> {
        let blocks = |view: &View| held_writes::blocks(view, &request.by, &request.command);
        if !self.inner.has_backups || !blocks(&self.inner.node.store.view())? {
            return Ok(false);
        }

        // Another node may have acknowledged the end of the hold.
        let view = Box::pin(self.view(Freshness::Linearizable)).await?;
        Ok(blocks(&view)?)
    }
}

/// Whether the leader must still charge a command to its registrar's write budget.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Charge {
    Due,
    Paid,
}

/// Why there is no outcome.
enum SubmitError {
    /// The command is charged, and may be sent again after this time. Nothing was proposed.
    Delayed(Duration),
    /// The client may try again after this time. Nothing was proposed.
    OverBudget(Duration),
    /// The leader stayed overloaded until the time limit. Nothing was proposed.
    Overloaded(Overload),
    Unavailable(Unavailable),
}

/// What the attempts to send a command have shown so far.
struct FailedAttempts {
    /// Whether any attempt may have reached the log.
    may_be_in_log: bool,
    /// Set if the latest attempt found the leader overloaded.
    overload: Option<Overload>,
    /// The latest problem with a clock, or else `NoLeader`. It outlasts later attempts that find no leader, because it
    /// tells the operator more.
    reason: Unavailable,
}

impl FailedAttempts {
    fn new() -> FailedAttempts {
        FailedAttempts { may_be_in_log: false, overload: None, reason: Unavailable::NoLeader }
    }

    /// Records that the clocks differ. Warns unless that is the recorded reason already.
    fn record_clock_difference(&mut self, svtrid: SvTrid, by_ms: i64) {
        if !matches!(self.reason, Unavailable::ClockDiffers { .. }) {
            tracing::warn!(%svtrid, by_ms, "not proposed: the leader's clock differs");
        }
        self.reason = Unavailable::ClockDiffers { by_ms };
    }

    fn into_error(self, svtrid: SvTrid) -> SubmitError {
        // A command that may have reached the log can still be applied, so its outcome is unknown.
        if self.may_be_in_log {
            return SubmitError::Unavailable(Unavailable::Unknown { svtrid });
        }
        match self.overload {
            Some(overload) => SubmitError::Overloaded(overload),
            None => SubmitError::Unavailable(self.reason),
        }
    }
}

/// Sends a command until its outcome is known or the time limit is reached.
struct Submission<'a, C: TypeConfig, N: Network> {
    inner: &'a Inner<C, N>,
    /// Gets the outcome when this node applies the command, even if the leader's response is lost.
    watch: OutcomeWatch,
    /// Zero, unless the command is large.
    transfer_time: Duration,
    charge: Charge,
}

impl<C: TypeConfig, N: Network> Submission<'_, C, N> {
    async fn run(
        &mut self,
        request: &Request,
        permit_deadline: InstantOf<C>,
    ) -> Result<Outcome, SubmitError> {
        let deadline = C::now() + SUBMIT_TIMEOUT + self.transfer_time;
        let mut failed = FailedAttempts::new();
        let mut pause = RETRY_PAUSE;

        while C::now() < deadline {
            failed.overload = None;
            let response = self.attempt(request).await;
            match response {
                SubmitResponse::Outcome(outcome) => return Ok(outcome),
                SubmitResponse::NotLeader => {}
                SubmitResponse::Unknown => {
                    failed.may_be_in_log = true;
                    // It may have been charged.
                    self.charge = Charge::Paid;
                }
                // These two undo the mapping in `propose`, which sends `Overload::Memory` as `Busy`.
                SubmitResponse::Busy => failed.overload = Some(Overload::Memory),
                SubmitResponse::TooManyProposals => failed.overload = Some(Overload::Leader),
                SubmitResponse::ClockHeld => failed.reason = Unavailable::ClockHeld,
                SubmitResponse::ClockOff { by_ms } => failed.record_clock_difference(request.svtrid, by_ms),
                // A command that may be in the log has been charged, and its outcome must be found out.
                SubmitResponse::Delayed { .. } | SubmitResponse::OverBudget { .. }
                    if failed.may_be_in_log || self.charge == Charge::Paid =>
                {
                    self.charge = Charge::Paid;
                }
                SubmitResponse::Delayed { wait_ms } => {
                    return Err(SubmitError::Delayed(Duration::from_millis(wait_ms).min(WAIT_MAX)));
                }
                SubmitResponse::OverBudget { retry_after_ms } => {
                    return Err(SubmitError::OverBudget(Duration::from_millis(retry_after_ms)));
                }
            }

            if failed.overload.is_some() {
                // Only a command that can't be in the log may be refused for overload.
                if !failed.may_be_in_log && C::now() >= permit_deadline {
                    break;
                }
                pause = (pause * 2).min(RETRY_PAUSE_MAX);
            } else {
                pause = RETRY_PAUSE;
            }

            // An earlier attempt may still succeed during the pause.
            let applied = self.pause(pause).await;
            if let Some(outcome) = applied {
                return Ok(outcome);
            }
        }

        Err(failed.into_error(request.svtrid))
    }

    /// Sends the command to the leader once. Returns early if this node applies the command, or if the leader changes.
    async fn attempt(&mut self, request: &Request) -> SubmitResponse {
        let inner = self.inner;
        let Some((leader_id, leader)) = inner.node.leader() else {
            return SubmitResponse::NotLeader;
        };

        let transfer_time = self.transfer_time;
        let charge = self.charge;
        let response = pin!(async {
            let sending = pin!(inner.send_to_leader(leader_id, &leader, request, transfer_time, charge));
            let leader_changed = pin!(inner.node.leader_changed(leader_id));
            match select(sending, leader_changed).await {
                Either::Left((response, _)) => response,
                // A deposed leader may have replicated the command already, so its outcome is unknown.
                Either::Right(((), _)) => SubmitResponse::Unknown,
            }
        });

        match select(response, &mut self.watch.outcome).await {
            Either::Left((response, _)) => response,
            Either::Right((Ok(outcome), _)) => SubmitResponse::Outcome(outcome),
            // Another submission of the same command has taken over the watch.
            Either::Right((Err(_), response)) => response.await,
        }
    }

    /// Sleeps. Returns early, with the outcome, if this node applies the command.
    async fn pause(&mut self, length: Duration) -> Option<Outcome> {
        match select(&mut self.watch.outcome, pin!(C::sleep(length))).await {
            Either::Left((Ok(outcome), _)) => Some(outcome),
            // Another submission of the same command has taken over the watch.
            Either::Left((Err(_), rest_of_pause)) => {
                rest_of_pause.await;
                None
            }
            Either::Right(_) => None,
        }
    }

    /// Gives this node time to apply a large command. The outcome can overtake the entry on its way back from the
    /// leader, and the caller's next read would fail.
    async fn wait_for_large_entry(&mut self) {
        let is_large = !self.transfer_time.is_zero();
        if is_large && !self.inner.node.is_leader() && !self.watch.outcome.is_terminated() {
            // The outcome is known, so a timeout is no error.
            drop(C::timeout(self.transfer_time, &mut self.watch.outcome).await);
        }
    }
}

impl<C: TypeConfig, N: Network> Inner<C, N> {
    /// Waits for a write permit, and holds it while the command is on its way.
    async fn submit_with_permit(
        &self,
        request: &mut Request,
        charge: Charge,
    ) -> Result<Outcome, SubmitError> {
        // One deadline covers the wait for a permit here and the wait for one at the leader.
        let permit_deadline = C::now() + PERMIT_TIMEOUT;
        let _permit =
            self.backpressure.acquire_write::<C>(&request.by).await.map_err(SubmitError::Overloaded)?;

        // A command expires some time after it was issued. The waits before this don't count.
        request.issued = self.node.registry_time();

        // The watch begins before the command is sent, so that it can't miss the apply.
        let watch = self.node.progress.watch(request.svtrid);
        let transfer_time = transfer_time(codec::inspect_record(&*request, <[u8]>::len));
        let mut submission = Submission { inner: self, watch, transfer_time, charge };

        let outcome = submission.run(request, permit_deadline).await?;
        if let Some(registrar) = request.by.registrar() {
            self.counters.add_load(registrar, LoadCounts { writes: 1, ..LoadCounts::default() });
        }
        submission.wait_for_large_entry().await;
        Ok(outcome)
    }

    /// Notes that a write was delayed or refused because of its registrar's budget.
    fn record_throttling(&self, by: &Actor, wait: Duration) {
        let Some(registrar) = by.registrar() else { return };
        self.counters.add_load(registrar, LoadCounts { throttled: 1, ..LoadCounts::default() });
        if !self.node.is_leader() {
            self.budgets.record_wait(
                &self.node.store.view(),
                registrar,
                wait.min(WAIT_MAX),
                self.node.uptime(),
            );
        }
    }

    /// Waits until this node has applied everything that was acknowledged before, on any node.
    async fn catch_up(&self) -> Result<(), Unavailable> {
        let until = C::now() + READ_TIMEOUT;
        let index = self.reads.index(until).await?;
        if self.node.progress.applied() >= index {
            return Ok(());
        }

        // A distant node may have spent its time on finding a new leader.
        let round_trip = self.node.leader().and_then(|(id, _)| self.node.net.round_trip(id));
        let limit = deadlines::for_distance(until - C::now(), round_trip);
        match C::timeout(limit, self.node.progress.wait(index)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(Unavailable::NoLeader),
        }
    }

    /// Whether this node applies an acknowledged command without asking the leader. Asking is faster at an idle node. At a
    /// busy one it would add requests, and keep the leader from combining its own (`replication::batching`).
    async fn applies_soon(&self, svtrid: SvTrid) -> Result<bool, Unavailable> {
        // The watch comes first, so that no apply falls between the look-up and the wait.
        let mut watch = self.node.progress.watch(svtrid);
        if journal::includes(&self.node.store.view(), &svtrid)? {
            return Ok(true);
        }
        if self.node.progress.watched_count() < BUSY_COMMANDS {
            return Ok(false);
        }

        let applied = C::timeout(COMMIT_NOTICE_TIMEOUT, &mut watch.outcome).await;
        Ok(matches!(applied, Ok(Ok(_))))
    }

    /// Counts a write that is refused because of `overload`, and returns the reason for its client.
    fn refuse_for(&self, overload: Overload) -> Unavailable {
        self.backpressure.count_refusal(overload);
        self.explain(Unavailable::Busy)
    }

    /// If this node's disk is full or its state is damaged, reports that as the reason: it can't follow a leader then.
    fn explain(&self, reason: Unavailable) -> Unavailable {
        if !matches!(reason, Unavailable::NoLeader | Unavailable::Busy) {
            return reason;
        }
        if self.node.store.space().is_full() {
            return Unavailable::DiskFull;
        }
        match self.node.store.damage() {
            Some(damage) => Unavailable::from(damage),
            None => reason,
        }
    }

    /// Hands a command to the leader, which may be this node.
    async fn send_to_leader(
        &self,
        leader_id: u64,
        leader: &NodeInfo,
        request: &Request,
        transfer_time: Duration,
        charge: Charge,
    ) -> SubmitResponse {
        if leader_id == self.node.id {
            return self.propose(request.clone(), self.node.wall_clock(), transfer_time, charge).await;
        }

        // Large commands have their own connection, so that small ones don't wait behind them.
        let lane = if transfer_time.is_zero() { TrafficClass::Forward } else { TrafficClass::Upload };
        let command = Box::new(request.clone());
        let sent = self.node.wall_clock();
        let message = match charge {
            Charge::Due => PeerRequest::Submit { command, sent },
            Charge::Paid => PeerRequest::SubmitCharged { command, sent },
        };
        match self.node.call_on(lane, leader_id, leader, &message, SEND_TIMEOUT).await {
            Ok(response) => response,
            // A request that was never accepted can't be in the log, but one whose response was lost can.
            Err(
                PeerCallError::Unreachable(_)
                | PeerCallError::ConnectionRefused(_)
                | PeerCallError::Refused(_),
            ) => SubmitResponse::NotLeader,
            Err(PeerCallError::Lost(_)) => SubmitResponse::Unknown,
        }
    }

    /// Keeps scheduled tasks in step with the flushes, so that a start after a crash has few to repeat.
    async fn pace_tasks(&self) {
        let until = C::now() + TICK_PAUSE_MAX;
        while self.node.store.should_tasks_wait() && C::now() < until {
            C::sleep(RETRY_PAUSE).await;
        }
    }

    /// Whether memory, disk or log can't take a command of `by` now.
    fn is_full_for(&self, by: &Actor) -> bool {
        if self.node.is_full() {
            return true;
        }

        // The volatile tables hold the remembered outcomes. No flush frees them: only applying further entries does.
        // So the limit stops registrars only, and the commands of the system and of staff get through.
        let is_from_registrar = by.registrar().is_some();
        is_from_registrar && self.node.store.is_volatile_full()
    }

    /// Charges a command to its registrar's budget. Returns the response if it can't be proposed now.
    fn throttle(&self, request: &Request) -> Option<SubmitResponse> {
        let ms = |time: Duration| time.as_nanos().div_ceil(1_000_000) as u64;
        match self.budgets.admit(&self.node.store.view(), request, || self.node.uptime()) {
            Admission::Now => None,
            Admission::After(wait) => Some(SubmitResponse::Delayed { wait_ms: ms(wait) }),
            Admission::Refused { retry_after } => {
                Some(SubmitResponse::OverBudget { retry_after_ms: ms(retry_after) })
            }
        }
    }

    /// Adds the time to a command and proposes it, if this node leads. `sent` is the time on the sender's clock.
    pub(crate) async fn propose(
        &self,
        request: Request,
        sent: Timestamp,
        transfer_time: Duration,
        charge: Charge,
    ) -> SubmitResponse {
        let _span = TraceSpan::of("lead", &request.by, request.svtrid);

        // More entries would only be lost with this term.
        if self.node.leader_state.is_aside() {
            return SubmitResponse::NotLeader;
        }

        // A long time in transit looks like a clock that is behind. The rules refuse a command that is too old.
        let by_ms = ahead_ms(sent, self.node.wall_clock());
        let is_large = !transfer_time.is_zero();
        let may_be_in_transit = is_large && (-TRANSIT_MAX_MS..0).contains(&by_ms);
        if by_ms.abs() > CLOCK_MAX_MS && !may_be_in_transit {
            return SubmitResponse::ClockOff { by_ms };
        }

        if matches!(request.command, Command::Tick { .. }) {
            self.pace_tasks().await;
        }

        let is_full = || self.is_full_for(&request.by);
        let permit = match self.backpressure.acquire_proposal::<C>(&request.by, is_full).await {
            Ok(permit) => permit,
            Err(Overload::Memory) => return SubmitResponse::Busy,
            Err(Overload::Leader | Overload::Node) => return SubmitResponse::TooManyProposals,
        };

        // The sender has checked the feature level, so it has applied a raise that this node has not applied yet.
        // `NotLeader` makes it try again.
        let level_refusal = feature_level::refusal_for(&self.node.store.view(), &request);
        if !matches!(level_refusal, Ok(None)) {
            return SubmitResponse::NotLeader;
        }

        // The time is read after all waits. Every node applies the command with it, whatever its own clock says.
        let at = self.node.registry_time();
        if !self.eligibility.clocks.may_propose(&self.node, at) {
            return SubmitResponse::ClockHeld;
        }

        // This check is the last, so that a command that is sent again for another reason pays only once.
        if charge == Charge::Due
            && let Some(throttled) = self.throttle(&request)
        {
            return throttled;
        }

        if matches!(request.command, Command::Checkpoint) {
            self.node.progress.checkpoint_times.record(request.svtrid, CheckpointStep::Proposed);
        }

        // The write owns its data, so that it can outlive this call.
        let raft = self.node.raft.clone();
        let mut write =
            Box::pin(async move { raft.client_write(StampedRequest { at, request: request.into() }).await });
        let Ok(written) = C::timeout(SEND_TIMEOUT + transfer_time, &mut write).await else {
            // The proposal may still succeed, so it keeps its permit until it ends.
            drop(C::spawn(async move {
                drop(write.await);
                drop(permit);
            }));
            return SubmitResponse::Unknown;
        };

        match written {
            Ok(response) => match response.data {
                AppliedOutcome(Some(outcome)) => SubmitResponse::Outcome(outcome),
                AppliedOutcome(None) => SubmitResponse::Unknown,
            },
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => SubmitResponse::NotLeader,
            Err(_) => SubmitResponse::Unknown,
        }
    }
}
