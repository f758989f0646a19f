//! Zones and their delegations.

mod delegations;
mod withheld_removals;
