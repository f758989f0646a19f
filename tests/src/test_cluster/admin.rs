//! Runs `namingo-admin` on a [`TestCluster`].

use super::{TestCluster, program};
use crate::process::printed;
use std::{path::Path, process::Command};

impl TestCluster {
    /// Runs a command that must succeed. Returns its output.
    #[track_caller]
    pub fn admin(&self, node: u64, arguments: &[&str]) -> String {
        self.expect_success(node, arguments, self.try_admin(node, arguments))
    }

    /// Like [`Self::admin`], as if from another machine, with the certificate in `own`.
    #[track_caller]
    pub fn admin_remote(&self, node: u64, own: &Path, arguments: &[&str]) -> String {
        self.expect_success(node, arguments, self.try_admin_remote(node, own, arguments))
    }

    /// Runs a command that must fail. Check the returned output, because a misspelt command fails too.
    #[must_use]
    #[track_caller]
    pub fn admin_refused(&self, node: u64, arguments: &[&str]) -> String {
        let (is_done, output) = self.try_admin(node, arguments);
        assert!(!is_done, "{arguments:?} succeeded at node {node}: {output}\n{}", self.log());
        output
    }

    /// For a command that may fail, as in a polling loop. Returns whether it succeeded, and its output.
    #[must_use]
    pub fn try_admin(&self, node: u64, arguments: &[&str]) -> (bool, String) {
        self.run_admin(node, &["--node", &self.id(node).to_string()], arguments)
    }

    /// Like [`Self::try_admin`], as if from another machine, with the certificate in `own`.
    #[must_use]
    pub fn try_admin_remote(&self, node: u64, own: &Path, arguments: &[&str]) -> (bool, String) {
        let url = format!("https://{}", self.at(node, 7091));
        let own = own.display().to_string();
        self.run_admin(node, &["--endpoint", &url, "--admin-cert-dir", &own], arguments)
    }

    #[must_use]
    fn run_admin(&self, node: u64, target: &[&str], arguments: &[&str]) -> (bool, String) {
        let beside = self.program_of(node).with_file_name("namingo-admin");
        let output = Command::new(if beside.is_file() { beside } else { program("namingo-admin") })
            .arg("--data-dir")
            .arg(&self.data_dir)
            .args(target)
            .args(arguments)
            .output()
            .expect("namingo-admin starts");
        (output.status.success(), printed(&output))
    }

    #[track_caller]
    fn expect_success(&self, node: u64, arguments: &[&str], result: (bool, String)) -> String {
        let (is_done, output) = result;
        assert!(is_done, "{arguments:?} failed at node {node}: {output}\n{}", self.log());
        output
    }
}
