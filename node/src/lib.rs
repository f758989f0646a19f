//! `namingo-node`: one node of the registry in one process. It connects storage, consensus and the protocol servers,
//! and runs the background jobs.
//!
//! Not here: rules of the registry, wire formats, consensus. See `docs/explanation/architecture.md`.

mod backups;
mod certificates;
mod cli;
mod command_log_search;
mod confirmed_time;
mod consensus;
mod data_dir;
mod demo;
mod dev;
mod dev_mode;
mod doctor;
mod drills;
mod duties;
mod epp_connections;
mod fatal_error;
mod fault_injection;
mod fleet;
mod health;
mod jobs;
mod keys;
mod metrics;
mod node_control;
mod partition_member;
mod partitioned_edge;
mod process;
mod quarantine;
mod random;
mod registry_clock;
mod self_repair;
mod servers;
mod start;
mod translation_files;

use clap::{Args, CommandFactory, Parser, Subcommand};
use config::{ClusterFile, command_hint, environment};
use dev_mode::DevMode;
use fatal_error::FatalError;
use registry::Timestamp;
use std::{path::PathBuf, process::ExitCode};

/// A node of a domain name registry: EPP, WHOIS, RDAP and DAS over replicated storage.
#[derive(Parser)]
#[command(
    name = "namingo-node",
    version,
    after_help = "Log detail: set RUST_LOG, for example RUST_LOG=debug."
)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Start a complete registry on this machine, with a year of demonstration data.
    ///
    /// Ports on loopback: EPP 7700, WHOIS 7043, DAS 7044, RDAP 7080 (HTTPS: 7081), zones 7053,
    /// metrics 7090, administration 7091, peers 7001, control panel 7070.
    /// A second node uses these ports plus 100, a third plus 200. Edges start at plus 300.
    /// The next start uses the same data again.
    #[command(verbatim_doc_comment, after_long_help = dev::logins_help())]
    Dev(DevArgs),
    /// Run one node of a cluster that `namingo-admin cluster init` has prepared.
    ///
    /// Example: namingo-node run --config cluster.toml --id 1
    Run(RunArgs),
    /// Check a configuration and the files that it names, without starting or changing anything.
    ///
    /// It also works while the node runs. Run it as the node's user, to see what that user can't read.
    ///
    /// Example: namingo-node check --config cluster.toml --id 1
    Check(cli::check::CheckArgs),
    /// Make this machine a node, with a token from `namingo-admin cluster invite`.
    ///
    /// It creates the node's keys, and fetches its certificate, cluster.toml and the secrets of its role. On a machine
    /// that has joined, it changes nothing.
    ///
    /// Example: namingo-node join --start --token-file b.example.net.token
    Join(cli::join::JoinArgs),
    /// Print the built-in texts as a basis for your own, or check your translation files.
    ///
    /// Example: namingo-node translations panel > texts/panel/is.ftl
    Translations(translation_files::TranslationsArgs),
    /// Write the manual pages into a directory.
    ///
    /// Example: namingo-node manual /usr/local/share/man/man1
    Manual(cli::manual::ManualArgs),
    /// Print a script that completes commands in your shell.
    ///
    /// Example: namingo-node completion bash > ~/.local/share/bash-completion/completions/namingo-node
    Completion(cli::manual::CompletionArgs),
}

#[derive(Args)]
struct DevArgs {
    /// Number of voters, each in its own process: 1, 3 or 5.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = parse_voter_count)]
    nodes: u64,
    /// Number of edges. They serve WHOIS, RDAP and DAS, and have no keys.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u64).range(0..=5))]
    edges: u64,
    /// Number of clusters, each with its own TLDs: 1 to 3. It implies an edge, which answers for all.
    ///
    /// The second has the TLDs test2 and example2, its data in DIR/partition-2, and all ports plus 3.
    ///
    /// The first edge shows its partitions on port 7399, at /partitions.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=3))]
    partitions: u16,
    /// Directory for the data [env: NAMINGO_DATA_DIR] [default: data/dev]
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Number to add to every port.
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
    fn is_minimal(&self) -> bool {
        self.minimal || self.sandbox || self.clock.is_some()
    }
}

impl RunArgs {
    fn id(&self) -> Result<u64, FatalError> {
        if let Some(id) = self.id {
            return Ok(id);
        }
        let variable = environment::node().map_err(FatalError::new)?;

        // If nothing names a node and none is found, --id is missing.
        let is_named = variable.is_some() || environment::path(environment::PARTITIONS).is_some();
        let fail =
            |reason: String| if is_named { FatalError::new(reason) } else { FatalError::usage(reason) };
        let file = ClusterFile::load(&self.config()).map_err(|e| fail(e.to_string()))?;
        file.choose_node(variable).map_err(|e| fail(e.to_string()))
    }

    fn config(&self) -> PathBuf {
        self.config.clone().unwrap_or_else(environment::config)
    }

    /// The file of an edge that follows several clusters. `--id` and `--config` win over the variable.
    fn partitions(&self) -> Option<PathBuf> {
        let is_one_node = self.id.is_some() || self.config.is_some();
        self.partitions
            .clone()
            .or_else(|| environment::path(environment::PARTITIONS).filter(|_| !is_one_node))
    }

