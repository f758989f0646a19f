//! Long and thin links. A lane needs a handshake after each start of either node, and its requests queue at the link's
//! rate. Each lane has the whole rate, and responses count as small.

use super::simulated_network::SimNet;
use raft::network::TrafficClass;
use std::{collections::BTreeMap, time::Duration};

#[derive(Clone, Copy, Debug, Default)]
pub struct SlowLink {
    pub round_trip_ms: u64,
    pub handshake_ms: u64,
    pub bytes_per_s: Option<u64>,
}

#[derive(Debug, Default)]
pub struct Links {
    pub of_node: BTreeMap<u64, SlowLink>,
    /// The size of all requests to each node.
    pub sent_bytes: BTreeMap<u64, usize>,
    lanes: BTreeMap<(u64, u64, TrafficClass), Lane>,
}

#[derive(Debug, Default)]
struct Lane {
    /// Which starts of the two machines it connects.
    lives: (u64, u64),
    open_at: Duration,
    busy_until: Duration,
}

pub struct Transit {
    /// Behind earlier requests.
    pub queued: Duration,
    pub total_ms: u64,
}

impl Links {
    /// That of the farther node.
    pub fn between(&self, from: u64, to: u64) -> SlowLink {
        let both = [from, to].into_iter().filter_map(|id| self.of_node.get(&id).copied());
        both.max_by_key(|link| link.round_trip_ms).unwrap_or_default()
    }
}

impl SimNet {
    /// Begins the lane's handshake if it needs one.
    pub fn handshake_left(&self, to: u64, class: TrafficClass) -> Duration {
        let now = self.world.elapsed();
        let mut inner = self.world.lock();
        let lives = (self.life, inner.machines.get(&to).map_or(0, |machine| machine.boots));
        let handshake = Duration::from_millis(inner.network.links.between(self.from, to).handshake_ms);
        let lane = inner.network.links.lanes.entry((self.from, to, class)).or_default();
        if lane.lives != lives {
            *lane = Lane { lives, open_at: now + handshake, busy_until: now };
        }
        lane.open_at.saturating_sub(now)
    }

    pub fn enqueue(&self, to: u64, class: TrafficClass, bytes: usize) -> Transit {
        let now = self.world.elapsed();
        let links = &mut self.world.lock().network.links;
        *links.sent_bytes.entry(to).or_default() += bytes;
        let link = links.between(self.from, to);
        let lane = links.lanes.entry((self.from, to, class)).or_default();

        let queued = lane.busy_until.saturating_sub(now);
        let sending =
            Duration::from_micros(link.bytes_per_s.map_or(0, |rate| bytes as u64 * 1_000_000 / rate));
        lane.busy_until = now + queued + sending;
        Transit { queued, total_ms: (queued + sending).as_millis() as u64 + link.round_trip_ms / 2 }
    }
}
