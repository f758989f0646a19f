//! A registrar's access, limits and EPP log.

mod address;
mod certificate_upload;
mod epp_log;
mod fair_share;
mod freeze;
mod query_rules;
mod staff_credentials;
mod write_budgets;
