//! Checks that the commands of the README's tour and of the first tutorial work as written.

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
