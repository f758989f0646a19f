//! Follows an object's changes back through the journal: each change names the row of the previous one.

use crate::{
    dnssec::hex,
    journal::{JournalKey, JournalRow},
    record::{Changed, Recorded, Was},
    tables::{ENDED, JOURNAL},
    time::Timestamp,
};
use storage::{Fault, Read, View, codec};

/// The changes of an object, newest first.
pub(super) struct Trail<'v, R: Recorded> {
    view: &'v View,
    /// The name that the history was requested for.
    asked: String,
    /// The object's name at the current point of the trail.
    name: String,
    /// The row in which the object was renamed to the requested name, if it had another name before.
    taken: Option<JournalKey>,
    next: Option<Place<R>>,
}

/// A row that changed the object, and the object's values after it.
type Place<R> = (JournalKey, Option<<R as Recorded>::Was>);

/// The change that one row made.
pub(super) struct Past<R: Recorded> {
    pub(super) key: JournalKey,
    pub(super) row: JournalRow,
    pub(super) before: Option<R::Was>,
    pub(super) after: Option<R::Was>,
    pub(super) secrets: Vec<&'static str>,
}

impl<'v, R: Recorded> Trail<'v, R> {
    /// Starts at an object's present state. `None`: starts at the end of the last object that had the name.
    pub(super) fn begin(view: &'v View, name: &str, now: Option<R>) -> Result<Trail<'v, R>, Fault> {
        let name = name.to_ascii_lowercase();
        let mut trail = Trail { view, asked: name.clone(), name, taken: None, next: None };
        trail.next = match now {
            Some(now) => Some((now.row(), Some(now.all()))),
            None => trail.end_before((u64::MAX, u16::MAX))?,
        };
        Ok(trail)
    }

    /// Continues at a position that [`Trail::place`] returned.
    pub(super) fn resume(view: &'v View, name: &str, place: &str) -> Option<Trail<'v, R>> {
        let octet = |at| u8::from_str_radix(place.get(at..at + 2)?, 16).ok();
        let octets: Vec<u8> = (0..place.len()).step_by(2).map(octet).collect::<Option<_>>()?;
        let (called, taken, next) = codec::decode(&octets).ok()?;
        Some(Trail { view, asked: name.to_ascii_lowercase(), name: called, taken, next: Some(next) })
    }

    /// The current position as text. It contains the object's values, so that nobody has to follow the trail again to
    /// get there.
    pub(super) fn place(&self) -> Option<String> {
        self.next.as_ref().map(|next| hex(&codec::encode(&(&self.name, self.taken, next))))
    }

    /// The end of the previous object with this name, before that row.
    fn end_before(&self, row: JournalKey) -> Result<Option<Place<R>>, Fault> {
        let key = |row| (R::KIND as u8, self.asked.clone(), row);
        let last = self.view.keys_rev(&ENDED, key((0, 0))..key(row)).next().transpose()?;
        Ok(last.map(|(.., row)| (row, None)))
    }

    fn step(&mut self, (key, after): Place<R>) -> Result<Option<Past<R>>, Fault> {
        let Some(row) = self.view.get(&JOURNAL, &key)? else { return Ok(None) };
        let (mut before, mut secrets, mut next) = (after.clone(), Vec::new(), None);
        // a row may change an object more than once
        for event in row.events.iter().rev() {
            let Some(change) = R::change(event, &self.name) else { continue };
            next = Some(match change {
                Changed::Made => {
                    before = None;
                    self.name.clone_from(&self.asked);
                    let taken = self.taken.take().unwrap_or(key);
                    self.end_before(taken)?
                }
                Changed::From { was, before: row } => {
                    was.undo(before.get_or_insert_default());
                    secrets.extend(was.secrets());
                    if let Some(name) = was.name() {
                        self.name = name;
                        self.taken.get_or_insert(key);
                    }
                    Some((*row, before.clone()))
                }
                Changed::Gone { was, before: row } => {
                    before = Some((**was).clone());
                    Some((*row, before.clone()))
                }
            });
        }
        let Some(next) = next else { return Ok(None) };
        self.next = next;
        secrets.sort_unstable();
        secrets.dedup();
        Ok(Some(Past { key, row, before, after, secrets }))
    }
}

impl<R: Recorded> Iterator for Trail<'_, R> {
    type Item = Result<Past<R>, Fault>;

    fn next(&mut self) -> Option<Self::Item> {
        let place = self.next.take()?;
        self.step(place).transpose()
    }
}

/// The values that an object had at an instant, if it existed then. `now` is its record. This reads one journal row for
/// each change since then.
///
/// # Errors
/// A storage fault.
pub fn at<R: Recorded>(
    view: &View,
    name: &str,
    now: Option<R>,
    instant: Timestamp,
) -> Result<Option<R::Was>, Fault> {
    for past in Trail::begin(view, name, now)? {
        let past = past?;
        if past.row.due.unwrap_or(past.row.at) <= instant {
            return Ok(past.after);
        }
    }
    Ok(None)
}

/// A version of an object, with the row that began it.
pub struct Version<R: Recorded> {
    pub key: JournalKey,
    pub row: JournalRow,
    /// Its values; `None`: the object was gone.
    pub values: Option<R::Was>,
}

/// The newest versions of an object, newest first. `now` is its record.
///
/// # Errors
/// A storage fault.
pub fn versions<R: Recorded>(
    view: &View,
    name: &str,
    now: Option<R>,
    most: usize,
) -> Result<Vec<Version<R>>, Fault> {
    let trail = Trail::begin(view, name, now)?.take(most);
    trail.map(|past| past.map(|Past { key, row, after, .. }| Version { key, row, values: after })).collect()
}

/// The values that an object had before each of its changes, newest first, back to its creation. `now` is its record.
pub(crate) fn earlier<'v, R: Recorded + 'v>(
    view: &'v View,
    name: &str,
    now: R,
) -> Result<impl Iterator<Item = Result<R::Was, Fault>> + use<'v, R>, Fault> {
    Ok(Trail::begin(view, name, Some(now))?.map_while(|past| past.map(|past| past.before).transpose()))
}
