//! Posts the payments of a statement whose balances disagree with its transactions, once staff have looked at it.

use super::bank_transaction::{
    BankState, BankTransaction, bank_transaction, is_posted_by_hand, is_unexpected, post, posted_by_hand,
    stop_waiting,
};
use crate::{
    billing::{Currency, Money, account},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{BANK_TRANSACTION, BANK_UNASSIGNED},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

/// Treats the waiting transactions of a file as if it added up. Those with a reason of their own keep waiting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankAccept {
    /// Any of them.
    pub transaction: u64,
}

impl BankAccept {
    /// The transactions that wait because of the same file, by number. There are none if the named one doesn't.
    fn transactions(&self, db: &impl Read) -> Result<Vec<(u64, BankTransaction)>, StorageError> {
        let file_of = |one: &BankTransaction| one.state.imbalance().map(|imbalance| imbalance.file);
        let Some(file) = bank_transaction(db, self.transaction)?.as_ref().and_then(file_of) else {
            return Ok(Vec::new());
        };

        let mut all = Vec::new();
        for number in db.keys(&BANK_UNASSIGNED, ..) {
            let number = number?;
            let found = bank_transaction(db, number)?.filter(|one| file_of(one) == Some(file));
            all.extend(found.map(|one| (number, one)));
        }
        Ok(all)
    }

    /// Those of the transactions that name a registrar. It posts no others.
    pub(crate) fn amounts(&self, db: &impl Read) -> Result<Vec<Money>, StorageError> {
        let matched = self.transactions(db)?.into_iter().filter(|(_, one)| one.state.payer().is_some());
        Ok(matched.map(|(_, one)| one.booking.money).collect())
    }

    /// The most that it posts, in each currency.
    pub fn sums(&self, db: &impl Read) -> Result<Vec<Money>, StorageError> {
        let mut sums = BTreeMap::<Currency, i64>::new();
        for money in self.amounts(db)? {
            *sums.entry(money.currency).or_default() += money.units;
        }
        Ok(sums.into_iter().map(|(currency, units)| Money { units, currency }).collect())
    }
}

impl Rule for BankAccept {
    fn object(&self) -> String {
        format!("bank transaction {}", self.transaction)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let waiting = self.transactions(ctx)?;
        let Some(first_day) = waiting.iter().map(|(_, one)| one.booking.day).min() else {
            let object = format!("an unbalanced statement with the waiting transaction {}", self.transaction);
            return Err(Refusal::NotFound { about: CommandField::Object, object }.into());
        };

        // While they waited, staff may have posted a payment by hand, or deleted a registrar.
        let by_hand = posted_by_hand(ctx, first_day)?;
        for (number, old) in waiting {
            let booking = &old.booking;
            let state = match old.state.payer() {
                None => BankState::Unassigned,
                Some(payer) if account(ctx, payer.registrar, booking.money.currency)?.is_none() => {
                    BankState::Unassigned
                }
                Some(payer) if is_posted_by_hand(&by_hand, booking, Some(payer)) => {
                    BankState::PossibleDuplicate(Some(payer.clone()))
                }
                Some(payer) if is_unexpected(ctx, booking, payer)? => BankState::Unassigned,
                Some(payer) => {
                    post(ctx, number, booking, payer)?;
                    stop_waiting(ctx, number, &old)?;
                    BankState::Posted(payer.clone())
                }
            };
            ctx.replace(&BANK_TRANSACTION, &number, &old, &BankTransaction { state, ..old.clone() })?;
        }
        Ok(Reply::Ok)
    }
}
