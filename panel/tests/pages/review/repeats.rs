//! A change that is made already, or waits already, is not written again.

use crate::harness::{Harness, add_user, assert_has, assert_lacks, confirm};
use registry::auth::Role;
use std::sync::atomic::Ordering;

const REASON: (&str, &str) = ("reason", "case 4711");

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_equal_request_leads_to_the_one_that_waits() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    let review = async || harness.post("administrator", "/registrars/alpha/suspend", &[REASON]).await;
    assert!(confirm(&harness, "administrator", &review().await).await.location.starts_with("/approvals/1?"));

    let again = review().await;
    let index = harness.index();
    assert_eq!(confirm(&harness, "administrator", &again).await.location, "/approvals/1");
    assert_eq!(harness.index(), index);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_change_that_the_leader_has_gets_no_review_at_a_node_that_lags() {
    let harness = Harness::new();
    harness.fall_behind();
    let review = async || harness.post("administrator", "/registrars/alpha/suspend", &[REASON]).await;
    assert_eq!(confirm(&harness, "administrator", &review().await).await.status, 303);
    assert_has(&review().await, &["no changes"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_bulk_action_writes_only_the_domains_that_change() {
    let harness = Harness::new();
    let hold = async |names: &str| {
        let review = harness.post("support", "/bulk", &[("names", names), ("act", "hold"), REASON]).await;
        confirm(&harness, "support", &review).await
    };
    hold("alpha-name.test").await;
    let held = harness.domain("alpha-name.test");

    assert_has(&hold("alpha-name.test beta-name.test").await, &["2 of 2 domains completed"]);
    assert_eq!(harness.domain("alpha-name.test"), held);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_approved_request_no_longer_says_that_it_was_sent_for_approval() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    let review = harness.post("administrator", "/registrars/alpha/suspend", &[REASON]).await;
    let path = confirm(&harness, "administrator", &review).await.location;
    assert_has(&harness.get("administrator", &path).await, &["id=\"done\""]);

    let grant = registry::Command::ApprovalGrant(registry::auth::approval::ApprovalGrant::new(1));
    harness.run_ok(&harness.user("second").actor(""), grant);
    assert_lacks(&harness.get("administrator", &path).await, &["id=\"done\""]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_request_whose_row_is_not_found_is_not_called_saved() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    harness.fall_behind();
    let review = harness.post("administrator", "/registrars/alpha/suspend", &[REASON]).await;
    let path = confirm(&harness, "administrator", &review).await.location;
    assert!(path.starts_with("/approvals/1?done="), "{path}");
    assert_lacks(&harness.get("administrator", &path).await, &["id=\"done\""]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_page_with_a_secret_has_a_receipt_only_with_its_row() {
    let harness = Harness::new();
    let set_code = async |code: &str| {
        let review = harness.post("alpha-owner", "/domains/alpha-name.test/code", &[("code", code)]).await;
        let page = confirm(&harness, "alpha-owner", &review).await;
        assert_has(&page, &[code, "Copy it now"]);
        page
    };
    assert_has(&set_code("Kq7tR2xW5zD8mBv4nHs9cJe3").await, &["Transaction "]);

    harness.read_faults.loses_leader_after.store(true, Ordering::Relaxed);
    assert_lacks(&set_code("Zp4wN8cY2hF6rTs3kLd7vGb5").await, &["Transaction "]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_link_to_a_result_confirms_nothing_to_a_colleague() {
    let harness = Harness::new();
    let review = harness.post("administrator", "/registrars/alpha/suspend", &[REASON]).await;
    let path = confirm(&harness, "administrator", &review).await.location;
    assert_has(&harness.get("administrator", &path).await, &["id=\"done\""]);
    assert_lacks(&harness.get("support", &path).await, &["id=\"done\""]);
}
