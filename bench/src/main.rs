//! Benchmarks: load generators, servers with fixed responses for comparison, and commands that run both in turns. Each
//! prints a text table, or JSON with `--json`. Compare only figures of the same run: other machines and other days give
//! different ones.

mod chart;
mod child_process;
mod clients;
mod compare;
mod create_registrars;
mod data_check;
mod dev_cluster;
mod dns_client;
mod dns_propagation;
mod endpoints;
mod etcd_cluster;
mod failover;
mod failover_logins;
mod growth;
mod http_client;
mod idn_checks;
mod latency_percentiles;
mod load;
mod load_subcommands;
mod log_fsync;
mod name_generator;
mod national;
mod noisy_neighbour;
mod panel;
mod partitioned_edge;
mod pricing_overhead;
mod process_stats;
mod reads_under_writes;
mod real_registry;
mod reference_servers;
mod regions;
mod report;
mod restart_time;
mod scrub_and_repair;
mod secondary_name_servers;
mod seed_domains;
mod snapshot_catch_up;
mod table_sizes;
mod tld_setup;
mod zone_transfer;

use clap::{Parser, Subcommand};
use load_subcommands::BenchResult;
use std::{path::PathBuf, process::ExitCode};
use tokio::{
    runtime,
    signal::unix::{SignalKind, signal},
};

/// The same allocator as the product, for comparable figures.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[derive(Parser)]
#[command(name = "bench", about = "Measures the registry and parts of it", version)]
struct Arguments {
    #[command(subcommand)]
    what: Benchmark,
    /// Directory with the namingo-node and namingo-admin to measure [default: that of this program]
    #[arg(long, global = true, value_name = "DIR")]
    programs: Option<PathBuf>,
}

#[derive(Subcommand)]
enum Benchmark {
    /// Log puts with fsync, alone and during a flush, for several log stores
    #[command(after_help = "Example:\n  bench log --base-rows 100000")]
    Log(log_fsync::Settings),
    /// EPP over many sessions
    #[command(after_help = "Example:\n  bench epp check --nodes 3 --at follower")]
    Epp(load_subcommands::EppLoad),
    /// WHOIS, with a new connection for each query
    #[command(after_help = "Example:\n  bench whois --names 100000")]
    Whois(load_subcommands::PublicLoad),
    /// RDAP over open connections
    #[command(after_help = "Example:\n  bench rdap --names 100000")]
    Rdap(load_subcommands::PublicLoad),
    /// DAS over open connections
    #[command(after_help = "Example:\n  bench das --pipeline 32")]
    Das(load_subcommands::DasLoad),
    /// Puts into three members of etcd, which it starts
    #[command(after_help = "Example:\n  bench etcd")]
    Etcd(etcd_cluster::Settings),
    /// A server with fixed responses
    #[command(after_help = "Example:\n  bench reference whois")]
    Reference(reference_servers::Settings),
    /// Registers the names that the other commands query
    #[command(after_help = "Example:\n  bench seed --names 100000 --thick")]
    Seed(seed_domains::Settings),
    /// Creates more registrars than `namingo-node dev` has
    #[command(after_help = "Example:\n  bench registrars --count 32")]
    Registrars(create_registrars::Settings),
    /// Compares the registry with a reference; starts both
    #[command(after_help = "Example:\n  bench pair whois --names 1000000 --seconds 3")]
    Pair(compare::Settings),
    /// Draws results of `bench pair --json` as an SVG chart
    #[command(after_help = "Example:\n  bench chart WHOIS=whois.json RDAP=rdap.json")]
    Chart(chart::Settings),
    /// The rate of real creates as the registry grows, its memory, and the disk space of a name
    #[command(after_help = "Example:\n  bench grow --names 3000000 --nodes 1")]
    Grow(growth::Settings),
    /// Public queries, on an idle registry and during creates
    #[command(after_help = "Example:\n  bench under-write --seconds 4")]
    UnderWrite(reads_under_writes::Settings),
    /// The effect on others when a registrar sends the most expensive commands or HTTP requests from twenty sessions
    #[command(after_help = "Example:\n  bench noisy-neighbour --names 2000 --slices 1")]
    #[command(alias = "crowd")]
    NoisyNeighbour(noisy_neighbour::Settings),
    /// How long a start takes, and how much disk space a name needs
    #[command(after_help = "Example:\n  bench start --names 1000000")]
    Start(restart_time::Settings),
    /// How long a scrub of the state file takes, and the repair of a damaged one
    #[command(after_help = "Example:\n  bench scrub --names 1000000")]
    Scrub(scrub_and_repair::Settings),
    /// The time and memory of `data check`
    #[command(after_help = "Example:\n  bench data-check --names 1000000")]
    DataCheck(data_check::Settings),
    /// A follower that returns by snapshot during creates
    #[command(after_help = "Example:\n  bench catch-up --names 1000000 --seconds 240")]
    CatchUp(snapshot_catch_up::Settings),
    /// How long writes stop when the leader dies or hands over leadership, and when its sessions are back
    #[command(after_help = "Example:\n  bench failover --rounds 20")]
    Failover(failover::Settings),
    /// How long it takes until name servers refer to a new name
    #[command(after_help = "Example:\n  bench referral --creates 300")]
    Referral(dns_propagation::Settings),
    /// Nodes and registrars on several continents, and the loss of a region; needs root
    #[command(after_help = "Example:\n  bench regions --voters-ms 40")]
    Regions(regions::Settings),
    /// A snapshot to an edge on another continent, and one whose connection breaks; needs root
    #[command(after_help = "Example:\n  bench distant-snapshot --names 40000 --cut")]
    DistantSnapshot(regions::distant_snapshot::Settings),
    /// Transfers of a large zone: time, memory, and the effect on EPP
    #[command(after_help = "Example:\n  bench zone --names 1000000 --data-dir data/bench-zone")]
    Zone(zone_transfer::Settings),
    /// The jobs of a large, lopsided registry, with each answer checked; resumes in the same --data-dir
    #[command(after_help = "Example:\n  bench national --names 5000000 --data-dir data/national")]
    National(national::Settings),
    /// How long the control panel takes for each page, with many names
    #[command(after_help = "Example:\n  bench panel --names 1000000")]
    Panel(panel::Settings),
    /// The processor time of a create in a TLD with prices or IDN tables, compared with one without
    #[command(after_help = "Example:\n  bench prices --with fees")]
    Prices(pricing_overhead::Settings),
    /// The time of a check of a label with very many variants, compared with one without
    #[command(after_help = "Example:\n  bench variants --table de.xml")]
    Variants(idn_checks::Settings),
}

