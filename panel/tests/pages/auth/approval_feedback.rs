//! What the author and the approver of a request learn from each other, and where a waiting request shows.

use crate::harness::{Harness, add_user, assert_has, assert_lacks, confirm};
use operations::auth::approval_request;
use registry::{
    Command, DAY_MS,
    auth::{Role, approval},
    domain::DomainDelete,
};

const AUTHOR: &str = "administrator";
const APPROVER: &str = "second";

fn with_deletions(names: &[&str]) -> Harness {
    let harness = Harness::new();
    harness.operate(add_user(APPROVER, Role::Administrator, None));
    harness.log_in(APPROVER, 10);
    for name in names {
        harness.operate(Harness::create_domain(name, "alpha"));
        let delete = Command::DomainDelete(DomainDelete { name: (*name).into(), cltrid: None });
        harness.run_ok(&harness.user(AUTHOR).actor("ticket 7"), approval_request(delete));
    }
    harness
}

fn pending(harness: &Harness) -> usize {
    approval::pending(&harness.view(), harness.now()).unwrap().len()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_rejection_needs_a_reason_which_its_author_reads() {
    let harness = with_deletions(&["one.example"]);
    let refused = harness.post(APPROVER, "/approvals/1", &[("say", "refuse"), ("reason", " ")]).await;
    assert_eq!((refused.status, pending(&harness)), (422, 1));
    assert_has(&harness.get(AUTHOR, "/approvals/1").await, &["<dt>Expires"]);

    harness.post(APPROVER, "/approvals/1", &[("say", "refuse"), ("reason", "still in use")]).await;
    assert_lacks(&harness.get(AUTHOR, "/approvals/1").await, &["<dt>Expires"]);
    assert_has(
        &harness.get(AUTHOR, "/").await,
        &["Your request was rejected", "/approvals/1", "still in use"],
    );
    assert_has(&harness.get(AUTHOR, "/approvals/1").await, &["Rejected by", "still in use"]);
    assert_lacks(&harness.get(APPROVER, "/").await, &["Your request was rejected"]);
    assert!(approval::rejected_since(&harness.view(), harness.now().plus_ms(DAY_MS)).unwrap().is_empty());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_withdrawal_is_no_rejection() {
    let harness = with_deletions(&["one.example"]);
    assert_eq!(harness.post(AUTHOR, "/approvals/1", &[("say", "refuse")]).await.status, 303);
    assert_lacks(&harness.get(AUTHOR, "/").await, &["Your request was rejected"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_object_shows_staff_its_waiting_requests() {
    let harness = with_deletions(&["one.example"]);
    let review = harness.post(AUTHOR, "/registrars/beta/suspend", &[("reason", "unpaid")]).await;
    confirm(&harness, AUTHOR, &review).await;

    assert_has(&harness.get(APPROVER, "/domains/one.example").await, &["href=\"/approvals/1\""]);
    assert_has(&harness.get(APPROVER, "/registrars/beta").await, &["href=\"/approvals/2\""]);
    assert_lacks(&harness.get(APPROVER, "/domains/alpha-name.test").await, &["href=\"/approvals/"]);
    assert_lacks(&harness.get("alpha-owner", "/domains/one.example").await, &["href=\"/approvals/"]);

    harness.post(AUTHOR, "/approvals/1", &[("say", "refuse")]).await;
    assert_lacks(&harness.get(APPROVER, "/domains/one.example").await, &["href=\"/approvals/"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_decision_on_a_batch_says_what_it_covers() {
    let harness = with_deletions(&["one.example", "two.example", "three.example"]);
    let page = harness.get(APPROVER, "/approvals/1").await;
    assert_has(&page, &["and 2 more", "href=\"/approvals/3\"", "All 3 domains", "Only one.example"]);
    let place = |text: &str| page.text.find(text).unwrap();
    assert!(place("approve all 3 domains") < place("Approve only one.example"));

    harness.post(APPROVER, "/approvals/1", &[("say", "refuse"), ("all", "no"), ("reason", "paid")]).await;
    assert_eq!(pending(&harness), 2);

    assert_eq!(
        harness.post(APPROVER, "/approvals/2", &[("say", "refuse"), ("all", "yes")]).await.status,
        422
    );
    let fields = [("say", "refuse"), ("all", "yes"), ("reason", "wrong list")];
    let review = harness.post(APPROVER, "/approvals/2", &fields).await;
    assert_has(&review, &["Reject: Delete 2 domains", "wrong list"]);
    confirm(&harness, APPROVER, &review).await;
    assert_eq!(pending(&harness), 0);

    let inbox = harness.get(AUTHOR, "/").await;
    assert_has(&inbox, &["Reason: paid", "and 1 more"]);
    assert_eq!(inbox.text.matches("wrong list").count(), 1);
}
