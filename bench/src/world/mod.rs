//! Measures a cluster across the world: three voters 100 ms apart, a standby at 300 ms, and edges at 150, 300 and
//! 600 ms. Each node has a network namespace, and single packets are delayed. Clients are beside their node.

pub mod budget;
mod catch_up;
mod creates;
mod edges;
pub mod network;
mod reads;

pub use edges::watch;

use crate::{child_process::sibling_binary, load_subcommands::BenchResult};
use serde::Serialize;
use std::error::Error;
use tests::wan::{Link, SimulatedWan, WanCluster};
use tokio::runtime;

pub const LEADER: u64 = 1;
const STANDBY: u64 = 4;
const VOTER: (&str, Link) = ("voter", Link::away(100));
const WORLD: [(&str, Link); 7] = [
    VOTER,
    VOTER,
    VOTER,
    ("standby", Link::away(300)),
    ("edge", Link::away(150)),
    ("edge", Link::away(300)),
    ("edge", Link::away(600)),
];

type Rows = Result<Vec<Row>, Box<dyn Error>>;

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// What to measure
    #[arg(value_enum, default_values = ["creates", "reads", "lag", "edges", "snapshot", "catch-up"])]
    parts: Vec<Part>,
    /// Seconds of each load
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=600))]
    seconds: u32,
    /// Size of the log that a node catches up with
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u16).range(1..=100))]
    backlog_mib: u16,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Part {
    /// The time of a create, against a put of etcd on the same links
    Creates,
    /// The time of an info, against a linearizable read of etcd
    Reads,
    /// How long after its acknowledgement an edge has a name
    Lag,
    /// What twenty edges cost the leader
    Edges,
    /// The time of a create while a slow edge gets a snapshot
    Snapshot,
    /// A backlog over thin links, against a plain TCP copy
    CatchUp,
}

/// A figure, and the one of the same run that it is compared with.
#[derive(Debug, Serialize)]
struct Row {
    what: String,
    value: f64,
    against: &'static str,
    reference: f64,
}

impl Row {
    fn print(&self) {
        let Row { what, value, against, reference } = self;
        println!("{what:<58} {value:>8.1}  {:>5.2} of {against} ({reference:.1})", value / reference);
    }
}

impl Settings {
    /// # Errors
    /// This user may not make network namespaces, etcd is missing, or a command fails.
    pub fn run(self) -> BenchResult {
        let mut all = Vec::new();
        for part in &self.parts {
            eprintln!(
                "bench: measuring {part:?}, with the congestion control {}",
                SimulatedWan::congestion_control()
            );
            let rows = match part {
                Part::Creates => creates::against_etcd(self.seconds),
                Part::Reads => reads::against_etcd(self.seconds),
                Part::Lag => edges::lag(self.seconds),
                Part::Edges => edges::cost(self.seconds),
                Part::Snapshot => creates::during_snapshot(self.seconds),
                Part::CatchUp => catch_up::against_tcp(self.backlog_mib.into()),
            }?;
            if !self.json {
                rows.iter().for_each(Row::print);
            }
            all.extend(rows);
        }

        if self.json {
            println!("{}", serde_json::to_string_pretty(&all)?);
        }
        Ok(())
    }
}

/// Starts a cluster with these roles and links.
///
/// # Errors
/// The programs are not built, or this user may not make network namespaces.
pub fn start(nodes: &[(&str, Link)]) -> Result<WanCluster, Box<dyn Error>> {
    sibling_binary("namingo-admin")?;
    let programs = std::path::absolute(sibling_binary("namingo-node")?)?.with_file_name("");
    let wan = SimulatedWan::open(nodes.len() as u64)?;
    (1..).zip(nodes).for_each(|(machine, (_, link))| wan.set_link(machine, *link));
    Ok(WanCluster::bootstrap(wan, &programs, &Vec::from_iter(nodes.iter().map(|(role, _)| *role))))
}

/// Runs a client on a machine.
///
/// # Errors
/// Those of the client.
pub fn block_on<T: Send>(
    wan: &SimulatedWan,
    machine: u64,
    client: impl AsyncFnOnce() -> Result<T, Box<dyn Error>> + Send,
) -> Result<T, Box<dyn Error>> {
    let run = || runtime::Builder::new_current_thread().enable_all().build()?.block_on(client());
    Ok(wan.inside(machine, || run().map_err(|error| error.to_string()))?)
}
