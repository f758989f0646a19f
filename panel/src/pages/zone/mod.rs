//! The published zones, their withheld removals, and the checks of delegations.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod delegations;
pub mod status;
pub mod withheld_removals;
