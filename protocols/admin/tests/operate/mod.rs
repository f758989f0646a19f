//! Tests the operator's API on existing zones and names.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod acts;
mod lives;
mod money;
mod objects;
mod policy;
#[path = "../support/mod.rs"]
mod support;
