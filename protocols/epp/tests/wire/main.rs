//! Tests EPP from outside: sends frames and checks the responses. The schemas check both.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod access;
mod fair_scheduling;
mod hostile_input;
mod login_sec;
mod malformed_xml;
mod mutation;
mod object_commands;
mod registrar_suspension;
mod schema_conformance;
mod session;
mod support;
mod xmllint;
