//! Applications of a launch: lists them, decides them, and checks the results of an auction.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

mod auction;
mod auction_columns;
mod decide;
mod list;

pub use auction::*;
pub use decide::*;
pub use list::*;
