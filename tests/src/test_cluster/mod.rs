//! Runs registries as real processes. They are started as an operator would start them, and can be killed and
//! restarted.
//!
//! Each registry has its own range of ports, reserved by a lock file, so that tests can run in parallel.

mod admin;
mod digests;
mod restored;

pub use digests::{count_equal, has_edge_without_digest};
pub use restored::on_new_and_restored;

use crate::{
    epp_session,
    permit::Permit,
    process::{Process, append_to},
    wait::TIMEOUT,
    wait_until,
};
use rustix::net;
use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    io::{BufRead, BufReader, Read, Write},
    net::{Ipv4Addr, SocketAddr, TcpStream},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// The program of a node.
pub const THIS_RELEASE: &str = "namingo-node";
/// The same as if it were the next release: `node/examples/next_release.rs`.
pub const NEXT_RELEASE: &str = "examples/next_release";

/// Returns the path of a program of this project, which was built with the tests.
pub fn program(name: &str) -> PathBuf {
    let exe = env::current_exe().expect("the test's own path");
    let found = exe.ancestors().skip(1).map(|dir| dir.join(name)).find(|path| path.is_file());
    found.unwrap_or_else(|| {
        panic!("{name} is not built: use `cargo test --workspace` or `tests/run --test system`")
    })
}

/// The command line that runs one node, with [`THIS_RELEASE`] or [`NEXT_RELEASE`].
pub fn run_command(release: &str, config: &Path, node: u64) -> Command {
    run_program(&program(release), config, node)
}

/// The same with the path of the program.
fn run_program(path: &Path, config: &Path, node: u64) -> Command {
    let mut command = Command::new(path);
    command.args(["run", "--config"]).arg(config).args(["--id", &node.to_string()]);
    command.stdin(Stdio::null()).stdout(Stdio::null());
    command
}

/// A range of ports that no other running test uses: 7000 to 7999, plus the offset.
pub struct PortRange {
    pub offset: u16,
    _lock: fs::File,
    _permit: Arc<Permit>,
}

impl PortRange {
    /// Waits until this test may run nodes.
    pub fn take() -> PortRange {
        let permit = Permit::take();
        let dir = env::temp_dir().join("namingo-test-ports");
        fs::create_dir_all(&dir).expect("a folder for port locks");
        // All users of the machine share its ports, and so the locks. Only the folder's owner can set this.
        drop(fs::set_permissions(&dir, fs::Permissions::from_mode(0o1777)));

        // Later blocks would reach 32768, from where Linux gives ports to outgoing connections.
        for block in 1..25_u16 {
            let offset = block * 1000;
            let path = dir.join(offset.to_string());
            let Ok(lock) = fs::File::open(&path).or_else(|_| fs::File::create(&path)) else { continue };
            if lock.try_lock().is_ok() {
                return PortRange { offset, _lock: lock, _permit: permit };
            }
        }
        panic!("no block of ports is free");
    }

    /// The local address of a port, moved into this range.
    pub fn at(&self, port: u16) -> SocketAddr {
        assert!(port < 8000, "port {port} would be in another test's range; was it moved twice?");
        SocketAddr::from((Ipv4Addr::LOCALHOST, port + self.offset))
    }

    /// Moves every local address in a text into this range.
    pub fn shift(&self, text: &str) -> String {
        let mut parts = text.split("127.0.0.1:");
        let mut shifted = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let digits = part.find(|c: char| !c.is_ascii_digit()).unwrap_or(part.len());
            let (port, rest) = part.split_at(digits);
            shifted += &format!("{}{rest}", self.at(port.parse().expect("a port")));
        }
        shifted
    }
}

