//! A TLD's lists of reserved and premium names, as they are and as they were. Earlier versions are kept from feature
//! level 2 on.

use super::staged_list_upload::{pending, staged_entries};
use crate::{
    Feature, ObjectId, TldId,
    engine::{
        rule::RuleContext,
        tables::{FORMER_LABEL_ENTRY, LABEL_ENTRY},
    },
    tld::{LabelEntry, ListCommit, ListEntry},
    types::time::Timestamp,
};
use std::{cmp::Ordering, collections::BTreeMap, ops::Bound};
use storage::{Read, StorageError};

/// TLD, time and log index of a change, label.
pub type LabelHistoryKey = (TldId, i64, u64, String);

/// What the lists say about each label that is on one of them.
pub type LabelLists = BTreeMap<String, ListEntry>;

/// Keeps what the lists said about a label before the command with this time and log index.
pub(super) fn record_history(
    ctx: &mut RuleContext<'_>,
    at: Timestamp,
    index: u64,
    key: &(TldId, String),
    old: Option<&LabelEntry>,
) -> Result<(), StorageError> {
    let (tld_id, label) = key;
    let key = (*tld_id, at.0, index, label.clone());
    if !Feature::ListHistory.is_on(ctx)? || ctx.has(&FORMER_LABEL_ENTRY, &key)? {
        return Ok(());
    }
    ctx.insert(&FORMER_LABEL_ENTRY, &key, &old.cloned().map(ListEntry::from).unwrap_or_default())
}

/// The lists of a TLD at an instant; `None`: now.
pub fn lists(db: &impl Read, tld_id: TldId, at: Option<Timestamp>) -> Result<LabelLists, StorageError> {
    let pending = pending(db, tld_id)?.filter(|(_, commit)| at.is_none_or(|at| commit.at <= at));
    let labels = merged(db, tld_id, String::new(), pending);
    let mut lists: LabelLists =
        labels.map(|item| item.map(|(label, entry)| (label, entry.into()))).collect::<Result<_, _>>()?;
    let Some(at) = at else { return Ok(lists) };
    let later =
        (tld_id, at.0.saturating_add(1), 0, String::new())..(tld_id.successor(), i64::MIN, 0, String::new());
    for item in db.range_rev(&FORMER_LABEL_ENTRY, later) {
        let ((.., label), was) = item?;
        lists.insert(label, was);
    }
    lists.retain(|_, listed| *listed != ListEntry::default());
    Ok(lists)
}

/// Whether the command at this time and log index changed the lists of a TLD.
pub fn has_changed_lists(
    db: &impl Read,
    tld_id: TldId,
    at: Timestamp,
    index: u64,
) -> Result<bool, StorageError> {
    if pending(db, tld_id)?.is_some_and(|(_, commit)| commit.index == index) {
        return Ok(true);
    }
    let first = |index| (tld_id, at.0, index, String::new());
    Ok(db.row_keys(&FORMER_LABEL_ENTRY, first(index)..first(index + 1)).next().transpose()?.is_some())
}

/// The log index of the last command whose change to the lists of a TLD is written, at least in part.
pub(super) fn last_change(db: &impl Read, tld_id: TldId) -> Result<Option<u64>, StorageError> {
    let all = (tld_id, i64::MIN, 0, String::new())..(tld_id.successor(), i64::MIN, 0, String::new());
    Ok(db.range_rev(&FORMER_LABEL_ENTRY, all).next().transpose()?.map(|((_, _, index, _), _)| index))
}

/// The label entries of a TLD that come after the label `after`, in order.
pub fn label_entries<R: Read>(
    db: &R,
    tld_id: TldId,
    after: String,
) -> Result<impl Iterator<Item = Result<(String, LabelEntry), StorageError>>, StorageError> {
    Ok(merged(db, tld_id, after, pending(db, tld_id)?))
}

/// The stored entries, overlaid with those of a change that is being written.
fn merged<R: Read>(
    db: &R,
    tld_id: TldId,
    after: String,
    pending: Option<(u64, ListCommit)>,
) -> impl Iterator<Item = Result<(String, LabelEntry), StorageError>> {
    let keys =
        (Bound::Excluded((tld_id, after.clone())), Bound::Excluded((tld_id.successor(), String::new())));
    let mut stored = db.range(&LABEL_ENTRY, keys).peekable();
    let mut staged =
        pending.map(|(number, _)| staged_entries(db, number, after)).into_iter().flatten().peekable();

    let mut next = move || -> Result<Option<(String, LabelEntry)>, StorageError> {
        let order = match (stored.peek(), staged.peek()) {
            (Some(Ok(((_, one), _))), Some(Ok((other, _)))) => one.cmp(other),
            (Some(Err(_)), _) | (_, None) => Ordering::Less,
            _ => Ordering::Greater,
        };
        let old = stored.next_if(|_| order.is_le()).transpose()?.map(|((_, label), entry)| (label, entry));
        Ok(match staged.next_if(|_| order.is_ge()).transpose()?.zip(pending) {
            Some(((label, listed), (_, commit))) => {
                Some((label, commit.merge(old.as_ref().map(|old| &old.1), listed)))
            }
            None => old,
        })
    };

    std::iter::from_fn(move || next().transpose())
        .filter(|item| !item.as_ref().is_ok_and(|(_, entry)| entry.is_empty()))
}
