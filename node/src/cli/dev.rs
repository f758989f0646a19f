//! `dev`: its arguments, and the options that they imply.

use crate::{
    dev::{self, DevOptions, Shape},
    fatal_error::NodeResult,
};
use clap::Args;
use config::environment;
use registry::Timestamp;
use std::path::PathBuf;

#[derive(Args)]
pub struct DevArgs {
    /// Start three voters in Europe and two edges on other continents, with simulated distances.
    ///
    /// The voters are in Frankfurt, Amsterdam and London, the edges in São Paulo and Sydney.
    ///
    /// Only the messages between nodes are delayed, so each node answers you as if you were in its city.
    #[arg(long, conflicts_with_all = ["nodes", "edges", "partitions"])]
    world: bool,
    /// Number of voters, each in its own process: 1, 3 or 5 [default: 1]
    #[arg(long, value_name = "N", value_parser = parse_voter_count)]
    nodes: Option<u64>,
    /// Number of edges. They serve WHOIS, RDAP and DAS, and have only public data [default: 0]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(0..=5))]
    edges: Option<u64>,
    /// Number of clusters, each with its own TLDs: 1 to 3. It implies an edge, which answers for all [default: 1]
    ///
    /// The second has the TLDs test2 and example2, its data in DIR/partition-2, and all ports plus 3.
    ///
    /// The first edge shows its partitions on port 7399, at /partitions.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=3))]
    partitions: Option<u16>,
    /// Directory for the data [env: NAMINGO_DATA_DIR] [default: data/dev]
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Number to add to every port
    #[arg(long, value_name = "N", default_value_t = 0)]
    port_offset: u16,
    /// Stop the clock of a new registry at this time. `namingo-admin clock advance 45d` moves it.
    ///
    /// So you can watch a domain expire. The registry keeps this clock permanently.
    #[arg(long, value_name = "INSTANT", value_parser = parse_instant)]
    clock: Option<Timestamp>,
    /// Start a new registry with two domains instead of a year of history, and show its whole log. --clock implies it.
    #[arg(long)]
    minimal: bool,
    /// Sign the zones with Knot, if it is installed. The signer gets port 7054, and the validator 7055.
    #[arg(long, conflicts_with_all = ["minimal", "clock"])]
    signed: bool,
    /// Start a sandbox for registrars, with prices and without a history.
    ///
    /// Domains age on demand, and a counterparty answers transfers. The registry stays a sandbox permanently.
    #[arg(long, conflicts_with = "signed")]
    sandbox: bool,
    /// End the history of a new registry with a stolen password, to try freeze and undo on.
    #[arg(long, conflicts_with_all = ["minimal", "clock", "sandbox"])]
    incident: bool,
}

impl DevArgs {
    pub fn run(&self) -> NodeResult {
        dev::run(&DevOptions {
            shape: self.shape(),
            data_dir: self.data_dir(),
            port_offset: self.port_offset,
            clock: self.clock,
            is_minimal: self.is_minimal(),
            is_signed: self.signed,
            is_sandbox: self.sandbox,
            has_incident: self.incident,
        })
    }

    /// Whether a new registry starts without a history.
    pub fn is_minimal(&self) -> bool {
        self.minimal || self.sandbox || self.clock.is_some()
    }

    fn shape(&self) -> Shape {
        if self.world {
            return Shape::WORLD;
        }
        if self.nodes.is_none() && self.edges.is_none() && self.partitions.is_none() {
            return Shape::in_dir(&self.data_dir()).unwrap_or(Shape::ONE_NODE);
        }

        let partitions = self.partitions.unwrap_or(1);
        // Only an edge can answer for several clusters.
        let edges = self.edges.unwrap_or(0).max(u64::from(partitions > 1));
        Shape { voters: self.nodes.unwrap_or(1), edges, partitions, is_world: false }
    }

    fn data_dir(&self) -> PathBuf {
        if let Some(dir) = &self.data_dir {
            return dir.clone();
        }
        environment::path(environment::DATA_DIR).unwrap_or_else(|| PathBuf::from("data/dev"))
    }
}

fn parse_voter_count(text: &str) -> Result<u64, &'static str> {
    match text.parse() {
        Ok(n @ (1 | 3 | 5)) => Ok(n),
        _ => Err("a cluster has 1, 3 or 5 voters: an even number survives no more failures"),
    }
}

fn parse_instant(text: &str) -> Result<Timestamp, &'static str> {
    match operations::values::parse_time(text) {
        Some(instant) if instant > Timestamp(0) => Ok(instant),
        _ => Err("write an instant after 1970 as 2027-03-01T12:00:00Z, or a date"),
    }
}
