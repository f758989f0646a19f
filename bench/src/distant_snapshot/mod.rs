//! Measures a snapshot to an edge on another continent, without writes, and what a broken connection costs.
//!
//! The connection is the kernel's own TCP over delayed packets, so its slow start and its buffers count. A send buffer
//! of 4 MiB, Linux's default limit, carries at most 28 MB a second over 150 ms.

mod cluster;
mod simulated_wan;

use crate::{
    clients::epp::{Accounts, Epp, EppWorkload},
    http_client,
    load_subcommands::BenchResult,
    name_generator::label,
    report::grouped,
    seed_domains,
};
use cluster::{Cluster, NodePlacement};
use serde::Serialize;
use simulated_wan::SimulatedWan;
use std::{
    error::Error,
    io,
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};

const NEAR: usize = 0;
const FAR: usize = 1;
const PLACEMENTS: [NodePlacement; 3] = [
    NodePlacement { region: NEAR, role: "voter" },
    NodePlacement { region: FAR, role: "edge" },
    NodePlacement { region: FAR, role: "edge" },
];
const LEADER: usize = 0;
const EDGE: usize = 1;
const CUT_EDGE: usize = 2;

/// Longer than a node waits for TCP's acknowledgements, so the connection breaks.
const OUTAGE: Duration = Duration::from_secs(8);
const STEP_TIMEOUT: Duration = Duration::from_secs(1800);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Number of names, each with its own contact and name server
    #[arg(long, default_value_t = 150_000, value_parser = clap::value_parser!(u64).range(1000..=1 << 32))]
    names: u64,
    /// Round trip between the leader and the edge, in milliseconds
    #[arg(long, default_value_t = 150, value_parser = clap::value_parser!(u64).range(0..=400))]
    round_trip_ms: u64,
    /// Also send a second snapshot, and break its connection at 80 %
    #[arg(long)]
    cut: bool,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

/// Bytes are those of the IP packets that reached the edge's region.
#[derive(Debug, Serialize)]
struct Report {
    names: u64,
    round_trip_ms: u64,
    /// From the snapshot's announcement until the leader knows that it is installed.
    took_s: f64,
    bytes: u64,
    bytes_after_cut: Option<u64>,
}

impl Settings {
    /// Seeds a voter while its edges are down, and then starts them one after the other.
    ///
    /// # Errors
    /// This user may not make network namespaces, or a node fails.
    pub fn run(self) -> BenchResult {
        let wan = SimulatedWan::open(2, Duration::from_millis(self.round_trip_ms))?;
        let mut cluster = Cluster::bootstrap(&wan, &PLACEMENTS)?;
        cluster.stop(EDGE);
        cluster.stop(CUT_EDGE);
        self.seed(&wan, &mut cluster)?;

        let before = begin_transfer(&wan, &mut cluster, EDGE)?;
        let began = Instant::now();
        wait_installed(&mut cluster, 1)?;
        let took_s = began.elapsed().as_secs_f64();
        let bytes = wan.received_bytes(FAR) - before;
        cluster.stop(EDGE);

        let bytes_after_cut = self.cut.then(|| cut_transfer(&wan, &mut cluster, bytes)).transpose()?;
        drop(cluster);
        Report { names: self.names, round_trip_ms: self.round_trip_ms, took_s, bytes, bytes_after_cut }
            .print(self.json)
    }

    /// Registers the names, and waits until the log no longer has what the edges lack.
    fn seed(&self, wan: &SimulatedWan, cluster: &mut Cluster) -> BenchResult {
        let accounts = Accounts { registrars: 1 }.list();
        let epp = Arc::new(Epp::new(vec![cluster.epp(wan, LEADER)], accounts, true, &EppWorkload::Create)?);
        let names = self.names;
        let seeding = wan.client(NEAR, move || async move {
            let created = seed_domains::create(epp, (0..names).map(label).collect(), true).await;
            created.map_err(|error| io::Error::other(error.to_string()))
        });
        seeding.result()?;

        // A stop flushes the state. So the snapshot has all names, and the log can be purged.
        cluster.stop(LEADER);
        cluster.start(wan, LEADER)?;
        let at = cluster.metrics(wan, LEADER);
        wait_until(cluster, "the purge of the log", |_| {
            let asked = wan.client(NEAR, move || async move { http_client::get(at, "/metrics").await });
            let (_, metrics) = asked.result().unwrap_or_default();
            let purged = metrics.lines().find_map(|line| line.strip_prefix("namingo_raft_purged_index "));
            purged.and_then(|index| index.parse::<u64>().ok()).is_some_and(|index| index >= names)
        })
    }
}

/// Starts an edge and waits for its snapshot to begin. Returns the bytes that its region had received until then.
fn begin_transfer(wan: &SimulatedWan, cluster: &mut Cluster, edge: usize) -> Result<u64, Box<dyn Error>> {
    cluster.start(wan, edge)?;
    wait_until(cluster, "a snapshot", |cluster| cluster.log(edge).contains("receiving a snapshot"))?;
    Ok(wan.received_bytes(FAR))
}

/// Cuts a transfer after 80 % of the bytes of a `whole` one. Returns the bytes that it needed afterwards.
fn cut_transfer(wan: &SimulatedWan, cluster: &mut Cluster, whole: u64) -> Result<u64, Box<dyn Error>> {
    let before = begin_transfer(wan, cluster, CUT_EDGE)?;
    wait_until(cluster, "80 % of the snapshot", |_| wan.received_bytes(FAR) - before >= whole * 4 / 5)?;
    wan.lose(FAR, true);
    sleep(OUTAGE);

    let at_cut = wan.received_bytes(FAR);
    wan.lose(FAR, false);
    wait_installed(cluster, 2)?;
    Ok(wan.received_bytes(FAR) - at_cut)
}

fn wait_installed(cluster: &mut Cluster, count: usize) -> BenchResult {
    wait_until(cluster, "the end of the snapshot", |cluster| {
        cluster.log(LEADER).matches("the peer has installed the snapshot").count() >= count
    })
}

fn wait_until(cluster: &mut Cluster, what: &str, is_done: impl Fn(&Cluster) -> bool) -> BenchResult {
    let until = Instant::now() + STEP_TIMEOUT;
    while !is_done(cluster) {
        cluster.ensure_running()?;
        if Instant::now() > until {
            return Err(format!("waited in vain for {what}").into());
        }
        sleep(POLL_INTERVAL);
    }
    Ok(())
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }

        println!("A snapshot of {} names over {} ms of round trip", grouped(self.names), self.round_trip_ms);
        println!("  took                 {:.1} s", self.took_s);
        println!("  names a second       {:.0}", self.names as f64 / self.took_s);
        println!("  bytes sent           {}", grouped(self.bytes));
        if let Some(bytes) = self.bytes_after_cut {
            println!("  after a cut at 80 %  {:.0} % of them", bytes as f64 * 100.0 / self.bytes as f64);
        }
        Ok(())
    }
}
