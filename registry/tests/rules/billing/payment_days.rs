//! A payment is taxed on the day on which the money arrived, wherever it comes from.

use crate::{
    billing::{
        card_payments::top_up,
        month_end_invoices::{adjust, close, euro, month, on_credit, pay, reconciled},
        payments::{accept, assign, imbalance, statement},
        reversals::reverse,
        scenarios::seller,
    },
    fixture::*,
};
use registry::{
    Actor, Command, Refusal, RegistrarId, Timestamp,
    billing::{self, BankState, ExchangeRates, LatePayment, PaymentReference, RecordPayment, Seller, VatAt},
    crypto::sealed_values,
    engine::tables::PAYMENT,
};
use storage::Read;

fn day(text: &str) -> Timestamp {
    Timestamp::parse(text).unwrap()
}

/// The rate rises from 21 % to 23 % at New Year, and it is 3 January.
fn after_new_year(level: u8) -> Fixture {
    let rates = vec![(Timestamp(0), 2100), (day("2027-01-01"), 2300)];
    let fixture = on_credit(Fixture::at_level(level), Seller { vat_at: VatAt::Payment, rates, ..seller() });
    fixture.set(day("2027-01-03T09:00:00Z"));
    fixture
}

fn by_hand(amount: &str, booked: &str) -> Command {
    let reference = format!("{amount} of {booked}");
    let day = Some(day(booked));
    Command::RecordPayment(RecordPayment { registrar: "alpha".into(), money: euro(amount), reference, day })
}

/// A statement with 2,420.00 EUR, which names alpha if `is_named`.
fn from_bank(fixture: &Fixture, booked: &str, is_named: bool) -> Box<billing::BankImport> {
    let text = if is_named { PaymentReference::Account(RegistrarId(3)).electronic() } else { String::new() };
    let Command::BankImport(mut import) = statement(fixture, &[("B1", "2420.00", &text)]) else {
        unreachable!()
    };
    let new = &mut import.transactions[0];
    new.booking.day = day(booked);
    let place = new.booking.sealed_key();
    new.details = sealed_values::seal(keys().for_repository("main"), &place, [1; 12], b"text").unwrap();
    import
}

/// The number, the tax date and the tax of each document.
fn taxes(fixture: &Fixture) -> Vec<String> {
    let rows = billing::tax_rows(&fixture.view(), month("2026-01")..=month("2027-12")).unwrap();
    rows.iter().map(|row| format!("{} {} {}", row.number, row.tax_date.date(), row.tax)).collect()
}

fn amounts(payments: &[LatePayment]) -> Vec<i64> {
    payments.iter().map(|payment| payment.money.units).collect()
}

fn reverse_b1(fixture: &Fixture) {
    let payment = fixture.view().get(&PAYMENT, &(euro("1.00").currency, "B1".into())).unwrap().unwrap();
    fixture.done(&operator().with_reason("mistake"), reverse("alpha", payment));
}

pub fn refusals() -> Vec<crate::refusals::Case> {
    let fixture = after_new_year(9);
    let refused =
        |booked| (fixture.refused(&operator(), by_hand("5.00", booked)), Refusal::PaymentDayInvalid);
    vec![refused("2027-01-04"), refused("2026-01-03")]
}

#[test]
fn every_source_of_a_payment_keeps_its_day() {
    for source in ["import", "assign", "accept", "card", "hand"] {
        let fixture = after_new_year(9);
        let mut import = from_bank(&fixture, "2026-12-30", source != "assign");
        match source {
            "import" => drop(fixture.operate(Command::BankImport(import))),
            "assign" => {
                fixture.operate(Command::BankImport(import));
                fixture.operate(assign(1, Some("alpha"), &[]));
            }
            "accept" => {
                import.transactions[0].imbalance = Some(imbalance(1));
                fixture.operate(Command::BankImport(import));
                fixture.operate(accept(1));
            }
            "card" => {
                let Command::CardPayment(mut payment) = top_up("pi_1", "2420.00") else { unreachable!() };
                payment.booking.day = day("2026-12-30");
                fixture.done(&Actor::System, Command::CardPayment(payment));
            }
            _ => drop(fixture.operate(by_hand("2420.00", "2026-12-30"))),
        }

        assert_eq!(taxes(&fixture), ["2027-000001 2026-12-30 420.00 EUR"], "{source}");
        let december = reconciled(&fixture, "2026-12");
        assert_eq!(amounts(&december.late_payments.posted_later), [242_000], "{source}");
        assert!(december.accounts.is_empty(), "a closed month's entries don't move");
        assert_eq!(amounts(&reconciled(&fixture, "2027-01").late_payments.booked_earlier), [242_000]);
    }
}

#[test]
fn an_earlier_level_and_a_future_day_have_the_day_of_the_entry() {
    for (level, booked) in [(8, "2026-12-30"), (9, "2027-02-01")] {
        let fixture = after_new_year(level);
        fixture.operate(Command::BankImport(from_bank(&fixture, booked, true)));
        assert_eq!(taxes(&fixture), ["2027-000001 2027-01-03 452.52 EUR"]);
    }
}

