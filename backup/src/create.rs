//! Writes a state to a place, part by part. Only a few parts are in memory, and the registry doesn't have to wait.

use crate::{BackupError, Manifest, Owner, Place, digest, manifest::Part};
use registry::keys;
use std::{
    collections::BTreeMap,
    io, thread,
    time::{Duration, Instant},
};
use storage::{Snapshot, View};
use tokio::sync::mpsc;

/// Size of a part in octets.
const PART: usize = 8 << 20;
/// How many parts can wait between the reading thread and the upload.
const PARTS_AHEAD: usize = 2;
/// After each part, the reader pauses for as long as the part took, but at most this long. Writes of the registry need
/// the same disk and processor.
const REST_MAX: Duration = Duration::from_millis(100);

/// The data to back up.
pub struct Subject {
    pub snapshot: Snapshot,
    pub owner: Owner,
    pub keys: BTreeMap<u32, String>,
}

impl Subject {
    /// `views`: the state before and after the snapshot was taken. The backup lists the keys that either of them needs.
    ///
    /// # Errors
    /// A storage fault.
    pub fn new(snapshot: Snapshot, owner: Owner, views: [&View; 2]) -> Result<Subject, BackupError> {
        let mut needed = BTreeMap::new();
        for view in views {
            let epochs = keys::all(view)?.into_iter().filter(|(_, epoch)| epoch.is_needed());
            needed.extend(epochs.map(|(number, epoch)| (number, epoch.fingerprint.to_string())));
        }
        Ok(Subject { snapshot, owner, keys: needed })
    }
}

/// Writes a backup to the cluster's folder. It becomes visible only when it is complete.
///
/// # Errors
/// The place can't be written, another snapshot is being written, or the state file has a fault.
pub async fn create(place: &Place, subject: Subject) -> Result<Manifest, BackupError> {
    let Subject { snapshot, owner, keys } = subject;
    let mut manifest = Manifest::new(snapshot.header(), owner, keys);
    if let Some(existing) = manifest.existing(place).await? {
        return Ok(existing);
    }
    let (parts, mut queue) = mpsc::channel(PARTS_AHEAD);
    let turn = snapshot.turn()?;
    let reading = tokio::task::spawn_blocking(move || {
        let mut sink = Parts { parts, part: Vec::with_capacity(PART), began: Instant::now() };
        snapshot.write_in(turn, &mut sink)?;
        sink.send().map_err(storage::TransferError::Stream)
    });
    while let Some(part) = queue.recv().await {
        manifest.parts.push(Part { octets: part.len() as u64, sha256: digest::of(&part) });
        place.put(&manifest.part(manifest.parts.len()), part).await?;
    }
    reading.await??;
    manifest.write(place).await?;
    Ok(manifest)
}

/// Cuts a stream into parts.
struct Parts {
    parts: mpsc::Sender<Vec<u8>>,
    part: Vec<u8>,
    began: Instant,
}

impl Parts {
    fn send(&mut self) -> io::Result<()> {
        let part = std::mem::replace(&mut self.part, Vec::with_capacity(PART));
        thread::sleep(self.began.elapsed().min(REST_MAX));
        let sent = self.parts.blocking_send(part);
        self.began = Instant::now();
        sent.map_err(|_| io::Error::other("the backup was given up"))
    }
}

impl io::Write for Parts {
    fn write(&mut self, octets: &[u8]) -> io::Result<usize> {
        let taken = octets.len().min(PART - self.part.len());
        self.part.extend_from_slice(&octets[..taken]);
        if self.part.len() == PART {
            self.send()?;
        }
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
