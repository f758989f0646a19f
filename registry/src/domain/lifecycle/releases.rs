//! Remembers when a name was released, for as long as its drop fee lasts. Only a TLD with `drop_fee` has such rows.
//!
//! The amounts and the length of a step are those of the present policy.

use crate::{
    DomainName, RuleError, TaskName, Timestamp,
    billing::{EarlyAccess, LaunchPhase},
    domain::{Domain, find_effective, last_purge},
    engine::{
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{DOMAIN, JOURNAL, RELEASED_LABEL},
    },
    idn,
    tld::{self, NameLocation, Tld},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError, View};

/// A TLD, and a label or an index label.
type LabelKey = (DomainName, String);

/// The last release of a label, or of one of its variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleasedLabel {
    released: Timestamp,
    /// When the last step ends, unless the policy has changed since.
    until: Timestamp,
    /// `false`: only variants of the label were released.
    was_registered: bool,
}

impl Record for ReleasedLabel {}

impl ReleasedLabel {
    /// Its kind lets the purges of the same instant run first.
    fn task(&self) -> ScheduledTask {
        ScheduledTask { at: self.until, kind: TaskKind::Verification }
    }
}

/// The steps of the drop fee that a create at `at` pays; `None` if it pays none. Only the purges that have run
/// count.
pub(crate) fn stored_drop_fee(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    at: Timestamp,
) -> Result<Option<EarlyAccess>, StorageError> {
    if tld.policy.drop_fee.is_none() {
        return Ok(None);
    }
    Ok(last_release(db, tld, name)?.and_then(|released| drop_fee_from(tld, name, released, at)))
}

/// The steps of the drop fee that a create at `at` pays; `None` if it pays none. Overdue purges count as done.
pub fn drop_fee(
    db: &View,
    tld: &Tld,
    name: &DomainName,
    at: Timestamp,
) -> Result<Option<EarlyAccess>, StorageError> {
    if tld.policy.drop_fee.is_none() {
        return Ok(None);
    }

    let mut released = last_release(db, tld, name)?;
    for member in idn::registered_variants(db, tld, name)?.into_iter().chain([name.clone()]) {
        if db.has(&DOMAIN, &member)? && find_effective(db, &member)?.is_none() {
            let later = scheduler::state_after_overdue(db, &TaskTarget::Domain(member))?;
            released = released.max(last_release(&later, tld, name)?);
        }
    }
    Ok(released.and_then(|released| drop_fee_from(tld, name, released, at)))
}

/// The same for a deleted domain, if it is released and created at `at`.
pub(crate) fn drop_fee_at_release(
    db: &View,
    tld: &Tld,
    name: &DomainName,
    domain: &Domain,
    at: Timestamp,
) -> Result<Option<EarlyAccess>, StorageError> {
    if starts_steps(tld, domain, at) {
        Ok(drop_fee_from(tld, name, at, at))
    } else {
        drop_fee(db, tld, name, at)
    }
}

/// The steps of a name with this time of release, if a create at `at` pays one of them.
pub(crate) fn drop_fee_from(
    tld: &Tld,
    name: &DomainName,
    released: Timestamp,
    at: Timestamp,
) -> Option<EarlyAccess> {
    let steps = tld.policy.drop_fee.as_ref()?.starting_at(released);
    // Applications don't race, and their price is agreed in advance.
    let is_application = tld.policy.phase_for(name.label(), at).is_some_and(LaunchPhase::takes_applications);
    (at < steps.until() && !is_application).then_some(steps)
}

/// Whether a step of a free name's drop fee has ended while the name was reserved. The steps count from the purge, so
/// unreserving it at `at` doesn't begin them again.
pub fn has_missed_drop_fee(
    db: &View,
    tld: &Tld,
    name: &DomainName,
    at: Timestamp,
) -> Result<bool, StorageError> {
    let Some(fee) = &tld.policy.drop_fee else { return Ok(false) };
    let Some(key) = last_purge(db, name)? else { return Ok(false) };
    let Some(purge) = db.get(&JOURNAL, &key)? else { return Ok(false) };
    let Some(entry) = tld::label_entry(db, tld, name)? else { return Ok(false) };
    if entry.kind.is_none() || db.has(&DOMAIN, name)? {
        return Ok(false);
    }

    let steps = fee.starting_at(purge.due.unwrap_or(purge.at));
    let reserved = entry.since.max(steps.from);
    Ok(reserved < steps.until() && steps.step_end(reserved) <= at)
}

