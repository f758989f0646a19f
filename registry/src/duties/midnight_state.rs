//! The state of midnight, which deposits have: everything that was stamped before it, and all work that was due by then.

use super::midnight;
use crate::{
    Command, Reply, Timestamp,
    engine::{
        apply::{self, CommittedEntry},
        journal::JournalWriter,
        scheduler,
        tables::DESTINATION,
    },
};
use storage::{Read, StorageError, View};

/// How many ticks may run on a copy of the state. What is left takes effect object by object when it is read.
const TICKS_MAX: usize = 400;

/// If `entries` carry the state past a midnight that a deposit needs: how many of them come before it, and that midnight.
pub fn midnight_in(
    view: &View,
    entries: &[CommittedEntry],
) -> Result<Option<(usize, Timestamp)>, StorageError> {
    let time = |entry: &CommittedEntry| {
        entry.entry.as_ref().map(|stamped| match &stamped.request.command {
            Command::ClockAdvance(advance) => advance.to.max(stamped.at),
            _ => stamped.at,
        })
    };
    let Some(last) = entries.iter().filter_map(time).max().map(midnight) else { return Ok(None) };
    if last.0 <= view.header().state_time || view.row_keys(&DESTINATION, ..).next().transpose()?.is_none() {
        return Ok(None);
    }
    Ok(entries.iter().position(|entry| time(entry) >= Some(last)).map(|count| (count, last)))
}

/// A copy of `view` at the time `at`, after the work that is due by then. Nothing is published.
pub fn settled(view: &View, at: Timestamp) -> Result<View, StorageError> {
    let (mut tx, mut writer) = apply::begin_dry_run(view, at)?;
    for _ in 0..TICKS_MAX {
        let ticked = scheduler::tick(&mut tx, scheduler::TICK_MAX, &mut writer)?;
        if !matches!(ticked, Reply::Ticked { more: true, .. }) {
            break;
        }
        writer = JournalWriter::dry(writer.next_key().0 + 1, writer.at());
    }
    Ok(tx.into_view())
}
