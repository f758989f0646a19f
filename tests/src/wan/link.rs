//! How a machine is connected, and what that does to its packets.

use std::{
    fmt,
    time::{Duration, Instant},
};
use test_support::Rng;

/// A router queues packets for a round trip, or for this long. Then it drops them.
const QUEUE_MIN: Duration = Duration::from_millis(50);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// Between two machines, the longer of their two counts.
    pub round_trip_ms: u64,
    /// In each direction, for all peers together.
    pub mbit_s: Option<u64>,
    /// In each direction.
    pub lost_permille: u64,
    /// Full-sized packets to the machine are lost, as on a path with a smaller MTU. Heartbeats pass, but entries stop.
    pub drops_large_packets: bool,
    /// These packets from the machine are lost.
    pub drops_outgoing: Option<Packets>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Packets {
    /// The size includes the IP header.
    LargerThan(usize),
    Ipv6,
    /// TCP over IPv4.
    ToPort(u16),
}

impl Packets {
    pub(super) fn include(self, packet: &[u8]) -> bool {
        const TCP: u8 = 6;
        match self {
            Packets::LargerThan(bytes) => packet.len() > bytes,
            Packets::Ipv6 => packet[0] >> 4 == 6,
            Packets::ToPort(port) => {
                packet[0] == 0x45 && packet[9] == TCP && packet[22..24] == port.to_be_bytes()
            }
        }
    }
}

impl Link {
    pub const NEAR: Link = Link::away(0);
    pub const CUT: Link = Link::NEAR.with_loss(1000);
    pub const SMALL_PACKETS_ONLY: Link = Link { drops_large_packets: true, ..Link::NEAR };

    pub const fn away(round_trip_ms: u64) -> Link {
        Link {
            round_trip_ms,
            mbit_s: None,
            lost_permille: 0,
            drops_large_packets: false,
            drops_outgoing: None,
        }
    }

    pub const fn with_rate(self, mbit_s: u64) -> Link {
        Link { mbit_s: Some(mbit_s), ..self }
    }

    pub const fn with_loss(self, lost_permille: u64) -> Link {
        Link { lost_permille, ..self }
    }

    pub const fn without_outgoing(self, packets: Packets) -> Link {
        Link { drops_outgoing: Some(packets), ..self }
    }
}

impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ms", self.round_trip_ms)?;
        self.mbit_s.map_or(Ok(()), |rate| write!(f, ", {rate} Mbit/s"))
    }
}

/// One direction of a link.
pub(super) struct Queue {
    busy_until: Instant,
    rng: Rng,
}

impl Queue {
    pub(super) fn new(seed: u64) -> Queue {
        Queue { busy_until: Instant::now(), rng: Rng::new(seed) }
    }

    /// How long a packet takes to get through. `None` if it is lost.
    pub(super) fn pass(&mut self, link: Link, bytes: usize, now: Instant) -> Option<Duration> {
        if self.rng.permille(link.lost_permille) {
            return None;
        }
        let Some(mbit_s) = link.mbit_s else { return Some(Duration::ZERO) };
        let wait = self.busy_until.saturating_duration_since(now);
        if wait > QUEUE_MIN.max(Duration::from_millis(link.round_trip_ms)) {
            return None;
        }

        let delay = wait + Duration::from_nanos(bytes as u64 * 8_000 / mbit_s);
        self.busy_until = now + delay;
        Some(delay)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn burst(link: Link) -> Vec<Duration> {
        let mut queue = Queue::new(1);
        let now = Instant::now();
        (0..10_000).filter_map(|_| queue.pass(link, 1_000, now)).collect()
    }

    #[test]
    fn a_link_queues_for_a_round_trip_and_loses_its_share() {
        assert_eq!(burst(Link::away(100).with_rate(8)), Vec::from_iter((1..=101).map(Duration::from_millis)));
        assert!((9_850..9_950).contains(&burst(Link::NEAR.with_loss(10)).len()));
    }
}
