//! Operations that read the journal.

mod as_of;
mod change_selection;
mod object_history;
pub(crate) mod search_journal_and_outcome;

pub use as_of::*;
pub use change_selection::*;
pub use object_history::*;
pub use search_journal_and_outcome::*;
