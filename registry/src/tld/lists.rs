//! A zone's lists of reserved and premium names, as they are and as they were. Earlier versions are kept from feature
//! level 2 on.

use super::{Listed, Mark};
use crate::{
    level,
    rule::Act,
    tables::{FORMER_MARK, MARK},
    time::Timestamp,
};
use std::collections::BTreeMap;
use storage::{Fault, Read};

/// Zone, time and log index of a change, label.
pub type FormerKey = (u64, i64, u64, String);

/// What the lists say about each label that is on one of them.
pub type Lists = BTreeMap<String, Listed>;

/// Keeps what the lists said about a label before this command.
pub(super) fn remember(
    act: &mut Act<'_>,
    (zone, label): &(u64, String),
    old: Option<&Mark>,
) -> Result<(), Fault> {
    let key = (*zone, act.at.0, act.row.0, label.clone());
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
    let marks = db.range(&MARK, (zone, String::new())..(zone + 1, String::new()));
    let mut lists: Lists =
        marks.map(|item| item.map(|((_, label), mark)| (label, mark.into()))).collect::<Result<_, _>>()?;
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
    let first = |index| (zone, at.0, index, String::new());
    Ok(db.row_keys(&FORMER_MARK, first(index)..first(index + 1)).next().transpose()?.is_some())
}
