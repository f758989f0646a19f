//! Limits on what a registrar may write.

pub mod freeze;
mod write_budgets;
