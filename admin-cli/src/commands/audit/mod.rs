//! The journal, the EPP log, the outcome of a command, the history of objects, and the alarms for mass changes.
//!
//! These commands may not decide what is allowed. They send a request of `operations`, and print its reply.

pub(crate) mod epp_log;
pub(crate) mod history;
pub(crate) mod journal;
pub(crate) mod mass_changes;
pub(crate) mod outcome;
