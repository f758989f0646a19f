//! Operations that read the journal and the EPP log, and what a request writes to the security log.

mod as_of;
mod change_selection;
mod epp_log;
mod journal;
mod large_number;
mod mass_changes;
mod object_history;
pub(crate) mod outcome;
mod request_log;
mod typed_period;

pub use as_of::*;
pub use change_selection::*;
pub use epp_log::*;
pub use journal::*;
pub use mass_changes::*;
pub use object_history::*;
pub use outcome::*;
pub use request_log::*;
pub use typed_period::take_period;
