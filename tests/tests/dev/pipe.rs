//! A node belongs to `dev` only if its standard input is the pipe that the variables name, and it ends with that pipe.

use rustix::process::Signal;
use std::{
    fs::File,
    io::{self, PipeReader},
    os::{
        fd::OwnedFd,
        unix::{fs::MetadataExt, process::ExitStatusExt},
    },
    path::Path,
    process::{self, Command, Stdio},
};
use tests::{
    process::{Process, printed},
    test_cluster::{THIS_RELEASE, run_command},
};

const REFUSAL: &str = "only the dev command sets this";

fn inode(pipe: &PipeReader) -> u64 {
    File::from(OwnedFd::from(pipe.try_clone().unwrap())).metadata().unwrap().ino()
}

/// A node without a configuration, with the variables of a child of `dev`.
fn node(dir: &Path, parent: u32, inode: u64, input: impl Into<Stdio>) -> Command {
    let mut command = run_command(THIS_RELEASE, &dir.join("missing.toml"), 1);
    command
        .env("NAMINGO_DEV_PARENT", format!("{parent}:{inode}"))
        .env("NAMINGO_DEV_LOGIN_KEY", "1")
        .stdin(input);
    command
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn variables_of_dev_need_its_pipe_and_its_process() {
    let dir = tempfile::tempdir().unwrap();
    let (pipe, _writer) = io::pipe().unwrap();
    let (other_pipe, _other_writer) = io::pipe().unwrap();
    let file = File::create(dir.path().join("input")).unwrap();
    let own = process::id();

    let cases: [(u32, u64, Stdio, &str); 5] = [
        (own, inode(&pipe), Stdio::null(), REFUSAL),
        (own, inode(&pipe), other_pipe.into(), REFUSAL),
        (own, file.metadata().unwrap().ino(), file.into(), REFUSAL),
        (own + 1, inode(&pipe), pipe.try_clone().unwrap().into(), REFUSAL),
        // This one passes, and goes on to read its configuration.
        (own, inode(&pipe), pipe.try_clone().unwrap().into(), "missing.toml"),
    ];
    for (case, (parent, inode, input, message)) in cases.into_iter().enumerate() {
        let output = node(dir.path(), parent, inode, input).output().unwrap();
        assert_eq!(output.status.code(), Some(1), "case {case}: {output:?}");
        assert!(printed(&output).contains(message), "case {case}: {output:?}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_that_is_down_for_a_drill_ends_with_the_pipe() {
    let dir = tempfile::tempdir().unwrap();
    let (pipe, writer) = io::pipe().unwrap();
    let mut command = node(dir.path(), process::id(), inode(&pipe), pipe);
    let mut waiting = Process::spawn(command.env("NAMINGO_DOWN_MS", "60000"));

    drop(writer);
    assert_eq!(waiting.wait_for_exit().signal(), Some(Signal::KILL.as_raw()));
}
