//! The pages of a domain.

mod authinfo;
mod dependents;
mod dnssec;
mod locked_hosts;
pub mod registration_rules;
