//! The rows of a VAT return: exchange rates, and advances of a registrar that is now taxed differently.

use crate::{
    billing::{
        month_end_invoices::{adjust, close, end_month, euro, month, on_credit, pay, reconciled},
        reversals::reverse,
        scenarios::seller,
    },
    fixture::*,
};
use registry::{
    Command, Timestamp,
    billing::{self, Currency, ExchangeRates, ManualEntry, Money, RecordPayment, Seller, TaxRow, VatAt},
    registrar::{PostalAddress, RegistrarSetBilling},
};

pub fn move_to_germany(fixture: &Fixture, handle: &str) {
    let address = PostalAddress { country: "DE".into(), ..seller().address };
    fixture.operate(edit_registrar(handle, |it| it.address = Some(Some(address))));
    let vat_id = Some(Some("DE123456789".into()));
    fixture.operate(Command::RegistrarSetBilling(RegistrarSetBilling {
        handle: handle.into(),
        vat_id,
        group: None,
    }));
}

fn dollar() -> Currency {
    Currency::parse("USD").unwrap()
}

fn charge_dollars(fixture: &Fixture, registrar: &str, units: i64) {
    fixture.operate(set_account(registrar, dollar(), None));
    let money = Money { units: -units, currency: dollar() };
    let entry = ManualEntry { registrar: registrar.into(), money, corrects: None, invoice: None };
    fixture.done(&operator().with_reason("fee"), Command::ManualEntry(entry));
}

fn rows(fixture: &Fixture, of: &str) -> Vec<TaxRow> {
    billing::tax_rows(&fixture.view(), month(of)..=month(of)).unwrap()
}

fn declaring_in_euros() -> Seller {
    Seller { currency: Some(euro("1.00").currency), ..seller() }
}

#[test]
fn a_repayment_credits_an_advance_by_its_own_invoice_from_level_9_on() {
    for level in [8, 9] {
        let fixture = on_credit(Fixture::at_level(level), Seller { vat_at: VatAt::Payment, ..seller() });
        pay(&fixture, "1210.00");
        move_to_germany(&fixture, "alpha");
        adjust(&fixture, "-1000.00", None).unwrap();
        let [invoice] = &end_month(&fixture)[..] else { panic!("one invoice") };
        assert_eq!((invoice.net(), invoice.tax_amount(), invoice.deducts().count()), (100_000, 0, 0));

        let is_named = || {
            let left = "1000.00 EUR that are left of the advance invoice 2026-000001";
            let warnings = reconciled(&fixture, "2026-01").warnings;
            warnings.iter().any(|line| line.contains(left) && line.contains("210.00 EUR"))
        };
        assert!(is_named());
        pay(&fixture, "-1210.00");
        assert_eq!(is_named(), level == 8);

        let notes = rows(&fixture, "2026-02");
        let notes =
            Vec::from_iter(notes.iter().map(|it| (it.rate, it.tax.units, &*it.buyer.address.country)));
        assert_eq!(notes, if level == 8 { vec![] } else { vec![(2100, -21_000, "NL")] });
    }
}

#[test]
fn a_repayment_credits_an_advance_after_the_seller_has_stopped_taxing_payments() {
    let fixture = on_credit(Fixture::new(), Seller { vat_at: VatAt::Payment, ..seller() });
    pay(&fixture, "1210.00");
    fixture.operate(set_seller(seller()));
    pay(&fixture, "-605.00");
    assert_eq!(Vec::from_iter(rows(&fixture, "2026-01").iter().map(|it| it.tax.units)), [21_000, -10_500]);
}

#[test]
fn the_rows_of_a_document_add_up_to_the_converted_tax_that_it_states() {
    let change = Timestamp::parse("2026-01-15").unwrap();
    let rates = vec![(Timestamp(0), 1000), (change, 2000)];
    let fixture = on_credit(Fixture::new(), Seller { rates, ..declaring_in_euros() });
    charge_dollars(&fixture, "alpha", 1010);
    fixture.set(change);
    charge_dollars(&fixture, "alpha", 505);
    fixture.advance(20 * DAY);

    // Each rate has 1.01 USD of tax, which alone would be rounded up to 0.51 EUR.
    let [invoice] = &close(&fixture, "2026-01", &ExchangeRates::from([(dollar(), 500_000)]))[..] else {
        panic!("one invoice")
    };
    assert_eq!(invoice.tax_in_seller_currency(), Some(euro("1.01")));
    let converted = Vec::from_iter(rows(&fixture, "2026-01").iter().map(|it| it.tax_in_tax_currency));
    assert_eq!(converted, [Some(euro("0.51")), Some(euro("0.50"))]);
}

