//! Tests the end of a month: automatic closing, tax that is due with a payment, and reconciliation.

use crate::{
    billing::{
        charges::{PRICES, open, sell},
        scenarios::seller,
    },
    cluster::skipped_numbers::skip,
    fixture::*,
    refusals::domain_lifecycle::delete,
};
use registry::{
    Command, RegistrarId, Reply, Timestamp,
    billing::{
        Currency, ExchangeRates, Invoice, InvoiceFinder, InvoiceNumber, LedgerEntryKind, ManualEntry,
        ManualEntryBatch, MissingInvoiceData, Money, MonthReport, PostedEntry, Reconciliation, Seller,
        TaxTreatment, VatAt, account, blocked_invoices, entries, invoice, month_report, next_to_close,
        prepare_month_end,
    },
    domain::DomainCreate,
    engine::event::EventKey,
    registrar::{PostalAddress, RegistrarSetBilling},
    repository::skipped_numbers::{NumberSeries, next_invoices},
    types::time::Month,
};

pub fn month(text: &str) -> Month {
    Month::parse(text).unwrap()
}

pub fn euro(text: &str) -> Money {
    Money::parse(&format!("{text} EUR")).unwrap()
}

/// Alpha is in the registry's country, and the TLD `example` has prices.
fn start(seller: Seller) -> Fixture {
    start_in(Fixture::new(), seller)
}

fn start_in(fixture: Fixture, seller: Seller) -> Fixture {
    let address = Some(Some(seller.address.clone()));
    fixture.operate(set_seller(seller));
    for handle in ["alpha", "beta"] {
        let address = address.clone();
        fixture.operate(edit_registrar(handle, |it| it.address = address));
    }
    fixture.operate(sell(&fixture, PRICES));
    fixture
}

fn balance(fixture: &Fixture, currency: Currency) -> String {
    currency.format_amount(account(&fixture.view(), RegistrarId(3), currency).unwrap().unwrap().balance)
}

/// Closes a month like the leader does, and returns the invoices.
pub fn close(fixture: &Fixture, of: &str, rates: &ExchangeRates) -> Vec<Invoice> {
    while fixture.tick(500).1 {}
    let mut all = Vec::new();
    for closing in prepare_month_end(&fixture.view(), month(of), rates).unwrap() {
        if let Reply::Invoiced { numbers } =
            fixture.done(&registry::Actor::System, Command::MonthClose(Box::new(closing)))
        {
            all.extend(numbers.into_iter().map(|number| invoice(&fixture.view(), number).unwrap().unwrap()));
        }
    }
    all
}

fn totals(invoice: &Invoice) -> [String; 3] {
    [invoice.net(), invoice.tax_amount(), invoice.payable].map(|units| invoice.currency.format_amount(units))
}

pub fn reconciled(fixture: &Fixture, of: &str) -> MonthReport {
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), Vec::<String>::new());
    let reconciliation = month_report(&fixture.view(), month(of)).unwrap();
    assert_eq!(reconciliation.mismatches, Vec::<String>::new(), "{reconciliation:?}");
    reconciliation
}

#[test]
fn tax_is_due_with_the_payment_and_only_once() {
    let fixture = start(Seller { vat_at: VatAt::Payment, ..seller() });
    let currency = euro("1.00").currency;
    open(&fixture, "alpha", "EUR");
    let first =
        invoice(&fixture.view(), InvoiceNumber { is_credit: false, year: 2026, nth: 1 }).unwrap().unwrap();
    assert!(first.is_advance());
    // 82.64 with its tax of 17.35 is 99.99; a cent is left
    assert_eq!(
        (totals(&first), balance(&fixture, currency)),
        (["82.64", "17.35", "0.00"].map(String::from), "82.65".into())
    );
    ["a.example", "b.example"].iter().for_each(|name| drop(fixture.done(&ALPHA, create(domain(name)))));
    fixture.advance(40 * DAY);
    let [monthly] = &close(&fixture, "2026-01", &ExchangeRates::new())[..] else { panic!("one invoice") };
    assert_eq!((totals(monthly), monthly.sold()), (["0.00", "0.00", "0.00"].map(String::from), 2400));
    assert_eq!(monthly.deducts().collect::<Vec<_>>(), ["2026-000001"]);
    assert_eq!(balance(&fixture, currency), "58.65");
    reconciled(&fixture, "2026-01");

    // the bank takes the payment back: what is left of the advance gets a credit note
    fixture.operate(record_payment("alpha", euro("-100.00"), "back"));
    let credit =
        invoice(&fixture.view(), InvoiceNumber { is_credit: true, year: 2026, nth: 1 }).unwrap().unwrap();
    assert_eq!(
        (totals(&credit), credit.corrects),
        (["58.64", "12.31", "0.00"].map(String::from), Some(first.number))
    );
    let next = next_invoices(&fixture.view()).unwrap();
    assert_eq!(Vec::from_iter(next.iter().map(ToString::to_string)), ["2026-000003", "C2026-000002"]);
    // a payment that only covers the debt is no advance
    assert_eq!(balance(&fixture, currency), "-29.04");
    fixture.operate(record_payment("alpha", euro("29.04"), "again"));
    assert_eq!(balance(&fixture, currency), "0.00");
    reconciled(&fixture, "2026-02");
}

