//! Accounts, statements and invoices: they add up, and each belongs to one registrar.

use crate::kit::{Kit, hidden};
use registry::{
    Actor, Verb,
    money::{Currency, Money, Pay, Price, PriceRow, Seller, SellerSet, VatAt, Whom},
    tables::SELLER,
    tld::{DataModel, Policy, TldCreate},
};
use storage::Read;

#[tokio::test]
async fn an_invoice_is_for_its_registrar_and_for_finance() {
    let kit = Kit::new();
    let (own, other) = ("/invoices/2026-000001", "/invoices/2026-000002");
    for who in ["alpha-owner", "alpha-accountant", "finance", "auditor"] {
        let page = kit.get(who, own).await;
        assert_eq!(page.status, 200, "{who}");
        for text in ["Registry of .test", "Names of alpha", "1,234.50", "21 % of 1,234.50", "1,493.75 EUR"] {
            assert!(page.text.contains(text), "{who}: no {text} in {}", page.text);
        }
    }
    assert_eq!(kit.get("alpha-owner", other).await.status, 404);
    assert_eq!(kit.get("alpha-engineer", own).await.status, 403);
    assert_eq!(kit.get("finance", other).await.status, 200);
}

#[tokio::test]
async fn lists_hold_what_is_ones_own() {
    let kit = Kit::new();
    let has = |text: &str, number| text.contains(&format!("/invoices/2026-00000{number}"));
    for (who, path, expected) in [
        ("alpha-accountant", "/invoices", [true, false]),
        ("alpha-accountant", "/invoices?registrar=beta", [true, false]),
        ("finance", "/invoices", [true, true]),
        ("finance", "/invoices?registrar=beta", [false, true]),
        ("finance", "/invoices?registrar=beta&kind=credit", [false, false]),
        ("finance", "/invoices?from=2026-000002", [true, false]),
    ] {
        let page = kit.get(who, path).await;
        assert_eq!([has(&page.text, 1), has(&page.text, 2)], expected, "{who} {path}: {}", page.text);
    }
}

#[tokio::test]
async fn a_registrar_finds_its_advance_invoices() {
    let (kit, operator) = (Kit::new(), Actor::operator("test"));
    let seller = kit.solo.store().view().get(&SELLER, &0).unwrap().unwrap();
    let seller = Seller { vat_at: VatAt::Payment, ..seller };
    kit.done(&operator, Verb::SellerSet(Box::new(SellerSet { seller })));
    let money = Money::parse("2000.00 EUR").unwrap();
    kit.done(&operator, Verb::Pay(Pay { registrar: "alpha".into(), money, reference: "bank-1".into() }));
    for (who, expected) in [("alpha-owner", true), ("beta-owner", false)] {
        assert_eq!(kit.get(who, "/invoices").await.text.contains("/invoices/2026-000003"), expected);
    }
}

#[tokio::test]
async fn tables_for_programs_have_the_same_figures() {
    let kit = Kit::new();
    let statement = kit.get("alpha-accountant", "/account?as=csv").await;
    let name = &statement.headers["content-disposition"];
    assert!(name.contains("account-alpha-EUR-2026-01.csv"), "{name}");
    assert!(statement.text.contains(",-259.25,-1493.75,EUR,2026-000001,"), "{}", statement.text);
    let invoice = kit.get("alpha-accountant", "/invoices/2026-000001?as=csv").await;
    assert!(invoice.text.contains("Correction,standard,,0,1,1234.50,1234.50,21 %,EUR"), "{}", invoice.text);
}

#[tokio::test]
async fn a_domain_shows_what_was_paid_and_what_a_delete_gives_back() {
    let kit = Kit::new();
    let currency = Currency::parse("EUR").unwrap();
    let each = Some(Price::Year(1050));
    let row = PriceRow {
        currency,
        class: "standard".into(),
        whom: Whom::Everybody,
        phase: None,
        from: None,
        until: None,
        create: each.clone(),
        renew: each.clone(),
        transfer: each.clone(),
        restore: each,
    };
    let policy = Policy {
        data: DataModel::Minimum,
        currencies: vec![currency],
        price: vec![row],
        ..Policy::default()
    };
    let create = TldCreate { name: "shop".into(), roid_suffix: "SHOP".into(), policy };
    kit.done(&Actor::operator("test"), Verb::TldCreate(Box::new(create)));
    let plan = kit.post("alpha-owner", "/domains/new", &[("pick", "salt.shop"), ("years", "2")]).await;
    assert!(plan.text.contains("21.00"), "{}", plan.text);
    let done = kit.post("alpha-owner", "/apply", &[("ticket", &hidden(&plan, "ticket"))]).await;
    assert_eq!(done.status, 303, "{}", done.text);
    for who in ["alpha-owner", "auditor"] {
        let page = kit.get(who, "/domains/salt.shop").await;
        for text in ["A delete gives back", ">21.00 EUR<", "−21.00 EUR", "2 years"] {
            assert!(page.text.contains(text), "{who}: no {text} in {}", page.text);
        }
    }
    let page = kit.get("alpha-engineer", "/domains/salt.shop").await;
    assert!(page.status == 200 && !page.text.contains("21.00"), "{}", page.text);
}

#[tokio::test]
async fn an_invoice_says_what_is_left_to_pay_and_comes_as_xml() {
    let kit = Kit::new();
    let page = kit.get("alpha-accountant", "/invoices/2026-000001").await;
    assert!(page.text.contains("Please pay 1,493.75 EUR by"), "{}", page.text);
    let xml = kit.get("alpha-accountant", "/invoices/2026-000001?as=xml").await;
    assert!(xml.text.contains(">1493.75</cbc:PayableAmount>"), "{}", xml.text);
    assert_eq!(kit.get("alpha-accountant", "/invoices/2026-000002?as=xml").await.status, 404);
}

#[tokio::test]
async fn a_statement_as_csv_has_more_entries_than_fit_on_a_page() {
    const PAYMENTS: usize = 20_001;
    let (kit, money) = (Kit::new(), Money::parse("1.00 EUR").unwrap());
    for n in 0..PAYMENTS {
        let pay = Pay { registrar: "alpha".into(), money, reference: format!("bank-{n}") };
        kit.done(&Actor::operator("test"), Verb::Pay(pay));
    }
    let statement = kit.get("alpha-accountant", "/account?as=csv").await;
    assert_eq!(statement.text.matches(",bank-").count(), PAYMENTS);
}

#[tokio::test]
async fn a_registrar_never_sees_the_deals_of_another() {
    let kit = Kit::new();
    let file = admin::read_policy(
        r#"zone = "shop"
        currencies = ["EUR"]
        price = [
          { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
          { currency = "EUR", registrar = "beta", renew = "7.77" },
        ]
        promotion = [{ name = "loyalty", from = 2026-02-01T00:00:00Z, until = 2027-02-01T00:00:00Z, on = ["create"], percent = 33 }]"#,
    );
    let mut policy = file.policy;
    policy.promotion[0].whom = vec![Whom::Registrar("beta".into())];
    let create = TldCreate { name: "shop".into(), roid_suffix: "SHOP".into(), policy };
    kit.done(&Actor::operator("test"), Verb::TldCreate(Box::new(create)));
    for path in ["/prices", "/zones/shop"] {
        for (who, expected) in [("alpha-owner", false), ("beta-owner", true), ("auditor", true)] {
            let page = kit.get(who, path).await;
            let found = ["9.50", "7.77", "loyalty"].map(|text| page.text.contains(text));
            assert_eq!(found, [true, expected, expected], "{who} {path}: {}", page.text);
        }
    }
}
