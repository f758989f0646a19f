//! The journal's rows that concern a registrar: its own commands, its poll messages and its invoices.
//!
//! Most log entries have one row, with step 0. These share one key for each registrar and stretch of the log, so a busy
//! registrar's commands rarely write one. The later rows of an entry have a key each, because a tick has hundreds.

use super::entry::Entry;
use crate::{
    Outcome, RegistrarId, Reply,
    engine::{
        event::recipients,
        journal::{JournalKey, JournalRow},
        tables::{INVOICE, JOURNAL, REGISTRAR_JOURNAL},
    },
};
use std::ops::{Bound, RangeBounds};
use storage::{Read, StorageError};

/// How many log entries a stretch has. It is part of keys.
const STRETCH: u64 = 256;

type Row = (JournalKey, JournalRow);

/// A registrar may come more than once.
fn registrars(db: &impl Read, row: &JournalRow) -> Result<Vec<RegistrarId>, StorageError> {
    let mut all: Vec<RegistrarId> = row.events.iter().flat_map(recipients).copied().collect();
    all.extend(row.by.registrar());
    if let Outcome::Done(Reply::Invoiced { numbers }) = &row.outcome {
        for number in numbers {
            all.extend(db.get(&INVOICE, &number.key())?.map(|invoice| invoice.registrar));
        }
    }
    Ok(all)
}

pub(super) fn entries(db: &impl Read, key: JournalKey, row: &JournalRow) -> Result<Vec<Entry>, StorageError> {
    let key = if key.1 == 0 { (key.0 / STRETCH * STRETCH, 0) } else { key };
    Ok(registrars(db, row)?.into_iter().map(|id| Entry::RegistrarJournal((id, key))).collect())
}

/// The keys of the rows that may concern a registrar, in the first stretch that has any from the stretch `from` on.
/// `oldest_first` is the direction of the search, and the order of the keys.
fn next_keys(
    db: &impl Read,
    registrar: RegistrarId,
    from: u64,
    oldest_first: bool,
) -> Result<Vec<JournalKey>, StorageError> {
    let start = |stretch: u64| (registrar, (stretch * STRETCH, 0));
    let end = |stretch: u64| (registrar, (stretch * STRETCH + (STRETCH - 1), u16::MAX));
    let nearest = match oldest_first {
        true => db.keys(&REGISTRAR_JOURNAL, start(from)..=end(u64::MAX / STRETCH)).next(),
        false => db.keys_rev(&REGISTRAR_JOURNAL, start(0)..=end(from)).next(),
    };
    let Some((_, (index, _))) = nearest.transpose()? else { return Ok(Vec::new()) };

    let stretch = index / STRETCH;
    let stored = db.keys(&REGISTRAR_JOURNAL, start(stretch)..=end(stretch));
    let mut keys: Vec<JournalKey> = stored.map(|key| key.map(|(_, row)| row)).collect::<Result<_, _>>()?;
    if keys.first() == Some(&(stretch * STRETCH, 0)) {
        keys.extend((1..STRETCH).map(|n| (stretch * STRETCH + n, 0)));
        keys.sort_unstable();
    }
    if !oldest_first {
        keys.reverse();
    }
    Ok(keys)
}

/// The rows that concern a registrar, from a key on in either order. Needs [`super::has_journal`].
pub(crate) fn registrar_rows(
    db: &impl Read,
    registrar: RegistrarId,
    from: Bound<JournalKey>,
    oldest_first: bool,
) -> impl Iterator<Item = Result<Row, StorageError>> {
    let wanted = if oldest_first { (from, Bound::Unbounded) } else { (Bound::Unbounded, from) };
    let mut stretch = Some(match from {
        Bound::Included((index, _)) | Bound::Excluded((index, _)) => index / STRETCH,
        Bound::Unbounded if oldest_first => 0,
        Bound::Unbounded => u64::MAX / STRETCH,
    });
    let mut keys = Vec::<JournalKey>::new().into_iter();

    let mut next_row = move || -> Result<Option<Row>, StorageError> {
        loop {
            for key in keys.by_ref().filter(|key| wanted.contains(key)) {
                if let Some(row) = db.get(&JOURNAL, &key)?
                    && registrars(db, &row)?.contains(&registrar)
                {
                    return Ok(Some((key, row)));
                }
            }

            let Some(nearest) = stretch.take() else { return Ok(None) };
            let found = next_keys(db, registrar, nearest, oldest_first)?;
            let current = found.first().map(|(index, _)| index / STRETCH);
            stretch = current.and_then(|n| if oldest_first { Some(n + 1) } else { n.checked_sub(1) });
            keys = found.into_iter();
        }
    };
    std::iter::from_fn(move || next_row().transpose())
}