#[test]
fn skipped_invoice_numbers_are_not_reported_as_missing() {
    let fixture = start(Seller { vat_at: VatAt::Payment, ..seller() });
    // The payment gets the first invoice.
    open(&fixture, "alpha", "EUR");
    fixture.operate(skip(NumberSeries::Invoices { year: 2026 }, 40));
    ["a.example", "b.example"].iter().for_each(|name| drop(fixture.done(&ALPHA, create(domain(name)))));
    fixture.advance(40 * DAY);

    let [monthly] = &close(&fixture, "2026-01", &ExchangeRates::new())[..] else { panic!("one invoice") };
    assert_eq!(monthly.number.to_string(), "2026-000040");
    reconciled(&fixture, "2026-01");
    let next = |series: NumberSeries| series.next(&fixture.view()).unwrap();
    assert_eq!(next(NumberSeries::Invoices { year: 2026 }), 41);
    assert_eq!(next(NumberSeries::Invoices { year: 2027 }), 1);
    assert_eq!(next(NumberSeries::CreditNotes { year: 2026 }), 1);
}

#[test]
fn a_month_closes_by_itself_on_its_day() {
    let fixture = start(Seller { invoice_day: 5, ..seller() });
    open(&fixture, "alpha", "EUR");
    fixture.done(&ALPHA, create(domain("a.example")));
    let closes = Timestamp::parse("2026-02-05").unwrap();
    for (at, expected) in [(closes.plus_ms(-1), None), (closes, Some(month("2026-01")))] {
        fixture.set(at);
        fixture.heartbeat();
        assert_eq!(next_to_close(&fixture.view()).unwrap(), expected);
    }
    assert_eq!(close(&fixture, "2026-01", &ExchangeRates::new()).len(), 1);
    assert_eq!(next_to_close(&fixture.view()).unwrap(), None);
}

#[test]
fn what_the_balance_did_not_cover_is_to_be_paid() {
    let fixture = start(seller());
    let currency = euro("1.00").currency;
    fixture.operate(set_account("alpha", currency, Some(100_000)));
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.advance(31 * DAY);
    // the next month's purchases are not on this invoice
    fixture.done(&ALPHA, create(domain("b.example")));
    let [invoice] = &close(&fixture, "2026-01", &ExchangeRates::new())[..] else { panic!("one invoice") };
    assert_eq!(totals(invoice), ["12.00", "2.52", "14.52"]);
    let reconciliation = reconciled(&fixture, "2026-01");
    let warning = "alpha: the balance is -12.00 EUR, and has been negative since 2026-01-01";
    assert!(reconciliation.warnings.iter().any(|line| line == warning), "{reconciliation:?}");
}

#[test]
fn an_invoice_in_a_foreign_currency_states_its_tax_at_home() {
    let fixture = start(Seller { currency: Some(euro("1.00").currency), ..seller() });
    open(&fixture, "alpha", "USD");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.advance(31 * DAY);
    fixture.heartbeat();
    let dollar = Money::parse("1.00 USD").unwrap().currency;
    assert_eq!(close(&fixture, "2026-01", &ExchangeRates::new()).len(), 0);
    let waiting = blocked_invoices(&fixture.view(), month("2026-01"), &ExchangeRates::new()).unwrap();
    assert_eq!(waiting[0].missing, MissingInvoiceData::ExchangeRate(dollar));
    let [invoice] = &close(&fixture, "2026-01", &ExchangeRates::from([(dollar, 921_700)]))[..] else {
        panic!("one invoice")
    };
    // 21 % of 13.00 USD
    assert_eq!((invoice.tax_amount(), invoice.tax_in_seller_currency()), (273, Some(euro("2.52"))));
}