/// A registry that runs with `namingo-node dev`.
pub struct TestCluster {
    pub data_dir: PathBuf,
    pub ports: PortRange,
    /// Shortens the deadlines of jobs at the next start of a node, as in `mail=100`. See `job::Speedup`.
    pub speedup: &'static str,
    dev: Option<Process>,
    /// Nodes that were started by hand, by ID.
    manual_nodes: Vec<(u64, Process)>,
    voters: u64,
    nodes: u64,
    /// What a node's ID exceeds its number in the tests by. A restore gives the nodes new IDs.
    pub id_offset: u64,
    /// The program of `dev`, and of each node that is not in `programs`.
    default_program: PathBuf,
    /// The programs of nodes that run another release.
    programs: BTreeMap<u64, PathBuf>,
    /// The value of `RUST_LOG` for the nodes.
    logging: &'static str,
    _dir: TempDir,
}

impl TestCluster {
    /// Starts a registry with this many voters and edges. Waits until all nodes are ready.
    pub fn start(voters: u64, edges: u64) -> TestCluster {
        TestCluster::start_logging(voters, edges, "")
    }

    /// Starts the full demonstration, with a year of history. Waits until `dev` has printed its first screen.
    pub fn demo(voters: u64) -> TestCluster {
        TestCluster::demo_with_edges(voters, 0)
    }

    pub fn demo_with_edges(voters: u64, edges: u64) -> TestCluster {
        let registry = TestCluster::launch(voters, edges, "", &[]);
        registry.wait_logged("Ctrl-C");
        registry
    }

    /// Starts `dev --world` with these further arguments. Waits until it has printed its first screen.
    pub fn world(more: &[&str]) -> TestCluster {
        let mut registry = TestCluster::new(3, 2, "");
        registry.spawn_dev(&[&["--world"], more].concat());
        registry.wait_logged("Ctrl-C");
        registry.wait_ready();
        registry
    }

    /// Starts the demonstration with `--incident`.
    pub fn demo_with_incident() -> TestCluster {
        TestCluster::launch(1, 0, "", &["--incident"])
    }

    /// Starts `dev --sandbox`.
    pub fn sandbox(voters: u64) -> TestCluster {
        TestCluster::launch(voters, 0, "", &["--sandbox"])
    }

    /// Starts the demonstration with `--signed`.
    pub fn signed_demo() -> TestCluster {
        TestCluster::launch(1, 0, "", &["--signed"])
    }

    /// Starts two clusters of one voter, and an edge for both. The methods address the first cluster.
    pub fn start_with_partitions() -> TestCluster {
        let mut registry = TestCluster::new(1, 1, "");
        registry.restart_with_partitions();
        registry
    }

    pub fn restart_with_partitions(&mut self) {
        self.dev(1, 0, &["--minimal", "--partitions", "2"]);
        self.wait_logged("/partitions\n");
        self.wait_ready();
    }

    /// Like [`TestCluster::start`], with a value for `RUST_LOG`. If it is empty, the default applies.
    pub fn start_logging(voters: u64, edges: u64, logging: &'static str) -> TestCluster {
        TestCluster::launch(voters, edges, logging, &["--minimal"])
    }

    /// Starts a registry whose clock stands still at `instant` until `clock advance` moves it.
    pub fn start_with_fixed_clock(voters: u64, instant: &str) -> TestCluster {
        TestCluster::start_with_fixed_clock_and_edges(voters, 0, instant)
    }

    /// The same, with [`TestCluster::speedup`] from the start.
    pub fn start_with_fast_jobs(voters: u64, instant: &str, speedup: &'static str) -> TestCluster {
        let mut registry = TestCluster::new(voters, 0, "");
        registry.speedup = speedup;
        registry.dev(voters, 0, &["--clock", instant]);
        registry.wait_ready();
        registry.wait_first_key();
        registry
    }

    pub fn start_with_fixed_clock_and_edges(voters: u64, edges: u64, instant: &str) -> TestCluster {
        TestCluster::launch(voters, edges, "", &["--clock", instant])
    }

    /// Starts a registry with data that `fill` puts into its directory.
    pub fn start_with_data(voters: u64, edges: u64, fill: impl FnOnce(&Path)) -> TestCluster {
        let mut registry = TestCluster::with_data(voters, edges, fill);
        registry.restart(voters, edges);
        registry
    }

