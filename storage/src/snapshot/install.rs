//! Installs a snapshot: builds a new state file beside the old one, verifies and syncs it, and renames it over the old
//! one. A crash leaves either the old or the new state. Existing views keep reading the old file.

use super::format::{Frame, StreamHeader, StreamReader, StreamTrailer, refused, rows};
use crate::{
    SnapshotError, StateHeader, StorageError, Store, TableKind,
    disk::{Disk, DiskSpace, is_full},
    flush::FlushState,
    read_trait::{Direction, MergedRows, RawRead},
    read_view::Layers,
    state_digest,
    state_file::{self, Database, FileLimits, Layout, NEW_FILE, STATE_FILE, StateFile, TableWriter},
    table_definition::{TableCatalog, TableMeta},
};
use redb::{Durability, WriteTransaction};
use std::{
    fmt, io,
    ops::Bound,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

/// Rows per transaction while building. Only the last transaction is durable.
const ROWS_PER_COMMIT: u64 = 200_000;

/// A received and verified snapshot, in a file beside the state file. [`Store::install`] puts it in place. Dropping it
/// deletes the file.
pub struct StagedSnapshot {
    /// `None` after it was installed.
    db: Option<Database>,
    space: DiskSpace,
    header: StateHeader,
    layout: Layout,
    disk: Arc<dyn Disk>,
    _guard: StagingGuard,
}

impl StagedSnapshot {
    pub fn header(&self) -> &StateHeader {
        &self.header
    }
}

impl fmt::Debug for StagedSnapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Staged(index {})", self.header.index)
    }
}

impl Drop for StagedSnapshot {
    fn drop(&mut self) {
        if self.db.take().is_some() {
            // if this fails, the next start or stage removes the file
            drop(discard_new_file(&*self.disk));
        }
    }
}

/// The new file with all its rows.
struct BuiltFile {
    db: Database,
    space: DiskSpace,
    layout: Layout,
    /// For its header.
    digest: u128,
}

/// The right to write the file beside the state file. Only one can exist.
pub(crate) struct StagingGuard(Arc<AtomicBool>);

impl StagingGuard {
    pub(crate) fn take(store: &Store) -> Option<StagingGuard> {
        let was_taken = store.staging.swap(true, Ordering::AcqRel);
        if was_taken { None } else { Some(StagingGuard(store.staging.clone())) }
    }
}

impl Drop for StagingGuard {
    fn drop(&mut self) {
        self.0.store(false, Ordering::Release);
    }
}

impl Store {
    /// Replaces the state with a snapshot from [`crate::Snapshot::write`]: calls [`Store::stage`], then
    /// [`Store::install`]. The caller must pause apply.
    ///
    /// # Errors
    /// As those two.
    pub fn import(&self, from: &mut dyn io::Read, expected: &StateHeader) -> Result<(), SnapshotError> {
        self.ensure_paused()?;
        self.ensure_newer(expected)?;
        let staged = self.stage(from, expected)?;
        self.install(staged)
    }

    /// Builds the snapshot's file beside the state file and verifies it. Apply, flushes and readers continue meanwhile.
    ///
    /// # Errors
    /// In these cases nothing has changed: `Refused` if another snapshot is being staged, or if this one is damaged,
    /// has other tables, or doesn't have the header `expected`; `DiskFull`; `Stream` if reading fails.
    /// After a `StorageError` the node must stop.
    pub fn stage(
        &self,
        from: &mut dyn io::Read,
        expected: &StateHeader,
    ) -> Result<StagedSnapshot, SnapshotError> {
        let guard = StagingGuard::take(self).ok_or_else(|| refused("another snapshot is being received"))?;

        let built = catch_unwind(AssertUnwindSafe(|| self.build(from, expected)))
            .unwrap_or_else(|panic| Err(StorageError::panicked(&*panic).into()));
        match built {
            Ok(BuiltFile { db, space, layout, digest }) => {
                let header = StateHeader { digest, ..expected.clone() };
                let disk = self.disk.clone();
                Ok(StagedSnapshot { db: Some(db), space, header, layout, disk, _guard: guard })
            }
            Err(e) => {
                discard_new_file(&*self.disk)?;
                match e {
                    SnapshotError::Storage(StorageError::Io(e)) if is_full(&e) => {
                        tracing::error!("the disk has no space for a snapshot beside the state file");
                        Err(SnapshotError::DiskFull(e))
                    }
                    // The file that is damaged is the new one, not the state.
                    SnapshotError::Storage(StorageError::Damaged { reason }) => {
                        Err(StorageError::io(&format!("build {NEW_FILE}"), &io::Error::other(reason)).into())
                    }
                    other => Err(other),
                }
            }
        }
    }

