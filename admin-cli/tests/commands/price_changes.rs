//! Tests the commands that change what registrars pay.

use crate::{run_cli::run_ok, support::Node};
use std::fs;

const POLICY: &str = r#"zone = "example"
currencies = ["EUR"]
price = [
  { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "EUR", class = "charity", create = "1.00", renew = "1.00", transfer = "1.00", restore = "standard" },
]
"#;

async fn plan(node: &Node, policy: &str) -> String {
    fs::write(node.data_dir().join("example.toml"), policy).unwrap();
    run_ok(node, &["tld", "plan", "example.toml"]).await
}

/// A node with prices, and a registrar that can pay them.
async fn start() -> Node {
    let node = Node::start().await;
    let out = plan(&node, POLICY).await;
    run_ok(&node, &["tld", "apply", "example.toml", "--plan", out.split_whitespace().last().unwrap()]).await;
    node.create_registrars(&["alpha"]).await;
    run_ok(&node, &["billing", "account", "alpha", "EUR", "--limit", "500.00"]).await;
    node
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_cheaper_class_shows_in_the_history() {
    let node = start().await;
    node.register("shop.example").await;
    let out =
        run_ok(&node, &["domain", "set-class", "shop.example", "--to", "charity", "--reason", "case 7"])
            .await;
    assert!(out.starts_with("shop.example is in the price class charity"), "{out}");
    let out = run_ok(&node, &["history", "domain", "shop.example"]).await;
    assert!(["domain_class", "case 7", "charity"].iter().all(|words| out.contains(words)), "{out}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_plan_says_what_a_lower_fee_over_needs() {
    let out = plan(&start().await, &format!("{POLICY}fee_over = {{ EUR = \"50.00\" }}")).await;
    assert!(out.contains("--reason, because fee_over falls to 50.00 EUR"), "{out}");
    assert!(out.contains("tld apply example.toml --reason TEXT --plan "), "{out}");
    assert!(out.contains("1 registrar"), "{out}");
}
