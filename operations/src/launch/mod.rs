//! Applications of a launch: lists them, decides them, and checks the results of an auction.

mod auction;
mod auction_columns;
mod decide;
mod list;

pub use auction::*;
pub use decide::*;
pub use list::*;
