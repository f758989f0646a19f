//! Limits on what a registrar may write.

pub mod freeze;
pub mod sessions;
mod write_budgets;
