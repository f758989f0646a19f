//! Tests of the store and the log. They are one program, because each further one is linked again.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod draft;
mod faults;
mod kit;
mod log;
mod model;
mod presence;
mod snapshot;
mod store;
