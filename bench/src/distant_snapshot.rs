//! Measures a snapshot to an edge on another continent, without writes, and what a broken connection costs.
//!
//! The connection is the kernel's own TCP over delayed packets, so its slow start and its buffers count. A send buffer
//! of 4 MiB, Linux's default limit, carries at most 28 MB a second over 150 ms.

use crate::{
    clients::epp::{Accounts, Epp, EppWorkload},
    load_subcommands::BenchResult,
    name_generator::label,
    report::grouped,
    seed_domains,
    world::{self, LEADER},
};
use serde::Serialize;
use std::{
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::wan::{EPP, Link, WanCluster};

const EDGE: u64 = 2;
const CUT_EDGE: u64 = 3;

/// Longer than a node waits for TCP's acknowledgements, so the connection breaks.
const OUTAGE: Duration = Duration::from_secs(8);
const OUTAGE_ROUND_TRIPS: u64 = 40;
const STEP_TIMEOUT: Duration = Duration::from_secs(1800);

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Number of names, each with its own contact and name server
    #[arg(long, default_value_t = 150_000, value_parser = clap::value_parser!(u64).range(1000..=1 << 32))]
    names: u64,
    /// Round trip between the leader and the edge, in milliseconds
    #[arg(long, default_value_t = 150, value_parser = clap::value_parser!(u64).range(0..=600))]
    round_trip_ms: u64,
    /// Also send a second snapshot, and break its connection at 80 %
    #[arg(long)]
    cut: bool,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

/// Bytes are those of the IP packets that were sent to the edge.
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
        let link = Link::away(self.round_trip_ms);
        let mut cluster = world::start(&[("voter", Link::NEAR), ("edge", link), ("edge", link)])?;
        cluster.timeout = STEP_TIMEOUT;
        cluster.stop(EDGE);
        cluster.stop(CUT_EDGE);
        self.seed(&cluster)?;
        cluster.purge_log(&[LEADER]);

        let before = begin_transfer(&mut cluster, EDGE);
        let began = Instant::now();
        wait_installed(&mut cluster, 1);
        let took_s = began.elapsed().as_secs_f64();
        let bytes = cluster.wan.bytes_sent_to(EDGE) - before;
        cluster.stop(EDGE);

        let bytes_after_cut = self.cut.then(|| cut_transfer(&mut cluster, link, bytes));
        drop(cluster);
        Report { names: self.names, round_trip_ms: self.round_trip_ms, took_s, bytes, bytes_after_cut }
            .print(self.json)
    }

    fn seed(&self, cluster: &WanCluster) -> BenchResult {
        let accounts = Accounts { registrars: 1 }.list();
        let epp =
            Arc::new(Epp::new(vec![cluster.wan.at(LEADER, EPP)], accounts, true, &EppWorkload::Create)?);
        cluster.admin(LEADER, &format!("tld create {} --open", epp.tld()));
        let labels = (0..self.names).map(label).collect();
        world::block_on(&cluster.wan, LEADER, async || seed_domains::create(epp, labels, true).await)
            .map(drop)
    }
}

/// Starts an edge and waits for its snapshot to begin. Returns the bytes that it was sent until then.
fn begin_transfer(cluster: &mut WanCluster, edge: u64) -> u64 {
    cluster.start(edge);
    cluster.wait_until("a snapshot begins", |cluster| cluster.log(edge).contains("receiving a snapshot"));
    cluster.wan.bytes_sent_to(edge)
}

/// Cuts a transfer after 80 % of the bytes of a `whole` one. Returns the bytes that it needed afterwards.
fn cut_transfer(cluster: &mut WanCluster, link: Link, whole: u64) -> u64 {
    let before = begin_transfer(cluster, CUT_EDGE);
    cluster
        .wait_until("80 % are sent", |cluster| cluster.wan.bytes_sent_to(CUT_EDGE) - before >= whole * 4 / 5);
    cluster.wan.set_link(CUT_EDGE, link.with_loss(1_000));
    sleep(OUTAGE.max(Duration::from_millis(OUTAGE_ROUND_TRIPS * link.round_trip_ms)));

    let at_cut = cluster.wan.bytes_sent_to(CUT_EDGE);
    cluster.wan.set_link(CUT_EDGE, link);
    wait_installed(cluster, 2);
    cluster.wan.bytes_sent_to(CUT_EDGE) - at_cut
}

fn wait_installed(cluster: &mut WanCluster, count: usize) {
    cluster.wait_until("the snapshot is installed", |cluster| {
        cluster.log(LEADER).matches("the peer has installed the snapshot").count() >= count
    });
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