    /// The same, without starting it.
    pub fn with_data(voters: u64, edges: u64, fill: impl FnOnce(&Path)) -> TestCluster {
        let registry = TestCluster::new(voters, edges, "");
        fs::create_dir(&registry.data_dir).expect("a folder");
        fill(&registry.data_dir);
        registry
    }

    /// Starts a registry with the real `namingo-node` of an earlier release, and so at its feature level.
    pub fn start_released(path: PathBuf, voters: u64) -> TestCluster {
        TestCluster::start_released_with_edges(path, voters, 0)
    }

    pub fn start_released_with_edges(path: PathBuf, voters: u64, edges: u64) -> TestCluster {
        let mut registry = TestCluster::new(voters, edges, "");
        registry.default_program = path;
        registry.restart(voters, edges);
        registry
    }

    fn launch(voters: u64, edges: u64, logging: &'static str, more: &[&str]) -> TestCluster {
        let mut registry = TestCluster::new(voters, edges, logging);
        registry.dev(voters, edges, more);
        registry.wait_ready();
        registry.wait_first_key();
        registry
    }

    /// A job registers the first key epoch, and readiness doesn't wait for that.
    fn wait_first_key(&self) {
        self.wait_until("the first key is registered", || {
            self.try_admin(1, &["keys", "list", "--json"]).1.contains("\"active\"")
        });
    }

    fn new(voters: u64, edges: u64, logging: &'static str) -> TestCluster {
        let dir = TempDir::new().expect("a temporary folder");
        let data_dir = dir.path().join("dev");
        TestCluster {
            data_dir,
            ports: PortRange::take(),
            speedup: "",
            dev: None,
            manual_nodes: Vec::new(),
            voters,
            nodes: voters + edges,
            id_offset: 0,
            default_program: program(THIS_RELEASE),
            programs: BTreeMap::new(),
            logging,
            _dir: dir,
        }
    }

    fn dev(&mut self, voters: u64, edges: u64, more: &[&str]) {
        self.spawn_dev(&[&["--nodes", &voters.to_string(), "--edges", &edges.to_string()], more].concat());
    }

    /// Starts `dev` with this registry's directory and ports, and a new log. Doesn't wait for it.
    pub fn spawn_dev(&mut self, arguments: &[&str]) {
        let path = self.data_dir.with_extension("log");
        drop(fs::File::create(&path).expect("a log file"));
        // Append, because nodes that are started by hand write to this file too.
        let log = append_to(&path);
        let mut command = Command::new(&self.default_program);
        if !self.logging.is_empty() {
            command.env("RUST_LOG", self.logging);
        }
        command
            .arg("dev")
            .arg("--data-dir")
            .arg(&self.data_dir)
            .args(["--port-offset", &self.ports.offset.to_string()])
            .args(arguments)
            .env("NAMINGO_JOB_SPEEDUP", self.speedup)
            .stdin(Stdio::null())
            .stdout(log.try_clone().expect("the log file"))
            .stderr(log);
        self.dev = Some(Process::spawn(&mut command));
    }

    /// Returns the log of all nodes.
    pub fn log(&self) -> String {
        fs::read_to_string(self.data_dir.with_extension("log")).unwrap_or_default()
    }

    /// Waits until a condition holds. Fails with the log after [`TIMEOUT`].
    pub fn wait_until(&self, what: &str, mut condition: impl FnMut() -> bool) {
        wait_until!(condition(), "waited in vain for this: {what}\n{}", self.log());
    }

    /// Waits until the log contains a text. Lines can be late, because a separate thread writes them.
    pub fn wait_logged(&self, text: &str) {
        self.wait_until(&format!("the log has {text:?}"), || self.log().contains(text));
    }

    /// Returns the address of a node's service. `base` is its port on node 1 without an offset.
    pub fn at(&self, node: u64, base: u16) -> SocketAddr {
        // Edges always start at +300, even with a single voter.
        let position =
            if node <= self.voters { node - 1 } else { node - self.voters - 1 + self.voters.max(3) };
        let step = u16::try_from(position).expect("a small number of nodes") * 100;
        // EPP of a fourth node would be past the end of the range.
        self.ports.at(7000 + (base + step) % 1000)
    }

