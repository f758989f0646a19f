//! The postal address of a registrar, which its invoices need.

use crate::{
    billing::payments::advance_days,
    harness::{Harness, assert_has, assert_lacks},
};
use registry::{
    Actor, Command,
    billing::{ManualEntry, Money},
    registrar::RegistrarUpdate,
};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_accreditation_takes_a_whole_address() {
    let harness = Harness::new();
    let part = [
        ("name", "Delta"),
        ("handle", "delta"),
        ("reason", "signed"),
        ("street", "7 Dam"),
        ("city", "Delft"),
    ];
    let refused = harness.post("administrator", "/registrars/new", &part).await;
    assert_has(&refused, &["This field is required.", "7 Dam"]);

    let whole = [&part[..], &[("country", "NL")]].concat();
    let review = harness.post("administrator", "/registrars/new", &whole).await;
    assert_has(&review, &["action=\"/apply\"", "7 Dam", "Delft"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_who_may_add_a_missing_address_is_sent_to_its_form() {
    let harness = Harness::new();
    let update =
        RegistrarUpdate { handle: "alpha".into(), address: Some(None), ..RegistrarUpdate::default() };
    harness.operate(Command::RegistrarUpdate(Box::new(update)));
    let money = Money::parse("-10.00 EUR").unwrap();
    let entry = ManualEntry { registrar: "alpha".into(), money, corrects: None, invoice: None };
    harness.run_ok(&Actor::operator("test").with_reason("fee"), Command::ManualEntry(entry));
    advance_days(&harness, 32);
    harness.log_in("administrator", 1_000_000_000);

    let link = "href=\"/registrars/alpha/update\"";
    assert_has(&harness.get("administrator", "/close-month").await, &[link]);
    let page = harness.get("finance", "/close-month").await;
    assert_has(&page, &["Ask an administrator to add it."]);
    assert_lacks(&page, &[link]);
}
