//! Links bank transactions and their payments in the ledger. The link is the payment's reference, which is unique.
//!
//! The payment of transaction 12 has the bank's reference, such as `B7001`. If that is taken, it has
//! `B7001 (transaction 12)`. After each further reversal come `B7001 (transaction 12, 2)`, `B7001 (transaction 12, 3)`.

use super::{
    bank_transaction::{BankBooking, BankState, BankTransaction, bank_transaction},
    reversal::is_reversed,
};
use crate::{
    billing::{Currency, PostedEntry},
    engine::{
        event::EventKey,
        tables::{BANK_REFERENCE, PAYMENT},
    },
};
use storage::{Read, StorageError};

const NUMBER_PREFIX: &str = " (transaction ";

impl BankBooking {
    fn payment_named(&self, db: &impl Read, reference: &str) -> Result<Option<EventKey>, StorageError> {
        db.get(&PAYMENT, &(self.money.currency, reference.trim().to_owned()))
    }

    /// The first reference with the transaction's number that no reversed payment has.
    fn numbered_reference(&self, db: &impl Read, number: u64) -> Result<String, StorageError> {
        let mut reference = format!("{}{NUMBER_PREFIX}{number})", self.reference);
        let mut attempt = 1_u64;
        while let Some(payment) = self.payment_named(db, &reference)?
            && is_reversed(db, payment)?
        {
            attempt += 1;
            reference = format!("{}{NUMBER_PREFIX}{number}, {attempt})", self.reference);
        }
        Ok(reference)
    }

    /// The reference under which the transaction with this number is posted next.
    pub(super) fn next_reference(&self, db: &impl Read, number: u64) -> Result<String, StorageError> {
        if self.is_posted(db)? { self.numbered_reference(db, number) } else { Ok(self.reference.clone()) }
    }
}

impl BankTransaction {
    /// Its entry in the ledger, while it is posted. `number` is its own.
    pub fn payment(&self, db: &impl Read, number: u64) -> Result<Option<EventKey>, StorageError> {
        if !matches!(self.state, BankState::Posted(_)) {
            return Ok(None);
        }
        let booking = &self.booking;
        match booking.payment_named(db, &booking.numbered_reference(db, number)?)? {
            Some(payment) => Ok(Some(payment)),
            None => booking.payment_named(db, &booking.reference),
        }
    }
}

/// The transaction that is posted as this payment, with its number.
pub fn transaction_of(
    db: &impl Read,
    payment: &PostedEntry,
) -> Result<Option<(u64, BankTransaction)>, StorageError> {
    let load_if_linked = |number: u64| -> Result<_, StorageError> {
        match bank_transaction(db, number)? {
            Some(found) if found.payment(db, number)? == Some(payment.key) => Ok(Some((number, found))),
            _ => Ok(None),
        }
    };

    let reference = &*payment.entry.reference;
    if let Some(number) = number_in(reference)
        && let Some(found) = load_if_linked(number)?
    {
        return Ok(Some(found));
    }

    // The entry lacks the booking day, with which the key begins. So this looks up each day that has transactions.
    let mut before = i64::MAX;
    while let Some(row) = db.range_rev(&BANK_REFERENCE, ..(before, Currency::default(), String::new())).next()
    {
        let ((day, ..), _) = row?;
        if let Some(number) =
            db.get(&BANK_REFERENCE, &(day, payment.entry.money.currency, reference.to_owned()))?
            && let Some(found) = load_if_linked(number)?
        {
            return Ok(Some(found));
        }
        before = day;
    }
    Ok(None)
}

fn number_in(reference: &str) -> Option<u64> {
    let (_, rest) = reference.rsplit_once(NUMBER_PREFIX)?;
    rest.split([',', ')']).next()?.parse().ok()
}
