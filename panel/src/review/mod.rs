//! The review before each change: a dry run, what it shows, the confirmation, and the notice afterwards.
//!
//! It may not work out a command's result itself. The dry run uses the rule that will execute it.

pub(crate) mod bulk_preview;
pub mod caveats;
pub(crate) mod command_title;
pub(crate) mod confirmation;
pub(crate) mod done_notice;
pub(crate) mod dry_run;
pub(crate) mod effect_cards;
pub(crate) mod original_request;
pub(crate) mod policy;
pub(crate) mod preview;
pub(crate) mod record_cards;
mod summary;
pub(crate) mod warnings;
