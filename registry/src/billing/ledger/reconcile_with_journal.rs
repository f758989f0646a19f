//! Recalculates the ledger from the journal alone, and compares it with the accounts and domains.

use crate::{
    billing::{AccountKey, AccountOwner, Currency, LedgerAccount, LedgerEntry, LedgerEntryKind, Money},
    engine::{
        event::{Event, EventKey},
        journal::JournalKey,
        tables::{ACCOUNT, DOMAIN, JOURNAL, REFUNDED},
    },
    types::time::Timestamp,
};
use std::collections::{BTreeMap, btree_map::Entry};
use storage::{Read, StorageError};

/// The totals from the journal so far.
#[derive(Debug, Default)]
pub struct Reconciliation {
    /// The first row that was not read yet.
    next: JournalKey,
    accounts: BTreeMap<AccountKey, Sum>,
    /// Only the charges with a refund or a later entry. The others are read from the journal when they are needed.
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

/// The key in [`REFUNDED`].
pub(crate) fn key(charge: EventKey) -> (u64, u16, u16) {
    (charge.row.0, charge.row.1, charge.n)
}

fn is_paying(entry: &LedgerEntry) -> bool {
    entry.money.units <= 0 && entry.kind != LedgerEntryKind::Manual
}

/// A charge as the entries of its own row made it.
fn original_charge(db: &impl Read, charge: EventKey) -> Result<Charge, StorageError> {
    let mut paid = 0;
    let Some(row) = db.get(&JOURNAL, &charge.row)? else { return Ok(Charge::default()) };
    for (n, event) in (0..).zip(&row.events) {
        if let Event::LedgerEntry(entry) = event
            && is_paying(entry)
            && entry.charge_at(EventKey { row: charge.row, n }) == Some(charge)
        {
            paid -= entry.money.units;
        }
    }
    Ok(Charge { paid, back: 0 })
}

impl Reconciliation {
    /// Reads the rows written since the last call, and returns every mismatch.
    pub fn advance(&mut self, db: &impl Read) -> Result<Vec<String>, StorageError> {
        let mut mismatches = Vec::new();
        self.read(db, usize::MAX, &mut mismatches)?;
        self.compare_accounts(db, &mut mismatches)?;
        self.compare_domains(db, &mut mismatches)?;
        Ok(mismatches)
    }

    /// Reads at most `max` further rows, and returns how many there were.
    pub fn read(
        &mut self,
        db: &impl Read,
        max: usize,
        mismatches: &mut Vec<String>,
    ) -> Result<usize, StorageError> {
        let mut rows = 0;
        for item in db.range(&JOURNAL, self.next..).take(max) {
            let (row, found) = item?;
            rows += 1;
            self.next = (row.0, row.1 + 1);
            for (n, event) in (0..).zip(&found.events) {
                if let Event::LedgerEntry(entry) = event {
                    self.add(db, EventKey { row, n }, entry, mismatches)?;
                }
            }
        }
        Ok(rows)
    }

    fn add(
        &mut self,
        db: &impl Read,
        at: EventKey,
        entry: &LedgerEntry,
        mismatches: &mut Vec<String>,
    ) -> Result<(), StorageError> {
        let Money { units, currency } = entry.money;
        let registrar_sum =
            self.accounts.entry(AccountOwner::Registrar(entry.registrar).key(currency)).or_default();
        registrar_sum.balance += units;
        registrar_sum.entries += 1;
        if (entry.balance, entry.previous) != (registrar_sum.balance, registrar_sum.last) {
            mismatches.push(format!("the entry {at:?} does not follow the one before: {entry:?}"));
        }
        registrar_sum.last = Some(at);

        self.accounts.entry(entry.counterparty().key(currency)).or_default().balance -= units;

        let Some(charge) = entry.charge_at(at) else { return Ok(()) };
        if charge.row == at.row && is_paying(entry) {
            return Ok(());
        }
        let known = match self.charges.entry(key(charge)) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => place.insert(original_charge(db, charge)?),
        };
        if is_paying(entry) {
            known.paid -= units;
        } else {
            known.back += units;
            self.touched.push(key(charge));
        }

