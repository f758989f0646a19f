//! The audit log, the history of objects, and the alarms for mass changes.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod history;
pub mod journal;
pub mod mass_changes;
mod registrar_filter;