#[test]
fn a_credit_for_an_invoice_has_its_tax_rates_and_its_exchange_rate() {
    let change = Timestamp::parse("2026-01-15").unwrap();
    let rates = vec![(Timestamp(0), 1000), (change, 2000)];
    let fixture = on_credit(Fixture::new(), Seller { rates, ..declaring_in_euros() });
    charge_dollars(&fixture, "alpha", 10_000);
    fixture.set(change);
    charge_dollars(&fixture, "alpha", 5000);
    fixture.advance(20 * DAY);
    let invoice = close(&fixture, "2026-01", &ExchangeRates::from([(dollar(), 900_000)])).remove(0);

    let clerk = operator().with_reason("write-off");
    let credit = |registrar: &str, units: i64| {
        Command::ManualEntry(ManualEntry {
            registrar: registrar.into(),
            money: Money { units, currency: dollar() },
            corrects: None,
            invoice: Some(invoice.number),
        })
    };
    fixture.operate(set_account("beta", dollar(), None));
    assert_eq!(fixture.refused(&clerk, credit("beta", 100)).reason(), "not_found");
    assert_eq!(fixture.refused(&clerk, credit("alpha", 15_001)).reason(), "more_than_paid");
    fixture.done(&clerk, credit("alpha", 15_000));
    fixture.advance(30 * DAY);
    close(&fixture, "2026-02", &ExchangeRates::from([(dollar(), 500_000)]));
    reconciled(&fixture, "2026-02");

    let taxes = |of: &str| Vec::from_iter(rows(&fixture, of).iter().map(|it| it.tax_in_tax_currency));
    assert_eq!(taxes("2026-01"), [Some(euro("9.00")); 2]);
    assert_eq!(taxes("2026-02"), [Some(euro("-9.00")); 2]);
    assert_eq!(fixture.refused(&clerk, credit("alpha", 1)).reason(), "more_than_paid");
}

#[test]
fn write_offs_that_name_no_invoice_cancel_the_tax_of_the_unpaid_ones() {
    let rate = |millionths: u64| ExchangeRates::from([(dollar(), millionths)]);
    for (level, expected) in [(9, vec!["-16.80"]), (10, vec!["-1.05", "-18.90", "-8.40"])] {
        let fixture = on_credit(Fixture::at_level(level), declaring_in_euros());
        charge_dollars(&fixture, "alpha", 10_000);
        fixture.advance(32 * DAY);
        close(&fixture, "2026-01", &rate(900_000));
        charge_dollars(&fixture, "alpha", 5000);
        fixture.advance(30 * DAY);
        close(&fixture, "2026-02", &rate(800_000));

        // The second credit finds January's invoice still open, and exceeds both by 10.00.
        charge_dollars(&fixture, "alpha", -6000);
        charge_dollars(&fixture, "alpha", -10_000);
        fixture.advance(30 * DAY);
        close(&fixture, "2026-03", &rate(500_000));
        reconciled(&fixture, "2026-03");

        let taxes =
            Vec::from_iter(rows(&fixture, "2026-03").iter().map(|it| it.tax_in_tax_currency.unwrap()));
        assert_eq!(taxes, Vec::from_iter(expected.into_iter().map(euro)), "level {level}");
        assert!(billing::unpaid_invoices(&fixture.view()).unwrap().is_empty());
    }
}

