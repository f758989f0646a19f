//! What a large transfer to or from a client adds to its deadline.

use std::time::Duration;

/// The slowest transfer that is waited for, in bytes a second.
const RATE_MIN: u64 = 16 << 10;

/// How long this many bytes may travel.
pub fn transfer_time(bytes: usize) -> Duration {
    Duration::from_secs(bytes as u64 / RATE_MIN)
}
