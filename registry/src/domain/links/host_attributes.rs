//! Which domains have a host attribute below another domain. An attribute is only a name, so without this index it would
//! outlive that domain, and lead to its next registrant.
//!
//! Attributes outside the repository's TLDs have no entry, and so cost a create nothing. When the index begins, and after
//! a new TLD, a scheduled task reads all domains for entries that are missing.

use crate::{
    DomainName, Feature, RuleError, TaskName, Timestamp,
    domain::HostAttribute,
    engine::{
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{ATTRIBUTE_LINK, ATTRIBUTE_SCAN, DOMAIN},
    },
    indexes::reversed,
    restriction,
    tld::{self, HostModel},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::Bound};
use storage::{Read, Record, StorageError};

/// How many domains one step of the scan reads.
const SCANNED_MAX: usize = 2000;

type Key = (String, DomainName);

/// With the final dot, the keys of a name and of all names below it have the same beginning.
fn key(server: &DomainName, user: &DomainName) -> Key {
    (reversed(server.as_str()) + ".", user.clone())
}

pub(crate) fn server_of(key: &Key) -> DomainName {
    DomainName::prefix_bound(&reversed(key.0.trim_end_matches('.')))
}

/// The attributes of a domain, with those that a case has replaced or may bring back.
fn servers(db: &impl Read, user: &DomainName) -> Result<BTreeSet<DomainName>, StorageError> {
    let Some(domain) = db.get(&DOMAIN, user)? else { return Ok(BTreeSet::new()) };
    let restrictions = restriction::by_name(db, user)?;
    let all = domain.attributes.iter().chain(restrictions.iter().flat_map(|row| row.attributes()));
    Ok(all.map(|attribute| attribute.name.clone()).collect())
}

fn is_below_other(db: &impl Read, server: &DomainName, user: &DomainName) -> Result<bool, StorageError> {
    Ok(tld::locate(db, server)?.registrable().is_some_and(|above| above != *user))
}

/// The entries that a domain needs.
pub(crate) fn entries(db: &impl Read, user: &DomainName) -> Result<Vec<(Key, ())>, StorageError> {
    let mut all = Vec::new();
    for server in servers(db, user)? {
        if is_below_other(db, &server, user)? {
            all.push((key(&server, user), ()));
        }
    }
    Ok(all)
}

/// An entry stays right if the TLD of its server is deleted.
pub(crate) fn is_used(db: &impl Read, key: &Key) -> Result<bool, StorageError> {
    Ok(servers(db, &key.1)?.contains(&server_of(key)))
}

/// The attributes at or below a name, each with the domain that has it.
pub(crate) fn below(
    db: &impl Read,
    name: &DomainName,
) -> impl Iterator<Item = Result<(DomainName, DomainName), StorageError>> {
    // the slash is the character after the dot
    let bound = |end: &str| (reversed(name.as_str()) + end, DomainName::lowest());
    db.keys(&ATTRIBUTE_LINK, bound(".")..bound("/")).map(|key| key.map(|key| (server_of(&key), key.1)))
}

/// Each server that has an entry, once.
pub(crate) fn all_servers(db: &impl Read) -> Result<Vec<DomainName>, StorageError> {
    let mut servers = Vec::new();
    let mut from = String::new();
    while let Some(key) = db.keys(&ATTRIBUTE_LINK, (from, DomainName::lowest())..).next().transpose()? {
        servers.push(server_of(&key));
        // the space sorts before every character of a name
        from = key.0 + " ";
    }
    Ok(servers)
}

/// Call this after a write of the domain or of its restrictions, with the attributes of that row before it.
pub(crate) fn update<'a>(
    ctx: &mut RuleContext<'_>,
    user: &DomainName,
    old: impl Iterator<Item = &'a HostAttribute>,
) -> Result<(), StorageError> {
    if !Feature::PurgeEndsAllReferences.is_on(&*ctx)? {
        return Ok(());
    }
    for attribute in old {
        remove_unused(ctx, &attribute.name, user)?;
    }
    for (key, ()) in entries(&*ctx, user)? {
        if !ctx.contains(&ATTRIBUTE_LINK, &key)? {
            ctx.add(&ATTRIBUTE_LINK, &key)?;
        }
    }
    Ok(())
}

pub(crate) fn remove_unused(
    ctx: &mut RuleContext<'_>,
    server: &DomainName,
    user: &DomainName,
) -> Result<(), StorageError> {
    let key = key(server, user);
    if ctx.contains(&ATTRIBUTE_LINK, &key)? && !is_used(&*ctx, &key)? {
        ctx.remove_key(&ATTRIBUTE_LINK, &key)?;
    }
    Ok(())
}

/// A running search for missing entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttributeScan {
    since: Timestamp,
    after: Option<DomainName>,
}

impl Record for AttributeScan {}

impl AttributeScan {
    fn task(&self) -> ScheduledTask {
        ScheduledTask { at: self.since, kind: TaskKind::Lifecycle }
    }
}

pub(crate) fn next_task(db: &impl Read) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&ATTRIBUTE_SCAN, &0)?.as_ref().map(AttributeScan::task))
}

pub(crate) fn is_complete(db: &impl Read) -> Result<bool, StorageError> {
    Ok(Feature::PurgeEndsAllReferences.is_on(db)? && next_task(db)?.is_none())
}

/// # Errors
/// [`RuleError::Overdue`] while entries may be missing.
pub(crate) fn ensure_complete(ctx: &RuleContext<'_>) -> Result<(), RuleError> {
    match next_task(ctx)? {
        Some(task) if ctx.comes_after(task, || TaskTarget::AttributeScan) => {
            Err(RuleError::Overdue(TaskTarget::AttributeScan))
        }
        _ => Ok(()),
    }
}

/// Takes the first step at once, so that a small registry needs no task.
pub(crate) fn start_scan(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let has_attributes = tld::any_policy(&*ctx, |policy| policy.hosts == HostModel::Attributes)?;
    if has_attributes && Feature::PurgeEndsAllReferences.is_on(&*ctx)? {
        // Purges that wait for a running scan must go on waiting.
        let since = next_task(&*ctx)?.map_or(ctx.at, |task| task.at);
        scan(ctx, AttributeScan { since, after: None })?;
    }
    Ok(())
}

pub(crate) fn run_task(ctx: &mut RuleContext<'_>) -> Result<TaskName, StorageError> {
    if let Some(position) = ctx.get(&ATTRIBUTE_SCAN, &0)? {
        scan(ctx, position)?;
    }
    // One step is the work of a whole tick.
    ctx.count_changed(scheduler::TICK_MAX.into());
    Ok(TaskName::AttributeScan)
}

fn scan(
    ctx: &mut RuleContext<'_>,
    AttributeScan { since, after }: AttributeScan,
) -> Result<(), StorageError> {
    let from = after.map_or(Bound::Unbounded, Bound::Excluded);
    let names = ctx.row_keys(&DOMAIN, (from, Bound::Unbounded)).take(SCANNED_MAX);
    let mut names: Vec<DomainName> = names.collect::<Result<_, _>>()?;
    for name in &names {
        update(ctx, name, [].iter())?;
    }

    let old = ctx.get(&ATTRIBUTE_SCAN, &0)?;
    let new = (names.len() == SCANNED_MAX).then(|| AttributeScan { since, after: names.pop() });
    ctx.set_row(&ATTRIBUTE_SCAN, &0, old.as_ref(), new.as_ref())?;
    let [was, is] = [old, new].map(|scan| scan.as_ref().map(AttributeScan::task));
    scheduler::reschedule(ctx, &TaskTarget::AttributeScan, was, is)
}
