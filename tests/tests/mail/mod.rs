//! Mail through real and failing servers.

mod bounces;
pub mod delivery;
pub mod faults;
