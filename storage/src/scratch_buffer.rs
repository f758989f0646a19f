//! A buffer for bytes that are needed only for a moment, such as the key of a look-up. It stays in the processor's cache,
//! which a new allocation often misses.

use std::cell::Cell;

/// A larger buffer is freed after use.
const KEPT_BYTES_MAX: usize = 16 << 10;

thread_local! {
    static BUFFER: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// Lends this thread's buffer, empty. A nested call gets a new one.
pub(crate) fn with_scratch<T>(work: impl FnOnce(&mut Vec<u8>) -> T) -> T {
    let mut buffer = BUFFER.take();
    buffer.clear();
    let result = work(&mut buffer);
    if buffer.capacity() <= KEPT_BYTES_MAX {
        BUFFER.set(buffer);
    }
    result
}
