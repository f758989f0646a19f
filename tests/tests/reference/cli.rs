//! The help of every command of both programs.

use super::Page;
use std::process::Command;
use tests::test_cluster::program;

fn help(words: &[&str]) -> String {
    let output =
        Command::new(program(words[0])).args(&words[1..]).arg("--help").env_clear().output().unwrap();
    assert!(output.status.success(), "{words:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

fn subcommands(help: &str) -> impl Iterator<Item = &str> {
    let is_list =
        |part: &&str| part.lines().next().is_some_and(|line| line.to_lowercase().ends_with("commands:"));
    let listed = help.split("\n\n").filter(is_list).flat_map(str::lines);
    let names =
        listed.filter(|line| indentation(line) == 2).filter_map(|line| line.split_whitespace().next());
    names.filter(|name| *name != "help")
}

/// The long flag, if this is the first line of an option.
fn flag(line: &str) -> Option<&str> {
    let is_option = matches!(indentation(line), 2 | 6) && line.trim_start().starts_with('-');
    line.split_whitespace().take(2).find(|word| is_option && word.starts_with("--"))
}

/// The help without the options in `global`, without empty lines between options, and without empty sections.
fn shorten(help: &str, global: &[&str]) -> String {
    let mut lines = Vec::<&str>::new();
    let mut skips = false;
    for line in help.lines().map(str::trim_end).filter(|line| !line.is_empty()) {
        if let Some(flag) = flag(line) {
            skips = global.contains(&flag);
        } else if indentation(line) == 0 {
            skips = false;
            lines.pop_if(|last| *last == "Options:");
        }
        if !skips {
            lines.push(line);
        }
    }
    lines.pop_if(|last| *last == "Options:");
    let is_heading = |line: &str| {
        line.starts_with("Usage:") || indentation(line) == 0 && line.ends_with(':') && !line.contains(". ")
    };
    lines.iter().map(|line| format!("{}{line}\n", if is_heading(line) { "\n" } else { "" })).collect()
}

/// The section of a command, followed by those of its subcommands.
fn sections(words: &[&str], global: &[&str]) -> String {
    let text = help(words);
    let level = "#".repeat(words.len().min(3) + 1);
    let mut all = format!("\n{level} {}\n\n```text\n{}```\n", words.join(" "), shorten(&text, global));
    let global = if words.len() == 1 {
        text.lines().filter_map(flag).filter(|flag| *flag != "--version").collect()
    } else {
        global.to_vec()
    };
    for name in subcommands(&text) {
        all += &sections(&[words, &[name]].concat(), &global);
    }
    all
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn cli_reference_is_current() {
    let generated = ["namingo-node", "namingo-admin"].map(|name| sections(&[name], &[])).concat();
    assert!(generated.contains("\n#### namingo-admin domain create\n"), "the subcommands were not found");
    Page::read("cli.md").assert_current(&generated);
}
