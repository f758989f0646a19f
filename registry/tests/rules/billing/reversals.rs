//! A payment is reversed once, with its invoices and its tax, and can then be assigned again.

use crate::{
    auth::{
        four_eyes_approval::{approve, with_staff},
        users::{set_approval, staff},
    },
    billing::{
        card_payments::top_up,
        month_end_invoices::{adjust, buy, end_month, euro, on_credit, pay},
        payments::{assign, balance, import, reference, statuses, with_two_invoices},
        scenarios::seller,
        tax_rows::move_to_germany,
    },
    engine::determinism::assert_consistent,
    fixture::*,
};
use registry::{
    Actor, Command, Refusal, RegistrarId, Timestamp,
    billing::{self, AccountOwner, BankState, PaymentReference, PaymentReverse, Seller, VatAt},
    engine::{
        event::EventKey,
        tables::{ACCOUNT, PAYMENT},
    },
};
use storage::Read;

pub fn reverse(registrar: &str, payment: EventKey) -> Command {
    Command::PaymentReverse(PaymentReverse { registrar: registrar.into(), payment })
}

fn clerk() -> Actor {
    operator().with_reason("posted by mistake")
}

fn payment(fixture: &Fixture, reference: &str) -> EventKey {
    fixture.view().get(&PAYMENT, &(euro("1.00").currency, reference.to_owned())).unwrap().expect(reference)
}

fn reverse_of_alpha(fixture: &Fixture, reference: &str) {
    fixture.done(&clerk(), reverse("alpha", payment(fixture, reference)));
    assert_eq!(registry::integrity::check_view(&fixture.view()).unwrap().findings, []);
}

fn state(fixture: &Fixture, transaction: u64) -> BankState {
    billing::bank_transaction(&fixture.view(), transaction).unwrap().unwrap().state
}

fn balance_of(fixture: &Fixture, owner: AccountOwner) -> i64 {
    fixture.view().get(&ACCOUNT, &owner.key(euro("1.00").currency)).unwrap().unwrap_or_default().balance
}

fn for_alpha() -> String {
    PaymentReference::Account(RegistrarId(3)).electronic()
}

fn taxing_payments() -> Fixture {
    on_credit(Fixture::new(), Seller { vat_at: VatAt::Payment, ..seller() })
}

/// The number of the corrected invoice, the net sum and the tax of each, newest first.
fn credit_notes(fixture: &Fixture) -> Vec<(u64, i64, i64)> {
    let view = fixture.view();
    let all = billing::invoices(&view, true, None).map(Result::unwrap);
    all.map(|note| (note.corrects.unwrap().nth, note.net(), note.tax_amount())).collect()
}

pub fn refusals() -> Vec<crate::refusals::Case> {
    let fixture = on_credit(Fixture::new(), seller());
    fixture.operate(set_account("beta", euro("1.00").currency, None));
    fixture.done(&Actor::System, top_up("pi_1", "100.00"));
    pay(&fixture, "20.00");
    let paid = payment(&fixture, "20.00");
    let refused = |registrar: &str, key: EventKey| fixture.refused(&clerk(), reverse(registrar, key));

    assert_eq!(refused("beta", paid).reason(), "not_found");
    assert_eq!(refused("alpha", buy(&fixture, "a.example").key).reason(), "not_found");
    let without_reason = fixture.refused(&operator(), reverse("alpha", paid));

    reverse_of_alpha(&fixture, "20.00");
    let account = billing::account(&fixture.view(), RegistrarId(3), euro("1.00").currency).unwrap().unwrap();
    vec![
        (without_reason, Refusal::ReasonMissing),
        (fixture.refused(&ALPHA, reverse("alpha", paid)), Refusal::NotOperator),
        (refused("alpha", paid), Refusal::AlreadyReversed),
        (refused("alpha", account.last.unwrap()), Refusal::ReversalNotReversible),
        (refused("alpha", payment(&fixture, "pi_1")), Refusal::CardPaymentNotReversible),
    ]
}

