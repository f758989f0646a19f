//! Staff see what they override in the check, the review and the request for approval.

use crate::harness::{Harness, assert_has, assert_lacks, confirm};
use registry::{
    Command,
    auth::overrides::OverrideKind,
    tld::{ReservationType, ReserveLabel},
};

/// A create costs more than alpha can spend.
const POLICY: &str = r#"zone = "shop"
currencies = ["EUR"]
price = [{ currency = "EUR", create = "9000.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]
"#;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_reservation_and_missing_funds_show_at_each_step() {
    let harness = Harness::new();
    harness.create_tld("shop", operations::tld::read_policy(POLICY).policy);
    let review = async |user, names| {
        harness
            .post(user, "/domains/new", &[("names", names), ("sponsor", "alpha"), ("reason", "test")])
            .await
    };
    let earlier = review("administrator", "police.shop").await;
    assert_lacks(&earlier, &["overrides"]);

    let kind = ReservationType::Reserved;
    let reserve = ReserveLabel { tld: "shop".into(), label: "police".into(), kind, note: String::new() };
    harness.operate(Command::ReserveLabel(reserve));
    let reserved = "This overrides a rule for police.shop. The name is reserved.";
    assert_has(&confirm(&harness, "administrator", &earlier).await, &[reserved]);
    let check = harness.get("support", "/domains/new?names=police.shop&sponsor=alpha").await;
    assert_has(&check, &["Staff only", "The name is reserved.", "Not enough funds"]);

    let alpha = harness.registrar("alpha").0;
    let euro = registry::billing::Currency::parse("EUR").unwrap();
    let funds = registry::billing::account(&harness.view(), alpha, euro).unwrap().unwrap().available();
    let shortfall = |units: i64| {
        format!(
            "over its credit limit by {} EUR",
            panel::i18n::group_digits(&euro.format_amount(units - funds))
        )
    };
    assert_has(&review("administrator", "police.shop free.shop").await, &[reserved, &shortfall(1_800_000)]);

    // Support may not read accounts.
    let page = review("support", "police.shop").await;
    assert_has(&page, &[reserved, "over its credit limit."]);
    let request = confirm(&harness, "support", &page).await;
    assert_has(&harness.get("administrator", &request.location).await, &[reserved, &shortfall(900_000)]);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn each_kind_has_a_text() {
    for kind in OverrideKind::ALL {
        assert!(panel::i18n::CATALOG.default_language().has(&format!("override-{kind}")), "{kind}");
    }
}
