//! Tests the end of a month: months that close by themselves, tax that is due with a payment, and what an accountant finds.

use crate::{
    kit::*,
    money::seller,
    purchases::{PRICES, open, sell},
    refusals::life::delete,
};
use registry::{
    Reply, Timestamp, Verb,
    domain::DomainCreate,
    event::EventKey,
    level::LevelRaise,
    money::{
        AccountSet, Book, BookAll, Booked, Books, Currency, Invoice, InvoiceFinder, Kind, Lacks, Money,
        MonthBooks, Number, Pay, Rates, Seller, SellerSet, Tax, VatAt, account, blocked_invoices, closings,
        entries, invoice, month_books, next_to_close,
    },
    registrar::{BillingSet, PostalAddress, RegistrarUpdate},
    time::Month,
};

fn month(text: &str) -> Month {
    Month::parse(text).unwrap()
}

fn euro(text: &str) -> Money {
    Money::parse(&format!("{text} EUR")).unwrap()
}

/// Alpha is in the registry's country, and the zone `example` has prices.
fn start(seller: Seller) -> Kit {
    start_in(Kit::new(), seller)
}

fn start_in(kit: Kit, seller: Seller) -> Kit {
    let address = Some(Some(seller.address.clone()));
    kit.done(&operator(), Verb::SellerSet(Box::new(SellerSet { seller })));
    for handle in ["alpha", "beta"] {
        let (handle, address) = (handle.into(), address.clone());
        kit.done(&operator(), update_registrar(RegistrarUpdate { handle, address, ..Default::default() }));
    }
    kit.done(&operator(), sell(&kit, PRICES));
    kit
}

fn balance(kit: &Kit, currency: Currency) -> String {
    currency.show(account(&kit.view(), 3, currency).unwrap().unwrap().balance)
}

/// Closes a month like the leader does, and returns the invoices.
fn close(kit: &Kit, of: &str, rates: &Rates) -> Vec<Invoice> {
    while kit.tick(500).1 {}
    let mut all = Vec::new();
    for closing in closings(&kit.view(), month(of), rates).unwrap() {
        if let Reply::Invoiced { numbers } =
            kit.done(&registry::Actor::System, Verb::MonthClose(Box::new(closing)))
        {
            all.extend(numbers.into_iter().map(|number| invoice(&kit.view(), number).unwrap().unwrap()));
        }
    }
    all
}

fn totals(invoice: &Invoice) -> [String; 3] {
    [invoice.net(), invoice.tax_amount(), invoice.payable].map(|units| invoice.currency.show(units))
}

fn sound(kit: &Kit, of: &str) -> MonthBooks {
    assert_eq!(Books::default().follow(&kit.view()).unwrap(), Vec::<String>::new());
    let books = month_books(&kit.view(), month(of)).unwrap();
    assert_eq!(books.wrong, Vec::<String>::new(), "{books:?}");
    books
}

#[test]
fn tax_is_due_with_the_payment_and_only_once() {
    let kit = start(Seller { vat_at: VatAt::Payment, ..seller() });
    let currency = euro("1.00").currency;
    open(&kit, "alpha", "EUR");
    let first = invoice(&kit.view(), Number { is_credit: false, year: 2026, nth: 1 }).unwrap().unwrap();
    assert!(first.is_advance());
    // 82.64 with its tax of 17.35 is 99.99; a cent is left
    assert_eq!(
        (totals(&first), balance(&kit, currency)),
        (["82.64", "17.35", "0.00"].map(String::from), "82.65".into())
    );
    ["a.example", "b.example"].iter().for_each(|name| drop(kit.done(&ALPHA, create(domain(name)))));
    kit.pass(40 * DAY);
    let [monthly] = &close(&kit, "2026-01", &Rates::new())[..] else { panic!("one invoice") };
    assert_eq!((totals(monthly), monthly.sold()), (["0.00", "0.00", "0.00"].map(String::from), 2400));
    assert_eq!(monthly.deducts().collect::<Vec<_>>(), ["2026-000001"]);
    assert_eq!(balance(&kit, currency), "58.65");
    sound(&kit, "2026-01");

    // the bank takes the payment back: what is left of the advance gets a credit note
    let back = Pay { registrar: "alpha".into(), money: euro("-100.00"), reference: "back".into() };
    kit.done(&operator(), Verb::Pay(back));
    let credit = invoice(&kit.view(), Number { is_credit: true, year: 2026, nth: 1 }).unwrap().unwrap();
    assert_eq!(
        (totals(&credit), credit.of),
        (["58.64", "12.31", "0.00"].map(String::from), Some(first.number))
    );
    // a payment that only covers the debt is no advance
    assert_eq!(balance(&kit, currency), "-29.04");
    kit.done(
        &operator(),
        Verb::Pay(Pay { registrar: "alpha".into(), money: euro("29.04"), reference: "again".into() }),
    );
    assert_eq!(balance(&kit, currency), "0.00");
    sound(&kit, "2026-02");
}

