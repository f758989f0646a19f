//! The second day of an installed node: a restore, growth and damage. `NAMINGO_ROOT` makes a directory the machine.

use std::{
    fs,
    net::UdpSocket,
    path::PathBuf,
    process::{Command, Stdio},
};
use tempfile::TempDir;
use tests::{
    admin_cli::plan_number,
    process::{Process, append_to, printed},
    test_cluster::{PortRange, is_ready, program},
    wait_until,
};

const CONFIG: &str = r#"[cluster]
name = "example"
data_dir = "ROOT/var/lib/namingo"
[repository]
name = "main"
roid_suffix = "NAMINGO"
[dns_checks]
resolver = "127.0.0.1:7054"
[backup]
to = "ROOT/backup"
[node.1]
role = "voter"
raft = "127.0.0.1:7001"
admin = "127.0.0.1:7091"
metrics = "127.0.0.1:7090"
dns = "127.0.0.1:7053"
"#;
const NOTHING_STALE: &str = "No list of nodes that is in use is stale.";
const INSTALLED: &str = "etc/namingo/cluster.toml";

struct Server {
    root: TempDir,
    ports: PortRange,
}

impl Server {
    /// The cluster is created from a file in the working directory, and the service has a copy.
    fn new() -> Server {
        let server = Server { root: tempfile::tempdir().unwrap(), ports: PortRange::take() };
        for dir in ["etc/namingo", "etc/default", "run/namingo", "backup"] {
            fs::create_dir_all(server.path(dir)).unwrap();
        }
        let text = server.ports.shift(CONFIG).replace("ROOT", server.root.path().to_str().unwrap());
        server.write("cluster.toml", &text);
        server.write(INSTALLED, &text);
        server.run("admin cluster init", 0);
        server
    }

