//! Identifies a history. An index doesn't, and nor does a log ID: a copy of a machine writes other entries under both.

use registry::{Command, StampedRequest, engine::feature_level::HISTORY_IDENTITY_SINCE};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::codec;
use twox_hash::XxHash3_128;

/// The sum of the hashes of all entries since the one that reached [`HISTORY_IDENTITY_SINCE`]. Two nodes with the
/// same value at an index have applied the same entries up to it. It detects accidents, not forgery.
///
/// A sum can be taken apart again. So a node stores only its last value, and gets earlier ones from its log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct HistoryHash(pub(crate) [u8; 8]);

impl HistoryHash {
    /// The value at every index before the feature.
    pub const NONE: HistoryHash = HistoryHash([0; 8]);

    pub const fn new(value: u64) -> HistoryHash {
        HistoryHash(value.to_le_bytes())
    }

    pub fn is_none(self) -> bool {
        self == HistoryHash::NONE
    }

    /// What an entry adds to the sum. Entries of consensus have no command.
    pub fn summand(index: u64, command: Option<&StampedRequest>) -> u64 {
        codec::inspect_record(&(index, command), XxHash3_128::oneshot) as u64
    }

    /// The value after the next entry.
    #[must_use]
    pub fn after(self, index: u64, command: Option<&StampedRequest>) -> HistoryHash {
        if self.is_none() && !command.is_some_and(HistoryHash::begins_with) {
            return self;
        }
        HistoryHash::new(self.value().wrapping_add(HistoryHash::summand(index, command)))
    }

    /// The value before the last entry, given its [`HistoryHash::summand`].
    #[must_use]
    pub fn before(self, summand: u64) -> HistoryHash {
        if self.is_none() { self } else { HistoryHash::new(self.value().wrapping_sub(summand)) }
    }

    /// Whether this command gives a history its identity.
    pub fn begins_with(stamped: &StampedRequest) -> bool {
        matches!(&stamped.request.command, Command::LevelRaise(raise) if raise.to >= HISTORY_IDENTITY_SINCE)
    }

    fn value(self) -> u64 {
        u64::from_le_bytes(self.0)
    }
}

impl fmt::Display for HistoryHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.value())
    }
}
