//! The export of tax, exchange rates in drafts, the day of a payment, and closing an account.

use super::payments::advance_days;
use crate::harness::{Harness, assert_has, assert_lacks, confirm, hidden_field};
use registry::{
    Actor, Command,
    billing::{AccountSet, Currency, ManualEntry, Money, Seller, SellerSet},
    view,
};

fn change_seller(harness: &Harness, change: impl FnOnce(Seller) -> Seller) {
    let seller = change(view::seller(&harness.view()).unwrap().unwrap());
    harness.operate(Command::SellerSet(Box::new(SellerSet { seller })));
}

fn open_dollars(harness: &Harness) {
    let currency = Currency::parse("USD").unwrap();
    harness.operate(Command::AccountSet(AccountSet {
        registrar: "alpha".into(),
        currency,
        limit: None,
        warn: None,
    }));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_export_a_quarter_with_a_payment_on_its_day() {
    let harness = Harness::taxing_payments();
    let fields = [
        ("amount", "1614.75"),
        ("currency", "EUR"),
        ("reference", "B1"),
        ("day", "2025-12-30"),
        ("reason", "paid"),
    ];
    let review = harness.post("finance", "/registrars/alpha/account", &fields).await;
    assert_has(&review, &["Booked by the bank", "30 Dec 2025"]);
    confirm(&harness, "finance", &review).await;
    assert_has(&harness.get("finance", "/invoices/2026-000003").await, &["Booked by the bank: 30 Dec 2025"]);

    assert_has(&harness.get("auditor", "/invoices").await, &["href=\"/tax\""]);
    assert_has(&harness.get("auditor", "/tax").await, &["1 Oct 2025 – 31 Dec 2025", "/tax?period=2025-Q4"]);
    assert_has(
        &harness.get("auditor", "/tax").await,
        &["Export 2025-Q4 as CSV", "billing.md#file-a-vat-return"],
    );
    assert_has(&harness.get("auditor", "/search?q=VAT&as=list").await, &["href=\"/tax\""]);
    assert_lacks(&harness.get("alpha-owner", "/search?q=VAT&as=list").await, &["href=\"/tax\""]);
    let export = harness.get("auditor", "/tax?period=Q4+2025&as=csv").await;
    assert_eq!(export.text.lines().next().unwrap(), operations::reports::TAX_COLUMNS.join(","));
    assert_has(
        &export,
        &[",1234.50,259.25,,EUR,1234.50,259.25", "2026-000003,advance_invoice,2025-12-30,2026-01-01,"],
    );

    assert_has(&harness.get("auditor", "/tax?period=2026").await, &["not over yet"]);
    assert_eq!(harness.get("auditor", "/tax?period=soon&as=csv").await.status, 422);
    assert_lacks(&harness.get("alpha-owner", "/invoices").await, &["href=\"/tax\""]);
    assert_eq!(harness.get("alpha-owner", "/tax?period=2025&as=csv").await.status, 403);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_draft_shows_its_exchange_rate_and_is_issued_only_with_it() {
    let harness = Harness::new();
    change_seller(&harness, |old| Seller { currency: Currency::parse("EUR"), ..old });
    open_dollars(&harness);
    for _ in 0..2 {
        let money = Money::parse("-330.00 USD").unwrap();
        let entry = ManualEntry { registrar: "alpha".into(), money, corrects: None, invoice: None };
        harness.run_ok(&Actor::operator("test").with_reason("fee"), Command::ManualEntry(entry));
        harness.advance(31 * 86_400_000);
    }
    advance_days(&harness, 1);

    let draft = harness.get("finance", "/close-month?month=2026-01&rates=USD%3D0.9217").await;
    assert_has(&draft, &["1 USD = 0.9217 EUR", "63.87 EUR"]);
    let reviewed = hidden_field(&draft, "reviewed");
    for (rates, status) in [("USD=9217", 422), ("USD=0.9217", 200)] {
        let form = [("month", "2026-01"), ("rates", rates), ("reviewed", &reviewed)];
        assert_eq!(harness.post("finance", "/close-month", &form).await.status, status);
    }

    let draft = harness.get("finance", "/close-month?month=2026-02&rates=USD%3D9217").await;
    assert_has(
        &draft,
        &["1 USD = 9,217 EUR is far from the last rate, 1 USD = 0.9217 EUR", "638,738.10 EUR"],
    );
    assert_has(&draft, &["The unusual rate is correct"]);
    let reviewed = hidden_field(&draft, "reviewed");
    let mut form = vec![("month", "2026-02"), ("rates", "USD=9217"), ("reviewed", &*reviewed)];
    assert_has(&harness.post("finance", "/close-month", &form).await, &["Correct the unusual rate"]);
    form.push(("confirm_rates", "yes"));
    assert_has(&harness.post("finance", "/close-month", &form).await, &["1 document was issued"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_corrected_exchange_rate_is_reviewed_and_then_issued() {
    let harness = Harness::new();
    change_seller(&harness, |old| Seller { currency: Currency::parse("EUR"), ..old });
    open_dollars(&harness);
    let money = Money::parse("-100.00 USD").unwrap();
    let entry = ManualEntry { registrar: "alpha".into(), money, corrects: None, invoice: None };
    harness.run_ok(&Actor::operator("test").with_reason("fee"), Command::ManualEntry(entry));
    advance_days(&harness, 32);

    let mistyped = harness.get("finance", "/close-month?month=2026-01&rates=USD%3D0.9x").await;
    assert_eq!(mistyped.status, 422);
    assert_has(&mistyped, &["name=\"rates\"", "value=\"USD=0.9x\""]);

    // The form that issues has the only field of the rates.
    let draft = harness.get("finance", "/close-month?month=2026-01&rates=USD%3D0.92").await;
    assert_eq!(draft.text.matches("name=\"rates\"").count(), 1);
    let issuing = draft.text.split("<form").find(|form| form.contains("name=\"reviewed\"")).unwrap();
    assert!(issuing.contains("name=\"rates\" type=\"text\""), "{issuing}");

    let reviewed = hidden_field(&draft, "reviewed");
    let form = [("month", "2026-01"), ("rates", "USD=0.95"), ("reviewed", &*reviewed)];
    let again = harness.post("finance", "/close-month", &form).await;
    assert_has(&again, &["Nothing was issued", "1 USD = 0.95 EUR"]);

    let reviewed = hidden_field(&again, "reviewed");
    let form = [("month", "2026-01"), ("rates", "USD=0.95"), ("reviewed", &*reviewed), ("update", "yes")];
    assert_eq!(harness.post("finance", "/close-month", &form).await.status, 303);
    assert_eq!(harness.post("finance", "/close-month", &form[..3]).await.status, 200);
    let issued = registry::billing::invoices(&harness.view(), false, None).next().unwrap().unwrap();
    assert_eq!(issued.rate, Some(950_000));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn closing_and_opening_an_account_warn_of_the_other_currency() {
    let harness = Harness::new();
    let path = "/registrars/alpha/close-account";
    let form = [("currency", "EUR"), ("reason", "opened by mistake")];
    assert_has(&harness.post("finance", path, &form).await, &["alpha has no other open account"]);

    let prices = ["EUR", "USD"].map(|code| {
        format!(
            "{{ currency = '{code}', create = '0.00', renew = '0.00', transfer = '0.00', restore = '0.00' }}"
        )
    });
    let file = format!("zone = 'aa'\ncurrencies = ['EUR', 'USD']\nprice = [{}]", prices.join(", "));
    let policy = operations::tld::read_policy(&file).policy;
    let create = registry::tld::TldCreate { name: "aa".into(), roid_suffix: "AA".into(), policy };
    harness.operate(Command::TldCreate(Box::new(create)));
    open_dollars(&harness);
    assert_has(&harness.get("finance", "/registrars/alpha/account").await, &[path]);

    let review = harness.post("finance", path, &form).await;
    assert_has(&review, &["alpha will pay in USD instead of EUR for .aa"]);
    confirm(&harness, "finance", &review).await;
    assert_has(
        &harness.get("finance", "/registrars/alpha/account?in=EUR").await,
        &["This account is closed"],
    );

    for (amount, expects_payments) in [("-100000.00 EUR", true), ("200000.00 EUR", false)] {
        let money = Money::parse(amount).unwrap();
        let entry = ManualEntry { registrar: "alpha".into(), money, corrects: None, invoice: None };
        harness.run_ok(&Actor::operator("test").with_reason("fee"), Command::ManualEntry(entry));
        let page = harness.get("alpha-owner", "/account?in=EUR").await;
        assert_eq!(page.text.contains("how-to-pay"), expects_payments);
    }
    let statement =
        "date,amount,currency,description,transaction id\n2026-01-01,100.00,EUR,2026-000001,B7001";
    assert_has(&super::payments::upload(&harness, "finance", statement).await, &["Names a closed account"]);

    let review = harness.post("finance", "/registrars/alpha/account", &form).await;
    assert_has(&review, &["alpha will pay in EUR instead of USD for .aa"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn exports_have_negative_credit_notes_and_the_booking_day() {
    let harness = Harness::taxing_payments();
    // The first payment also pays an invoice of 1,493.75 EUR.
    for (amount, reference) in [("1614.75 EUR", "B1"), ("-121.00 EUR", "B2")] {
        harness.operate(Command::RecordPayment(registry::billing::RecordPayment {
            registrar: "alpha".into(),
            money: Money::parse(amount).unwrap(),
            reference: reference.into(),
            day: registry::Timestamp::parse("2025-12-30"),
        }));
    }

    assert_has(&harness.get("finance", "/invoices?kind=credit").await, &["−121.00"]);
    assert_has(&harness.get("finance", "/invoices?kind=credit&as=csv").await, &[",-121.00,0.00,EUR,"]);
    assert_has(&harness.get("finance", "/invoices/C2026-000001?as=csv").await, &[",-100.00,-100.00,"]);
    let statement = harness.get("alpha-accountant", "/account?as=csv").await;
    assert_has(&statement, &[",reason,booked\r\n", ",2025-12-30\r\n"]);
}
