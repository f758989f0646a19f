//! Implements [`registry::Backend`] for the cluster: views, and commands that take effect exactly once.

use crate::{
    apply::progress::OutcomeWatch,
    backpressure::{Overload, PERMIT_TIMEOUT},
    clock_trust::ahead_ms,
    cluster::{Cluster, Inner},
    deadlines,
    network::{Network, PeerCallError, TrafficClass},
    peer::{
        self,
        messages::{PeerRequest, SubmitResponse},
    },
    read::queue::READ_TIMEOUT,
    repair::digest_check::DigestComparison,
    type_config::TypeConfig,
};
use futures_util::future::{Either, FusedFuture, select};
use openraft::{
    errors::{ClientWriteError, RaftError},
    type_config::{TypeConfigExt, alias::InstantOf},
};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Reply, Request, StampedRequest, SvTrid, Timestamp,
    Unavailable,
    engine::{feature_level, journal, trace_spans::TraceSpan},
};
use std::{pin::pin, time::Duration};
use storage::{View, WritePressure};

/// After this time the outcome of a command is reported as unknown.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(15);
/// How long to wait for one leader before the command is sent again.
const SEND_TIMEOUT: Duration = Duration::from_secs(3);
/// Pause before a command is sent again.
const RETRY: Duration = Duration::from_millis(20);
/// The longest pause while the leader is overloaded. It doubles each time.
const RETRY_MAX: Duration = Duration::from_millis(320);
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
        self.inner.node.time()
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

    async fn submit(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable> {
        let _span = TraceSpan::of("submit", &by, svtrid);
        let request = Request { svtrid, issued: self.inner.node.time(), by, command };
        if feature_level::refusal_for(&self.inner.node.store.view(), &request)?.is_some() {
            // Another node may have acknowledged a raise that this one has not applied yet.
            let view = Box::pin(self.view(Freshness::Linearizable)).await?;
            if let Some(refusal) = feature_level::refusal_for(&view, &request)? {
                return Ok(Outcome::Refused(refusal));
            }
        }

        let backpressure = &self.inner.backpressure;
        let permit_deadline = C::now() + PERMIT_TIMEOUT;
        let _permit = backpressure.acquire_write::<C>(&request.by).await.map_err(|overload| {
            backpressure.count_refusal(overload);
            self.inner.explain(Unavailable::Busy)
        })?;
        let request = Request { issued: self.inner.node.time(), ..request };
        let watch = self.inner.node.progress.watch(svtrid);
        let transfer_time = transfer_time(peer::messages::encode(&request).len());
        let mut submission = Submission { inner: &self.inner, watch, transfer_time, sent: false };
        let sent = submission.run(&request, permit_deadline).await;

        // The outcome can overtake a large entry on its way back to this node, and the caller's next read would fail.
        if sent.is_ok()
            && !transfer_time.is_zero()
            && !self.is_leader()
            && !submission.watch.outcome.is_terminated()
        {
            drop(C::timeout(transfer_time, &mut submission.watch.outcome).await);
        }
        sent.map_err(|error| {
            if let SubmitError::Overloaded(overload) = error {
                backpressure.count_refusal(overload);
            }
            self.inner.explain(error.into())
        })
    }
}

impl<C: TypeConfig, N: Network> Cluster<C, N> {
    /// Submits a checkpoint and compares all members' digests after it. Those that differ from the majority must
    /// withdraw. With `recompute`, each member also hashes all its rows, which takes seconds per million.
    ///
    /// # Errors
    /// The checkpoint could not be submitted.
    pub async fn compare_digests(
        &self,
        svtrid: SvTrid,
        recompute: bool,
    ) -> Result<DigestComparison, Unavailable> {
        match self.submit(Command::Checkpoint, Actor::System, svtrid).await? {
            Outcome::Done(Reply::Checkpoint { index, .. }) => {
                self.inner.digests.compare_all(index, recompute).await
            }
            outcome => Err(Unavailable::Storage(format!("a checkpoint had the outcome {outcome:?}"))),
        }
    }
}

/// Why there is no outcome.
enum SubmitError {
    /// The leader stayed overloaded until the time limit. Nothing was proposed.
    Overloaded(Overload),
    Unavailable(Unavailable),
}

impl From<SubmitError> for Unavailable {
    fn from(error: SubmitError) -> Unavailable {
        match error {
            SubmitError::Overloaded(_) => Unavailable::Busy,
            SubmitError::Unavailable(reason) => reason,
        }
    }
}

