//! How deadlines between nodes allow for distance and size. Callers state a limit that suits a small request to a near
//! peer, so that a near peer's death is noticed at once. The network stretches it.

use std::time::Duration;

/// The slowest transfer that is waited for, in bytes a second. CUBIC reaches a few times this over 600 ms with 1 % of
/// the packets lost.
pub const RATE_MIN: u64 = 16 << 10;
/// No deadline is shorter than this many round trips: two for a full queue on the way, and three for a lost packet.
const ROUND_TRIPS: u32 = 5;
/// A peer can't stretch deadlines further by answering slowly.
const ROUND_TRIP_MAX: Duration = Duration::from_secs(1);

/// `limit`, or more if the peer is far away.
pub fn for_distance(limit: Duration, round_trip: Option<Duration>) -> Duration {
    limit.max(round_trip.unwrap_or_default().min(ROUND_TRIP_MAX) * ROUND_TRIPS)
}

/// How long this many bytes may travel. In whole seconds, so a small request gets nothing extra.
pub fn transfer_time(bytes: usize) -> Duration {
    Duration::from_secs(bytes as u64 / RATE_MIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_distant_peers_and_large_requests_get_more_time() {
        let ms = Duration::from_millis;
        for (round_trip, expected) in [(1, 500), (100, 500), (600, 3_000), (60_000, 5_000)] {
            assert_eq!(for_distance(ms(500), Some(ms(round_trip))), ms(expected));
        }
        assert_eq!([1_000, 128 << 10].map(transfer_time), [ms(0), ms(8_000)]);
    }
}
