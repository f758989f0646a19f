//! Parses every command of this program that the product's sources can print: in messages, help, mails and alerts.
//!
//! A command begins with the program's name, and ends with its backtick, line or string. To mention a command that is
//! not meant to be pasted, leave out the program's name.

use crate::Cli;
use clap::{Parser, error::ErrorKind};
use std::{fs, path::Path};

const PROGRAM: &str = "namingo-admin ";
const SKIPPED: [&str; 4] = ["target", "tests", "bench", "CHANGELOG.md"];
const SOURCES: [&str; 5] = ["rs", "ftl", "html", "yml", "json"];
/// The text of a refusal is part of the journal's digest, so it keeps its words. It is reworded when it is shown.
const IN_THE_JOURNAL: &str = "say who sells first: `namingo-admin money seller`";

/// The sources of the workspace, each with its text.
fn files() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for entry in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap()).unwrap() {
        collect(&entry.unwrap().path(), &mut found);
    }
    found
}

fn collect(path: &Path, found: &mut Vec<(String, String)>) {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    if name.starts_with('.') || SKIPPED.contains(&&*name) {
        return;
    }
    if path.is_dir() {
        fs::read_dir(path).unwrap().for_each(|entry| collect(&entry.unwrap().path(), found));
    } else if path.extension().is_some_and(|extension| SOURCES.iter().any(|known| extension == *known)) {
        let source = fs::read_to_string(path).unwrap();
        let source = source.split("#[cfg(test)]\nmod tests").next().unwrap();
        found.push((path.display().to_string(), source.to_owned()));
    }
}

fn commands(source: &str) -> Vec<String> {
    let lines = source.lines().map(str::trim_start).filter(|line| !line.starts_with("//"));
    let text = lines.collect::<Vec<_>>().join("\n");
    // Undo Rust's line continuations, then the shell's.
    let text = text.replace("\\\n", "").replace("\\\\\\n", "").replace("\\n", "\n").replace("\\\"", "'");
    let rests =
        text.split(PROGRAM).skip(1).filter(|rest| rest.starts_with(|c: char| c.is_lowercase() || c == '-'));
    rests.map(|rest| rest.split(['`', '"', '\n']).next().unwrap().trim().to_owned()).collect()
}

pub(super) fn parse(command: &str) -> Result<(), String> {
    let mut parts = command.split('{');
    let mut line = parts.next().unwrap().to_owned();
    for part in parts {
        // A placeholder that directly follows a word stands for optional flags.
        line += if line.ends_with(' ') { "1" } else { "" };
        line += part.split_once('}').map_or(part, |(_, rest)| rest);
    }
    let words = shlex::split(&line).ok_or("a quote is not closed")?;
    let words = words.iter().map(String::as_str).take_while(|word| !["<", ">", "|", "&&"].contains(word));
    match Cli::try_parse_from(["namingo-admin"].into_iter().chain(words)) {
        Ok(_) => Ok(()),
        Err(error) if error.kind() == ErrorKind::DisplayHelp => Ok(()),
        // The stand-in is not a valid value of every type.
        Err(error) if error.to_string().contains("invalid value '1'") && line != command => Ok(()),
        // The files of examples don't exist here.
        Err(error) if error.to_string().contains("neither a fingerprint nor a file") => Ok(()),
        Err(error) => Err(error.to_string().lines().take(2).collect()),
    }
}

#[test]
fn every_printed_command_parses() {
    assert_eq!(commands("\"run `namingo-admin zone \\\n   unfreeze {name}` now\""), ["zone unfreeze {name}"]);
    for broken in ["zone unfreeze", "zone melt {name}", "keys list --all", "cluster remove-node N"] {
        assert!(parse(broken).is_err(), "{broken}");
    }
    let mut found = Vec::new();
    for (file, source) in files() {
        let source = source.replace(IN_THE_JOURNAL, "");
        found.extend(commands(&source).into_iter().map(|command| (file.clone(), command)));
    }
    assert!(found.len() > 200, "only {} commands were found", found.len());
    let broken = found
        .iter()
        .filter_map(|(file, command)| Some(format!("{file}: {command}: {}", parse(command).err()?)));
    let broken: Vec<String> = broken.collect();
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}
