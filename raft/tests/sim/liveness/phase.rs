//! Plays a [`Plan`] while clients write at the core, and measures their pauses and the elections.

use super::{
    plan::{Event, Plan, QUIET_MS},
    timeline::Timeline,
};
use crate::{
    client_workload::{large_command, reserve, submit_patiently},
    deterministic_runtime::Sim,
    shared_run_state::World,
};
use futures_util::{StreamExt, future::BoxFuture, stream::FuturesUnordered};
use openraft::type_config::TypeConfigExt;
use registry::Outcome;
use std::{
    collections::{BTreeMap, VecDeque},
    fmt,
    sync::Arc,
    time::Duration,
};
use tokio::task::JoinHandle;

/// The guarantee: the longest time without an acknowledged write at a core voter, and until it has applied one.
pub const PAUSE_MAX_MS: u64 = 30_000;
/// How many leaders three voters may elect in a phase, besides one for each transfer and kill by the operator. Each
/// further voter adds one, because it may have to fail once as the leader.
pub const LEADERS_MAX: usize = 4;
/// How often voters may stand for election in a phase.
pub const CANDIDACIES_MAX: usize = 20;
/// A client doesn't wait for its earlier writes, until this many are open.
const OPEN_WRITES_MAX: usize = 4;
/// A pause of this length appears in the timeline, and keeps a light run going.
const NOTABLE_PAUSE_MS: u64 = 4_000;

#[derive(Default)]
pub struct Findings {
    pub longest_pause_ms: u64,
    /// Without the one that led at the start.
    pub leaders: usize,
    pub candidacies: usize,
    pub small_writes: usize,
    pub large_writes: usize,
    /// The first requirement that was broken.
    pub failure: Option<String>,
    pub timeline: Timeline,
}

impl fmt::Display for Findings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Findings { longest_pause_ms, leaders, candidacies, small_writes, large_writes, .. } = self;
        write!(
            f,
            "longest pause {longest_pause_ms} ms, {leaders} leaders, {candidacies} candidacies, \
             {small_writes} small and {large_writes} large writes"
        )
    }
}

#[derive(Default)]
struct Client {
    /// When its last pause ended, by a write that was sent during that pause.
    acknowledged_ms: u64,
    next_write_ms: u64,
    open_writes: usize,
}

enum Answer {
    SmallWrite { via: u64, sent_ms: u64, outcome: Option<Outcome> },
    LargeWrite { via: u64, is_committed: bool },
    Transfer(String),
}

struct Phase<'a> {
    world: &'a Arc<World>,
    plan: &'a Plan,
    /// Those that are still to come.
    events: Vec<(u64, Event)>,
    clients: BTreeMap<u64, Client>,
    answers: FuturesUnordered<BoxFuture<'a, Answer>>,
    /// When a write was acknowledged, and an index that covers it. It stays until the whole core has applied that.
    unapplied: VecDeque<(u64, u64)>,
    fault_tasks: Vec<JoinHandle<()>>,
    leaders_max: usize,
    /// When a voter last stood for election, or a client last waited for long.
    troubled_ms: u64,
    findings: Findings,
}

/// Ends at the first failure. Otherwise it goes on beyond the plan's length, until the last pauses have ended too. The
/// faults stay, except that links stop flapping.
pub async fn observe(world: &Arc<World>, plan: &Plan) -> Findings {
    let mut phase = Phase {
        world,
        plan,
        events: plan.events.clone(),
        clients: plan.core.iter().map(|id| (*id, Client::default())).collect(),
        answers: FuturesUnordered::new(),
        unapplied: VecDeque::new(),
        fault_tasks: Vec::new(),
        leaders_max: LEADERS_MAX + world.shape.voters.len() - 3,
        troubled_ms: 0,
        findings: Findings::default(),
    };
    phase.findings.timeline.began = world.elapsed();
    phase.findings.failure = phase.run().await.err();

    phase.fault_tasks.iter().for_each(JoinHandle::abort);
    phase.findings.timeline.note_all_nodes(world);
    phase.findings
}

