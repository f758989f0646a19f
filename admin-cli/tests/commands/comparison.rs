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
#[ignore = "slow: run with tests/run --all"]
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
#[ignore = "slow: run with tests/run --all"]
async fn an_empty_value_stays_null_beside_its_meaning() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let printed = run(&node, "registrar update alpha --allow-from 192.0.2.0/24 --dry-run --json").await;
    let change =
        json!({"field": "allowed from", "before": null, "after": "192.0.2.0/24", "empty": "not set"});
    let report: Value = serde_json::from_str(&printed).unwrap();
    assert_eq!(report["objects"], json!([{"object": "alpha", "changes": [change]}]));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_approval_says_where_a_domain_moves_even_if_it_is_outdated() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    run(&node, "tld create example --open --minimum-data").await;
    run(&node, "domain create salt.example --registrar alpha").await;
    Administrator::of(&node).await.run("domain move salt.example --to beta --reason TEXT", 4).await;

    let shown = run(&node, "approval show 1").await;
    assert!(shown.contains("salt.example: sponsor alpha -> beta"), "{shown}");

    run(&node, "domain hold salt.example --reason TEXT").await;
    let shown = run(&node, "approval show 1").await;
    assert!(shown.contains("sponsor alpha -> beta") && shown.contains("plan it again"), "{shown}");
}

const SELLER: &str = "billing seller --name Registry --street Quay --city Ede --country NL --vat-id NL001234567B01 \
    --bank-account EUR=NL91ABNA0417164300";
const NEW_IBAN: &str = "billing seller --bank-account EUR=DE89370400440532013000";

/// Before the rejection, and in its summary.
async fn assert_request_names(node: &Node, number: usize, value: &str) {
    let show = format!("approval show {number}");
    let shown = run(node, &show).await;
    assert!(shown.contains(value), "no {value} in {shown}");
    run(node, &format!("approval reject {number} --reason wrong")).await;
    let shown = run(node, &show).await;
    assert!(shown.contains(value), "no {value} in {shown}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn effects_have_the_values_and_the_text_has_them_once() {
    let node = Node::start().await;
    run(&node, SELLER).await;
    Administrator::of(&node).await.run(NEW_IBAN, 4).await;

    let line = "change invoice details: bank account EUR NL91 ABNA 0417 1643 00 (EUR) -> \
        DE89 3704 0044 0532 0130 00 (EUR)";
    for command in [format!("{NEW_IBAN} --dry-run"), "approval show 1".into()] {
        let reply: Value = serde_json::from_str(&run(&node, &format!("{command} --json")).await).unwrap();
        assert_eq!(reply["effects"], json!([line]));
        assert_eq!(run(&node, &command).await.matches("-> DE89").count(), 1);
    }

    node.advance_ms(registry::auth::approval::LIFETIME_MS);
    let expired = run(&node, "approval show 1").await;
    assert!(expired.contains("-> DE89") && expired.contains("is over"), "{expired}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_request_stays_readable_after_its_author_loses_access() {
    for loss in ["suspend operator --reason TEXT", "remove operator", "update operator --role auditor"] {
        let node = Node::start().await;
        run(&node, SELLER).await;
        Administrator::of(&node).await.run(NEW_IBAN, 4).await;
        run(&node, &format!("user {loss}")).await;

        assert_eq!(run_on(&node, &["approval", "approve", "1"]).await.status, 1, "{loss}");
        assert_request_names(&node, 1, "-> DE89 3704").await;
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_request_names_its_values_after_somebody_else_has_made_the_change() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    run(&node, SELLER).await;
    run(&node, "tld create example --open --minimum-data").await;
    run(&node, "domain create salt.example --registrar alpha").await;
    let author = Administrator::of(&node).await;

    let requests = [
        (NEW_IBAN, "bank account EUR = DE89 3704"),
        ("domain move salt.example --to beta --reason TEXT", "salt.example: sponsor = beta"),
        ("domain create pepper.example --registrar beta --reason TEXT", "pepper.example: sponsor = beta"),
        ("tld reserve example police --note ours", "police.example: note = ours"),
        ("privacy retention --unused-host-days 400", "unused_host_days = 400"),
        ("registrar update alpha --allow-from 192.0.2.0/24", "alpha: to add = 192.0.2.0/24"),
        ("billing profile alpha --group volume", "price group = volume"),
        ("user add max --role support", "create max: role = support"),
    ];
    for (index, (command, value)) in requests.into_iter().enumerate() {
        author.run(command, 4).await;
        run(&node, command).await;
        assert_request_names(&node, index + 1, value).await;
    }
}
