//! What happens in the observed phase of a run, and when.

use super::faults::Fault;
use crate::{shared_run_state::Shape, simulated_connections::Link};
use std::collections::BTreeSet;
use test_support::Rng;

const PHASE_MS: u64 = 70_000;
/// A light run ends once this time has passed without a new fault, an election or a pause.
pub const QUIET_MS: u64 = 20_000;
/// A small policy. It needs two packets.
pub const LARGE_BYTES: usize = 2_500;

#[derive(Clone, Debug)]
pub enum Event {
    Fault(u64, Fault),
    /// Ends the cuts and refusals of these links.
    Reconnect(Vec<Link>),
    Drain(u64),
    Transfer {
        via: u64,
        to: u64,
    },
    /// Kills the leader, unless it is in the core. It may start again after a while.
    KillSickLeader {
        down_ms: Option<u64>,
    },
    Boot(u64),
    LargeWrite {
        via: u64,
        bytes: usize,
    },
}

#[derive(Clone, Debug)]
pub struct Plan {
    /// The voters that have clients.
    pub core: Vec<u64>,
    /// The core is a healthy majority, so its writes must go on.
    pub must_write: bool,
    pub length_ms: u64,
    /// From this time on, the phase ends as soon as it has been quiet.
    pub earliest_end_ms: u64,
    /// A client writes again after this time, or up to twice that.
    pub write_gap_ms: u64,
    /// With their times since the start of the phase.
    pub events: Vec<(u64, Event)>,
}

impl Plan {
    pub fn new(core: &[u64], events: Vec<(u64, Event)>) -> Plan {
        Plan {
            core: core.to_vec(),
            must_write: true,
            length_ms: PHASE_MS,
            earliest_end_ms: u64::MAX,
            write_gap_ms: 250,
            events,
        }
    }

    pub fn random(rng: &mut Rng, shape: Shape, leader: Option<u64>) -> Plan {
        let mut core = shape.voters.to_vec();
        let sick_count = if rng.permille(800) { core.len() / 2 } else { 1 };
        let mut sick: Vec<u64> = leader.into_iter().filter(|_| rng.permille(850)).collect();
        core.retain(|id| !sick.contains(id));
        while sick.len() < sick_count {
            sick.push(core.remove(rng.index(core.len())));
        }

        let mut plan = Plan::new(&core, Vec::new());
        plan.slow_down_core(rng);
        // In some runs, the nodes have had time to get used to slow syncs.
        let onset_ms = if rng.permille(600) { 0 } else { rng.below(8_000) };
        for id in sick {
            let count = rng.pick(&[1, 1, 1, 2, 2, 3]).unwrap();
            plan.events
                .extend((0..count).map(|_| (onset_ms, Event::Fault(id, Fault::random(rng, shape, id)))));
            plan.events
                .extend(Fault::requested(rng, shape, id).map(|fault| (onset_ms, Event::Fault(id, fault))));
        }
        plan.add_operator(rng, shape, onset_ms);
        let first_large_ms = onset_ms + rng.below(5_000);

        // Nearly all of a run's cost is the product's own work for writes and heartbeats, so most runs are light. A
        // hung flush does harm only after many writes.
        let needs_load =
            plan.events.iter().any(|(_, event)| matches!(event, Event::Fault(_, Fault::HungFlush)));
        if rng.permille(930) && !needs_load {
            let last_event_ms = plan.events.iter().map(|(at_ms, _)| *at_ms).fold(first_large_ms, u64::max);
            plan.earliest_end_ms = last_event_ms + QUIET_MS;
            plan.write_gap_ms = 1_000;
        }
        if rng.permille(800) {
            plan.add_large_writes(rng, shape, first_large_ms);
        }
        plan
    }

    fn slow_down_core(&mut self, rng: &mut Rng) {
        if rng.permille(600) {
            return;
        }
        let ms = rng.pick(&[200, 1_000]).unwrap();
        let certain = rng.pick(&self.core).unwrap();
        let share = rng.pick(&[300, 1000]).unwrap();
        let slow = self.core.iter().filter(|id| **id == certain || rng.permille(share));
        self.events.extend(slow.map(|id| (0, Event::Fault(*id, Fault::SlowSyncs { ms }))));
    }

    fn add_operator(&mut self, rng: &mut Rng, shape: Shape, onset_ms: u64) {
        let drained: Vec<u64> = match rng.below(10) {
            0 => shape.voters.to_vec(),
            1 => self.core.clone(),
            2..4 => shape.voters.iter().copied().filter(|_| rng.permille(400)).collect(),
            _ => Vec::new(),
        };
        let latest_ms = rng.pick(&[0, 15_000]).unwrap();
        self.events
            .extend(drained.into_iter().map(|id| (onset_ms + rng.between(0, latest_ms), Event::Drain(id))));

        if rng.permille(250) {
            let via = rng.pick(shape.voters).unwrap();
            let to = rng.pick(shape.voters).unwrap();
            self.events.push((onset_ms + rng.below(15_000), Event::Transfer { via, to }));
        }
        if rng.permille(200) {
            let down_ms = rng.permille(600).then(|| rng.between(100, 5_000));
            self.events.push((onset_ms + rng.below(10_000), Event::KillSickLeader { down_ms }));
        }
    }

    fn add_large_writes(&mut self, rng: &mut Rng, shape: Shape, first_ms: u64) {
        let gap_max_ms = rng.pick(&[8_000, 20_000, 60_000]).unwrap();
        let mut at_ms = first_ms;
        while at_ms < self.length_ms {
            let via = rng.pick(shape.voters).unwrap();
            self.events.push((at_ms, Event::LargeWrite { via, bytes: LARGE_BYTES }));
            at_ms += rng.between(2_000, gap_max_ms);
        }
    }

    /// All values of [`Plan::kinds`] besides those of faults.
    pub const KINDS: [&str; 8] = [
        "core syncs in 200 ms",
        "core syncs in 1 s",
        "drain in the core",
        "drain of a sick voter",
        "all drained",
        "transfer",
        "kill of a sick leader",
        "full length and load",
    ];

    /// The kinds of trouble in this plan.
    pub fn kinds(&self, shape: Shape) -> BTreeSet<&'static str> {
        let mut kinds = BTreeSet::new();
        for (_, event) in &self.events {
            kinds.insert(match event {
                Event::Fault(id, Fault::SlowSyncs { ms: 200 }) if self.core.contains(id) => {
                    "core syncs in 200 ms"
                }
                Event::Fault(id, _) if self.core.contains(id) => "core syncs in 1 s",
                Event::Fault(_, fault) => fault.kind(),
                Event::Drain(id) if self.core.contains(id) => "drain in the core",
                Event::Drain(_) => "drain of a sick voter",
                Event::Transfer { .. } => "transfer",
                Event::KillSickLeader { .. } => "kill of a sick leader",
                Event::Reconnect(_) | Event::Boot(_) | Event::LargeWrite { .. } => continue,
            });
        }

        let drains = self.events.iter().filter(|(_, event)| matches!(event, Event::Drain(_)));
        if drains.count() == shape.voters.len() {
            kinds.insert("all drained");
        }
        if self.earliest_end_ms >= self.length_ms {
            kinds.insert("full length and load");
        }
        kinds
    }
}
