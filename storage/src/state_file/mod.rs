//! The state file: its tables, header and format. A [`StateFile`] keeps one read transaction with all tables open, so
//! that readers never need to open one.

mod block_format;
mod compact;
mod convert;
mod database;
mod page_walk;
#[cfg(test)]
mod redb_assumption_tests;
mod redb_format;
mod scrub;
mod table_reader;
mod table_writer;
mod verified_file;

pub(crate) use database::{Database, FileLimits};
pub use page_walk::{Page, PageKind, pages_in_use};
pub use scrub::{ScrubProgress, ScrubReport};
pub(crate) use table_reader::{FileCursor, FileTable};
pub(crate) use table_writer::TableWriter;
pub use verified_file::is_inside_state_file;

use crate::{
    StateHeader, StorageError, codec,
    table_definition::{TableCatalog, TableKind, TableMeta},
};
use redb::{
    ReadTransaction, ReadableDatabase, ReadableTable, ReadableTableMetadata, TableDefinition,
    WriteTransaction,
};
use serde::{Deserialize, Serialize};
use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

/// The state file's name in the data directory.
pub const STATE_FILE: &str = "state.redb";
/// A new state file that is being built.
pub(crate) const NEW_FILE: &str = "state.new";

/// How rows become entries of redb. It is the same for all tables of a file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Layout {
    /// One entry for each row. Releases before feature level 3 read nothing else.
    #[default]
    Plain,
    /// One entry for each page of rows: see [`block_format`].
    Blocks,
}

impl Layout {
    /// The format that the file states.
    fn format(self) -> &'static str {
        match self {
            Layout::Plain => "namingo state 2",
            Layout::Blocks => "namingo state 3",
        }
    }

    fn of_file(r: &ReadTransaction) -> Result<Layout, StorageError> {
        let format = read_metadata(r, FORMAT_KEY)?;
        let known =
            [Layout::Plain, Layout::Blocks].into_iter().find(|known| known.format().as_bytes() == format);
        known.ok_or_else(|| format_error(&String::from_utf8_lossy(&format), Layout::Blocks.format()))
    }
}

const METADATA: TableDefinition<'static, &'static str, &'static [u8]> = TableDefinition::new("_facts");
const FORMAT_KEY: &str = "format";
const TABLES_KEY: &str = "tables";
const HEADER_KEY: &str = "header";
const DIGEST_OFFSET_KEY: &str = "digest offset";

type Definition = TableDefinition<'static, &'static [u8], &'static [u8]>;

/// A committed state. Field order matters: the tables hold a transaction of the database, so they must be dropped
/// before it.
pub(crate) struct StateFile {
    tables: Vec<Option<FileTable>>,
    /// No other value of this process has the same one.
    pub(crate) generation: u64,
    pub(crate) layout: Layout,
    pub(crate) header: StateHeader,
    pub(crate) catalog: Arc<TableCatalog>,
    pub(crate) db: Arc<Database>,
}

fn definition(meta: &TableMeta) -> Definition {
    TableDefinition::new(meta.name)
}

fn is_stored(meta: &TableMeta) -> bool {
    meta.kind != TableKind::Volatile
}

/// A table's line in the file's list of tables: its number, name and kind.
fn table_line(meta: &TableMeta) -> String {
    format!("table {} {} {:?}", meta.id, meta.name, meta.kind)
}

fn table_lines(catalog: &TableCatalog) -> Vec<String> {
    catalog.metas().iter().filter(|m| is_stored(m)).map(table_line).collect()
}

/// The list of tables as the file records it.
fn table_list(mut lines: Vec<String>) -> String {
    lines.sort();
    lines.join("\n")
}

/// Begins a transaction that also saves redb's allocator. Without that, the next start after a crash takes 21 s for an
/// 8 GB file.
pub(crate) fn begin_write(db: &Database) -> Result<WriteTransaction, StorageError> {
    let mut w = db.begin_write()?;
    w.set_quick_repair(true);
    Ok(w)
}

/// Writes the first transaction of a new file. It creates every table, because redb can't read a missing one.
pub(crate) fn initialize(
    w: &WriteTransaction,
    catalog: &TableCatalog,
    header: &StateHeader,
    layout: Layout,
) -> Result<(), StorageError> {
    for meta in catalog.metas().iter().filter(|m| is_stored(m)) {
        w.open_table(definition(meta))?;
    }
    w.open_table(METADATA)?.insert(TABLES_KEY, table_list(table_lines(catalog)).as_bytes())?;
    put_format(w, layout)?;
    put_header(w, header)
}

fn put_format(w: &WriteTransaction, layout: Layout) -> Result<(), StorageError> {
    w.open_table(METADATA)?.insert(FORMAT_KEY, layout.format().as_bytes())?;
    Ok(())
}

fn row_count_key(meta: &TableMeta) -> String {
    format!("rows {}", meta.id)
}

/// Records how many rows a table has. For blocks, redb's own count doesn't tell.
pub(crate) fn put_row_count(w: &WriteTransaction, meta: &TableMeta, rows: u64) -> Result<(), StorageError> {
    w.open_table(METADATA)?.insert(row_count_key(meta).as_str(), codec::encode_record(&rows).as_slice())?;
    Ok(())
}

pub(crate) fn put_header(w: &WriteTransaction, header: &StateHeader) -> Result<(), StorageError> {
    w.open_table(METADATA)?.insert(HEADER_KEY, codec::encode_record(header).as_slice())?;
    Ok(())
}

/// Records the accepted offset of the digest. Few files have one.
pub(crate) fn put_digest_offset(w: &WriteTransaction, offset: u128) -> Result<(), StorageError> {
    w.open_table(METADATA)?.insert(DIGEST_OFFSET_KEY, offset.to_le_bytes().as_slice())?;
    Ok(())
}

