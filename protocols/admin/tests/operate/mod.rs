//! Tests the operator's API on existing zones and names.

mod acts;
mod lives;
mod money;
mod objects;
mod policy;