/// Sends a command until its outcome is known or the time limit is reached.
struct Submission<'a, C: TypeConfig, N: Network> {
    inner: &'a Inner<C, N>,
    watch: OutcomeWatch,
    transfer_time: Duration,
    /// The command may have been proposed, so an outcome may exist.
    sent: bool,
}

impl<C: TypeConfig, N: Network> Submission<'_, C, N> {
    async fn run(
        &mut self,
        command: &Request,
        permit_deadline: InstantOf<C>,
    ) -> Result<Outcome, SubmitError> {
        let until = C::now() + SUBMIT_TIMEOUT + self.transfer_time;
        let mut refused = Unavailable::NoLeader;
        let mut overloaded = None;
        let mut pause = RETRY;

        while C::now() < until {
            let submitted = self.attempt(command).await;
            overloaded = match submitted {
                Some(SubmitResponse::Busy) => Some(Overload::Memory),
                Some(SubmitResponse::TooManyProposals) => Some(Overload::Leader),
                _ => None,
            };

            // Only a command that can't be in the log may be refused for overload.
            if overloaded.is_some() && !self.sent && C::now() >= permit_deadline {
                break;
            }

            pause = if overloaded.is_some() { (pause * 2).min(RETRY_MAX) } else { RETRY };
            match submitted {
                Some(SubmitResponse::Outcome(outcome)) => return Ok(outcome),
                Some(SubmitResponse::ClockHeld) => refused = Unavailable::ClockHeld,
                Some(SubmitResponse::ClockOff { by_ms }) => {
                    if !matches!(refused, Unavailable::ClockDiffers { .. }) {
                        tracing::warn!(svtrid = %command.svtrid, by_ms, "not proposed: the leader's clock differs");
                    }
                    refused = Unavailable::ClockDiffers { by_ms };
                }
                Some(SubmitResponse::Busy | SubmitResponse::TooManyProposals | SubmitResponse::NotLeader)
                | None => {}
                Some(SubmitResponse::Unknown) => self.sent = true,
            }

            if let Some(outcome) = self.pause(pause).await {
                return Ok(outcome);
            }
        }

        // A command that may have reached the log can still be applied, so its outcome is unknown.
        Err(match overloaded {
            _ if self.sent => SubmitError::Unavailable(Unavailable::Unknown { svtrid: command.svtrid }),
            Some(overload) => SubmitError::Overloaded(overload),
            None => SubmitError::Unavailable(refused),
        })
    }

    /// Sends the command to the leader. Returns early if this node applies the command, or if the leader changes.
    /// `None` if there is no leader.
    async fn attempt(&mut self, command: &Request) -> Option<SubmitResponse> {
        let node = &self.inner.node;
        let (id, leader) = node.leader()?;
        let outcome = &mut self.watch.outcome;
        let lane = if self.transfer_time.is_zero() { TrafficClass::Forward } else { TrafficClass::Upload };

        let send = async {
            if id == node.id {
                return self.inner.propose(command.clone(), node.now(), self.transfer_time).await;
            }

            let request = PeerRequest::Submit { command: Box::new(command.clone()), sent: node.now() };
            // A request that was never accepted can't be in the log, but one whose answer was lost can.
            match node.call_on(lane, id, &leader, &request, SEND_TIMEOUT).await {
                Ok(submitted) => submitted,
                Err(
                    PeerCallError::Unreachable(_)
                    | PeerCallError::ConnectionRefused(_)
                    | PeerCallError::Refused(_),
                ) => SubmitResponse::NotLeader,
                Err(PeerCallError::Lost(_)) => SubmitResponse::Unknown,
            }
        };

        let answered = pin!(async {
            // A deposed leader may have replicated the command already, so its outcome is unknown.
            match select(pin!(send), pin!(node.leader_changed(id))).await {
                Either::Left((submitted, _)) => submitted,
                Either::Right(((), _)) => SubmitResponse::Unknown,
            }
        });
        match select(answered, outcome).await {
            Either::Left((submitted, _)) => Some(submitted),
            Either::Right((Ok(outcome), _)) => Some(SubmitResponse::Outcome(outcome)),
            Either::Right((Err(_), answered)) => Some(answered.await),
        }
    }

    async fn pause(&mut self, length: Duration) -> Option<Outcome> {
        match select(&mut self.watch.outcome, pin!(C::sleep(length))).await {
            Either::Left((Ok(outcome), _)) => Some(outcome),
            Either::Left((Err(_), rest)) => {
                rest.await;
                None
            }
            Either::Right(_) => None,
        }
    }
}

