//! Builds the indexes of a registry that has rows already, in batches, while it serves.
//!
//! The build reads one source table after the other, in the order of its keys. Its position is replicated, so a restart
//! or another leader continues there. A write to a row before the position updates the indexes. A write to a later row
//! doesn't, because the build will find that row as it is then. So every row counts once.
//!
//! `data repair` starts the build again. It then first empties the indexes, also in batches.

use super::{entry, sources::Source};
use crate::{
    Feature, Refusal, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::{
            APPLICATION, CASE, CASE_QUEUE, CONTACT, DISCLOSURE, DOMAIN, DOMAIN_GROUP, HOST, HOST_RENAME,
            HOST_SUFFIX, INDEX_BUILD, JOURNAL, LEDGER_SUM, LINK_COUNT, REFERENCE, REGISTRANT_DOMAIN,
            REGISTRAR_JOURNAL, SPONSORED, TOKEN,
        },
    },
};
use serde::{Deserialize, Serialize};
use std::{cmp::Ordering, ops::Bound};
use storage::{Key, RawKey, Read, Record, StorageError, Table, TableMeta, Tx};

/// The source tables, in the order of the build, which is replicated. The entries of a case need all link counts.
pub const SOURCES: [TableMeta; 8] = [
    DOMAIN.meta(),
    APPLICATION.meta(),
    CONTACT.meta(),
    HOST.meta(),
    CASE.meta(),
    TOKEN.meta(),
    DISCLOSURE.meta(),
    JOURNAL.meta(),
];

/// The tables that have the entries, in the order in which they are emptied, which is replicated.
pub(super) const DERIVED: [TableMeta; 10] = [
    LINK_COUNT.meta(),
    REGISTRANT_DOMAIN.meta(),
    DOMAIN_GROUP.meta(),
    SPONSORED.meta(),
    HOST_SUFFIX.meta(),
    REFERENCE.meta(),
    CASE_QUEUE.meta(),
    REGISTRAR_JOURNAL.meta(),
    LEDGER_SUM.meta(),
    HOST_RENAME.meta(),
];

/// How many rows the raise of the feature level indexes itself, so that a new registry needs no build.
const FIRST_ROWS: usize = 100;

/// How far the build is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BuildProgress {
    /// How many of the [`SOURCES`] are complete.
    pub tables: u8,
    /// The last row that was indexed in the next one.
    after: Option<RawKey>,
    /// How many rows were indexed or removed, in all tables.
    pub rows: u64,
    /// While old entries are removed: how many tables are empty, and the last key that was removed from the next one.
    clearing: Option<(u8, Option<RawKey>)>,
}

impl Record for BuildProgress {}

impl BuildProgress {
    fn restarted() -> BuildProgress {
        BuildProgress { clearing: Some((0, None)), ..BuildProgress::default() }
    }

    /// The table that is being indexed; `None`: the build is complete.
    pub fn table(&self) -> Option<TableMeta> {
        SOURCES.get(usize::from(self.tables)).copied()
    }

    /// See [`has_objects`].
    pub(crate) fn has_objects(&self) -> bool {
        self.table().is_none_or(|table| table == JOURNAL.meta())
    }

    pub(super) fn is_clearing(&self) -> bool {
        self.clearing.is_some()
    }

    /// Whether the indexes have the entries of the row with this key.
    pub(crate) fn includes<K: Key, V>(&self, table: &Table<K, V>, key: &K) -> bool {
        let position = SOURCES.iter().position(|source| source.id == table.meta().id);
        match position.cmp(&Some(usize::from(self.tables))) {
            Ordering::Less => true,
            Ordering::Equal => self.after.as_ref().is_some_and(|after| RawKey::of(key) <= *after),
            Ordering::Greater => false,
        }
    }
}

/// `None` below the feature level of the indexes.
pub fn progress(db: &impl Read) -> Result<Option<BuildProgress>, StorageError> {
    let stored = db.cached(INDEX_BUILD.meta(), |db| db.get(&INDEX_BUILD, &0))?;
    Ok(Option::clone(&stored))
}

/// Whether the indexes of objects are complete: all but those of the journal.
pub fn has_objects(db: &impl Read) -> Result<bool, StorageError> {
    Ok(progress(db)?.is_some_and(|progress| progress.has_objects()))
}

/// Whether all indexes are complete, including the history by registrar and the sums of the ledger.
pub fn has_journal(db: &impl Read) -> Result<bool, StorageError> {
    Ok(progress(db)?.is_some_and(|progress| progress.table().is_none()))
}

/// How many links of an object a scan examines: `cap` as in earlier releases, until the indexes are complete. From
/// then on only objects with few links are scanned, and none is left out.
pub(crate) fn scan_limit(db: &impl Read, cap: usize) -> Result<usize, StorageError> {
    Ok(if has_objects(db)? { usize::MAX } else { cap })
}

/// Replaces the entries of a row that was written. `old` is `None` for a new row, `new` for a removed one.
pub(crate) fn update<S: Source>(
    tx: &mut Tx,
    key: &S::Key,
    old: Option<&S>,
    new: Option<&S>,
) -> Result<(), StorageError> {
    match progress(&*tx)? {
        Some(progress) => progress.update(tx, key, old, new),
        None => Ok(()),
    }
}

