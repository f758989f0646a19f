//! Runs the manual's play with Ansible.

use crate::{run_cli::PROGRAM, second_user::as_root, support::Node};
use std::{path::Path, process::Command};

const ANSIBLE: &str = "/usr/bin/ansible-playbook";
const PLAY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/ansible/registry.yml");

/// The name of the task for each item that was reported as changed.
async fn play(node: &Node, options: &[&str]) -> Vec<String> {
    let programs = Path::new(PROGRAM).parent().unwrap();
    let mut command = Command::new(ANSIBLE);
    command.arg(PLAY).args(options).current_dir(node.data_dir()).env_clear();
    command.env("PATH", format!("{}:/usr/bin:/bin", programs.display())).env("LC_ALL", "C.UTF-8");
    command.env("HOME", node.data_dir()).env("NAMINGO_DATA_DIR", node.data_dir());
    let output = tokio::task::spawn_blocking(move || command.output().unwrap()).await.unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    assert!(output.status.success(), "{printed}{}", String::from_utf8_lossy(&output.stderr));

    let mut changed = Vec::new();
    for task in printed.split("TASK [").skip(1) {
        let (name, results) = task.split_once(']').unwrap();
        changed.extend(results.matches("changed: [localhost] => (item=").map(|_| name.to_owned()));
    }
    changed
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_play_reports_exactly_what_it_changes() {
    if !Path::new(ANSIBLE).exists() {
        return test_support::not_installed("ansible-playbook");
    }
    let node = Node::start().await;
    as_root(&node, "tld create example --open --minimum-data").await;
    let index = || node.backend.store().applied();

    let invite = "Invite the missing users";
    let all = ["Create the missing registrars", invite, invite, "Reserve names", "Add query rules"];
    let before = index();
    assert_eq!(play(&node, &["--check"]).await, all);
    assert_eq!(index(), before);
    assert_eq!(play(&node, &[]).await, all);

    let before = index();
    node.advance_ms(60_000);
    assert_eq!(play(&node, &[]).await, Vec::<String>::new());
    assert_eq!(index(), before);

    as_root(&node, "user update max --role abuse").await;
    as_root(&node, "query-rule remove 198.51.100.0/24").await;
    let before = index();
    assert_eq!(play(&node, &[]).await, ["Update users", "Add query rules"]);
    assert_eq!(index(), before + 2);
}
