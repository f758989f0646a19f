//! Operations that read the journal.

mod as_of;
mod change_selection;
mod large_number;
mod mass_changes;
mod object_history;
pub(crate) mod search_journal_and_outcome;

pub use as_of::*;
pub use change_selection::*;
pub use mass_changes::*;
pub use object_history::*;
pub use search_journal_and_outcome::*;
