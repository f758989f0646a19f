//! Accounts, statements and invoices: they add up, and each belongs to one registrar.

use crate::{
    auth::two_users::price,
    harness::{Harness, confirm, hidden_field},
};
use registry::{
    Actor, Command,
    auth::approval::{self, ApprovalGrant},
    billing::{AccountSet, Currency, DropFee, Money, PriceScope, RecordPayment, Seller, SellerSet, VatAt},
    engine::tables::SELLER,
    tld::{DataModel, Policy},
};
use storage::Read;

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn invoice_is_visible_to_its_registrar_and_finance() {
    let harness = Harness::new();
    let own = "/invoices/2026-000001";
    let other = "/invoices/2026-000002";
    for user_name in ["alpha-owner", "alpha-accountant", "finance", "auditor"] {
        let page = harness.get(user_name, own).await;
        assert_eq!(page.status, 200, "{user_name}");
        for text in ["Registry of .test", "Names of alpha", "1,234.50", "21 % of 1,234.50", "1,493.75 EUR"] {
            assert!(page.text.contains(text), "{user_name}: no {text} in {}", page.text);
        }
    }
    assert_eq!(harness.get("alpha-owner", other).await.status, 404);
    assert_eq!(harness.get("alpha-engineer", own).await.status, 403);
    assert_eq!(harness.get("finance", other).await.status, 200);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn lists_show_only_own_items() {
    let harness = Harness::new();
    let has = |text: &str, number| text.contains(&format!("/invoices/2026-00000{number}"));
    for (user_name, path, expected) in [
        ("alpha-accountant", "/invoices", [true, false]),
        ("alpha-accountant", "/invoices?registrar=beta", [true, false]),
        ("finance", "/invoices", [true, true]),
        ("finance", "/invoices?registrar=beta", [false, true]),
        ("finance", "/invoices?registrar=beta&kind=credit", [false, false]),
        ("finance", "/invoices?from=2026-000002", [true, false]),
    ] {
        let page = harness.get(user_name, path).await;
        assert_eq!([has(&page.text, 1), has(&page.text, 2)], expected, "{user_name} {path}: {}", page.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_finds_its_advance_invoices() {
    let harness = Harness::new();
    let seller = harness.view().get(&SELLER, &0).unwrap().unwrap();
    let seller = Seller { vat_at: VatAt::Payment, ..seller };
    harness.operate(Command::SellerSet(Box::new(SellerSet { seller })));
    let money = Money::parse("2000.00 EUR").unwrap();
    harness.operate(Command::RecordPayment(RecordPayment {
        registrar: "alpha".into(),
        money,
        reference: "bank-1".into(),
        day: None,
    }));
    for (user_name, expected) in [("alpha-owner", true), ("beta-owner", false)] {
        assert_eq!(
            harness.get(user_name, "/invoices").await.text.contains("/invoices/2026-000003"),
            expected
        );
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn csv_has_the_same_amounts() {
    let harness = Harness::new();
    let statement = harness.get("alpha-accountant", "/account?as=csv").await;
    let name = &statement.headers["content-disposition"];
    assert!(name.contains("account-alpha-EUR-2026-01.csv"), "{name}");
    assert!(statement.text.contains(",-259.25,-1493.75,EUR,2026-000001,"), "{}", statement.text);
    let invoice = harness.get("alpha-accountant", "/invoices/2026-000001?as=csv").await;
    assert!(invoice.text.contains("Adjustment,standard,,0,1,1234.50,1234.50,21 %,EUR"), "{}", invoice.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn domain_page_shows_charges_and_refund() {
    let harness = Harness::new();
    let currency = Currency::parse("EUR").unwrap();
    let policy = Policy {
        data: DataModel::Minimum,
        currencies: vec![currency],
        price: vec![price("standard", 1050)],
        ..Policy::default()
    };
    harness.create_tld("shop", policy);
    let preview = harness.post("alpha-owner", "/domains/new", &[("pick", "salt.shop"), ("years", "2")]).await;
    assert!(preview.text.contains("21.00"), "{}", preview.text);
    let done = harness.post("alpha-owner", "/apply", &[("ticket", &hidden_field(&preview, "ticket"))]).await;
    assert_eq!(done.status, 303, "{}", done.text);
    for user_name in ["alpha-owner", "auditor"] {
        let page = harness.get(user_name, "/domains/salt.shop?tab=billing").await;
        for text in ["Refund if deleted now", ">21.00 EUR<", "−21.00 EUR", "2 years"] {
            assert!(page.text.contains(text), "{user_name}: no {text} in {}", page.text);
        }
    }
    let page = harness.get("alpha-engineer", "/domains/salt.shop?tab=billing").await;
    assert!(page.status == 200 && !page.text.contains("21.00"), "{}", page.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_released_name_is_offered_with_its_drop_fee() {
    let harness = Harness::new();
    let currency = Currency::parse("EUR").unwrap();
    let policy = Policy {
        currencies: vec![currency],
        price: vec![price("standard", 1050)],
        drop_fee: Some(DropFee { hours: 24, steps: vec![(currency, vec![3000])] }),
        add_grace_days: 0,
        redemption_days: 0,
        restore_report_days: 0,
        pending_delete_days: 0,
        ..Policy::default()
    };
    harness.create_tld("shop", policy);
    harness.operate(Harness::create_domain("salt.shop", "alpha"));
    let delete = registry::domain::DomainDelete { name: "salt.shop".into(), cltrid: None };
    harness.run_ok(&Actor::Registrar(harness.registrar("alpha").0), Command::DomainDelete(delete));

    let offer = harness.get("alpha-owner", "/domains/new?names=salt.shop").await;
    assert!(offer.text.contains("40.50 EUR"), "{}", offer.text);
    let preview = harness.post("alpha-owner", "/domains/new", &[("pick", "salt.shop")]).await;
    assert!(preview.text.contains("40.50"), "{}", preview.text);
    harness.post("alpha-owner", "/apply", &[("ticket", &hidden_field(&preview, "ticket"))]).await;
    let page = harness.get("alpha-owner", "/domains/salt.shop?tab=billing").await;
    assert!(page.text.contains("Drop fee") && page.text.contains("−30.00"), "{}", page.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn invoice_shows_amount_due_and_downloads_as_xml() {
    let harness = Harness::new();
    let page = harness.get("alpha-accountant", "/invoices/2026-000001").await;
    assert!(page.text.contains("1,493.75 EUR is due by"), "{}", page.text);
    let xml = harness.get("alpha-accountant", "/invoices/2026-000001?as=xml").await;
    assert!(xml.text.contains(">1493.75</cbc:PayableAmount>"), "{}", xml.text);
    assert_eq!(harness.get("alpha-accountant", "/invoices/2026-000002?as=xml").await.status, 404);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_statement_as_csv_has_more_entries_than_fit_on_a_page() {
    const PAYMENTS: usize = 20_001;
    let harness = Harness::new();
    let money = Money::parse("1.00 EUR").unwrap();
    for n in 0..PAYMENTS {
        let pay =
            RecordPayment { registrar: "alpha".into(), money, reference: format!("bank-{n}"), day: None };
        harness.operate(Command::RecordPayment(pay));
    }
    let statement = harness.get("alpha-accountant", "/account?as=csv").await;
    assert_eq!(statement.text.matches(",bank-").count(), PAYMENTS);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn registrar_never_sees_prices_of_another() {
    let harness = Harness::new();
    let file = operations::tld::read_policy(
        r#"zone = "shop"
        currencies = ["EUR"]
        price = [
          { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
          { currency = "EUR", registrar = "beta", renew = "7.77" },
        ]
        promotion = [{ name = "loyalty", from = 2026-02-01T00:00:00Z, until = 2027-02-01T00:00:00Z, on = ["create"], percent = 33 }]"#,
    );
    let mut policy = file.policy;
    policy.promotion[0].whom = vec![PriceScope::Registrar("beta".into())];
    harness.create_tld("shop", policy);
    for path in ["/prices", "/zones/shop"] {
        for (user_name, expected) in [("alpha-owner", false), ("beta-owner", true), ("auditor", true)] {
            let page = harness.get(user_name, path).await;
            let found = ["9.50", "7.77", "loyalty"].map(|text| page.text.contains(text));
            // a TLD's page has only the prices that apply to the user, and no promotions
            let (own_price, promotion) =
                if path == "/prices" { (expected, expected) } else { (user_name == "beta-owner", false) };
            if path == "/prices" || user_name != "auditor" {
                assert_eq!(found, [true, own_price, promotion], "{user_name} {path}: {}", page.text);
            }
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_a_sandbox_marks_its_invoices() {
    for (harness, is_sandbox) in [(Harness::new(), false), (Harness::sandbox(), true)] {
        for (query, mark) in [("?as=xml", "Note>Sandbox: "), ("", "money are not real")] {
            let page = harness.get("alpha-owner", &format!("/invoices/2026-000001{query}")).await;
            assert_eq!((page.status, page.text.contains(mark)), (200, is_sandbox), "{}", page.text);
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_low_balance_alert_can_be_turned_off() {
    let harness = Harness::new();
    let currency = Currency::parse("EUR").unwrap();
    let alert = AccountSet { registrar: "alpha".into(), currency, limit: None, warn: Some(Some(100)) };
    harness.operate(Command::AccountSet(alert));
    let path = "/registrars/alpha/account?form=limit";
    assert!(harness.get("finance", path).await.text.contains("name=\"warn_off\""));

    let off = [("currency", "EUR"), ("warn_off", "yes"), ("reason", "agreed")];
    let both = [&off[..], &[("warn", "5.00")]].concat();
    assert_eq!(harness.post("finance", path, &both).await.status, 422);
    let review = harness.post("finance", path, &off).await;
    assert_eq!(confirm(&harness, "finance", &review).await.status, 303);
    for (number, _) in approval::pending(&harness.view(), harness.now()).unwrap() {
        harness.run_ok(&Actor::System, Command::ApprovalGrant(ApprovalGrant::new(number)));
    }
    let account = registry::billing::account(&harness.view(), harness.registrar("alpha").0, currency);
    assert_eq!(account.unwrap().unwrap().warn, None);
}
