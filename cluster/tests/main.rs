//! Tests of configuration, certificates and keys. They are one program, because each further one is linked again.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod admission;
mod bundle;
mod config;
mod hint;
mod keys;
mod tls;
