//! Arranges the help: the program's commands in groups, and the connection options only where they are looked for.

use crate::target_node::OPTIONS_HEADING;
use clap::Command;
use std::fmt::Write;

const GROUPS: &[(&str, &[&str])] = &[
    ("Setup", &["init", "whoami", "doctor", "move", "import", "export", "branding"]),
    (
        "Cluster",
        &["status", "cluster", "data", "backup", "restore-hold", "keys", "jobs", "clock", "mail", "drill"],
    ),
    ("Registry", &["tld", "zone", "domain", "transfer", "application", "host", "contact"]),
    ("Registrar and user", &["registrar", "token", "notice", "maintenance", "user", "role", "approval"]),
    ("Billing", &["billing", "account", "invoice", "transaction", "price", "promotion"]),
    (
        "Compliance",
        &[
            "case",
            "registry-lock",
            "verification",
            "disclosure",
            "privacy",
            "duty",
            "tmch",
            "report",
            "invalid-values",
        ],
    ),
    ("Audit", &["audit", "history", "journal", "epp-log", "alarm", "undo", "outcome"]),
];
/// The width of the column with the names, and of a whole line.
const NAME_WIDTH: usize = 17;
const LINE_WIDTH: usize = 100;

pub fn arrange(program: Command) -> Command {
    // clap has only one heading for subcommands, so the template lists them itself.
    let header = *program.get_styles().get_header();
    let mut template = String::from("{about-with-newline}\n{usage-heading} {usage}\n");
    for (title, names) in GROUPS {
        let _ = writeln!(template, "\n{header}{title} commands:{header:#}");
        template.extend(names.iter().filter_map(|name| program.find_subcommand(name)).map(row));
    }

    let is_other = |command: &&Command| {
        !command.is_hide_set() && GROUPS.iter().all(|(_, names)| !names.contains(&command.get_name()))
    };
    let _ = writeln!(template, "\n{header}Other commands:{header:#}");
    template.extend(program.get_subcommands().filter(is_other).map(row));
    let _ = write!(template, "\n{header}Options:{header:#}\n{{options}}{{after-help}}");

    hide_connection_options(program.help_template(template))
}

fn row(command: &Command) -> String {
    let mut text = String::new();
    let mut line = format!("{:NAME_WIDTH$}", format!("  {} ", command.get_name()));
    for word in command.get_about().map(ToString::to_string).unwrap_or_default().split_whitespace() {
        if line.len() + 1 + word.len() > LINE_WIDTH {
            let _ = writeln!(text, "{line}");
            line = " ".repeat(NAME_WIDTH);
        }
        let _ = write!(line, " {word}");
    }
    text + &line + "\n"
}

/// Gives each command copies of the options that only `--help` shows. clap passes these down instead of the originals.
fn hide_connection_options(program: Command) -> Command {
    let options = program.get_arguments().filter(|arg| arg.get_help_heading() == Some(OPTIONS_HEADING));
    let options: Vec<_> = options.map(|arg| arg.clone().hide_short_help(true)).collect();
    program.mut_subcommands(|mut command| {
        for option in &options {
            if command.get_arguments().all(|own| own.get_id() != option.get_id()) {
                command = command.arg(option);
            }
        }
        command
    })
}
