//! `namingo-admin`: the operator's command line. It sends requests to a node through the `admin` crate. It prints the
//! response as aligned text or, with `--json`, as the node sent it. Some commands, such as `cluster init`, work without
//! a node.
//!
//! The registry's rules are not here: the node refuses what is not allowed.

mod commands;
mod dry_run;
mod guesses;
mod help_groups;
mod input;
mod long_request;
mod output;
mod target_node;
#[cfg(test)]
mod tests;

use crate::{
    input::time_spans::Spans,
    output::result::{CliError, CommandOutput},
};
use clap::{Arg, ArgAction, ArgMatches, CommandFactory, FromArgMatches, Parser, Subcommand};
use config::command_hint;
use std::process::ExitCode;
use target_node::TargetNode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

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
        namingo-admin tld create example --minimum-data --open\n  \
        namingo-admin registrar create alpha --name \"Alpha Ltd\" --allow-from 192.0.2.0/24\n  \
        namingo-admin --endpoint https://192.0.2.1:7091 --admin-cert-dir admin tld list --json\n\n\
        Limits:\n  \
        A file can have 64 MiB; a policy file, a certificate or a key 1 MiB. A request to a node can have\n  \
        1 MiB. `tld plan --help` has the limits of lists; docs/reference/limits.md has all.\n\n\
        Exit status:\n  \
        0  done\n  \
        1  refused, failed, or not found\n  \
        2  the command line is wrong\n  \
        3  the node can't be reached, or can't serve now (no leader): try again, or at another node\n  \
        4  it waits for four-eyes approval: see approval list"
)]
struct Cli {
    /// Print the response as JSON
    #[arg(long, global = true)]
    json: bool,

    /// Show what the command would do, and change nothing
    #[arg(long, global = true, hide = true)]
    dry_run: bool,

