//! The clocks of a node: the machine's clock and the registry's. They differ only in a test registry whose clock is
//! frozen.

use registry::{Timestamp, engine::backend::Clock, tld::repository};
use std::{
    sync::{Arc, OnceLock},
    time::{SystemTime, UNIX_EPOCH},
};
use storage::{Read, Store};

/// The wall clock.
pub fn now() -> Timestamp {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
}

/// Returns the registry's clock, based on the node's `wall` clock. The state says whether it is frozen. `start` is
/// its time until a new registry has been bootstrapped.
pub fn registry_clock(store: Arc<Store>, wall: Clock, start: Option<Timestamp>) -> Clock {
    let is_frozen = OnceLock::new();
    Arc::new(move || {
        if is_frozen.get() == Some(&false) {
            return wall();
        }
        let view = store.view();
        if let Ok(repository) = repository::load(&view) {
            // This is set when the repository is bootstrapped and never changes.
            let _ = is_frozen.set(repository.still_clock);
        }
        match is_frozen.get() {
            Some(true) => Timestamp(view.header().state_time),
            Some(false) => wall(),
            None => start.unwrap_or_else(|| wall()),
        }
    })
}