#[test]
fn reconciliation_finds_a_missing_cent() {
    let fixture = start(seller());
    ["alpha", "beta"].iter().for_each(|registrar| open(&fixture, registrar, "EUR"));
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&BETA, create(domain("b.example")));
    fixture.done(&BETA, delete("b.example"));
    let entry = ManualEntry { registrar: "alpha".into(), money: euro("0.01"), corrects: None, invoice: None };
    fixture.done(&operator().with_reason("rounding"), Command::ManualEntry(entry));
    let reconciliation = reconciled(&fixture, "2026-01");
    assert!(
        reconciliation.warnings.contains(&"alpha: 11.99 EUR is not invoiced yet".to_owned()),
        "{reconciliation:?}"
    );
    let shown = |name: &str| {
        let account = reconciliation.accounts.iter().find(|account| account.name == name).unwrap();
        [account.opening, account.moved, account.closing].map(|money| money.to_string())
    };
    assert_eq!(shown("corrections"), ["0.00 EUR", "-0.01 EUR", "-0.01 EUR"]);
    assert_eq!(shown("alpha"), ["0.00 EUR", "88.01 EUR", "88.01 EUR"]);
    assert_eq!(shown("bank"), ["0.00 EUR", "-200.00 EUR", "-200.00 EUR"]);
    fixture.advance(31 * DAY);
    close(&fixture, "2026-01", &ExchangeRates::new());
    // later entries don't change an earlier month
    fixture.done(&ALPHA, create(domain("c.example")));
    let after = reconciled(&fixture, "2026-01");
    assert_eq!((after.accounts, after.warnings), (reconciliation.accounts, Vec::<String>::new()));
    let february = reconciled(&fixture, "2026-02");
    assert_eq!(february.accounts[0].opening, euro("88.01"));
}

#[test]
fn a_credit_note_refunds_the_tax_of_its_invoice() {
    let dollar = Money::parse("1.00 USD").unwrap().currency;
    for (before, after, tax) in [("NL", "NL", 273), ("NL", "CH", 273), ("CH", "NL", 0)] {
        let seller = Seller { currency: Some(euro("1.00").currency), ..seller() };
        let fixture = start(seller.clone());
        let move_to = |country: &str| {
            let address = Some(Some(PostalAddress { country: country.into(), ..seller.address.clone() }));
            fixture.run(&operator(), edit_registrar("alpha", |it| it.address = address));
        };
        move_to(before);
        open(&fixture, "alpha", "USD");
        fixture.advance(30 * DAY);
        fixture.done(&ALPHA, create(domain("a.example")));
        fixture.advance(2 * DAY);
        let old = close(&fixture, "2026-01", &ExchangeRates::from([(dollar, 900_000)])).remove(0);
        fixture.done(&ALPHA, delete("a.example"));
        move_to(after);
        let seller = Seller { rates: vec![(Timestamp(0), 2500)], ..seller };
        fixture.operate(set_seller(seller));
        fixture.advance(30 * DAY);
        let credit = close(&fixture, "2026-02", &ExchangeRates::from([(dollar, 500_000)])).remove(0);
        assert_eq!((credit.corrects, credit.tax_amount()), (Some(old.number), tax));
        assert_eq!(
            (credit.tax_in_seller_currency(), credit.buyer),
            (old.tax_in_seller_currency(), old.buyer)
        );
        assert_eq!(balance(&fixture, dollar), "100.00");
        reconciled(&fixture, "2026-02");
    }
}

/// Alpha may buy on credit.
pub fn on_credit(fixture: Fixture, seller: Seller) -> Fixture {
    let fixture = start_in(fixture, seller);
    let currency = euro("1.00").currency;
    fixture.operate(set_account("alpha", currency, Some(100_000)));
    fixture
}

fn newest_entry(fixture: &Fixture) -> PostedEntry {
    entries(&fixture.view(), RegistrarId(3), euro("1.00").currency, None).next().unwrap().unwrap()
}

/// Registers a name for alpha. Returns its last entry.
pub fn buy(fixture: &Fixture, name: &str) -> PostedEntry {
    fixture.operate(create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }));
    newest_entry(fixture)
}

pub fn pay(fixture: &Fixture, amount: &str) {
    fixture.operate(record_payment("alpha", euro(amount), amount));
}

