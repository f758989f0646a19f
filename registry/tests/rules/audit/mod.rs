//! The journal as an audit log, and what is derived from it.

mod history_visibility;
mod joint_approvals;
pub mod journal;
pub mod mass_changes;
mod object_history;
mod queries;
mod records;
mod usage_counts;