    #[command(flatten)]
    target: TargetNode,

    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    Init(Box<commands::init::InitArgs>),
    /// Show the nodes and their leader. `doctor` checks the rest.
    ///
    /// A terminal gets each node's place, role, state, round trip and lag. A pipe gets the table of `cluster status`.
    #[command(after_long_help = "Example:\n  namingo-admin status")]
    Status,
    /// Show who the node takes you for, and your permissions.
    #[command(after_long_help = "Example:\n  namingo-admin whoami")]
    Whoami,
    /// Nodes: create a cluster, see its state, trace a write, change its leader.
    #[command(subcommand)]
    Cluster(crate::commands::cluster::ClusterCommand),
    /// Check whether the registry is ready, and show how to correct what is not.
    ///
    /// It checks the cluster, data, DNS, services and users. The exit status is 1 if there is a failure that nobody has
    /// accepted. Ask a voter or a standby.
    Doctor(commands::doctor::DoctorArgs),
    /// Check links, indexes, counters and deadlines against the rows, and repair them.
    #[command(subcommand)]
    Data(commands::integrity::data::DataCommand),
    /// Backups: create, list, check, remove and restore them.
    #[command(subcommand)]
    Backup(crate::commands::backup::BackupCommand),
    /// The hold after a restore: no zone is published, no mail is sent and no backup is made until you resume them.
    #[command(subcommand)]
    RestoreHold(crate::commands::backup::restore_hold::RestoreHoldCommand),
    /// The background jobs of the nodes.
    #[command(subcommand)]
    Jobs(commands::cluster::jobs::JobsCommand),
    /// Mail to registrants: see the queue, send a test, report bounces.
    #[command(subcommand)]
    Mail(crate::commands::mail::MailCommand),
    Drill(crate::commands::drill::DrillArgs),
    /// The registry's time, and the nodes' clocks.
    #[command(subcommand)]
    Clock(crate::commands::cluster::clock::ClockCommand),
    /// The registry's name, colour and logo in the control panel and on the look-up page.
    #[command(subcommand)]
    Branding(commands::tld::branding::BrandingCommand),
    /// The terms and query rates of all nodes, and whether drills are allowed.
    #[command(subcommand)]
    Settings(commands::cluster::settings::SettingsCommand),
    /// Maintenance that is announced to registrars.
    #[command(subcommand)]
    Maintenance(commands::notices::MaintenanceCommand),
    /// Blocks, rates and quotas for networks in WHOIS, RDAP and DAS.
    #[command(subcommand)]
    QueryRule(commands::cluster::query_rules::QueryRuleCommand),
    /// Notices to registrars, in free text.
    #[command(subcommand)]
    Notice(commands::notices::NoticeCommand),
    /// TLDs, their policy, their reserved and blocked names.
    #[command(subcommand)]
    Tld(crate::commands::tld::TldCommand),
    /// DNS publishing: the status of each zone, name server providers, and changes that a check stopped.
    #[command(subcommand)]
    Zone(crate::commands::zone::ZoneCommand),
    /// Accounts, payments, manual entries, statements and invoices.
    #[command(subcommand)]
    Billing(crate::commands::billing::BillingCommand),
    /// The prices of the TLDs: list or show them.
    #[command(subcommand)]
    Price(commands::billing::price::PriceCommand),
    /// The promotions of the TLDs: list or show them.
    #[command(subcommand)]
    Promotion(commands::billing::promotion::PromotionCommand),
    /// Monthly figures, ICANN's monthly reports, and a copy for SQL.
    #[command(subcommand)]
    Report(commands::reports::ReportCommand),
    /// Allocation tokens, which unlock reserved names or give a discount.
    #[command(subcommand)]
    Token(crate::commands::billing::allocation_token::TokenCommand),
    /// Registrars: onboard, change or suspend them.
    #[command(subcommand)]
    Registrar(crate::commands::registrar::RegistrarCommand),
    /// Users: their roles, permissions and credentials.
    #[command(subcommand)]
    User(crate::commands::auth::user::UserCommand),
    /// Roles: the named sets of permissions that users have.
    #[command(subcommand)]
    Role(crate::commands::auth::role::RoleCommand),
    /// Commands that wait for four-eyes approval.
    #[command(subcommand)]
    Approval(crate::commands::auth::approval::ApprovalCommand),
    /// The encryption (sealing) keys of personal data: back them up, replace them, retire old ones.
    #[command(subcommand)]
    Keys(crate::commands::cluster::sealing_keys::KeysCommand),
    /// Domains: find, show, register, change, delete, restore or move them.
    #[command(subcommand)]
    Domain(crate::commands::domain::DomainCommand),
    /// Pending transfers of domains: list or show them. `domain transfer` answers one.
    #[command(subcommand)]
    Transfer(commands::domain::transfer::TransferCommand),
    /// Applications of a sunrise or landrush: list and decide them, upload an auction's results.
    #[command(subcommand)]
    Application(crate::commands::launch::ApplicationCommand),
    /// Hosts: list, show, create, change or delete them.
    #[command(subcommand)]
    Host(crate::commands::host::HostCommand),
    /// Contacts: list, create, read, lock or delete them.
    #[command(subcommand)]
    Contact(crate::commands::contact::ContactCommand),
    /// Personal data: answer a data subject's request, or look up a former registrant.
    #[command(subcommand)]
    Privacy(crate::commands::privacy::PrivacyCommand),
    /// Cases about abuse, court orders and disputes, and their measures.
    #[command(subcommand)]
    Case(crate::commands::cases::CaseCommand),
    /// Undo many changes at once, such as those made with a stolen password.
    #[command(subcommand)]
    Undo(crate::commands::bulk::UndoCommand),
    /// Alarms for registrars whose domains change or leave unusually fast.
    #[command(subcommand)]
    Alarm(crate::commands::audit::mass_changes::AlarmCommand),
    /// Registry locks, which only the registrant's lock contacts can lift.
    #[command(subcommand)]
    RegistryLock(crate::commands::registry_lock::RegistryLockCommand),
    /// Verification of registrants: open cases, deadlines and decisions.
    #[command(subcommand)]
    Verification(crate::commands::verification::VerificationCommand),
    /// The disclosure queue: requests for data that is not public.
    ///
    /// The public form takes 10 requests an hour from one address, each of at most 256 KiB.
    #[command(subcommand)]
    Disclosure(crate::commands::disclosure::DisclosureCommand),
    /// Show who changed an object, when, why, and its earlier values. Works for deleted objects, too.
    #[command(subcommand)]
    History(crate::commands::audit::history::HistoryCommand),
    /// Take over TLDs from another registry, step by step: their data, zones, serials and DNSSEC keys.
    #[command(subcommand)]
    Move(commands::migration::MoveCommand),
    /// Import the domains of another registry from an escrow deposit or CSV files.
    #[command(subcommand)]
    Import(crate::commands::migration::ImportCommand),
    Export(crate::commands::migration::ExportArgs),
    /// Escrow deposits and reports to ICANN: what is due, what was delivered, and where they go.
    #[command(subcommand)]
    Duty(commands::duties::DutyCommand),
    /// The Trademark Clearinghouse: its lists, and the reports of registered names.
    #[command(subcommand)]
    Tmch(commands::clearinghouse::TmchCommand),
    /// List stored values that are beyond the limits of EPP and escrow.
    ///
    /// Earlier versions accepted them. This reads every object.
    #[command(after_long_help = "Example:\n  namingo-admin invalid-values")]
    InvalidValues(output::list::ListOptions),
    /// The commands that registrars sent over EPP and the API: when each arrived, and its result.
    #[command(subcommand)]
    EppLog(commands::audit::epp_log::EppLogCommand),
    /// Find the outcome of a command whose response was lost.
    Outcome(crate::commands::audit::outcome::OutcomeArgs),
    /// Show the latest commands and who ran them, or search for commands.
    Journal(crate::commands::audit::journal::JournalArgs),
    /// Speak EPP with a server, as a registrar does.
    Epp(Box<crate::commands::epp::EppArgs>),
    /// Run ICANN's registry tests against an EPP server or an escrow deposit.
    #[command(subcommand)]
    Rst(crate::commands::icann_rst::RstCommand),
    /// Write the manual pages of all commands.
    Manual(crate::commands::manual::ManualArgs),
    /// Print a script that completes commands in your shell.
    Completion(crate::commands::completion::CompletionArgs),
}

