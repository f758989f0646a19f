//! The header of a state. It is committed together with the rows, so that rows and log position always match.

use serde::{Deserialize, Serialize};
use std::sync::Arc;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateHeader {
    /// Index of the last applied log entry.
    pub index: u64,
    /// The state's time, in a unit that the owner chooses. It never goes backwards.
    pub state_time: i64,
    /// The number for the next new object. The first is 1.
    pub next_id: u64,
    /// Sum of the keyed hashes of all replicated rows; see [`crate::compute_digest`].
    pub digest: u128,
    /// The consensus layer's log id and membership. Storage doesn't read it. Empty in a new store.
    pub meta: Arc<[u8]>,
}

impl Default for StateHeader {
    fn default() -> StateHeader {
        StateHeader { index: 0, state_time: 0, next_id: 1, digest: 0, meta: Arc::default() }
    }
}

impl StateHeader {
    /// Whether nothing was ever applied. Index 0 alone doesn't prove it, because a log may begin at 0.
    pub fn is_new(&self) -> bool {
        self.index == 0 && self.meta.is_empty()
    }
}
