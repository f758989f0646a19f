//! The running node, and the programs that work with it.

use super::population::Population;
use crate::{
    child_process::{self, ChildProcess},
    dev_cluster::DevCluster,
    endpoints::{EPP, Endpoints},
    latency_percentiles::Percentiles,
    load_subcommands::BenchResult,
    process_stats::Processes,
};
use serde_json::Value;
use std::{
    collections::BTreeMap,
    error::Error,
    fs::{self, File},
    io::{BufRead, BufReader},
    path::PathBuf,
    process::{Command, Stdio},
    thread::sleep,
    time::{Duration, Instant, UNIX_EPOCH},
};
use tests::epp_session::Session;

const START: &str = "2027-03-01T12:00:00Z";
/// How often a command's memory is read.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
const PURGE_TIMEOUT: Duration = Duration::from_secs(300);
const KEEP_LOG: &str = "log_keep_mib = 1024";
const KEEP_NO_LOG: &str = "log_keep_mib = 0";

pub struct Site {
    pub dev: DevCluster,
    pub population: Population,
    /// The files of the current step, which are deleted after it.
    pub files: PathBuf,
    /// The most memory that a command of this step had.
    pub cli_memory: u64,
    /// The response times of this step.
    pub pages: BTreeMap<String, Percentiles>,
}

/// A label that no earlier run has used.
pub fn unique_label() -> String {
    format!("w{}", UNIX_EPOCH.elapsed().unwrap_or_default().as_micros())
}

/// The text of a `cluster.toml`, with `memory_mib` for a node.
pub fn with_memory(config: &str, node: u16, memory_mib: u32) -> String {
    let heading = format!("\n[node.{node}]\n");
    if config.contains(&format!("{heading}memory_mib")) {
        return config.to_owned();
    }
    config.replace(&heading, &format!("{heading}memory_mib = {memory_mib}\n"))
}

impl Site {
    pub fn start(
        folder: PathBuf,
        voters: u16,
        port_offset: u16,
        population: Population,
    ) -> Result<Site, Box<dyn Error>> {
        let is_new = !folder.join("cluster.toml").exists();
        let clock = is_new.then(|| format!("--clock={START}"));
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let dev = runtime.block_on(DevCluster::start_with(&folder, voters, port_offset, clock))?;

        let mut files = folder;
        files.set_extension("files");
        Ok(Site { dev, population, files, cli_memory: 0, pages: BTreeMap::new() })
    }

    /// Stops the node, changes the text of its `cluster.toml`, and starts it.
    pub fn restart(self, edit: impl FnOnce(String) -> String) -> Result<Site, Box<dyn Error>> {
        let folder = self.dev.data_dir.clone();
        let Endpoints { port_offset, nodes, .. } = self.dev.endpoints;
        self.dev.stop()?;

        let path = folder.join("cluster.toml");
        fs::write(&path, edit(fs::read_to_string(&path)?))?;
        Site::start(folder, nodes, port_offset, self.population)
    }

    /// Makes sure that the log has lost its beginning. Otherwise a new node would replay it, and get no snapshot.
    pub fn purge_log(self) -> Result<Site, Box<dyn Error>> {
        if self.is_log_purged()? {
            return Ok(self);
        }

        let site = self.restart(|config| config.replace(KEEP_LOG, KEEP_NO_LOG))?;
        let started = Instant::now();
        while !site.is_log_purged()? {
            super::ensure_equal("the log is purged in time", started.elapsed() < PURGE_TIMEOUT, true)?;
            sleep(POLL_INTERVAL);
        }
        site.restart(|config| config.replace(KEEP_NO_LOG, KEEP_LOG))
    }

    fn is_log_purged(&self) -> Result<bool, Box<dyn Error>> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let purged = runtime.block_on(self.dev.endpoints.metric("namingo_raft_purged_index"))?;
        Ok(!purged.is_empty() && purged.iter().all(|index| *index > 0.0))
    }

    /// Kills the node and starts it. Also returns the time from that start until it is ready.
    pub fn crash(self) -> Result<(Site, Duration), Box<dyn Error>> {
        let folder = self.dev.data_dir.clone();
        let Endpoints { port_offset, nodes, .. } = self.dev.endpoints;
        self.dev.kill()?;

        let started = Instant::now();
        let site = Site::start(folder, nodes, port_offset, self.population)?;
        Ok((site, started.elapsed()))
    }

    pub fn stop(self) -> BenchResult {
        let backups = self.dev.data_dir.join("backups");
        self.dev.stop()?;
        if backups.exists() {
            fs::remove_dir_all(backups)?;
        }
        Ok(())
    }

    pub fn begin_step(&mut self) -> BenchResult {
        self.cli_memory = 0;
        self.pages.clear();
        if self.files.exists() {
            fs::remove_dir_all(&self.files)?;
        }
        Ok(fs::create_dir(&self.files)?)
    }

    pub fn node_memory(&self) -> u64 {
        self.dev.processes().peak_memory()
    }

    pub fn session(&self, registrar: &str) -> Result<Session, Box<dyn Error>> {
        let mut session = Session::try_open(self.dev.endpoints.node(1, EPP)?)?;
        let response = session.try_login(registrar, &format!("{registrar}-secret"))?;
        super::ensure_equal(&format!("the login of {registrar}"), response.code, 1000)?;
        Ok(session)
    }

    fn admin_command(&self, line: &str) -> Result<Command, Box<dyn Error>> {
        let mut command = Command::new(child_process::sibling_binary("namingo-admin")?.canonicalize()?);
        command.current_dir(&self.files).arg("--data-dir").arg(self.dev.data_dir.canonicalize()?);
        command.args(line.split(' '));
        Ok(command)
    }

    /// Starts `namingo-admin`, and doesn't wait for it.
    pub fn spawn_admin(&self, line: &str) -> Result<ChildProcess, Box<dyn Error>> {
        ChildProcess::start(&mut self.admin_command(line)?, &self.files.join("background"))
    }

    /// Runs `namingo-admin` in the folder of the step. Returns whether it succeeded, and its output.
    pub fn try_admin(&mut self, line: &str) -> Result<(bool, BufReader<File>), Box<dyn Error>> {
        let output = self.files.join("output");
        let mut child =
            self.admin_command(line)?.stdin(Stdio::null()).stdout(File::create(&output)?).spawn()?;
        loop {
            self.cli_memory = self.cli_memory.max(Processes::of([child.id()]).peak_memory());
            if let Some(status) = child.try_wait()? {
                return Ok((status.success(), BufReader::new(File::open(output)?)));
            }
            sleep(POLL_INTERVAL);
        }
    }

    /// The command has printed the cause of a failure already.
    pub fn admin(&mut self, line: &str) -> Result<BufReader<File>, Box<dyn Error>> {
        match self.try_admin(line)? {
            (true, output) => Ok(output),
            (false, _) => Err(format!("`namingo-admin {line}` failed").into()),
        }
    }

    pub fn json(&mut self, line: &str) -> Result<Value, Box<dyn Error>> {
        Ok(serde_json::from_reader(self.admin(&format!("{line} --json"))?)?)
    }

    pub fn count_lines(&mut self, line: &str, is_counted: fn(&str) -> bool) -> Result<u64, Box<dyn Error>> {
        let mut count = 0;
        for line in self.admin(line)?.lines() {
            count += u64::from(is_counted(&line?));
        }
        Ok(count)
    }
}
