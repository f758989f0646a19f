//! Changes the tables of a TLD. Its A-labels get their new index labels in steps, beside the old ones. The old tables
//! stay in force until the last step, so no variant is ever missed. Most TLDs need only the step in the command itself.

use super::{IdnTableRef, TableSet, label_rows, stored_tables, table_set};
use crate::{
    DomainName, RuleError, TaskName, Timestamp, TldId,
    engine::{
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{DOMAIN, IDN_STATE, LABEL_ENTRY},
    },
    tld::Tld,
};
use serde::{Deserialize, Serialize};
use std::{ops::Bound, sync::Arc};
use storage::{Read, Record, StorageError};

/// How many domains or list entries one step reads.
const STEP_LABELS: usize = 500;
/// How many tables that a TLD no longer has stay published.
const RETIRED_MAX: usize = 100;
/// All A-labels sort between these two.
const A_LABELS: (&str, &str) = ("xn--", "xn-.");

/// The tables of a TLD that has, or had, any.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnState {
    /// The tables in force.
    active: Vec<IdnTableRef>,
    /// The last version of each table that was removed. Names may still cite it.
    retired: Vec<IdnTableRef>,
    change: Option<TableChange>,
}

impl Record for IdnState {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct TableChange {
    tld: DomainName,
    tables: Vec<IdnTableRef>,
    /// The last domain that was read, and then the last list entry.
    last_domain: Option<DomainName>,
    last_entry: Option<String>,
    next: Timestamp,
}

impl IdnState {
    pub(super) fn load(db: &impl Read, tld: TldId) -> Result<IdnState, StorageError> {
        Ok(db.get(&IDN_STATE, &tld)?.unwrap_or_default())
    }

    /// The tables in force; `None` if there are none.
    pub(super) fn active(&self, db: &impl Read) -> Result<Option<Arc<TableSet>>, StorageError> {
        (!self.active.is_empty()).then(|| table_set(db, &self.active)).transpose()
    }

    /// The tables that are about to come into force.
    pub(super) fn coming(&self, db: &impl Read) -> Result<Option<Arc<TableSet>>, StorageError> {
        self.change.as_ref().map(|change| table_set(db, &change.tables)).transpose()
    }

    /// Without the progress of a change, which names labels of the lists.
    pub(crate) fn into_public(self) -> IdnState {
        let IdnState { active, retired, change: _ } = self;
        IdnState { active, retired, change: None }
    }

    fn switch(&mut self, tables: Vec<IdnTableRef>) {
        let mut retired = std::mem::replace(&mut self.active, tables);
        retired.append(&mut self.retired);
        retired.retain(|old| self.active.iter().all(|table| !table.tag().eq_ignore_ascii_case(old.tag())));
        retired.truncate(RETIRED_MAX);
        (self.retired, self.change) = (retired, None);
    }

    fn next_task(&self) -> Option<ScheduledTask> {
        self.change.as_ref().map(|change| ScheduledTask { at: change.next, kind: TaskKind::Verification })
    }
}

/// The tables of a TLD's policy, and then the earlier ones that its names may still cite.
pub fn published_tables(db: &impl Read, tld: &Tld) -> Result<Vec<IdnTableRef>, StorageError> {
    let IdnState { active, retired, .. } = IdnState::load(db, tld.id)?;
    let current = &tld.policy.idn;
    let is_replaced =
        |old: &IdnTableRef| current.iter().any(|table| table.tag().eq_ignore_ascii_case(old.tag()));
    let earlier = active.into_iter().chain(retired).filter(|old| !is_replaced(old));
    Ok(current.iter().cloned().chain(earlier).collect())
}

/// Whether the tables of a TLD's policy are not in force yet.
pub fn is_reindexing(db: &impl Read, tld: TldId) -> Result<bool, StorageError> {
    Ok(IdnState::load(db, tld)?.change.is_some())
}

/// Begins the change to the tables of a new policy. It replaces a change that is under way.
///
/// # Errors
/// A table is not stored, or the tables make ASCII labels variants of each other.
pub(crate) fn change_tables(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: TldId,
    old: &[IdnTableRef],
    new: &[IdnTableRef],
) -> Result<(), RuleError> {
    if old == new {
        return Ok(());
    }
    stored_tables::ensure_usable(ctx, new)?;
    let mut state = IdnState::load(ctx, tld)?;
    if new.is_empty() {
        state.switch(Vec::new());
        return Ok(write(ctx, tld, Some(&state))?);
    }
    let tables = new.to_vec();
    let next = ctx.at;
    state.change = Some(TableChange { tld: name.clone(), tables, last_domain: None, last_entry: None, next });
    write(ctx, tld, Some(&state))?;
    run_task(ctx, tld).map(drop)
}

/// Removes what is kept about the tables of a TLD that has no names.
pub(crate) fn remove_tld(ctx: &mut RuleContext<'_>, tld: &Tld) -> Result<(), StorageError> {
    write(ctx, tld.id, None)
}

fn write(ctx: &mut RuleContext<'_>, tld: TldId, new: Option<&IdnState>) -> Result<(), StorageError> {
    let old = ctx.get(&IDN_STATE, &tld)?;
    ctx.set_row(&IDN_STATE, &tld, old.as_ref(), new)?;
    let old = old.and_then(|old| old.next_task());
    let new = new.and_then(IdnState::next_task);
    scheduler::reschedule(ctx, &TaskTarget::IdnIndex(tld), old, new)
}

pub(crate) fn next_task(db: &impl Read, tld: TldId) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(IdnState::load(db, tld)?.next_task())
}

/// Indexes the next labels, and puts the new tables into force after the last one. Returns the task's name in the
/// journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, tld: TldId) -> Result<TaskName, RuleError> {
    let mut state = IdnState::load(ctx, tld)?;
    let mut change = state.change.clone().ok_or(RuleError::Superseded)?;

    let first = change.last_domain.clone().unwrap_or_else(|| DomainName::prefix_bound(A_LABELS.0));
    let names = (Bound::Excluded(first), Bound::Excluded(DomainName::prefix_bound(A_LABELS.1)));
    let names: Vec<_> = ctx.row_keys(&DOMAIN, names).take(STEP_LABELS).collect::<Result<_, _>>()?;

    let first = change.last_entry.clone().unwrap_or_else(|| A_LABELS.0.to_owned());
    let entries = (Bound::Excluded((tld, first)), Bound::Excluded((tld, A_LABELS.1.to_owned())));
    let entries = ctx.row_keys(&LABEL_ENTRY, entries).take(STEP_LABELS - names.len());
    let entries: Vec<_> = entries.collect::<Result<_, _>>()?;

    let own = names.iter().filter(|name| name.is_child_of(&change.tld)).map(DomainName::label);
    for label in own.chain(entries.iter().map(|(_, label)| label.as_str())) {
        label_rows::index(ctx, &state, tld, label, true, None)?;
    }

    if names.len() + entries.len() < STEP_LABELS {
        state.switch(change.tables);
    } else {
        change.last_domain = names.last().cloned().or(change.last_domain);
        change.last_entry = entries.last().map(|(_, label)| label.clone()).or(change.last_entry);
        // one step for each log entry; and the next step queues behind whatever has fallen due since
        ctx.count_changed(STEP_LABELS);
        change.next = Timestamp(ctx.header().state_time).max(ctx.at);
        state.change = Some(change);
    }

    write(ctx, tld, Some(&state))?;
    Ok(TaskName::IdnIndex)
}
