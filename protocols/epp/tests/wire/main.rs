//! Tests EPP from outside: sends frames and checks the responses. The schemas check both.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod fair_scheduling;
mod harness;
mod hostile_input;
mod local_checks;
mod login_sec;
mod malformed_xml;
mod object_commands;
mod password_cache;
mod races;
mod random_xml_mutator;
mod registrar_access;
mod registrar_suspension;
mod schema_conformance;
mod session;
mod stored_values;
mod waiting_writes;
mod xmllint;
