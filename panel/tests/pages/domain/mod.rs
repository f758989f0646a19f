//! The pages of a domain.

mod authinfo;
mod dependents;
pub mod registration_rules;
