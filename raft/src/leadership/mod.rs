//! Who may lead, and when an election starts early or the leader hands over or steps aside. Also the status that shows this.
//!
//! openraft counts the votes. This part may not know how entries are replicated, or how the members change.

pub(crate) mod eligibility;
pub(crate) mod fast_failover;
pub(crate) mod handover;
pub(crate) mod peer_leads;
pub(crate) mod probes;
mod reachability;
mod stall;
pub(crate) mod status;
mod step_aside;