    /// Replaces the state with a staged snapshot. The caller must pause apply. A running flush is cancelled. Local
    /// tables are kept. Volatile tables are empty afterwards, and their owners rebuild them.
    ///
    /// # Errors
    /// `Refused` if the snapshot is not newer than the state, which then stays unchanged. After a `StorageError` the
    /// node must stop.
    pub fn install(&self, mut staged: StagedSnapshot) -> Result<(), SnapshotError> {
        let mut flush = self.stop_flush();
        self.ensure_paused()?;
        self.ensure_newer(&staged.header)?;
        let Some(db) = staged.db.take() else {
            return Err(StorageError::Misuse("a snapshot is installed twice".to_owned()).into());
        };
        // the data is already on the disk; from now on, writes to this file wait for space
        staged.space.enable_waiting();
        let finished = db.file.guard(|| self.finish(&db, &staged));
        if let Err(error) = finished {
            drop(db);
            discard_new_file(&*self.disk)?;
            return Err(error.into());
        }
        self.replace_state_file(db, &mut flush).map_err(SnapshotError::Storage)
    }

    fn ensure_paused(&self) -> Result<(), StorageError> {
        match self.batch_is_open() {
            true => Err(StorageError::Misuse("a snapshot is installed while a batch is open".to_owned())),
            false => Ok(()),
        }
    }

    fn ensure_newer(&self, header: &StateHeader) -> Result<(), SnapshotError> {
        let now = self.view();
        let applied = &now.layers.header;
        if header.index <= applied.index && !applied.is_new() {
            return Err(refused(&format!(
                "its index is {}, but {} is already applied",
                header.index, applied.index
            )));
        }
        Ok(())
    }

    /// Cancels a running flush, waits until it ends, and prevents new ones.
    fn stop_flush(&self) -> parking_lot::MutexGuard<'_, FlushState> {
        self.cancel_flush.store(true, Ordering::Release);
        let state = self.flush_state.lock();
        self.cancel_flush.store(false, Ordering::Release);
        state
    }

    /// Fails on a full disk instead of waiting, because the snapshot itself may have filled it.
    fn build(&self, from: &mut dyn io::Read, expected: &StateHeader) -> Result<BuiltFile, SnapshotError> {
        discard_new_file(&*self.disk)?;
        let (mut source, opening) = StreamReader::open(from)?;
        check_opening(&opening, expected, &self.catalog)?;
        let space = self.space().fail_fast();
        let limits = FileLimits { space: space.clone(), ..self.file_limits() };
        let db = Database::create(&*self.disk, &limits)?;
        let mut builder = StateFileBuilder::new(&db, &self.catalog, opening.layout);
        let trailer = loop {
            match source.next()? {
                Frame::Block(block) => builder.add_block(&block)?,
                Frame::StreamTrailer(closing) => break closing,
            }
        };
        // A header that states a digest is always held to it.
        let has_no_digest = opening.is_derived && expected.digest == 0;
        let digest = if has_no_digest { builder.digest } else { expected.digest };
        builder.verify(&trailer, digest)?;

        let w = begin(&db, Durability::Immediate)?;
        if trailer.digest_offset != 0 {
            state_file::put_digest_offset(&w, trailer.digest_offset)?;
        }
        w.commit().map_err(StorageError::from)?;
        Ok(BuiltFile { db, space, layout: opening.layout, digest })
    }

    /// Adds what makes it a state file, and makes it durable.
    fn finish(&self, db: &Database, staged: &StagedSnapshot) -> Result<(), StorageError> {
        let w = begin(db, Durability::Immediate)?;
        self.copy_local(&w, staged.layout)?;
        state_file::initialize(&w, &self.catalog, &staged.header, staged.layout)?;
        w.commit()?;
        // One wrong bit in redb's header selects the previous commit, so that must be a state too.
        Ok(begin(db, Durability::Immediate)?.commit()?)
    }

    fn copy_local(&self, w: &WriteTransaction, layout: Layout) -> Result<(), StorageError> {
        let view = self.view();
        for &meta in self.catalog.metas().iter().filter(|m| m.kind == TableKind::Local) {
            let mut table = TableWriter::open(w, &meta, layout)?;
            let mut count = 0;
            let all = (Bound::Unbounded, Bound::Unbounded);
            let mut rows = MergedRows::new(&view.source(), meta, all, Direction::Ascending)?;
            while let Some((key, value)) = rows.next_row()? {
                table.append(key, value)?;
                count += 1;
            }
            table.finish()?;
            state_file::put_row_count(w, &meta, count)?;
        }
        Ok(())
    }

    fn replace_state_file(&self, db: Database, flush: &mut FlushState) -> Result<(), StorageError> {
        let state_file = Arc::new(StateFile::open(Arc::new(db), self.catalog.clone())?);
        let digest_offset = state_file::read_digest_offset(&state_file.db)?;
        let renamed = self.disk.rename(NEW_FILE, STATE_FILE).and_then(|()| self.disk.sync_dir());
        renamed.map_err(|e| StorageError::io("put the new state file in place", &e))?;
        self.catalog.digest.accept(digest_offset);
        (flush.committed, flush.converted, flush.loading) = (None, None, None);
        flush.last_burst = None;
        let fingerprints = self.fingerprints_of_empty(&state_file)?;
        self.publish_with(|l| {
            let header = state_file.header.clone();
            let active = Arc::new(l.active.cleared());
            Some(Layers { header, active, flushing: None, state_file, fingerprints })
        });
        Ok(())
    }
}