impl Phase<'_> {
    async fn run(&mut self) -> Result<(), String> {
        let world = self.world;
        self.findings.timeline.sample(world);
        let earlier_leaders = self.findings.timeline.leaders.len();
        let earlier_candidacies = world.lock().connections.candidacies.len();

        while !self.is_over() {
            // A node that was just starting when its clock was corrected reports the jump late.
            world.accept_clocks();
            self.play_due_events();
            self.send_due_writes();

            let step_ms = world.lock().rng.between(20, 60);
            let until = Sim::now() + Duration::from_millis(step_ms);
            while let Ok(Some(answer)) = Sim::timeout_at(until, self.answers.next()).await {
                self.record(answer);
            }
            Sim::sleep_until(until).await;

            self.findings.timeline.sample(world);
            self.findings.leaders = self.findings.timeline.leaders.len() - earlier_leaders;
            let candidacies = world.lock().connections.candidacies.len() - earlier_candidacies;
            if candidacies > self.findings.candidacies {
                self.findings.candidacies = candidacies;
                self.troubled_ms = self.now_ms();
            }

            world.stop_at_violation()?;
            if self.plan.must_write {
                self.check_pauses()?;
                self.check_applies()?;
            }
        }

        let Findings { leaders, candidacies, .. } = self.findings;
        if leaders > self.leaders_max || candidacies > CANDIDACIES_MAX {
            return Err(format!("too many elections: {leaders} leaders and {candidacies} candidacies"));
        }
        Ok(())
    }

    fn now_ms(&self) -> u64 {
        self.findings.timeline.now_ms(self.world)
    }

    fn note(&mut self, what: fmt::Arguments<'_>) {
        self.findings.timeline.note(self.world, what);
    }

    fn is_over(&self) -> bool {
        let end_ms = self.plan.earliest_end_ms.max(self.troubled_ms + QUIET_MS).min(self.plan.length_ms);
        if !self.plan.must_write {
            return self.now_ms() >= end_ms;
        }
        let is_applied = self.unapplied.front().is_none_or(|(at_ms, _)| *at_ms >= end_ms);
        is_applied && self.clients.values().all(|client| client.acknowledged_ms >= end_ms)
    }

    fn play_due_events(&mut self) {
        let now_ms = self.now_ms();
        let due: Vec<_> = self.events.extract_if(.., |(at_ms, _)| *at_ms <= now_ms).collect();
        for (_, event) in due {
            self.note(format_args!("{event:?}"));
            self.play(event);
        }
    }

    fn play(&mut self, event: Event) {
        let world = self.world;
        match event {
            Event::Fault(id, fault) => self.fault_tasks.extend(fault.begin(world, id)),
            Event::Reconnect(links) => {
                let network = &mut world.lock().network;
                network.cut.retain(|link| !links.contains(link));
                network.rejected.retain(|link| !links.contains(link));
            }
            Event::Drain(id) => world.drain(id),
            Event::Transfer { via, to } => {
                let Some((node, group)) = world.node(via) else { return };
                self.leaders_max += 1;
                let transfer = group.spawn(async move { format!("{:?}", node.transfer_leader(to).await) });
                let answer = async { Answer::Transfer(transfer.await.unwrap_or_else(|_| "no end".into())) };
                self.answers.push(Box::pin(answer));
            }
            Event::KillSickLeader { down_ms } => {
                let Some(id) = newest_leader(world).filter(|id| !self.plan.core.contains(id)) else { return };
                self.leaders_max += 1;
                world.kill(id);
                let now_ms = self.now_ms();
                self.events.extend(down_ms.map(|down_ms| (now_ms + down_ms, Event::Boot(id))));
            }
            Event::Boot(id) => world.boot(id),
            Event::LargeWrite { via, bytes } => self.answers.push(Box::pin(async move {
                let outcome = submit_patiently(world, via, large_command(bytes)).await;
                Answer::LargeWrite { via, is_committed: matches!(outcome, Some(Outcome::Refused(_))) }
            })),
        }
    }

    fn send_due_writes(&mut self) {
        let world = self.world;
        let sent_ms = self.now_ms();
        let gap_ms = self.plan.write_gap_ms;
        for (&via, client) in &mut self.clients {
            if sent_ms < client.next_write_ms || client.open_writes == OPEN_WRITES_MAX {
                continue;
            }
            client.next_write_ms = sent_ms + world.lock().rng.between(gap_ms, 2 * gap_ms);
            client.open_writes += 1;

            let command = reserve(&format!("at{}via{via}", world.elapsed().as_millis()), String::new());
            self.answers.push(Box::pin(async move {
                Answer::SmallWrite { via, sent_ms, outcome: submit_patiently(world, via, command).await }
            }));
        }
    }

    fn record(&mut self, answer: Answer) {
        match answer {
            Answer::SmallWrite { via, sent_ms, outcome } => {
                self.clients.get_mut(&via).unwrap().open_writes -= 1;
                if let Some(Outcome::Done(_)) = outcome {
                    self.findings.small_writes += 1;
                    self.await_apply();
                    self.end_pause(via, sent_ms);
                }
            }
            Answer::LargeWrite { via, is_committed: true } => {
                self.findings.large_writes += 1;
                self.await_apply();
                self.note(format_args!("the large write via {via} is acknowledged"));
            }
            Answer::LargeWrite { via, .. } => self.note(format_args!("the large write via {via} has failed")),
            Answer::Transfer(result) => self.note(format_args!("the transfer came to {result}")),
        }
    }

    /// Some node has applied the write that was just acknowledged, so the newest applied index covers it.
    fn await_apply(&mut self) {
        let index = self.world.lock().invariants.last();
        self.unapplied.push_back((self.now_ms(), index));
    }

    fn end_pause(&mut self, via: u64, sent_ms: u64) {
        let now_ms = self.now_ms();
        let client = self.clients.get_mut(&via).unwrap();
        // A backlog that trickles out doesn't show that new writes get through.
        if sent_ms < client.acknowledged_ms {
            return;
        }

        let pause_ms = now_ms - client.acknowledged_ms;
        client.acknowledged_ms = now_ms;
        self.findings.longest_pause_ms = self.findings.longest_pause_ms.max(pause_ms);
        if pause_ms >= NOTABLE_PAUSE_MS {
            self.note(format_args!("writes via {via} resume after {pause_ms} ms"));
        }
    }

    fn check_pauses(&mut self) -> Result<(), String> {
        let (id, client) = self.clients.iter().min_by_key(|(_, client)| client.acknowledged_ms).unwrap();
        let since_ms = client.acknowledged_ms;
        let pause_ms = self.now_ms() - since_ms;
        if pause_ms >= NOTABLE_PAUSE_MS {
            self.troubled_ms = self.now_ms();
        }

        self.findings.longest_pause_ms = self.findings.longest_pause_ms.max(pause_ms);
        if self.findings.longest_pause_ms > PAUSE_MAX_MS {
            return Err(format!("no write via {id} for {PAUSE_MAX_MS} ms from {since_ms} ms on"));
        }
        Ok(())
    }

    fn check_applies(&mut self) -> Result<(), String> {
        if self.unapplied.is_empty() {
            return Ok(());
        }
        let applied = |id: u64| self.world.node(id).map_or(0, |(node, _)| node.store().applied());
        let (applied, id) = self.plan.core.iter().map(|id| (applied(*id), *id)).min().unwrap();
        self.unapplied.retain(|(_, index)| *index > applied);

        match self.unapplied.front() {
            Some((at_ms, index)) if self.now_ms() - at_ms > PAUSE_MAX_MS => {
                Err(format!("node {id} has not applied index {index}, acknowledged at {at_ms} ms"))
            }
            _ => Ok(()),
        }
    }
}

/// A deposed leader may not know it yet.
pub fn newest_leader(world: &World) -> Option<u64> {
    let leaders = world.nodes().into_iter().filter(|node| node.is_leader());
    leaders.max_by_key(|node| node.status().term).map(|node| node.id())
}
