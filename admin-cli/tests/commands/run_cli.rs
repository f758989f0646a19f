//! Runs the program, and returns its status and output.

use crate::support::Node;
use std::{
    io::Write,
    path::Path,
    process::{Command, Output, Stdio},
};

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_namingo-admin");

pub struct RunOutput {
    pub status: i32,
    pub out: String,
    pub err: String,
}

impl From<Output> for RunOutput {
    fn from(output: Output) -> RunOutput {
        RunOutput {
            status: output.status.code().unwrap(),
            out: String::from_utf8(output.stdout).unwrap(),
            err: String::from_utf8(output.stderr).unwrap(),
        }
    }
}

/// Runs the program on a separate thread, so that the runtime's threads can serve the node.
pub async fn run(dir: &Path, input: &str, arguments: &[&str]) -> RunOutput {
    let dir = dir.to_owned();
    let input = input.to_owned();
    let arguments: Vec<String> = arguments.iter().map(|a| (*a).to_owned()).collect();
    tokio::task::spawn_blocking(move || {
        let mut child = Command::new(PROGRAM)
            .current_dir(dir)
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        // A program that reads no input may end before it is written.
        let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
        RunOutput::from(child.wait_with_output().unwrap())
    })
    .await
    .unwrap()
}

/// Runs a command against the node. The working directory is its data directory.
pub async fn run_on(node: &Node, arguments: &[&str]) -> RunOutput {
    run(node.data_dir(), "", &[&["--data-dir", "."], arguments].concat()).await
}

pub async fn run_ok(node: &Node, arguments: &[&str]) -> String {
    let output = run_on(node, arguments).await;
    assert_eq!(output.status, 0, "{arguments:?}: {}{}", output.out, output.err);
    assert_eq!(output.err, "");
    output.out
}

pub fn svtrid(text: &str) -> &str {
    text.split_once("svTRID ").unwrap().1.split(')').next().unwrap()
}

/// The commands and their output, as in a terminal.
pub async fn transcript(node: &Node, commands: &[&[&str]]) -> String {
    let mut page = String::new();
    for command in commands {
        let quoted =
            |word: &&str| if word.contains(' ') { format!("\"{word}\"") } else { (*word).to_owned() };
        let words: Vec<_> = command.iter().map(quoted).collect();
        page += &format!("$ namingo-admin {}\n{}\n", words.join(" "), run_ok(node, command).await);
    }
    page
}

/// Runs the program with only these environment variables. Returns its output, followed by its errors.
pub fn output(dir: &Path, variables: &[(&str, &str)], line: &str) -> String {
    let mut command = Command::new(PROGRAM);
    command.env_clear().envs(variables.iter().copied()).current_dir(dir).args(line.split_whitespace());
    let output = command.output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}
