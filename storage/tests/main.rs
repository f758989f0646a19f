//! Tests of the store and the log. They are one program, because each further one is linked again.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod draft;
mod fault_injection;
mod key_filter;
mod log;
mod model;
mod snapshot;
mod store;
mod support;
