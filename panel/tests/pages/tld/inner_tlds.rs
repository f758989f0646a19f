//! Reviews name the inner TLDs that they leave out, and a pause takes them along.

use crate::harness::{Harness, assert_has, assert_lacks, confirm};
use registry::{
    Command,
    auth::approval::{self, ApprovalGrant},
    tld::{Policy, TldCreate},
};

const STAFF: &str = "administrator";

fn create_inner(harness: &Harness, name: &str) {
    let create = TldCreate { name: name.into(), roid_suffix: "INNER".into(), policy: Policy::default() };
    harness.operate(Command::TldCreate(Box::new(create)));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn one_approval_pauses_the_inner_tlds_that_its_author_saw() {
    let harness = Harness::new();
    assert_lacks(&harness.get(STAFF, "/zones/example?form=pause").await, &["with_inner_tlds"]);
    create_inner(&harness, "co.example");
    let form = harness.get(STAFF, "/zones/example?form=pause").await.text;
    let checkbox = form.split('<').find(|tag| tag.contains("name=\"with_inner_tlds\"")).unwrap();
    assert!(checkbox.contains("checked"), "{checkbox}");

    let fields = [("until", "2026-01-10T12:00"), ("reason", "flood"), ("with_inner_tlds", "yes")];
    assert_has(
        &harness.post(STAFF, "/zones/example/pause", &fields[..2]).await,
        &["inner TLDs: .co.example."],
    );
    let review = harness.post(STAFF, "/zones/example/pause", &fields).await;
    assert_has(&review, &["co.example"]);
    assert_lacks(&review, &["inner TLDs"]);
    let request = confirm(&harness, STAFF, &review).await;

    create_inner(&harness, "or.example");
    assert_has(
        &harness.get(STAFF, &request.location).await,
        &["Pause the deadlines of .example, .co.example", "inner TLDs: .or.example."],
    );
    let number =
        approval::pending(&harness.view(), harness.now()).unwrap().into_iter().map(|it| it.0).max().unwrap();
    harness.operate(Command::ApprovalGrant(ApprovalGrant::new(number)));
    let is_paused = ["example", "co.example", "or.example"].map(|name| harness.tld(name).pause.is_some());
    assert_eq!(is_paused, [true, true, false]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_reservation_names_the_inner_tlds_that_still_sell_the_label() {
    let harness = Harness::new();
    create_inner(&harness, "co.example");
    let fields = [("name", "police"), ("zone", "example"), ("kind", "reserved")];
    assert_has(&harness.post(STAFF, "/reserved", &fields).await, &["inner TLDs: .co.example."]);
}
