//! Long and thin links. A lane needs a handshake after each start of either node, and its requests queue at the link's
//! rate. Each lane has the whole rate, and responses don't queue.
//!
//! A request that is too large for its link, or too slow on it, blocks its lane until the transport closes the
//! connection. All requests behind it are lost.

use super::{simulated_connections::Link, simulated_network::SimNet};
use raft::{deadlines, network::TrafficClass};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    time::Duration,
};

/// The longest message that passes a link with a wrong MTU.
const PACKET_BYTES: usize = 1_400;
/// As in `transport`: the shortest silence that ends a connection, and how long TCP repeats a lost packet.
const SILENT_AFTER: Duration = Duration::from_secs(1);
const USER_TIMEOUT: Duration = Duration::from_secs(5);
/// A lane for short calls that is this far behind takes no more. Nobody would wait for their responses.
const BACKLOG_MAX: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, Default)]
pub struct SlowLink {
    pub round_trip_ms: u64,
    pub handshake_ms: u64,
    pub bytes_per_s: Option<u64>,
}

#[derive(Debug, Default)]
pub struct Links {
    pub of_node: BTreeMap<u64, SlowLink>,
    /// Bytes a second in one direction. They take precedence over `of_node`.
    pub rates: BTreeMap<Link, u64>,
    /// Messages of more than one packet vanish in these directions.
    pub loses_large: BTreeSet<Link>,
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
    /// From when to when a request blocks it.
    blocked: Range<Duration>,
}

pub enum Transit {
    Moves {
        /// Behind earlier requests.
        queued: Duration,
        total_ms: u64,
    },
    /// The request never arrives, and its call fails after this time at the latest.
    Stuck(Duration),
}

impl Links {
    /// That of the farther node.
    pub fn between(&self, from: u64, to: u64) -> SlowLink {
        let both = [from, to].into_iter().filter_map(|id| self.of_node.get(&id).copied());
        both.max_by_key(|link| link.round_trip_ms).unwrap_or_default()
    }

    pub fn is_too_large(&self, link: Link, bytes: usize) -> bool {
        bytes > PACKET_BYTES && self.loses_large.contains(&link)
    }

    pub fn sending_time(&self, (from, to): Link, bytes: usize) -> Duration {
        let rate = self.rates.get(&(from, to)).copied().or(self.between(from, to).bytes_per_s);
        Duration::from_micros(rate.map_or(0, |rate| bytes as u64 * 1_000_000 / rate))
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
            *lane = Lane { lives, open_at: now + handshake, busy_until: now, blocked: now..now };
        }
        lane.open_at.saturating_sub(now)
    }

    pub fn enqueue(&self, to: u64, class: TrafficClass, bytes: usize, limit: Duration) -> Transit {
        let now = self.world.elapsed();
        let links = &mut self.world.lock().network.links;
        *links.sent_bytes.entry(to).or_default() += bytes;
        let link = links.between(self.from, to);
        let sending = links.sending_time((self.from, to), bytes);
        let is_too_large = links.is_too_large((self.from, to), bytes);
        let lane = links.lanes.entry((self.from, to, class)).or_default();

        let timeout = limit.max(SILENT_AFTER) + deadlines::transfer_time(bytes);
        if now < lane.blocked.end {
            if !class.is_bulk() {
                // A call with a shorter limit closes the silent connection sooner.
                lane.blocked.end = lane.blocked.end.min((lane.blocked.start + timeout).max(now + limit));
            }
            return Transit::Stuck(lane.blocked.end - now);
        }

        let queued = lane.busy_until.saturating_sub(now);
        if !class.is_bulk() && queued > BACKLOG_MAX {
            return Transit::Stuck(limit);
        }
        if is_too_large || sending > timeout {
            let silence = if is_too_large { timeout.min(USER_TIMEOUT) } else { timeout };
            lane.blocked = now + queued..now + queued + silence;
            return Transit::Stuck(queued + silence);
        }

        lane.busy_until = now + queued + sending;
        Transit::Moves { queued, total_ms: (queued + sending).as_millis() as u64 + link.round_trip_ms / 2 }
    }
}
