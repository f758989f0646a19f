//! The DS records of a domain, from its registration on.

use crate::harness::{Harness, TestResponse, assert_has, confirm};

const USER: &str = "alpha-engineer";
const NAME: &str = "signed.example";

fn ds(key_tag: u16) -> String {
    format!("{key_tag} 13 2 {}", "AB".repeat(32))
}

async fn order(harness: &Harness, ds: &str) -> TestResponse {
    let fields = [("names", NAME), ("servers", "a.old.example.net b.old.example.net"), ("ds", ds)];
    harness.post(USER, "/domains/new", &fields).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_domain_is_registered_with_its_ds_records() {
    let harness = Harness::new();
    let refused = order(&harness, "12345 13").await;
    assert_has(&refused, &["is not a DS record", "12345 13</textarea>"]);
    assert_has(
        &order(&harness, &format!("other.example. IN DS {}", ds(1))).await,
        &["not for signed.example"],
    );

    confirm(&harness, USER, &order(&harness, &ds(12345)).await).await;
    assert_eq!(Vec::from_iter(harness.domain(NAME).ds.iter().map(|ds| ds.key_tag)), [12345]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_review_warns_if_only_the_old_ds_records_meet_only_new_servers() {
    let harness = Harness::new();
    confirm(&harness, USER, &order(&harness, &ds(1)).await).await;

    let new = "a.new.example.net b.new.example.net";
    let warning = "1 domain has DS records";
    for (servers, ds, warns) in [
        (new, ds(1), true),
        (new, format!("{}\n{}", ds(1), ds(2)), false),
        (new, String::new(), false),
        ("a.old.example.net b.new.example.net", ds(1), false),
    ] {
        let fields = [("servers", servers), ("ds", ds.as_str())];
        let review = harness.post(USER, &format!("/domains/{NAME}/update"), &fields).await;
        assert_has(&review, &["action=\"/apply\""]);
        assert_eq!(review.text.contains(warning), warns, "{fields:?}");
    }
    let bulk = [("names", NAME), ("act", "servers"), ("servers", new)];
    assert_has(&harness.post(USER, "/bulk", &bulk).await, &[warning]);
}
