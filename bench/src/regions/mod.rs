//! Measures a cluster whose nodes and clients are on several continents: what a registrar's commands cost from each
//! region, how far edges are behind, and what the loss of a region does.

mod clients;
mod cluster;
pub mod distant_snapshot;
mod simulated_wan;

use crate::{clients::epp, latency_percentiles::Percentiles, load_subcommands::BenchResult};
use clients::{Queries, Watch};
use cluster::{Cluster, NodePlacement};
use serde::Serialize;
use simulated_wan::SimulatedWan;
use std::{error::Error, thread::sleep, time::Duration};

/// Three regions of one continent, and one on each of two others.
const REGIONS: [&str; 5] = ["A1", "A2", "A3", "B", "C"];
const B: usize = 3;
const C: usize = 4;
/// The round trips between the continents.
const A_TO_B: Duration = Duration::from_millis(90);
const TO_C: Duration = Duration::from_millis(150);

const TLD: &str = "example";

const PLACEMENTS: [NodePlacement; 7] = [
    NodePlacement { region: 0, role: "voter" },
    NodePlacement { region: 1, role: "voter" },
    NodePlacement { region: 2, role: "voter" },
    NodePlacement { region: B, role: "edge" },
    NodePlacement { region: C, role: "edge" },
    NodePlacement { region: C, role: "standby" },
    NodePlacement { region: C, role: "standby" },
];
const EDGES: [usize; 2] = [3, 4];
const STANDBY: usize = 5;
const STANDBY_WITH_LOCAL_CHECKS: usize = 6;

/// How long a region is lost. Writes must go on well before that.
const LOSS: Duration = Duration::from_secs(12);
/// How long everything runs before a loss.
const BEFORE: Duration = Duration::from_secs(1);

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Round trip between the voters, in milliseconds
    #[arg(long, default_value_t = 40, value_parser = clap::value_parser!(u64).range(0..=200))]
    voters_ms: u64,
    /// The `profile` in cluster.toml
    #[arg(long, default_value = "continent")]
    profile: String,
    /// Commands of each kind from each region
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    commands: u32,
    /// How often each region is lost
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(0..=1000))]
    rounds: u32,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

/// One registrar's commands, one after the other.
#[derive(Debug, Serialize)]
struct FromRegion {
    from: &'static str,
    node: &'static str,
    create: Percentiles,
    check: Percentiles,
}

/// What happened while a region was lost, one value for each round.
#[derive(Debug, Default, Serialize)]
struct RegionLoss {
    what: &'static str,
    /// The longest time without an acknowledged create, elsewhere on the continent of the voters.
    without_writes_ms: Vec<u64>,
    /// Until another node led; empty if the leader was elsewhere.
    without_leader_ms: Vec<u64>,
    /// Queries at the edge in C, and how many of them got no response within a second.
    queries: u64,
    unanswered: u64,
}

#[derive(Debug, Serialize)]
struct Report {
    voters_ms: u64,
    commands: Vec<FromRegion>,
    /// From a create's response beside the leader until an edge knows the name.
    behind: Vec<(&'static str, Percentiles)>,
    lost: Vec<RegionLoss>,
}

impl Settings {
    /// Makes the regions, bootstraps the cluster and measures.
    ///
    /// # Errors
    /// This user may not make network namespaces, or a node fails.
    pub fn run(self) -> BenchResult {
        let voters = Duration::from_millis(self.voters_ms);
        let apart = |from: usize, to: usize| match (from.min(to), from.max(to)) {
            (from, to) if from == to => Duration::ZERO,
            (_, C) => TO_C,
            (_, B) => A_TO_B,
            _ => voters,
        };
        let wan = SimulatedWan::open(REGIONS.len(), apart)?;
        let mut cluster = Cluster::bootstrap(&wan, &PLACEMENTS, &self.profile, "")?;
        cluster.transfer_leader(0)?;

        let mut report = Report {
            voters_ms: self.voters_ms,
            commands: self.commands(&wan, &cluster)?,
            behind: Vec::new(),
            lost: Vec::new(),
        };

        for edge in EDGES {
            let behind = clients::measure_edge_lag(
                &wan,
                0,
                cluster.epp(&wan, 0),
                PLACEMENTS[edge].region,
                cluster.das(&wan, edge),
                self.commands,
            )?;
            report.behind.push((REGIONS[PLACEMENTS[edge].region], behind));
        }

        for (region, what) in
            [(0, "the leader's region"), (2, "another voter's region"), (C, "C, with an edge")]
        {
            let mut lost = RegionLoss { what, ..RegionLoss::default() };
            for _ in 0..self.rounds {
                self.lose(region, &wan, &mut cluster, &mut lost)?;
            }
            report.lost.push(lost);
        }

        drop(cluster);
        report.print(self.json)
    }

