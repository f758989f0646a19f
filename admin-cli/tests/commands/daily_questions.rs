//! The commands that answer daily questions, and spans for past times.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use registry::{DAY_MS, HOUR_MS};

/// The output, with single spaces.
async fn admin(node: &Node, line: &str) -> String {
    let output = run_ok(node, &Vec::from_iter(line.split(' '))).await;
    Vec::from_iter(output.split_whitespace()).join(" ")
}

async fn with_domain() -> Node {
    let node = Node::start().await;
    admin(&node, "tld create example --open --minimum-data").await;
    node.create_registrars(&["alpha", "beta"]).await;
    node.register("shop.example").await;
    node
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn daily_questions_have_answers() {
    let node = with_domain().await;
    admin(&node, "tld reserve example nic").await;
    admin(&node, "billing account alpha EUR --limit 50.00").await;
    node.advance_ms(340 * DAY_MS);

    for (line, expected) in [
        ("whoami", "every permission"),
        ("domain check shop.example new.example", "new.example yes"),
        ("domain check shop.example", "shop.example no"),
        ("domain check nic.example", "yes reserved: only staff"),
        ("domain check nic.example --registrar alpha", "nic.example no"),
        ("domain list --expiring", "shop.example"),
        ("registrar balance alpha", "50.00 EUR"),
        ("registrar balance beta", "beta has no account."),
        ("transfer list", "No transfer is pending."),
        ("promotion list", "There are no promotions."),
    ] {
        let output = admin(&node, line).await;
        assert!(output.contains(expected), "{line}: {output}");
    }
    assert!(!admin(&node, "domain list --expiring 14d").await.contains("shop.example"));
    assert_eq!(admin(&node, "status").await, admin(&node, "cluster status").await);
    assert_eq!(run_on(&node, &["billing", "invoices", "--registrar", "nobody"]).await.status, 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_span_counts_back_from_the_time_of_the_registry() {
    let node = with_domain().await;
    node.advance_ms(2 * HOUR_MS);
    node.register("later.example").await;

    let output = run_on(&node, &["journal", "--since", "1h"]).await;
    assert!(output.out.contains("later.example") && !output.out.contains("shop.example"), "{}", output.out);
    assert_eq!(output.err, format!("1h ago is {}\n", node.now().plus_ms(-HOUR_MS)));
    let earlier = run_on(&node, &["journal", "--since", "3h", "--until", "1h"]).await;
    assert!(
        earlier.out.contains("shop.example") && !earlier.out.contains("later.example"),
        "{}",
        earlier.out
    );
    assert_eq!(run_on(&node, &["tld", "pause", "example", "--until", "1h", "--reason", "r"]).await.status, 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_of_the_epp_log_says_what_it_understood() {
    let node = Node::start().await;
    let out = admin(&node, "epp-log list shop.example 07:02 UTC").await;
    let period = "for shop.example from 2027-01-15T07:02:00.000Z to 2027-01-15T07:03:00.000Z";
    assert!(out.contains(period) && out.contains("only by its first name"), "{out}");
}
