//! The commands and keys of the guide to a small TLD exist, and `-h` leads with those commands.

use super::printed_commands::parse;
use crate::command_line;

const GUIDE: &str = include_str!("../../../docs/how-to/small-tld.md");

fn commands(text: &str) -> Vec<&str> {
    text.lines().filter_map(|line| line.strip_prefix("    namingo-admin ")).collect()
}

/// A command line without its arguments.
fn command_path(program: &clap::Command, line: &str) -> String {
    let mut command = program;
    let mut names = Vec::new();
    for word in line.split(' ') {
        let Some(subcommand) = command.find_subcommand(word) else { break };
        names.push(word);
        command = subcommand;
    }
    names.join(" ")
}

/// The headings and the first column of a help, after its usage.
fn outline(help: &str) -> Vec<&str> {
    let lines = help.lines().skip_while(|line| !line.starts_with("Usage:")).skip(1);
    let rows = lines.filter(|line| !line.is_empty() && !line.starts_with("   "));
    rows.filter_map(|row| row.trim_start().split("  ").next()).collect()
}

#[test]
fn its_commands_parse_and_lead_the_short_help() {
    let mut program = command_line();
    let mut expected = Vec::new();
    for section in GUIDE.split("\n## ").filter(|section| !commands(section).is_empty()) {
        expected.push(format!("{}:", section.lines().next().unwrap()));
        for line in commands(section) {
            assert_eq!(parse(line), Ok(()), "{line}");
            expected.push(command_path(&program, line));
        }
    }

    let help = program.render_help().to_string();
    let leading: Vec<&str> = outline(&help).into_iter().take_while(|row| *row != "Setup:").collect();
    assert_eq!(leading, expected);
}

#[test]
fn only_the_long_help_lists_every_command() {
    let long = command_line().render_long_help().to_string();
    let listed = outline(&long);
    for command in command_line().get_subcommands() {
        let name = command.get_name();
        assert!(listed.contains(&name), "{name} in {long}");
    }

    let short = command_line().render_help().to_string();
    let listed = outline(&short);
    assert!(listed.contains(&"init") && !listed.contains(&"price") && !listed.contains(&"rst"), "{short}");
}

#[test]
fn its_policy_is_valid() {
    let (_, rest) = GUIDE.split_once("```toml\n").unwrap();
    let (policy, _) = rest.split_once("```").unwrap();
    let diagnostics = operations::tld::read_policy(policy).diagnostics;
    assert!(diagnostics.is_empty(), "{diagnostics:#?}");
}
