//! A movement of money that the card provider reports. One command posts it or hands it to staff, so it counts once,
//! whoever reports it and in whichever order.

use super::bank_transaction::{BankBooking, BankImport, NewBankTransaction};
use crate::{
    billing::ledger::{
        entry::{PostedEntry, find_entry},
        payment::{invalid, record},
    },
    crypto::seal::Sealed,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{BANK_REFERENCE, PAYMENT},
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CardPayment {
    /// The clID.
    pub registrar: String,
    pub booking: BankBooking,
    /// The payment and the refund that it reverses or returns.
    pub earlier: Vec<BankBooking>,
    /// Whether its amount is only estimated.
    pub is_estimate: bool,
    /// What staff read if they get it.
    pub details: Sealed,
}

impl BankBooking {
    /// Whether the ledger has a payment with its reference.
    pub fn is_posted(&self, db: &impl Read) -> Result<bool, StorageError> {
        db.has(&PAYMENT, &(self.money.currency, self.reference.clone()))
    }

    /// Whether a node has posted it as a card payment. Before level 6, it could also reach staff.
    pub fn is_posted_by_card(&self, db: &impl Read) -> Result<bool, StorageError> {
        let Some(key) = db.get(&PAYMENT, &(self.money.currency, self.reference.clone()))? else {
            return Ok(false);
        };
        // The reference alone proves nothing, because banks use one again.
        Ok(find_entry(db, key)?
            .is_some_and(|posted| posted.is_card_payment() && posted.entry.money == self.money))
    }

    /// # Errors
    /// Assigning it would count a card payment twice.
    pub(super) fn ensure_assignable(&self, db: &impl Read) -> Result<(), RuleError> {
        if self.is_posted_by_card(db)? {
            let reason =
                format!("the card payment {} is posted already; ignore this transaction", self.reference);
            return Err(invalid("transaction", &reason));
        }
        Ok(())
    }

    /// Whether it is posted, or staff have got it.
    pub fn is_known(&self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(self.is_posted(db)? || db.has(&BANK_REFERENCE, &self.key())?)
    }
}

impl CardPayment {
    /// Staff may have assigned an earlier movement to another account, so they get its reversals too.
    fn needs_staff(&self, db: &impl Read) -> Result<bool, StorageError> {
        for booking in &self.earlier {
            if db.has(&BANK_REFERENCE, &booking.key())? {
                return Ok(true);
            }
        }
        Ok(self.is_estimate)
    }

    /// The refund or dispute whose money it brings back, if that is posted.
    fn undone(&self, db: &impl Read) -> Result<Option<PostedEntry>, StorageError> {
        let Some(refund) = self.earlier.iter().find(|earlier| earlier.money.units < 0) else {
            return Ok(None);
        };
        let currency = self.booking.money.currency;
        if self.booking.money.units <= 0 || refund.money.currency != currency {
            return Ok(None);
        }
        let Some(key) = db.get(&PAYMENT, &(currency, refund.reference.clone()))? else { return Ok(None) };
        find_entry(db, key)
    }

    /// It waits for staff like a bank transaction that names no registrar.
    pub fn to_unassigned(&self) -> BankImport {
        let transaction = NewBankTransaction {
            booking: self.booking.clone(),
            payer: None,
            details: self.details.clone(),
            is_duplicate: false,
            replaces: None,
            imbalance: None,
        };
        BankImport { transactions: vec![transaction], ..BankImport::default() }
    }
}

impl Rule for CardPayment {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.details.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if *ctx.by != Actor::System {
            return Err(Refusal::NotOperator.into());
        }
        if self.booking.is_known(ctx)? {
            return Err(Refusal::Exists { object: format!("the payment {}", self.booking.reference) }.into());
        }

        if !self.needs_staff(ctx)? {
            let undone = self.undone(ctx)?;
            match record(ctx, &self.registrar, &self.booking, undone.as_ref()) {
                Err(RuleError::Refused(_)) => {
                    ctx.events.clear();
                    ctx.undo();
                }
                result => return result.map(|()| Reply::Ok),
            }
        }
        self.to_unassigned().apply(ctx)
    }
}
