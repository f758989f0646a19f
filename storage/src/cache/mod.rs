//! Caches of decoded rows, and of values that are computed from rows.
//!
//! A cache changes only the speed of a read, never its result. It may not know what a table means.

pub(crate) mod derived_values;
pub(crate) mod memo;
pub(crate) mod rows;
pub(crate) mod shared_rows;
