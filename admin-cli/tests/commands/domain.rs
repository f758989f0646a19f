//! Tests the operator's commands for domains.

use crate::{
    program::{ask, done, page},
    support::Node,
};
use admin::wire::{Planned, Statement, TldApply, TldPlan};
use serde_json::json;

#[tokio::test]
async fn a_name_is_seen_and_acted_on() {
    let node = Node::start().await;
    done(&node, &["tld", "create", "example", "--minimum-data"]).await;
    node.accredit(&["alpha", "beta"]).await;
    node.register("shop.example").await;
    let why = "phishing, case 1207";
    let shown = page(
        &node,
        &[
            &["domain", "show", "shop.example"],
            &["domain", "lock", "shop.example", "--reason", why],
            &["domain", "unlock", "shop.example", "--reason", why],
            &["domain", "hold", "shop.example", "--reason", why],
            &["domain", "renew", "shop.example", "--years", "2", "--reason", why],
            &["domain", "move", "shop.example", "--to", "beta", "--reason", why],
            &["domain", "delete", "shop.example", "--reason", why],
            &["domain", "restore", "shop.example", "--reason", why],
        ],
    )
    .await;
    assert_eq!(shown, include_str!("domain.txt"));

    let history = page(&node, &[&["history", "domain", "shop.example"]]).await;
    assert_eq!(history, include_str!("history.txt"));
    let out = done(&node, &["history", "domain", "shop.example", "--changes", "2"]).await;
    assert!(out.ends_with("There are earlier changes: say --changes 10\n"), "{out}");
    let ran = ask(&node, &["history", "host", "ns1.shop.example"]).await;
    assert_eq!(
        (ran.status, ran.err.trim()),
        (1, "namingo-admin: ns1.shop.example does not exist (not_found)")
    );

    let ran = ask(&node, &["domain", "delete", "shop.example"]).await;
    assert_eq!((ran.status, ran.err.contains("--reason <TEXT>")), (2, true), "{}", ran.err);
    let ran = ask(&node, &["domain", "update", "shop.example", "--reason", why]).await;
    assert_eq!((ran.status, ran.err.contains("--add-ns")), (2, true), "{}", ran.err);
}

#[tokio::test]
async fn names_are_found_and_what_hangs_on_them_is_changed() {
    let node = Node::start().await;
    done(&node, &["tld", "create", "example", "--minimum-data"]).await;
    done(&node, &["tld", "create", "test"]).await;
    node.accredit(&["alpha", "beta"]).await;
    node.create_contact("sh8013");
    for name in ["bank.example", "my-bank.example", "shop.example"] {
        node.register(name).await;
    }
    let why = "ticket 914";
    let shown = page(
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
                why,
            ],
            &["domain", "update", "bank.example", "--add-ns", "ns1.shop.example", "--reason", why],
            &["host", "update", "ns1.shop.example", "--rename", "ns2.shop.example", "--reason", why],
            &["contact", "show", "sh8013", "--reason", "request of the police, 33/27"],
            &["contact", "lock", "sh8013", "--reason", why],
            &["registrar", "move-all", "alpha", "--to", "beta", "--reason", "alpha lost its accreditation"],
            &["domain", "list", "--registrar", "beta", "--ns", "ns2.shop.example"],
        ],
    )
    .await;
    assert_eq!(shown, include_str!("objects.txt"));
    let ran = ask(&node, &["contact", "show", "sh8013"]).await;
    assert_eq!((ran.status, ran.err.contains("--reason <TEXT>")), (2, true), "{}", ran.err);
    let ran = ask(&node, &["domain", "transfer", "shop.example", "--reject", "--reason", why]).await;
    assert_eq!((ran.status, ran.err.contains("(not_pending_transfer)")), (1, true), "{}", ran.err);
}

#[tokio::test]
async fn a_free_command_books_nothing_beside_its_list_price() {
    let node = Node::start().await;
    node.accredit(&["alpha"]).await;
    let file = r#"zone = "example"
        currencies = ["EUR"]
        price = [{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]"#;
    let Planned::Plan(plan) = node.ask::<TldPlan>(json!({"file": file, "lists": {}})).await else { panic!() };
    node.ask::<TldApply>(json!({"file": file, "lists": {}, "plan": plan.number, "reason": ""})).await;
    let ran = ask(&node, &["domain", "create", "a.example", "--registrar", "alpha", "--free", ""]).await;
    assert!(ran.err.contains("say why"), "{}", ran.err);
    done(&node, &["domain", "create", "a.example", "--registrar", "alpha", "--free", "prize"]).await;
    done(&node, &["domain", "renew", "a.example", "--free", "outage"]).await;
    done(&node, &["domain", "renew", "a.example", "--reason", "order"]).await;
    node.advance_ms(6 * 86_400_000);
    done(&node, &["domain", "delete", "a.example", "--reason", "abuse"]).await;
    done(&node, &["domain", "restore", "a.example", "--free", "mistake"]).await;
    let entries = node.ask::<Statement>(json!({"registrar": "alpha", "currency": "EUR"})).await.entries;
    let output: Vec<_> =
        entries.iter().map(|e| format!("{} {} {}", e.amount, e.list_price, e.reason)).collect();
    assert_eq!(output, ["0.00 60.00 mistake", "-9.50 9.50 order", "0.00 9.50 outage", "0.00 12.00 prize"]);
}
