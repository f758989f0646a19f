//! Every command and every argument is explained.

use crate::command_line;

fn collect_gaps(command: &clap::Command, path: &str, gaps: &mut Vec<String>) {
    let examples = command.get_after_long_help().map(ToString::to_string).unwrap_or_default();
    if !command.has_subcommands() && !examples.contains("namingo-admin ") {
        gaps.push(format!("{path} has no example"));
    }
    if command.get_about().is_none() {
        gaps.push(format!("{path} has no help"));
    }
    let blank = command.get_arguments().filter(|arg| arg.get_help().is_none());
    gaps.extend(blank.map(|arg| format!("{path}: {} has no help", arg.get_id())));
    for subcommand in command.get_subcommands() {
        collect_gaps(subcommand, &format!("{path} {}", subcommand.get_name()), gaps);
    }
}

#[test]
fn every_command_has_an_example_and_every_argument_has_help() {
    command_line().debug_assert();
    let mut gaps = Vec::new();
    collect_gaps(&command_line(), "namingo-admin", &mut gaps);
    assert!(gaps.is_empty(), "{}", gaps.join("\n"));
}

#[test]
fn the_help_says_which_options_may_be_repeated() {
    let program = command_line();
    let update = program.find_subcommand("domain").unwrap().find_subcommand("update").unwrap();
    let is_repeatable = |long| {
        let arg = update.get_arguments().find(|arg| arg.get_long() == Some(long)).unwrap();
        arg.get_help().unwrap().to_string().ends_with("[may be repeated]")
    };
    assert!(is_repeatable("add-ns") && !is_repeatable("registrant"));
}