impl BuildProgress {
    /// Like [`update`], for callers that have read the progress.
    pub(super) fn update<S: Source>(
        &self,
        tx: &mut Tx,
        key: &S::Key,
        old: Option<&S>,
        new: Option<&S>,
    ) -> Result<(), StorageError> {
        if !self.includes(&S::TABLE, key) {
            return Ok(());
        }
        let before = old.map(|row| row.entries(&*tx, key)).transpose()?.unwrap_or_default();
        let after = new.map(|row| row.entries(&*tx, key)).transpose()?.unwrap_or_default();
        entry::replace(tx, &before, &after)?;
        new.map_or(Ok(()), |row| row.count_large_objects(tx, self, key, old))
    }

    /// Removes the next old entries, and subtracts their number from `budget`.
    fn clear(&mut self, tx: &mut Tx, budget: &mut usize) -> Result<(), StorageError> {
        while *budget > 0
            && let Some((position, after)) = self.clearing.take()
            && let Some(&table) = DERIVED.get(usize::from(position))
        {
            let rows = tx.raw_rows(table, after.map_or(Bound::Unbounded, Bound::Excluded)).take(*budget);
            let mut keys: Vec<RawKey> = rows.map(|row| row.map(|(key, _)| key)).collect::<Result<_, _>>()?;
            keys.iter().try_for_each(|key| tx.set_raw(table, key, None))?;
            self.rows += keys.len() as u64;
            *budget -= keys.len();
            self.clearing = Some(if *budget == 0 { (position, keys.pop()) } else { (position + 1, None) });
        }
        Ok(())
    }

    /// Indexes the next rows of a table, and subtracts their weight from `budget`.
    fn advance_in<S: Source>(&mut self, tx: &mut Tx, budget: &mut usize) -> Result<(), StorageError> {
        let table = S::TABLE;
        if *budget == 0 || self.table() != Some(table.meta()) {
            return Ok(());
        }

        let after = self.after.as_ref().map(RawKey::parse::<S::Key>).transpose()?;
        let mut batch = Vec::new();
        for row in tx.range(&table, (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded)) {
            let (key, row) = row?;
            *budget = budget.saturating_sub(row.weight());
            batch.push((key, row));
            if *budget == 0 {
                break;
            }
        }

        for (key, row) in &batch {
            self.after = Some(RawKey::of(key));
            self.rows += 1;
            self.update(tx, key, None, Some(row))?;
        }
        if *budget > 0 {
            self.tables += 1;
            self.after = None;
        }
        Ok(())
    }
}

/// Indexes about `budget` more rows.
fn advance(ctx: &mut RuleContext<'_>, mut budget: usize) -> Result<(), StorageError> {
    let old = progress(&*ctx)?;
    // Without a row, nothing says what the tables have.
    let mut new = old.clone().unwrap_or_else(BuildProgress::restarted);
    new.clear(ctx, &mut budget)?;
    new.advance_in::<crate::domain::Domain>(ctx, &mut budget)?;
    new.advance_in::<crate::launch::Application>(ctx, &mut budget)?;
    new.advance_in::<crate::contact::Contact>(ctx, &mut budget)?;
    new.advance_in::<crate::host::Host>(ctx, &mut budget)?;
    new.advance_in::<crate::verification::VerificationCase>(ctx, &mut budget)?;
    new.advance_in::<crate::billing::AllocationToken>(ctx, &mut budget)?;
    new.advance_in::<crate::disclosure::DisclosureRequest>(ctx, &mut budget)?;
    new.advance_in::<crate::engine::journal::JournalRow>(ctx, &mut budget)?;
    ctx.set_row(&INDEX_BUILD, &0, old.as_ref(), Some(&new))
}

/// Begins the build, when the cluster reaches the feature level.
pub(crate) fn start(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let is_new = ctx.row_keys(&DOMAIN, ..).next().transpose()?.is_none();
    advance(ctx, if is_new { FIRST_ROWS } else { 0 })
}

/// Begins it again, for `data repair`.
pub(crate) fn restart(ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
    let old = progress(&*ctx)?;
    Ok(ctx.set_row(&INDEX_BUILD, &0, old.as_ref(), Some(&BuildProgress::restarted()))?)
}

/// Indexes the next rows. The leader sends it until the build is complete; after that it changes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexBuild {
    /// At most [`IndexBuild::ROWS_MAX`] count.
    pub rows: u16,
}

impl IndexBuild {
    /// How many rows one command indexes at most.
    pub const ROWS_MAX: u16 = 1000;
}

impl Rule for IndexBuild {
    fn object(&self) -> String {
        String::new()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if !Feature::SizeIndexes.is_on(&*ctx)? {
            return Err(Refusal::NothingToDo.into());
        }
        advance(ctx, self.rows.min(IndexBuild::ROWS_MAX).into())?;
        Ok(Reply::Ok)
    }
}
