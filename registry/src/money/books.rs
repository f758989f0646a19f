//! Recalculates the books from the journal alone, and compares them with the accounts and domains.

use super::{Account, AccountKey, Currency, Entry, Kind, Money, Party};
use crate::{
    event::{Event, EventKey},
    journal::JournalKey,
    tables::{ACCOUNT, DOMAIN, GIVEN_BACK, JOURNAL},
    time::Timestamp,
};
use std::collections::BTreeMap;
use storage::{Fault, Read};

/// The totals from the journal so far.
#[derive(Debug, Default)]
pub struct Books {
    /// The first row that was not read yet.
    next: JournalKey,
    accounts: BTreeMap<AccountKey, Sum>,
    charges: BTreeMap<(u64, u16, u16), Charge>,
    /// Charges that were partly refunded since the last call.
    touched: Vec<(u64, u16, u16)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Sum {
    balance: i64,
    last: Option<EventKey>,
    entries: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Charge {
    paid: i64,
    back: i64,
}

/// The key in [`GIVEN_BACK`].
pub(super) fn key(charge: EventKey) -> (u64, u16, u16) {
    (charge.row.0, charge.row.1, charge.n)
}

impl Books {
    /// Reads the rows written since the last call, and returns every mismatch.
    ///
    /// # Errors
    /// A storage fault.
    pub fn follow(&mut self, db: &impl Read) -> Result<Vec<String>, Fault> {
        let mut wrong = Vec::new();
        for item in db.range(&JOURNAL, self.next..) {
            let (row, found) = item?;
            self.next = (row.0, row.1 + 1);
            for (n, event) in (0..).zip(&found.events) {
                if let Event::Entry(entry) = event {
                    self.add(EventKey { row, n }, entry, &mut wrong);
                }
            }
        }
        self.compare_accounts(db, &mut wrong)?;
        self.compare_names(db, &mut wrong)?;
        Ok(wrong)
    }

    fn add(&mut self, at: EventKey, entry: &Entry, wrong: &mut Vec<String>) {
        let Money { units, currency } = entry.money;
        let own = self.accounts.entry(Party::Registrar(entry.registrar).key(currency)).or_default();
        own.balance += units;
        own.entries += 1;
        if (entry.balance, entry.before) != (own.balance, own.last) {
            wrong.push(format!("the entry {at:?} does not follow the one before: {entry:?}"));
        }
        own.last = Some(at);
        self.accounts.entry(entry.other().key(currency)).or_default().balance -= units;
        let Some(charge) = entry.charge_at(at) else { return };
        let known = self.charges.entry(key(charge)).or_default();
        if units <= 0 && entry.kind != Kind::Manual {
            known.paid -= units;
        } else {
            known.back += units;
            self.touched.push(key(charge));
        }
        if known.back < 0 {
            wrong.push(format!("more refunds of the charge {charge:?} were taken back than were made"));
        }
        if known.back > known.paid {
            wrong.push(format!("more was given back of the charge {charge:?} than was paid"));
        }
    }

    fn compare_accounts(&self, db: &impl Read, wrong: &mut Vec<String>) -> Result<(), Fault> {
        let mut sums = BTreeMap::<Currency, i64>::new();
        let mut seen = 0;
        for item in db.range(&ACCOUNT, ..) {
            let (key, Account { balance, last, entries, .. }) = item?;
            let expected = self.accounts.get(&key).copied();
            seen += usize::from(expected.is_some());
            let expected = expected.unwrap_or_default();
            if (Sum { balance, last, entries }) != expected {
                wrong.push(format!("the account {key:?} has {balance}, its entries make {expected:?}"));
            }
            *sums.entry(key.2).or_default() += balance;
        }
        if seen != self.accounts.len() {
            wrong.push("an account with entries is missing".into());
        }
        let off = sums.iter().filter(|(_, sum)| **sum != 0);
        wrong.extend(off.map(|(currency, sum)| format!("the accounts in {currency} are off by {sum}")));
        Ok(())
    }

    /// Compares the reserved amounts, and what a delete would refund.
    fn compare_names(&mut self, db: &impl Read, wrong: &mut Vec<String>) -> Result<(), Fault> {
        let now = Timestamp(db.header().state_time);
        let mut held = BTreeMap::<AccountKey, i64>::new();
        for item in db.range(&DOMAIN, ..) {
            let (name, domain) = item?;
            let pending = domain.pending_transfer().map(|transfer| transfer.gaining);
            if let Some((gaining, quote)) = pending.zip(domain.held.as_ref()) {
                *held.entry(Party::Registrar(gaining).key(quote.money.currency)).or_default() +=
                    quote.money.units;
            } else if domain.held.is_some() {
                wrong.push(format!("{name} holds money without a transfer"));
            }
            for grace in domain.open_graces(now) {
                let Some(back) = grace.back else { continue };
                let charge = self.charges.get(&key(grace.charge)).copied().unwrap_or_default();
                if charge.paid - charge.back != back.units {
                    wrong.push(format!("{name} would give back {back}, left are {charge:?}"));
                }
            }
        }
        for item in db.range(&ACCOUNT, ..) {
            let (key, account) = item?;
            let expected = held.get(&key).copied().unwrap_or_default();
            if account.held != expected {
                wrong.push(format!("the account {key:?} holds {}, transfers need {expected}", account.held));
            }
        }
        for charge in std::mem::take(&mut self.touched) {
            let expected = self.charges.get(&charge).map_or(0, |charge| charge.back);
            let noted = db.get(&GIVEN_BACK, &charge)?.unwrap_or_default();
            if i64::try_from(noted) != Ok(expected) {
                wrong.push(format!("{noted} is noted as given back of {charge:?}, it was {expected}"));
            }
        }
        Ok(())
    }
}
