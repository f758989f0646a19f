//! A refusal advises only what its reader can do.

use crate::harness::{Harness, assert_has, assert_lacks};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_registrars_contact_is_no_reason_for_a_transfer() {
    let harness = Harness::new();
    let fields = [("names", "new.test"), ("sponsor", "alpha"), ("owner", "beta-owner"), ("reason", "agreed")];
    let page = harness.post("administrator", "/domains/new", &fields).await;
    assert_has(&page, &["Use a contact of the domain’s registrar."]);
    assert_lacks(&page, &["Request a transfer"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_and_registrars_get_their_own_remedy() {
    let harness = Harness::new();
    let fields = [
        ("name", "ns2.beta-dns.example"),
        ("addresses", "192.0.2.8"),
        ("sponsor", "alpha"),
        ("reason", "agreed"),
    ];
    assert_has(&harness.post("alpha-owner", "/hosts/new", &fields).await, &["Request a transfer"]);
    let page = harness.post("administrator", "/hosts/new", &fields).await;
    assert_has(&page, &["Only its own registrar can use or change it."]);
    assert_lacks(&page, &["Request a transfer"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_missing_domain_is_not_to_be_created_for_its_transfer() {
    let fields = [("name", "nowhere.example"), ("code", "Kq7.tR2_xW5+zD8m")];
    let page = Harness::new().post("alpha-owner", "/transfers", &fields).await;
    assert_has(&page, &["nowhere.example doesn’t exist."]);
    assert_lacks(&page, &["Check the spelling"]);
}