#[test]
fn a_month_closes_by_itself_on_its_day() {
    let kit = start(Seller { invoice_day: 5, ..seller() });
    open(&kit, "alpha", "EUR");
    kit.done(&ALPHA, create(domain("a.example")));
    let closes = Timestamp::parse("2026-02-05").unwrap();
    for (at, expected) in [(closes.plus_ms(-1), None), (closes, Some(month("2026-01")))] {
        kit.set(at);
        kit.beat();
        assert_eq!(next_to_close(&kit.view()).unwrap(), expected);
    }
    assert_eq!(close(&kit, "2026-01", &Rates::new()).len(), 1);
    assert_eq!(next_to_close(&kit.view()).unwrap(), None);
}

#[test]
fn what_the_balance_did_not_cover_is_to_be_paid() {
    let kit = start(seller());
    let currency = euro("1.00").currency;
    let limit = AccountSet { registrar: "alpha".into(), currency, limit: Some(100_000), warn: None };
    kit.done(&operator(), Verb::AccountSet(limit));
    kit.done(&ALPHA, create(domain("a.example")));
    kit.pass(31 * DAY);
    // the next month's purchases are not on this invoice
    kit.done(&ALPHA, create(domain("b.example")));
    let [invoice] = &close(&kit, "2026-01", &Rates::new())[..] else { panic!("one invoice") };
    assert_eq!(totals(invoice), ["12.00", "2.52", "14.52"]);
    let books = sound(&kit, "2026-01");
    assert!(
        books.look.iter().any(|line| line.starts_with("alpha: -12.00 EUR since 2026-01-01")),
        "{books:?}"
    );
}

#[test]
fn an_invoice_in_a_foreign_currency_states_its_tax_at_home() {
    let kit = start(Seller { currency: Some(euro("1.00").currency), ..seller() });
    open(&kit, "alpha", "USD");
    kit.done(&ALPHA, create(domain("a.example")));
    kit.pass(31 * DAY);
    kit.beat();
    let dollar = Money::parse("1.00 USD").unwrap().currency;
    assert_eq!(close(&kit, "2026-01", &Rates::new()).len(), 0);
    let waiting = blocked_invoices(&kit.view(), month("2026-01"), &Rates::new()).unwrap();
    assert_eq!(waiting[0].lacks, Lacks::Rate(dollar));
    let [invoice] = &close(&kit, "2026-01", &Rates::from([(dollar, 921_700)]))[..] else {
        panic!("one invoice")
    };
    // 21 % of 13.00 USD
    assert_eq!((invoice.tax_amount(), invoice.tax_here()), (273, Some(euro("2.52"))));
}