    fn path(&self, path: &str) -> PathBuf {
        self.root.path().join(path)
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.path(path)).unwrap_or_default()
    }

    fn write(&self, path: &str, text: &str) {
        fs::write(self.path(path), text).unwrap();
    }

    fn command(&self, line: &str) -> Command {
        let line = self.ports.shift(line);
        let mut words = line.split_whitespace();
        let mut command = Command::new(program(&format!("namingo-{}", words.next().unwrap())));
        command.args(words).current_dir(self.root.path()).stdin(Stdio::null());
        command.env_clear().env("NAMINGO_ROOT", self.root.path());
        command
    }

    #[track_caller]
    fn run(&self, line: &str, status: i32) -> String {
        let output = self.command(line).output().unwrap();
        assert_eq!(output.status.code(), Some(status), "{line}: {}\n{}", printed(&output), self.read("log"));
        printed(&output)
    }

    /// Repeats a command until it prints `expected`.
    fn wait_for(&self, line: &str, expected: &str) {
        let output = || printed(&self.command(line).output().unwrap());
        wait_until!(output().contains(expected), "{line}: {}\n{}", output(), self.read("log"));
    }

    /// Starts a node, and waits until it is ready at this port for metrics.
    fn start(&self, command: &mut Command, metrics: u16) -> Process {
        let node = Process::spawn(command.stderr(append_to(&self.path("log"))));
        wait_until!(is_ready(self.ports.at(metrics)), "the node is not ready:\n{}", self.read("log"));
        node
    }

    /// Starts the node as the unit does.
    fn start_service(&self) -> Process {
        let settings = self.read("etc/default/namingo");
        let mut command = self.command("node run --socket-dir run/namingo");
        command.env("NAMINGO_CONFIG", self.path(INSTALLED));
        let node = self.start(command.envs(settings.lines().filter_map(|line| line.split_once('='))), 7090);
        // That is the last step of a new cluster's first leader.
        self.wait_for("admin --json journal --command key_activate", "\"key_activate\"");
        node
    }

    #[track_caller]
    fn assert_names_service(&self, output: &str, path: &str) {
        let expected = format!("but the service uses {}\n", self.path(path).display());
        assert!(output.contains(&expected), "{output}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_run_that_finds_no_node_is_a_usage_error_unless_one_is_named() {
    let server = Server::new();
    fs::remove_dir_all(server.path("var/lib/namingo/node-1")).unwrap();
    assert!(server.run("node run", 2).contains("has no directory"));
    server.run("node run --config missing.toml", 2);
    server.run("node run --id 1", 1);
    let named = server.command("node run").env("NAMINGO_NODE", "1").output().unwrap();
    assert_eq!(named.status.code(), Some(1), "{}", printed(&named));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn check_names_the_file_of_the_service() {
    let server = Server::new();
    server.write(INSTALLED, &server.read(INSTALLED).replace("[backup]", "[backup]\nkeep_days = oops"));
    server.assert_names_service(&server.run("node check", 0), INSTALLED);

    fs::remove_file(server.path("cluster.toml")).unwrap();
    let output = server.run("node check", 1);
    assert!(output.contains(INSTALLED) && !output.contains("the service uses"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn after_a_restore_the_keys_of_the_running_registry_are_exported_or_none() {
    let server = Server::new();
    server.run("admin keys export early.keys", 0);
    let mut service = server.start_service();
    server.wait_for("admin keys list --json", "\"active\"");
    server.wait_for("admin backup create", "holds a new backup");
    server.run("admin keys export first.keys", 0);
    service.stop();
    assert!(server.run("admin keys export stopped.keys", 0).contains("doesn't run"));

    server.write("restored.toml", &server.read(INSTALLED).replace("lib/namingo", "lib/namingo/restored"));
    let restored =
        server.run("admin backup restore --from backup --keys first.keys --config restored.toml", 0);
    server.assert_names_service(&restored, INSTALLED);
    // The restored node may have been started by hand.
    assert!(server.run("admin keys export none.keys", 1).contains("restored/node-"));

    // The number is that of the dead cluster's node, as the package of 0.4.0 has left it.
    let settings = format!("NAMINGO_NODE=1\nNAMINGO_CONFIG={}\n", server.path("restored.toml").display());
    server.write("etc/default/namingo", &settings);
    let _service = server.start_service();
    // What the service runs with counts, not what it would start with.
    server.write("etc/default/namingo", "");
    server.run("admin restore-hold resume", 0);
    server.run("admin keys rotate", 0);
    let exported = server.run("admin keys export second.keys", 0);
    assert!(exported.contains("epoch 2") && !exported.contains("the service uses"), "{exported}");

    let dead = server.run("admin --data-dir var/lib/namingo keys export dead.keys", 0);
    assert!(!dead.contains("epoch 2"), "{dead}");
    server.assert_names_service(&dead, "var/lib/namingo/restored");

    // The demo comes first in the order of look-up.
    fs::create_dir_all(server.path("data/dev")).unwrap();
    fs::rename(server.path("var/lib/namingo/node-1"), server.path("data/dev/node-1")).unwrap();
    server.assert_names_service(&server.run("admin keys export none.keys", 1), "var/lib/namingo/restored");
    assert!(!server.path("none.keys").exists());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn after_growth_any_leader_notifies_and_the_first_node_repairs_itself() {
    let server = Server::new();
    // Here all nodes share a data directory.
    server.write("etc/default/namingo", "NAMINGO_NODE=1\n");
    let mut service = server.start_service();
    publish_a_zone(&server);
    server.run("admin zone provider add own --server 127.0.0.1:7056", 0);
    server.wait_for("admin zone config --provider own --output dns", "serve the zones unsigned");

    let _added = [2_u16, 3].map(|id| {
        let base = 6900 + 100 * id;
        let [raft, metrics, admin] = [1, 90, 91].map(|port| format!("127.0.0.1:{}", base + port));
        let add =
            format!("admin cluster add-node --role voter --raft {raft} --admin {admin} --metrics {metrics}");
        server.assert_names_service(&server.run(&add, 0), INSTALLED);
        let node = server.start(&mut server.command(&format!("node run --id {id}")), base + 90);
        let voters = || server.read("var/lib/namingo/node-1/main/members.toml").matches("\"voter\"").count();
        wait_until!(voters() == usize::from(id), "node {id} is no voter:\n{}", server.read("log"));
        node
    });
    server.wait_for("admin doctor --json", "cluster.toml lacks node 2, lacks node 3");
    // Without the authority, no command changes nodes here.
    fs::rename(server.path("var/lib/namingo/ca"), server.path("offline")).unwrap();
    server.wait_for("admin doctor --json", NOTHING_STALE);

    service.stop();
    assert_leader_notifies(&server);

    let path = server.path("var/lib/namingo/node-1/main").join(storage::STATE_FILE);
    let mut bytes = fs::read(&path).unwrap();
    bytes.chunks_mut(4096).skip(1).for_each(|page| page[8] ^= 1);
    fs::write(&path, bytes).unwrap();
    let [old, new] = [7053, 7057].map(|port| server.ports.at(port).to_string());
    server.write(INSTALLED, &server.read(INSTALLED).replace(&old, &new));
    let _service = server.start_service();
    let is_repaired = || server.path("var/lib/namingo/node-1/main/last-repair").exists();
    let asks_peers = || server.read("log").contains("repairs its state from a peer");
    wait_until!(is_repaired() && asks_peers(), "no peer was asked:\n{}", server.read("log"));

    server.wait_for(
        "admin doctor --json",
        &format!("only from node 1 at {old}, but the cluster has node 1 at {new}"),
    );
    server.wait_for("admin --node 2 zone config --provider own --output renewed", "serve the zones unsigned");
    server.wait_for("admin doctor --json", NOTHING_STALE);
}

fn publish_a_zone(server: &Server) {
    server.run("admin tld create example --open --minimum-data", 0);
    let policy = server.run("admin tld export example", 0);
    let dns = policy.lines().find(|line| line.starts_with("dns = ")).unwrap();
    server.write("example.toml", &policy.replace(dns, r#"dns = { servers = ["ns1.a.test", "ns2.a.test"] }"#));
    let plan = server.run("admin tld plan example.toml", 0);
    server.run(&format!("admin tld apply example.toml --plan {}", plan_number(&plan)), 0);
}

/// Only added voters run, and they have no `dns` address.
fn assert_leader_notifies(server: &Server) {
    let secondary = UdpSocket::bind(server.ports.at(7055)).unwrap();
    secondary.set_nonblocking(true).unwrap();
    let add = "admin --node 2 zone provider add outside --server 127.0.0.1:7055";
    let is_notified = || {
        let mut message = [0; 512];
        let mut opcodes = std::iter::from_fn(|| secondary.recv(&mut message).ok().map(|_| message[2] >> 3));
        opcodes.any(|opcode| opcode == 4)
    };

    // An election may be under way. Once the provider exists, the command is refused.
    wait_until!(server.command(add).output().is_ok() && is_notified(), "no NOTIFY:\n{}", server.read("log"));
}
