//! The state machine: commands, how their rules are applied, the journal, the tables and scheduled tasks.

pub mod actor;
pub mod apply;
pub mod backend;
pub mod command;
pub mod event;
pub mod feature_level;
pub mod journal;
pub mod outcome;
pub mod record;
pub mod refusal;
pub mod request;
pub mod rule;
pub mod scheduler;
pub mod tables;
pub mod trace;
