//! Tests what a node tells systemd, and when it starts again by itself. The test owns the socket for notifications.

use std::{fs, os::unix::net::UnixDatagram, path::Path, process::Command};
use tests::{example_cluster::ExampleCluster, process::Process, wait_until};

struct Service {
    node: Process,
    socket: UnixDatagram,
    messages: String,
}

impl Service {
    fn start(example: &ExampleCluster, config: &Path) -> Service {
        let path = example.dir.path().join("notify");
        let socket = UnixDatagram::bind(&path).unwrap();
        socket.set_nonblocking(true).unwrap();
        let node = example.spawn(config, 1, &[("NOTIFY_SOCKET", path.display().to_string())]);
        Service { node, socket, messages: String::new() }
    }

    fn has_said(&mut self, text: &str) -> bool {
        let mut buffer = [0; 4096];
        while let Ok(length) = self.socket.recv(&mut buffer) {
            self.messages += &String::from_utf8_lossy(&buffer[..length]);
        }
        self.messages.contains(text)
    }

    fn wait_for(&mut self, text: &str) {
        wait_until!(self.has_said(text) || self.node.has_ended(), "no {text:?} in {:?}", self.messages);
        assert!(self.has_said(text), "the node has ended without {text:?}: {:?}", self.messages);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_lasting_error_fails_the_start_with_the_usual_status() {
    let example = ExampleCluster::initialized();
    let config = example.variant(|text| text.replacen("role = \"voter\"", "role = \"boss\"", 1));
    let mut service = Service::start(&example, &config);
    assert_eq!(service.node.wait_for_exit().code(), Some(1));
    assert!(service.has_said("node.1.role") && !service.has_said("READY=1"), "{}", service.messages);
    assert_eq!(example.log(1).lines().count(), 1, "{}", example.log(1));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_long_start_asks_for_more_time() {
    let example = ExampleCluster::bare();
    // Opening a pipe without a writer never ends.
    let config = example.dir.path().join("pipe");
    assert!(Command::new("mkfifo").arg(&config).status().unwrap().success());
    Service::start(&example, &config).wait_for("EXTEND_TIMEOUT_USEC=");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_outlasts_a_late_mount_and_a_late_address_and_starts_without_a_quorum() {
    let example = ExampleCluster::initialized();
    // No machine has an address of TEST-NET-3.
    let config = example.variant(|text| text.replacen("whois = \"127.0.0.1:", "whois = \"203.0.113.1:", 1));
    let disk = example.dir.path().join("disk");
    fs::rename(example.data_dir(), &disk).unwrap();
    fs::create_dir(example.data_dir()).unwrap();

    let mut service = Service::start(&example, &config);
    service.wait_for("STATUS=");

    // The node's own directory can be a mount point too.
    fs::create_dir(example.node_dir(1)).unwrap();
    for _ in 0..2 {
        service.messages.clear();
        service.wait_for("STATUS=");
    }
    fs::rename(disk.join("node-1"), example.node_dir(1)).unwrap();
    service.wait_for("this machine has no such address");
    assert!(!service.has_said("READY=1"));

    // A rename, so that the node never reads half a file.
    fs::rename(example.config(), &config).unwrap();
    service.wait_for("READY=1\nSTATUS=waiting for the cluster");
    assert!(example.node_dir(1).join("admin.sock").exists());
    assert!(service.node.stop().success());
}
