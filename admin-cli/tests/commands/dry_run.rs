//! What `--dry-run` prints. `src/tests/dry_runs.rs` compares the verdicts of all commands.

use crate::{
    run_cli::{run_ok, run_on},
    second_user::Administrator,
    support::Node,
};
use operations::doctor::{AcceptFinding, FindingStatus, RunDoctor};
use serde_json::json;
use std::fs;
use storage::Read;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_dry_run_requests_no_approval_and_prints_no_secret() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let operator = Administrator::of(&node).await;
    let index = || node.backend.store().view().header().index;
    let before = index();

    let printed = operator.run("registrar api-token create alpha --name shop --dry-run", 4).await;
    assert!(
        printed.contains("create API token shop") && printed.contains("would have to approve"),
        "{printed}"
    );
    assert!(!printed.contains("nmg_"), "{printed}");

    let printed = run_ok(&node, &["registrar", "create", "beta", "--name", "Beta", "--dry-run"]).await;
    assert!(printed.contains("create beta") && !printed.contains("shown only now"), "{printed}");

    let refused = run_on(&node, &["manual", "pages", "--dry-run"]).await;
    assert!(refused.status == 2 && refused.err.contains("has no dry run"), "{}", refused.err);
    assert!(!node.data_dir().join("pages").exists());
    assert_eq!(index(), before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_dry_run_covers_all_of_a_file() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;

    // the last label is in the second batch
    let labels: String = (0..500).map(|n| format!("label{n}\n")).collect();
    fs::write(node.data_dir().join("labels.txt"), labels + "no_label\n").unwrap();
    let refused = run_on(&node, &["tld", "block", "example", "--file", "labels.txt", "--dry-run"]).await;
    assert!(refused.status == 1 && refused.err.contains("no_label"), "{}{}", refused.out, refused.err);

    node.create_registrars(&["alpha"]).await;
    run_ok(&node, &["billing", "account", "alpha", "EUR"]).await;
    let payments = "registrar,amount,currency,reference\nalpha,1.00,EUR,one\nalpha,2.00,EUR,two\n";
    fs::write(node.data_dir().join("payments.csv"), payments).unwrap();
    let printed = run_ok(&node, &["billing", "pay", "--file", "payments.csv", "--dry-run"]).await;
    assert!(printed.contains("post 1.00 EUR") && printed.contains("post 2.00 EUR"), "{printed}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_dry_run_that_runs_the_doctor_reopens_no_finding() {
    let node = Node::start().await;
    let findings = node.request::<RunDoctor>(json!({})).await.findings;
    for finding in findings.iter().filter(|finding| finding.status != FindingStatus::Ok) {
        node.request::<AcceptFinding>(json!({ "id": finding.id, "reason": "known" })).await;
    }
    // This ends the finding that there is no TLD.
    run_ok(&node, &["tld", "create", "example", "--open"]).await;

    let index = || node.backend.store().view().header().index;
    let before = index();
    let refused = run_on(&node, &["doctor", "accept", "other", "--reason", "known", "--dry-run"]).await;
    assert!(refused.err.contains("no finding other"), "{}", refused.err);
    assert_eq!(index(), before);
    node.request::<RunDoctor>(json!({})).await;
    assert!(index() > before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_dry_run_does_not_tell_which_contacts_are_a_persons() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    run_ok(&node, &["tld", "create", "example", "--open"]).await;
    node.create_contact("ada-1");
    let request = ["privacy", "request", "ada@example.com", "--erase", "--reason", "ticket", "--dry-run"];
    let printed = run_ok(&node, &request).await;
    assert!(printed.contains("contacts: 1") && !printed.contains("ada-1"), "{printed}");
}
