//! `commands.txt`: the commands and flags of both programs, as in `namingo-admin epp check --kind VALUE`. A line that
//! ends in `= host` gives an allowed value, and `ARG` is the first positional argument, `ARG ARG` the second.
//!
//! A line that today's help doesn't show, such as a hidden alias, is probed. Each probe ends with `--help`. The parser
//! reads from left to right, so it has accepted all that stands before, and nothing is carried out.

use super::{Lines, check};
use std::{fs, process::Command};
use tests::test_cluster::program;

pub const FILE: &str = "commands.txt";
const PROGRAMS: [&str; 2] = ["namingo-admin", "namingo-node"];

/// Returns the output of a command line that the parser accepts, or the first line of its error.
fn parse(words: &[&str]) -> Result<String, String> {
    assert!(PROGRAMS.contains(&words[0]), "{} is no program", words[0]);
    let output = Command::new(program(words[0])).args(&words[1..]).arg("--help").output().unwrap();
    match output.status.code() {
        Some(0) => Ok(String::from_utf8(output.stdout).unwrap()),
        Some(2) => Err(String::from_utf8_lossy(&output.stderr).lines().next().unwrap_or_default().to_owned()),
        _ => panic!("{words:?}: {output:?}"),
    }
}

/// How many values a flag takes, from what follows its name: `<AMOUNT> [CURRENCY]` gives `VALUE [VALUE]`.
fn arity(placeholders: &str) -> String {
    let one = |word: &str| {
        let value = if word.starts_with('[') { "[VALUE]" } else { "VALUE" };
        format!("{value}{}", if word.ends_with("...") { "..." } else { "" })
    };
    placeholders.split_whitespace().map(one).collect::<Vec<_>>().join(" ")
}

