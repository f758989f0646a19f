//! Runs the nodes of the example configuration as processes, on separate ports.

use rustix::process::{Pid, Signal, kill_process};
use std::{
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tests::test_cluster::{PortRange, program};

/// How long a process may take to do something on a busy machine.
pub const TIMEOUT: Duration = Duration::from_secs(60);

/// The project's example `cluster.toml` with changed ports, after `namingo-admin cluster init`.
pub struct ExampleCluster {
    pub dir: TempDir,
    pub ports: PortRange,
}

impl ExampleCluster {
    /// The same before `cluster init`.
    pub fn bare() -> ExampleCluster {
        let example = ExampleCluster { dir: TempDir::new().unwrap(), ports: PortRange::take() };
        let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../cluster.toml")).unwrap();
        fs::write(example.config(), shift_ports(&text, example.ports.offset)).unwrap();
        example
    }

    pub fn new() -> ExampleCluster {
        let example = ExampleCluster::bare();
        example.init();
        example
    }

    pub fn init(&self) {
        let init = Command::new(program("namingo-admin"))
            .args(["cluster", "init", "--config"])
            .arg(self.config())
            .output()
            .unwrap();
        assert!(init.status.success(), "{}", String::from_utf8_lossy(&init.stderr));
    }

    pub fn config(&self) -> PathBuf {
        self.dir.path().join("cluster.toml")
    }

    pub fn node_dir(&self, id: u64) -> PathBuf {
        self.data_dir().join(format!("node-{id}"))
    }

    pub fn data_dir(&self) -> PathBuf {
        self.dir.path().join("data/cluster")
    }

    /// Writes a changed copy of the configuration next to the original.
    pub fn variant(&self, change: impl FnOnce(&str) -> String) -> PathBuf {
        let text = fs::read_to_string(self.config()).unwrap();
        let changed = change(&text);
        assert_ne!(changed, text, "the change fits");
        let path = self.dir.path().join("variant.toml");
        fs::write(&path, changed).unwrap();
        path
    }

    /// Starts a node and waits for its administration socket. By then its files are open and locked.
    pub fn start(&self, id: u64) -> Node {
        let node = Node::run(&self.config(), id, &self.dir.path().join(format!("node-{id}.log")));
        let socket = self.node_dir(id).join("admin.sock");
        node.until("is there", || socket.exists());
        node
    }

    pub fn at(&self, id: u16, base: u16) -> std::net::SocketAddr {
        ([127, 0, 0, 1], base + self.ports.offset + (id - 1) * 100).into()
    }
}

/// Adds `offset` to every port in the configuration.
pub fn shift_ports(text: &str, offset: u16) -> String {
    let mut parts = text.split("\"127.0.0.1:");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (port, rest) = part.split_once('"').expect("an address ends with a quote");
        out += &format!("\"127.0.0.1:{}\"{rest}", port.parse::<u16>().expect("a port") + offset);
    }
    out
}

/// A node's process. It ends when this is dropped.
pub struct Node {
    child: Child,
    log: PathBuf,
}

impl Node {
    fn run(config: &Path, id: u64, log: &Path) -> Node {
        let file = fs::File::create(log).unwrap();
        let mut command = Command::new(program("namingo-node"));
        command.arg("run").arg("--config").arg(config).args(["--id", &id.to_string()]);
        let child = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(file).spawn().unwrap();
        Node { child, log: log.to_owned() }
    }

    pub fn log(&self) -> String {
        fs::read_to_string(&self.log).unwrap_or_default()
    }

    pub fn until(&self, what: &str, done: impl Fn() -> bool) {
        let until = Instant::now() + TIMEOUT;
        while !done() {
            assert!(Instant::now() < until, "the node never {what}; its log:\n{}", self.log());
            sleep(Duration::from_millis(20));
        }
    }

    /// Sends SIGTERM and returns the exit status.
    pub fn stop(&mut self) -> ExitStatus {
        let pid = Pid::from_raw(i32::try_from(self.child.id()).unwrap()).unwrap();
        kill_process(pid, Signal::TERM).unwrap();
        wait_for_exit(&mut self.child)
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

fn wait_for_exit(child: &mut Child) -> ExitStatus {
    let until = Instant::now() + TIMEOUT;
    loop {
        if let Some(status) = child.try_wait().unwrap() {
            return status;
        }
        if Instant::now() > until {
            child.kill().unwrap();
            panic!("the process did not end");
        }
        sleep(Duration::from_millis(10));
    }
}

/// Starts a node that must refuse, and returns its one-line message.
pub fn refusal(config: &Path, id: u64) -> String {
    let log = config.with_extension("refused");
    let mut node = Node::run(config, id, &log);
    let status = wait_for_exit(&mut node.child);
    let output = node.log();
    assert!(!status.success(), "a failure has another exit code; {output}");
    assert_eq!(output.lines().count(), 1, "one line:\n{output}");
    output
        .strip_prefix("namingo-node: ")
        .unwrap_or_else(|| panic!("who speaks: {output}"))
        .trim_end()
        .to_owned()
}
