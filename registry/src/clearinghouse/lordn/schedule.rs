//! When the leader creates the next file, and whether that repeats a rejected one.
//!
//! One bad line makes the Clearinghouse reject a file, and any new line can be bad. So the other lines go out again at once,
//! and without newer ones. A repeat can fail too, because a log may stop at the errors of syntax. But each repeat is shorter
//! than the file before it, so this ends.
//!
//! | time | file | log |
//! |---|---|---|
//! | 0:00 | a, b, c | b is bad |
//! | 0:30 | a, c | accepted |
//! | 3:00 | what was registered since 0:00 | |

use super::{LINES_MAX, LordnQueue, LordnState, zones::newest_files};
use crate::{HOUR_MS, Timestamp};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// The pause between files that RFC 9361 section 5.2.3.3 recommends. Repeats neither wait for it nor prolong it.
const PAUSE_MS: i64 = 3 * HOUR_MS;
/// The creation time identifies a file, so those of a TLD differ even in whole seconds.
pub(super) const SPACING_MS: i64 = 1000;

/// The lines of a rejected file that can be sent again.
pub(super) struct Repeat {
    /// The creation time of the first file that had them.
    pub first: Timestamp,
    pub roids: BTreeSet<String>,
}

/// The ROIDs of the lines that a file of the queue can have now.
fn ready_roids(db: &impl Read, queue: &LordnQueue) -> Result<BTreeSet<String>, StorageError> {
    let mut ready = BTreeSet::new();
    for (_, queued) in queue.shared_lines(db)? {
        if !queued.is_held(db)? {
            ready.insert(queued.line.roid);
        }
    }
    Ok(ready)
}

/// `None`: the last file was not rejected, none of its lines is left, or all are, as after HTTP 400.
pub(super) fn next_repeat(db: &impl Read, queue: &LordnQueue) -> Result<Option<Repeat>, StorageError> {
    let rejected = queue.newest_shared_file(db)?.filter(|(_, file)| file.state == LordnState::Rejected);
    let Some((owner, file)) = rejected else { return Ok(None) };

    let text = owner.text(db, file.created)?.unwrap_or_default();
    let sent: BTreeSet<&str> = text.lines().skip(2).filter_map(|row| row.split(',').next()).collect();
    let mut roids = ready_roids(db, queue)?;
    roids.retain(|roid| sent.contains(roid.as_str()));

    let has_shrunk = !roids.is_empty() && roids.len() < sent.len();
    Ok(has_shrunk.then(|| Repeat { first: file.first_created(), roids }))
}

/// Whether the leader should create the queue's next file.
pub fn is_due(db: &impl Read, queue: &LordnQueue, now: Timestamp) -> Result<bool, StorageError> {
    let newest = newest_files(db, queue.in_all_zones(db)?)?;
    for (owner, file) in &newest {
        // Without an account, its log never comes.
        if file.state.is_open() && owner.account_zone(db)?.is_some() {
            return Ok(false);
        }
    }

    if next_repeat(db, queue)?.is_some() {
        return Ok(true);
    }

    if let Some((_, last)) = newest.last() {
        // With pauses, a large allocation would miss its deadline.
        let has_backlog = last.state == LordnState::Accepted
            && queue.find_file(db, last.first_created())?.is_some_and(|(_, first)| first.lines == LINES_MAX);
        if !has_backlog && now < last.first_created().plus_ms(PAUSE_MS) {
            return Ok(false);
        }
    }
    Ok(!ready_roids(db, queue)?.is_empty())
}
