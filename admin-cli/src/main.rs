//! `namingo-admin`: the operator's command line. It sends requests to a node through the `admin` crate. It prints the
//! answer as aligned text or, with `--json`, as the node sent it. Some commands, such as `cluster init`, work without a
//! node.
//!
//! Each kind of object has a file with its commands, their help, and how their answers are printed. The registry's
//! rules are not here: the node refuses what is not allowed.

mod acts;
mod answer;
mod approval;
mod backups;
mod clock;
mod cluster;
mod columns;
mod contact;
mod disclosure;
mod domain;
mod drill;
mod epp;
mod history;
mod host;
mod input;
mod jobs;
mod journal;
mod keys;
mod list_progress;
mod lists;
mod mail;
mod manual;
mod money;
mod money_file;
mod month;
mod move_all;
mod moving;
mod name_file;
mod nodes;
mod output;
mod password;
mod person;
mod policy;
#[cfg(test)]
mod printed;
mod recover;
mod registrar;
mod replace;
mod rst;
mod seller;
mod table_file;
mod target;
mod tld;
mod token;
mod upgrade;
mod verification;
mod zone;

use admin::hint;
use answer::{Answer, Stop};
use clap::{CommandFactory, Parser, Subcommand};
use std::process::ExitCode;
use target::Target;

/// Operate a Namingo registry.
///
/// Without options it talks to a node on this machine. It looks in ./data/dev (from `namingo-node dev`), then in
/// /var/lib/namingo. Use --node and --data-dir for another local node, or --endpoint for a remote one.
///
/// These options, and --config, can also be set in the environment. A flag wins over its variable.
#[derive(Debug, Parser)]
#[command(
    name = "namingo-admin",
    version,
    max_term_width = 100,
    after_long_help = "Examples:\n  \
        namingo-admin cluster status\n  \
        namingo-admin tld create example --minimum-data\n  \
        namingo-admin registrar create alpha --name \"Alpha Ltd\"\n  \
        namingo-admin --endpoint https://192.0.2.1:7091 --admin-cert-dir admin tld list --json\n\n\
        Limits:\n  \
        A file can have 64 MiB; a policy file, a certificate or a key 1 MiB. A request to a node can have\n  \
        1 MiB. `tld plan --help` has the limits of lists, and docs/LIMITS.md has all limits.\n\n\
        Exit status:\n  \
        0  done\n  \
        1  refused, failed, or not found\n  \
        2  the command line is wrong\n  \
        3  the node can't be reached, or can't serve now (no leader): try again, or at another node\n  \
        4  it waits for a second person: see approval list"
)]
struct Cli {
    /// Print the answer as JSON
    #[arg(long, global = true)]
    json: bool,