fn main() -> ExitCode {
    let Arguments { what, programs } = Arguments::parse();
    if let Some(dir) = programs {
        child_process::PROGRAMS.get_or_init(|| dir);
    }

    let done = match what {
        Benchmark::Log(settings) => log_fsync::run(&settings),
        Benchmark::Epp(load) => on_one_thread(load.run()),
        Benchmark::Whois(load) => on_one_thread(load.whois()),
        Benchmark::Rdap(load) => on_one_thread(load.rdap()),
        Benchmark::Das(load) => on_one_thread(load.run()),
        Benchmark::Etcd(settings) => on_one_thread(settings.run()),
        Benchmark::Reference(settings) => with_all_cores(reference_servers::run(settings)),
        Benchmark::Seed(settings) => on_one_thread(settings.run()),
        Benchmark::Registrars(settings) => settings.run(),
        Benchmark::Pair(settings) => on_one_thread(settings.run()),
        Benchmark::Chart(settings) => settings.run(),
        Benchmark::Grow(settings) => on_one_thread(settings.run()),
        Benchmark::UnderWrite(settings) => on_one_thread(settings.run()),
        Benchmark::NoisyNeighbour(settings) => on_one_thread(settings.run()),
        Benchmark::Start(settings) => on_one_thread(settings.run()),
        Benchmark::Scrub(settings) => on_one_thread(settings.run()),
        Benchmark::DataCheck(settings) => on_one_thread(settings.run()),
        Benchmark::CatchUp(settings) => on_one_thread(settings.run()),
        Benchmark::Failover(settings) => on_one_thread(settings.run()),
        Benchmark::Referral(settings) => on_one_thread(settings.run()),
        Benchmark::Regions(settings) => settings.run(),
        Benchmark::DistantSnapshot(settings) => settings.run(),
        Benchmark::Zone(settings) => on_one_thread(settings.run()),
        Benchmark::National(settings) => settings.run(),
        Benchmark::Panel(settings) => with_all_cores(settings.run()),
        Benchmark::Prices(settings) => on_one_thread(settings.run()),
        Benchmark::Variants(settings) => settings.run(),
    };

    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(e) => {
            eprintln!("bench: {e}");
            ExitCode::FAILURE
        }
    }
}

/// Runs on this thread only, to leave the cores to the load generator. An interrupt also stops the started processes.
fn on_one_thread(work: impl Future<Output = BenchResult>) -> BenchResult {
    runtime::Builder::new_current_thread().enable_all().build()?.block_on(until_interrupted(work))
}

/// Runs with the same kind of runtime as the product's servers.
fn with_all_cores(work: impl Future<Output = BenchResult>) -> BenchResult {
    runtime::Builder::new_multi_thread().enable_all().build()?.block_on(until_interrupted(work))
}

async fn until_interrupted(work: impl Future<Output = BenchResult>) -> BenchResult {
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    tokio::select! {
        done = work => done,
        _ = interrupt.recv() => Err("interrupted".into()),
        _ = terminate.recv() => Err("terminated".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn every_command_has_an_example_that_is_right() {
        for command in Arguments::command().get_subcommands() {
            let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            let example = help.lines().nth(1).unwrap_or_default().trim();
            assert!(example.starts_with(&format!("bench {}", command.get_name())), "{example}");
            let read = Arguments::try_parse_from(example.split_whitespace());
            assert!(read.is_ok(), "{example}: {}", read.err().map(|e| e.to_string()).unwrap_or_default());
        }
    }
}
