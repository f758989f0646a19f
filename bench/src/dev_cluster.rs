//! Starts a registry with `namingo-node dev`, for the commands that need one.

use crate::{
    child_process::{self, ChildProcess},
    endpoints::{Endpoints, METRICS, TargetNodes},
    process_stats::{Processes, listener},
};
use rustix::process::Signal;
use std::{
    error::Error,
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tokio::time::sleep;

/// How long it may take to be ready.
const READY_TIMEOUT: Duration = Duration::from_secs(300);
const SCRUB_TIMEOUT: Duration = Duration::from_hours(1);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Where the data and ports of such a registry are.
#[derive(Clone, Debug, clap::Args)]
pub struct DevClusterArgs {
    /// Directory for the registry's data; it is kept, so that it has to be seeded only once [default: a temporary one]
    #[arg(long)]
    pub data_dir: Option<PathBuf>,
    /// Added to every port
    #[arg(long, default_value_t = 20_000)]
    pub port_offset: u16,
}

impl DevClusterArgs {
    /// The directory for the data. If it is temporary, also the handle that removes it.
    ///
    /// # Errors
    /// A temporary directory can't be created.
    pub fn folder(&self) -> Result<(PathBuf, Option<TempDir>), Box<dyn Error>> {
        if let Some(dir) = &self.data_dir {
            std::fs::create_dir_all(dir.parent().unwrap_or(dir))?;
            return Ok((dir.clone(), None));
        }
        let temporary = tempfile::Builder::new().prefix("namingo-bench").tempdir()?;
        Ok((temporary.path().join("dev"), Some(temporary)))
    }
}

/// A running registry.
pub struct DevCluster {
    program: ChildProcess,
    pub endpoints: Endpoints,
    pub data_dir: PathBuf,
}

impl DevCluster {
    /// Starts a registry with this many voters and waits until all are ready.
    ///
    /// # Errors
    /// They don't become ready.
    pub async fn start(data_dir: &Path, nodes: u16, port_offset: u16) -> Result<DevCluster, Box<dyn Error>> {
        DevCluster::start_with(data_dir, nodes, port_offset, None).await
    }

    /// The same, with another option of `dev`.
    ///
    /// # Errors
    /// They don't become ready.
    pub async fn start_with(
        data_dir: &Path,
        nodes: u16,
        port_offset: u16,
        option: Option<String>,
    ) -> Result<DevCluster, Box<dyn Error>> {
        let mut command = Command::new(child_process::sibling_binary("namingo-node")?);
        command
            .args([
                "dev",
                "--minimal",
                "--nodes",
                &nodes.to_string(),
                "--port-offset",
                &port_offset.to_string(),
            ])
            .arg("--data-dir")
            .arg(data_dir);
        command.args(option);

        let started = Instant::now();
        let mut program = ChildProcess::start(&mut command, &data_dir.with_extension("log"))?;
        let endpoints = Endpoints::new(port_offset, nodes, TargetNodes::All);
        while !endpoints.is_ready().await {
            program.ensure_running()?;
            if started.elapsed() > READY_TIMEOUT {
                return Err(format!("the registry in {} is not ready", data_dir.display()).into());
            }
            sleep(POLL_INTERVAL).await;
        }

        Ok(DevCluster { program, endpoints, data_dir: data_dir.to_owned() })
    }

    /// Waits for the scrub that follows each start.
    ///
    /// # Errors
    /// A node doesn't answer, or doesn't finish.
    pub async fn wait_scrubbed(&self) -> Result<(), Box<dyn Error>> {
        let started = Instant::now();
        while self.endpoints.metric("namingo_state_scrub_completed_timestamp_seconds").await?.contains(&0.0) {
            if started.elapsed() > SCRUB_TIMEOUT {
                return Err("a node has not scrubbed its state file".into());
            }
            sleep(Duration::from_millis(100)).await;
        }
        Ok(())
    }

    /// The nodes' processes.
    pub fn processes(&self) -> Processes {
        Processes::family(self.program.id())
    }

    /// The same registry, with the load on other nodes.
    pub fn at(&self, at: TargetNodes) -> Endpoints {
        let mut endpoints = self.endpoints.clone();
        endpoints.at = at;
        endpoints
    }

    /// Ends its first node as `kill -9` does, and stops the rest.
    ///
    /// # Errors
    /// The node doesn't run.
    pub fn kill(self) -> Result<(), Box<dyn Error>> {
        let port = self.endpoints.node(1, METRICS)?.port();
        child_process::signal(listener(port).ok_or("the node doesn't run")?, Signal::KILL);
        Ok(())
    }

    /// Stops it as an operator would.
    ///
    /// # Errors
    /// It doesn't stop in time.
    pub fn stop(self) -> Result<(), Box<dyn Error>> {
        self.program.stop()
    }
}