/// The definition of all commands, with the final help texts.
fn command_line() -> clap::Command {
    command_line_with(&Spans::new(input::time_spans::local_time()))
}

fn command_line_with(spans: &Spans) -> clap::Command {
    help_groups::arrange(dry_run::show_flag(mark_repeatable(spans.accept(Cli::command()))))
}

/// Says which options may be repeated. Their comments don't, because many of them also describe a list in the API.
fn mark_repeatable(command: clap::Command) -> clap::Command {
    let is_list = |arg: &Arg| {
        let has_one_kind_of_value = arg.get_value_names().is_none_or(|names| names.len() == 1);
        matches!(arg.get_action(), ArgAction::Append) && !arg.is_positional() && has_one_kind_of_value
    };
    let mark = |arg: Arg| match arg.get_help() {
        Some(help) if is_list(&arg) => {
            let help = format!("{help} [may be repeated]");
            arg.help(help)
        }
        _ => arg,
    };
    command.mut_args(mark).mut_subcommands(mark_repeatable)
}

/// Refuses `--dry-run` for a command that has none, before anything is done.
fn parse(matches: &ArgMatches) -> Result<Cli, clap::Error> {
    let mut cli = Cli::from_arg_matches(matches)?;
    cli.target.is_dry_run = cli.dry_run && dry_run::is_previewed(matches)?;
    Ok(cli)
}

/// Parses the program's arguments. Spans count from the registry's time.
async fn parse_arguments() -> Result<Cli, clap::Error> {
    let spans = Spans::new(input::time_spans::local_time());
    let cli = parse(&command_line_with(&spans).try_get_matches()?)?;
    if spans.resolved().is_empty() {
        return Ok(cli);
    }

    output::set_json(cli.json);
    let client = cli.target.with_environment().and_then(|target| target.client()).ok();
    let spans = Spans::new(input::time_spans::registry_time(client.as_ref()).await);
    let cli = parse(&command_line_with(&spans).try_get_matches()?)?;
    for sentence in spans.resolved() {
        output::aside(&sentence);
    }
    Ok(cli)
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let cli = match Box::pin(parse_arguments()).await {
        Ok(cli) => cli,
        Err(mut error) => {
            let words: Vec<String> =
                std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).collect();
            let is_help = error.exit_code() == 0;
            let hint = if is_help { None } else { guesses::hint(&command_line(), &words) };
            if hint.is_some() {
                // The parser goes by spelling alone: it takes `node` for `notice`.
                error.remove(clap::error::ContextKind::SuggestedSubcommand);
            }

            let status = output::usage(&error);
            if let Some(hint) = hint {
                output::note(&hint);
            }
            return ExitCode::from(status);
        }
    };
    let json = cli.json;
    output::set_json(json);
    match dry_run::finish(run(cli).await) {
        Ok(result) => {
            // a reader that stops early (`| head`) is fine
            let _ = result.print(json);
            ExitCode::from(result.status)
        }
        Err(stop) => {
            if json {
                output::json_error(&stop.json());
            } else {
                output::note(&format!("namingo-admin: {}", error_text(&stop)));
            }
            ExitCode::from(stop.exit_status())
        }
    }
}

