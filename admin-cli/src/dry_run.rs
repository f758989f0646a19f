//! `--dry-run`. Every command that writes has it, unless it is listed here with a reason.
//!
//! With the flag, a command's client sends each write to the route of its dry run, and the first one ends the command
//! with [`CallError::Previewed`]. So a command must be listed if it changes anything on this machine before that.

use crate::{
    Cli,
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput, UNCHANGED},
    },
};
use admin::CallError;
use clap::{Arg, ArgAction, ArgMatches, Command, CommandFactory, error::ErrorKind};
use operations::dry_run::DryRunReport;

/// The id of the global flag. A command that has a flag with this id does its dry run itself.
const ID: &str = "dry_run";
/// How many changes and effects the text shows.
const LINES_MAX: usize = 50;

const ONLY_READS: &str = "it changes nothing in the registry";
/// The last words of commands that only read.
const READING_WORDS: [&str; 6] = ["count", "history", "list", "search", "show", "status"];

/// The other commands without a dry run, by reason. Each stands for its subcommands, too.
pub const EXCEPTIONS: [(&str, &[&str]); 12] = [
    (
        ONLY_READS,
        &[
            "backup verify",
            "billing accounts",
            "billing invoice",
            "billing invoices",
            "billing reconcile",
            "billing report",
            "billing statement",
            "billing summary",
            "billing tax",
            "billing transactions",
            "case download",
            "case statistics",
            "cluster can-stop",
            "cluster traffic",
            "completion",
            "data check",
            "domain check",
            "domain exemptions",
            "domain pending",
            "duty destinations",
            "export",
            "history",
            "import compare",
            "import dry-run",
            "invalid-values",
            "journal",
            "outcome",
            "privacy registrant",
            "registrar balance",
            "registrar checklist",
            "registrar credentials",
            "report figures",
            "report sqlite",
            "tld diff",
            "tld export",
            "tld plan",
            "undo review",
            "user invitation",
            "user totp",
            "whoami",
            "zone export",
            "zone withheld",
        ],
    ),
    (
        "it writes files on this machine",
        &["init", "keys export", "keys import", "manual", "user certificate issue", "zone config"],
    ),
    (
        "it acts on nodes or their files, where no draft can stand in",
        &["backup", "clock", "cluster", "drill", "keys rotate"],
    ),
    ("its result depends on other servers", &["epp", "mail test", "rst", "zone delegation check"]),
    ("the mail server runs it", &["mail bounce"]),
    ("`tld plan` shows what it would do", &["tld apply"]),
    ("`import dry-run` shows what it would do", &["import run"]),
    ("`move dry-run` tries the data, and `move status` shows the next step", &["move"]),
    ("`report show` prints what it would send", &["report send"]),
    ("`restore-hold status` shows what is held", &["restore-hold discard"]),
    ("without --yes, it only shows what it would do", &["cluster recover", "cluster replace-node"]),
    ("without an option, it only shows what it would do", &["cluster upgrade"]),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Support {
    /// The node previews the command's request.
    Previewed,
    /// The command has a flag of its own.
    Own,
    /// With the reason.
    Refused(&'static str),
}

/// `path` has the words that lead to `command`, whose definition must be as it was derived.
pub fn support(command: &Command, path: &[String]) -> Support {
    if command.get_arguments().any(|arg| arg.get_id() == ID) {
        return Support::Own;
    }
    if command.has_subcommands() || READING_WORDS.contains(&command.get_name()) {
        return Support::Refused(ONLY_READS);
    }

    let leads_here = |listed: &str| {
        let mut levels = path.iter();
        listed.split(' ').all(|word| levels.next().is_some_and(|name| name == word))
    };
    let all = EXCEPTIONS.iter().flat_map(|(reason, all)| all.iter().map(move |listed| (*listed, *reason)));
    let closest = all.filter(|(listed, _)| leads_here(listed)).max_by_key(|(listed, _)| listed.len());
    closest.map_or(Support::Previewed, |(_, reason)| Support::Refused(reason))
}

/// The global flag is hidden. This shows it in the help of the commands that the node previews.
pub fn show_flag(program: Command) -> Command {
    program.mut_subcommands(|command| show_flag_below(command, &[]))
}

fn show_flag_below(command: Command, above: &[String]) -> Command {
    let mut path = above.to_vec();
    path.push(command.get_name().to_owned());
    if command.has_subcommands() {
        return command.mut_subcommands(|subcommand| show_flag_below(subcommand, &path));
    }
    if support(&command, &path) != Support::Previewed {
        return command;
    }
    let flag = Arg::new(ID).long("dry-run").action(ArgAction::SetTrue).help_heading(None::<&'static str>);
    command.arg(flag.help("Show what this would do, and change nothing"))
}

/// Whether the node is to preview the requests of a command line with `--dry-run`.
///
/// # Errors
/// The command has no dry run.
pub fn is_previewed(mut matches: &ArgMatches) -> Result<bool, clap::Error> {
    let program = Cli::command();
    let mut command = &program;
    let mut path = Vec::new();
    while let Some((name, below)) = matches.subcommand() {
        let Some(subcommand) = command.find_subcommand(name) else { break };
        path.push(name.to_owned());
        command = subcommand;
        matches = below;
    }

    match support(command, &path) {
        Support::Previewed => Ok(true),
        Support::Own => Ok(false),
        Support::Refused(reason) => {
            let message = format!("`{}` has no dry run: {reason}. Nothing was done.\n", path.join(" "));
            Err(clap::Error::raw(ErrorKind::ArgumentConflict, message))
        }
    }
}

/// Turns the preview that has ended a command into its output.
pub fn finish(result: Result<CommandOutput, CliError>) -> Result<CommandOutput, CliError> {
    match result {
        Err(CliError::Call(CallError::Previewed(report))) => render(&report),
        other => other,
    }
}

/// The exit status is that of the real run.
pub fn render(report: &DryRunReport) -> Result<CommandOutput, CliError> {
    if report.unchanged {
        return CommandOutput::new(report, format!("This is a dry run. {UNCHANGED}"));
    }

    let mut changes = Vec::new();
    for object in &report.objects {
        changes.extend(object.changes.iter().map(|change| format!("{}: {change}", object.object)));
    }

    let effects = operations::comparison::effects_beyond(&report.effects, &report.objects);
    let mut text = KeyValues::default()
        .with_each("would", effects.iter().take(LINES_MAX))
        .with_each("would change", changes.iter().take(LINES_MAX))
        .with_each("warning", &report.warnings)
        .text();
    let omitted = effects.len().saturating_sub(LINES_MAX) + changes.len().saturating_sub(LINES_MAX);
    if omitted > 0 {
        text += &format!("and {omitted} more; --json lists all\n");
    }
    text += "This is a dry run. Nothing was changed.";

    if !report.needs_approval {
        return CommandOutput::new(report, text);
    }
    Ok(CommandOutput::new(report, text + " A second user would have to approve.")?.awaiting_approval())
}
