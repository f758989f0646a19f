//! Payments that the bank booked in one month, and that the ledger has in another. Entries never move, so these explain
//! why a month's account `bank` differs from the bank's statement.

use super::monthly_accounting_report::first_since;
use crate::{
    Timestamp,
    billing::{LedgerEntry, LedgerEntryKind, Money, PostedEntry, is_reversed},
    engine::{
        event::{Event, EventKey},
        tables::{JOURNAL, PAYMENT_ORDER},
    },
    registrar,
    types::time::Month,
};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LatePayment {
    /// The clID.
    pub registrar: String,
    /// The day on which the money moved.
    pub booked: Timestamp,
    pub money: Money,
    pub reference: String,
    /// Whether it cancels a payment, whose day and reference it has.
    pub is_reversal: bool,
}

impl LatePayment {
    fn new(db: &impl Read, entry: &LedgerEntry, booked: Timestamp) -> Result<LatePayment, StorageError> {
        Ok(LatePayment {
            registrar: registrar::handle_of(db, entry.registrar)?,
            booked,
            money: entry.money,
            reference: entry.reference.to_string(),
            is_reversal: false,
        })
    }
}

#[derive(Clone, Debug, Default)]
pub struct LatePayments {
    /// Booked before the month, and posted in it.
    pub booked_earlier: Vec<LatePayment>,
    /// Booked in the month, and posted after it.
    pub posted_later: Vec<LatePayment>,
    /// The payments that were booked and posted in the month, and not reversed in it.
    own: BTreeMap<EventKey, LatePayment>,
}

impl LatePayments {
    /// Takes each entry that was posted in the month, oldest first.
    pub(super) fn add(
        &mut self,
        db: &impl Read,
        month: Month,
        posted: &PostedEntry,
    ) -> Result<(), StorageError> {
        if posted.entry.kind != LedgerEntryKind::Payment {
            return Ok(());
        }
        let reversed = posted.entry.reversed_payment(db, posted.key)?;
        let payment = LatePayment {
            is_reversal: reversed.is_some(),
            ..LatePayment::new(db, &posted.entry, posted.booked())?
        };
        if payment.booked < month.start() {
            self.booked_earlier.push(payment);
        } else if let Some(reversed) = reversed {
            self.own.remove(&reversed);
        } else {
            self.own.insert(posted.key, payment);
        }
        Ok(())
    }

    /// Adds what was posted after the month. A payment that was both posted and reversed then is left out.
    pub(super) fn add_later(&mut self, db: &impl Read, month: Month) -> Result<(), StorageError> {
        // Reversals have no index, so they are found by their payments.
        for (key, payment) in std::mem::take(&mut self.own) {
            if is_reversed(db, key)? {
                let money = Money { units: -payment.money.units, ..payment.money };
                self.posted_later.push(LatePayment { money, is_reversal: true, ..payment });
            }
        }

        let mut last_row = None;
        for key in db.keys(&PAYMENT_ORDER, (first_since(db, month.next().start())?, 0, 0)..) {
            // A statement's row has up to 2,000 payments, so each row is read only once.
            let (index, step, _) = key?;
            let row = (index, step);
            if last_row.replace(row) == Some(row) {
                continue;
            }

            let Some(found) = db.get(&JOURNAL, &row)? else { continue };
            for (event, n) in found.events.iter().zip(0..=u16::MAX) {
                if let Event::LedgerEntry(entry) = event
                    && let Some(booked) = entry.booked
                    && Month::of(booked) == month
                    && !is_reversed(db, EventKey { row, n })?
                {
                    self.posted_later.push(LatePayment::new(db, entry, booked)?);
                }
            }
        }
        Ok(())
    }
}
