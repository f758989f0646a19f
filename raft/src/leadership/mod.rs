//! Who may lead, and when an election starts early or the leader hands over. Also the status that shows this.
//!
//! openraft counts the votes. This part may not know how entries are replicated, or how the members change.

pub(crate) mod eligibility;
pub(crate) mod fast_failover;
mod reachability;
pub(crate) mod status;