impl<C: TypeConfig, N: Network> Inner<C, N> {
    /// Waits until this node has applied everything that was acknowledged before, on any node.
    async fn catch_up(&self) -> Result<(), Unavailable> {
        let until = C::now() + READ_TIMEOUT;
        let index = self.reads.index(until).await?;
        if self.node.progress.applied() < index {
            // A distant node may have spent its time on finding a new leader.
            let round_trip = self.node.leader().and_then(|(id, _)| self.node.net.round_trip(id));
            let limit = deadlines::for_distance(until - C::now(), round_trip);
            let reached = C::timeout(limit, self.node.progress.wait(index)).await;
            reached.ok().and_then(Result::ok).ok_or(Unavailable::NoLeader)?;
        }
        Ok(())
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
        Ok(matches!(C::timeout(COMMIT_NOTICE_TIMEOUT, &mut watch.outcome).await, Ok(Ok(_))))
    }

    /// If this node's disk is full or its state is damaged, reports that as the reason: it can't follow a leader then.
    fn explain(&self, reason: Unavailable) -> Unavailable {
        match reason {
            Unavailable::NoLeader | Unavailable::Busy if self.node.store.space().is_full() => {
                Unavailable::DiskFull
            }
            Unavailable::NoLeader | Unavailable::Busy => {
                self.node.store.damage().map_or(reason, Unavailable::from)
            }
            reason => reason,
        }
    }

    /// Keeps scheduled tasks in step with the flushes, so that a start after a crash has few to repeat.
    async fn pace_tasks(&self) {
        let until = C::now() + TICK_PAUSE_MAX;
        while self.node.store.should_tasks_wait() && C::now() < until {
            C::sleep(RETRY).await;
        }
    }

    /// Adds the time to a command and proposes it, if this node leads.
    pub(crate) async fn propose(
        &self,
        command: Request,
        sent: Timestamp,
        transfer_time: Duration,
    ) -> SubmitResponse {
        let _span = TraceSpan::of("lead", &command.by, command.svtrid);
        let by_ms = ahead_ms(sent, self.node.now());
        // A long time in transit looks like a clock that is behind. The rules refuse a command that is too old.
        let may_be_in_transit = (-TRANSIT_MAX_MS..0).contains(&by_ms) && !transfer_time.is_zero();
        if by_ms.abs() > CLOCK_MAX_MS && !may_be_in_transit {
            return SubmitResponse::ClockOff { by_ms };
        }

        if matches!(command.command, Command::Tick { .. }) {
            self.pace_tasks().await;
        }
        let is_full = || {
            self.node.store.pressure() != WritePressure::Free
                || self.eligibility.log_is_behind()
                || (command.by.registrar().is_some() && self.node.store.is_volatile_full())
        };
        let permit = match self.backpressure.acquire_proposal::<C>(&command.by, is_full).await {
            Ok(permit) => permit,
            Err(Overload::Memory) => return SubmitResponse::Busy,
            Err(Overload::Leader | Overload::Node) => return SubmitResponse::TooManyProposals,
        };

        // the command's own node has applied the new feature level, and this one has not yet
        if !matches!(feature_level::refusal_for(&self.node.store.view(), &command), Ok(None)) {
            return SubmitResponse::NotLeader;
        }

        let at = self.node.time();
        if !self.eligibility.clocks.may_propose(&self.node, at) {
            return SubmitResponse::ClockHeld;
        }

        let raft = self.node.raft.clone();
        let mut write =
            Box::pin(async move { raft.client_write(StampedRequest { at, request: command }).await });
        let written = C::timeout(SEND_TIMEOUT + transfer_time, &mut write).await;
        if written.is_err() {
            // the proposal may still succeed, so it keeps its permit until it ends
            drop(C::spawn(async move {
                drop(write.await);
                drop(permit);
            }));
        }

        match written {
            Ok(Ok(response)) => response.data.0.map_or(SubmitResponse::Unknown, SubmitResponse::Outcome),
            Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => SubmitResponse::NotLeader,
            Ok(Err(_)) | Err(_) => SubmitResponse::Unknown,
        }
    }
}