#[test]
fn the_sales_list_gets_an_exchange_rate_at_every_level() {
    for level in [8, 9] {
        let fixture = on_credit(Fixture::at_level(level), declaring_in_euros());
        move_to_germany(&fixture, "beta");
        charge_dollars(&fixture, "alpha", 33_000);
        charge_dollars(&fixture, "beta", 10_000);
        let sales = || {
            let sales = reconciled(&fixture, "2026-01").intra_eu_sales;
            Vec::from_iter(sales.iter().map(|sale| sale.net_in_tax_currency))
        };

        let rates = ExchangeRates::from([(dollar(), 921_700)]);
        end_month(&fixture);
        assert_eq!(sales(), []);

        // Invoices of level 8 can lack a rate. Such a row gets that of the month's other invoice.
        if level == 8 {
            let closings = billing::prepare_month_end(&fixture.view(), month("2026-01"), &rates).unwrap();
            let mut closing = closings.into_iter().find(|it| Some(it.registrar) == BETA.registrar()).unwrap();
            closing.rate = None;
            fixture.operate(Command::MonthClose(Box::new(closing)));
            assert_eq!(sales(), [None]);
        }
        let issued = close(&fixture, "2026-01", &rates);
        assert_eq!(sales(), [Some(euro("92.17"))]);
        assert_eq!(issued[0].states_rate, level == 9);
    }
}

/// Alpha is in Germany, and the Dutch seller taxes payments.
fn with_reverse_charge(level: u8) -> Fixture {
    let fixture = on_credit(Fixture::at_level(level), Seller { vat_at: VatAt::Payment, ..seller() });
    move_to_germany(&fixture, "alpha");
    fixture
}

fn eu_sales(fixture: &Fixture, of: &str) -> i64 {
    reconciled(fixture, of).intra_eu_sales.iter().map(|sale| sale.net.units).sum()
}

#[test]
fn an_advance_with_reverse_charge_counts_once_in_the_month_of_its_payment() {
    for (level, expected) in [(9, [0, 120_000]), (10, [100_000, 20_000])] {
        let fixture = with_reverse_charge(level);
        pay(&fixture, "1000.00");
        end_month(&fixture);
        adjust(&fixture, "-1200.00", None).unwrap();
        assert_eq!(end_month(&fixture)[0].payable, 20_000);
        assert_eq!(["2026-01", "2026-02"].map(|of| eu_sales(&fixture, of)), expected);
    }
}

#[test]
fn a_reversal_credits_its_own_advance_with_reverse_charge() {
    let fixture = with_reverse_charge(10);
    pay(&fixture, "1000.00");
    let view = fixture.view();
    let entries = billing::entries(&view, ALPHA.registrar().unwrap(), euro("1.00").currency, None);
    let first = entries.last().unwrap().unwrap().key;
    end_month(&fixture);
    pay(&fixture, "3000.00");

    fixture.done(&operator().with_reason("mistake"), reverse("alpha", first));
    assert_eq!(["2026-01", "2026-02"].map(|of| eu_sales(&fixture, of)), [0, 300_000]);
}

#[test]
fn a_payment_is_taxed_as_on_its_day_whatever_changes_until_it_is_posted() {
    let taxing_payments = || Seller { vat_at: VatAt::Payment, ..seller() };
    let tax_of_late_payment = |level: u8, first: Seller, change: &dyn Fn(&Fixture)| {
        let fixture = on_credit(Fixture::at_level(level), first);
        let day = Some(fixture.now());
        fixture.advance(DAY);
        change(&fixture);
        fixture.advance(DAY);
        let money = euro("1210.00");
        let payment = RecordPayment { registrar: "alpha".into(), money, reference: "bank 1".into(), day };
        fixture.operate(Command::RecordPayment(payment));
        Vec::from_iter(rows(&fixture, "2026-01").iter().map(|it| it.tax.units))
    };
    let moves = |fixture: &Fixture| move_to_germany(fixture, "alpha");
    let stops = |fixture: &Fixture| drop(fixture.operate(set_seller(seller())));
    let begins_twice = |fixture: &Fixture| {
        fixture.operate(set_seller(taxing_payments()));
        fixture.operate(set_seller(Seller { payment_days: 7, ..taxing_payments() }));
    };

    for (level, taxed_then, taxed_now) in [(9, vec![], vec![21_000]), (10, vec![21_000], vec![])] {
        assert_eq!(tax_of_late_payment(level, taxing_payments(), &moves), taxed_then);
        assert_eq!(tax_of_late_payment(level, taxing_payments(), &stops), taxed_then);
        assert_eq!(tax_of_late_payment(level, seller(), &begins_twice), taxed_now);
    }
}