    /// The ID that a node has in its cluster.
    pub fn id(&self, node: u64) -> u64 {
        node + self.id_offset
    }

    pub fn node_dir(&self, node: u64) -> PathBuf {
        self.data_dir.join(format!("node-{}", self.id(node)))
    }

    pub fn nodes(&self) -> impl Iterator<Item = u64> + use<> {
        1..=self.nodes
    }

    /// Counts a node that was added later. Its ports follow those of the existing nodes.
    pub fn note_added_node(&mut self) {
        self.nodes += 1;
    }

    /// Waits until every node answers `/readyz` with 200.
    pub fn wait_ready(&self) {
        for node in self.nodes() {
            self.wait_node(node);
        }
    }

    pub fn wait_node(&self, node: u64) {
        wait_until!(self.is_ready(node), "node {node} is not ready; its log:\n{}", self.log());
    }

    pub fn is_ready(&self, node: u64) -> bool {
        is_ready(self.at(node, 7090))
    }

    /// Returns a node's metric without labels.
    pub fn metric(&self, node: u64, name: &str) -> f64 {
        let (_, text) = http(self.at(node, 7090), "GET", "/metrics").expect("metrics");
        let line = text.lines().find_map(|l| l.strip_prefix(name)?.strip_prefix(' '));
        line.unwrap_or_else(|| panic!("{name} in\n{text}")).parse().expect("a number")
    }

    /// Returns a node's counter or gauge. `sample` includes the labels. 0 if it does not exist yet.
    pub fn count(&self, node: u64, sample: &str) -> f64 {
        let (_, text) = http(self.at(node, 7090), "GET", "/metrics").expect("metrics");
        let found = text.lines().find_map(|l| l.strip_prefix(sample)?.strip_prefix(' '));
        found.map_or(0.0, |value| value.parse().expect("a number"))
    }

    /// Returns the resident memory of a single node's process, in bytes.
    pub fn resident(&self) -> u64 {
        let path = format!("/proc/{}/status", self.dev_pid());
        let status = fs::read_to_string(&path).expect("a process that runs");
        let line = status.lines().find_map(|l| l.strip_prefix("VmRSS:")).expect("VmRSS");
        let kib: u64 = line.trim().trim_end_matches(" kB").parse().expect("a number");
        kib << 10
    }

    /// Waits for a leader and returns its number.
    pub fn leader(&self) -> u64 {
        let until = Instant::now() + TIMEOUT;
        loop {
            let leads = |node: &u64| {
                http(self.at(*node, 7090), "GET", "/metrics")
                    .is_ok_and(|(_, text)| text.contains("\nnamingo_raft_is_leader 1\n"))
            };
            if let Some(node) = self.nodes().find(leads) {
                return node;
            }
            assert!(Instant::now() < until, "no node leads; log:\n{}", self.log());
            sleep(Duration::from_millis(20));
        }
    }

    /// Returns the process ID of a node. Finds it by its command line.
    pub fn pid(&self, node: u64) -> i32 {
        self.find_pid(node).unwrap_or_else(|| panic!("node {node} does not run"))
    }

    fn find_pid(&self, node: u64) -> Option<i32> {
        // `dev` gives each edge a file of its own.
        let names = ["cluster.toml".to_owned(), format!("edge-{}.toml", self.id(node))];
        let configs = names.map(|name| self.data_dir.join(name));
        let runs = |pid: &i32| {
            let Ok(line) = fs::read(format!("/proc/{pid}/cmdline")) else { return false };
            let words: Vec<&[u8]> = line.split(|b| *b == 0).collect();
            configs.iter().any(|config| words.contains(&config.as_os_str().as_encoded_bytes()))
                && words.windows(2).any(|w| w[0] == b"--id" && w[1] == self.id(node).to_string().as_bytes())
        };
        let all =
            fs::read_dir("/proc").expect("/proc").filter_map(|e| e.ok()?.file_name().to_str()?.parse().ok());
        all.into_iter().find(runs)
    }

