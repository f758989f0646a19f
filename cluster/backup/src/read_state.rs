//! Reads a state from a backup. Every part is checked before it is used.

use crate::{BackupError, BackupLocation, BackupManifest, checksum, compression};
use bytes::{Buf, Bytes};
use std::{io, sync::Arc};
use storage::{SnapshotError, Store};
use tokio::sync::mpsc;

/// How many parts are read ahead.
const PARTS_AHEAD: usize = 2;

/// Reads a part, and checks that it is unchanged.
async fn read_part(
    location: &BackupLocation,
    manifest: &BackupManifest,
    number: usize,
) -> Result<Bytes, BackupError> {
    let file = manifest.part_file(number);
    let named = format!("{location}/{file}");
    let known = &manifest.parts[number - 1];
    let bytes = location.get(&file).await?;
    if bytes.len() as u64 != known.octets {
        let reason = format!("it has {} bytes instead of {}", bytes.len(), known.octets);
        return Err(BackupError::damaged(&named, reason));
    }
    if checksum::sha256_hex(&bytes) != known.sha256 {
        return Err(BackupError::damaged(&named, "its content was changed"));
    }
    Ok(bytes)
}

/// Reads all parts of a backup. Returns one error for each that is missing, cut or changed.
pub(crate) async fn damaged_parts(
    location: &BackupLocation,
    manifest: &BackupManifest,
) -> Result<Vec<BackupError>, BackupError> {
    let mut damage = Vec::new();
    for number in 1..=manifest.parts.len() {
        match read_part(location, manifest, number).await {
            Ok(_) => {}
            Err(found @ BackupError::Damaged { .. }) => damage.push(found),
            Err(other) => return Err(other),
        }
    }
    Ok(damage)
}

/// Loads a backup's state into `store`, which must be new. The log can then be replayed on it.
///
/// # Errors
/// `Damaged` if the backup is at fault, so that another one may work.
pub(crate) async fn into_store(
    location: &BackupLocation,
    manifest: &BackupManifest,
    store: &Arc<Store>,
) -> Result<(), BackupError> {
    let header = manifest.header(location)?;
    let (parts, queue) = mpsc::channel(PARTS_AHEAD);
    let into = store.clone();
    let building = tokio::task::spawn_blocking(move || {
        into.import(&mut PartReader { queue, current: Bytes::new() }, &header)
    });

    let read = async {
        for number in 1..=manifest.parts.len() {
            let stored = read_part(location, manifest, number).await?;
            if parts.send((stored, manifest.parts[number - 1].unpacked_bytes)).await.is_err() {
                // the import has stopped, and returns the reason
                break;
            }
        }
        Ok::<(), BackupError>(())
    };
    let read = read.await;
    drop(parts);
    let built = building.await?;

    // A failed read also cuts the import short, so its error is the cause and comes first.
    read?;
    built.map_err(|error| match &error {
        SnapshotError::Storage(_) | SnapshotError::Busy { .. } | SnapshotError::DiskFull(_) => error.into(),
        SnapshotError::Refused(_) | SnapshotError::Stream(_) => {
            BackupError::damaged(&format!("{location}/{}", manifest.folder()), error)
        }
    })?;
    Ok(raft::rebuild_outcomes(store)?)
}

/// The parts as one stream.
struct PartReader {
    /// Each part as it is stored, with its unpacked size if it is compressed.
    queue: mpsc::Receiver<(Bytes, Option<u64>)>,
    current: Bytes,
}

impl io::Read for PartReader {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.current.is_empty() {
            self.current = match self.queue.blocking_recv() {
                None => return Ok(0),
                Some((stored, None)) => stored,
                Some((stored, Some(size))) => compression::decompress(&stored, size)?,
            };
        }
        let taken = out.len().min(self.current.len());
        self.current.copy_to_slice(&mut out[..taken]);
        Ok(taken)
    }
}
