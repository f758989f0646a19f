//! Writes a state to a location, part by part. Only a few parts are in memory, and the registry doesn't have to wait.

use crate::{
    BackupError, BackupLocation, BackupManifest, BackupOwner, checksum,
    compression::{self, PART_BYTES},
    keys,
    manifest::PartInfo,
};
use std::{
    collections::BTreeMap,
    io, thread,
    time::{Duration, Instant},
};
use storage::{Snapshot, SnapshotError, StorageError, View};
use tokio::sync::mpsc;

/// How many parts can wait between the reading thread and the upload.
const PARTS_AHEAD: usize = 2;
/// After each part, the reader pauses for as long as the part took, but at most this long. Writes of the registry need
/// the same disk and processor.
const PAUSE_MAX: Duration = Duration::from_millis(100);

/// The data to back up.
pub struct BackupSource {
    pub snapshot: Snapshot,
    pub owner: BackupOwner,
    pub keys: BTreeMap<u32, String>,
}

impl BackupSource {
    /// `views`: the state before and after the snapshot was taken. The backup lists the keys that either of them needs.
    pub fn new(
        snapshot: Snapshot,
        owner: BackupOwner,
        views: [&View; 2],
    ) -> Result<BackupSource, BackupError> {
        let mut needed = BTreeMap::new();
        for view in views {
            needed.extend(keys::available::needed_by(view)?);
        }
        Ok(BackupSource { snapshot, owner, keys: needed })
    }
}

/// Writes a backup to the cluster's folder. It becomes visible only when it is complete.
///
/// # Errors
/// The location can't be written, another snapshot is being written, or the state file has an error. If the rows
/// don't match the digest, or a part was deleted meanwhile, the backup gets no manifest.
pub async fn create(location: &BackupLocation, source: BackupSource) -> Result<BackupManifest, BackupError> {
    let BackupSource { snapshot, owner, keys } = source;
    let mut manifest = BackupManifest::new(snapshot.header(), owner, keys)?;
    if let Some(existing) = BackupManifest::read(location, &manifest.folder()).await? {
        if existing.digest == manifest.digest && existing.time == manifest.time {
            return Ok(existing);
        }
        if manifest.point().is_legacy() {
            return Err(BackupError::legacy_fork(location));
        }
        return Err(BackupError::Refused(format!(
            "{location}/{} has another state than this node after the same entries; run `cluster status --digest`",
            existing.folder()
        )));
    }

    let (parts, mut queue) = mpsc::channel(PARTS_AHEAD);
    let permit = snapshot.reserve()?;
    let reading = tokio::task::spawn_blocking(move || {
        let mut sink = PartWriter { parts, part: Vec::with_capacity(PART_BYTES), began: Instant::now() };
        snapshot.write_with_permit(permit, &mut sink)?;
        sink.send().map_err(SnapshotError::Stream)
    });
    while let Some((info, part)) = queue.recv().await {
        manifest.parts.push(info);
        location.put(&manifest.part_file(manifest.parts.len()), part).await?;
    }
    reading.await?.map_err(explain)?;

    require_parts(location, &manifest).await?;
    manifest.write(location).await?;
    // Until the manifest was there, another node could prune the parts.
    require_parts(location, &manifest).await?;
    Ok(manifest)
}

/// Fails if a part is missing, and then leaves no manifest.
async fn require_parts(location: &BackupLocation, manifest: &BackupManifest) -> Result<(), BackupError> {
    for number in 1..=manifest.parts.len() {
        let part = manifest.part_file(number);
        if !location.exists(&part).await? {
            location.remove(&[manifest.file()]).await?;
            return Err(BackupError::Refused(format!(
                "{location}/{part} was deleted while the backup was being written; try again"
            )));
        }
    }
    Ok(())
}

fn explain(error: SnapshotError) -> BackupError {
    let damaged = |reason: String| BackupError::damaged("this node's state", reason);
    match error {
        SnapshotError::Storage(error @ StorageError::Corrupt { .. }) => damaged(format!(
            "{error}; run `cluster replace-node` for it, or `backup restore` if it has no peers"
        )),
        SnapshotError::Storage(error @ StorageError::DigestMismatch { .. }) => {
            damaged(format!("{error}; the scrub now finds out why, so try again when it has ended"))
        }
        other => other.into(),
    }
}

/// Cuts a stream into parts.
struct PartWriter {
    parts: mpsc::Sender<(PartInfo, Vec<u8>)>,
    part: Vec<u8>,
    began: Instant,
}

impl PartWriter {
    fn send(&mut self) -> io::Result<()> {
        let part = std::mem::replace(&mut self.part, Vec::with_capacity(PART_BYTES));
        let unpacked_bytes = Some(part.len() as u64);
        let stored = compression::compress(&part)?;
        let info =
            PartInfo { octets: stored.len() as u64, sha256: checksum::sha256_hex(&stored), unpacked_bytes };

        thread::sleep(self.began.elapsed().min(PAUSE_MAX));
        let sent = self.parts.blocking_send((info, stored));
        self.began = Instant::now();
        sent.map_err(|_| io::Error::other("the backup was given up"))
    }
}

impl io::Write for PartWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let taken = bytes.len().min(PART_BYTES - self.part.len());
        self.part.extend_from_slice(&bytes[..taken]);
        if self.part.len() == PART_BYTES {
            self.send()?;
        }
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