    /// Kills a node's process, as `kill -9` does.
    pub fn kill(&mut self, node: u64) {
        let pid = rustix::process::Pid::from_raw(self.pid(node)).expect("a process id");
        rustix::process::kill_process(pid, rustix::process::Signal::KILL).expect("the process is ours");
        self.forget_manual_node(node);
        wait_gone(pid.as_raw_pid());
    }

    /// Stops a node as an operator would, which flushes its state.
    pub fn terminate_node(&mut self, node: u64) {
        // After the signal, the process may be gone before it is found.
        let pid = self.pid(node);
        self.signal(node, rustix::process::Signal::TERM);
        wait_gone(pid);
        self.forget_manual_node(node);
    }

    fn forget_manual_node(&mut self, node: u64) {
        if let Some(at) = self.manual_nodes.iter().position(|(id, _)| *id == node) {
            self.manual_nodes.remove(at);
        }
    }

    /// How a node that was started by hand has ended, if it has. Returns it only once.
    pub fn take_exit_status(&mut self, node: u64) -> Option<std::process::ExitStatus> {
        let at = self.manual_nodes.iter().position(|(id, _)| *id == node)?;
        let status = self.manual_nodes[at].1.try_wait().expect("the process is ours")?;
        self.manual_nodes.remove(at);
        Some(status)
    }

    /// Starts a node that must end with an error. Returns its message.
    pub fn start_failing_node(&mut self, node: u64) -> String {
        self.spawn_node(node);
        let until = Instant::now() + TIMEOUT;
        loop {
            if let Some(status) = self.take_exit_status(node) {
                assert_eq!(status.code(), Some(1), "{}", self.log());
                return self.last_fatal_error();
            }
            assert!(Instant::now() < until, "node {node} goes on; log:\n{}", self.log());
            sleep(Duration::from_millis(20));
        }
    }

    /// Runs a node that must refuse to start. Returns its message, without log lines.
    pub fn refusal(&self, node: u64) -> String {
        let mut command = run_command(THIS_RELEASE, &self.data_dir.join("cluster.toml"), self.id(node));
        let ended = command.env("RUST_LOG", "off").output().expect("namingo-node starts");
        assert!(!ended.status.success(), "node {node} started");
        String::from_utf8_lossy(&ended.stderr).into_owned()
    }

    /// The log from the last message on that a node has ended with.
    pub fn last_fatal_error(&self) -> String {
        self.log().rsplit_once("namingo-node: ").map(|(_, message)| message.to_owned()).unwrap_or_default()
    }

    /// Starts a node with the command that `dev` prints, and waits until it is ready.
    pub fn start_node(&mut self, node: u64) {
        self.spawn_node(node);
        self.wait_node(node);
    }

    /// Starts a node by hand without waiting for it.
    pub fn spawn_node(&mut self, node: u64) {
        self.spawn_with(node, &[]);
    }

    /// Starts a node by hand with additional environment variables, without waiting for it.
    pub fn spawn_with(&mut self, node: u64, environment: &[(&str, &str)]) {
        self.spawn(node, environment, append_to(&self.data_dir.with_extension("log")).into());
    }

    /// Starts a node by hand that logs everything to a pipe that nobody reads.
    pub fn spawn_unread(&mut self, node: u64) {
        self.spawn(node, &[("RUST_LOG", "trace")], Stdio::piped());
    }

    /// Stops a node as an operator would, and starts it with the next release, or with this one again.
    pub fn change_release(&mut self, node: u64, release: &str) {
        self.terminate_node(node);
        self.set_program(node, program(release));
        self.start_node(node);
    }

    /// Chooses the program for the next starts of a node. If a `namingo-admin` is beside it, that one asks the node.
    pub fn set_program(&mut self, node: u64, path: PathBuf) {
        self.programs.insert(node, path);
    }

    fn program_of(&self, node: u64) -> &Path {
        self.programs.get(&node).unwrap_or(&self.default_program)
    }

