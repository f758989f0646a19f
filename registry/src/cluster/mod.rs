//! Replicated state about the cluster itself: nodes, drills, accepted findings, failures, the next upgrade, the test clock, and
//! the changes that a restore lost. `quorum` has no state. It is here because both consensus and the operations ask it.

pub mod accepted_findings;
pub mod drill_results;
pub mod failures;
pub mod held_writes;
pub mod lost_changes;
pub mod node;
pub mod quorum;
pub mod test_clock;
pub mod upgrade;
