//! Staff are told what they override, and what it costs.

use crate::{
    launch::{advance, expect, word_after, write},
    second_user::Administrator,
    support::Node,
};

const POLICY: &str = r#"zone = "shop"
currencies = ["EUR"]
price = [{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]
drop_fee = { hours = 24, EUR = ["500.00", "100.00"] }
add_grace_days = 0
redemption_days = 0
restore_report_days = 0
pending_delete_days = 0
"#;

/// Gamma can spend 50.00. `one.shop` is reserved, and its drop fee has just begun.
async fn start() -> Node {
    let node = Node::start().await;
    node.create_registrars(&["gamma"]).await;
    write(&node, "shop.toml", POLICY);
    let plan = expect(&node, "tld plan shop.toml", 0, &[]).await;
    expect(&node, &format!("tld apply shop.toml --plan {}", word_after(&plan, "--plan ")), 0, &[]).await;
    expect(&node, "billing account gamma EUR --limit 62.00", 0, &[]).await;

    let plain =
        expect(&node, "domain create one.shop --registrar gamma", 0, &["Charge for gamma: 12.00 EUR"]).await;
    assert!(!plain.contains("Warning"), "{plain}");
    expect(&node, "domain delete one.shop --reason test", 0, &[]).await;
    expect(&node, "domain check one.shop --registrar gamma", 0, &["512.00 EUR (not enough funds)"]).await;
    expect(&node, "tld reserve shop one two", 0, &[]).await;
    node
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_step_names_the_reservation_the_charge_and_the_shortfall() {
    let node = start().await;
    let reserved = "reserved: only staff can register it";
    let shortfall = "over its credit limit by 462.00 EUR";
    let charge = "Charge for gamma: 512.00 EUR (registration 12.00, drop fee 500.00)";
    let create = "domain create one.shop --registrar gamma";
    expect(&node, "domain check one.shop", 0, &[reserved, "512.00 EUR"]).await;
    expect(&node, &format!("{create} --dry-run"), 0, &[reserved, shortfall]).await;

    let waiting = Administrator::of(&node).await.run(create, 4).await;
    assert!([reserved, shortfall, charge].iter().all(|part| waiting.contains(part)), "{waiting}");
    expect(&node, "approval show 1", 0, &[reserved, shortfall]).await;
    expect(&node, "approval approve 1", 0, &["for one.shop", reserved, shortfall, charge]).await;
    expect(&node, "domain renew one.shop --reason test", 0, &["9.50 EUR (renewal", "by 471.50 EUR"]).await;

    expect(&node, "domain hold one.shop --reason test", 0, &[]).await;
    expect(&node, "domain update one.shop --remove serverHold --reason test", 1, &["domain unhold one.shop"])
        .await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn unreserving_warns_of_a_missed_drop_fee() {
    let node = start().await;
    let in_time = expect(&node, "tld unreserve shop one --dry-run", 0, &[]).await;
    assert!(!in_time.contains("drop fee"), "{in_time}");

    advance(&node, 5);
    for line in ["tld unreserve shop one --dry-run", "tld unreserve shop one two"] {
        expect(&node, line, 0, &["missed some or all of it: one.shop."]).await;
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_dry_run_of_an_import_states_what_its_renewals_will_cost() {
    let node = start().await;
    std::fs::create_dir(node.data_dir().join("files")).unwrap();
    write(
        &node,
        "files/domains.csv",
        "name,created,expiry,registrar\nold.shop,1989-01-01,1990-01-01,gamma\n",
    );
    expect(&node, "import dry-run files", 0, &["38 years, 361.00 EUR"]).await;

    expect(&node, "import run files --reason test", 0, &[]).await;
    advance(&node, 1);
    expect(&node, "billing accounts", 0, &["-373.00"]).await;
}
