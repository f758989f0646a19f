//! Tests the end of a month: months that close by themselves, tax that is due with a payment, and what an accountant finds.

use crate::{
    kit::*,
    money::seller,
    purchases::{PRICES, open, sell},
    refusals::life::delete,
};
use registry::{
    Reply, Timestamp, Verb,
    money::{
        Book, Books, Currency, Invoice, Lacks, Money, MonthBooks, Number, Pay, Rates, Seller, SellerSet,
        VatAt, account, blocked_invoices, closings, invoice, month_books, next_to_close,
    },
    registrar::{PostalAddress, RegistrarUpdate},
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
    let kit = Kit::new();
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
    let limit =
        registry::money::AccountSet { registrar: "alpha".into(), currency, limit: Some(100_000), warn: None };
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
