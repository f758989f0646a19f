//! Reverses a payment that was posted by mistake. The payment stays in the ledger, and a second entry with the same
//! reference cancels it.

use super::{
    bank_transaction::{BankState, BankTransaction},
    open_invoices::reopen,
    transaction_payments::transaction_of,
};
use crate::{
    CommandKind,
    billing::{
        LedgerEntry, LedgerEntryKind, Money, PostedEntry, find_entry,
        invoicing::advance_invoice,
        ledger::{
            account::AccountChanges,
            payment::{account_owner, earlier_day, post_payment},
            reconcile_with_journal::key,
        },
    },
    engine::{
        actor::Actor,
        event::EventKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{BANK_TRANSACTION, BANK_UNASSIGNED, PAYMENT, REFUNDED},
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Reverses a payment, once and as a whole. If it came from a bank statement, its transaction waits for staff again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaymentReverse {
    /// The clID of the registrar that it was posted to.
    pub registrar: String,
    pub payment: EventKey,
}

impl Rule for PaymentReverse {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = || Refusal::NotFound {
            about: CommandField::Object,
            object: format!("the payment {} of {}", self.payment, self.registrar),
        };
        let payment = find_entry(ctx, self.payment)?.ok_or_else(missing)?;
        let LedgerEntry { registrar, kind, money, .. } = payment.entry;
        if kind != LedgerEntryKind::Payment
            || account_owner(ctx, &self.registrar, money.currency)? != registrar
        {
            return Err(missing().into());
        }
        if let Some(refusal) = payment.reversal_refusal(ctx)? {
            return Err(refusal.into());
        }
        if matches!(ctx.by, Actor::Operator { reason, .. } if reason.is_empty()) {
            return Err(Refusal::ReasonMissing.into());
        }

        if let Some((number, old)) = transaction_of(ctx, &payment)? {
            let new = BankTransaction { state: BankState::Reversed, ..old.clone() };
            ctx.replace(&BANK_TRANSACTION, &number, &old, &new)?;
            ctx.add(&BANK_UNASSIGNED, &number)?;
            // This comes second, so that the transaction no longer counts among those that pay its invoices.
            reopen(ctx, &old)?;
        }
        ctx.insert(&REFUNDED, &key(payment.key), &money.units.unsigned_abs())?;

        // No money moves today. With the payment's day, a payment that is assigned again is taxed once in its period.
        let booked = earlier_day(ctx, payment.booked())?;
        let mut accounts = AccountChanges::default();
        let opposite = Money { units: -money.units, ..money };
        post_payment(ctx, &mut accounts, registrar, opposite, &payment.entry.reference, booked)?;
        if money.units > 0 {
            advance_invoice::credit_reversed_payment(ctx, &mut accounts, &payment, booked)?;
        } else {
            advance_invoice::invoice_undone_repayment(ctx, &mut accounts, &payment, opposite, booked)?;
        }

        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}

/// Whether the payment at this position was reversed.
pub fn is_reversed(db: &impl Read, payment: EventKey) -> Result<bool, StorageError> {
    db.has(&REFUNDED, &key(payment))
}

impl LedgerEntry {
    /// The payment that the entry at `key` reverses.
    pub fn reversed_payment(&self, db: &impl Read, key: EventKey) -> Result<Option<EventKey>, StorageError> {
        if self.kind != LedgerEntryKind::Payment {
            return Ok(None);
        }
        let payment = db.get(&PAYMENT, &(self.money.currency, self.reference.to_string()))?;
        Ok(payment.filter(|payment| *payment != key))
    }
}

impl PostedEntry {
    /// Why this payment can't be reversed.
    pub fn reversal_refusal(&self, db: &impl Read) -> Result<Option<Refusal>, StorageError> {
        Ok(if self.entry.reversed_payment(db, self.key)?.is_some() {
            Some(Refusal::ReversalNotReversible)
        } else if is_reversed(db, self.key)? {
            Some(Refusal::AlreadyReversed)
        } else if self.is_card_payment() {
            Some(Refusal::CardPaymentNotReversible)
        } else {
            None
        })
    }

    /// Whether a node has posted it for the card provider.
    pub(super) fn is_card_payment(&self) -> bool {
        self.row.by == Actor::System
            && matches!(self.row.command_kind(), Some(CommandKind::RecordPayment | CommandKind::CardPayment))
    }
}
