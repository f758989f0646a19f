//! Archives the log as it grows.

use super::{LogFileName, file_format, legacy_names_from, name::Span};
use crate::{BackupError, BackupLocation, HistoryPoint, history::Agreement};
use raft::{HistoryHash, LoggedEntry};
use registry::Command;

/// How many heartbeats share a file while nothing else happens: those of about ten minutes.
const IDLE_ENTRIES: usize = 500;

/// The archived log, for the leader that writes it.
#[derive(Clone)]
pub struct LogArchiver {
    pub(super) location: BackupLocation,
    pub(super) node: u64,
    pub(super) writer: String,
    pub(super) next: u64,
    /// The history's hash before `next`.
    pub(super) hash: HistoryHash,
    /// Whether the last entry that this value archived is a heartbeat.
    pub(super) ends_idle: bool,
    /// The file that has the entry before `next`, if there is one.
    pub(super) last_file: Option<LogFileName>,
    /// Whether legacy entries before `next` could not be compared, because the node didn't have them yet.
    pub(super) is_ahead: bool,
}

impl LogArchiver {
    /// Continues where the legacy log ends, whoever wrote it, with files named after `node`; `None` if there is no such
    /// log. `applied` is the node's last entry, near which the search begins.
    ///
    /// # Errors
    /// The location can't be read, or the last file is damaged.
    pub async fn resume(
        location: &BackupLocation,
        node: u64,
        applied: u64,
    ) -> Result<Option<LogArchiver>, BackupError> {
        let names = legacy_names_from(location, applied).await?;
        let Some(last) = names.last() else { return Ok(None) };
        let mut next = last.first;
        for name in &names[names.partition_point(|name| name.first < last.first)..] {
            next = next.max(name.first + file_format::read(location, *name).await?.len() as u64);
        }
        Ok(Some(LogArchiver { last_file: Some(*last), ..LogArchiver::begin(location, node, next) }))
    }

    /// Starts a new legacy log with the entry `first`.
    pub fn begin(location: &BackupLocation, node: u64, first: u64) -> LogArchiver {
        LogArchiver {
            location: location.clone(),
            node,
            writer: format!("node {node}"),
            next: first,
            hash: HistoryHash::NONE,
            ends_idle: false,
            last_file: None,
            is_ahead: false,
        }
    }

    /// The entry before the next one.
    pub fn position(&self) -> HistoryPoint {
        HistoryPoint { index: self.next.saturating_sub(1), hash: self.hash }
    }

    /// The next entry to archive.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// Whether the file that the next one would follow is gone, as when another disk was mounted in the meantime.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn has_lost_last_file(&self) -> Result<bool, BackupError> {
        let Some(name) = self.last_file else { return Ok(false) };
        Ok(!self.location.exists(&name.file()).await?)
    }

    /// Whether these next entries can wait for more, because losing them would lose no data. The first heartbeat after
    /// a change doesn't wait: it shows that the archive is complete up to a later time.
    pub fn can_wait(&self, entries: &[LoggedEntry]) -> bool {
        self.ends_idle && entries.len() < IDLE_ENTRIES && entries.iter().all(is_heartbeat)
    }

    /// Archives entries in a new file. They must follow directly on the previous ones. After a failure, go on from
    /// [`LogArchiver::next`].
    ///
    /// # Errors
    /// The location can't be written.
    ///
    /// # Panics
    /// If an entry is missing, because later entries could not be restored.
    pub async fn append(&mut self, mut entries: &[LoggedEntry]) -> Result<(), BackupError> {
        assert!(
            entries.iter().zip(self.next..).all(|(entry, next)| entry.0 == next),
            "the archived log has no gaps"
        );

        while let Some(last) = entries.last() {
            let is_legacy = |(_, entry): &&LoggedEntry| {
                self.hash.is_none() && !entry.as_ref().is_some_and(HistoryHash::begins_with)
            };
            let legacy = entries.iter().take_while(is_legacy).count();
            let count = match legacy {
                0 => self.write(entries).await?,
                _ => self.write_legacy(entries, legacy).await?,
            };

            self.next += count as u64;
            self.is_ahead = count > entries.len();
            self.ends_idle = count == entries.len() && is_heartbeat(last);
            entries = entries.get(count..).unwrap_or_default();
        }

        Ok(())
    }

    /// Returns how many entries the file has.
    async fn write(&mut self, entries: &[LoggedEntry]) -> Result<usize, BackupError> {
        let start = self.position();
        let end = start.after(entries);
        let name = LogFileName { first: self.next, span: Some(Span { start, end }), node: self.node };
        if !self.location.create(&name.file(), file_format::encode(name, &self.writer, entries)).await? {
            // A file of this name has the same entries, unless it is damaged.
            file_format::read(&self.location, name).await?;
        }
        self.hash = end.hash;
        self.last_file = Some(name);
        Ok(entries.len())
    }

    /// Writes the first `count` entries. Returns how many the file has.
    async fn write_legacy(&mut self, entries: &[LoggedEntry], count: usize) -> Result<usize, BackupError> {
        let name = LogFileName { first: self.next, span: None, node: self.node };
        let content = file_format::encode(name, &self.writer, &entries[..count]);
        if self.location.create(&name.file(), content).await? {
            self.last_file = Some(name);
            return Ok(count);
        }

        // An upload that seemed to fail has arrived after all, perhaps with fewer entries. Or a copy was faster.
        let existing = file_format::read(&self.location, name).await?;
        if existing.is_empty() {
            return Err(BackupError::damaged(
                &format!("{}/{}", self.location, name.file()),
                "it has no entries",
            ));
        }
        if Agreement::of(&existing, entries) == Agreement::Different {
            return Err(BackupError::legacy_fork(&self.location));
        }
        self.last_file = Some(name);
        Ok(existing.len())
    }
}

/// An entry without a command is no heartbeat: it is a new leader or member, which may lack the entries before it.
pub(super) fn is_heartbeat(logged: &LoggedEntry) -> bool {
    let (_, entry) = logged;
    entry
        .as_ref()
        .is_some_and(|entry| matches!(entry.request.command, Command::Heartbeat | Command::Checkpoint))
}
