//! A zone's lists of reserved and premium names, as they are and as they were. Earlier versions are kept from feature
//! level 2 on.

use super::{
    Commit, Listed, Mark,
    staged::{pending, staged_entries},
};
use crate::{
    level,
    rule::Act,
    tables::{FORMER_MARK, MARK},
    time::Timestamp,
};
use std::{cmp::Ordering, collections::BTreeMap, ops::Bound};
use storage::{Fault, Read};

/// Zone, time and log index of a change, label.
pub type FormerKey = (u64, i64, u64, String);

/// What the lists say about each label that is on one of them.
pub type Lists = BTreeMap<String, Listed>;

/// Keeps what the lists said about a label before the command with this time and log index.
pub(super) fn remember(
    act: &mut Act<'_>,
    (at, index): (Timestamp, u64),
    (zone, label): &(u64, String),
    old: Option<&Mark>,
) -> Result<(), Fault> {
    let key = (*zone, at.0, index, label.clone());
    if level::of(act)? < 2 || act.has(&FORMER_MARK, &key)? {
        return Ok(());
    }
    act.insert(&FORMER_MARK, &key, &old.cloned().map(Listed::from).unwrap_or_default())
}

/// The lists of the zone with this number at an instant; `None`: now.
///
/// # Errors
/// A storage fault.
pub fn lists(db: &impl Read, zone: u64, at: Option<Timestamp>) -> Result<Lists, Fault> {
    let pending = pending(db, zone)?.filter(|(_, commit)| at.is_none_or(|at| commit.at <= at));
    let marks = merged(db, zone, String::new(), pending);
    let mut lists: Lists =
        marks.map(|item| item.map(|(label, mark)| (label, mark.into()))).collect::<Result<_, _>>()?;
    let Some(at) = at else { return Ok(lists) };
    let later = (zone, at.0.saturating_add(1), 0, String::new())..(zone + 1, i64::MIN, 0, String::new());
    for item in db.range_rev(&FORMER_MARK, later) {
        let ((.., label), was) = item?;
        lists.insert(label, was);
    }
    lists.retain(|_, listed| *listed != Listed::default());
    Ok(lists)
}

/// Whether the command at this time and log index changed the lists of a zone.
///
/// # Errors
/// A storage fault.
pub fn has_changed_lists(db: &impl Read, zone: u64, at: Timestamp, index: u64) -> Result<bool, Fault> {
    if pending(db, zone)?.is_some_and(|(_, commit)| commit.index == index) {
        return Ok(true);
    }
    let first = |index| (zone, at.0, index, String::new());
    Ok(db.row_keys(&FORMER_MARK, first(index)..first(index + 1)).next().transpose()?.is_some())
}

/// The log index of the last command whose change to the lists of a zone is written, at least in part.
pub(super) fn last_change(db: &impl Read, zone: u64) -> Result<Option<u64>, Fault> {
    let all = (zone, i64::MIN, 0, String::new())..(zone + 1, i64::MIN, 0, String::new());
    Ok(db.range_rev(&FORMER_MARK, all).next().transpose()?.map(|((_, _, index, _), _)| index))
}

/// The marks of the zone with this number that come after the label `after`, in order.
///
/// # Errors
/// A storage fault.
pub fn marks<R: Read>(
    db: &R,
    zone: u64,
    after: String,
) -> Result<impl Iterator<Item = Result<(String, Mark), Fault>>, Fault> {
    Ok(merged(db, zone, after, pending(db, zone)?))
}

/// The stored marks, overlaid with the entries of a change that is being written.
fn merged<R: Read>(
    db: &R,
    zone: u64,
    after: String,
    pending: Option<(u64, Commit)>,
) -> impl Iterator<Item = Result<(String, Mark), Fault>> {
    let keys = (Bound::Excluded((zone, after.clone())), Bound::Excluded((zone + 1, String::new())));
    let mut stored = db.range(&MARK, keys).peekable();
    let mut staged =
        pending.map(|(number, _)| staged_entries(db, number, after)).into_iter().flatten().peekable();
    let mut next = move || -> Result<Option<(String, Mark)>, Fault> {
        let order = match (stored.peek(), staged.peek()) {
            (Some(Ok(((_, one), _))), Some(Ok((other, _)))) => one.cmp(other),
            (Some(Err(_)), _) | (_, None) => Ordering::Less,
            _ => Ordering::Greater,
        };
        let old = stored.next_if(|_| order.is_le()).transpose()?.map(|((_, label), mark)| (label, mark));
        Ok(match staged.next_if(|_| order.is_ge()).transpose()?.zip(pending) {
            Some(((label, listed), (_, commit))) => {
                Some((label, commit.mark(old.as_ref().map(|old| &old.1), listed)))
            }
            None => old,
        })
    };
    std::iter::from_fn(move || next().transpose())
        .filter(|item| !item.as_ref().is_ok_and(|(_, mark)| mark.is_empty()))
}
