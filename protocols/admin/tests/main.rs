//! Tests of the operator's API. They are one program, because each further one is linked again.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod actions;
mod authorization;
mod basic_operations;
mod broken_links;
mod catalog_permissions;
mod export_import_round_trip;
mod import_batch_order;
mod membership;
mod openapi;
mod stale_follower;
mod support;
mod transport;
