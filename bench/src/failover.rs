//! Measures how long writes stop when the leader dies and when it hands over leadership, on three voters under load.

use crate::{
    clients::epp::{Accounts, Epp, EppWorkload},
    create_registrars::{self, admin},
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::EPP,
    failover_logins,
    load::{Connection, Responses, Target},
    load_subcommands::BenchResult,
};
use serde::Serialize;
use std::{
    cell::Cell,
    error::Error,
    path::Path,
    rc::Rc,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    task::{LocalSet, spawn_blocking},
    time::sleep,
};

const NODES: u16 = 3;
/// How long to run only the load before and after each event.
const PAUSE: Duration = Duration::from_millis(500);
/// Pause before a broken session is opened again.
const RECONNECT: Duration = Duration::from_millis(20);

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    accounts: Accounts,
    /// How often the leader dies, and how often it hands over leadership
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u16).range(1..=1000))]
    rounds: u16,
    /// Sessions that create names, spread over all nodes
    #[arg(long, default_value_t = 12)]
    connections: usize,
    /// Idle sessions at each node in as many further rounds, which show when a killed leader's sessions are back
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u16).range(1..=3000))]
    idle_sessions: u16,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

/// The longest time without an acknowledged create in each round, in ms.
#[derive(Debug, Default, Serialize)]
struct Report {
    killed_ms: Vec<u64>,
    handed_over_ms: Vec<u64>,
    idle_sessions: usize,
    logins: Vec<failover_logins::Round>,
}

/// When the last create was acknowledged, and the longest time between two.
struct Gap {
    last: Cell<Instant>,
    longest: Cell<Duration>,
}

impl Gap {
    fn new() -> Gap {
        Gap { last: Cell::new(Instant::now()), longest: Cell::default() }
    }

    fn acknowledged(&self) {
        let now = Instant::now();
        self.longest.set(self.longest.get().max(now - self.last.replace(now)));
    }

    /// The longest time since the last call.
    fn take_ms(&self) -> u64 {
        self.longest.take().as_millis() as u64
    }
}

impl Settings {
    /// Measures the handovers first, then the kills, and then the logins after further kills.
    ///
    /// # Errors
    /// The registry doesn't start, or a node doesn't return.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let dev = DevCluster::start(&folder, NODES, self.home.port_offset).await?;
        let accounts = create_registrars::ensure(&self.accounts, &folder)?;
        let epp =
            Arc::new(Epp::new(dev.endpoints.addresses(EPP).await?, accounts, false, &EppWorkload::Create)?);
        let gap = Rc::new(Gap::new());
        let work = LocalSet::new();
        for number in 0..self.connections {
            work.spawn_local(create(epp.clone(), number, gap.clone()));
        }
        let mut report = work.run_until(self.orchestrate(&dev, &gap)).await?;
        drop(work);

        let accounts =
            create_registrars::ensure(&Accounts { registrars: failover_logins::REGISTRARS }, &folder)?;
        report.idle_sessions = self.idle_sessions.into();
        report.logins = failover_logins::measure(&dev, accounts, report.idle_sessions, self.rounds).await?;
        dev.stop()?;
        report.print(self.json)
    }

    async fn orchestrate(&self, dev: &DevCluster, gap: &Gap) -> Result<Report, Box<dyn Error>> {
        let mut report = Report::default();
        for _ in 0..self.rounds {
            sleep(PAUSE).await;
            gap.take_ms();
            run_admin(&dev.data_dir, &["cluster", "transfer-leader"]).await?;
            sleep(PAUSE).await;
            report.handed_over_ms.push(gap.take_ms());
        }
        for round in 1..=self.rounds {
            sleep(PAUSE).await;
            gap.take_ms();
            kill_leader(dev).await?;
            let gap_ms = gap.take_ms();
            eprintln!("kill {round} of {}: {gap_ms} ms", self.rounds);
            report.killed_ms.push(gap_ms);
        }
        Ok(report)
    }
}

/// Returns when the killed node runs again.
///
/// # Errors
/// The drill fails.
pub async fn kill_leader(dev: &DevCluster) -> BenchResult {
    // the node that runs the drill must not lead, or it would hand over leadership first
    let watcher = if dev.endpoints.leader().await? == 1 { "2" } else { "1" };
    run_admin(&dev.data_dir, &["--node", watcher, "drill", "kill-leader", "--json"]).await
}

pub fn percentile(figures: &[u64], percent: usize) -> u64 {
    let mut sorted = figures.to_vec();
    sorted.sort_unstable();
    sorted.get(sorted.len().saturating_sub(1) * percent / 100).copied().unwrap_or(0)
}

/// Runs `namingo-admin` while the load continues.
async fn run_admin(data_dir: &Path, arguments: &[&str]) -> BenchResult {
    let data_dir = data_dir.to_owned();
    let arguments: Vec<String> = arguments.iter().map(|word| (*word).to_owned()).collect();
    let ran = spawn_blocking(move || {
        let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
        admin(&data_dir, &words, "").map(drop).map_err(|e| e.to_string())
    });
    Ok(ran.await??)
}

/// Creates names over one session. Opens it again when it breaks.
async fn create(epp: Arc<Epp>, number: usize, gap: Rc<Gap>) {
    let mut responses = Responses::default();
    loop {
        let Ok(mut line) = epp.connect(number).await else {
            sleep(RECONNECT).await;
            continue;
        };
        loop {
            responses.clear();
            if line.run_operation(&mut responses).await.is_err() {
                break;
            }
            if responses.any_good() {
                gap.acknowledged();
            }
        }
    }
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }
        println!("Longest time without an acknowledged create, three voters under load");
        for (what, gaps) in
            [("the leader is killed", &self.killed_ms), ("the leader hands over", &self.handed_over_ms)]
        {
            let at = |percent| percentile(gaps, percent);
            println!("  {what:<22}  median {} ms, p90 {} ms, longest {} ms", at(50), at(90), at(100));
        }
        failover_logins::print(&self.logins, self.idle_sessions);
        Ok(())
    }
}
