//! One node as a process: its start, its jobs, its limits and its telemetry.

pub mod background_jobs;
mod observability;
mod otlp_traces;
mod overload;
mod proxies;
mod startup;