#[test]
fn a_transaction_moves_between_registrars_and_is_received_once() {
    let fixture = on_credit(Fixture::at_level(7), seller());
    fixture.operate(set_account("beta", euro("1.00").currency, None));
    import(&fixture, &[("B1", "500.00", &for_alpha())]);
    fixture.operate(raise_level(8));

    for (reference, from, to) in [
        ("B1", "alpha", "beta"),
        ("B1 (transaction 1)", "beta", "alpha"),
        ("B1 (transaction 1, 2)", "alpha", "beta"),
    ] {
        fixture.done(&clerk(), reverse(from, payment(&fixture, reference)));
        import(&fixture, &[("B1", "500.00", &for_alpha())]);
        assert_eq!(state(&fixture, 1), BankState::Reversed);
        assert_eq!(billing::unassigned_count(&fixture.view()).unwrap(), 1);
        assert_eq!(balance_of(&fixture, AccountOwner::Bank), 0);
        assert_consistent(&fixture.view());

        fixture.operate(assign(1, Some(to), &[]));
        assert_eq!(balance_of(&fixture, AccountOwner::Bank), -50_000);
    }
    assert_eq!(balance(&fixture), 0);
}

#[test]
fn reversing_a_payment_by_hand_leaves_a_transaction_with_its_reference_posted() {
    let fixture = on_credit(Fixture::new(), seller());
    fixture.operate(record_payment("alpha", euro("500.00"), "B1"));
    import(&fixture, &[("B1", "500.00", "")]);
    fixture.operate(assign(1, Some("alpha"), &[]));

    reverse_of_alpha(&fixture, "B1");
    assert!(matches!(state(&fixture, 1), BankState::Posted(_)));
    assert_eq!(balance(&fixture), 50_000);
}

#[test]
fn a_reversal_reopens_the_named_invoice_unless_another_payment_names_it() {
    let (fixture, invoices) = with_two_invoices();
    let february = reference(&invoices[1]);
    import(&fixture, &[("B1", "14.52", &february), ("B2", "14.52", &february)]);
    reverse_of_alpha(&fixture, "B1");
    assert_eq!(statuses(&fixture, &invoices), ["overdue 14.52", "paid 0.00"]);

    pay(&fixture, "14.52");
    reverse_of_alpha(&fixture, "B2");
    assert_eq!(statuses(&fixture, &invoices), ["paid 0.00", "open 14.52"]);
}

#[test]
fn reversing_a_returned_payment_pays_its_invoice_again() {
    let (fixture, invoices) = with_two_invoices();
    let february = reference(&invoices[1]);
    import(&fixture, &[("B1", "14.52", &february), ("B2", "-14.52", &february)]);
    reverse_of_alpha(&fixture, "B2");
    assert_eq!(statuses(&fixture, &invoices), ["overdue 14.52", "paid 0.00"]);
}

#[test]
fn a_reversal_credits_its_own_advance_invoice_at_its_rate() {
    let fixture = taxing_payments();
    let text = for_alpha();
    import(&fixture, &[("B1", "121.00", &text), ("B2", "242.00", &text), ("B3", "363.00", &text)]);
    fixture.operate(set_seller(Seller { rates: vec![(Timestamp(0), 2500)], ..seller() }));

    reverse_of_alpha(&fixture, "B2");
    assert_eq!(credit_notes(&fixture), [(2, 20_000, 4200)]);
    assert_eq!((balance(&fixture), balance_of(&fixture, AccountOwner::Tax)), (40_000, 8400));
}

#[test]
fn another_advance_pays_for_what_the_reversed_one_has_bought() {
    let fixture = taxing_payments();
    pay(&fixture, "121.00");
    buy(&fixture, "a.example");
    end_month(&fixture);
    pay(&fixture, "242.00");

    // The account ends as if only the second payment had come.
    reverse_of_alpha(&fixture, "121.00");
    assert_eq!(credit_notes(&fixture), [(3, 1200, 252), (1, 8800, 1848)]);
    assert_eq!((balance(&fixture), balance_of(&fixture, AccountOwner::Tax)), (18_800, 4200));
    end_month(&fixture);
}