#[test]
fn an_accountant_finds_a_missing_cent() {
    let kit = start(seller());
    ["alpha", "beta"].iter().for_each(|registrar| open(&kit, registrar, "EUR"));
    kit.done(&ALPHA, create(domain("a.example")));
    kit.done(&BETA, create(domain("b.example")));
    kit.done(&BETA, delete("b.example"));
    let entry = Book { registrar: "alpha".into(), money: euro("0.01"), of: None };
    kit.done(&operator().because("rounding"), Verb::Book(entry));
    let books = sound(&kit, "2026-01");
    assert!(books.look.contains(&"alpha: 11.99 EUR is not invoiced yet".to_owned()), "{books:?}");
    let shown = |name: &str| {
        let account = books.accounts.iter().find(|account| account.name == name).unwrap();
        [account.opening, account.moved, account.closing].map(|money| money.to_string())
    };
    assert_eq!(shown("corrections"), ["0.00 EUR", "-0.01 EUR", "-0.01 EUR"]);
    assert_eq!(shown("alpha"), ["0.00 EUR", "88.01 EUR", "88.01 EUR"]);
    assert_eq!(shown("bank"), ["0.00 EUR", "-200.00 EUR", "-200.00 EUR"]);
    kit.pass(31 * DAY);
    close(&kit, "2026-01", &Rates::new());
    // later entries don't change an earlier month
    kit.done(&ALPHA, create(domain("c.example")));
    let after = sound(&kit, "2026-01");
    assert_eq!((after.accounts, after.look), (books.accounts, Vec::<String>::new()));
    let february = sound(&kit, "2026-02");
    assert_eq!(february.accounts[0].opening, euro("88.01"));
}

#[test]
fn a_credit_note_refunds_the_tax_of_its_invoice() {
    let dollar = Money::parse("1.00 USD").unwrap().currency;
    for (before, after, tax) in [("NL", "NL", 273), ("NL", "CH", 273), ("CH", "NL", 0)] {
        let seller = Seller { currency: Some(euro("1.00").currency), ..seller() };
        let kit = start(seller.clone());
        let move_to = |country: &str| {
            let address = Some(Some(PostalAddress { country: country.into(), ..seller.address.clone() }));
            let update = RegistrarUpdate { handle: "alpha".into(), address, ..Default::default() };
            kit.run(&operator(), update_registrar(update));
        };
        move_to(before);
        open(&kit, "alpha", "USD");
        kit.pass(30 * DAY);
        kit.done(&ALPHA, create(domain("a.example")));
        kit.pass(2 * DAY);
        let old = close(&kit, "2026-01", &Rates::from([(dollar, 900_000)])).remove(0);
        kit.done(&ALPHA, delete("a.example"));
        move_to(after);
        let seller = Seller { rates: vec![(Timestamp(0), 2500)], ..seller };
        kit.done(&operator(), Verb::SellerSet(Box::new(SellerSet { seller })));
        kit.pass(30 * DAY);
        let credit = close(&kit, "2026-02", &Rates::from([(dollar, 500_000)])).remove(0);
        assert_eq!((credit.of, credit.tax_amount()), (Some(old.number), tax));
        assert_eq!((credit.tax_here(), credit.buyer), (old.tax_here(), old.buyer));
        assert_eq!(balance(&kit, dollar), "100.00");
        sound(&kit, "2026-02");
    }
}

/// Alpha may buy on credit.
fn on_credit(kit: Kit, seller: Seller) -> Kit {
    let (kit, currency) = (start_in(kit, seller), euro("1.00").currency);
    let set = AccountSet { registrar: "alpha".into(), currency, limit: Some(100_000), warn: None };
    kit.done(&operator(), Verb::AccountSet(set));
    kit
}

fn newest_entry(kit: &Kit) -> Booked {
    entries(&kit.view(), 3, euro("1.00").currency, None).next().unwrap().unwrap()
}

/// Registers a name for alpha. Returns its last entry.
fn buy(kit: &Kit, name: &str) -> Booked {
    kit.done(&operator(), create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }));
    newest_entry(kit)
}

fn pay(kit: &Kit, amount: &str) {
    let pay = Pay { registrar: "alpha".into(), money: euro(amount), reference: amount.into() };
    kit.done(&operator(), Verb::Pay(pay));
}

/// The manual entry, or the word of its refusal.
fn book(kit: &Kit, amount: &str, of: Option<EventKey>) -> Result<Booked, &'static str> {
    let book = Book { registrar: "alpha".into(), money: euro(amount), of };
    match kit.run(&operator().because("agreed"), Verb::Book(book)) {
        registry::Outcome::Done(_) => Ok(newest_entry(kit)),
        registry::Outcome::Refused(no) => Err(no.reason()),
        other => panic!("{other:?}"),
    }
}