/// The manual entry, or the word of its refusal.
pub fn adjust(fixture: &Fixture, amount: &str, of: Option<EventKey>) -> Result<PostedEntry, &'static str> {
    let book = ManualEntry { registrar: "alpha".into(), money: euro(amount), corrects: of, invoice: None };
    match fixture.run(&operator().with_reason("agreed"), Command::ManualEntry(book)) {
        registry::Outcome::Done(_) => Ok(newest_entry(fixture)),
        registry::Outcome::Refused(no) => Err(no.reason()),
        other => panic!("{other:?}"),
    }
}

/// Goes to the invoice day of this month, closes it, and reconciles it.
pub fn end_month(fixture: &Fixture) -> Vec<Invoice> {
    let month = Month::of(fixture.now());
    fixture.set(month.next().start().plus_ms(DAY));
    let all = close(fixture, &month.to_string(), &ExchangeRates::new());
    reconciled(fixture, &month.to_string());
    all
}

/// How a purchase in January is taxed, or why its invoice waits.
fn taxed(fixture: &Fixture) -> Result<TaxTreatment, MissingInvoiceData> {
    buy(fixture, "a.example");
    let issued = end_month(fixture);
    assert_eq!(next_to_close(&fixture.view()).unwrap(), None);
    let waiting = blocked_invoices(&fixture.view(), month("2026-01"), &ExchangeRates::new()).unwrap();
    issued.first().map(|invoice| invoice.tax).ok_or_else(|| waiting[0].missing)
}

#[test]
fn an_invoice_waits_for_the_rate_and_the_number_of_the_seller() {
    let without_vat = Seller { vat_id: None, rates: vec![(Timestamp(0), 0)], ..seller() };
    let from_day = |day: i64| Seller { rates: vec![(START.plus_ms(day * DAY), 2100)], ..seller() };
    for (seller, expected) in [
        (
            Seller { rates: Vec::new(), ..seller() },
            Err(MissingInvoiceData::TaxRate(month("2026-01").start())),
        ),
        (from_day(6), Err(MissingInvoiceData::TaxRate(START.plus_ms(5 * DAY)))),
        (from_day(5), Ok(TaxTreatment::Standard)),
        (Seller { vat_id: None, vat_at: VatAt::Payment, ..seller() }, Err(MissingInvoiceData::SellerVatId)),
        (without_vat, Ok(TaxTreatment::Outside)),
    ] {
        let fixture = on_credit(Fixture::new(), seller);
        fixture.advance(5 * DAY);
        pay(&fixture, "100.00");
        assert_eq!(newest_entry(&fixture).entry.kind, LedgerEntryKind::Payment, "no advance invoice");
        assert_eq!(taxed(&fixture), expected);
    }
}

#[test]
fn a_vat_number_has_the_form_of_its_country() {
    let reverse = Ok(TaxTreatment::ReverseCharge);
    let waits = Err(MissingInvoiceData::WellFormedVatId);
    for (country, number, expected) in [
        ("DE", "DE123456789", reverse),
        ("GR", "EL123456789", reverse),
        ("AT", "ATU12345678", reverse),
        ("BE", "BE0123.456.789", reverse),
        ("IE", "IE1234567WA", reverse),
        ("DE", "pending", waits),
        ("DE", "DE12345678", waits),
        ("DE", "EE123456789", waits),
        ("NL", "pending", waits),
        ("US", "pending", Ok(TaxTreatment::Outside)),
    ] {
        let fixture = on_credit(Fixture::new(), seller());
        let address = Some(Some(PostalAddress { country: country.into(), ..seller().address }));
        fixture.run(&operator(), edit_registrar("alpha", |it| it.address = address));
        let set =
            RegistrarSetBilling { handle: "alpha".into(), vat_id: Some(Some(number.into())), group: None };
        fixture.operate(Command::RegistrarSetBilling(set));
        assert_eq!(taxed(&fixture), expected, "{number} in {country}");
    }
}

#[test]
fn a_credit_note_has_the_refund_and_lowers_what_is_to_be_paid() {
    for (fixture, payable) in [(Fixture::new(), 726), (Fixture::at_level(1), 852)] {
        let fixture = on_credit(fixture, seller());
        let old = buy(&fixture, "a.example");
        end_month(&fixture);
        pay(&fixture, "14.52");
        let new = buy(&fixture, "b.example");
        let refund = adjust(&fixture, "6.00", old.entry.charge).unwrap();
        let [invoice, note] = &end_month(&fixture)[..] else { panic!("two documents") };
        assert_eq!((invoice.payable, balance(&fixture, invoice.currency)), (payable, "-7.26".into()));
        let found = [new, refund]
            .map(|posted_entry| InvoiceFinder::default().find(&fixture.view(), &posted_entry).unwrap());
        assert_eq!(found, [Some(invoice.number), Some(note.number)]);
    }
}