/// Pays for this many advance invoices, each over 1.00 and 0.21 of tax.
fn pay_advances(fixture: &Fixture, count: usize) {
    fixture.operate(set_seller(Seller { vat_at: VatAt::Payment, ..seller() }));
    for n in 0..count {
        fixture.operate(record_payment("alpha", euro("1.21"), &format!("advance {n}")));
    }
}

#[test]
fn a_negative_payment_credits_more_than_100_advances_from_level_8_on() {
    for (level, credited, tax_left) in [(7, 100, 21), (8, 101, 0)] {
        let fixture = on_credit(Fixture::at_level(level), seller());
        pay_advances(&fixture, 101);

        pay(&fixture, "-122.21");
        assert_eq!(credit_notes(&fixture).len(), credited);
        assert_eq!(balance_of(&fixture, AccountOwner::Tax), tax_left);
    }
}

#[test]
fn a_reversal_credits_more_than_100_other_advances() {
    let fixture = on_credit(Fixture::new(), seller());
    pay(&fixture, "122.21");
    adjust(&fixture, "-101.00", None).unwrap();
    end_month(&fixture);
    pay_advances(&fixture, 101);

    // The small payments now pay for the invoice, which has its own tax.
    reverse_of_alpha(&fixture, "122.21");
    assert_eq!(credit_notes(&fixture).len(), 101);
    assert_eq!((balance(&fixture), balance_of(&fixture, AccountOwner::Tax)), (0, 2121));
}

#[test]
fn a_negative_payment_that_needs_too_many_credit_notes_is_refused() {
    let fixture = taxing_payments();
    pay_advances(&fixture, 2001);
    let refusal = fixture.refused(&operator(), record_payment("alpha", euro("-2421.21"), "all"));
    assert!(refusal.to_string().contains("more than 2000 advance invoices"), "{refusal}");

    pay(&fixture, "-2420.00");
    pay(&fixture, "-1.21");
    assert_eq!((balance(&fixture), balance_of(&fixture, AccountOwner::Tax)), (0, 0));
}

#[test]
fn reversing_an_untaxed_payment_leaves_a_covered_advance_alone() {
    let fixture = on_credit(Fixture::new(), seller());
    pay(&fixture, "50.00");
    fixture.operate(set_seller(Seller { vat_at: VatAt::Payment, ..seller() }));
    pay(&fixture, "121.00");

    reverse_of_alpha(&fixture, "50.00");
    assert!(credit_notes(&fixture).is_empty());
    assert_eq!(balance(&fixture), 10_000);
}

#[test]
fn a_negative_payment_leaves_a_covered_advance_alone_from_level_9_on() {
    for (level, credited) in [(8, vec![(1, 41_322, 8678)]), (9, vec![])] {
        let fixture = on_credit(Fixture::at_level(level), seller());
        pay(&fixture, "500.00");
        fixture.operate(set_seller(Seller { vat_at: VatAt::Payment, ..seller() }));
        pay(&fixture, "1210.00");

        pay(&fixture, "-500.00");
        assert_eq!(credit_notes(&fixture), credited);
    }
}

