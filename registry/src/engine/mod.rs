//! The state machine: commands, how their rules are applied, the journal, the tables and scheduled tasks.

pub mod actor;
pub mod apply;
pub mod backend;
pub mod command;
pub mod conditional;
pub mod defect;
pub mod event;
pub mod exposure;
pub(crate) mod feature;
pub mod feature_level;
pub mod idempotency_key;
pub(crate) mod implicit_hosts;
pub mod journal;
pub mod locks;
pub mod outcome;
pub mod record_with_history;
pub mod refusal;
pub mod request_envelope;
pub mod rule;
pub mod scheduler;
pub(crate) mod table_declarations;
pub mod tables;
pub mod trace_spans;
pub mod unchanged;