    fn spawn(&mut self, node: u64, environment: &[(&str, &str)], log: Stdio) {
        let mut command =
            run_program(self.program_of(node), &self.data_dir.join("cluster.toml"), self.id(node));
        command.env("NAMINGO_JOB_SPEEDUP", self.speedup).envs(environment.iter().copied()).stderr(log);
        self.manual_nodes.push((node, Process::spawn(&mut command)));
    }

    /// Starts several nodes by hand in parallel and waits until all are ready.
    pub fn start_nodes(&mut self, nodes: &BTreeSet<u64>) {
        for node in nodes {
            self.spawn_node(*node);
        }
        for node in nodes {
            self.wait_node(*node);
        }
    }

    /// Kills the processes of all nodes.
    pub fn kill_all(&mut self) {
        for node in self.nodes() {
            self.kill(node);
        }
    }

    /// Pauses a node's process, like a machine that hangs.
    pub fn pause(&self, node: u64) {
        self.signal(node, rustix::process::Signal::STOP);

        // The signal is only queued. On a busy machine, threads can still answer a peer before they stop.
        let threads = format!("/proc/{}/task", self.pid(node));
        self.wait_until("all threads of the node have stopped", || {
            let all = fs::read_dir(&threads).expect("the node runs").flatten();
            all.flat_map(|thread| fs::read_to_string(thread.path().join("stat")))
                .all(|stat| stat.contains(") T "))
        });
    }

    /// Resumes a paused node.
    pub fn resume(&self, node: u64) {
        self.signal(node, rustix::process::Signal::CONT);
    }

    fn signal(&self, node: u64, signal: rustix::process::Signal) {
        let pid = rustix::process::Pid::from_raw(self.pid(node)).expect("a process id");
        rustix::process::kill_process(pid, signal).expect("the process is ours");
    }

    /// Replaces a text in the registry's `cluster.toml`. The registry must be stopped.
    pub fn configure(&self, old: &str, new: &str) {
        let path = self.data_dir.join("cluster.toml");
        let text = fs::read_to_string(&path).expect("cluster.toml");
        assert!(text.contains(old), "{old} in\n{text}");
        fs::write(&path, text.replace(old, new)).expect("cluster.toml can be written");
    }

    /// Opens an EPP session at a node and logs in.
    pub fn session(&self, node: u64, registrar: &str) -> epp_session::Session {
        let mut session = epp_session::Session::open(self.at(node, 7700));
        session.login(registrar, &format!("{registrar}-secret"));
        session
    }

    /// Stops the whole registry and waits for it. Returns whether the exit code was 0.
    pub fn stop(&mut self) -> bool {
        let mut dev = self.dev.take().expect("dev runs");
        terminate(&dev);
        dev.wait().is_ok_and(|status| status.success())
    }

    /// Starts the dev command again with the same data.
    pub fn restart(&mut self, voters: u64, edges: u64) {
        self.dev(voters, edges, &["--minimal"]);
        self.wait_ready();
    }

    /// Starts a stopped registry again without `--minimal`.
    pub fn restart_as_demo(&mut self) {
        self.dev(self.voters, self.nodes - self.voters, &[]);
        self.wait_ready();
    }

    /// The process ID of the dev command.
    pub fn dev_pid(&self) -> u32 {
        self.dev.as_ref().expect("dev runs").id()
    }

    /// Kills the dev command. Its nodes must end too.
    pub fn kill_dev(&mut self) {
        let own = |node: &u64| self.manual_nodes.iter().all(|(id, _)| id != node);
        let nodes: Vec<i32> = self.nodes().filter(own).filter_map(|node| self.find_pid(node)).collect();
        drop(self.dev.take().expect("dev runs"));
        nodes.into_iter().for_each(wait_gone);
    }
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        self.manual_nodes.clear();
        if let Some(mut dev) = self.dev.take() {
            terminate(&dev);
            let until = Instant::now() + Duration::from_secs(20);
            while matches!(dev.try_wait(), Ok(None)) && Instant::now() < until {
                sleep(Duration::from_millis(20));
            }
        }
    }
}

