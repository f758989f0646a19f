//! Deletes the files that are too old, or that exceed a size limit.

use crate::{
    gap::Losses,
    index,
    partition::{Partition, if_exists},
};
use std::{
    collections::VecDeque,
    fs, io,
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

/// Refused logins get this fraction of the commands' space, in addition to it: 64 MiB.
const LOGINS_DIVISOR: u64 = 32;
/// Likewise for the overflow of all registrars together: 1 GiB.
const OVERFLOW_DIVISOR: u64 = 2;

/// How much is stored.
#[derive(Clone, Copy, Debug)]
pub struct RetentionLimits {
    /// Maximum size in bytes of one file of commands, and of all those files together.
    pub file_bytes: u64,
    pub total_bytes: u64,
    /// How much one registrar can add to them in a day. The rest goes into its overflow.
    pub daily_share_bytes: u64,
    pub age: Duration,
}

impl Default for RetentionLimits {
    fn default() -> RetentionLimits {
        RetentionLimits {
            file_bytes: 16 << 20,
            total_bytes: 2 << 30,
            // A flood that lasts all 90 days takes about a third of the space.
            daily_share_bytes: 8 << 20,
            age: Duration::from_secs(90 * 86_400),
        }
    }
}

impl RetentionLimits {
    pub(crate) fn file_bytes_of(&self, partition: Partition) -> u64 {
        match partition {
            Partition::Commands => self.file_bytes,
            Partition::RefusedLogins => self.file_bytes / LOGINS_DIVISOR,
            Partition::Overflow(_) => self.file_bytes / OVERFLOW_DIVISOR,
        }
    }
}

struct Contents {
    partition: Partition,
    /// With their sizes, oldest first.
    files: VecDeque<(PathBuf, u64)>,
}

impl Contents {
    fn bytes(&self) -> u64 {
        self.files.iter().map(|(_, bytes)| bytes).sum()
    }
}

pub(crate) fn prune(
    root: &Path,
    limits: RetentionLimits,
    now: SystemTime,
    lost: &mut Losses,
) -> io::Result<()> {
    // The newest file will still grow.
    let room = limits.total_bytes.saturating_sub(limits.file_bytes);

    let mut overflows = Vec::new();
    for partition in Partition::all(root)? {
        let mut contents = Contents { partition, files: VecDeque::new() };
        for path in partition.files(root)? {
            let metadata = fs::metadata(&path)?;
            let age = now.duration_since(metadata.modified()?).unwrap_or_default();
            // On a full disk, each attempt to write leaves an empty file.
            if age > limits.age || metadata.len() == 0 {
                delete(&path)?;
            } else {
                contents.files.push_back((path, metadata.len()));
            }
        }

        match partition {
            Partition::Commands => shrink(&mut [contents], room, lost)?,
            Partition::RefusedLogins => shrink(&mut [contents], room / LOGINS_DIVISOR, lost)?,
            Partition::Overflow(_) => overflows.push(contents),
        }
    }
    shrink(&mut overflows, room / OVERFLOW_DIVISOR, lost)
}

/// Deletes the oldest file of the largest partition, until all of them together fit.
fn shrink(all: &mut [Contents], max_bytes: u64, lost: &mut Losses) -> io::Result<()> {
    while all.iter().map(Contents::bytes).sum::<u64>() > max_bytes
        && let Some(largest) = all.iter_mut().max_by_key(|contents| contents.bytes())
        && let Some((path, _)) = largest.files.pop_front()
    {
        // A file that can't be read must go too.
        let blocks = index::load(&path).map(|index| index.blocks).unwrap_or_default();
        if let Some(until) = blocks.iter().map(|block| block.last_answer).max() {
            lost.add_deleted(largest.partition, until);
        }
        delete(&path)?;
    }
    Ok(())
}

fn delete(file: &Path) -> io::Result<()> {
    if_exists(fs::remove_file(index::path_of(file)))?;
    fs::remove_file(file)
}
