//! Escrow deposits, with Debian's `sshd`, `gpg`, `tar` and `xmllint` as the agent, and a mock of ICANN's interface.

mod broken_links;
mod failover;
mod icann_cases;
mod nightly;
mod ryde_files;

use serde_json::Value;
use std::{fs, path::Path, process::Command};
use tests::{escrow_agent::EscrowAgent, icann_api_mock::IcannApiMock, test_cluster::TestCluster};

/// Runs a command whose words have no spaces, with further arguments.
pub fn run(registry: &TestCluster, node: u64, command: &str, more: &[&str]) -> String {
    registry.admin(node, &[&command.split(' ').collect::<Vec<_>>(), more].concat())
}

/// `target` is such as `escrow test --part-kib 1`.
pub fn set_destination(registry: &TestCluster, agent: &EscrowAgent, target: &str) {
    let options = agent.options();
    run(registry, 1, &format!("duty set {target}"), &options.iter().map(String::as_str).collect::<Vec<_>>());
}

pub fn set_account(registry: &TestCluster, icann: &IcannApiMock, tld: &str, password: &str) {
    let file = registry.data_dir.with_extension("password");
    fs::write(&file, password).unwrap();
    let command = format!("duty set icann-api {tld} --url {} --password-file", icann.url());
    run(registry, 1, &command, &[&file.display().to_string()]);
}

/// Waits until the latest duty of a kind, such as `deposit test`, has a status. Returns it.
pub fn wait_for(registry: &TestCluster, node: u64, duty: &str, status: &str) -> Value {
    let command = format!("duty show {duty} --json");
    let mut shown = Value::Null;
    registry.wait_until(&format!("the {duty} is {status}"), || {
        std::thread::sleep(std::time::Duration::from_millis(200));
        let (_, output) = registry.try_admin(node, &command.split(' ').collect::<Vec<_>>());
        shown = serde_json::from_str(&output).unwrap_or_default();
        shown["status"] == status
    });
    shown
}

/// Validates a file with the RFCs' schemas, and returns its text.
pub fn valid_xml(path: &Path) -> String {
    if let Some(schema) = test_support::escrow_schema() {
        let output = Command::new("xmllint")
            .args(["--noout", "--nonet", "--schema"])
            .arg(schema)
            .arg(path)
            .output()
            .unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
    fs::read_to_string(path).unwrap()
}

/// Registers names with little in common, so that the deposit needs several parts of 1 KiB.
pub fn register_many(registry: &TestCluster, count: u64) {
    let mut session = registry.session(1, "alpha");
    for number in 1..=count {
        let label = [0x9E37_79B9_7F4A_7C15u64, 0xC2B2_AE3D_27D4_EB4F]
            .map(|it| format!("{:x}", it.wrapping_mul(number)));
        session.register(&format!("{}.example", label.concat()));
    }
}
