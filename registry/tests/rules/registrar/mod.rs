//! Limits on what a registrar may write.

pub mod freeze;
mod password_only;
pub mod sessions;
mod write_budgets;
