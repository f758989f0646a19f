//! Closing an account undoes its opening.

use crate::{
    billing::{
        charges::{PRICES, open, sell},
        month_end_invoices::{buy, euro, on_credit},
        payments::{accept, assign, imbalance, import, statement},
        scenarios::seller,
    },
    fixture::*,
    refusals::domain_lifecycle::delete,
};
use registry::{
    Command, Refusal, RegistrarId,
    billing::{self, AccountClose, BalanceAlert, BankState, Currency, LedgerAccount, PaymentReference},
};

fn currency(code: &str) -> Currency {
    Currency::parse(code).unwrap()
}

pub fn close(registrar: &str, code: &str) -> Command {
    Command::AccountClose(AccountClose { registrar: registrar.into(), currency: currency(code) })
}

pub fn reopen(registrar: &str, code: &str) -> Command {
    set_account(registrar, currency(code), None)
}

fn account(fixture: &Fixture, code: &str) -> LedgerAccount {
    billing::account(&fixture.view(), RegistrarId(3), currency(code)).unwrap().unwrap()
}

/// Alpha has credit in EUR and 100.00 USD. Both currencies have all prices.
fn with_two_accounts() -> Fixture {
    let fixture = Fixture::new();
    let without_gold = Vec::from_iter(PRICES.lines().filter(|line| !line.contains("gold"))).join("\n");
    fixture.operate(sell(&fixture, &without_gold));
    fixture.operate(set_account("alpha", currency("EUR"), Some(100_000)));
    open(&fixture, "alpha", "USD");
    fixture
}

pub fn refusals() -> Vec<crate::refusals::Case> {
    let fixture = with_two_accounts();
    assert_eq!(fixture.refused(&operator(), close("alpha", "GBP")).reason(), "not_found");
    fixture.operate(close("alpha", "EUR"));
    vec![
        (fixture.refused(&ALPHA, close("alpha", "USD")), Refusal::NotOperator),
        (fixture.refused(&operator(), close("alpha", "EUR")), Refusal::NothingToDo),
        (
            fixture.refused(&operator(), close("alpha", "USD")),
            Refusal::LastAccount { registrar: "alpha".into() },
        ),
    ]
}

#[test]
fn a_closed_account_takes_refunds_and_payments_but_pays_for_nothing() {
    let fixture = with_two_accounts();
    buy(&fixture, "a.example");
    fixture.operate(close("alpha", "EUR"));
    fixture.done(&ALPHA, create(domain("b.example")));
    assert_eq!((account(&fixture, "EUR").balance, account(&fixture, "USD").balance), (-1200, 8700));
    assert_eq!(account(&fixture, "EUR").warned, BalanceAlert::None);

    fixture.done(&ALPHA, delete("a.example"));
    fixture.operate(record_payment("alpha", euro("20.00"), "late"));
    let closed = account(&fixture, "EUR");
    assert_eq!((closed.balance, closed.entries, closed.is_closed), (2000, 3, true));

    fixture.operate(reopen("alpha", "EUR"));
    fixture.done(&ALPHA, create(domain("c.example")));
    assert_eq!(account(&fixture, "EUR").available(), 800, "the old credit limit is gone");
}

#[test]
fn a_closed_account_is_no_fallback() {
    let fixture = on_credit(Fixture::new(), seller());
    fixture.operate(record_payment("alpha", euro("50.00"), "deposit"));
    fixture.operate(reopen("alpha", "GBP"));
    let changes = billing::changes_by_closing(&fixture.view(), RegistrarId(3), currency("EUR")).unwrap();
    assert_eq!(Vec::from_iter(changes.iter().map(|it| (it.tld.as_str(), it.to))), [("example", None)]);

    fixture.operate(close("alpha", "EUR"));
    assert_eq!(fixture.refused(&ALPHA, create(domain("a.example"))).reason(), "no_account");
}

#[test]
fn closing_needs_renewal_prices_in_the_next_currency() {
    let fixture = on_credit(Fixture::new(), seller());
    open(&fixture, "alpha", "USD");
    let refusal = fixture.refused(&operator(), close("alpha", "EUR")).to_string();
    assert!(refusal.contains("pay in USD for .example, where the class gold has no price"), "{refusal}");
    fixture.operate(close("alpha", "USD"));
}

#[test]
fn the_only_account_for_a_tld_with_domains_stays_open() {
    let fixture = on_credit(Fixture::new(), seller());
    buy(&fixture, "a.example");
    fixture.operate(reopen("alpha", "GBP"));
    let refusal = fixture.refused(&operator(), close("alpha", "EUR")).to_string();
    assert!(refusal.contains("alpha has domains in .example"), "{refusal}");
}

#[test]
fn a_transfer_to_a_closed_account_waits_unless_it_pays_a_debt() {
    let fixture = with_two_accounts();
    buy(&fixture, "a.example");
    fixture.operate(close("alpha", "EUR"));
    let text = PaymentReference::Account(RegistrarId(3)).electronic();
    import(&fixture, &[("B1", "12.00", &text)]);
    import(&fixture, &[("B2", "50.00", &text)]);

    let Command::BankImport(mut unbalanced) = statement(&fixture, &[("B3", "70.00", &text)]) else {
        unreachable!()
    };
    unbalanced.transactions[0].imbalance = Some(imbalance(1));
    fixture.operate(Command::BankImport(unbalanced));
    fixture.operate(accept(3));

    let state = |number| billing::bank_transaction(&fixture.view(), number).unwrap().unwrap().state;
    assert_eq!([state(2), state(3)], [BankState::Unassigned, BankState::Unassigned]);
    assert_eq!(account(&fixture, "EUR").balance, 0);
    fixture.operate(assign(2, Some("alpha"), &[]));
    assert_eq!(account(&fixture, "EUR").balance, 5000);
}
