//! Changes to a TLD's lists that are too long for one command. They take three steps:
//!
//! 1. [`ListStage`] stores the new entries in parts. Nothing takes effect, and the same upload can be resumed.
//! 2. [`crate::tld::PolicyApply`] commits them with the policy. From this command on, readers see all entries: they look
//!    into the parts first.
//! 3. Scheduled tasks move one part at a time into the table of labels. Readers notice nothing, so any leader can finish
//!    this at any pace.

use super::{list_versions::last_change, reserve_label::store};
use crate::{
    TaskName, TldId,
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{LABEL_ENTRY, LIST_CHANGE, LIST_PART},
    },
    tld::{LabelEntry, ListEntry, Tld, by_name, policy::apply_with_name_lists::validate_note},
    types::{
        domain_name::DomainName,
        time::{DAY_MS, Timestamp},
    },
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::Bound};
use storage::{Read, Record, StorageError};

/// How many labels a part can have. Writing them takes about a hundredth of a second.
pub const PART_LABELS_MAX: usize = 1000;
/// How many TLDs can have a change that is not committed yet.
const UPLOADS_MAX: usize = 20;
/// How long such a change is kept: a day longer than its approval can wait.
const KEPT_MS: i64 = crate::auth::approval::LIFETIME_MS + DAY_MS;

/// A long change to the lists of a TLD. Its key is the log index of its first part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListChange {
    pub upload: ListUpload,
    /// How many labels its parts have now.
    pub stored: u64,
    /// The last label so far.
    last: String,
    /// The price classes of its labels.
    classes: BTreeSet<Box<str>>,
    pub state: ListState,
    /// When its next task is due: a part is written or discarded.
    next: Timestamp,
}

impl Record for ListChange {}

/// Identifies the content of a change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListUpload {
    pub tld: String,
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
    Committed(ListCommit),
    Discarded,
}

/// The command that put a change into effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListCommit {
    /// The id of the TLD.
    pub tld: TldId,
    pub at: Timestamp,
    pub index: u64,
}

/// Entries, sorted by label. Its key has the last label that it was uploaded with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListPart(Vec<(String, ListEntry)>);

impl Record for ListPart {}

/// Stores the next part of a change. A first part replaces the TLD's other change that is not committed. A part that is
/// stored already only extends the time for which the change is kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListStage {
    pub upload: ListUpload,
    /// How many labels come before these.
    pub offset: u64,
    pub labels: Vec<(String, ListEntry)>,
}

impl Rule for ListStage {
    fn object(&self) -> String {
        self.upload.tld.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        CommandField::Object.parse_name(&self.upload.tld)?;

        let (number, old) = match list_change(ctx, &self.upload.tld)? {
            Some((number, old)) if old.upload == self.upload && old.is_staged(ctx.at) => (number, Some(old)),
            _ if self.offset > 0 => return Err(RuleError::Superseded),
            other => {
                discard_previous(ctx, other)?;
                (ctx.row.0, None)
            }
        };

        let mut new = old.clone().unwrap_or_else(|| ListChange {
            upload: self.upload.clone(),
            stored: 0,
            last: String::new(),
            classes: BTreeSet::new(),
            state: ListState::Staged,
            next: ctx.at,
        });
        new.next = ctx.at.plus_ms(KEPT_MS);

        if self.offset > new.stored {
            return Err(RuleError::Superseded);
        }
        if self.offset == new.stored && !self.labels.is_empty() {
            new.append(&self.labels)?;
            ctx.insert(&LIST_PART, &(number, new.last.clone()), &ListPart(self.labels.clone()))?;
        }

        write(ctx, number, old.as_ref(), Some(&new))?;
        Ok(Reply::Ok)
    }
}

impl ListChange {
    /// Whether it can still be completed and committed.
    pub fn is_staged(&self, at: Timestamp) -> bool {
        self.state == ListState::Staged && at < self.next
    }

    fn append(&mut self, labels: &[(String, ListEntry)]) -> Result<(), Refusal> {
        self.stored += labels.len() as u64;
        if labels.len() > PART_LABELS_MAX || self.stored > self.upload.labels {
            return Err(invalid(format!(
                "must come in parts of at most {PART_LABELS_MAX} labels, as announced"
            )));
        }
        for (label, listed) in labels {
            if *label <= self.last {
                return Err(invalid(format!("must be sorted by label: {label} is out of order")));
            }
            validate_note(label, listed)?;
            self.classes.extend(listed.class.clone());
            self.last.clone_from(label);
        }
        Ok(())
    }

    fn next_task(&self) -> ScheduledTask {
        ScheduledTask { at: self.next, kind: TaskKind::Verification }
    }
}

