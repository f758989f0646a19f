//! The project's example `cluster.toml` on separate ports, for tests that run each node as an operator would.

use crate::{
    process::{Process, append_to},
    test_cluster::{PortRange, THIS_RELEASE, program, run_command},
};
use std::{
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
};
use tempfile::TempDir;

/// The directory with the programs that were built with the tests.
pub fn this_release() -> PathBuf {
    program(THIS_RELEASE).parent().expect("a directory").to_owned()
}

/// The other release in mixed clusters. `.github/workflows/release.yml` reads this line.
pub const LAST_RELEASE: &str = "0.9.0";

/// The directory with the real programs of an earlier release. Ask [`is_built`] first.
pub fn earlier_release(version: &str) -> PathBuf {
    crate::package_dir().join("../target/releases").join(version)
}

/// Whether the programs of an earlier release are there. If not, prints that the test is skipped.
pub fn is_built(version: &str) -> bool {
    let exists = earlier_release(version).join(THIS_RELEASE).is_file();
    if !exists {
        println!("SKIPPED: {version} is not built; run tests/scripts/build-old-version {version}");
    }
    exists
}

/// A directory with the example configuration.
pub struct ExampleCluster {
    pub dir: TempDir,
    pub ports: PortRange,
}

impl ExampleCluster {
    /// The directory before `namingo-admin cluster init`.
    pub fn bare() -> ExampleCluster {
        let dir = TempDir::new().expect("a temporary folder");
        let example = ExampleCluster { dir, ports: PortRange::take() };
        let text = fs::read_to_string(crate::package_dir().join("../cluster.toml")).expect("the example");
        fs::write(example.config(), example.ports.shift(&text)).expect("cluster.toml can be written");
        example
    }

    /// The directory after `namingo-admin cluster init`.
    pub fn initialized() -> ExampleCluster {
        let example = ExampleCluster::bare();
        example.init();
        example
    }

    pub fn init(&self) {
        let mut command = Command::new(this_release().join("namingo-admin"));
        let init = command
            .args(["cluster", "init", "--config"])
            .arg(self.config())
            .output()
            .expect("namingo-admin starts");
        assert!(init.status.success(), "{}", String::from_utf8_lossy(&init.stderr));
    }

    pub fn config(&self) -> PathBuf {
        self.dir.path().join("cluster.toml")
    }

    pub fn data_dir(&self) -> PathBuf {
        self.dir.path().join("data/cluster")
    }

    pub fn node_dir(&self, id: u64) -> PathBuf {
        self.data_dir().join(format!("node-{id}"))
    }

    /// Writes a changed copy of the configuration next to the original.
    pub fn variant(&self, change: impl FnOnce(&str) -> String) -> PathBuf {
        let text = fs::read_to_string(self.config()).expect("cluster.toml");
        let changed = change(&text);
        assert_ne!(changed, text, "the change fits");
        let path = self.dir.path().join("variant.toml");
        fs::write(&path, changed).expect("the variant can be written");
        path
    }

    /// Returns the address of a node's service. `base` is its port on node 1 of the example.
    pub fn at(&self, id: u64, base: u16) -> SocketAddr {
        self.ports.at(base + u16::try_from(id - 1).expect("a small number of nodes") * 100)
    }

    /// Starts a node in this directory, without waiting for it.
    pub fn spawn(&self, config: &Path, id: u64, environment: &[(&str, String)]) -> Process {
        let mut command = run_command(THIS_RELEASE, config, id);
        command.current_dir(self.dir.path()).envs(environment.iter().cloned());
        Process::spawn(command.stderr(append_to(&self.log_path(id))))
    }

    /// The file with the log of all runs of a node.
    pub fn log_path(&self, id: u64) -> PathBuf {
        self.dir.path().join(format!("node-{id}.log"))
    }

    pub fn log(&self, id: u64) -> String {
        fs::read_to_string(self.log_path(id)).unwrap_or_default()
    }
}
