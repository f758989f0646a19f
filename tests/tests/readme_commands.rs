//! Checks that the commands of the README's tour and of the first tutorial work as written.

use std::{fs, os::unix::fs::symlink, path::Path, process::Command};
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

#[test]
fn the_commands_of_the_readme_work() {
    let registry = TestCluster::demo(1);
    let location = tempfile::tempdir().unwrap();
    fs::create_dir_all(location.path().join("data")).unwrap();
    fs::create_dir_all(location.path().join("target")).unwrap();
    symlink(&registry.data_dir, location.path().join("data/dev")).unwrap();
    symlink(program("namingo-admin").parent().unwrap(), location.path().join("target/debug")).unwrap();
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    symlink(project.join("docs"), location.path().join("docs")).unwrap();
    let readme = fs::read_to_string(project.join("README.md")).unwrap();
    let tutorial = fs::read_to_string(project.join("docs/tutorial/first-tld.md")).unwrap();
    let commands = [commands(&readme, "## A short tour"), commands(&tutorial, "## Sell a domain")].concat();
    assert!(commands.len() > 8, "{commands:?}");
    let mut plan = String::new();
    for command in commands {
        let shell = PORTS.iter().fold(command.replace("NUMBER", &plan), |text, port| {
            text.replace(&port.to_string(), &(port + registry.ports.offset).to_string())
        });
        let name = shell.split(' ').next().unwrap();
        let is_there = Command::new("sh").args(["-c", &format!("command -v {name}")]).output().unwrap();
        if !name.contains('/') && !is_there.status.success() {
            test_support::not_installed(name);
            continue;
        }
        let run = || Command::new("sh").args(["-c", &shell]).current_dir(location.path()).output().unwrap();
        if name == "dig" {
            // The zone is published a moment after the create.
            registry.wait_until("the domain is in the zone", || run().status.success());
        }
        let ran = run();
        let output = printed(&ran);
        assert!(ran.status.success() && !output.is_empty(), "$ {shell}\n{output}");
        if let Some((_, rest)) = output.split_once("--plan ") {
            plan = rest.split_whitespace().next().unwrap().to_owned();
        }
    }
}
