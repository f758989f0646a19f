//! A registrar's access, limits and EPP log.

mod certificate_upload;
mod epp_log;
mod fair_share;
mod freeze;
mod staff_credentials;
mod write_budgets;