pub(crate) fn read_digest_offset(db: &Database) -> Result<u128, StorageError> {
    let bytes = read_metadata(&db.begin_read()?, DIGEST_OFFSET_KEY)?;
    Ok(<[u8; 16]>::try_from(bytes).map_or(0, u128::from_le_bytes))
}

fn read_metadata(r: &ReadTransaction, key: &str) -> Result<Vec<u8>, StorageError> {
    let metadata =
        r.open_table(METADATA).map_err(|_| format_error("no format record", Layout::Blocks.format()))?;
    Ok(metadata.get(key)?.map(|g| g.value().to_vec()).unwrap_or_default())
}

/// Makes the file of a neighbouring release fit this one: creates the tables that it lacks. Tables that this release
/// doesn't know stay, and must be empty.
///
/// # Errors
/// `StorageError::Format` if the file has another format, an unknown table with rows, or a known one under another
/// name.
pub(crate) fn prepare(db: &Database, catalog: &TableCatalog) -> Result<(), StorageError> {
    let r = db.begin_read()?;
    Layout::of_file(&r)?;
    let found = String::from_utf8_lossy(&read_metadata(&r, TABLES_KEY)?).into_owned();
    let found: Vec<String> = found.lines().map(str::to_owned).collect();

    let ours = table_lines(catalog);
    for theirs in found.iter().filter(|theirs| !ours.contains(theirs)) {
        if let Some(other) = ours.iter().find(|own| is_same_table(own, theirs)) {
            return Err(format_error(theirs, other));
        }
        let name = theirs.split(' ').nth(2).unwrap_or_default();
        let unknown: TableDefinition<'_, &[u8], &[u8]> = TableDefinition::new(name);
        if !r.open_table(unknown)?.is_empty()? {
            return Err(format_error(theirs, "no such table"));
        }
    }

    let is_missing = |meta: &&TableMeta| is_stored(meta) && !found.contains(&table_line(meta));
    let new: Vec<&TableMeta> = catalog.metas().iter().filter(is_missing).collect();
    if new.is_empty() {
        return Ok(());
    }

    let w = begin_write(db)?;
    for meta in &new {
        w.open_table(definition(meta))?;
    }
    let all = found.iter().cloned().chain(new.into_iter().map(table_line)).collect();
    w.open_table(METADATA)?.insert(TABLES_KEY, table_list(all).as_bytes())?;
    Ok(w.commit()?)
}

/// Whether two different lines have the same number or the same name.
fn is_same_table(a: &str, b: &str) -> bool {
    a.split(' ').zip(b.split(' ')).skip(1).take(2).any(|(a, b)| a == b)
}

impl StateFile {
    /// Opens the last committed state. The file must fit: see [`prepare`].
    ///
    /// # Errors
    /// `StorageError::Newer` if a newer release wrote it. Errors of the disk.
    pub(crate) fn open(db: Arc<Database>, catalog: Arc<TableCatalog>) -> Result<StateFile, StorageError> {
        static NEXT_GENERATION: AtomicU64 = AtomicU64::new(0);

        let r = db.begin_read()?;
        let header = codec::decode_record(&read_metadata(&r, HEADER_KEY)?)
            .map_err(|e| e.with_row("_facts", b"header"))?;
        let layout = Layout::of_file(&r)?;
        let tables =
            catalog.metas().iter().map(|meta| open_table(&db, &r, meta, layout)).collect::<Result<_, _>>()?;
        let generation = NEXT_GENERATION.fetch_add(1, Ordering::Relaxed);
        Ok(StateFile { tables, generation, layout, header, catalog, db })
    }

    /// The table of a slot; `None` if the file has no rows of it.
    pub(crate) fn table(&self, slot: usize) -> Option<&FileTable> {
        self.tables[slot].as_ref()
    }

    /// The size of each table that has rows. Reads the whole file.
    pub(crate) fn table_sizes(&self) -> Result<Vec<TableSize>, StorageError> {
        let filled =
            self.catalog.metas().iter().zip(&self.tables).filter_map(|(meta, t)| Some((meta, t.as_ref()?)));
        let size = |(meta, table): (&TableMeta, &FileTable)| {
            let stats = table.entries.stats()?;
            let bytes = stats.stored_bytes() + stats.metadata_bytes() + stats.fragmented_bytes();
            Ok(TableSize { name: meta.name, rows: table.rows, bytes })
        };
        self.db
            .file
            .guard(|| filled.map(size).collect())
            .inspect_err(|error| self.catalog.report_damage(error))
    }
}

/// What a table takes of the state file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct TableSize {
    pub name: &'static str,
    pub rows: u64,
    /// Rows, page headers, and free space in the pages.
    pub bytes: u64,
}

fn open_table(
    db: &Database,
    r: &ReadTransaction,
    meta: &TableMeta,
    layout: Layout,
) -> Result<Option<FileTable>, StorageError> {
    let Some(entries) = is_stored(meta).then(|| r.open_table(definition(meta))).transpose()? else {
        return Ok(None);
    };
    let rows = match (entries.len()?, layout) {
        (0, _) => return Ok(None),
        (rows, Layout::Plain) => rows,
        (_, Layout::Blocks) => {
            let key = row_count_key(meta);
            codec::decode_record(&read_metadata(r, &key)?)
                .map_err(|e| e.with_row("_facts", key.as_bytes()))?
        }
    };
    Ok(Some(FileTable { entries, layout, rows, file: db.file.clone() }))
}

fn format_error(found: &str, expected: &str) -> StorageError {
    StorageError::Format {
        file: STATE_FILE.to_owned(),
        found: found.to_owned(),
        expected: expected.to_owned(),
    }
}
