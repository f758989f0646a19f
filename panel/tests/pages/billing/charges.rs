//! Staff waive a fee, or refund selected charges.

use crate::harness::{Harness, assert_has, confirm, hidden_field};
use registry::{
    Actor, Command,
    auth::approval::ApprovalGrant,
    billing::{self, Currency},
    registrar,
};

const STAFF: &str = "administrator";

/// Alpha's, in cents.
fn balance(harness: &Harness) -> i64 {
    let view = harness.view();
    let (id, _) = registrar::by_handle(&view, "alpha").unwrap().unwrap();
    billing::account(&view, id, Currency::parse("EUR").unwrap()).unwrap().unwrap().balance
}

/// A year in `shop` costs 12.00, and nothing renews automatically. Alpha has three domains there.
pub fn with_shop() -> Harness {
    let harness = Harness::new();
    let read = operations::tld::read_policy(
        r#"zone = "shop"
        at_expiry = "hold"
        auto_renew_grace_days = 0
        currencies = ["EUR"]
        price = [{ currency = "EUR", create = "12.00", renew = "12.00", transfer = "12.00", restore = "40.00" }]"#,
    );
    assert!(read.diagnostics.is_empty(), "{:?}", read.diagnostics);
    harness.create_tld("shop", read.policy);
    for name in ["sale-a.shop", "sale-b.shop", "other.shop"] {
        harness.operate(Harness::create_domain(name, "alpha"));
    }
    harness
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_waive_the_fee_of_a_create_and_of_renewals() {
    let harness = with_shop();
    for (path, form) in [
        ("/domains/new", &[("names", "gift.shop"), ("sponsor", "alpha")][..]),
        ("/domains/other.shop/renew", &[]),
        ("/bulk", &[("names", "sale-a.shop"), ("act", "renew")]),
    ] {
        let before = balance(&harness);
        let index = harness.index();
        let fields = [form, &[("years", "1"), ("free", "yes"), ("reason", "our mistake")]].concat();
        let result = confirm(&harness, STAFF, &harness.post(STAFF, path, &fields).await).await;
        assert!(result.status < 400 && harness.index() > index, "{path}: {}", result.text);
        assert_eq!(balance(&harness), before, "{path}");
    }
    assert_has(&harness.get(STAFF, "/domains/other.shop/renew").await, &["Waive the fee"]);
    let form = harness.get("alpha-owner", "/domains/other.shop/renew").await;
    assert!(!form.text.contains("Waive the fee"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn selected_charges_are_refunded_down_to_the_right_price_and_only_once() {
    const REFUND: &str = "/charges/refund?registrar=alpha&in=EUR";
    let harness = with_shop();
    let before = balance(&harness);
    let list = harness.get(STAFF, "/charges?registrar=alpha&in=EUR&q=sale+12.00").await;
    assert_has(&list, &["sale-a.shop", "sale-b.shop"]);
    assert!(!list.text.contains("other.shop"));

    let charges = hidden_field(&harness.get(STAFF, &format!("{REFUND}&q=sale&all=yes")).await, "charges");
    let post = async |path: &str, price: &str| {
        let fields =
            [("charges", charges.as_str()), ("currency", "EUR"), ("price", price), ("reason", "wrong price")];
        harness.post(STAFF, path, &fields).await
    };
    for (approval, price, refunded) in [(1, "9.50", 500), (2, "", 2400)] {
        let review = post(REFUND, price).await;
        assert_has(&review, &["sale-a.shop", "sale-b.shop"]);
        assert_eq!(confirm(&harness, STAFF, &review).await.status, 303);
        harness.run_ok(&Actor::operator("second"), Command::ApprovalGrant(ApprovalGrant::new(approval)));
        assert_eq!(balance(&harness), before + refunded);
        assert_has(&post(REFUND, price).await, &["Nothing is left to refund"]);
    }
    assert_eq!(post("/charges/refund?registrar=beta&in=EUR", "").await.status, 404);
}
