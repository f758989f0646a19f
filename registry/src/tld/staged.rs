//! Changes to a TLD's lists that are too long for one command. They take three steps:
//!
//! 1. [`ListStage`] stores the new entries in parts. Nothing takes effect, and the same upload can be resumed.
//! 2. [`super::PolicyApply`] commits them with the policy. From this command on, readers see all entries: they look
//!    into the parts first.
//! 3. Scheduled steps move one part at a time into the table of marks. Readers notice nothing, so any leader can finish
//!    this at any pace.

use super::{Listed, Mark, Tld, apply::check_note, by_name, lists::last_change, mark::store};
use crate::{
    due::{self, Kind, Next, Object},
    name::DomainName,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    tables::{LIST_CHANGE, LIST_PART, MARK},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::Bound};
use storage::{Fault, Read, Record};

/// How many labels a part can have. Writing them takes about a hundredth of a second.
pub const PART_LABELS_MAX: usize = 1000;
/// How many TLDs can have a change that is not committed yet.
const UPLOADS_MAX: usize = 20;
/// How long such a change is kept: a day longer than its approval can wait.
const KEPT_MS: i64 = crate::approval::WAITS_MS + 86_400_000;

/// A long change to the lists of a TLD. Its key is the log index of its first part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListChange {
    pub upload: Upload,
    /// How many labels its parts have now.
    pub stored: u64,
    /// The last label so far.
    last: String,
    /// The price classes of its labels.
    classes: BTreeSet<Box<str>>,
    pub state: ListState,
    /// When its next step is due: a part is written or discarded.
    next: Timestamp,
}

impl Record for ListChange {}

/// Identifies the content of a change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upload {
    pub zone: String,
    /// The log index at which the entries were compared with the TLD's lists.
    pub basis: u64,
    /// The SHA-256 of all entries.
    pub digest: [u8; 32],
    pub labels: u64,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ListState {
    Staged,
    Committed(Commit),
    Discarded,
}

/// The command that put a change into effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    /// The number of the TLD.
    pub zone: u64,
    pub at: Timestamp,
    pub index: u64,
}

/// Entries, sorted by label. Its key has the last label that it was uploaded with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListPart(Vec<(String, Listed)>);

impl Record for ListPart {}

/// Stores the next part of a change. A first part replaces the TLD's other change that is not committed. A part that is
/// stored already only extends the time for which the change is kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListStage {
    pub upload: Upload,
    /// How many labels come before these.
    pub offset: u64,
    pub marks: Vec<(String, Listed)>,
}

impl Rule for ListStage {
    fn object(&self) -> String {
        self.upload.zone.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        About::Object.name(&self.upload.zone)?;
        let (number, old) = match list_change(act, &self.upload.zone)? {
            Some((number, old)) if old.upload == self.upload && old.is_staged(act.at) => (number, Some(old)),
            _ if self.offset > 0 => return Err(Stop::Superseded),
            other => {
                make_room(act, other)?;
                (act.row.0, None)
            }
        };
        let mut new = old.clone().unwrap_or_else(|| ListChange {
            upload: self.upload.clone(),
            stored: 0,
            last: String::new(),
            classes: BTreeSet::new(),
            state: ListState::Staged,
            next: act.at,
        });
        new.next = act.at.plus_ms(KEPT_MS);
        if self.offset > new.stored {
            return Err(Stop::Superseded);
        }
        if self.offset == new.stored && !self.marks.is_empty() {
            new.append(&self.marks)?;
            act.insert(&LIST_PART, &(number, new.last.clone()), &ListPart(self.marks.clone()))?;
        }
        write(act, number, old.as_ref(), Some(&new))?;
        Ok(Reply::Ok)
    }
}

impl ListChange {
    /// Whether it can still be completed and committed.
    pub fn is_staged(&self, at: Timestamp) -> bool {
        self.state == ListState::Staged && at < self.next
    }

    fn append(&mut self, marks: &[(String, Listed)]) -> Result<(), Refusal> {
        self.stored += marks.len() as u64;
        if marks.len() > PART_LABELS_MAX || self.stored > self.upload.labels {
            return Err(invalid(format!(
                "must come in parts of at most {PART_LABELS_MAX} labels, as announced"
            )));
        }
        for (label, listed) in marks {
            if *label <= self.last {
                return Err(invalid(format!("must be sorted by label: {label} is out of order")));
            }
            check_note(label, listed)?;
            self.classes.extend(listed.class.clone());
            self.last.clone_from(label);
        }
        Ok(())
    }

