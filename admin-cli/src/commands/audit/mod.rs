//! The journal, the outcome of a command, the history of objects, and the alarms for mass changes.
//!
//! These commands may not decide what is allowed. They send a request of `operations`, and print its reply.

pub(crate) mod alarm;
pub(crate) mod history;
pub(crate) mod journal;
