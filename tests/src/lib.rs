//! Shared by the tests: nodes as processes, an EPP client, scenarios.

pub mod epp;
pub mod fault_proxy;
pub mod mail_server;
pub mod name_servers;
mod overdue_alert;
pub mod scenario;
pub mod small_disk;
pub mod test_cluster;
mod tld_policy;
#[allow(clippy::unwrap_used, reason = "only tests use it")]
pub mod write_load;