/// Goes to the invoice day of this month, closes it, and checks its books.
fn end_month(kit: &Kit) -> Vec<Invoice> {
    let month = Month::of(kit.now());
    kit.set(month.next().begins().plus_ms(DAY));
    let all = close(kit, &month.to_string(), &Rates::new());
    sound(kit, &month.to_string());
    all
}

/// How a purchase in January is taxed, or why its invoice waits.
fn taxed(kit: &Kit) -> Result<Tax, Lacks> {
    buy(kit, "a.example");
    let issued = end_month(kit);
    assert_eq!(next_to_close(&kit.view()).unwrap(), None);
    let waiting = blocked_invoices(&kit.view(), month("2026-01"), &Rates::new()).unwrap();
    issued.first().map(|invoice| invoice.tax).ok_or_else(|| waiting[0].lacks)
}

#[test]
fn an_invoice_waits_for_the_rate_and_the_number_of_the_seller() {
    let without_vat = Seller { vat_id: None, rates: vec![(Timestamp(0), 0)], ..seller() };
    let from_day = |day: i64| Seller { rates: vec![(START.plus_ms(day * DAY), 2100)], ..seller() };
    for (seller, expected) in [
        (Seller { rates: Vec::new(), ..seller() }, Err(Lacks::TaxRate(month("2026-01").begins()))),
        (from_day(6), Err(Lacks::TaxRate(START.plus_ms(5 * DAY)))),
        (from_day(5), Ok(Tax::Standard)),
        (Seller { vat_id: None, vat_at: VatAt::Payment, ..seller() }, Err(Lacks::SellerVatId)),
        (without_vat.clone(), Ok(Tax::Outside)),
    ] {
        let kit = on_credit(Kit::new(), seller);
        kit.pass(5 * DAY);
        pay(&kit, "100.00");
        assert_eq!(newest_entry(&kit).entry.kind, Kind::Payment, "no advance invoice");
        assert_eq!(taxed(&kit), expected);
    }
    assert_eq!(taxed(&on_credit(Kit::at_first_level(), without_vat)), Err(Lacks::Level));
}

#[test]
fn a_vat_number_has_the_form_of_its_country() {
    let (reverse, waits) = (Ok(Tax::Reverse), Err(Lacks::WellFormedVatId));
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
        ("US", "pending", Ok(Tax::Outside)),
    ] {
        let kit = on_credit(Kit::new(), seller());
        let address = Some(Some(PostalAddress { country: country.into(), ..seller().address }));
        let update = RegistrarUpdate { handle: "alpha".into(), address, ..Default::default() };
        kit.run(&operator(), update_registrar(update));
        let set = BillingSet { handle: "alpha".into(), vat_id: Some(Some(number.into())), group: None };
        kit.done(&operator(), Verb::BillingSet(set));
        assert_eq!(taxed(&kit), expected, "{number} in {country}");
    }
}

#[test]
fn a_credit_note_has_the_refund_and_lowers_what_is_to_be_paid() {
    for (kit, payable) in [(Kit::new(), 726), (Kit::at_first_level(), 852)] {
        let kit = on_credit(kit, seller());
        let old = buy(&kit, "a.example");
        end_month(&kit);
        pay(&kit, "14.52");
        let (new, refund) = (buy(&kit, "b.example"), book(&kit, "6.00", old.entry.charge).unwrap());
        let [invoice, note] = &end_month(&kit)[..] else { panic!("two documents") };
        assert_eq!((invoice.payable, balance(&kit, invoice.currency)), (payable, "-7.26".into()));
        let found = [new, refund].map(|booked| InvoiceFinder::default().find(&kit.view(), &booked).unwrap());
        assert_eq!(found, [Some(invoice.number), Some(note.number)]);
    }
}

#[test]
fn a_payment_for_what_is_not_invoiced_yet_is_taxed() {
    for (kit, left) in [(Kit::new(), "88.00"), (Kit::at_first_level(), "90.08")] {
        let kit = on_credit(kit, Seller { vat_at: VatAt::Payment, ..seller() });
        buy(&kit, "a.example");
        pay(&kit, "121.00");
        assert_eq!(totals(&end_month(&kit)[0]), ["0.00"; 3]);
        assert_eq!(balance(&kit, euro("1.00").currency), left);
    }
}

