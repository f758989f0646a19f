//! Checks of the stored data, and their repairs.
//!
//! It may not know HTTP, the CLI or the panel, and adds no rule to those of `registry`.

mod check;
pub(crate) mod invalid_values;

pub use check::*;
pub use invalid_values::*;
