//! Compares the indexes with their sources, for `data check`: one pass over the rows that the build has reached.
//!
//! Each entry of a row is looked up, and an index may have no more keys than there are entries. Only the sums are kept in
//! memory, and their number doesn't grow with that of the rows.

use super::{
    BuildProgress, LedgerGroup, LedgerSum, LinkGroup, build::DERIVED, case_queue, entry::Entry, progress,
    sources::Source,
};
use crate::{
    RegistrarId,
    billing::AllocationToken,
    contact::Contact,
    disclosure::DisclosureRequest,
    domain::Domain,
    engine::{
        journal::JournalRow,
        tables::{CASE, DOMAIN, LEDGER_SUM, LINK_COUNT},
    },
    host::Host,
    launch::Application,
    verification::{VerificationCase, stored_cases_of},
};
use std::{collections::BTreeMap, fmt::Debug, ops::Bound};
use storage::{Key, Read, Record, StorageError, Table, Tx};

/// How many findings are returned. One repair corrects them all.
const FINDINGS_MAX: usize = 100;

struct Comparison<'c> {
    db: &'c Tx,
    proceed: &'c mut dyn FnMut() -> bool,
    progress: BuildProgress,
    /// How many keys each index should have, by the number of its table.
    keys: BTreeMap<u8, usize>,
    /// The last stretch of the log that was counted for each registrar.
    stretches: BTreeMap<RegistrarId, u64>,
    link_counts: BTreeMap<LinkGroup, u64>,
    ledger_sums: BTreeMap<LedgerGroup, LedgerSum>,
    /// Each with its row and its problem.
    findings: Vec<(String, String)>,
}

/// Returns each wrong row with its problem. `proceed` is called for each row, and cancels with `false`.
pub(crate) fn compare(
    db: &Tx,
    proceed: &mut dyn FnMut() -> bool,
) -> Result<Vec<(String, String)>, StorageError> {
    let Some(progress) = progress(db)?.filter(|progress| !progress.is_clearing()) else {
        return Ok(Vec::new());
    };
    let mut comparison = Comparison {
        db,
        proceed,
        progress,
        keys: BTreeMap::new(),
        stretches: BTreeMap::new(),
        link_counts: BTreeMap::new(),
        ledger_sums: BTreeMap::new(),
        findings: Vec::new(),
    };

    comparison.read::<Domain>()?;
    comparison.read::<Application>()?;
    comparison.read::<Contact>()?;
    comparison.read::<Host>()?;
    comparison.read::<VerificationCase>()?;
    comparison.read::<AllocationToken>()?;
    comparison.read::<DisclosureRequest>()?;
    comparison.read::<JournalRow>()?;
    comparison.find_unlisted_cases()?;

    comparison.count_keys()?;
    let link_counts = std::mem::take(&mut comparison.link_counts);
    comparison.compare_sums(&LINK_COUNT, link_counts)?;
    let ledger_sums = std::mem::take(&mut comparison.ledger_sums);
    comparison.compare_sums(&LEDGER_SUM, ledger_sums)?;
    Ok(comparison.findings)
}

impl Comparison<'_> {
    fn note(&mut self, row: &dyn Debug, problem: String) {
        if self.findings.len() < FINDINGS_MAX {
            self.findings.push((format!("{row:?}").replace('"', ""), problem));
        }
    }

    fn read<S: Source>(&mut self) -> Result<(), StorageError> {
        let db = self.db;
        let table = S::TABLE;
        for row in db.range(&table, ..) {
            let (key, row) = row?;
            if !self.progress.includes(&table, &key) || !(self.proceed)() {
                break;
            }
            let entries = row.entries(db, &key)?;
            for (n, entry) in entries.iter().enumerate() {
                if self.add(entry, &entries[..n]) {
                    self.look_up(&(table.meta().name, &key), entry)?;
                }
            }
        }
        Ok(())
    }

    /// Counts an entry. Returns whether it is a key that was not counted before. `earlier` are those of the same row.
    fn add(&mut self, entry: &Entry, earlier: &[Entry]) -> bool {
        let is_new_key = match entry {
            Entry::LinkCount(group) => {
                *self.link_counts.entry(group.clone()).or_default() += 1;
                false
            }
            Entry::LedgerSum(group, more) => {
                self.ledger_sums
                    .entry(group.clone())
                    .and_modify(|sum| *sum = sum.plus(*more))
                    .or_insert(*more);
                false
            }
            Entry::RegistrarJournal((registrar, (first, 0))) => {
                self.stretches.insert(*registrar, *first) != Some(*first)
            }
            _ => !earlier.contains(entry),
        };
        if is_new_key {
            *self.keys.entry(entry.location().0.id).or_default() += 1;
        }
        is_new_key
    }

    fn look_up(&mut self, row: &dyn Debug, entry: &Entry) -> Result<(), StorageError> {
        let (index, key) = entry.location();
        if !self.db.has_raw(index, &key)? {
            self.note(row, format!("{} lacks one of its entries", index.name));
        }
        Ok(())
    }

    /// A case finds its registrars through the index of links, which may be wrong itself. So the domains are asked, too.
    fn find_unlisted_cases(&mut self) -> Result<(), StorageError> {
        let db = self.db;
        if db.row_keys(&CASE, ..).next().transpose()?.is_none() {
            return Ok(());
        }
        for row in db.range(&DOMAIN, ..) {
            let (name, domain) = row?;
            if !(self.proceed)() {
                break;
            }
            for contact in domain.contact_ids() {
                for (tld, case) in stored_cases_of(db, contact)? {
                    if self.progress.includes(&CASE, &(contact, tld.clone())) {
                        let entry = case_queue::entry(domain.sponsor, contact, &tld, &case);
                        self.look_up(&(DOMAIN.meta().name, &name), &entry)?;
                    }
                }
            }
        }
        Ok(())
    }

    fn count_keys(&mut self) -> Result<(), StorageError> {
        let db = self.db;
        for index in
            DERIVED.into_iter().filter(|table| ![LINK_COUNT.meta(), LEDGER_SUM.meta()].contains(table))
        {
            let mut stored = 0;
            for row in db.raw_rows(index, Bound::Unbounded).take_while(|_| (self.proceed)()) {
                row?;
                stored += 1;
            }
            let wanted = self.keys.get(&index.id).copied().unwrap_or_default();
            if stored > wanted {
                self.note(&index.name, format!("it has {stored} entries, but the rows make {wanted}"));
            }
        }
        Ok(())
    }

    fn compare_sums<K: Key + Debug, V: Record + Debug + PartialEq>(
        &mut self,
        table: &Table<K, V>,
        mut wanted: BTreeMap<K, V>,
    ) -> Result<(), StorageError> {
        let db = self.db;
        for row in db.range(table, ..) {
            let (key, stored) = row?;
            if !(self.proceed)() {
                return Ok(());
            }
            match wanted.remove(&key) {
                Some(right) if right == stored => {}
                Some(right) => self.note(&key, format!("it is {stored:?}, but the rows make {right:?}")),
                None => self.note(&key, format!("it is {stored:?}, but there are no rows for it")),
            }
        }
        for key in wanted.keys() {
            self.note(key, format!("{} lacks it", table.meta().name));
        }
        Ok(())
    }
}
