//! The ledger's entries, added up by account and month.

use super::{entry::Entry, has_journal};
use crate::{
    RegistrarId, Timestamp, TldId,
    billing::{self, Currency, LedgerEntry, LedgerEntryKind},
    engine::{
        event::{Event, EventKey},
        journal::{JournalKey, JournalRow},
        tables::LEDGER_SUM,
    },
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Key, Read, Record, StorageError};

key_struct! {
    /// The entries of an account that share a sum. The three months are nearly always the same.
    pub struct LedgerGroup {
        registrar: RegistrarId,
        currency: Currency,
        /// When they took effect.
        month: Month,
        /// When they were written, which is later after a downtime.
        posted: Month,
        /// The month whose invoice includes them.
        invoiced: Month,
        tld: TldId,
        kind: LedgerEntryKind,
        /// Whether they raise the balance.
        is_credit: bool,
    }
}

impl Key for LedgerEntryKind {
    fn encode(&self, out: &mut Vec<u8>) {
        out.push(*self as u8);
    }

    fn decode(bytes: &mut &[u8]) -> Result<LedgerEntryKind, StorageError> {
        let number = <u8 as Key>::decode(bytes)?;
        let kind = LedgerEntryKind::ALL.get(usize::from(number)).copied();
        kind.ok_or_else(|| StorageError::corrupt(format!("there is no ledger entry of kind {number}")))
    }
}

/// The sum of a [`LedgerGroup`]. It doesn't depend on the order in which the entries are added.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LedgerSum {
    pub entries: u64,
    pub units: i64,
    /// The newest entry.
    pub last: EventKey,
    /// When the last of them was written that took the balance below zero.
    pub overdrawn: Option<Timestamp>,
}

impl Record for LedgerSum {}

impl LedgerSum {
    /// It runs outside of any rule, where a panic would stop the node, so it wraps around.
    pub(crate) fn plus(self, more: LedgerSum) -> LedgerSum {
        LedgerSum {
            entries: self.entries.wrapping_add(more.entries),
            units: self.units.wrapping_add(more.units),
            last: self.last.max(more.last),
            overdrawn: self.overdrawn.max(more.overdrawn),
        }
    }
}

/// The group of one entry, and its share of the sum.
fn share(key: EventKey, row: &JournalRow, entry: &LedgerEntry) -> (LedgerGroup, LedgerSum) {
    let units = entry.money.units;
    let posted = Month::of(row.at);
    let group = LedgerGroup {
        registrar: entry.registrar,
        currency: entry.money.currency,
        month: row.due.map_or(posted, Month::of),
        posted,
        invoiced: entry.month,
        tld: entry.tld,
        kind: entry.kind,
        is_credit: units > 0,
    };
    let overdraws = entry.balance < 0 && entry.balance >= units;
    (group, LedgerSum { entries: 1, units, last: key, overdrawn: overdraws.then_some(row.at) })
}

pub(super) fn entries(key: JournalKey, row: &JournalRow) -> impl Iterator<Item = Entry> {
    row.events.iter().zip(0..=u16::MAX).filter_map(move |(event, n)| {
        let Event::LedgerEntry(entry) = event else { return None };
        let (group, sum) = share(EventKey { row: key, n }, row, entry);
        Some(Entry::LedgerSum(group, sum))
    })
}

/// The sums of an account, oldest month first; `None` until they are complete.
pub(crate) fn stored_sums(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
) -> Result<Option<Vec<(LedgerGroup, LedgerSum)>>, StorageError> {
    if !has_journal(db)? {
        return Ok(None);
    }
    let lowest = |month: Month| LedgerGroup {
        registrar,
        currency,
        month,
        posted: Month::default(),
        invoiced: Month::default(),
        tld: TldId::NONE,
        kind: LedgerEntryKind::ALL[0],
        is_credit: false,
    };
    let keys = lowest(Month::default())..lowest(Month::of(Timestamp::LAST).next());
    db.range(&LEDGER_SUM, keys).collect::<Result<_, _>>().map(Some)
}

/// The entries of an account that took effect in one month.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MonthSums {
    pub month: Month,
    /// The sum of all earlier months.
    pub opening: i64,
    /// Its number of entries, their sum, and the newest of them, at which [`billing::entries`] can begin. After a
    /// downtime, entries of other months may be between them.
    pub total: LedgerSum,
    /// The same by kind, and by whether the entries raise the balance, as refunds and payments do.
    pub by_kind: BTreeMap<(LedgerEntryKind, bool), LedgerSum>,
}

/// The months in which an account has entries, oldest first. Until [`has_journal`], this reads all its entries.
pub fn month_sums(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
) -> Result<Vec<MonthSums>, StorageError> {
    let mut months = BTreeMap::<Month, MonthSums>::new();
    let mut add = |(group, more): (LedgerGroup, LedgerSum)| {
        let first = MonthSums { month: group.month, opening: 0, total: more, by_kind: BTreeMap::new() };
        let sums = months.entry(group.month).and_modify(|it| it.total = it.total.plus(more)).or_insert(first);
        sums.by_kind
            .entry((group.kind, group.is_credit))
            .and_modify(|it| *it = it.plus(more))
            .or_insert(more);
    };
    if let Some(stored) = stored_sums(db, registrar, currency)? {
        stored.into_iter().for_each(add);
    } else {
        for posted in billing::entries(db, registrar, currency, None) {
            let posted = posted?;
            add(share(posted.key, &posted.row, &posted.entry));
        }
    }

    let mut balance = 0;
    for sums in months.values_mut() {
        sums.opening = balance;
        balance += sums.total.units;
    }
    Ok(months.into_values().collect())
}
