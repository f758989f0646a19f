//! A cluster with one node on each machine of a [`SimulatedWan`].

use super::{
    SimulatedWan,
    public_backlog::{TABLE_BYTES, plan_tld, write_public_backlog},
};
use crate::{
    epp_session::Session,
    permit::Permit,
    process::{Process, printed},
    test_cluster::{das, http},
    wait::TIMEOUT,
};
use serde_json::Value;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use test_support::Rng;

pub const RAFT: u16 = 7001;
pub const EPP: u16 = 7700;
pub const DAS: u16 = 7044;
pub const METRICS: u16 = 7090;
pub const TLD: &str = "example";

const POLL_INTERVAL: Duration = Duration::from_millis(50);

const SETTINGS: &str = r#"[cluster]
name = "world"
data_dir = "data"
profile = "continent"
state_cache_mib = 64
das_memory_mib = 64
log_keep_mib = 1024
[repository]
name = "main"
roid_suffix = "WORLD"
[limits.das]
queries_per_minute = 0
queries_per_minute_of_network = 0
"#;

pub struct WanCluster {
    /// Those that run.
    nodes: BTreeMap<u64, Process>,
    pub wan: SimulatedWan,
    /// Has namingo-node and namingo-admin, as an absolute path. Nodes that run keep their program.
    pub programs: PathBuf,
    /// Of each wait.
    pub timeout: Duration,
    cases: u64,
    dir: TempDir,
    _permit: Arc<Permit>,
}

impl WanCluster {
    /// Bootstraps a cluster on the first machines, with [`TLD`] and the registrar alpha. Node 1 leads.
    pub fn bootstrap(wan: SimulatedWan, programs: &Path, roles: &[&str]) -> WanCluster {
        WanCluster::bootstrap_with(wan, programs, roles, |text| text)
    }

    /// The same, with changes to the text of `cluster.toml`.
    pub fn bootstrap_with(
        wan: SimulatedWan,
        programs: &Path,
        roles: &[&str],
        edit: impl FnOnce(String) -> String,
    ) -> WanCluster {
        let dir = TempDir::new().expect("a temporary folder");
        let mut cluster = WanCluster {
            nodes: BTreeMap::new(),
            wan,
            programs: std::path::absolute(programs).expect("a path"),
            timeout: TIMEOUT,
            cases: 0,
            dir,
            _permit: Permit::take(),
        };
        let mut text = SETTINGS.to_owned();
        for (node, role) in (1..).zip(roles) {
            text += &format!("[node.{node}]\nrole = \"{role}\"\n");
            text.extend(
                services(role).map(|(name, port)| format!("{name} = \"{}\"\n", cluster.wan.at(node, port))),
            );
        }
        let text = edit(text);
        let backup_option = if text.contains("[backup]") { "" } else { " --no-backup" };
        cluster.write("cluster.toml", text);
        cluster.write("password", "alpha-secret");
        cluster.admin(1, &format!("cluster init --config cluster.toml{backup_option}"));

        let nodes = 1..=roles.len() as u64;
        nodes.clone().for_each(|node| cluster.start(node));
        nodes.for_each(|node| cluster.wait_ready(node));
        cluster.make_leader(1);
        // A file, because released programs don't know `tld create --open`.
        cluster.write("first-tld.toml", format!("zone = '{TLD}'\nregistrars = 'all'\n"));
        cluster.admin(1, "tld apply first-tld.toml --new");
        cluster.admin(1, "registrar create alpha --name Alpha --password-stdin --max-sessions 200 --allow-from 0.0.0.0/0 ::/0");
        cluster
    }

    /// Adds the next node as an operator would, and starts it.
    pub fn add(&mut self, node: u64, role: &str) {
        let options: String =
            services(role).map(|(name, port)| format!(" --{name} {}", self.wan.at(node, port))).collect();
        self.admin(1, &format!("cluster add-node --config cluster.toml --role {role}{options}"));
        self.start(node);
    }

    /// Runs a `cluster invite` on one machine. Each machine that it names joins, in a folder of its own, and starts.
    pub fn invite(&mut self, from: u64, line: &str) {
        let mut invitation =
            Process::spawn(self.shell(from, line).stdout(Stdio::null()).stderr(Stdio::piped()));
        let mut output = String::new();
        for printed_line in BufReader::new(invitation.stderr.take().expect("a pipe")).lines() {
            let printed_line = printed_line.expect("text");
            output += &printed_line;
            let Some((invitee, join)) = printed_line.split_once(".1): ") else { continue };
            let machine =
                invitee.rsplit('.').next().and_then(|it| it.parse().ok()).expect("one of our addresses");

            self.kill(machine);
            fs::create_dir_all(self.own_folder(machine)).expect("a temporary folder");
            // There is no systemd here.
            let joined =
                self.run(machine, &format!("{} --config cluster.toml", join.replace(" --start", "")));
            self.start_with(machine, joined.lines().last().expect("the command that starts it"));
        }
        assert!(invitation.wait_for_exit().success(), "{line}: {output}");
    }