pub(crate) fn invalid(reason: String) -> Refusal {
    Refusal::TldInvalid { field: "lists".into(), reason }
}

/// Prepares for a new change of a TLD whose present one is `other`.
fn discard_previous(ctx: &mut RuleContext<'_>, other: Option<(u64, ListChange)>) -> Result<(), RuleError> {
    match other {
        Some((_, ListChange { state: ListState::Committed(_), .. })) => Err(still_writing().into()),
        Some((number, old)) => {
            let new = ListChange { state: ListState::Discarded, next: ctx.at, ..old.clone() };
            Ok(write(ctx, number, Some(&old), Some(&new))?)
        }
        None if all(ctx)?.iter().filter(|(_, change)| change.is_staged(ctx.at)).count() >= UPLOADS_MAX => {
            Err(invalid(format!("must wait: {UPLOADS_MAX} TLDs have long changes that are not applied yet"))
                .into())
        }
        None => Ok(()),
    }
}

pub(crate) fn still_writing() -> Refusal {
    invalid("must wait until their last change is written; try again in a minute".into())
}

fn all(db: &impl Read) -> Result<Vec<(u64, ListChange)>, StorageError> {
    db.range(&LIST_CHANGE, ..).collect()
}

/// The change of a TLD that is being uploaded, waits for its commit, or is being written; with its number.
pub fn list_change(db: &impl Read, tld: &str) -> Result<Option<(u64, ListChange)>, StorageError> {
    Ok(all(db)?
        .into_iter()
        .find(|(_, change)| change.upload.tld == tld && change.state != ListState::Discarded))
}

impl ListUpload {
    /// Whether the TLD's lists have changed since the entries were compared with them.
    pub fn is_stale(&self, db: &impl Read) -> Result<bool, StorageError> {
        let tld = DomainName::parse(&self.tld).map_or(Ok(None), |name| by_name(db, &name))?;
        tld.map_or(Ok(false), |tld| Ok(last_change(db, tld.id)? > Some(self.basis)))
    }
}

/// Puts a complete change into effect.
pub(crate) fn commit(
    ctx: &mut RuleContext<'_>,
    number: u64,
    name: &DomainName,
    tld: &Tld,
) -> Result<(), RuleError> {
    let old = ctx.get(&LIST_CHANGE, &number)?.ok_or(RuleError::Superseded)?;
    let is_complete = old.stored == old.upload.labels && old.upload.tld == name.as_str();
    if !is_complete || !old.is_staged(ctx.at) || old.upload.is_stale(ctx)? {
        return Err(RuleError::Superseded);
    }
    if let Some(class) =
        old.classes.iter().find(|class| tld.policy.price.iter().all(|row| row.class != **class))
    {
        return Err(invalid(format!("must name classes with a price: {class} has none")).into());
    }
    let state = ListState::Committed(ListCommit { tld: tld.id, at: ctx.at, index: ctx.row.0 });
    Ok(write(ctx, number, Some(&old), Some(&ListChange { state, next: ctx.at, ..old.clone() }))?)
}

fn write(
    ctx: &mut RuleContext<'_>,
    number: u64,
    old: Option<&ListChange>,
    new: Option<&ListChange>,
) -> Result<(), StorageError> {
    match (old, new) {
        (None, Some(new)) => ctx.insert(&LIST_CHANGE, &number, new)?,
        (Some(old), Some(new)) => ctx.replace(&LIST_CHANGE, &number, old, new)?,
        (Some(old), None) => ctx.remove(&LIST_CHANGE, &number, old)?,
        (None, None) => {}
    }
    scheduler::reschedule(
        ctx,
        &TaskTarget::ListChange(number),
        old.map(ListChange::next_task),
        new.map(ListChange::next_task),
    )
}

/// When the next part of a change is written or discarded.
pub(crate) fn next_list_task(db: &impl Read, number: u64) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&LIST_CHANGE, &number)?.as_ref().map(ListChange::next_task))
}

/// Writes or discards the first part of a change. Returns the task's name in the journal.
pub(crate) fn run_list_task(ctx: &mut RuleContext<'_>, number: u64) -> Result<TaskName, RuleError> {
    let old = ctx.get(&LIST_CHANGE, &number)?.ok_or(RuleError::Superseded)?;
    let (state, name) = match old.state {
        ListState::Committed(_) => (old.state, TaskName::ListWrite),
        ListState::Staged | ListState::Discarded => (ListState::Discarded, TaskName::ListDiscard),
    };
    let Some((key, part)) = part_of(ctx, number, "")? else {
        write(ctx, number, Some(&old), None)?;
        return Ok(name);
    };
    if let ListState::Committed(commit) = state {
        part.0.iter().try_for_each(|(label, listed)| commit.write(ctx, label, listed))?;
    }
    ctx.remove(&LIST_PART, &key, &part)?;
    // one part for each log entry; and the next part queues behind whatever has fallen due since
    ctx.count_changed(PART_LABELS_MAX);
    let next = Timestamp(ctx.header().state_time).max(ctx.at);
    let stored = old.stored.saturating_sub(part.0.len() as u64);
    write(ctx, number, Some(&old), Some(&ListChange { stored, state, next, ..old.clone() }))?;
    Ok(name)
}

