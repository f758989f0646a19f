//! Tests of the whole system, mostly as real processes. They are one program, because each further one is linked again.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod alerts;
mod auth;
mod backups;
mod billing;
mod cases;
mod cctld_examples;
mod clearinghouse;
mod clients;
mod cluster;
mod contact;
mod dev;
mod disk;
mod dnssec;
mod docs;
mod doctor;
mod edge;
mod epp_transcripts;
mod escrow;
mod failover;
mod fleet;
mod http_api;
mod icann_rst;
mod idn;
mod imports;
mod interfaces;
mod mail;
mod monthly_reports;
mod node;
mod packaging;
mod panel;
mod rdap_service;
mod reference;
mod runbooks;
mod sandbox;
mod scenarios_over_epp;
mod schema_download;
mod signed_marks;
mod upgrade;
mod values;
mod zone;

// Shared with the tests of the rules.
#[allow(dead_code, reason = "the tests of the rules use the rest")]
#[path = "../../registry/tests/rules/fixture.rs"]
mod fixture;
#[path = "../../registry/tests/rules/policy_from_toml.rs"]
mod policy_from_toml;
#[path = "../../registry/tests/rules/scenario_parser.rs"]
mod scenario_parser;
#[allow(dead_code, reason = "the tests of the rules use the rest")]
#[path = "../../registry/tests/rules/scenario_runner/mod.rs"]
mod scenario_runner;
