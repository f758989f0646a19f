//! Tests of listeners and TLS. They are one program, because each further one is linked again.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod listener;
mod tls;
