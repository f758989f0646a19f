//! Keeps the last view before midnight, for escrow deposits. Every node keeps it, because any of them may lead when the
//! deposit is written.

use parking_lot::Mutex;
use registry::{Outcome, Timestamp, duties, engine::apply::CommittedEntry};
use std::fmt;
use storage::{StorageError, Store, View};

/// A view keeps memory and pages of the state file in use, so its user must release it.
#[derive(Default)]
pub struct MidnightView(Mutex<Option<KeptView>>);

struct KeptView {
    midnight: Timestamp,
    view: View,
}

impl fmt::Debug for MidnightView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("MidnightView").field(&self.get().map(|(midnight, _)| midnight)).finish()
    }
}

impl MidnightView {
    /// The midnight, and the state before the first entry that was stamped at it or later.
    pub fn get(&self) -> Option<(Timestamp, View)> {
        self.0.lock().as_ref().map(|kept| (kept.midnight, kept.view.clone()))
    }

    pub fn release(&self) {
        // freed outside the lock, which apply needs
        let _view = self.0.lock().take();
    }

    /// Releases the view only if it is that of `midnight`.
    pub fn release_of(&self, midnight: Timestamp) {
        let _view = self.0.lock().take_if(|kept| kept.midnight == midnight);
    }

    /// Calls `apply`. If a midnight lies inside the batch, it applies the two parts separately, and keeps the view
    /// between them.
    pub(crate) fn apply_batch_keeping_view(
        &self,
        store: &Store,
        entries: &[CommittedEntry],
        apply: impl Fn(&[CommittedEntry]) -> Result<Vec<Option<Outcome>>, StorageError>,
    ) -> Result<Vec<Option<Outcome>>, StorageError> {
        let Some((count_before_midnight, midnight)) = duties::midnight_in(&store.view(), entries)? else {
            return apply(entries);
        };
        let (before, after) = entries.split_at(count_before_midnight);

        let mut outcomes = apply(before)?;
        *self.0.lock() = Some(KeptView { midnight, view: store.view() });
        outcomes.extend(apply(after)?);
        Ok(outcomes)
    }
}
