//! Zones, their delegations and DS records.

pub mod delegations;
pub mod ds_automation;
pub mod publication;
mod reused_names;
mod suspensions;
mod withheld_removals;
