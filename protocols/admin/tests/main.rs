//! Tests of the operator's API. They are one program, because each further one is linked again.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod actions;
mod api;
mod catalog;
mod membership;
mod migration;
mod openapi;
mod permissions;
mod support;
