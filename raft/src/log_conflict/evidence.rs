//! The file that records a conflict. It lies beside the log and the state, so snapshots and repairs leave it alone.

use crate::type_config::{Leader, LogId};
use serde::{Deserialize, Serialize};
use std::io;
use storage::{Disk, codec};

const FILE: &str = "log-conflict";
const NEW_FILE: &str = "log-conflict.new";
/// More than any record takes.
const BYTES_MAX: u64 = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Evidence {
    /// The leader that was refused.
    pub(crate) leader: Leader,
    /// The last entry that was committed here.
    pub(crate) committed: LogId,
}

impl Evidence {
    /// A damaged file doesn't stop the node, because its log reveals the conflict again.
    pub(crate) fn load(disk: &dyn Disk) -> Option<Evidence> {
        Evidence::read(disk).unwrap_or_else(|error| {
            tracing::warn!(file = FILE, %error, "this file can't be read and is ignored; delete it");
            None
        })
    }

    fn read(disk: &dyn Disk) -> io::Result<Option<Evidence>> {
        if !disk.exists(FILE)? {
            return Ok(None);
        }
        let file = disk.open(FILE)?;
        let mut bytes = vec![0; file.size()?.min(BYTES_MAX) as usize];
        file.read(0, &mut bytes)?;

        let (evidence, checksum): (Evidence, u32) = codec::decode_record(&bytes).map_err(io::Error::other)?;
        if checksum != evidence.checksum() {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "its checksum is wrong"));
        }
        Ok(Some(evidence))
    }

    pub(crate) fn save(&self, disk: &dyn Disk) -> io::Result<()> {
        let file = disk.open(NEW_FILE)?;
        file.set_size(0)?;
        file.write(0, &codec::encode_record(&(self, self.checksum())))?;
        file.sync()?;
        drop(file);
        disk.rename(NEW_FILE, FILE)?;
        disk.sync_dir()
    }

    pub(crate) fn remove(disk: &dyn Disk) -> io::Result<()> {
        disk.remove(FILE)?;
        disk.sync_dir()
    }

    fn checksum(&self) -> u32 {
        let mut crc = flate2::Crc::new();
        crc.update(&codec::encode_record(self));
        crc.sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storage::SimDisk;

    #[test]
    fn evidence_survives_a_crash_and_is_ignored_if_damaged() {
        let committed = LogId::new(Leader { term: 2, node_id: 1 }, 150);
        let evidence = Evidence { leader: Leader { term: 3, node_id: 2 }, committed };
        let disk = SimDisk::new();
        evidence.save(&disk).unwrap();
        disk.crash();
        assert_eq!(Evidence::load(&disk), Some(evidence));

        // The committed entry's term. A wrong one would make the node refuse its true leader.
        disk.open(FILE).unwrap().write(3, &[9]).unwrap();
        assert_eq!(Evidence::load(&disk), None);
    }
}
