//! Benchmarks: load generators, servers with fixed responses for comparison, and commands that run both in turns. Each
//! prints a text table, or JSON with `--json`. Compare only figures of the same run: other machines and other days give
//! different ones.

#![allow(clippy::disallowed_methods, reason = "the files of benchmarks need no sync")]

mod chart;
mod child_process;
mod clients;
mod compare;
mod create_registrars;
mod dev_cluster;
mod distant_snapshot;
mod edges;
mod endpoints;
mod epp_log;
mod etcd_cluster;
mod failover;
mod failover_logins;
mod growth;
mod http_client;
mod latency_percentiles;
mod load;
mod load_subcommands;
mod name_generator;
mod national;
mod process_stats;
mod real_registry;
mod reference_servers;
mod report;
mod seed_domains;
mod sick;
mod table_sizes;
mod tld_setup;
mod volume;
mod world;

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
#[command(name = "bench", about = "Measures the registry", version)]
struct Arguments {
    #[command(subcommand)]
    what: Benchmark,
    /// Directory with the namingo-node and namingo-admin to measure [default: that of this program]
    #[arg(long, global = true, value_name = "DIR")]
    programs: Option<PathBuf>,
}

#[derive(Subcommand)]
enum Benchmark {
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
    /// Compares RDAP at an edge with ICANN's server, which gets the same responses; starts both
    #[command(after_help = "Example:\n  bench icann-rdap bin/rdap-srv --slices 20 --seconds 1")]
    IcannRdap(compare::rdap_against_icann::Settings),
    /// Draws results of `bench pair --json` as an SVG chart
    #[command(after_help = "Example:\n  bench chart WHOIS=whois.json RDAP=rdap.json")]
    Chart(chart::Settings),
    /// The rate of real creates as the registry grows, its memory, and the disk space of a name
    #[command(after_help = "Example:\n  bench grow --names 3000000 --nodes 1")]
    Grow(growth::Settings),
    /// How long it takes to find a command by its time in a full EPP log
    #[command(after_help = "Example:\n  bench epp-log --mib 2048")]
    EppLog(epp_log::Settings),
    /// How long writes stop when the leader dies or hands over leadership, and when its sessions are back
    #[command(after_help = "Example:\n  bench failover --rounds 20")]
    Failover(failover::Settings),
    /// How long writes stop, and how many elections are held, when a disk or a network half works; needs root
    #[command(after_help = "Example:\n  bench sick slow-kill lost-packets --sync-ms 1000")]
    Sick(sick::Settings),
    /// A snapshot to an edge on another continent, and one whose connection breaks; needs root
    #[command(after_help = "Example:\n  bench distant-snapshot --names 40000 --cut")]
    DistantSnapshot(distant_snapshot::Settings),
    /// Nodes across the world: creates against etcd, the lag and cost of edges, and catching up; needs root
    #[command(after_help = "Example:\n  bench world creates lag")]
    World(world::Settings),
    /// The edges of two versions in turns: their files, memory, join, RDAP and lag, and what they cost creates
    #[command(after_help = "Example:\n  bench edges old/bin target/release --names 100000")]
    Edges(edges::Settings),
    /// The network of `world` without nodes; obeys the lines `cut N` and `restore N` until its input ends; needs root
    #[command(after_help = "Example:\n  bench world-network")]
    WorldNetwork,
    /// A registrar's loop and its nightly renewals under the advised write budget; needs root
    #[command(after_help = "Example:\n  bench budget loop --seconds 60")]
    Budget(world::budget::Settings),
    /// The jobs of a large, lopsided registry, with each answer checked; resumes in the same --data-dir
    #[command(after_help = "Example:\n  bench national --names 5000000 --data-dir data/national")]
    National(national::Settings),
    /// Starts, scrubs and flushes on a slow volume with ext4; prints JSON; needs root
    #[command(after_help = "Example:\n  bench volume reboot scrub flush --data-dir data/aged")]
    Volume(volume::Settings),
}

fn main() -> ExitCode {
    let Arguments { what, programs } = Arguments::parse();
    if let Some(dir) = programs {
        child_process::use_programs(&dir);
    }

    let done = match what {
        Benchmark::Epp(load) => on_one_thread(load.run()),
        Benchmark::Whois(load) => on_one_thread(load.whois()),
        Benchmark::Rdap(load) => on_one_thread(load.rdap()),
        Benchmark::Das(load) => on_one_thread(load.run()),
        Benchmark::Reference(settings) => with_all_cores(reference_servers::run(settings)),
        Benchmark::Seed(settings) => on_one_thread(settings.run()),
        Benchmark::Registrars(settings) => settings.run(),
        Benchmark::Pair(settings) => on_one_thread(settings.run()),
        Benchmark::IcannRdap(settings) => settings.run(),
        Benchmark::Chart(settings) => settings.run(),
        Benchmark::Grow(settings) => on_one_thread(settings.run()),
        Benchmark::EppLog(settings) => settings.run(),
        Benchmark::Failover(settings) => on_one_thread(settings.run()),
        Benchmark::Sick(settings) => settings.run(),
        Benchmark::DistantSnapshot(settings) => settings.run(),
        Benchmark::World(settings) => settings.run(),
        Benchmark::Edges(settings) => settings.run(),
        Benchmark::WorldNetwork => world::network::serve(),
        Benchmark::Budget(settings) => settings.run(),
        Benchmark::National(settings) => settings.run(),
        Benchmark::Volume(settings) => settings.run(),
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
