//! Runs the project's example cluster on separate ports, with the commands in the documentation.

use crate::runbooks::{
    guides::{Step, steps},
    s3_mock::{LOCATION, S3Mock},
};
use config::ClusterFile;
use std::{
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};
use tests::{
    admin_cli::plan_number,
    example_cluster::{ExampleCluster, this_release},
    process::{Process, printed},
    test_cluster::is_ready,
    wait_until,
    write_load::WriteLoad,
};

/// Adapts a command for the Debian package to the example cluster.
fn localize(command: &str) -> String {
    let changes = [
        ("/var/lib/namingo/node-", "data/cluster/node-"),
        ("/var/lib/namingo/", "data/"),
        ("s3://example-registry/main", "data/backup"),
        ("s|192.0.2.|127.0.1.|", "s|127.0.0.1|127.0.0.2|"),
    ];
    let local = changes.iter().fold(command.to_owned(), |text, (from, to)| text.replace(from, to));
    assert!(!local.contains("s3://"), "{local}");
    format!("export NAMINGO_DATA_DIR=data/cluster\n{local}")
}

/// A machine that runs all nodes.
pub struct Deployment {
    /// The running nodes, with their configuration file.
    nodes: Vec<(String, u64, Process)>,
    /// The bucket for the backups. `None` if they go to a directory.
    pub bucket: Option<S3Mock>,
    pub example: ExampleCluster,
}

impl Deployment {
    /// Bootstraps the cluster as the documentation says, with a TLD and a registrar.
    pub fn bootstrap() -> Deployment {
        Deployment::begin(ExampleCluster::bare(), None, 3)
    }

    pub fn bootstrap_single_voter() -> Deployment {
        Deployment::begin(ExampleCluster::bare(), None, 1)
    }

    /// The same with a bucket for the backups, if possible.
    pub fn bootstrap_with_bucket() -> Deployment {
        let example = ExampleCluster::bare();
        let bucket = S3Mock::open(7999 + example.ports.offset);
        Deployment::begin(example, bucket, 3)
    }

    fn begin(example: ExampleCluster, bucket: Option<S3Mock>, voters: u64) -> Deployment {
        let text = fs::read_to_string(example.config()).unwrap();
        let mut deployment = Deployment { nodes: Vec::new(), bucket, example };
        let text = text.split(&format!("\n[node.{}]", voters + 1)).next().unwrap();
        // Save the log more often than usual, so that the test need not wait.
        let text =
            text.replace("log_every_s = 5", "log_every_s = 1").replace("drills = false", "drills = true");
        let text = if deployment.bucket.is_some() {
            text.replace("\"data/backup\"", &format!("{LOCATION:?}"))
        } else {
            text
        };
        fs::write(deployment.path("cluster.toml"), text).unwrap();
        let output = deployment.run("namingo-admin cluster init --config cluster.toml");
        deployment.run("mv data/cluster/recovery.keys .");
        deployment.start_printed(&output);
        // A job registers it, and readiness doesn't wait for that. An earlier backup would list no key.
        wait_until!(
            deployment.json("namingo-admin --data-dir data/cluster keys list")["current"] == 1,
            "the first key is not registered"
        );
        deployment.run("namingo-admin --data-dir data/cluster tld create example --open --minimum-data");
        deployment.run(
            "echo alpha-secret | namingo-admin --data-dir data/cluster registrar create alpha --name Alpha \
             --password-stdin",
        );
        deployment
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.example.dir.path().join(name)
    }

    /// Runs the commands below a heading, checks their samples, and returns their output. Starts the nodes that they
    /// say to start.
    pub fn follow(&mut self, heading: &str) -> Vec<String> {
        steps(heading).iter().map(|step| self.run_step(step)).collect()
    }

    fn run_step(&mut self, step: &Step) -> String {
        // The cluster may take a moment to notice a failure, or to have a voter that can take over.
        if step.shows_state() || step.command.contains("cluster transfer-leader") {
            return self.repeat(step);
        }
        let output = self.run_printed(&step.command);
        step.check(&output);
        output
    }

    /// Repeats a command of a page; see [`Step::repeat`].
    pub fn repeat(&self, step: &Step) -> String {
        step.repeat(|| self.shell(&localize(&step.command)))
    }

    /// Runs one command of a page, and starts the nodes that it says to start.
    pub fn run_printed(&mut self, command: &str) -> String {
        let output = self.run(&localize(command));
        self.start_printed(&output);
        output
    }

    /// Starts the nodes whose command lines are in this output.
    pub fn start_printed(&mut self, output: &str) {
        let lines = output.lines().filter_map(|line| line.trim().strip_prefix("namingo-node run --config "));
        let nodes = lines.map(|rest| rest.split_once(" --id ").unwrap());
        let nodes: Vec<(&str, u64)> = nodes.map(|(config, id)| (config, id.parse().unwrap())).collect();
        nodes.iter().for_each(|(config, id)| self.spawn(config, *id));
        nodes.iter().for_each(|(config, id)| self.wait_ready(config, *id));
    }

