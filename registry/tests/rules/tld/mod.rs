//! TLDs, their policies and their lists.

mod any_policy;
mod branding;
pub mod cctld;
pub mod deletion_when_unused;
mod outage;
pub mod own_names;
pub mod pause;
mod policy_validation;
mod staged_label_lists;
