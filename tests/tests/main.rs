//! Tests of the whole system, mostly as real processes. They are one program, because each further one is linked again.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod alerts;
mod background_jobs;
mod backups;
mod bootstrap;
mod card_top_up;
mod cases;
mod cctld_examples;
mod cleared_contact_fields;
mod clearinghouse;
mod clients;
mod clock_skew;
mod cluster_replication;
mod contact_copies_after_transfer;
mod containers;
mod crash_recovery;
mod credentials;
mod damaged_state_file;
mod data_repair;
mod debian_package;
mod dev_command_hints;
mod dev_history;
mod dev_pipe;
#[cfg(target_os = "linux")]
mod distance;
mod dns_secondaries;
mod dnssec;
mod docs_match_code;
mod doctor;
mod epp_transcripts;
mod erasure;
mod escrow;
mod failover_with_real_labels;
mod fast_failover;
mod fleet;
mod foreign_registries;
mod frozen_clock;
mod full_disk;
mod guarantees;
mod http_api;
mod icann_rst;
mod idn;
mod import_export;
mod import_files;
mod imports;
mod interfaces;
mod large_premium_list;
mod leader_loss;
mod local_checks;
mod lost_names;
mod mail;
mod mail_bounces;
mod mail_faults;
mod mailed_invoices;
mod monthly_reports;
mod move_with_approval;
mod node_identity;
mod node_replacement;
mod node_startup;
mod observability;
mod otlp_traces;
mod overload;
mod panel;
mod partitions;
mod peer_connections;
mod production_tutorial;
mod proxies;
mod rdap_service;
mod readme_commands;
mod reference;
mod registrar_access;
mod runbooks;
mod sandbox;
mod scenarios_over_epp;
mod schema_download;
mod self_repair;
mod sick_leader;
mod signed_marks;
mod sql_how_to;
mod systemd_service;
mod undo_with_leader_loss;
mod unreachable_leader;
mod upgrade;
mod user_certificates;
mod values;
mod vm_snapshot;
mod write_budgets;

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
