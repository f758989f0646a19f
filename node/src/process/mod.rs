//! The process as the operating system sees it: threads, limits, logs, signals, restarts and systemd.
//!
//! It may not know servers or jobs.

pub(crate) mod logging;
#[cfg(feature = "otlp")]
mod otlp;
pub(crate) mod panic_hook;
pub(crate) mod port_reservation;
pub(crate) mod restart;
pub(crate) mod runtimes;
pub(crate) mod settings;
pub(crate) mod stop_signal;
pub(crate) mod systemd;