    #[command(flatten)]
    target: Target,

    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Nodes: create a cluster, see its state, change its leader.
    #[command(subcommand)]
    Cluster(cluster::Command),
    /// Backups: create, list, check, remove and restore them.
    #[command(subcommand)]
    Backup(backups::Command),
    /// Zone publishing after a restore: it is on hold until you resume it.
    #[command(subcommand)]
    Jobs(jobs::Command),
    /// Mail to holders: see the queue, send a test, report bounces.
    #[command(subcommand)]
    Mail(mail::Command),
    Drill(drill::Drill),
    /// The registry's time, and the nodes' clocks.
    #[command(subcommand)]
    Clock(clock::Command),
    /// Zones, their policy, their reserved and blocked names.
    #[command(subcommand)]
    Tld(tld::Command),
    /// DNS publishing: the status of each zone, name server providers, and changes that a check stopped.
    #[command(subcommand)]
    Zone(zone::Command),
    /// Accounts, payments, manual entries, statements and invoices.
    #[command(subcommand)]
    Money(money::Command),
    /// Allocation tokens, which unlock reserved names or give a discount.
    #[command(subcommand)]
    Token(token::Command),
    /// Registrars and their passwords.
    #[command(subcommand)]
    Registrar(registrar::Command),
    /// People: their roles, permissions and credentials.
    #[command(subcommand)]
    Person(person::Command),
    /// Plans that need a second person's approval.
    #[command(subcommand)]
    Approval(approval::Command),
    /// The sealing keys: back them up, replace them, retire old ones.
    #[command(subcommand)]
    Keys(keys::Command),
    /// Domains: find, show, register, change, delete, restore or move them.
    #[command(subcommand)]
    Domain(domain::Command),
    /// Hosts: show, create, change or delete them.
    #[command(subcommand)]
    Host(host::Command),
    /// Contacts: read, lock or delete them.
    #[command(subcommand)]
    Contact(contact::Command),
    /// Verification of holders: open cases, deadlines and decisions.
    #[command(subcommand)]
    Verification(verification::Command),
    /// The disclosure desk: requests for data that is not public.
    ///
    /// The public form takes 10 requests an hour from one address, each of at most 256 KiB.
    #[command(subcommand)]
    Disclosure(disclosure::Command),
    /// Show who changed an object, when, why, and its earlier values. Works for deleted objects, too.
    #[command(subcommand)]
    History(history::Command),
    /// Import the names of another registry from an escrow deposit or CSV files.
    #[command(subcommand)]
    Import(moving::Command),
    Export(moving::Export),
    /// Find the outcome of a command whose answer was lost.
    Outcome(journal::Outcome),
    /// Show the latest commands and who ran them, or search for commands.
    Journal(journal::Journal),
    /// Speak EPP with a server, as a registrar does.
    Epp(Box<epp::Epp>),
    /// Run ICANN's registry tests against an EPP server.
    #[command(subcommand)]
    Rst(rst::Command),
    /// Write the manual pages of all commands.
    Manual(manual::Manual),
    /// Print a script that completes commands in your shell.
    Completion(manual::Completion),
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let cli = match Cli::try_parse() {
        Ok(cli) => cli,
        Err(error) => return ExitCode::from(output::usage(&error)),
    };
    let json = cli.json;
    output::set_json(json);
    match run(cli).await {
        Ok(answer) => {
            // a reader that stops early (`| head`) is fine
            let _ = answer.print(json);
            ExitCode::from(answer.status)
        }
        Err(stop) => {
            if json {
                output::json_error(&stop.json());
            } else {
                output::note(&format!("namingo-admin: {}", hint::complete(&stop.to_string())));
            }
            ExitCode::from(stop.status())
        }
    }
}

async fn run(cli: Cli) -> Result<Answer, Stop> {
    let target = &cli.target.with_environment()?;
    target.options().declare();
    match cli.command {
        Command::Cluster(command) => command.run(target).await,
        Command::Backup(command) => command.run(target).await,
        Command::Jobs(command) => command.run(target).await,
        Command::Mail(command) => command.run(target).await,
        Command::Drill(drill) => drill.run(target).await,
        Command::Clock(command) => command.run(target).await,
        Command::Tld(command) => command.run(target).await,
        Command::Zone(command) => command.run(target).await,
        Command::Money(command) => command.run(target).await,
        Command::Token(command) => command.run(target).await,
        Command::Registrar(command) => command.run(target).await,
        Command::Person(command) => command.run(target).await,
        Command::Approval(command) => command.run(target).await,
        Command::Keys(command) => command.run(target).await,
        Command::Domain(command) => command.run(target).await,
        Command::Host(command) => command.run(target).await,
        Command::Contact(command) => command.run(target).await,
        Command::Verification(command) => command.run(target).await,
        Command::Disclosure(command) => command.run(target).await,
        Command::History(command) => command.run(target).await,
        Command::Import(command) => command.run(target).await,
        Command::Export(command) => command.run(target).await,
        Command::Outcome(command) => command.run(target).await,
        Command::Journal(command) => command.run(target).await,
        Command::Epp(command) => command.run(target, cli.json),
        Command::Rst(command) => command.run(target),
        Command::Manual(command) => command.run(Cli::command()),
        Command::Completion(command) => command.run(Cli::command()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every command without subcommands needs an example in its help.
    #[test]
    fn a_stranger_finds_an_example_everywhere() {
        fn look(command: &clap::Command) {
            let help = command.get_after_long_help().map(ToString::to_string).unwrap_or_default();
            let is_leaf = command.get_subcommands().next().is_none();
            assert!(!is_leaf || help.contains("namingo-admin "), "{} has no example", command.get_name());
            assert!(command.get_about().is_some(), "{} is not explained", command.get_name());
            command.get_subcommands().for_each(look);
        }
        Cli::command().debug_assert();
        look(&Cli::command());
    }
}