/// An error may repeat an argument, and what a user has typed stays as it is.
fn error_text(error: &CliError) -> String {
    let text = error.to_string();
    if std::env::args_os().skip(1).any(|word| command_hint::has_command(&word.to_string_lossy())) {
        return text;
    }
    command_hint::complete(&text)
}

async fn run(cli: Cli) -> Result<CommandOutput, CliError> {
    let target = cli.target.with_environment()?;
    target.options().install();
    Box::pin(dispatch(cli.command, &target, cli.json)).await
}

/// Unlike [`run`], this sets nothing for the whole process, so tests that share one can call it.
async fn dispatch(command: Command, target: &TargetNode, is_json: bool) -> Result<CommandOutput, CliError> {
    match command {
        Command::Init(init) => Box::pin(init.run()).await,
        Command::Cluster(command) => command.run(target).await,
        Command::Status => commands::cluster::status::show_overview(target).await,
        Command::Whoami => commands::auth::user::whoami(target).await,
        Command::Promotion(command) => command.run(target).await,
        Command::Transfer(command) => command.run(target).await,
        Command::Doctor(command) => command.run(target).await,
        Command::Data(command) => command.run(target).await,
        Command::Backup(command) => command.run(target).await,
        Command::RestoreHold(command) => command.run(target).await,
        Command::Jobs(command) => command.run(target).await,
        Command::Mail(command) => command.run(target).await,
        Command::Drill(drill) => drill.run(target).await,
        Command::Clock(command) => command.run(target).await,
        Command::Branding(command) => command.run(target).await,
        Command::Settings(command) => command.run(target).await,
        Command::Maintenance(command) => command.run(target).await,
        Command::QueryRule(command) => command.run(target).await,
        Command::Notice(command) => command.run(target).await,
        Command::Tld(command) => command.run(target).await,
        Command::Zone(command) => command.run(target).await,
        Command::Billing(command) => command.run(target).await,
        Command::Price(command) => command.run(target).await,
        Command::EppLog(command) => command.run(target).await,
        Command::Report(command) => command.run(target).await,
        Command::Token(command) => command.run(target).await,
        Command::Registrar(command) => command.run(target).await,
        Command::User(command) => command.run(target).await,
        Command::Approval(command) => command.run(target).await,
        Command::Keys(command) => command.run(target).await,
        Command::Application(command) => command.run(target).await,
        Command::Domain(command) => command.run(target).await,
        Command::Host(command) => command.run(target).await,
        Command::Contact(command) => command.run(target).await,
        Command::Privacy(command) => command.run(target).await,
        Command::Case(command) => command.run(target).await,
        Command::RegistryLock(command) => command.run(target).await,
        Command::Undo(command) => command.run(target).await,
        Command::Alarm(command) => command.run(target).await,
        Command::Role(command) => command.run(target).await,
        Command::Verification(command) => command.run(target).await,
        Command::Disclosure(command) => command.run(target).await,
        Command::History(command) => command.run(target).await,
        Command::Move(command) => Box::pin(command.run(target)).await,
        Command::Import(command) => command.run(target).await,
        Command::Export(command) => command.run(target).await,
        Command::Duty(command) => command.run(target).await,
        Command::Tmch(command) => command.run(target).await,
        Command::InvalidValues(options) => commands::integrity::invalid_values::run(target, &options).await,
        Command::Outcome(command) => command.run(target).await,
        Command::Journal(command) => command.run(target).await,
        Command::Epp(command) => command.run(target, is_json),
        Command::Rst(command) => command.run(target),
        Command::Manual(command) => command.run(command_line()),
        Command::Completion(command) => command.run(command_line()),
    }
}
