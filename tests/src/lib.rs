//! Shared by the tests: nodes as processes, an EPP client, scenarios.

pub mod epp;
pub mod fault_proxy;
pub mod gate;
#[allow(clippy::unwrap_used, reason = "only tests use it")]
pub mod load;
pub mod mail_server;
pub mod name_servers;
mod overdue;
mod policy;
pub mod process;
pub mod scenario;
pub mod small_disk;
