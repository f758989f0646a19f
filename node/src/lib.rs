//! `namingo-node`: one node of the registry in one process. It connects storage, consensus and the protocol servers,
//! and runs the background jobs.
//!
//! To follow a start, read these in order:
//!
//! | module | job |
//! |---|---|
//! | `cli` | reads the arguments |
//! | `process` | sets up logs, signals and threads |
//! | `start` | has the steps of the start and the stop |
//! | `data_dir` | opens the log and the state |
//! | `jobs` | works in the background |
//! | `servers` | opens the ports for operators and clients |
//!
//! Not here: rules of the registry, wire formats, consensus. See `docs/explanation/architecture.md`.

mod automatic_upgrade;
mod backups;
mod certificates;
mod cli;
mod command_log_search;
mod configured_names;
mod confirmed_time;
mod consensus;
mod data_dir;
mod demo;
mod dev;
mod dev_mode;
mod doctor;
mod drills;
mod duties;
mod epp_connections;
mod fatal_error;
mod fault_injection;
mod fleet;
mod health;
mod jobs;
mod keys;
mod local_log;
mod metrics;
mod node_control;
mod partition_member;
mod partitioned_edge;
mod process;
mod public_settings;
mod quarantine;
mod registry_clock;
mod self_repair;
mod servers;
mod start;
mod translation_files;
mod trusted_authorities;

pub use cli::main;