    /// Measures commands from each region at the nearest node, and from C at a standby there.
    fn commands(&self, wan: &SimulatedWan, cluster: &Cluster) -> Result<Vec<FromRegion>, Box<dyn Error>> {
        let pairs = [
            (0, 0, "the leader, there"),
            (1, 1, "a voter there"),
            (B, 0, "the leader"),
            (C, 0, "the leader"),
            (C, STANDBY, "a standby there"),
            (C, STANDBY_WITH_LOCAL_CHECKS, "one with local checks"),
        ];
        let measure = |(region, node, name): (usize, usize, &'static str)| {
            let at = cluster.epp(wan, node);
            let create = clients::times(wan, region, at, &epp::EppWorkload::Create, self.commands)?;
            let population = crate::name_generator::Population { names: 1000, zipf: None, free: 0.0 };
            let check = clients::times(wan, region, at, &epp::EppWorkload::Check(population), self.commands)?;
            Ok(FromRegion { from: REGIONS[region], node: name, create, check })
        };
        pairs.into_iter().map(measure).collect()
    }

    /// Loses a region for a while. Another voter's registrar writes meanwhile, and somebody in C asks the edge there.
    fn lose(
        &self,
        region: usize,
        wan: &SimulatedWan,
        cluster: &mut Cluster,
        lost: &mut RegionLoss,
    ) -> BenchResult {
        cluster.transfer_leader(0)?;
        let writer = clients::write_for(wan, 1, cluster.epp(wan, 1), BEFORE + LOSS);
        let asker: Watch<Queries> = clients::query_for(wan, C, cluster.das(wan, EDGES[1]), BEFORE + LOSS);
        sleep(BEFORE);
        wan.lose(region, true);
        if region == 0 {
            let others = [1, 2].map(|node| cluster.metrics(wan, node));
            let led = clients::time_to_leader(wan, 1, others, LOSS).result()?;
            lost.without_leader_ms.push(led.as_millis() as u64);
        }
        lost.without_writes_ms.push(writer.result()?.as_millis() as u64);
        let Queries { sent, unanswered } = asker.result()?;
        lost.queries += sent;
        lost.unanswered += unanswered;
        wan.lose(region, false);
        cluster.wait_ready(wan)
    }
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }

        println!("Voters in A1, A2 and A3, {} ms apart; B is 90 ms away, C 150 ms", self.voters_ms);
        for FromRegion { from, node, create, check } in &self.commands {
            println!(
                "  from {from:<2} at {node:<21} create p50 {:.0} ms, p99 {:.0} ms; check p50 {:.1} ms, p99 {:.1} ms",
                create.p50_ms, create.p99_ms, check.p50_ms, check.p99_ms
            );
        }

        println!("From a create's answer beside the leader until an edge knows the name");
        for (region, behind) in &self.behind {
            println!("  in {region:<2} p50 {:.0} ms, p99 {:.0} ms", behind.p50_ms, behind.p99_ms);
        }

        println!("A region is lost");
        for lost in &self.lost {
            println!(
                "  {}: no writes for {:?} ms, no leader for {:?} ms; {} of {} queries in C without an answer",
                lost.what, lost.without_writes_ms, lost.without_leader_ms, lost.unanswered, lost.queries
            );
        }
        Ok(())
    }
}
