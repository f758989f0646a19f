//! The Trademark Clearinghouse: trust anchors, lists, and LORDN files.

mod lists;
mod lordn;
mod status;

pub use lists::*;
pub use lordn::*;
pub use status::*;
