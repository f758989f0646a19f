//! Chooses where the counters of a new cluster begin. Registrars and receivers hold ROIDs, event IDs and cursors of the
//! old one, also some that no backup has. So the counters jump past all that it can have handed out.
//!
//! That bound comes from the clock: over time, no counter rises faster than [`PER_MS`]. A counter begins above
//!
//! - the value that it would have after rising at that rate since 1970, and
//! - each value that the backups show, plus that rate since then.
//!
//! The first covers clusters that left no backup. The second covers an import that raised the object numbers far, and a
//! clock that is behind. Both rise with the clock, so a second restore of one backup begins above the first.
//!
//! Invoice numbers don't jump, because an auditor asks about each gap. They continue after the highest archived one.

use crate::{
    BackupCatalog, BackupError, BackupManifest, ClusterMarker, log_archive,
    trial_restore::{load_state, open_store},
};
use registry::{
    Timestamp,
    billing::InvoiceNumber,
    repository::skipped_numbers::{self, NumberSeries},
};
use std::path::Path;
use storage::{Read, StateHeader, View};

/// 20,000 a second. Log indexes then have 14 digits until the year 2126.
const PER_MS: u64 = 20;
/// Cases and notices are numbered this many times slower, because people read their numbers.
const SLOWER: u64 = 100;
/// Stands for the time since a value was seen if the clock is behind it, and so can't tell.
const MARGIN_MS: u64 = 5_000;
/// The names of backups and log files sort as text, so the indexes of a cluster must not gain a digit. They also stay
/// below 2^48, which the numbers of verification cases need.
const INDEX_START_MAX: u64 = 99_000_000_000_000;

/// The counters of a registry at some time. Those that are not known are 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counters {
    pub(crate) time: Timestamp,
    pub(crate) index: u64,
    pub(crate) next_id: u64,
    /// The number of the next case or notice, whichever is higher.
    pub(crate) next_number: u64,
}

impl Counters {
    /// The highest log index among them, or 0.
    pub(crate) fn last_index(all: &[Counters]) -> u64 {
        all.iter().map(|counters| counters.index).max().unwrap_or(0)
    }

    fn of_header(header: &StateHeader) -> Counters {
        let time = Timestamp(header.state_time);
        Counters { time, index: header.index, next_id: header.next_id, next_number: 0 }
    }

    pub(crate) fn of_state(view: &View) -> Result<Counters, BackupError> {
        let next_number = NumberSeries::Cases.next(view)?.max(NumberSeries::Notices.next(view)?);
        Ok(Counters { next_number, ..Counters::of_header(view.header()) })
    }

    /// Those of a cluster's newest backup, and of the end of its archived log.
    pub(crate) async fn of_backups(catalog: &BackupCatalog) -> Result<Vec<Counters>, BackupError> {
        let Some(newest) = catalog.backups.last() else { return Ok(Vec::new()) };
        let mut seen = vec![Counters::of_header(&newest.header(&catalog.location)?)];
        let last = log_archive::last_command(catalog, newest.index).await?;
        seen.extend(last.map(|(index, time)| Counters { time, index, ..Counters::default() }));
        Ok(seen)
    }

    /// Where a cluster that is created at `now` begins.
    ///
    /// # Errors
    /// The clock is about a century ahead.
    pub(crate) fn after(seen: &[Counters], now: Timestamp) -> Result<Counters, BackupError> {
        let risen_since = |time: Timestamp| {
            let elapsed_ms = if now > time { now.0.abs_diff(time.0) } else { MARGIN_MS };
            elapsed_ms.saturating_mul(PER_MS)
        };
        let bound = |value: fn(&Counters) -> u64| {
            let bounds =
                seen.iter().map(|counters| value(counters).saturating_add(risen_since(counters.time)));
            bounds.fold(risen_since(Timestamp(0)), u64::max)
        };

        let index = bound(|counters| counters.index);
        if index > INDEX_START_MAX {
            return Err(BackupError::Refused(format!(
                "the new log would begin at entry {index}, which is too high; check this machine's clock, which \
                 shows {now}"
            )));
        }
        let next_id = bound(|counters| counters.next_id);
        let next_number = bound(|counters| counters.next_number.saturating_mul(SLOWER)) / SLOWER;
        Ok(Counters { time: now, index, next_id, next_number })
    }
}

