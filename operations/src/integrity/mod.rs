//! Checks of the stored data, and their repairs.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

mod check;
pub(crate) mod invalid_values;

pub use check::*;
pub use invalid_values::*;
