//! A cluster whose nodes are in several regions.

use super::simulated_wan::SimulatedWan;
use crate::{
    child_process::{self, ChildProcess},
    create_registrars::admin,
    http_client,
};
use std::{
    collections::BTreeMap,
    error::Error,
    fmt::Write,
    fs,
    net::{Ipv4Addr, SocketAddr},
    path::PathBuf,
    process::Command,
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// How long the nodes may take to be ready.
const READY_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

const EPP: u16 = 7700;
const DAS: u16 = 7044;
const METRICS: u16 = 7090;

/// Where a node is, and its role.
#[derive(Clone, Copy, Debug)]
pub struct NodePlacement {
    pub region: usize,
    pub role: &'static str,
}

pub struct Cluster {
    placements: &'static [NodePlacement],
    /// Those that run.
    nodes: BTreeMap<usize, ChildProcess>,
    config: PathBuf,
    data_dir: PathBuf,
    _dir: TempDir,
}

impl Cluster {
    /// Bootstraps a cluster as an operator would, with a TLD and a registrar. Its log keeps nothing that is flushed.
    ///
    /// # Errors
    /// A program fails, or the nodes don't become ready.
    pub fn bootstrap(
        wan: &SimulatedWan,
        placements: &'static [NodePlacement],
    ) -> Result<Cluster, Box<dyn Error>> {
        let dir = tempfile::Builder::new().prefix("namingo-regions").tempdir()?;
        let config = dir.path().join("cluster.toml");
        fs::write(&config, file(wan, placements)?)?;
        let made = Command::new(child_process::sibling_binary("namingo-admin")?)
            .args(["cluster", "init", "--config"])
            .arg(&config)
            .output()?;
        if !made.status.success() {
            return Err(String::from_utf8_lossy(&made.stderr).into());
        }

        let data_dir = dir.path().join("data");
        let mut cluster = Cluster { placements, nodes: BTreeMap::new(), config, data_dir, _dir: dir };
        for node in 0..placements.len() {
            cluster.start(wan, node)?;
        }
        cluster.wait_ready(wan)?;

        admin(&cluster.data_dir, &["tld", "create", "test"], "")?;
        let create = ["registrar", "create", "alpha", "--name", "Alpha", "--password-stdin"];
        admin(&cluster.data_dir, &[&create[..], &["--max-sessions", "200"]].concat(), "alpha-secret")?;
        Ok(cluster)
    }

    /// Starts a node, with an empty log of its output.
    ///
    /// # Errors
    /// The program can't be started.
    pub fn start(&mut self, wan: &SimulatedWan, node: usize) -> Result<(), Box<dyn Error>> {
        let program = child_process::sibling_binary("namingo-node")?;
        let mut command = wan.command(self.placements[node].region, &program);
        command.args(["run", "--id", &(node + 1).to_string(), "--config"]).arg(&self.config);
        let process = ChildProcess::start(&mut command, &self.log_path(node))?;
        self.nodes.insert(node, process);
        Ok(())
    }

    /// Stops a node, and waits until it has ended.
    pub fn stop(&mut self, node: usize) {
        self.nodes.remove(&node);
    }

    /// # Errors
    /// A node has ended by itself.
    pub fn ensure_running(&mut self) -> Result<(), Box<dyn Error>> {
        self.nodes.values_mut().try_for_each(ChildProcess::ensure_running)
    }

    /// A node's output since its last start.
    pub fn log(&self, node: usize) -> String {
        fs::read_to_string(self.log_path(node)).unwrap_or_default()
    }

    fn log_path(&self, node: usize) -> PathBuf {
        self.data_dir.join(format!("node-{}.log", node + 1))
    }

    /// The address of a node's EPP service. Nodes are numbered from 0.
    pub fn epp(&self, wan: &SimulatedWan, node: usize) -> SocketAddr {
        at(wan.address(self.placements[node].region), EPP, node)
    }

    pub fn metrics(&self, wan: &SimulatedWan, node: usize) -> SocketAddr {
        at(wan.address(self.placements[node].region), METRICS, node)
    }

    /// Waits until all nodes are ready.
    ///
    /// # Errors
    /// One ended, or it takes too long.
    fn wait_ready(&mut self, wan: &SimulatedWan) -> Result<(), Box<dyn Error>> {
        let until = Instant::now() + READY_TIMEOUT;
        for node in 0..self.placements.len() {
            loop {
                self.ensure_running()?;
                let region = self.placements[node].region;
                let address = self.metrics(wan, node);
                let asked =
                    wan.client(region, move || async move { http_client::get(address, "/readyz").await });
                if asked.result().is_ok_and(|(status, _)| status == 200) {
                    break;
                }
                if Instant::now() > until {
                    return Err(format!("node {} is not ready", node + 1).into());
                }
                sleep(POLL_INTERVAL);
            }
        }
        Ok(())
    }
}

fn at(region: Ipv4Addr, port: u16, node: usize) -> SocketAddr {
    SocketAddr::from((region, port + u16::try_from(node).unwrap_or_default() * 100))
}

fn file(wan: &SimulatedWan, placements: &[NodePlacement]) -> Result<String, std::fmt::Error> {
    let mut text = String::from(
        "[cluster]\nname = \"regions\"\ndata_dir = \"data\"\nprofile = \"continent\"\nstate_cache_mib = 64\n\
         das_memory_mib = 64\nlog_keep_mib = 0\n[repository]\nname = \"main\"\nroid_suffix = \"BENCH\"\n\
         [limits.das]\nqueries_per_minute = 0\nqueries_per_minute_of_network = 0\n",
    );
    for (node, endpoints) in placements.iter().enumerate() {
        let address = |port| at(wan.address(endpoints.region), port, node);
        writeln!(text, "[node.{}]\nrole = \"{}\"", node + 1, endpoints.role)?;
        for (service, port) in [("raft", 7001), ("admin", 7091), ("metrics", METRICS), ("das", DAS)] {
            writeln!(text, "{service} = \"{}\"", address(port))?;
        }
        if endpoints.role != "edge" {
            writeln!(text, "epp = \"{}\"", address(EPP))?;
        }
    }
    Ok(text)
}
