//! Checks that the commands in the README's "Five minutes" work as written.

use std::{fs, os::unix::fs::symlink, path::Path, process::Command};
use tests::test_cluster::{TestCluster, program};

/// The ports of a node without `--port-offset`.
const PORTS: [u16; 3] = [7043, 7044, 7080];
/// Commands that build, start or stop the registry. Other tests cover them.
const SKIPPED: [&str; 5] = ["cargo ", "kill ", "data/time", "data/three", "target/debug/namingo-node"];

/// Returns the commands in that section.
fn commands(readme: &str) -> Vec<&str> {
    let tour = readme.split("## Five minutes").nth(1).and_then(|rest| rest.split("\n## ").next()).unwrap();
    let code = tour.lines().filter_map(|line| line.strip_prefix("    "));
    code.filter(|line| !SKIPPED.iter().any(|word| line.contains(word)) && !line.contains("bench")).collect()
}

#[test]
fn the_commands_of_the_readme_work() {
    let registry = TestCluster::start(1, 0);
    let place = tempfile::tempdir().unwrap();
    fs::create_dir_all(place.path().join("data")).unwrap();
    fs::create_dir_all(place.path().join("target")).unwrap();
    symlink(&registry.data_dir, place.path().join("data/dev")).unwrap();
    symlink(program("namingo-admin").parent().unwrap(), place.path().join("target/debug")).unwrap();
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    symlink(project.join("docs"), place.path().join("docs")).unwrap();
    let readme = fs::read_to_string(project.join("README.md")).unwrap();
    let commands = commands(&readme);
    assert!(commands.len() > 8, "{commands:?}");
    let mut plan = String::new();
    for command in commands {
        let shell = PORTS.iter().fold(command.replace("NUMBER", &plan), |text, port| {
            text.replace(&port.to_string(), &(port + registry.ports.offset).to_string())
        });
        let name = shell.split(' ').next().unwrap();
        let is_there = Command::new("sh").args(["-c", &format!("command -v {name}")]).output().unwrap();
        if !name.contains('/') && !is_there.status.success() {
            println!("SKIPPED: {name} is not installed; run tests/run");
            continue;
        }
        let ran = Command::new("sh").args(["-c", &shell]).current_dir(place.path()).output().unwrap();
        let output = String::from_utf8_lossy(&ran.stdout) + String::from_utf8_lossy(&ran.stderr);
        // curl ends its connection to DAS by a timeout, as the tour intends.
        let is_done = ran.status.success() || shell.contains("--max-time");
        assert!(is_done && !output.is_empty(), "$ {shell}\n{output}");
        if let Some((_, rest)) = output.split_once("--plan ") {
            plan = rest.split_whitespace().next().unwrap().to_owned();
        }
    }
}
