//! Arranges the help. `-h` has the commands of a small TLD, and `--help` has all commands in groups. The connection
//! options appear only where they are looked for.

use crate::target_node::OPTIONS_HEADING;
use clap::Command;
use std::fmt::Write;

/// What `-h` lists. All sections but the last are those of `docs/how-to/small-tld.md`.
const COMMON: &[(&str, &[&str])] = &[
    ("Every day", &["doctor", "approval list", "case list", "disclosure list", "billing import"]),
    ("Every month", &["billing close", "billing reconcile", "billing invoices", "backup verify"]),
    ("Every year", &["tld export", "tld plan", "tld apply", "keys rotate", "backup verify", "user list"]),
    ("On request", &["registrar onboard", "user invite", "domain show", "domain restore", "tld reserve"]),
    ("In an emergency", &["status", "zone status", "registrar freeze"]),
    ("Setup", &["init", "cluster", "drill", "move", "epp"]),
];
const COMMON_FOOTER: &str =
    "`namingo-admin --help` lists all commands. docs/how-to/small-tld.md explains the routine.";

const GROUPS: &[(&str, &[&str])] = &[
    ("Setup", &["init", "whoami", "doctor", "move", "import", "export", "settings", "branding"]),
    (
        "Cluster",
        &[
            "status",
            "cluster",
            "query-rule",
            "data",
            "backup",
            "restore-hold",
            "keys",
            "jobs",
            "clock",
            "mail",
            "drill",
        ],
    ),
    ("Registry", &["tld", "zone", "domain", "transfer", "application", "host", "contact"]),
    ("Registrar and user", &["registrar", "token", "notice", "maintenance", "user", "role", "approval"]),
    ("Billing", &["billing", "price", "promotion"]),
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
    ("Audit", &["history", "journal", "epp-log", "alarm", "undo", "outcome"]),
];
/// The width of the column with the names in `-h` and in `--help`, and of a whole line.
const COMMON_NAME_WIDTH: usize = 20;
const NAME_WIDTH: usize = 17;
const LINE_WIDTH: usize = 100;

pub fn arrange(program: Command) -> Command {
    // clap has only one heading for subcommands, and one template for `-h` and `--help`. So the lists take the place of
    // `before-help`, which has a short and a long form.
    let header = *program.get_styles().get_header();
    let mut template = String::from("{about-with-newline}\n{usage-heading} {usage}\n\n{before-help}");
    let _ = write!(template, "{header}Options:{header:#}\n{{options}}{{after-help}}");

    let common = common_commands(&program);
    let all = all_commands(&program);
    hide_connection_options(program.help_template(template).before_help(common).before_long_help(all))
}

fn common_commands(program: &Command) -> String {
    let header = *program.get_styles().get_header();
    let mut text = String::new();
    for (title, paths) in COMMON {
        let _ = writeln!(text, "{header}{title}:{header:#}");
        for path in *paths {
            let command = path.split(' ').try_fold(program, |parent, name| parent.find_subcommand(name));
            text.extend(command.map(|command| row(path, COMMON_NAME_WIDTH, command)));
        }
        text.push('\n');
    }
    text + COMMON_FOOTER
}

fn all_commands(program: &Command) -> String {
    let header = *program.get_styles().get_header();
    let named_row = |command: &Command| row(command.get_name(), NAME_WIDTH, command);
    let mut text = String::new();
    for (title, names) in GROUPS {
        let _ = writeln!(text, "{header}{title} commands:{header:#}");
        text.extend(names.iter().filter_map(|name| program.find_subcommand(name)).map(named_row));
        text.push('\n');
    }

    let is_other = |command: &&Command| GROUPS.iter().all(|(_, names)| !names.contains(&command.get_name()));
    let _ = writeln!(text, "{header}Other commands:{header:#}");
    text.extend(program.get_subcommands().filter(is_other).map(named_row));
    text.trim_end().to_owned()
}

fn row(name: &str, name_width: usize, command: &Command) -> String {
    let mut text = String::new();
    let mut line = format!("{:name_width$}", format!("  {name} "));
    for word in command.get_about().map(ToString::to_string).unwrap_or_default().split_whitespace() {
        if line.len() + 1 + word.len() > LINE_WIDTH {
            let _ = writeln!(text, "{line}");
            line = " ".repeat(name_width);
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
