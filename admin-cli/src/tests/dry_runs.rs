//! Every command either has a dry run, which changes nothing and has the verdict of the real run, or refuses the flag.

use super::support::Node;
use crate::{
    Cli, command_line,
    dry_run::{self, EXCEPTIONS, Support},
    output::result::{CliError, CommandOutput},
};
use clap::{Command, CommandFactory};
use std::{collections::BTreeMap, fs};
use storage::Read;

/// These have a flag of their own, and need a backup or a cluster. Their tests are with those.
const TESTED_ELSEWHERE: [&str; 2] = ["backup restore", "cluster remove-node"];
/// What the session expects to find.
const FIRST_LINES: [&str; 5] = [
    "domain create example.test --registrar alpha --registrant demo-holder",
    "domain create bad.example --registrar alpha",
    "domain create bank.example --registrar alpha",
    "domain create nic.example --registrar alpha",
    "domain create worse.example --registrar alpha",
];

/// The commands without subcommands, each with its examples.
pub(super) type Leaves = BTreeMap<String, (Support, String)>;

fn collect(command: &Command, above: &[String], leaves: &mut Leaves) {
    for subcommand in command.get_subcommands() {
        let mut path = above.to_vec();
        path.push(subcommand.get_name().to_owned());
        collect(subcommand, &path, leaves);
        if !subcommand.has_subcommands() {
            let examples = subcommand.get_after_long_help().map(ToString::to_string).unwrap_or_default();
            leaves.insert(path.join(" "), (dry_run::support(subcommand, &path), examples));
        }
    }
}

fn leaves() -> Leaves {
    let mut leaves = Leaves::new();
    collect(&Cli::command(), &[], &mut leaves);
    leaves
}

fn find<'c>(program: &'c Command, words: &str) -> Option<&'c Command> {
    words.split(' ').try_fold(program, |command, word| command.find_subcommand(word))
}

#[test]
fn a_command_shows_the_flag_unless_it_is_listed_with_a_reason() {
    let program = command_line();
    for listed in EXCEPTIONS.iter().flat_map(|(_, all)| all.iter()) {
        assert!(find(&program, listed).is_some(), "there is no command {listed}");
    }
    for (name, (support, _)) in leaves() {
        let mut flags = find(&program, &name).unwrap().get_arguments();
        let is_shown = flags.any(|flag| flag.get_long() == Some("dry-run") && !flag.is_hide_set());
        assert_eq!(is_shown, !matches!(support, Support::Refused(_)), "{name}");
    }
}

#[test]
fn the_flag_is_refused_while_the_command_line_is_parsed() {
    let mut program = command_line();
    let mut parse = |line: &str| {
        let matches = program.try_get_matches_from_mut(line.split(' ')).unwrap();
        crate::parse(&matches).map(|cli| cli.target.is_dry_run).map_err(|error| error.to_string())
    };
    assert_eq!(parse("admin --dry-run user remove ada"), Ok(true));
    assert_eq!(parse("admin user remove ada"), Ok(false));
    assert_eq!(parse("admin billing close 2027-03 --dry-run"), Ok(false));
    for line in ["admin --dry-run keys rotate", "admin doctor --dry-run", "admin manual man --dry-run"] {
        assert!(parse(line).unwrap_err().contains("has no dry run"), "{line}");
    }

    // before the command, too, the flag reaches a command that has its own
    let matches = program.try_get_matches_from_mut("admin --dry-run billing close 2027-03".split(' '));
    let cli = crate::parse(&matches.unwrap()).unwrap();
    assert!(format!("{:?}", cli.command).contains("dry_run: true"));
}

fn released_session() -> String {
    let mut releases = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/interfaces")).unwrap();
    fs::read_to_string(releases.next().unwrap().unwrap().path().join("session.txt")).unwrap()
}

