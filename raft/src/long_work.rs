//! Keeps heartbeats going while a large entry is encoded, decoded or applied. A small machine has one thread for
//! consensus, and such an entry can occupy it for longer than an election timeout.

use crate::type_config::{Payload, RaftEntry};
use tokio::{
    runtime::{Handle, RuntimeFlavor},
    task::block_in_place,
};

/// More than a batch of small entries, or a part of a snapshot.
const LARGE_BYTES: usize = 512 << 10;

pub(crate) fn is_large(encoded: &[u8]) -> bool {
    encoded.len() >= LARGE_BYTES
}

/// For an entry whose size is not known. Only staff send IDN tables, lists and imports.
pub(crate) fn may_be_large(entry: &RaftEntry) -> bool {
    match &entry.payload {
        Payload::Normal(stamped) => stamped.request.by.is_operator(),
        Payload::Public(command) => command.changes.byte_len() >= LARGE_BYTES,
        Payload::Blank | Payload::Membership(_) => false,
    }
}

/// If the work is long, the other tasks of this thread first move to another. That costs too much for each entry.
pub(crate) fn run<T>(is_long: bool, work: impl FnOnce() -> T) -> T {
    if is_long && can_move_tasks() { block_in_place(work) } else { work() }
}

/// A simulation has only one thread.
fn can_move_tasks() -> bool {
    Handle::try_current().is_ok_and(|runtime| runtime.runtime_flavor() == RuntimeFlavor::MultiThread)
}
