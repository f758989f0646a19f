//! A card payment is posted or waits for staff, and never both.

use crate::{billing::month_end_invoices::euro, fixture::*};
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId, StampedRequest,
    billing::{self, BankAssign, BankBooking, CardPayment},
    crypto::sealed_values,
};
use storage::View;

/// The level from which one command posts a card payment or hands it to staff.
const ATOMIC_SINCE: u8 = 6;

fn payment(reference: &str, amount: &str) -> CardPayment {
    let booking = BankBooking { day: START, money: euro(amount), reference: reference.into() };
    let details =
        sealed_values::seal(keys().for_repository("main"), &booking.sealed_key(), [1; 12], b"text").unwrap();
    CardPayment { registrar: "alpha".into(), booking, earlier: Vec::new(), is_estimate: false, details }
}

pub fn top_up(reference: &str, amount: &str) -> Command {
    Command::CardPayment(Box::new(payment(reference, amount)))
}

/// A state, and the request that has then handed a payment to staff.
pub fn sample() -> (View, StampedRequest) {
    let fixture = Fixture::new();
    let view = fixture.view();
    let request = fixture.request(&Actor::System, top_up("pi_1", "100.00"));
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, StampedRequest { at: fixture.now(), request: request.into() })
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Job,
    Return,
    OpenAccount,
}

/// The account opens and the payer returns just after the job has found no account.
const HARMFUL_ORDER: [Step; 4] = [Step::Job, Step::OpenAccount, Step::Return, Step::Job];

/// The job and the payer's return both choose their commands from a view that lacks the payment.
fn race(level: u8, order: &[Step]) -> Fixture {
    let fixture = Fixture::at_level(level);
    let mut job = if level >= ATOMIC_SINCE {
        vec![top_up("pi_1", "100.00")]
    } else {
        vec![
            record_payment("alpha", euro("100.00"), "pi_1"),
            Command::BankImport(Box::new(payment("pi_1", "100.00").to_unassigned())),
        ]
    };
    let payer = job[0].clone();
    for step in order {
        match step {
            Step::OpenAccount => drop(fixture.operate(set_account("alpha", euro("1.00").currency, None))),
            Step::Return => drop(fixture.run(&Actor::System, payer.clone())),
            Step::Job if job.is_empty() => {}
            Step::Job => {
                let outcome = fixture.run(&Actor::System, job.remove(0));
                if matches!(outcome, Outcome::Done(_) | Outcome::Refused(Refusal::Exists { .. })) {
                    job.clear();
                }
            }
        }
    }
    fixture
}

/// The balance in cents, and how many transactions wait.
fn totals(fixture: &Fixture) -> (i64, usize) {
    let view = fixture.view();
    let account = billing::account(&view, RegistrarId(3), euro("1.00").currency).unwrap().unwrap();
    (account.balance, billing::bank_transactions(&view, true, u64::MAX, 10).unwrap().len())
}

fn assign(registrar: Option<&str>) -> Command {
    Command::BankAssign(BankAssign {
        transaction: 1,
        registrar: registrar.map(Into::into),
        invoices: Vec::new(),
    })
}

#[test]
fn the_job_and_the_return_of_the_payer_count_once_in_every_order() {
    for returns_at in 0..3 {
        for opens_at in 0..4 {
            let mut order = vec![Step::Job, Step::Job];
            order.insert(returns_at, Step::Return);
            order.insert(opens_at, Step::OpenAccount);
            let fixture = race(ATOMIC_SINCE, &order);

            if opens_at > 0 {
                assert_eq!(totals(&fixture), (0, 1), "{order:?}");
                fixture.operate(assign(Some("alpha")));
            }
            assert_eq!(fixture.refused(&Actor::System, top_up("pi_1", "100.00")).reason(), "exists");
            assert_eq!(totals(&fixture), (10_000, 0), "{order:?}");
        }
    }
}

/// It proves that `race` provokes the fault, and that old log entries keep their results.
#[test]
fn separate_commands_count_a_payment_twice() {
    let fixture = race(ATOMIC_SINCE - 1, &HARMFUL_ORDER);
    assert_eq!(totals(&fixture), (10_000, 1));
    fixture.operate(assign(Some("alpha")));
    assert_eq!(totals(&fixture), (20_000, 0));
}

#[test]
fn a_payment_that_is_posted_and_waiting_can_only_be_ignored() {
    let fixture = race(ATOMIC_SINCE - 1, &HARMFUL_ORDER);
    fixture.operate(raise_level(ATOMIC_SINCE));
    let refusal = fixture.refused(&operator(), assign(Some("alpha")));
    assert!(refusal.to_string().contains("pi_1 is posted already"), "{refusal}");
    fixture.operate(assign(None));
    assert_eq!(fixture.refused(&operator(), assign(Some("alpha"))), refusal);
    assert_eq!(totals(&fixture), (10_000, 0));
}

#[test]
fn a_reference_that_staff_have_used_can_be_assigned() {
    let fixture = race(ATOMIC_SINCE, &[Step::Job, Step::OpenAccount]);
    fixture.operate(record_payment("alpha", euro("100.00"), "pi_1"));
    fixture.operate(assign(Some("alpha")));
    assert_eq!(totals(&fixture), (20_000, 0));
}