/// Runs a command line in this process.
pub(super) async fn run(
    program: &mut Command,
    node: &Node,
    line: &str,
    is_dry_run: bool,
) -> Result<CommandOutput, CliError> {
    let mut words = vec!["namingo-admin".to_owned(), format!("--data-dir={}", node.data_dir().display())];
    words.extend(shlex::split(line).unwrap_or_default());
    let matches =
        program.try_get_matches_from_mut(words).map_err(|error| CliError::Usage(error.kind().to_string()))?;

    // `parse` would derive all commands again for each line.
    let mut cli = <Cli as clap::FromArgMatches>::from_arg_matches(&matches).unwrap();
    cli.target.is_dry_run = is_dry_run;
    let target = cli.target.with_environment()?;
    dry_run::finish(Box::pin(crate::dispatch(cli.command, &target, cli.json)).await)
}

async fn status(program: &mut Command, node: &Node, line: &str, is_dry_run: bool) -> u8 {
    match run(program, node, line, is_dry_run).await {
        Ok(output) => output.status,
        Err(error) => error.exit_status(),
    }
}

/// Whether a line needs no shell and no input, and names no other node.
fn is_self_contained(line: &str) -> bool {
    let others =
        ["$", " < ", " > ", "|", "\\", " - ", "-stdin", "-prompt", "--endpoint", "--node", "--data-dir"];
    !others.iter().any(|part| format!("{line} ").contains(part))
}

/// A node with what the command lines expect to find.
pub(super) async fn prepared_node(program: &mut Command) -> Node {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta", "gamma"]).await;
    for line in ["tld create example --open --minimum-data", "tld create test --open"] {
        assert_eq!(status(program, &node, line, false).await, 0, "{line}");
    }
    node.create_contact("demo-holder");
    node
}

/// The commands that write to the registry.
pub(super) fn writing_leaves() -> Leaves {
    let mut leaves = leaves();
    leaves.retain(|name, (support, _)| {
        !matches!(support, Support::Refused(_)) && !TESTED_ELSEWHERE.contains(&name.as_str())
    });
    leaves
}

/// The lines of the last release's session and of all examples that can run here, each with the name of its command.
pub(super) fn sample_lines(leaves: &Leaves) -> Vec<(&str, String)> {
    // The session needs a shell to fill its own TLDs.
    let session = released_session().replace(".thin", ".example").replace(".shop", ".example");
    let mut lines = Vec::from(FIRST_LINES.map(str::to_owned));
    lines
        .extend(session.lines().filter_map(|line| line.get(1..)?.strip_prefix(" admin ")).map(str::to_owned));
    for (_, examples) in leaves.values() {
        let examples = examples.replace("\\\n", "");
        let commands = examples.lines().filter_map(|line| line.trim().strip_prefix("namingo-admin "));
        lines.extend(commands.map(str::to_owned));
    }

    let mut samples = Vec::new();
    for line in lines.iter().filter(|line| is_self_contained(line)) {
        // This node runs no jobs, so there is nothing to wait for.
        let line = line.trim_end_matches(" --wait").replace(" --dry-run", "");
        let is_its_command = |name: &str| format!("{line} ").starts_with(&format!("{name} "));
        if let Some(name) = leaves.keys().find(|name| is_its_command(name)) {
            samples.push((name.as_str(), line));
        }
    }
    samples
}

#[tokio::test]
async fn a_dry_run_changes_nothing_and_has_the_verdict_of_the_real_run() {
    let mut program = command_line();
    let node = prepared_node(&mut program).await;
    let leaves = writing_leaves();

    let index = || node.backend.store().view().header().index;
    let mut untried = leaves.clone();
    let mut failures = Vec::new();
    let mut writes = 0;
    for (name, line) in sample_lines(&leaves) {
        let (support, _) = &leaves[name];
        untried.remove(name);

        let before = index();
        let dry_line = format!("{line} --dry-run");
        let dry = status(&mut program, &node, &dry_line, *support == Support::Previewed).await;
        assert_eq!(index(), before, "{dry_line} has written");
        let real = status(&mut program, &node, &line, false).await;
        writes += usize::from(real == 0 && index() > before);
        if dry != real {
            failures.push(format!("{line}: the status is {real}, but {dry} in a dry run"));
        }
    }

    failures.extend(untried.keys().map(|name| format!("{name}: no example runs without a shell")));
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(writes >= 50, "only {writes} command lines succeeded");
}
