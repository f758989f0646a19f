//! The Clearinghouse knows only real TLDs, while `co.example` is a TLD of its own here. So the zones of a real TLD keep their
//! own lines, but share its address, its pauses and its creation times. From `Feature::LordnZones` on, they also share
//! their files and their account. A file is stored in the queue for which it was created.

use super::{LordnFile, LordnQueue, QueuedLine};
use crate::{
    DomainName, Feature, Timestamp,
    duties::{self, Channel},
    engine::tables::{LORDN_FILE, TLD},
};
use storage::{Read, StorageError};

/// The last label of a zone.
pub fn real_tld(zone: &DomainName) -> &str {
    zone.as_str().rsplit('.').next().unwrap_or_default()
}

impl LordnQueue {
    /// The queues of its kind in all zones of its real TLD, itself first.
    pub fn in_all_zones(&self, db: &impl Read) -> Result<Vec<LordnQueue>, StorageError> {
        let mut all = vec![self.clone()];
        for tld in db.row_keys(&TLD, ..) {
            let tld = tld?;
            if tld != self.tld && real_tld(&tld) == real_tld(&self.tld) {
                all.push(LordnQueue { tld, kind: self.kind });
            }
        }
        Ok(all)
    }

    /// The queues with which it shares its files, itself first.
    pub(super) fn sharing(&self, db: &impl Read) -> Result<Vec<LordnQueue>, StorageError> {
        if Feature::LordnZones.is_on(db)? { self.in_all_zones(db) } else { Ok(vec![self.clone()]) }
    }

    /// The zone with whose account its files are sent.
    pub fn account_zone(&self, db: &impl Read) -> Result<Option<DomainName>, StorageError> {
        for queue in self.sharing(db)? {
            if duties::destination(db, &queue.tld, Channel::Tmdb)?.is_some() {
                return Ok(Some(queue.tld));
            }
        }
        Ok(None)
    }

    /// The lines that its files can have, each with its queue. The oldest first.
    pub(super) fn shared_lines(&self, db: &impl Read) -> Result<Vec<(LordnQueue, QueuedLine)>, StorageError> {
        let mut all = Vec::new();
        for queue in self.sharing(db)? {
            all.extend(queue.lines(db)?.into_iter().map(|line| (queue.clone(), line)));
        }
        all.sort_by_key(|(_, queued)| queued.line.registered);
        Ok(all)
    }

    /// The newest file that can have its lines, with its queue.
    pub fn newest_shared_file(
        &self,
        db: &impl Read,
    ) -> Result<Option<(LordnQueue, LordnFile)>, StorageError> {
        Ok(newest_files(db, self.sharing(db)?)?.pop())
    }

    /// The file with this creation time in any zone of its real TLD, with its queue.
    pub fn find_file(
        &self,
        db: &impl Read,
        created: Timestamp,
    ) -> Result<Option<(LordnQueue, LordnFile)>, StorageError> {
        for queue in self.in_all_zones(db)? {
            if let Some(file) = db.get(&LORDN_FILE, &queue.file_key(created))? {
                return Ok(Some((queue, file)));
            }
        }
        Ok(None)
    }
}

/// The newest file of each queue that has one. The newest of all is the last.
pub(super) fn newest_files(
    db: &impl Read,
    queues: Vec<LordnQueue>,
) -> Result<Vec<(LordnQueue, LordnFile)>, StorageError> {
    let mut files = Vec::new();
    for queue in queues {
        if let Some(file) = queue.newest_file(db)? {
            files.push((queue, file));
        }
    }
    files.sort_by_key(|(_, file)| file.created);
    Ok(files)
}
