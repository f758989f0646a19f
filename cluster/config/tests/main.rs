//! Tests of configuration, certificates and keys. They are one program, because each further one is linked again.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod add_node;
mod command_hint;
mod config;
mod edge_part;
mod growth;
mod identity;
mod memory;
mod node_bundle;
mod sealing_keys;
mod tls;
