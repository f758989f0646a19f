//! Checks that the commands of the README's tour and failover, and of the first tutorial, work as written.

use std::{env, fs, os::unix::fs::symlink, path::Path, process::Command};
use tests::{
    process::printed,
    test_cluster::{TestCluster, program},
};

/// The ports of a node without `--port-offset`.
const PORTS: [u16; 3] = [7043, 7053, 7080];

/// Returns the commands below a heading.
fn commands<'p>(page: &'p str, heading: &str) -> Vec<&'p str> {
    let section = page.split(heading).nth(1).and_then(|rest| rest.split("\n## ").next()).unwrap();
    section.lines().filter_map(|line| line.strip_prefix("    ")).collect()
}

/// The words of a line that are the same in every run.
fn without_numbers(line: &str) -> Vec<&str> {
    line.split_whitespace().filter(|word| !word.contains(|c: char| c.is_ascii_digit())).collect()
}

#[test]
fn the_failover_of_the_readme_prints_what_it_shows() {
    let readme = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../README.md")).unwrap();
    let commands = commands(&readme, "## Try a failover");
    assert_eq!(commands.len(), 2, "{commands:?}");
    assert_eq!(commands[0], "namingo-node dev --nodes 3 --minimal --data-dir data/three");
    let registry = TestCluster::start(3, 0);

    let drill = commands[1].strip_prefix("namingo-admin --data-dir data/three ").unwrap();
    let arguments: Vec<&str> = drill.split(' ').collect();
    let output = registry.admin(1, &arguments);

    let (_, section) = readme.split_once("## Try a failover").unwrap();
    let (_, sample) = section.split_once("```text\n").unwrap();
    let (sample, _) = sample.split_once("```").unwrap();
    let mut lines = output.lines();
    for shown in sample.lines() {
        let is_printed = lines.any(|line| without_numbers(line) == without_numbers(shown));
        assert!(is_printed, "no {shown:?} in\n{output}");
    }
}

#[test]
fn the_commands_of_the_readme_work() {
    let registry = TestCluster::demo(1);
    let location = tempfile::tempdir().unwrap();
    fs::create_dir_all(location.path().join("data")).unwrap();
    symlink(&registry.data_dir, location.path().join("data/dev")).unwrap();
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    symlink(project.join("docs"), location.path().join("docs")).unwrap();
    let readme = fs::read_to_string(project.join("README.md")).unwrap();
    let tutorial = fs::read_to_string(project.join("docs/tutorial/first-tld.md")).unwrap();
    let commands = [commands(&readme, "## A short tour"), commands(&tutorial, "## Sell a domain")].concat();
    assert!(commands.len() > 8, "{commands:?}");

    let programs = program("namingo-admin").parent().unwrap().to_owned();
    let path = format!("{}:{}", programs.display(), env::var("PATH").unwrap());
    let sh = |line: &str| {
        Command::new("sh")
            .args(["-c", line])
            .env("PATH", &path)
            .current_dir(location.path())
            .output()
            .unwrap()
    };
    let mut plan = String::new();
    for command in commands {
        let shell = PORTS.iter().fold(command.replace("NUMBER", &plan), |text, port| {
            text.replace(&port.to_string(), &(port + registry.ports.offset).to_string())
        });
        let name = shell.split(' ').next().unwrap();
        if !sh(&format!("command -v {name}")).status.success() {
            test_support::not_installed(name);
            continue;
        }
        if name == "dig" {
            // The zone is published a moment after the create.
            registry.wait_until("the domain is in the zone", || sh(&shell).status.success());
        }
        let ran = sh(&shell);
        let output = printed(&ran);
        assert!(ran.status.success() && !output.is_empty(), "$ {shell}\n{output}");
        if let Some((_, rest)) = output.split_once("--plan ") {
            plan = rest.split_whitespace().next().unwrap().to_owned();
        }
    }
}