/// The other clusters of this registry in the location, such as that of an earlier restore. One whose backups can't be
/// listed has none here. It is left out only if its marker doesn't show either that it is of this registry.
pub(crate) async fn relatives(catalog: &BackupCatalog, own: &BackupManifest) -> Vec<BackupCatalog> {
    let parent = catalog.location.parent();
    let is_own_key = |key: &String| own.keys.values().any(|known| known == key);
    let mut found = Vec::new();
    for id in parent.folders("").await.unwrap_or_default() {
        if id == own.owner.cluster_id {
            continue;
        }
        let location = parent.for_cluster(&id);
        let other = match BackupCatalog::load(location.clone()).await {
            Ok(other) if other.backups.is_empty() && other.damaged.is_empty() => continue,
            Ok(other) => other,
            Err(_) => BackupCatalog::empty(location),
        };
        let mut shares_a_key = other.backups.iter().any(|backup| backup.keys.values().any(is_own_key));
        // The marker also has the keys that are retired, and outlasts damaged backups.
        if !shares_a_key {
            let marker = ClusterMarker::read(&other.location).await.unwrap_or_default();
            shares_a_key = marker.is_some_and(|marker| marker.keys.iter().any(is_own_key));
        }
        if shares_a_key {
            found.push(other);
        }
    }
    found
}

/// [`add_next_invoices`] for each catalog. One that fails only adds a warning: it must not stop a restore.
pub(crate) async fn add_all_next_invoices(
    catalogs: &[BackupCatalog],
    scratch: &Path,
    found: &mut Vec<InvoiceNumber>,
    warnings: &mut Vec<String>,
) {
    for catalog in catalogs {
        if let Err(error) = add_next_invoices(catalog, scratch, found).await {
            warnings.push(format!(
                "The last invoice numbers in {} are not known: {error}. Check them with `restore-hold status`.",
                catalog.location
            ));
        }
    }
}

/// Adds the next invoice numbers of a cluster's newest state to `found`. That state is built in `scratch`.
///
/// # Errors
/// The state can't be built to its end. `found` then has the numbers of the part that could.
async fn add_next_invoices(
    catalog: &BackupCatalog,
    scratch: &Path,
    found: &mut Vec<InvoiceNumber>,
) -> Result<(), BackupError> {
    let dir = tempfile::tempdir_in(scratch).map_err(BackupError::state)?;
    let store = open_store(dir.path())?;
    let loaded = Box::pin(load_state(catalog, None, &store)).await;
    let reading = tokio::task::spawn_blocking(move || skipped_numbers::next_invoices(&store.view()));
    found.extend(reading.await??);
    loaded
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp(1_800_000_000_000);
    const DAY_MS: i64 = 86_400_000;

    /// The counters after they have risen at the highest rate for a time.
    fn after_use(start: Counters, ms: i64) -> Counters {
        let used = ms.unsigned_abs() * PER_MS;
        Counters {
            time: start.time.plus_ms(ms),
            index: start.index + used,
            next_id: start.next_id + used,
            next_number: start.next_number + used / SLOWER,
        }
    }

    fn is_above(new: Counters, old: Counters) -> bool {
        new.index > old.index && new.next_id > old.next_id && new.next_number > old.next_number
    }

    #[test]
    fn each_restore_of_one_backup_begins_above_all_earlier_clusters() {
        // The second one has imported a ROID with a very high number.
        for next_id in [500, 1 << 52] {
            let backup = Counters { time: NOW, index: 900, next_id, next_number: 4 };
            let first = Counters::after(&[backup], NOW.plus_ms(DAY_MS + 1_000)).unwrap();
            assert!(is_above(first, after_use(backup, DAY_MS)), "{first:?}");

            let second = Counters::after(&[backup], first.time.plus_ms(61_000)).unwrap();
            assert!(is_above(second, after_use(first, 60_000)), "{second:?}");
            assert!(second.index.to_string().len() == 14 && second.next_id < 1 << 53);
        }
    }

    #[test]
    fn a_clock_that_is_behind_stays_above_the_backups_and_one_far_ahead_is_refused() {
        let backup = Counters::after(&[], NOW).unwrap();
        let start = Counters::after(&[backup], NOW.plus_ms(-400 * DAY_MS)).unwrap();
        assert!(is_above(start, after_use(backup, 4_000)), "{start:?}");

        let error = Counters::after(&[backup], NOW.plus_years(120)).unwrap_err();
        assert!(error.to_string().contains("check this machine's clock"), "{error}");
    }
}
