//! Monthly figures, ICANN's monthly reports, and the registry as relational tables.
//!
//! It may not know HTTP, the CLI or the panel, and adds no rule to those of `registry`.

mod monthly;
mod sql;

pub use monthly::*;
pub use sql::*;
