//! What the state records about its cluster: nodes, drills, restores and the test clock.

pub mod drill_history;
pub mod failures;
mod lost_changes;
pub mod node_ids;
pub mod public_settings;
pub mod query_rules;
pub mod skipped_numbers;
mod test_clock;
mod upgrade;
