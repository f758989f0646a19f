//! Archives the log as it grows.

use super::{LogFileName, file_format, names_from};
use crate::{BackupError, BackupLocation};
use raft::LoggedEntry;
use registry::Command;

/// How many heartbeats share a file while nothing else happens: those of about ten minutes.
const IDLE_ENTRIES: usize = 500;

/// The archived log, for the leader that writes it.
pub struct LogArchiver {
    location: BackupLocation,
    node: u64,
    next: u64,
    /// Whether the last entry that this value archived is a heartbeat.
    ends_idle: bool,
    /// The file that has the entry before `next`, if there is one.
    last_file: Option<LogFileName>,
}

impl LogArchiver {
    /// Continues where a cluster's archived log ends, with files named after `node`; `None` if there is no archived
    /// log. `applied` is the node's last entry, near which the search begins.
    ///
    /// # Errors
    /// The location can't be read, or the last file is damaged.
    pub async fn resume(
        location: &BackupLocation,
        node: u64,
        applied: u64,
    ) -> Result<Option<LogArchiver>, BackupError> {
        let names = names_from(location, applied).await?;
        let Some(last) = names.last() else { return Ok(None) };
        let mut next = last.first;
        for name in &names[names.partition_point(|name| name.first < last.first)..] {
            next = next.max(name.first + file_format::read(location, *name).await?.len() as u64);
        }
        Ok(Some(LogArchiver { last_file: Some(*last), ..LogArchiver::begin(location, node, next) }))
    }

    /// Starts a new archive with the entry `first`.
    pub fn begin(location: &BackupLocation, node: u64, first: u64) -> LogArchiver {
        LogArchiver { location: location.clone(), node, next: first, ends_idle: false, last_file: None }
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
            let name = LogFileName { first: self.next, node: self.node };
            let count = if self.location.create(&name.file(), file_format::encode(entries)).await? {
                entries.len()
            } else {
                // An upload that seemed to fail has arrived after all, perhaps with fewer entries.
                file_format::read(&self.location, name).await?.len()
            };
            if count == 0 {
                return Err(BackupError::damaged(
                    &format!("{}/{}", self.location, name.file()),
                    "it has no entries",
                ));
            }

            self.next += count as u64;
            self.last_file = Some(name);
            self.ends_idle = count == entries.len() && is_heartbeat(last);
            entries = entries.get(count..).unwrap_or_default();
        }

        Ok(())
    }
}

/// An entry without a command is no heartbeat: it is a new leader or member, which may lack the entries before it.
fn is_heartbeat(logged: &LoggedEntry) -> bool {
    let (_, entry) = logged;
    entry
        .as_ref()
        .is_some_and(|entry| matches!(entry.request.command, Command::Heartbeat | Command::Checkpoint))
}