fn probe(line: &str) -> Result<(), String> {
    let words: Vec<&str> = line.split(' ').collect();
    let end = words.iter().position(|word| word.starts_with('-') || *word == "ARG").unwrap_or(words.len());
    let (command, rest) = words.split_at(end);
    let with = |more: &[&str]| parse(&[command, more].concat()).map(drop);
    match rest {
        [] => with(&[]),
        ["ARG", "=", value] => with(&[value]),
        ["ARG", "ARG", "=", value] => with(&["1", value]),
        [flag, "=", value] => with(&[flag, value]),
        [flag] => with(&[flag]),
        [flag, "[VALUE]"] => with(&[flag]).and_then(|()| match with(&[&format!("{flag}=1")]) {
            Err(error) if !error.contains("invalid value") => Err(error),
            _ => Ok(()),
        }),
        [flag, "VALUE" | "VALUE...", ..] => {
            let error = match with(&[flag]) {
                Err(error) => error,
                // It takes values that begin with a hyphen, or none.
                Ok(()) => return with(&[&format!("{flag}=1")]),
            };
            let required = error.strip_prefix("error: a value is required for '");
            let found = required.and_then(|rest| rest.split('\'').next()?.split_once(' ')).ok_or(&*error)?;
            let found = arity(found.1);
            let released = rest[1..].join(" ");
            if found.starts_with(&released) { Ok(()) } else { Err(format!("it takes {found}")) }
        }
        _ => Err("this line is not understood".to_owned()),
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn commands_and_flags_are_still_accepted() {
    for invented in ["tld nothing", "tld list --nothing", "tld list --json VALUE", "completion ARG = nothing"]
    {
        assert!(probe(&format!("namingo-admin {invented}")).is_err(), "{invented} is accepted");
    }

    // A probe starts the program once or twice, and one help shows all lines of a command.
    let shown = if test_support::is_full_size() { record() } else { documented() };
    assert!(shown.contains("namingo-admin alarm list"), "the record lacks commands that only --help lists");
    check(FILE, |line| if shown.contains(line) { Ok(()) } else { probe(line) });
}

/// What the reference shows. `cli_reference_is_current` compares it with the help of every command, so this needs no
/// start of a program.
fn documented() -> Lines {
    let page = fs::read_to_string(tests::package_dir().join("../docs/reference/cli.md")).unwrap();
    let mut lines = Lines::new();
    for section in page.split("\n#").skip(1) {
        let (heading, help) = section.split_once("\n\n```text\n").expect(section);
        let command = Vec::from_iter(heading.split(' ').skip(1));
        let help = &help[help.find("\nUsage:").expect(section)..];
        // A line of an example can look like a flag.
        let help = help.split("\nExample").next().unwrap();
        add_command(&command, help, &Lines::new(), &mut lines);
    }
    lines
}

pub fn record() -> Lines {
    let mut lines = Lines::new();
    for program in PROGRAMS {
        describe(&[program], &global_flags(program), &mut lines);
    }
    lines
}

/// Adds what the help of a command and of its subcommands shows.
fn describe(command: &[&str], global: &Lines, lines: &mut Lines) {
    let help = parse(&[command, &["-h"]].concat()).unwrap();
    add_command(command, &help, global, lines);

    // A program's own `-h` may list only the common commands.
    let listing = if command.len() == 1 { parse(command).unwrap() } else { help };
    for subcommand in subcommands(&listing) {
        describe(&[command, &[subcommand]].concat(), global, lines);
    }
}

/// Adds a command with the arguments and flags in its help.
fn add_command(command: &[&str], help: &str, global: &Lines, lines: &mut Lines) {
    let name = command.join(" ");
    lines.insert(name.clone());

    // A description that begins in the next line, or goes on there, is joined to its row.
    let help = help.replace("\n          ", "  ");
    let mut heading = "";
    let mut positionals = 0;
    for row in help.lines().skip_while(|row| !row.starts_with("Usage:")) {
        let Some(row) = row.strip_prefix("  ") else {
            heading = row;
            continue;
        };
        let (head, text) = row.trim().split_once("  ").unwrap_or((row.trim(), ""));
        let values = text.split_once("[possible values: ").and_then(|(_, rest)| rest.split_once(']'));
        let values = values.into_iter().flat_map(|(list, _)| list.split(',')).map(str::trim);
        if heading == "Arguments:" {
            positionals += 1;
            for value in values {
                assert!(positionals <= 2, "{name}: only the values of two arguments can be probed");
                lines.insert(format!("{name}{} = {value}", " ARG".repeat(positionals)));
            }
        } else if head.starts_with('-') {
            let (flags, placeholders) = head.split_at(head.find(['<', '[']).unwrap_or(head.len()));
            let values: Vec<_> = values.collect();
            for flag in flags.split(',').map(str::trim) {
                // Global flags are recorded for the program, and for one command to show that they are global.
                let line = format!("{flag} {}", arity(placeholders)).trim_end().to_owned();
                let is_global = command.len() > 1 && global.contains(flag);
                if !is_global || ["namingo-admin tld list", "namingo-node dev"].contains(&&*name) {
                    lines.insert(format!("{name} {line}"));
                    lines.extend(values.iter().map(|value| format!("{name} {flag} = {value}")));
                }
            }
        }
    }
}

fn subcommands(help: &str) -> Vec<&str> {
    let mut names = Vec::new();
    let mut is_in_list = false;
    for row in help.lines().skip_while(|row| !row.starts_with("Usage:")) {
        let Some(row) = row.strip_prefix("  ") else {
            is_in_list = row.to_lowercase().ends_with("commands:");
            continue;
        };
        // A row that is indented further continues a description.
        if is_in_list && !row.starts_with(' ') {
            names.extend(row.split_whitespace().next().filter(|name| *name != "help"));
        }
    }
    names
}

/// The flags in a program's own help.
fn global_flags(program: &str) -> Lines {
    let help = parse(&[program, "-h"]).unwrap();
    let heads =
        help.lines().filter_map(|row| row.trim().split("  ").next()).filter(|head| head.starts_with('-'));
    heads.flat_map(|head| head.split([' ', ','])).map(str::to_owned).collect()
}