#[test]
fn a_payment_for_what_is_not_invoiced_yet_is_taxed() {
    for (fixture, left) in [(Fixture::new(), "88.00"), (Fixture::at_level(1), "90.08")] {
        let fixture = on_credit(fixture, Seller { vat_at: VatAt::Payment, ..seller() });
        buy(&fixture, "a.example");
        pay(&fixture, "121.00");
        assert_eq!(totals(&end_month(&fixture)[0]), ["0.00"; 3]);
        assert_eq!(balance(&fixture, euro("1.00").currency), left);
    }
}

#[test]
fn fees_without_a_service_are_refunded_by_hand() {
    let fixture = on_credit(Fixture::at_level(1), seller());
    let fees = r#"agp_free = 0
        early_access = { from = 2026-01-01T00:00:00Z, hours = 24, EUR = ["30.00"], USD = ["30.00"] }"#;
    fixture.operate(sell(&fixture, &format!("{PRICES}{fees}")));
    let early = buy(&fixture, "a.example");
    fixture.done(&ALPHA, delete("a.example"));
    assert_eq!(adjust(&fixture, "10.00", Some(early.key)).err(), Some("money_invalid"));
    fixture.operate(raise_level(2));
    adjust(&fixture, "10.00", Some(early.key)).unwrap();
    let january = end_month(&fixture).remove(0);
    assert_eq!((january.net(), january.items.len()), (2000, 1));
    // the add grace fee, before the tax of January
    let again = newest_entry(&fixture).entry.previous;
    for (amount, of) in [("20.00", Some(early.key)), ("12.00", again)] {
        adjust(&fixture, amount, of).unwrap();
        assert_eq!(adjust(&fixture, "0.01", of).err(), Some("more_than_paid"));
    }
    let [note] = &end_month(&fixture)[..] else { panic!("one credit note") };
    assert_eq!((note.corrects, note.net()), (Some(january.number), 2000));
}

#[test]
fn wrong_refund_is_reversed_once() {
    let fixture = on_credit(Fixture::at_level(1), seller());
    let charge = buy(&fixture, "a.example").entry.charge;
    let mistake = Some(adjust(&fixture, "5.00", charge).unwrap().key);
    assert_eq!(adjust(&fixture, "-5.00", mistake).err(), Some("money_invalid"));
    fixture.operate(raise_level(2));
    assert_eq!(adjust(&fixture, "-4.00", mistake).err(), Some("money_invalid"));
    let second = adjust(&fixture, "-5.00", mistake).unwrap();
    assert_eq!(second.entry.reverses(), mistake);
    assert_eq!(adjust(&fixture, "-5.00", mistake).err(), Some("money_invalid"));
    assert_eq!(adjust(&fixture, "5.00", Some(second.key)).err(), Some("money_invalid"));
    fixture.done(&ALPHA, delete("a.example"));
    assert_eq!(newest_entry(&fixture).entry.money, euro("12.00"));
    assert_eq!(end_month(&fixture), []);
}

#[test]
fn refund_reversed_after_its_credit_note_is_invoiced() {
    let fixture = on_credit(Fixture::new(), seller());
    let charge = buy(&fixture, "a.example").entry.charge;
    end_month(&fixture);
    let mistake = adjust(&fixture, "12.00", charge).unwrap();
    end_month(&fixture);
    adjust(&fixture, "-12.00", Some(mistake.key)).unwrap();
    adjust(&fixture, "2.00", charge).unwrap();
    let [invoice, note] = &end_month(&fixture)[..] else { panic!("two documents") };
    assert_eq!([totals(invoice), totals(note)], [["12.00", "2.52", "12.10"], ["2.00", "0.42", "0.00"]]);
}

/// The rate falls from 21 % to 9 % in February.
fn falling_rate() -> Seller {
    Seller { rates: vec![(Timestamp(0), 2100), (month("2026-02").start(), 900)], ..seller() }
}

fn document_of(fixture: &Fixture, posted_entry: &PostedEntry) -> Option<InvoiceNumber> {
    InvoiceFinder::default().find(&fixture.view(), posted_entry).unwrap()
}