    fn own_folder(&self, machine: u64) -> PathBuf {
        self.dir.path().join(format!("machine-{machine}"))
    }

    /// Where a machine has its `cluster.toml`. Those that were not invited share one folder.
    pub fn folder(&self, machine: u64) -> PathBuf {
        let own = self.own_folder(machine);
        if own.exists() { own } else { self.dir.path().to_owned() }
    }

    /// One command of the shell, in a machine's folder.
    pub fn shell(&self, machine: u64, line: &str) -> Command {
        let path = format!("{}:{}", self.programs.display(), std::env::var("PATH").unwrap_or_default());
        let mut command = self.wan.command(machine, "sh");
        command.args(["-c", &format!("exec {line}")]).env("PATH", path).current_dir(self.folder(machine));
        command
    }

    #[track_caller]
    pub fn run(&self, machine: u64, line: &str) -> String {
        let output = self.shell(machine, line).output().expect("the shell starts");
        assert!(output.status.success(), "{line}, on machine {machine}: {}", printed(&output));
        printed(&output)
    }

    /// Writes a file where the commands of [`WanCluster::admin`] find it.
    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::write(self.dir.path().join(name), content).expect("a temporary file");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.dir.path().join(name)).unwrap_or_default()
    }

    /// Runs `namingo-admin` beside a node. Returns whether it succeeded, and its output.
    #[must_use]
    pub fn try_admin(&self, node: u64, line: &str) -> (bool, String) {
        let mut command = self.wan.command(node, self.programs.join("namingo-admin"));
        command.args(["--data-dir", "data", "--node", &node.to_string()]).args(line.split(' '));
        command.stdin(File::open(self.dir.path().join("password")).expect("the password"));
        let output = command.current_dir(self.folder(node)).output().expect("namingo-admin starts");
        (output.status.success(), printed(&output))
    }

    #[track_caller]
    pub fn admin(&self, node: u64, line: &str) -> String {
        let (is_done, output) = self.try_admin(node, line);
        assert!(is_done, "{line}, at node {node}: {output}\n{}", self.logs());
        output
    }

    pub fn admin_json(&self, node: u64, line: &str) -> Value {
        serde_json::from_str(&self.admin(node, &format!("{line} --json"))).expect("JSON")
    }

    /// Starts a node, with an empty log of its output.
    pub fn start(&mut self, node: u64) {
        self.start_with(node, &format!("namingo-node run --config cluster.toml --id {node}"));
    }

    /// The same with a command of the shell. `node` is the machine's number, even if its node has another.
    pub fn start_with(&mut self, node: u64, line: &str) {
        let log = File::create(self.dir.path().join(format!("{node}.log"))).expect("a log file");
        let mut command = self.shell(node, line);
        command.stdout(log.try_clone().expect("the log file")).stderr(log);
        self.nodes.insert(node, Process::spawn(&mut command));
    }

    pub fn stop(&mut self, node: u64) {
        let status = self.nodes.remove(&node).expect("the node runs").stop();
        assert!(status.success(), "node {node}: {status}\n{}", self.log(node));
    }

    pub fn kill(&mut self, node: u64) {
        self.nodes.remove(&node);
    }

    pub fn process_id(&self, node: u64) -> u32 {
        self.nodes[&node].id()
    }

    /// A node's output since its last start.
    pub fn log(&self, node: u64) -> String {
        self.read(&format!("{node}.log"))
    }

    fn logs(&self) -> String {
        self.nodes.keys().map(|node| format!("== node {node}\n{}", self.log(*node))).collect()
    }

    /// Fails with the logs after a long time, or as soon as a node ends by itself.
    #[track_caller]
    pub fn wait_until(&mut self, what: &str, mut condition: impl FnMut(&WanCluster) -> bool) {
        let until = Instant::now() + self.timeout;
        while !condition(self) {
            let has_ended = self.nodes.values_mut().any(Process::has_ended);
            assert!(!has_ended && Instant::now() < until, "waited in vain for this: {what}\n{}", self.logs());
            sleep(POLL_INTERVAL);
        }
    }

    /// Asks the status port. The status is 0 if it is closed.
    pub fn get(&self, node: u64, path: &str) -> (u16, String) {
        let at = self.wan.at(node, METRICS);
        self.wan.inside(node, || http(at, "GET", path)).unwrap_or_default()
    }

    /// The metric `namingo_raft_NAME`, or 0 while the node starts.
    pub fn raft_metric(&self, node: u64, name: &str) -> u64 {
        let (_, metrics) = self.get(node, "/metrics");
        let prefix = format!("namingo_raft_{name} ");
        metrics.lines().find_map(|line| line.strip_prefix(&prefix)?.parse().ok()).unwrap_or(0)
    }

    pub fn wait_ready(&mut self, node: u64) {
        self.wait_until(&format!("node {node} is ready"), |cluster| cluster.get(node, "/readyz").0 == 200);
    }

    /// Waits until a node tells the public that a name is registered.
    pub fn wait_for_name(&mut self, node: u64, name: &str) {
        let at = self.wan.at(node, DAS);
        self.wait_until(&format!("node {node} has {name}"), |cluster| {
            cluster
                .wan
                .inside(node, || das(at, &[name.to_owned()]))
                .is_ok_and(|found| found == ["registered"])
        });
    }

    pub fn make_leader(&mut self, node: u64) {
        let line = format!("cluster transfer-leader {node}");
        self.wait_until(&line, |cluster| {
            cluster.raft_metric(node, "is_leader") == 1 || cluster.try_admin(node, &line).0
        });
    }

    /// A session of alpha, from the node's own machine.
    pub fn session(&self, node: u64) -> Session {
        let at = self.wan.at(node, EPP);
        let mut session = self.wan.inside(node, || Session::open(at));
        session.login("alpha", "alpha-secret");
        session
    }

    /// Adds this much to the log and the state, also of edges. Returns a name that is registered afterwards.
    pub fn write_backlog(&mut self, mib: usize) -> String {
        let prefix = format!("backlog-{}", self.raft_metric(1, "applied_index"));
        let tlds = (mib << 20).div_ceil(TABLE_BYTES) as u64;
        write_public_backlog(self.dir.path(), &prefix, tlds, |line| self.admin(1, line));

        let name = format!("after-{prefix}.{TLD}");
        self.session(1).register(&name);
        name
    }

    /// Writes an entry that is large for edges too. Each call needs another `name`.
    pub fn write_large_public_entry(&self, name: &str) {
        write_public_backlog(self.dir.path(), name, 1, |line| self.admin(1, line));
    }

    /// Plans the TLD `han`, with an IDN table of this many groups of variants. 126 make an entry of 6 MiB. Returns the
    /// command that applies the plan, and the size of the table's file.
    pub fn plan_large_entry(&self, node: u64, groups: usize) -> (String, usize) {
        let table = idn_table(groups);
        self.write("zh.txt", &table);
        self.write("han.toml", "zone = \"han\"\nroid_suffix = \"HAN\"\nidn = [\"zh.txt\"]\n");

        (plan_tld("han.toml", |line| self.admin(node, line)), table.len())
    }

    /// Opens a case. Returns the command that attaches a file of this size to it, which can't be compressed.
    pub fn prepare_attachment(&mut self, bytes: usize) -> String {
        self.cases += 1;
        let case = self.cases;
        let mut rng = Rng::new(case);
        self.write(
            "evidence.bin",
            Vec::from_iter((0..bytes / 8).flat_map(|_| rng.below(u64::MAX).to_le_bytes())),
        );
        self.session(1).register(&format!("case-{case}.{TLD}"));
        self.admin(1, &format!("case open case-{case}.{TLD} --category other"));
        format!("case attach {case} evidence.bin")
    }

    /// Purges the log of these voters, so that the nodes that are down need a snapshot. Node 1 leads afterwards.
    pub fn purge_log(&mut self, voters: &[u64]) {
        let applied = self.raft_metric(1, "applied_index");
        self.write(
            "cluster.toml",
            self.read("cluster.toml").replace("log_keep_mib = 1024", "log_keep_mib = 0"),
        );
        for &node in voters {
            self.wait_until("the voter is current", |cluster| {
                cluster.raft_metric(node, "applied_index") >= applied
            });
        }

        // A stop flushes the state, and only what is flushed is purged.
        voters.iter().rev().for_each(|node| self.stop(*node));
        voters.iter().for_each(|node| self.start(*node));
        for &node in voters {
            self.wait_until("the log is purged", |cluster| {
                cluster.raft_metric(node, "purged_index") >= applied
            });
            self.wait_ready(node);
        }
        self.make_leader(1);
    }
}

/// An IDN table in the format of RFC 4290. Its command has the file and the compiled table: 126 groups of variants make
/// both about as large as they may be.
fn idn_table(groups: usize) -> String {
    const GROUP: usize = 52;
    let mut table = String::new();
    for first in (0x4E00..).step_by(GROUP).take(groups) {
        for own in first..first + GROUP {
            let others =
                (first..first + GROUP).filter(|other| *other != own).map(|other| format!("U+{other:X}"));
            table += &format!("U+{own:X}|{} # {}\n", Vec::from_iter(others).join(":"), "x".repeat(270));
        }
    }
    table
}

fn services(role: &str) -> impl Iterator<Item = (&'static str, u16)> {
    let epp = (role != "edge").then_some(("epp", EPP));
    [("raft", RAFT), ("admin", 7091), ("metrics", METRICS), ("das", DAS)].into_iter().chain(epp)
}