#[test]
fn fees_without_a_service_are_refunded_by_hand() {
    let kit = on_credit(Kit::at_first_level(), seller());
    let fees = r#"agp_free = 0
        early_access = { from = 2026-01-01T00:00:00Z, hours = 24, EUR = ["30.00"], USD = ["30.00"] }"#;
    kit.done(&operator(), sell(&kit, &format!("{PRICES}{fees}")));
    let early = buy(&kit, "a.example");
    kit.done(&ALPHA, delete("a.example"));
    assert_eq!(book(&kit, "10.00", Some(early.key)).err(), Some("money_invalid"));
    kit.done(&operator(), Verb::LevelRaise(LevelRaise { to: 2 }));
    book(&kit, "10.00", Some(early.key)).unwrap();
    let january = end_month(&kit).remove(0);
    assert_eq!((january.net(), january.items.len()), (2000, 1));
    // the add grace fee, before the tax of January
    let again = newest_entry(&kit).entry.before;
    for (amount, of) in [("20.00", Some(early.key)), ("12.00", again)] {
        book(&kit, amount, of).unwrap();
        assert_eq!(book(&kit, "0.01", of).err(), Some("more_than_paid"));
    }
    let [note] = &end_month(&kit)[..] else { panic!("one credit note") };
    assert_eq!((note.of, note.net()), (Some(january.number), 2000));
}

#[test]
fn a_wrong_refund_is_taken_back_once() {
    let kit = on_credit(Kit::at_first_level(), seller());
    let charge = buy(&kit, "a.example").entry.charge;
    let mistake = Some(book(&kit, "5.00", charge).unwrap().key);
    assert_eq!(book(&kit, "-5.00", mistake).err(), Some("money_invalid"));
    kit.done(&operator(), Verb::LevelRaise(LevelRaise { to: 2 }));
    assert_eq!(book(&kit, "-4.00", mistake).err(), Some("money_invalid"));
    let second = book(&kit, "-5.00", mistake).unwrap();
    assert_eq!(second.entry.takes_back(), mistake);
    assert_eq!(book(&kit, "-5.00", mistake).err(), Some("money_invalid"));
    assert_eq!(book(&kit, "5.00", Some(second.key)).err(), Some("money_invalid"));
    kit.done(&ALPHA, delete("a.example"));
    assert_eq!(newest_entry(&kit).entry.money, euro("12.00"));
    assert_eq!(end_month(&kit), []);
}

#[test]
fn a_refund_that_is_taken_back_after_its_credit_note_is_invoiced() {
    let kit = on_credit(Kit::new(), seller());
    let charge = buy(&kit, "a.example").entry.charge;
    end_month(&kit);
    let mistake = book(&kit, "12.00", charge).unwrap();
    end_month(&kit);
    book(&kit, "-12.00", Some(mistake.key)).unwrap();
    book(&kit, "2.00", charge).unwrap();
    let [invoice, note] = &end_month(&kit)[..] else { panic!("two documents") };
    assert_eq!([totals(invoice), totals(note)], [["12.00", "2.52", "12.10"], ["2.00", "0.42", "0.00"]]);
}

/// The rate falls from 21 % to 9 % in February.
fn falling_rate() -> Seller {
    Seller { rates: vec![(Timestamp(0), 2100), (month("2026-02").begins(), 900)], ..seller() }
}

fn document_of(kit: &Kit, booked: &Booked) -> Option<Number> {
    InvoiceFinder::default().find(&kit.view(), booked).unwrap()
}

