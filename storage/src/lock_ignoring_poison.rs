//! Locking that ignores poison. A panic inside storage has already become a `StorageError`, which stops the node, and
//! data behind these locks is never half-written.

use std::sync::{Mutex, MutexGuard, PoisonError};

pub(crate) fn lock<T>(m: &Mutex<T>) -> MutexGuard<'_, T> {
    m.lock().unwrap_or_else(PoisonError::into_inner)
}