    fn step(&self) -> Next {
        Next { at: self.next, kind: Kind::Case }
    }
}

pub(super) fn invalid(why: String) -> Refusal {
    Refusal::TldInvalid { field: "lists".into(), why }
}

/// Prepares for a new change of a TLD whose present one is `other`.
fn make_room(act: &mut Act<'_>, other: Option<(u64, ListChange)>) -> Result<(), Stop> {
    match other {
        Some((_, ListChange { state: ListState::Committed(_), .. })) => Err(still_writing().into()),
        Some((number, old)) => {
            let new = ListChange { state: ListState::Discarded, next: act.at, ..old.clone() };
            Ok(write(act, number, Some(&old), Some(&new))?)
        }
        None if all(act)?.iter().filter(|(_, change)| change.is_staged(act.at)).count() >= UPLOADS_MAX => {
            Err(invalid(format!("must wait: {UPLOADS_MAX} TLDs have long changes that are not applied yet"))
                .into())
        }
        None => Ok(()),
    }
}

pub(super) fn still_writing() -> Refusal {
    invalid("must wait until their last change is written; try again in a minute".into())
}

fn all(db: &impl Read) -> Result<Vec<(u64, ListChange)>, Fault> {
    db.range(&LIST_CHANGE, ..).collect()
}

/// The change of a TLD that is being uploaded, waits for its commit, or is being written; with its number.
///
/// # Errors
/// A storage fault.
pub fn list_change(db: &impl Read, zone: &str) -> Result<Option<(u64, ListChange)>, Fault> {
    Ok(all(db)?
        .into_iter()
        .find(|(_, change)| change.upload.zone == zone && change.state != ListState::Discarded))
}

impl Upload {
    /// Whether the TLD's lists have changed since the entries were compared with them.
    ///
    /// # Errors
    /// A storage fault.
    pub fn is_stale(&self, db: &impl Read) -> Result<bool, Fault> {
        let zone = DomainName::parse(&self.zone).map_or(Ok(None), |name| by_name(db, &name))?;
        zone.map_or(Ok(false), |zone| Ok(last_change(db, zone.id)? > Some(self.basis)))
    }
}

/// Puts a complete change into effect.
pub(super) fn commit(act: &mut Act<'_>, number: u64, name: &DomainName, zone: &Tld) -> Result<(), Stop> {
    let old = act.get(&LIST_CHANGE, &number)?.ok_or(Stop::Superseded)?;
    let is_complete = old.stored == old.upload.labels && old.upload.zone == name.as_str();
    if !is_complete || !old.is_staged(act.at) || old.upload.is_stale(act)? {
        return Err(Stop::Superseded);
    }
    if let Some(class) =
        old.classes.iter().find(|class| zone.policy.price.iter().all(|row| row.class != **class))
    {
        return Err(invalid(format!("must name classes with a price: {class} has none")).into());
    }
    let state = ListState::Committed(Commit { zone: zone.id, at: act.at, index: act.row.0 });
    Ok(write(act, number, Some(&old), Some(&ListChange { state, next: act.at, ..old.clone() }))?)
}

fn write(
    act: &mut Act<'_>,
    number: u64,
    old: Option<&ListChange>,
    new: Option<&ListChange>,
) -> Result<(), Fault> {
    match (old, new) {
        (None, Some(new)) => act.insert(&LIST_CHANGE, &number, new)?,
        (Some(old), Some(new)) => act.replace(&LIST_CHANGE, &number, old, new)?,
        (Some(old), None) => act.remove(&LIST_CHANGE, &number, old)?,
        (None, None) => {}
    }
    due::follow(act, &Object::ListChange(number), old.map(ListChange::step), new.map(ListChange::step))
}

/// When the next part of a change is written or discarded.
pub(crate) fn next_of_change(db: &impl Read, number: u64) -> Result<Option<Next>, Fault> {
    Ok(db.get(&LIST_CHANGE, &number)?.as_ref().map(ListChange::step))
}

