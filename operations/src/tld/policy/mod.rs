//! A TLD's policy as a file: reading, checking, comparing and applying it.

mod conflicts;
mod diagnostic;
pub(crate) mod diff;
mod drafts;
mod file;
mod lints;
mod list_diff;
mod list_files;
mod lists;
pub(crate) mod plan;
mod staging;
mod versions;
mod warnings;

pub use diagnostic::*;
pub use diff::*;
pub use file::*;

pub use drafts::*;
pub use plan::*;
pub use staging::*;
pub use versions::*;
