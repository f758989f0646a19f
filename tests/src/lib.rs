//! Shared by the tests: nodes as processes, an EPP client, scenarios.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]

pub mod admin_cli;
pub mod api_client;
pub mod calendar;
pub mod epp_session;
pub mod epp_transcript;
#[allow(clippy::unwrap_used, clippy::missing_panics_doc, reason = "only tests use it")]
pub mod escrow_agent;
pub mod example_cluster;
pub mod fault_proxy;
pub mod full_disk_tmpfs;
pub mod http_mock;
pub mod icann_api_mock;
mod job_overdue_alert;
pub mod mail_server;
pub mod name_servers;
pub mod peer_client;
pub mod permit;
pub mod process;
pub mod restore_point;
mod set_tld_policy;
pub mod sync_trace;
pub mod test_cluster;
pub mod text;
pub mod wait;
#[cfg(target_os = "linux")]
pub mod wan;
#[allow(clippy::unwrap_used, reason = "only tests use it")]
pub mod write_load;

/// The directory of this package. Test runners set the variable at run time too, so a binary can work on another checkout.
pub fn package_dir() -> std::path::PathBuf {
    std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into()).into()
}