#[test]
fn an_entry_is_taken_back_with_the_tax_of_its_month() {
    for (amount, back) in [("-40.00", "40.00"), ("10.00", "-10.00")] {
        let kit = on_credit(Kit::new(), falling_rate());
        buy(&kit, "a.example");
        let mistake = book(&kit, amount, None).unwrap();
        let january = end_month(&kit).remove(0);
        let second = book(&kit, back, Some(mistake.key)).unwrap();
        let [february] = &end_month(&kit)[..] else { panic!("one document") };
        assert_eq!(february.of, february.number.is_credit.then_some(january.number));
        assert_eq!(document_of(&kit, &second), Some(february.number));
        assert_eq!(balance(&kit, january.currency), "-14.52", "only the name and its tax are left");
    }
}

#[test]
fn a_large_rebate_leaves_the_purchases_on_an_invoice() {
    let kit = on_credit(Kit::new(), seller());
    let (bought, rebate) = (buy(&kit, "a.example"), book(&kit, "30.00", None).unwrap());
    let [invoice, note] = &end_month(&kit)[..] else { panic!("two documents") };
    assert_eq!([totals(invoice), totals(note)], [["12.00", "2.52", "0.00"], ["30.00", "6.30", "0.00"]]);
    assert_eq!(note.of, Some(invoice.number));
    assert_eq!(
        [&bought, &rebate].map(|booked| document_of(&kit, booked)),
        [invoice, note].map(|one| Some(one.number))
    );
    // the entry of a charge names it as well as the charge does
    assert_eq!(book(&kit, "12.00", Some(bought.key)).unwrap().entry.charge, bought.entry.charge);
    assert_eq!(book(&kit, "0.01", bought.entry.charge).err(), Some("more_than_paid"));
    assert_eq!(end_month(&kit)[0].of, Some(invoice.number));
}

#[test]
fn the_sales_list_has_the_vat_number_of_each_document() {
    let kit = on_credit(Kit::new(), seller());
    let settle_in = |number: &str| {
        let address = Some(Some(PostalAddress { country: number[..2].into(), ..seller().address }));
        let update = RegistrarUpdate { handle: "alpha".into(), address, ..Default::default() };
        kit.done(&operator(), update_registrar(update));
        let set = BillingSet { handle: "alpha".into(), vat_id: Some(Some(number.into())), group: None };
        kit.done(&operator(), Verb::BillingSet(set));
    };
    settle_in("DE123456789");
    let charge = buy(&kit, "a.example").entry.charge;
    end_month(&kit);
    settle_in("ATU12345678");
    book(&kit, "5.00", charge).unwrap();
    buy(&kit, "b.example");
    end_month(&kit);
    let sales =
        sound(&kit, "2026-02").union_sales.into_iter().map(|sale| format!("{} {}", sale.vat_id, sale.net));
    assert_eq!(sales.collect::<Vec<_>>(), ["ATU12345678 12.00 EUR", "DE123456789 -5.00 EUR"]);
}

#[test]
fn an_accountant_hears_of_tax_in_two_currencies() {
    let kit = on_credit(Kit::new(), seller());
    open(&kit, "beta", "USD");
    buy(&kit, "a.example");
    kit.done(&BETA, create(domain("b.example")));
    end_month(&kit);
    assert!(sound(&kit, "2026-01").look.iter().any(|line| line.contains("money seller --currency")));
}

#[test]
fn the_largest_amounts_get_the_right_tax() {
    let kit = on_credit(Kit::new(), seller());
    let most = Book { registrar: "alpha".into(), money: euro("-100000000000.00"), of: None };
    let twice = Verb::BookAll(BookAll { entries: vec![most.clone(); 2] });
    assert_eq!(kit.refused(&operator().because("fee"), twice).reason(), "money_invalid");
    (0..500).for_each(|_| drop(kit.done(&operator().because("fee"), Verb::Book(most.clone()))));
    assert_eq!(end_month(&kit)[0].tax_amount(), 500 * Money::MAX / 100 * 21);
}

#[test]
fn a_seller_has_only_texts_that_an_invoice_can_show() {
    let address = PostalAddress { city: " ".into(), ..seller().address };
    for seller in [Seller { name: "Reg\u{1}istry".into(), ..seller() }, Seller { address, ..seller() }] {
        let set = Verb::SellerSet(Box::new(SellerSet { seller }));
        assert_eq!(Kit::new().refused(&operator(), set).reason(), "money_invalid");
    }
}