/// The environment of a process whose clock is wrong by `offset`, such as `+365d`. `None` if libfaketime is missing.
pub fn faketime(offset: &str) -> Option<[(&'static str, String); 3]> {
    let folders = fs::read_dir("/usr/lib").ok()?.filter_map(|entry| Some(entry.ok()?.path()));
    let library =
        folders.map(|folder| folder.join("faketime/libfaketime.so.1")).find(|library| library.exists())?;
    let preload = ("LD_PRELOAD", library.display().to_string());
    Some([preload, ("FAKETIME", offset.to_owned()), ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned())])
}

/// Waits until a killed process has ended and released its ports and locks.
fn wait_gone(pid: i32) {
    wait_until!(!holds_files(pid), "process {pid} goes on");
}

/// Whether a process may still have open files. Other threads can outlive its first one.
fn holds_files(pid: i32) -> bool {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).map_or(0, Iterator::count);
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"));
    stat.is_ok_and(|s| threads > 1 || !s.contains(") Z "))
}

fn terminate(child: &Process) {
    let pid = i32::try_from(child.id()).ok().and_then(rustix::process::Pid::from_raw);
    if let Some(pid) = pid {
        // Ignore errors: the process may already have ended.
        let _ = rustix::process::kill_process(pid, rustix::process::Signal::TERM);
    }
}

/// Whether the node with this address for metrics answers `/readyz` with 200.
pub fn is_ready(at: SocketAddr) -> bool {
    http(at, "GET", "/readyz").is_ok_and(|(status, _)| status == 200)
}

/// Sends an HTTP request. Returns status and body.
pub fn http(at: SocketAddr, method: &str, path: &str) -> std::io::Result<(u16, String)> {
    let mut stream = connect(at)?;
    write!(stream, "{method} {path} HTTP/1.1\r\nHost: {at}\r\nConnection: close\r\n\r\n")?;
    let mut text = String::new();
    stream.read_to_string(&mut text)?;
    let status = text.split(' ').nth(1).and_then(|s| s.parse().ok()).unwrap_or(0);
    let body = text.split_once("\r\n\r\n").map_or("", |(_, body)| body).to_owned();
    Ok((status, body))
}

pub fn whois(at: SocketAddr, query: &str) -> std::io::Result<String> {
    let mut stream = connect(at)?;
    write!(stream, "{query}\r\n")?;
    let mut text = String::new();
    stream.read_to_string(&mut text)?;
    Ok(text)
}

/// Asks DAS for the statuses of many names over one connection, with many names at once.
pub fn das(at: SocketAddr, names: &[String]) -> std::io::Result<Vec<String>> {
    let stream = connect(at)?;
    let mut responses = BufReader::new(stream.try_clone()?);
    let mut stream = stream;
    let mut statuses = Vec::with_capacity(names.len());
    for chunk in names.chunks(500) {
        let query: String = chunk.iter().map(|name| format!("{name}\n")).collect();
        stream.write_all(query.as_bytes())?;
        for name in chunk {
            let mut line = String::new();
            responses.read_line(&mut line)?;
            let (arguments, status) = line.trim_end().split_once(' ').unwrap_or_default();
            if arguments != name {
                return Err(std::io::Error::other(format!("asked for {name}, answered was {line:?}")));
            }
            statuses.push(status.to_owned());
        }
    }
    Ok(statuses)
}

/// Opens a connection with a read timeout.
pub fn connect(at: SocketAddr) -> std::io::Result<TcpStream> {
    let stream = TcpStream::connect_timeout(&at, Duration::from_secs(5))?;
    stream.set_read_timeout(Some(Duration::from_secs(30)))?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Opens a connection from another address of this machine, like another client.
///
/// # Errors
/// There is no such address, or nobody listens.
pub fn connect_from(source: Ipv4Addr, at: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = net::socket(net::AddressFamily::INET, net::SocketType::STREAM, None)?;
    net::bind(&socket, &SocketAddr::from((source, 0)))?;
    net::connect(&socket, &at)?;
    Ok(TcpStream::from(socket))
}