/// The names of a TLD whose release is remembered. They may be registered again.
pub(crate) fn released_names(db: &View, tld_name: &DomainName) -> Result<Vec<DomainName>, StorageError> {
    let mut names = Vec::new();
    for row in db.range(&RELEASED_LABEL, (tld_name.clone(), String::new())..) {
        let ((parent, label), row) = row?;
        if parent != *tld_name {
            break;
        }
        if row.was_registered {
            names.extend(parent.child(&label));
        }
    }
    Ok(names)
}

fn last_release(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<Option<Timestamp>, StorageError> {
    let mut last = None;
    for key in keys(db, tld, name)? {
        last = last.max(db.get(&RELEASED_LABEL, &key)?.map(|row| row.released));
    }
    Ok(last)
}

/// Variants share their index label. An A-label also has a row of its own, which outlasts a change of the IDN tables.
fn keys(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<Vec<LabelKey>, StorageError> {
    let mut labels = vec![name.label().to_owned()];
    if let Some(unicode) = idn::u_label(name.label()) {
        labels.extend(idn::index_label(db, tld, &unicode)?);
    }
    Ok(labels.into_iter().filter_map(|label| Some((name.parent()?, label))).collect())
}

/// Starts the steps for a domain that is being purged.
pub(super) fn record(ctx: &mut RuleContext<'_>, name: &DomainName, domain: &Domain) -> Result<(), RuleError> {
    let NameLocation::Registrable { tld, .. } = tld::locate(ctx, name)? else { return Ok(()) };
    let Some(fee) = &tld.policy.drop_fee else { return Ok(()) };
    if !starts_steps(&tld, domain, ctx.at) {
        return Ok(());
    }

    for key in keys(ctx, &tld, name)? {
        let mut released = ctx.at;
        let mut was_registered = key.1 == name.label();
        if let Some(old) = ctx.get(&RELEASED_LABEL, &key)? {
            if ctx.comes_after(old.task(), || target(&key)) {
                return Err(RuleError::Overdue(target(&key)));
            }
            // The overdue purges of two variants can run in either order.
            released = released.max(old.released);
            was_registered |= old.was_registered;
        }
        let until = fee.starting_at(released).until();
        write(ctx, &key, Some(&ReleasedLabel { released, until, was_registered }))?;
    }
    Ok(())
}

/// A delete in the add grace period starts none, or a registrar could put the fee on any free name at no cost.
pub(crate) fn starts_steps(tld: &Tld, domain: &Domain, purge: Timestamp) -> bool {
    !domain.is_new(tld, purge) && !domain.safeguards.is_create_refunded
}

fn target((tld_name, label): &LabelKey) -> TaskTarget {
    TaskTarget::ReleasedLabel(tld_name.clone(), label.clone())
}

fn write(ctx: &mut RuleContext<'_>, key: &LabelKey, new: Option<&ReleasedLabel>) -> Result<(), StorageError> {
    let old = ctx.get(&RELEASED_LABEL, key)?;
    ctx.set_row(&RELEASED_LABEL, key, old.as_ref(), new)?;
    scheduler::reschedule(
        ctx,
        &target(key),
        old.as_ref().map(ReleasedLabel::task),
        new.map(ReleasedLabel::task),
    )
}

pub(crate) fn next_task(
    db: &impl Read,
    tld_name: &DomainName,
    label: &str,
) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&RELEASED_LABEL, &(tld_name.clone(), label.to_owned()))?.map(|row| row.task()))
}

/// Forgets a release, unless the policy has made the steps last longer.
pub(crate) fn run_task(
    ctx: &mut RuleContext<'_>,
    tld_name: &DomainName,
    label: &str,
) -> Result<TaskName, RuleError> {
    let key = (tld_name.clone(), label.to_owned());
    let old = ctx.get(&RELEASED_LABEL, &key)?.ok_or(RuleError::Superseded)?;
    let fee = tld::by_name(ctx, tld_name)?.and_then(|tld| tld.policy.drop_fee);

    let until = fee.map_or(ctx.at, |fee| fee.starting_at(old.released).until());
    if until > ctx.at {
        write(ctx, &key, Some(&ReleasedLabel { until, ..old }))?;
        return Ok(TaskName::Defer);
    }
    write(ctx, &key, None)?;
    Ok(TaskName::DropFeeEnd)
}
