//! Tests the operator's commands for domains.

use crate::{
    run_cli::{run_ok, run_on, transcript},
    support::Node,
};
use operations::{
    billing::ShowStatement,
    tld::{ApplyPolicy, PlanPolicy, PolicyPlanned},
};
use serde_json::json;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn shows_and_changes_a_domain() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    node.create_registrars(&["alpha", "beta"]).await;
    node.register("shop.example").await;
    let reason = "phishing, case 1207";
    let shown = transcript(
        &node,
        &[
            &["domain", "show", "shop.example"],
            &["domain", "lock", "shop.example", "--reason", reason],
            &["domain", "unlock", "shop.example", "--reason", reason],
            &["domain", "hold", "shop.example", "--reason", reason],
            &["domain", "renew", "shop.example", "--years", "2", "--reason", reason],
            &["domain", "move", "shop.example", "--to", "beta", "--reason", reason],
            &["domain", "delete", "shop.example", "--reason", reason],
            &["domain", "restore", "shop.example", "--reason", reason],
        ],
    )
    .await;
    assert_eq!(shown, include_str!("domain.txt"));

    let history = transcript(&node, &[&["history", "domain", "shop.example"]]).await;
    assert_eq!(history, include_str!("history.txt"));
    let out = run_ok(&node, &["history", "domain", "shop.example", "--limit", "2"]).await;
    assert!(out.lines().last().unwrap().starts_with("There are more: use --cursor "), "{out}");
    let output = run_on(&node, &["history", "host", "ns1.shop.example"]).await;
    assert_eq!(
        (output.status, output.err.trim()),
        (1, "namingo-admin: ns1.shop.example does not exist (not_found)")
    );

    let output = run_on(&node, &["domain", "delete", "shop.example"]).await;
    assert_eq!((output.status, output.err.contains("--reason <TEXT>")), (2, true), "{}", output.err);
    let output = run_on(&node, &["domain", "update", "shop.example", "--reason", reason]).await;
    assert_eq!((output.status, output.err.contains("--add-ns")), (2, true), "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn finds_domains_and_changes_their_hosts_and_contacts() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    run_ok(&node, &["tld", "create", "test", "--open"]).await;
    node.create_registrars(&["alpha", "beta"]).await;
    node.create_contact("sh8013");
    for name in ["bank.example", "my-bank.example", "shop.example"] {
        node.register(name).await;
    }
    let reason = "ticket 914";
    let shown = transcript(
        &node,
        &[
            &["domain", "list", "--limit", "2"],
            &["domain", "search", "bank*"],
            &["domain", "count", "--registrar", "alpha", "--expires-before", "2028-04-01"],
            &[
                "host",
                "create",
                "ns1.shop.example",
                "--registrar",
                "alpha",
                "--address",
                "192.0.2.1",
                "--reason",
                reason,
            ],
            &["domain", "update", "bank.example", "--add-ns", "ns1.shop.example", "--reason", reason],
            &["host", "update", "ns1.shop.example", "--rename", "ns2.shop.example", "--reason", reason],
            &["contact", "show", "sh8013", "--reason", "request of the police, 33/27"],
            &["contact", "lock", "sh8013", "--reason", reason],
            &["registrar", "move-all", "alpha", "--to", "beta", "--reason", "alpha lost its accreditation"],
            &["domain", "list", "--registrar", "beta", "--ns", "ns2.shop.example"],
        ],
    )
    .await;
    assert_eq!(shown, include_str!("objects.txt"));
    let output = run_on(&node, &["contact", "show", "sh8013"]).await;
    assert_eq!((output.status, output.err.contains("--reason <TEXT>")), (2, true), "{}", output.err);
    let output = run_on(&node, &["domain", "transfer", "shop.example", "--reject", "--reason", reason]).await;
    assert_eq!((output.status, output.err.contains("(not_pending_transfer)")), (1, true), "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_fee_waiver_posts_only_the_list_price() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let file = r#"zone = "example"
        currencies = ["EUR"]
        price = [{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]"#;
    let PolicyPlanned::Plan(plan) = node.request::<PlanPolicy>(json!({"file": file, "lists": {}})).await
    else {
        panic!()
    };
    node.request::<ApplyPolicy>(json!({"file": file, "lists": {}, "plan": plan.number, "reason": ""})).await;
    let ran =
        run_on(&node, &["domain", "create", "a.example", "--registrar", "alpha", "--waive-fee", ""]).await;
    assert!(ran.err.contains("a reason is required"), "{}", ran.err);
    run_ok(&node, &["domain", "create", "a.example", "--registrar", "alpha", "--waive-fee", "prize"]).await;
    run_ok(&node, &["domain", "renew", "a.example", "--waive-fee", "outage"]).await;
    run_ok(&node, &["domain", "renew", "a.example", "--reason", "order"]).await;
    node.advance_ms(6 * 86_400_000);
    run_ok(&node, &["domain", "delete", "a.example", "--reason", "abuse"]).await;
    run_ok(&node, &["domain", "restore", "a.example", "--waive-fee", "mistake"]).await;
    let entries =
        node.request::<ShowStatement>(json!({"registrar": "alpha", "currency": "EUR"})).await.entries;
    let output: Vec<_> =
        entries.iter().map(|e| format!("{} {} {}", e.amount, e.list_price, e.reason)).collect();
    assert_eq!(output, ["0.00 60.00 mistake", "-9.50 9.50 order", "0.00 9.50 outage", "0.00 12.00 prize"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn lifting_one_measure_names_the_one_that_remains() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    node.create_registrars(&["alpha"]).await;
    node.register("shop.example").await;
    for (command, expected) in [
        ("update --add serverDeleteProhibited --json", r#""measure": "update""#),
        ("lock --json", r#""cause": "staff""#),
        ("unlock", "still restricted by: staff update"),
        ("lock", "is locked"),
        ("update --remove serverDeleteProhibited", "still restricted by: staff lock"),
        ("unlock", "is unlocked"),
    ] {
        let line = format!("domain {command} shop.example --reason test");
        let arguments: Vec<&str> = line.split(' ').collect();
        let shown = transcript(&node, &[&arguments[..]]).await;
        assert!(shown.contains(expected), "{shown}");
    }

    let partial = json!({"name": "shop.example", "measure": "lock", "add": ["serverHold"], "reason": "test"});
    let partial: operations::domain::UpdateDomain = serde_json::from_value(partial).unwrap();
    assert!(node.client.call(&partial).await.unwrap_err().to_string().contains("a lock must"));
}
