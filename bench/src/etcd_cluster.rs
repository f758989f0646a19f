//! Three members of etcd on this machine. They show what a durable, replicated write costs without checks, indexes and
//! a journal.

use crate::{child_process::ChildProcess, http_client, process_stats::Processes};
use std::{
    error::Error,
    net::{SocketAddr, TcpListener},
    path::PathBuf,
    process::Command,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tokio::time::sleep;

const MEMBERS: usize = 3;
const READY_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Size of a value in bytes: about that of a domain command in the log.
pub const VALUE_BYTES: usize = 500;

/// Running members. They stop when this is dropped.
pub struct Members {
    programs: Vec<ChildProcess>,
    /// The addresses for clients.
    pub clients: Vec<SocketAddr>,
    _dir: TempDir,
}

impl Members {
    /// Starts the members in a temporary directory (in `dir`, if set) and waits until they serve.
    ///
    /// # Errors
    /// etcd is not installed or doesn't start.
    pub async fn start(dir: Option<PathBuf>) -> Result<Members, Box<dyn Error>> {
        Members::start_at(dir, &free_addresses()?, free_addresses()?, |_| Command::new("etcd")).await
    }

    /// The same at these addresses. `etcd` returns the command for a member, counted from 0.
    ///
    /// # Errors
    /// As [`Members::start`].
    pub async fn start_at(
        dir: Option<PathBuf>,
        peers: &[SocketAddr],
        clients: Vec<SocketAddr>,
        etcd: impl Fn(usize) -> Command,
    ) -> Result<Members, Box<dyn Error>> {
        let installed = Command::new("etcd").arg("--version").output();
        installed.map_err(|e| format!("etcd can't be run ({e}): apt-get install etcd-server"))?;

        let mut builder = tempfile::Builder::new();
        builder.prefix("namingo-bench-etcd");
        let dir = dir.map_or_else(|| builder.tempdir(), |parent| builder.tempdir_in(parent))?;
        let cluster: Vec<String> =
            peers.iter().enumerate().map(|(n, peer)| format!("m{n}=http://{peer}")).collect();

        let mut programs = Vec::new();
        for (n, (peer, client)) in peers.iter().zip(&clients).enumerate() {
            let mut command = etcd(n);
            command
                .args(["--name", &format!("m{n}"), "--logger", "zap", "--log-level", "error"])
                .args(["--initial-cluster", &cluster.join(","), "--initial-cluster-state", "new"])
                .args(["--listen-peer-urls", &format!("http://{peer}")])
                .args(["--initial-advertise-peer-urls", &format!("http://{peer}")])
                .args(["--listen-client-urls", &format!("http://{client}")])
                .args(["--advertise-client-urls", &format!("http://{client}")])
                .arg("--data-dir")
                .arg(dir.path().join(format!("m{n}")));
            programs.push(ChildProcess::start(&mut command, &dir.path().join(format!("m{n}.log")))?);
        }

        let mut members = Members { programs, clients, _dir: dir };
        members.ready().await?;
        Ok(members)
    }

    async fn ready(&mut self) -> Result<(), Box<dyn Error>> {
        let started = Instant::now();
        for client in &self.clients {
            let healthy = r#""health":"true""#;
            while !http_client::get(*client, "/health").await.is_ok_and(|(_, body)| body.contains(healthy)) {
                self.programs.iter_mut().try_for_each(ChildProcess::ensure_running)?;
                if started.elapsed() > READY_TIMEOUT {
                    return Err(format!("etcd at {client} is not healthy").into());
                }
                sleep(POLL_INTERVAL).await;
            }
        }
        Ok(())
    }

    /// The member that leads, counted from 0.
    ///
    /// # Errors
    /// None does.
    pub async fn leader(&self) -> Result<usize, Box<dyn Error>> {
        for (n, client) in self.clients.iter().enumerate() {
            if http_client::get(*client, "/metrics").await?.1.contains("etcd_server_is_leader 1") {
                return Ok(n);
            }
        }
        Err("etcd has no leader".into())
    }

    /// The process id of a member, counted from 0.
    pub fn process_id(&self, member: usize) -> u32 {
        self.programs[member].id()
    }

    pub fn processes(&self) -> Processes {
        Processes::of(self.programs.iter().map(ChildProcess::id))
    }
}

/// An address with a currently unused port for each member.
fn free_addresses() -> std::io::Result<Vec<SocketAddr>> {
    let listeners = (0..MEMBERS).map(|_| TcpListener::bind("127.0.0.1:0")).collect::<Result<Vec<_>, _>>()?;
    listeners.iter().map(TcpListener::local_addr).collect()
}
