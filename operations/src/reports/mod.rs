//! Monthly figures, ICANN's monthly reports, the export of tax, and the registry as relational tables.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

mod monthly;
mod sql;
mod tax;

pub use monthly::*;
pub use sql::*;
pub use tax::*;
