//! Domains, from their registration to their release.

mod data_models;
pub mod expiry;
pub mod late_restore;
pub mod operator_actions;
pub mod registration_rules;
mod tolerant_input;