    /// Runs a command, which must succeed. If it starts a node, the node continues to run.
    pub fn run(&mut self, command: &str) -> String {
        if command.starts_with("namingo-node run ") {
            self.start_printed(command);
            return String::new();
        }
        let (succeeded, output) = self.shell(command);
        assert!(succeeded, "$ {command}\n{output}");
        output
    }

    /// Runs a command, which must fail.
    pub fn fail(&self, command: &str) -> String {
        let (succeeded, output) = self.shell(command);
        assert!(!succeeded, "$ {command}\n{output}");
        output
    }

    #[must_use]
    pub fn shell(&self, command: &str) -> (bool, String) {
        let programs = this_release();
        let programs = programs.display();
        let path = format!("{programs}:{}", std::env::var("PATH").unwrap_or_default());
        let ran = Command::new("bash")
            .args(["-ec", &self.example.ports.shift(command)])
            .current_dir(self.example.dir.path())
            .env("PATH", path)
            .envs(self.environment())
            .output()
            .unwrap();
        (ran.status.success(), printed(&ran))
    }

    /// Names the zone's own servers in its policy: without any it is not published.
    pub fn publish(&mut self) {
        let admin = "namingo-admin --data-dir data/cluster";
        let servers = r#"dns = { servers = ["ns1.provider.test", "ns2.provider.test"] }"#;
        self.run(&format!("{admin} tld export example | sed 's/^dns = .*/{servers}/' > example.toml"));
        let plan = self.run(&format!("{admin} tld plan example.toml"));
        let number = plan_number(&plan);
        self.run(&format!("{admin} tld apply example.toml --plan {number}"));
        wait_until!(
            self.json(&format!("{admin} zone status"))[0]["state"] == "published",
            "the zone is not published"
        );
    }

    /// Runs `namingo-admin` and returns its JSON output.
    pub fn json(&mut self, command: &str) -> serde_json::Value {
        let output = self.run(&format!("{command} --json"));
        serde_json::from_str(&output).unwrap_or_else(|e| panic!("$ {command}: {e}\n{output}"))
    }

    fn environment(&self) -> Vec<(&'static str, String)> {
        self.bucket.as_ref().map(S3Mock::environment).unwrap_or_default()
    }

    pub fn spawn(&mut self, config: &str, id: u64) {
        self.spawn_with(config, id, &[]);
    }

    pub fn spawn_with(&mut self, config: &str, id: u64, environment: &[(&str, String)]) {
        let node =
            self.example.spawn(Path::new(config), id, &[&self.environment()[..], environment].concat());
        self.nodes.push((config.to_owned(), id, node));
    }

    /// Creates names with one session at each of these nodes.
    pub fn write_load(&self, config: &str, nodes: &[u64], prefix: &str, pause: Duration) -> WriteLoad {
        let at: Vec<_> = nodes.iter().map(|node| self.at(config, *node, "epp")).collect();
        WriteLoad::alpha_at_each(&at, prefix, pause)
    }

    /// Returns the address of a node's service.
    pub fn at(&self, config: &str, id: u64, service: &str) -> SocketAddr {
        let file = ClusterFile::load(&self.path(config)).unwrap();
        file.nodes[&id].addresses.named().find(|(name, _)| *name == service).unwrap().1.listen_address()
    }

    pub fn wait_ready(&self, config: &str, id: u64) {
        let at = self.at(config, id, "metrics");
        wait_until!(is_ready(at), "node {id} is not ready; its log:\n{}", self.example.log(id));
    }

    /// Kills a node's process, like a loss of power.
    pub fn kill(&mut self, id: u64) {
        let at = self.nodes.iter().position(|(_, node, _)| *node == id).unwrap();
        self.nodes.remove(at);
    }

    /// Stops a node with SIGTERM, so that it archives the end of its log.
    pub fn stop(&mut self, id: u64) {
        let (_, _, process) = self.nodes.iter().find(|(_, node, _)| *node == id).unwrap();
        self.run(&format!("kill {}", process.id()));
        self.wait_stopped(id);
    }

    /// Kills a node and deletes its disk.
    pub fn destroy(&mut self, id: u64) {
        let (config, ..) = self.nodes.iter().find(|(_, node, _)| *node == id).unwrap();
        let dir = self.file(config).node_dir(id);
        self.kill(id);
        fs::remove_dir_all(dir).unwrap();
    }

    /// Waits until a node has stopped by itself.
    pub fn wait_stopped(&mut self, id: u64) {
        let at = self.nodes.iter().position(|(_, node, _)| *node == id).unwrap();
        self.nodes.remove(at).2.wait_for_exit();
    }

    pub fn file(&self, config: &str) -> ClusterFile {
        ClusterFile::load(&self.path(config)).unwrap()
    }

    /// The numbers of the nodes in a file.
    pub fn ids(&self, config: &str) -> Vec<u64> {
        self.file(config).nodes.into_keys().collect()
    }
}