#[test]
fn a_payment_that_is_assigned_again_counts_once_in_its_month() {
    for imported in ["2026-12-30", "2027-01-03"] {
        let rates = vec![(Timestamp(0), 2100), (day("2027-01-01"), 2300)];
        let fixture = on_credit(Fixture::new(), Seller { vat_at: VatAt::Payment, rates, ..seller() });
        fixture.operate(set_account("beta", euro("1.00").currency, None));
        fixture.set(day(imported));
        fixture.operate(Command::BankImport(from_bank(&fixture, "2026-12-30", true)));
        fixture.set(day("2027-01-05"));
        reverse_b1(&fixture);
        fixture.operate(assign(1, Some("beta"), &[]));

        let rows = billing::tax_rows(&fixture.view(), month("2026-12")..=month("2026-12")).unwrap();
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.tax.units)), [42_000, 42_000, -42_000]);
        let december = reconciled(&fixture, "2026-12");
        let posted = december.accounts.iter().find(|it| it.name == "bank").map_or(0, |it| -it.moved.units);
        assert_eq!(posted + amounts(&december.late_payments.posted_later).iter().sum::<i64>(), 242_000);
        reconciled(&fixture, "2027-01");
    }
}

#[test]
fn a_repayment_has_its_own_day_but_none_before_its_advance() {
    let fixture = after_new_year(9);
    fixture.operate(by_hand("2420.00", "2026-12-30"));
    fixture.operate(by_hand("-121.00", "2027-01-02"));
    fixture.operate(by_hand("-121.00", "2026-11-20"));
    assert_eq!(
        taxes(&fixture)[1..],
        ["C2027-000001 2027-01-02 -21.00 EUR", "C2027-000002 2026-12-30 -21.00 EUR"]
    );
}

#[test]
fn a_statement_finds_a_payment_by_hand_by_its_day() {
    let fixture = after_new_year(9);
    fixture.operate(by_hand("2420.00", "2026-12-01"));
    fixture.operate(Command::BankImport(from_bank(&fixture, "2026-12-01", true)));
    let state = billing::bank_transaction(&fixture.view(), 1).unwrap().unwrap().state;
    assert!(matches!(state, BankState::PossibleDuplicate(_)), "{state:?}");
}

/// Alpha has paid `advance` and bought for 1,000.00 EUR in March. It is 1 April, and March is not closed.
fn after_march(level: u8, advance: Option<&str>) -> Fixture {
    let fixture = on_credit(Fixture::at_level(level), Seller { vat_at: VatAt::Payment, ..seller() });
    fixture.set(day("2026-03-10"));
    if let Some(advance) = advance {
        pay(&fixture, advance);
    }
    adjust(&fixture, "-1000.00", None).unwrap();
    fixture.set(day("2026-04-01T09:00:00Z"));
    fixture
}

/// Closes March, whose invoice must be paid already. Returns the tax of March and of April, in cents.
fn close_march(fixture: &Fixture) -> [i64; 2] {
    assert_eq!(close(fixture, "2026-03", &ExchangeRates::new())[0].payable, 0);
    reconciled(fixture, "2026-03");
    ["2026-03", "2026-04"].map(|of| {
        let rows = billing::tax_rows(&fixture.view(), month(of)..=month(of)).unwrap();
        rows.iter().map(|row| row.tax.units).sum::<i64>()
    })
}

#[test]
fn what_pays_an_ended_month_is_no_advance() {
    for (advance, payments, expected) in [
        (None, vec!["1210.00"], [21_000, 0]),
        (None, vec!["605.00", "1815.00"], [21_000, 21_000]),
        (Some("484.00"), vec!["1210.00"], [21_000, 8400]),
        (Some("2420.00"), vec!["1210.00"], [42_000, 21_000]),
        (None, vec!["2420.00", "-1210.00"], [21_000, 0]),
    ] {
        let fixture = after_march(10, advance);
        for amount in &payments {
            pay(&fixture, amount);
        }
        assert_eq!(close_march(&fixture), expected, "{advance:?} {payments:?}");
    }
}

#[test]
fn the_day_of_a_payment_decides_whether_a_month_had_ended() {
    let fixture = after_march(10, None);
    fixture.operate(by_hand("1210.00", "2026-03-30"));
    assert_eq!(taxes(&fixture), ["2026-000001 2026-03-30 210.00 EUR"]);
    assert_eq!(close_march(&fixture), [21_000, 0]);
}

#[test]
fn an_advance_of_level_9_that_paid_an_ended_month_is_not_taxed_twice() {
    let fixture = after_march(9, None);
    pay(&fixture, "1210.00");
    fixture.operate(raise_level(10));
    assert_eq!(close_march(&fixture), [0, 21_000]);
}
