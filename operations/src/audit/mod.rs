//! Operations that read the journal.

mod history;
pub(crate) mod journal;

pub use history::*;
pub use journal::*;