#[test]
fn entry_is_reversed_with_the_tax_of_its_month() {
    for (amount, back) in [("-40.00", "40.00"), ("10.00", "-10.00")] {
        let fixture = on_credit(Fixture::new(), falling_rate());
        buy(&fixture, "a.example");
        let mistake = adjust(&fixture, amount, None).unwrap();
        let january = end_month(&fixture).remove(0);
        let second = adjust(&fixture, back, Some(mistake.key)).unwrap();
        let [february] = &end_month(&fixture)[..] else { panic!("one document") };
        assert_eq!(february.corrects, february.number.is_credit.then_some(january.number));
        assert_eq!(document_of(&fixture, &second), Some(february.number));
        assert_eq!(balance(&fixture, january.currency), "-14.52", "only the name and its tax are left");
    }
}

#[test]
fn a_large_rebate_leaves_the_purchases_on_an_invoice() {
    let fixture = on_credit(Fixture::new(), seller());
    let bought = buy(&fixture, "a.example");
    let rebate = adjust(&fixture, "30.00", None).unwrap();
    let [invoice, note] = &end_month(&fixture)[..] else { panic!("two documents") };
    assert_eq!([totals(invoice), totals(note)], [["12.00", "2.52", "0.00"], ["30.00", "6.30", "0.00"]]);
    assert_eq!(note.corrects, Some(invoice.number));
    assert_eq!(
        [&bought, &rebate].map(|posted_entry| document_of(&fixture, posted_entry)),
        [invoice, note].map(|one| Some(one.number))
    );
    // the entry of a charge names it as well as the charge does
    assert_eq!(adjust(&fixture, "12.00", Some(bought.key)).unwrap().entry.charge, bought.entry.charge);
    assert_eq!(adjust(&fixture, "0.01", bought.entry.charge).err(), Some("more_than_paid"));
    assert_eq!(end_month(&fixture)[0].corrects, Some(invoice.number));
}

#[test]
fn the_sales_list_has_the_vat_number_of_each_document() {
    let fixture = on_credit(Fixture::new(), seller());
    let settle_in = |number: &str| {
        let address = Some(Some(PostalAddress { country: number[..2].into(), ..seller().address }));
        fixture.operate(edit_registrar("alpha", |it| it.address = address));
        let set =
            RegistrarSetBilling { handle: "alpha".into(), vat_id: Some(Some(number.into())), group: None };
        fixture.operate(Command::RegistrarSetBilling(set));
    };
    settle_in("DE123456789");
    let charge = buy(&fixture, "a.example").entry.charge;
    end_month(&fixture);
    settle_in("ATU12345678");
    adjust(&fixture, "5.00", charge).unwrap();
    buy(&fixture, "b.example");
    end_month(&fixture);
    let sales = reconciled(&fixture, "2026-02")
        .intra_eu_sales
        .into_iter()
        .map(|sale| format!("{} {}", sale.vat_id, sale.net));
    assert_eq!(sales.collect::<Vec<_>>(), ["ATU12345678 12.00 EUR", "DE123456789 -5.00 EUR"]);
}

#[test]
fn reconciliation_reports_tax_in_two_currencies() {
    let fixture = on_credit(Fixture::new(), seller());
    open(&fixture, "beta", "USD");
    buy(&fixture, "a.example");
    fixture.done(&BETA, create(domain("b.example")));
    end_month(&fixture);
    assert!(
        reconciled(&fixture, "2026-01")
            .warnings
            .iter()
            .any(|line| line.contains("billing seller --currency"))
    );
}

#[test]
fn the_largest_amounts_get_the_right_tax() {
    let fixture = on_credit(Fixture::new(), seller());
    let max = ManualEntry {
        registrar: "alpha".into(),
        money: euro("-100000000000.00"),
        corrects: None,
        invoice: None,
    };
    let twice = Command::ManualEntryBatch(ManualEntryBatch { entries: vec![max.clone(); 2] });
    assert_eq!(fixture.refused(&operator().with_reason("fee"), twice).reason(), "money_invalid");
    (0..500)
        .for_each(|_| drop(fixture.done(&operator().with_reason("fee"), Command::ManualEntry(max.clone()))));
    assert_eq!(end_month(&fixture)[0].tax_amount(), 500 * Money::MAX / 100 * 21);
}

#[test]
fn a_seller_has_only_texts_that_an_invoice_can_show() {
    let address = PostalAddress { city: " ".into(), ..seller().address };
    for seller in [Seller { name: "Reg\u{1}istry".into(), ..seller() }, Seller { address, ..seller() }] {
        let set = set_seller(seller);
        assert_eq!(Fixture::new().refused(&operator(), set).reason(), "money_invalid");
    }
}