pub(crate) fn discard_new_file(disk: &dyn Disk) -> Result<(), StorageError> {
    let gone = match disk.exists(NEW_FILE) {
        Ok(true) => disk.remove(NEW_FILE),
        Ok(false) => Ok(()),
        Err(e) => Err(e),
    };
    gone.map_err(|e| StorageError::io("remove an unfinished state file", &e))
}

fn check_opening(
    opening: &StreamHeader,
    expected: &StateHeader,
    catalog: &TableCatalog,
) -> Result<(), SnapshotError> {
    if opening.header != *expected {
        return Err(refused(&format!(
            "it was announced with index {} and digest {:032x}, but it has index {} and digest {:032x}",
            expected.index, expected.digest, opening.header.index, opening.header.digest
        )));
    }
    let is_known = |(id, name): &&(u8, String)| {
        catalog.by_id(*id).is_some_and(|(_, m)| m.kind == TableKind::Replicated && m.name == name)
    };
    if let Some((id, name)) = opening.tables.iter().find(|table| !is_known(table)) {
        return Err(refused(&format!(
            "it has rows of table {name} (id {id}), which this version does not know"
        )));
    }
    Ok(())
}

fn begin(db: &Database, durability: Durability) -> Result<WriteTransaction, StorageError> {
    let mut w = db.begin_write()?;
    w.set_quick_repair(matches!(durability, Durability::Immediate));
    w.set_durability(durability)?;
    Ok(w)
}

/// Fills the new file in order of tables and keys, and hashes the rows on the way.
struct StateFileBuilder<'a> {
    db: &'a Database,
    catalog: &'a TableCatalog,
    /// Table and key of the previous row.
    previous: Option<(u8, Vec<u8>)>,
    layout: Layout,
    open: Option<WriteTransaction>,
    rows: u64,
    /// The rows of the previous row's table.
    table_rows: u64,
    digest: u128,
}

impl<'a> StateFileBuilder<'a> {
    fn new(db: &'a Database, catalog: &'a TableCatalog, layout: Layout) -> StateFileBuilder<'a> {
        StateFileBuilder {
            db,
            catalog,
            previous: None,
            layout,
            open: None,
            rows: 0,
            table_rows: 0,
            digest: 0,
        }
    }

    fn add_block(&mut self, block: &[u8]) -> Result<(), SnapshotError> {
        let (id, block_rows) = rows(block)?;
        let known = self.catalog.by_id(id).filter(|(_, m)| m.kind == TableKind::Replicated);
        let (_, meta) = known.ok_or_else(|| refused(&format!("it has rows of an unlisted table {id}")))?;
        let w = match self.open.take() {
            Some(w) => w,
            None => begin(self.db, Durability::None)?,
        };
        let rows_before = self.rows;
        self.fill(&w, meta, block_rows)?;
        if self.rows / ROWS_PER_COMMIT == rows_before / ROWS_PER_COMMIT {
            self.open = Some(w);
        } else {
            w.commit().map_err(StorageError::from)?;
        }
        Ok(())
    }

    fn fill(
        &mut self,
        w: &WriteTransaction,
        meta: TableMeta,
        block_rows: super::format::BlockRows<'_>,
    ) -> Result<(), SnapshotError> {
        let mut table = TableWriter::open(w, &meta, self.layout)?;
        if self.previous.as_ref().is_some_and(|(id, _)| *id != meta.id) {
            self.table_rows = 0;
        }

        for row in block_rows {
            let (key, value) = row?;
            if self.previous.as_ref().is_some_and(|(id, k)| (*id, k.as_slice()) >= (meta.id, key)) {
                return Err(refused(&format!("the rows of table {} are not in key order", meta.name)));
            }

            table.append(key, value)?;
            self.rows += 1;
            self.table_rows += 1;
            self.digest = self.digest.wrapping_add(state_digest::hash_row(meta.id, key, value));
            match &mut self.previous {
                Some((id, k)) => {
                    *id = meta.id;
                    k.clear();
                    k.extend_from_slice(key);
                }
                none => *none = Some((meta.id, key.to_vec())),
            }
        }

        table.finish()?;
        Ok(state_file::put_row_count(w, &meta, self.table_rows)?)
    }

    fn verify(mut self, trailer: &StreamTrailer, want: u128) -> Result<(), SnapshotError> {
        if self.rows != trailer.rows {
            return Err(refused(&format!("it has {} rows instead of {}", self.rows, trailer.rows)));
        }
        if self.digest.wrapping_add(trailer.digest_offset) != want {
            let have = self.digest;
            return Err(refused(&format!("its rows hash to {have:032x}, its header says {want:032x}")));
        }
        match self.open.take() {
            Some(w) => Ok(w.commit().map_err(StorageError::from)?),
            None => Ok(()),
        }
    }
}
