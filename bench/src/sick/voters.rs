//! The three voters of a case: their programs, and what they say about their health.

use super::{
    Nodes, Settings, VOTERS,
    cases::Case,
    host_names::HostNames,
    slow_disk::SlowDisk,
    writers::{Writer, Writers},
};
use crate::{child_process::sibling_binary, load_subcommands::BenchResult};
use std::{
    collections::BTreeMap,
    error::Error,
    fs, io,
    net::SocketAddr,
    path::{self, Path, PathBuf},
    time::{Duration, Instant},
};
use tests::{
    epp_session::Session,
    process::printed,
    wan::{EPP, RAFT, SimulatedWan, TLD, WanCluster},
};

const HEALTH_TIMEOUT_S: u64 = 30;
/// `--old` may be a release without `cluster init --no-backup`. These backups are too rare to disturb a case.
const BACKUP: &str = "[backup]\nto = \"backup\"\nlog_every_s = 3600\n";

pub struct Voters {
    pub cluster: WanCluster,
    pub host_names: Option<HostNames>,
    programs: BTreeMap<u64, PathBuf>,
}

impl Voters {
    /// # Errors
    /// The programs are not built, or this user may not make network namespaces.
    pub fn start(case: Case, settings: &Settings) -> Result<Voters, Box<dyn Error>> {
        let new = path::absolute(sibling_binary("namingo-node")?)?.with_file_name("");
        let old = path::absolute(settings.old.as_ref().unwrap_or(&new))?;
        let sick = case.sick_node();
        let programs = BTreeMap::from(VOTERS.map(|node| {
            let is_old = match settings.old_on {
                Nodes::Sick => node == sick,
                Nodes::Others => node != sick,
                Nodes::All => true,
            };
            (node, if is_old { old.clone() } else { new.clone() })
        }));

        let wan = SimulatedWan::open(3)?;
        let host_names = case.has_host_names().then(|| HostNames::serve(&wan)).transpose()?;
        // A node accepts `NAMINGO_JOB_SPEEDUP` only with `drills`.
        let profile = format!("\"{}\"\ndrills = true", settings.profile);
        let mut edits = vec![("\"continent\"".to_owned(), profile)];
        if case.has_host_names() {
            edits.extend(
                VOTERS.map(|node| (wan.at(node, RAFT).to_string(), format!("node-{node}.test:{RAFT}"))),
            );
        }
        if settings.prefer_leader {
            edits.push((format!("[node.{sick}]\n"), format!("[node.{sick}]\nprefer_leader = true\n")));
        }
        let edit = |text: String| edits.iter().fold(text + BACKUP, |text, (from, to)| text.replace(from, to));
        let mut cluster = WanCluster::bootstrap_with(wan, &old, &["voter"; 3], edit);

        // Node 3 comes last, so that it forgets the manual transfer, which would turn its `prefer_leader` off.
        for (&node, programs) in &programs {
            if node == 3 {
                cluster.make_leader(1);
            }
            cluster.stop(node);
            let program = programs.join("namingo-node");
            let run = format!("'{}' run --config cluster.toml --id {node}", program.display());
            cluster.start_with(node, &format!("env NAMINGO_JOB_SPEEDUP=prefer-leader=6 {run}"));
            cluster.wait_ready(node);
        }
        Ok(Voters { cluster, host_names, programs })
    }

    /// # Errors
    /// A login fails.
    pub fn start_writers(&self, case: Case) -> io::Result<Writers> {
        Writers::start::<Session>(&self.cluster.wan, case.serving_nodes(), EPP)
    }

    /// # Errors
    /// strace fails.
    pub fn delay_syncs(&self, nodes: &[u64], delay: Duration) -> Result<Vec<SlowDisk>, Box<dyn Error>> {
        nodes.iter().map(|node| SlowDisk::delay_syncs(self.cluster.process_id(*node), delay)).collect()
    }

    /// The highest term among the serving nodes, and its leader. 0 stands for none.
    pub fn term_with_leader(&self, case: Case) -> (u64, u64) {
        let metric = |node: u64, name: &str| self.cluster.raft_metric(node, name);
        let seen =
            case.serving_nodes().iter().map(|node| (metric(*node, "term"), metric(*node, "leader_id")));
        seen.max().unwrap_or_default()
    }

    /// Runs the `namingo-admin` of a node's release beside it, and describes the result. A timeout of 0 is none.
    pub fn admin(&self, node: u64, arguments: &str, timeout_s: u64) -> String {
        let program = self.programs[&node].join("namingo-admin");
        let line =
            format!("timeout {timeout_s} '{}' --data-dir data --node {node} {arguments}", program.display());
        let began = Instant::now();
        let output = self.cluster.shell(node, &line).output().expect("the shell starts");

        let mut text =
            format!("{arguments}, at node {node}: {} after {:.1?}\n", output.status, began.elapsed());
        // The later paragraphs of `doctor` are not about the nodes.
        let printed = printed(&output);
        let first_paragraph = printed.lines().take_while(|line| !line.is_empty());
        text.extend(first_paragraph.map(|line| format!("    {line}\n")));
        text
    }

    pub fn print_health(&self, case: Case) {
        for node in VOTERS {
            let (status, body) = self.cluster.get(node, "/readyz");
            println!("/readyz of node {node}: {status} {}", body.trim());
        }
        // Node 2 is never the sick one.
        for arguments in ["cluster can-stop 2", &format!("cluster can-stop {}", case.sick_node()), "doctor"] {
            print!("{}", self.admin(2, arguments, HEALTH_TIMEOUT_S));
        }
    }

    /// # Errors
    /// The directory can't be written.
    pub fn save_logs(&self, dir: &Path, case: Case) -> BenchResult {
        fs::create_dir_all(dir)?;
        for node in VOTERS {
            fs::write(dir.join(format!("{}-{node}.log", case.name())), self.cluster.log(node))?;
        }
        Ok(())
    }
}

impl Writer for Session {
    fn connect(at: SocketAddr) -> io::Result<Session> {
        let mut session = Session::try_open(at)?;
        let response = session.try_login("alpha", "alpha-secret")?;
        if response.code != 1000 {
            return Err(io::Error::other(format!("the login at {at} is refused: {}", response.xml)));
        }
        Ok(session)
    }

    fn write(&mut self, key: &str) -> io::Result<bool> {
        Ok(self.create(&format!("{key}.{TLD}"))?.code == 1000)
    }
}