    fn supervise(self, demo: DevMode) -> fatal_error::NodeResult {
        let partitions = self.partitions();
        let path = self.config();
        // The node itself reports a file that it can't read.
        let clusters = || match partitions {
            Some(path) => {
                config::PartitionsFile::load(&path).and_then(|file| file.load_clusters()).unwrap_or_default()
            }
            None => Vec::from_iter(ClusterFile::load(&path).ok()),
        };
        process::systemd::supervise(|| self.run(demo), clusters)
    }

    fn run(self, demo: DevMode) -> fatal_error::NodeResult {
        let _signals = process::stop_signal::exit_on_signal_during_start()?;
        let socket_dir = self.socket_dir.clone().or_else(|| environment::path(environment::SOCKET_DIR));
        if let Some(partitions) = self.partitions() {
            return partitioned_edge::run(&partitions, socket_dir.as_deref(), demo);
        }
        let id = self.id()?;
        if self.id.is_none()
            && let Ok(Some(named)) = environment::node()
            && named != id
        {
            tracing::warn!(
                "{} is {named}, but the data directory has node {id}, which runs",
                environment::NODE
            );
        }
        start::run(&self.config(), id, socket_dir.as_deref(), demo)
    }
}

#[derive(Args)]
struct RunArgs {
    /// The cluster's file [env: NAMINGO_CONFIG] [default: cluster.toml in NAMINGO_DATA_DIR, . or /etc/namingo]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Number of this node, as in [node.N] [env: NAMINGO_NODE] [default: the one in the data directory]
    #[arg(long, value_name = "N")]
    id: Option<u64>,
    /// Run an edge that follows the clusters in this file, instead of one node [env: NAMINGO_PARTITIONS]
    #[arg(long, value_name = "FILE", conflicts_with_all = ["config", "id"])]
    partitions: Option<PathBuf>,
    /// Directory for a second administration socket, node-N.sock [env: NAMINGO_SOCKET_DIR]
    ///
    /// For users who may not enter the data directory. Only Unix accounts that are linked to a user can use it.
    ///
    /// With --partitions, each socket is in a directory with the name of its partition.
    #[arg(long, value_name = "DIR")]
    socket_dir: Option<PathBuf>,
}

fn parse_voter_count(text: &str) -> Result<u64, &'static str> {
    match text.parse() {
        Ok(n @ (1 | 3 | 5)) => Ok(n),
        _ => Err("a cluster has 1, 3 or 5 voters: an even number survives no more failures"),
    }
}

fn parse_instant(text: &str) -> Result<Timestamp, &'static str> {
    let at = operations::parse_time(text).filter(|at| *at > Timestamp(0));
    at.ok_or("write an instant after 1970 as 2027-03-01T12:00:00Z, or a date")
}

/// Runs the program with the arguments of this process.
// An inline function is compiled only where it is called, so the unit tests don't optimize the whole node again.
#[cfg_attr(test, inline)]
pub fn main() -> ExitCode {
    let cli = Cli::parse();
    let (node, is_quiet) = match &cli.command {
        Command::Run(args) => (args.id().ok().filter(|_| args.partitions().is_none()), false),
        Command::Dev(args) => (None, !args.is_minimal()),
        Command::Check(_)
        | Command::Join(_)
        | Command::Translations(_)
        | Command::Manual(_)
        | Command::Completion(_) => (None, true),
    };

    process::logging::start(node, &process::logging::filter(is_quiet));
    install_panic_hook();
    tls_provider::install_default();
    // Before the wait, so that a node also ends with `dev` while it is down for a drill.
    let demo = if matches!(cli.command, Command::Run(_)) { DevMode::from_parent() } else { Ok(DevMode::Off) };
    process::restart::wait_for_downtime();

    let result = match cli.command {
        Command::Dev(args) => dev::run(&dev::DevOptions {
            is_minimal: args.is_minimal(),
            is_signed: args.signed,
            is_sandbox: args.sandbox,
            has_incident: args.incident,
            voters: args.nodes,
            edges: args.edges.max((args.partitions > 1).into()),
            partitions: args.partitions,
            data_dir: args
                .data_dir
                .or_else(|| environment::path(environment::DATA_DIR))
                .unwrap_or_else(|| "data/dev".into()),
            port_offset: args.port_offset,
            clock: args.clock,
        }),
        Command::Run(args) => demo.and_then(|demo| args.supervise(demo)),
        Command::Check(args) => args.run(),
        Command::Join(args) => args.run(),
        Command::Translations(args) => args.run(),
        Command::Manual(args) => args.run(Cli::command()),
        Command::Completion(args) => args.run(Cli::command()),
    };

    process::logging::flush();
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("namingo-node: {}", command_hint::complete(&failure.to_string()));
            failure.exit_code()
        }
    }
}

/// Makes a panic end the process, because a node that silently lost a thread of consensus or storage is worse than one
/// that restarts. There are three exceptions. After a panic inside a command, `registry::engine::apply` reports an internal error
/// for that command only. After a panic on a serving thread, only that connection ends, or the job, which
/// `stop_signal::wait_for_stop` notices. A panic inside redb counts as damage to the state file.
fn install_panic_hook() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        report(info);
        let serves = std::thread::current().name() == Some(process::runtimes::SERVE_THREAD);
        if !serves && !registry::engine::apply::is_inside_rule() && !storage::is_inside_state_file() {
            process::logging::flush();
            std::process::abort();
        }
    }));
}