        if known.back < 0 {
            mismatches.push(format!("more refunds of the charge {charge:?} were taken back than were made"));
        }
        if known.back > known.paid {
            mismatches.push(format!("more was given back of the charge {charge:?} than was paid"));
        }
        Ok(())
    }

    fn compare_accounts(&self, db: &impl Read, mismatches: &mut Vec<String>) -> Result<(), StorageError> {
        let mut sums = BTreeMap::<Currency, i64>::new();
        let mut seen = 0;
        for item in db.range(&ACCOUNT, ..) {
            let (key, LedgerAccount { balance, last, entries, .. }) = item?;
            let expected = self.accounts.get(&key).copied();
            seen += usize::from(expected.is_some());
            let expected = expected.unwrap_or_default();
            if (Sum { balance, last, entries }) != expected {
                mismatches.push(format!("the account {key:?} has {balance}, its entries make {expected:?}"));
            }
            *sums.entry(key.2).or_default() += balance;
        }
        if seen != self.accounts.len() {
            mismatches.push("an account with entries is missing".into());
        }
        let off = sums.iter().filter(|(_, sum)| **sum != 0);
        mismatches.extend(off.map(|(currency, sum)| format!("the accounts in {currency} are off by {sum}")));
        Ok(())
    }

    /// Compares the reserved amounts, and what a delete would refund.
    fn compare_domains(&mut self, db: &impl Read, mismatches: &mut Vec<String>) -> Result<(), StorageError> {
        let now = Timestamp(db.header().state_time);
        let mut held = BTreeMap::<AccountKey, i64>::new();
        for item in db.range(&DOMAIN, ..) {
            let (name, domain) = item?;

            // The gaining registrar pays for a transfer, so the money is reserved on its account.
            let pending = domain.pending_transfer().map(|transfer| transfer.gaining);
            if let Some((gaining, quote)) = pending.zip(domain.transfer_quote.as_ref()) {
                *held.entry(AccountOwner::Registrar(gaining).key(quote.money.currency)).or_default() +=
                    quote.money.units;
            } else if domain.transfer_quote.is_some() {
                mismatches.push(format!("{name} holds money without a transfer"));
            }
            if let Some(quote) = domain.pending_create().and_then(|pending| pending.quote.as_ref()) {
                let key = AccountOwner::Registrar(domain.sponsor).key(quote.money.currency);
                *held.entry(key).or_default() += quote.money.units;
            }

            for grace in domain.open_graces(now) {
                let Some(refundable) = grace.refundable else { continue };
                let charge = match self.charges.get(&key(grace.charge)) {
                    Some(known) => *known,
                    None => original_charge(db, grace.charge)?,
                };
                if charge.paid - charge.back != refundable.units {
                    mismatches.push(format!("{name} would give back {refundable}, left are {charge:?}"));
                }
            }
        }

        for application in crate::launch::undecided(db) {
            let application = application?;
            if let Some(price) = application.price {
                *held
                    .entry(AccountOwner::Registrar(application.domain.sponsor).key(price.currency))
                    .or_default() += price.units;
            }
        }

        for item in db.range(&ACCOUNT, ..) {
            let (key, account) = item?;
            let expected = held.get(&key).copied().unwrap_or_default();
            if account.held != expected {
                mismatches
                    .push(format!("the account {key:?} holds {}, transfers need {expected}", account.held));
            }
        }

        for charge in std::mem::take(&mut self.touched) {
            let expected = self.charges.get(&charge).map_or(0, |charge| charge.back);
            let recorded = db.get(&REFUNDED, &charge)?.unwrap_or_default();
            if i64::try_from(recorded) != Ok(expected) {
                mismatches
                    .push(format!("{recorded} is noted as given back of {charge:?}, it was {expected}"));
            }
        }

        Ok(())
    }
}
