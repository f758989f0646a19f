//! Query rules on the page Usage.

use crate::harness::{Harness, assert_has, assert_lacks, confirm};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_limit_a_network_and_remove_its_rule() {
    let harness = Harness::new();
    let form = harness.get("administrator", "/query-rules/new?network=192.0.2.7%2F24").await;
    assert_has(&form, &["value=\"192.0.2.7/24\""]);

    let fields = [("network", "192.0.2.7/24"), ("quota", "777"), ("services", "rdap"), ("reason", "a study")];
    let review = harness.post("administrator", "/query-rules/new", &fields).await;
    assert_has(&review, &["Queries a day", "777"]);
    assert_lacks(&review, &["very wide"]);
    let everybody = [("network", "0.0.0.0/0"), ("quota", "777"), ("reason", "a study")];
    assert_has(
        &harness.post("administrator", "/query-rules/new", &everybody).await,
        &["very wide", "255.255.255.255"],
    );
    confirm(&harness, "administrator", &review).await;
    assert_has(&harness.get("administrator", "/usage").await, &["192.0.2.0/24", ">777<", "a study"]);

    let review = harness.post("administrator", "/query-rules/remove", &[("network", "192.0.2.0/24")]).await;
    confirm(&harness, "administrator", &review).await;
    assert_lacks(&harness.get("administrator", "/usage").await, &["a study"]);
}
