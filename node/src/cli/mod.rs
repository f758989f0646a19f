//! The command line of `namingo-node`. This file lists the commands and prepares the process for them.
//!
//! This part parses arguments and reports errors. It may not know the order in which a node starts its parts.

mod check;
mod dev;
mod join;
mod manual;
mod run;

use crate::{
    dev_mode::DevMode,
    fatal_error::NodeResult,
    process::{logging, panic_hook, restart},
    translation_files::TranslationsArgs,
};
use clap::{CommandFactory, Parser, Subcommand};
use config::command_hint;
use std::process::ExitCode;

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
    /// The next start uses the same data again, and without options the same nodes.
    #[command(verbatim_doc_comment, after_long_help = crate::dev::logins_help())]
    Dev(dev::DevArgs),
    /// Run one node of a cluster that `namingo-admin cluster init` has prepared.
    ///
    /// Example: namingo-node run --config cluster.toml --id 1
    Run(run::RunArgs),
    /// Check a configuration and the files that it names, without starting or changing anything.
    ///
    /// It also works while the node runs. Run it as the node's user, to see what that user can't read.
    ///
    /// Example: namingo-node check --config cluster.toml --id 1
    Check(check::CheckArgs),
    /// Make this machine a node, with a token from `namingo-admin cluster invite`.
    ///
    /// It creates the node's keys, and fetches its certificate, cluster.toml and the secrets of its role. On a machine
    /// that has joined, it changes nothing.
    ///
    /// Example: namingo-node join --start --token-file b.example.net.token
    Join(join::JoinArgs),
    /// Print the built-in texts as a basis for your own, or check your translation files.
    ///
    /// Example: namingo-node translations panel > texts/panel/is.ftl
    Translations(TranslationsArgs),
    /// Write the manual pages into a directory.
    ///
    /// Example: namingo-node manual /usr/local/share/man/man1
    Manual(manual::ManualArgs),
    /// Print a script that completes commands in your shell.
    ///
    /// Example: namingo-node completion bash > ~/.local/share/bash-completion/completions/namingo-node
    Completion(manual::CompletionArgs),
}

/// Runs the program with the arguments of this process. The control panel serves `manual`.
// An inline function is compiled only where it is called, so the unit tests don't optimize the whole node again.
#[cfg_attr(test, inline)]
pub fn main(manual: panel::Manual) -> ExitCode {
    let command = Cli::parse().command;

    logging::start(command.node_in_log(), &logging::filter(command.is_quiet()));
    panic_hook::install();
    tls_provider::install_default();
    panel::install_manual(manual);

    let result = command.run();

    // Another thread writes the log. It must finish first, so that an error is the last line.
    logging::flush();
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("namingo-node: {}", command_hint::complete(&error.to_string()));
            error.exit_code()
        }
    }
}

impl Command {
    /// The node that each line of the log names.
    fn node_in_log(&self) -> Option<u64> {
        match self {
            Command::Run(args) => args.node_in_log(),
            _ => None,
        }
    }

    /// Whether the log shows only warnings and errors, unless `RUST_LOG` asks for more.
    fn is_quiet(&self) -> bool {
        match self {
            Command::Run(_) => false,
            Command::Dev(args) => !args.is_minimal(),
            Command::Check(_)
            | Command::Join(_)
            | Command::Translations(_)
            | Command::Manual(_)
            | Command::Completion(_) => true,
        }
    }

    fn run(self) -> NodeResult {
        // A process that replaces another one, in a drill or after a failure, may have to pause first. A child of `dev`
        // attaches before the pause, so that it also ends with `dev` while it is down. A failure to attach doesn't
        // skip the pause: it is returned below, like every other error of `run`.
        let attached = match self {
            Command::Run(_) => DevMode::attach_to_parent(),
            _ => Ok(DevMode::Off),
        };
        let _ports = match &self {
            Command::Run(args) if !restart::downtime().is_zero() => Some(args.reserve_ports()),
            _ => None,
        };
        restart::wait_for_downtime();

        match self {
            Command::Dev(args) => args.run(),
            Command::Run(args) => args.run(attached?),
            Command::Check(args) => args.run(),
            Command::Join(args) => args.run(),
            Command::Translations(args) => args.run(),
            Command::Manual(args) => args.run(Cli::command()),
            Command::Completion(args) => args.run(Cli::command()),
        }
    }
}
