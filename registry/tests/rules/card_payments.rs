//! A card payment is posted or waits for staff, and never both.

use crate::{fixture::*, month_end_invoices::euro};
use registry::{
    Actor, Command, Outcome, RegistrarId, StampedRequest,
    billing::{self, AccountSet, BankAssign, BankBooking, CardPayment},
    crypto::sealed_values,
};
use storage::View;

pub fn top_up(reference: &str, amount: &str) -> Command {
    let booking = BankBooking { day: START, money: euro(amount), reference: reference.into() };
    let details =
        sealed_values::seal(keys().for_repository("main"), &booking.sealed_key(), [1; 12], b"text").unwrap();
    let payment =
        CardPayment { registrar: "alpha".into(), booking, earlier: Vec::new(), is_estimate: false, details };
    Command::CardPayment(Box::new(payment))
}

/// A state, and the request that has then handed a payment to staff.
pub fn sample() -> (View, StampedRequest) {
    let fixture = Fixture::new();
    let view = fixture.view();
    let request = fixture.request(&Actor::System, top_up("pi_1", "100.00"));
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, StampedRequest { at: fixture.now(), request })
}

/// The job and the payer's return have both read that the payment is missing. Staff open the account before, between or
/// after their commands.
#[test]
fn the_job_and_the_return_of_the_payer_count_once_in_every_order() {
    let currency = euro("1.00").currency;
    for opens_at in 0..3 {
        let fixture = Fixture::new();
        let mut done = 0;
        for step in 0..3 {
            if step == opens_at {
                let open = AccountSet { registrar: "alpha".into(), currency, limit: None, warn: None };
                fixture.operate(Command::AccountSet(open));
            } else {
                let outcome = fixture.run(&Actor::System, top_up("pi_1", "100.00"));
                done += usize::from(matches!(outcome, Outcome::Done(_)));
            }
        }

        let waiting = billing::bank_transactions(&fixture.view(), true, u64::MAX, 10).unwrap();
        assert_eq!((done, waiting.len()), (1, usize::from(opens_at > 0)), "{opens_at}");
        for transaction in waiting {
            let assign = BankAssign { transaction, registrar: Some("alpha".into()), invoices: Vec::new() };
            fixture.operate(Command::BankAssign(assign));
        }
        assert_eq!(fixture.refused(&Actor::System, top_up("pi_1", "100.00")).reason(), "exists");
        assert_eq!(
            billing::account(&fixture.view(), RegistrarId(3), currency).unwrap().unwrap().balance,
            10_000
        );
    }
}
