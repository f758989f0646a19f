//! The pages of a domain.

mod authinfo;
mod dependents;
mod locked_hosts;
pub mod registration_rules;