#[test]
fn undoing_a_repayment_brings_its_tax_back_as_it_was() {
    let changes: [fn(&Fixture); 4] = [
        |fixture| move_to_germany(fixture, "alpha"),
        |fixture| {
            move_to_germany(fixture, "alpha");
            adjust(fixture, "-1000.00", None).unwrap();
            end_month(fixture);
        },
        |fixture| drop(fixture.operate(set_seller(seller()))),
        |fixture| {
            let rates = vec![(Timestamp(0), 2500)];
            fixture.operate(set_seller(Seller { vat_at: VatAt::Payment, rates, ..seller() }));
        },
    ];
    for (case, change) in changes.iter().enumerate() {
        for is_dispute in [false, true] {
            let fixture = taxing_payments();
            pay(&fixture, "1000.00");
            pay(&fixture, "210.00");
            change(&fixture);
            let books = || (balance(&fixture), balance_of(&fixture, AccountOwner::Tax));
            let before = books();

            if is_dispute {
                let Command::CardPayment(lost) = top_up("dp_1", "-1210.00") else { unreachable!() };
                let Command::CardPayment(mut won) = top_up("dp_1 won", "1210.00") else { unreachable!() };
                won.earlier.push(lost.booking.clone());
                fixture.done(&Actor::System, Command::CardPayment(lost));
                fixture.done(&Actor::System, Command::CardPayment(won));
            } else {
                pay(&fixture, "-1210.00");
                reverse_of_alpha(&fixture, "-1210.00");
            }

            assert_eq!((credit_notes(&fixture).len(), books()), (2, before), "{case} {is_dispute}");
            let newest = billing::invoices(&fixture.view(), false, None).next().unwrap().unwrap();
            assert_eq!((newest.totals(), &*newest.buyer.address.country), (vec![(2100, 17_355, 3645)], "NL"));
        }
    }
}

#[test]
fn undoing_a_repayment_taxes_nothing_twice() {
    let fixture = taxing_payments();
    pay(&fixture, "1210.00");
    pay(&fixture, "-1210.00");
    adjust(&fixture, "-300.00", None).unwrap();
    end_month(&fixture);

    reverse_of_alpha(&fixture, "-1210.00");
    assert_eq!((balance(&fixture), balance_of(&fixture, AccountOwner::Tax)), (70_000, 21_000));
}

#[test]
fn undoing_a_repayment_makes_an_advance_only_of_a_debt_that_was_paid() {
    for (is_paid, books) in [(false, (100_000, 21_000)), (true, (110_000, 23_100))] {
        let fixture = taxing_payments();
        pay(&fixture, "1210.00");
        pay(&fixture, "-1331.00");
        if is_paid {
            pay(&fixture, "121.00");
        }

        reverse_of_alpha(&fixture, "-1331.00");
        assert_eq!((balance(&fixture), balance_of(&fixture, AccountOwner::Tax)), books);
    }
}

#[test]
fn undoing_a_repayment_goes_by_todays_settings_below_level_9() {
    let fixture = on_credit(Fixture::at_level(8), Seller { vat_at: VatAt::Payment, ..seller() });
    pay(&fixture, "1210.00");
    pay(&fixture, "-1210.00");
    move_to_germany(&fixture, "alpha");

    reverse_of_alpha(&fixture, "-1210.00");
    assert_eq!(balance_of(&fixture, AccountOwner::Tax), 0);
}

#[test]
fn reversals_count_towards_the_approval_threshold_like_payments() {
    let fixture = with_staff(on_credit(Fixture::new(), seller()));
    let [large, first, second] = ["600.00", "30.00", "20.01"].map(|amount| {
        pay(&fixture, amount);
        reverse("alpha", payment(&fixture, amount))
    });
    fixture.done(&staff("ada"), large);

    fixture.operate(set_approval(None, Some(true)));
    fixture.done(&staff("ada"), first);
    approve(&fixture, second);
    assert_eq!(balance(&fixture), 0);
}

#[test]
fn a_statement_may_repeat_an_approved_payment_but_not_a_reversed_one() {
    for is_reversed in [false, true] {
        let fixture = with_staff(on_credit(Fixture::new(), seller()));
        fixture.operate(set_approval(None, Some(true)));
        fixture.set(Timestamp::parse("2026-03-02").unwrap());
        approve(&fixture, record_payment("alpha", euro("500.00"), "B1"));
        if is_reversed {
            reverse_of_alpha(&fixture, "B1");
        }

        import(&fixture, &[("B1", "500.00", &for_alpha())]);
        assert_eq!(state(&fixture, 1).is_unassigned(), !is_reversed);
    }
}
