//! Tests of the store and the log. They are one program, because each further one is linked again.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod compaction;
mod damaged_files;
mod fault_injection;
mod key_filter;
mod large_tables;
mod log;
mod snapshots;
mod store_against_model;
mod store_edge_cases;
mod support;
mod uncommitted_writes;
