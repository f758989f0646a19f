//! `--dry-run` and `approval show` list both values of each field that changes, and no other field.

use crate::{run_cli::run_on, second_user::Administrator, support::Node};
use serde_json::{Value, json};
use std::{env, fs, path::Path};

async fn run(node: &Node, line: &str) -> String {
    let output = run_on(node, &Vec::from_iter(line.split(' '))).await;
    assert_eq!(output.status, 0, "{line}: {}{}", output.out, output.err);
    output.out
}

#[tokio::test]
async fn a_dry_run_compares_each_kind_of_record() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    fs::write(node.data_dir().join("password"), "a secret of the destination").unwrap();
    let folder = env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    let script = fs::read_to_string(Path::new(&folder).join("tests/commands/comparison.txt")).unwrap();
    let lines = Vec::from_iter(script.lines().filter(|line| !line.is_empty() && !line.starts_with('#')));

    let mut findings = Vec::new();
    for step in lines.chunk_by(|_, next| next.starts_with(' ')) {
        let (command, expected) = step.split_first().unwrap();
        if !expected.is_empty() {
            let printed = run(&node, &format!("{command} --dry-run")).await;
            let changes = printed.lines().filter(|line| line.contains(" -> ") || line.ends_with(" changes"));
            if changes.count() != expected.len() || !expected.iter().all(|it| printed.contains(it.trim())) {
                findings.push(format!("{command}\n{printed}"));
            }
        }
        run(&node, command).await;
    }
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

#[tokio::test]
async fn an_empty_value_stays_null_beside_its_meaning() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let printed = run(&node, "registrar update alpha --allow-from 192.0.2.0/24 --dry-run --json").await;
    let change =
        json!({"field": "allowed from", "before": null, "after": "192.0.2.0/24", "empty": "any address"});
    let report: Value = serde_json::from_str(&printed).unwrap();
    assert_eq!(report["objects"], json!([{"object": "alpha", "changes": [change]}]));
}

#[tokio::test]
async fn an_approval_says_where_a_domain_moves_even_if_it_is_outdated() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    run(&node, "tld create example --minimum-data").await;
    run(&node, "domain create salt.example --registrar alpha").await;
    Administrator::of(&node).await.run("domain move salt.example --to beta --reason TEXT", 4).await;

    let shown = run(&node, "approval show 1").await;
    assert!(shown.contains("salt.example: sponsor alpha -> beta"), "{shown}");

    run(&node, "domain hold salt.example --reason TEXT").await;
    let shown = run(&node, "approval show 1").await;
    assert!(shown.contains("sponsor alpha -> beta") && shown.contains("plan it again"), "{shown}");
}