impl ListCommit {
    /// The result of applying a list entry to a label's stored entry.
    pub(super) fn merge(
        self,
        old: Option<&LabelEntry>,
        ListEntry { kind, class, note }: ListEntry,
    ) -> LabelEntry {
        LabelEntry { kind, since: old.map_or(self.at, |old| old.since), note, class }
    }

    /// Writes an entry. In the history of the lists it belongs to the commit.
    fn write(self, ctx: &mut RuleContext<'_>, label: &str, listed: &ListEntry) -> Result<(), StorageError> {
        let key = (self.tld, label.to_owned());
        let old = ctx.get(&LABEL_ENTRY, &key)?;
        store(ctx, self.at, self.index, &key, old.as_ref(), &self.merge(old.as_ref(), listed.clone()))
            .map(drop)
    }
}

/// The change of a TLD that is in effect but not written completely; with its number.
pub(crate) fn pending(db: &impl Read, tld: TldId) -> Result<Option<(u64, ListCommit)>, StorageError> {
    let committed = db.cached(LIST_CHANGE.meta(), |db| {
        let commit = |(number, change): (u64, ListChange)| match change.state {
            ListState::Committed(commit) => Some((number, commit)),
            _ => None,
        };
        Ok(Vec::from_iter(all(db)?.into_iter().filter_map(commit)))
    })?;
    Ok(committed.iter().copied().find(|(_, commit)| commit.tld == tld))
}

type PartKey = (u64, String);

/// The only part that can have a label.
fn part_of(db: &impl Read, number: u64, label: &str) -> Result<Option<(PartKey, ListPart)>, StorageError> {
    db.range(&LIST_PART, (number, label.to_owned())..(number + 1, String::new())).next().transpose()
}

/// Looks labels up in the parts of one state. It keeps the last part, so sorted labels cost one read for each part.
#[derive(Default)]
pub(crate) struct PartReader {
    /// The change and the label for which that part was read.
    read_for: Option<(u64, String)>,
    part: Option<(PartKey, ListPart)>,
}

impl PartReader {
    /// What a change says about a label, unless that is written already.
    pub(super) fn entry(
        &mut self,
        db: &impl Read,
        number: u64,
        label: &str,
    ) -> Result<Option<ListEntry>, StorageError> {
        let is_after_start =
            self.read_for.as_ref().is_some_and(|(own, first)| *own == number && first.as_str() <= label);
        let is_before_end = self.part.as_ref().is_none_or(|((_, last), _)| label <= last.as_str());
        if !is_after_start || !is_before_end {
            self.part = part_of(db, number, label)?;
            self.read_for = Some((number, label.to_owned()));
        }

        let Some((_, ListPart(entries))) = &self.part else { return Ok(None) };
        let position = entries.binary_search_by(|(known, _)| known.as_str().cmp(label));
        Ok(position.ok().map(|position| entries[position].1.clone()))
    }
}

/// The entries of a change that are not written yet and come after the label `after`, in order.
pub fn staged_entries<R: Read>(
    db: &R,
    number: u64,
    after: String,
) -> impl Iterator<Item = Result<(String, ListEntry), StorageError>> {
    let keys = (Bound::Excluded((number, after.clone())), Bound::Excluded((number + 1, String::new())));
    db.range(&LIST_PART, keys).flat_map(move |row| match row {
        Ok((_, part)) => Vec::from_iter(part.0.into_iter().filter(|(label, _)| *label > after).map(Ok)),
        Err(error) => vec![Err(error)],
    })
}

/// Writes the pending entry of a label now, so that a later command can change it.
pub(crate) fn write_pending(ctx: &mut RuleContext<'_>, key: &(TldId, String)) -> Result<(), StorageError> {
    let (tld, label) = key;
    let Some((number, commit)) = pending(ctx, *tld)? else { return Ok(()) };
    let Some((key, old)) = part_of(ctx, number, label)? else { return Ok(()) };
    let Some(position) = old.0.iter().position(|(known, _)| known == label) else { return Ok(()) };
    let mut new = old.clone();
    let (_, listed) = new.0.remove(position);
    commit.write(ctx, label, &listed)?;
    ctx.replace(&LIST_PART, &key, &old, &new)
}
