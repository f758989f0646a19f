//! Writes at random members, measures the pauses, and keeps the timeline.

use crate::{
    client_workload::{large_command, reserve, submit_patiently},
    deterministic_runtime::Sim,
    liveness::{phase::PAUSE_MAX_MS, plan::LARGE_BYTES, timeline::Timeline},
    shared_run_state::World,
};
use futures_util::{StreamExt, stream::FuturesUnordered};
use openraft::type_config::TypeConfigExt;
use registry::Outcome;
use std::{
    cell::{Cell, RefCell},
    fmt,
    time::Duration,
};

const SAMPLE_INTERVAL: Duration = Duration::from_millis(100);
/// As often as an idle leader writes.
const WRITE_GAP_MS: u64 = 1_000;

#[derive(Default)]
pub struct Observer {
    timeline: RefCell<Timeline>,
    kinds: RefCell<Vec<&'static str>>,
    /// When the newest acknowledged write was sent.
    written_ms: Cell<u64>,
    /// When the last pause ended, or when the last new fault ends.
    pause_from_ms: Cell<u64>,
    longest_pause_ms: Cell<u64>,
}

impl Observer {
    /// Runs until a requirement is broken, and returns that.
    pub async fn watch(&self, world: &World) -> String {
        let mut writes = FuturesUnordered::new();
        let mut next_write_ms = 0;
        self.excuse(world, 0);
        loop {
            let now_ms = world.lock().now_ms;
            if now_ms >= next_write_ms {
                next_write_ms = now_ms + WRITE_GAP_MS;
                writes.push(self.write(world, now_ms));
            }

            let until = tokio::time::Instant::now() + SAMPLE_INTERVAL;
            while let Ok(Some(())) = tokio::time::timeout_at(until, writes.next()).await {}
            tokio::time::sleep_until(until).await;
            self.timeline.borrow_mut().sample(world);

            let from_ms = self.pause_from_ms.get();
            self.longest_pause_ms.set(self.longest_pause_ms().max(now_ms.saturating_sub(from_ms)));
            if self.longest_pause_ms() > PAUSE_MAX_MS {
                return format!("no write for {PAUSE_MAX_MS} ms from {from_ms} ms on");
            }
            if let Some(violation) = world.found_violation() {
                return violation;
            }
        }
    }

    async fn write(&self, world: &World, sent_ms: u64) {
        let mut serving: Vec<u64> = world.nodes().iter().map(|node| node.id()).collect();
        serving.retain(|id| !world.is_paused(*id) && !world.lock().deployment.joining.contains(id));
        let Some(via) = world.lock().rng.pick(&serving) else { return };

        // A large entry holds up all later ones if a majority needs a link that loses it.
        let is_large = world.lock().rng.permille(100);
        let command = if is_large {
            large_command(LARGE_BYTES)
        } else {
            reserve(&format!("at{sent_ms}"), String::new())
        };
        if let Some(Outcome::Done(_)) = submit_patiently(world, via, command).await {
            self.written_ms.set(self.written_ms.get().max(sent_ms));
            // A backlog that trickles out doesn't show that new writes get through.
            if sent_ms >= self.pause_from_ms.get() {
                self.pause_from_ms.set(world.lock().now_ms);
            }
        }
    }

    /// Waits until a write that is sent from now on is acknowledged. [`Observer::watch`] limits the wait.
    pub async fn next_write(&self, world: &World) {
        let now_ms = world.lock().now_ms;
        while self.written_ms.get() <= now_ms {
            Sim::sleep(SAMPLE_INTERVAL).await;
        }
    }

    /// A new fault begins, and lasts this long. A pause counts from its end.
    pub fn excuse(&self, world: &World, length_ms: u64) {
        self.pause_from_ms.set(world.lock().now_ms + length_ms);
    }

    pub fn note(&self, world: &World, kind: &'static str, details: impl fmt::Debug) {
        self.kinds.borrow_mut().push(kind);
        self.timeline.borrow_mut().note(world, format_args!("{kind}: {details:?}"));
    }

    pub fn note_end(&self, world: &World) {
        let mut timeline = self.timeline.borrow_mut();
        timeline.note_all_nodes(world);
        for (node, group) in world.shape.machines().filter_map(|id| world.node(id)) {
            let facts = group.clock.enter(|| node.voter_facts());
            let members = node.status().members;
            let addresses: Vec<_> = members.iter().map(|(id, member)| (id, &member.raft)).collect();
            let voters = node.voter_sets(None);
            timeline.note(world, format_args!("{} has {voters:?} of {addresses:?}, {facts:?}", node.id()));
        }
    }

    pub fn kinds(&self) -> Vec<&'static str> {
        self.kinds.borrow().clone()
    }

    pub fn longest_pause_ms(&self) -> u64 {
        self.longest_pause_ms.get()
    }
}

impl fmt::Display for Observer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.timeline.borrow())
    }
}