/// Writes or discards the first part of a change. Returns the step's name in the journal.
pub(crate) fn turn_of_change(act: &mut Act<'_>, number: u64) -> Result<&'static str, Stop> {
    let old = act.get(&LIST_CHANGE, &number)?.ok_or(Stop::Superseded)?;
    let (state, name) = match old.state {
        ListState::Committed(_) => (old.state, "list_write"),
        ListState::Staged | ListState::Discarded => (ListState::Discarded, "list_discard"),
    };
    let Some((key, part)) = part_of(act, number, "")? else {
        write(act, number, Some(&old), None)?;
        return Ok(name);
    };
    if let ListState::Committed(commit) = state {
        part.0.iter().try_for_each(|(label, listed)| commit.write(act, label, listed))?;
    }
    act.remove(&LIST_PART, &key, &part)?;
    // one part for each log entry; and the next part queues behind whatever has fallen due since
    act.took(PART_LABELS_MAX);
    let next = Timestamp(act.header().state_time).max(act.at);
    let stored = old.stored.saturating_sub(part.0.len() as u64);
    write(act, number, Some(&old), Some(&ListChange { stored, state, next, ..old.clone() }))?;
    Ok(name)
}

impl Commit {
    /// The mark that an entry makes of a label's stored one.
    pub(super) fn mark(self, old: Option<&Mark>, Listed { kind, class, note }: Listed) -> Mark {
        Mark { kind, since: old.map_or(self.at, |old| old.since), note, class }
    }

    /// Writes an entry. In the history of the lists it belongs to the commit.
    fn write(self, act: &mut Act<'_>, label: &str, listed: &Listed) -> Result<(), Fault> {
        let key = (self.zone, label.to_owned());
        let old = act.get(&MARK, &key)?;
        store(act, (self.at, self.index), &key, old.as_ref(), &self.mark(old.as_ref(), listed.clone()))
            .map(drop)
    }
}

/// The change of a TLD that is in effect but not written completely; with its number.
pub(crate) fn pending(db: &impl Read, zone: u64) -> Result<Option<(u64, Commit)>, Fault> {
    let committed = db.whole(LIST_CHANGE.meta(), |db| {
        let commit = |(number, change): (u64, ListChange)| match change.state {
            ListState::Committed(commit) => Some((number, commit)),
            _ => None,
        };
        Ok(Vec::from_iter(all(db)?.into_iter().filter_map(commit)))
    })?;
    Ok(committed.iter().copied().find(|(_, commit)| commit.zone == zone))
}

type PartKey = (u64, String);

/// The only part that can have a label.
fn part_of(db: &impl Read, number: u64, label: &str) -> Result<Option<(PartKey, ListPart)>, Fault> {
    db.range(&LIST_PART, (number, label.to_owned())..(number + 1, String::new())).next().transpose()
}

/// What a change says about a label, unless that is written already.
pub(super) fn entry(db: &impl Read, number: u64, label: &str) -> Result<Option<Listed>, Fault> {
    let entries = part_of(db, number, label)?.into_iter().flat_map(|(_, part)| part.0);
    Ok(entries.into_iter().find(|(known, _)| known == label).map(|(_, listed)| listed))
}

/// The entries of a change that are not written yet and come after the label `after`, in order.
pub fn staged_entries<R: Read>(
    db: &R,
    number: u64,
    after: String,
) -> impl Iterator<Item = Result<(String, Listed), Fault>> {
    let keys = (Bound::Excluded((number, after.clone())), Bound::Excluded((number + 1, String::new())));
    db.range(&LIST_PART, keys).flat_map(move |row| match row {
        Ok((_, part)) => Vec::from_iter(part.0.into_iter().filter(|(label, _)| *label > after).map(Ok)),
        Err(fault) => vec![Err(fault)],
    })
}

/// Writes the pending entry of a label now, so that a later command can change its mark.
pub(crate) fn write_pending(act: &mut Act<'_>, (zone, label): &(u64, String)) -> Result<(), Fault> {
    let Some((number, commit)) = pending(act, *zone)? else { return Ok(()) };
    let Some((key, old)) = part_of(act, number, label)? else { return Ok(()) };
    let Some(position) = old.0.iter().position(|(known, _)| known == label) else { return Ok(()) };
    let mut new = old.clone();
    let (_, listed) = new.0.remove(position);
    commit.write(act, label, &listed)?;
    act.replace(&LIST_PART, &key, &old, &new)
}
