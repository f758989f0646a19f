//! Bank statements and invoices in the random histories.

use crate::{
    billing::{
        closed_accounts::{close, reopen},
        corrected_invoices::correct,
        month_end_invoices::euro,
        payments::{accept, imbalance, remind},
        reversals::reverse,
        scenarios::seller,
    },
    fixture::*,
};
use registry::{
    Command, RegistrarId, Timestamp,
    billing::{
        self, AccountSet, BankAssign, BankBooking, BankCsvFormat, BankImport, ExchangeRates, ManualEntry,
        NewBankTransaction, Payer, SellerSet,
    },
    crypto::sealed_values,
    engine::tables::{BANK_TRANSACTION, INVOICE, PAYMENT, SELLER},
    registrar::RegistrarUpdate,
    types::time::Month,
};
use storage::{Read, View};

pub const COMMAND_KINDS: usize = 4;
pub const REQUIRED_COMMANDS: [&str; 2] = ["bank_import", "bank_assign"];

/// A command of the operator.
pub fn random(number: usize, object: usize, view: &View) -> Command {
    let mut all = view.range(&BANK_TRANSACTION, ..).map(Result::unwrap);
    if let Some((unbalanced, _)) = all.find(|(_, one)| number < 3 && one.state.imbalance().is_some()) {
        return accept(unbalanced);
    }

    let money = euro(&format!("{}.00", object + 1));
    let first = billing::bank_transaction(view, 1).unwrap();
    if number == 0 && first.is_some() {
        let registrar = (object < 4).then(|| "alpha".into());
        return Command::BankAssign(BankAssign { transaction: 1, registrar, invoices: Vec::new() });
    }
    if number == 0 {
        return Command::AccountSet(AccountSet {
            registrar: "alpha".into(),
            currency: money.currency,
            limit: None,
            warn: None,
        });
    }

    let booking = BankBooking { day: START, money, reference: format!("B{number}{object}") };
    let details =
        sealed_values::seal(keys().for_repository("main"), &booking.sealed_key(), [1; 12], b"text").unwrap();
    let transaction = NewBankTransaction {
        booking,
        payer: (object > 1).then(|| Payer { registrar: RegistrarId(3), invoices: Vec::new() }),
        details,
        is_duplicate: object.is_multiple_of(3),
        replaces: first.filter(|_| number > 1).map(|first| first.booking),
        imbalance: (number > 1).then(|| imbalance(7)),
    };
    let format = BankCsvFormat { date_order: (object < 5).then(|| "dmy".into()), ..BankCsvFormat::default() };
    Command::BankImport(Box::new(BankImport {
        transactions: vec![transaction],
        formats: [([7; 32], format)].into(),
    }))
}

/// [`towards_reminder`], and then the reversal of a payment, the correction of an invoice and a second account that is
/// closed again.
pub fn invoice_steps(view: &View) -> Vec<Command> {
    let mut steps = towards_reminder(view);
    if let Some(row) = view.range(&PAYMENT, ..).next() {
        steps.push(reverse("alpha", row.unwrap().1));
    }
    if let Some(row) = view.range(&INVOICE, ..).next() {
        steps.push(correct(view, &row.unwrap().1, |it| it.name.push('a')));
        steps.extend([reopen("alpha", "GBP"), close("alpha", "GBP")]);
    }
    steps
}

/// The operator's next commands towards a reminder: a debt, its invoice, and the reminder. Time must pass between them.
fn towards_reminder(view: &View) -> Vec<Command> {
    if let Some(row) = view.range(&INVOICE, ..).next() {
        return vec![remind(row.unwrap().1.number)];
    }
    if view.has(&SELLER, &0).unwrap() {
        // Only the oldest open month can be closed.
        let current = Month::of(Timestamp(view.header().state_time));
        let closings = std::iter::successors(Some(current), |month| Some(month.previous()))
            .take(36)
            .find_map(|month| billing::prepare_month_end(view, month, &ExchangeRates::new()).ok());
        return closings.into_iter().flatten().map(|it| Command::MonthClose(Box::new(it))).collect();
    }

    let money = euro("-5.00");
    vec![
        Command::SellerSet(Box::new(SellerSet { seller: seller() })),
        update_registrar(RegistrarUpdate {
            handle: "alpha".into(),
            address: Some(Some(seller().address)),
            email: Some(Some("billing@alpha.example".into())),
            ..Default::default()
        }),
        Command::AccountSet(AccountSet {
            registrar: "alpha".into(),
            currency: money.currency,
            limit: None,
            warn: None,
        }),
        Command::ManualEntry(ManualEntry { registrar: "alpha".into(), money, corrects: None, invoice: None }),
        record_payment("alpha", euro("1.00"), "by hand"),
    ]
}
