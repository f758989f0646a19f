//! Tests that are small in CI, and have their full size before a release.

/// Whether tests run all their repetitions, at their full sizes.
pub fn is_full_size() -> bool {
    std::env::var_os("NAMINGO_FULL_SIZE").is_some()
}

/// `small`, or `full` before a release.
pub fn by_size<T>(small: T, full: T) -> T {
    if is_full_size() { full } else { small }
}
