//! The limit on names deleted in their add grace period (ICANN's AGP limits policy). Deletions beyond the limit are
//! charged again at the end of the month, the latest ones first.

use super::charges_of_command::entry;
use crate::{
    RegistrarId, TaskName, TldId,
    billing::{LedgerEntry, LedgerEntryKind, Money},
    engine::{
        event::EventKey,
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskTarget},
        tables::{ADD_GRACE, ADD_GRACE_DELETED},
    },
    tld,
    types::time::{Month, Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many names one step processes.
const STEP: u32 = 100;

/// The new domains of a registrar in one TLD and month.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgpCounts {
    /// Names that were kept, and whose add grace period ends in this month.
    pub kept: u32,
    /// Names that were deleted and refunded in this month, and not processed yet.
    pub deleted: u32,
}

impl Record for AgpCounts {}

/// A domain that was refunded in its add grace period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgpRefund {
    pub money: Money,
    pub years: u8,
    pub class: Option<Box<str>>,
    pub charge: Option<EventKey>,
}

impl Record for AgpRefund {}

type MonthKey = (RegistrarId, TldId, Month);

fn change(
    ctx: &mut RuleContext<'_>,
    key: MonthKey,
    with: impl FnOnce(&mut AgpCounts),
) -> Result<AgpCounts, StorageError> {
    let old = ctx.get(&ADD_GRACE, &key)?;
    let mut new = old.unwrap_or_default();
    with(&mut new);
    match old {
        Some(old) => ctx.replace(&ADD_GRACE, &key, &old, &new)?,
        None => ctx.insert(&ADD_GRACE, &key, &new)?,
    }
    Ok(new)
}

/// Changes the number of names that were kept.
pub(super) fn count_kept(
    ctx: &mut RuleContext<'_>,
    registrar: RegistrarId,
    tld: TldId,
    month: Month,
    change_by: i32,
) -> Result<(), StorageError> {
    change(ctx, (registrar, tld, month), |names| names.kept = names.kept.saturating_add_signed(change_by))?;
    Ok(())
}

/// Records that a name was deleted in its add grace period, which would have ended at `until`.
pub(super) fn record_refund(
    ctx: &mut RuleContext<'_>,
    refund: &LedgerEntry,
    until: Timestamp,
) -> Result<(), StorageError> {
    count_kept(ctx, refund.registrar, refund.tld, Month::of(until), -1)?;
    let key = (refund.registrar, refund.tld, Month::of(ctx.at));
    let names = change(ctx, key, |names| names.deleted += 1)?;
    let LedgerEntry { money, years, ref class, charge, .. } = *refund;
    let row = AgpRefund { money, years, class: class.clone(), charge };
    ctx.insert(&ADD_GRACE_DELETED, &(key.0, key.1, key.2, names.deleted), &row)?;
    if names.deleted == 1 {
        scheduler::reschedule(ctx, &TaskTarget::AddGrace(key.0, key.1, key.2), None, Some(end_of(key.2)))?;
    }
    Ok(())
}

fn end_of(month: Month) -> ScheduledTask {
    ScheduledTask { at: month.next().start(), kind: scheduler::TaskKind::Lifecycle }
}

/// When a month is processed; `None`: nothing is left to process.
pub(crate) fn next_task(db: &impl Read, key: MonthKey) -> Result<Option<ScheduledTask>, StorageError> {
    let names = db.get(&ADD_GRACE, &key)?.unwrap_or_default();
    Ok((names.deleted > 0).then(|| end_of(key.2)))
}

/// Processes some names of a month, the latest first.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, key: MonthKey) -> Result<TaskName, RuleError> {
    let (registrar, zone, month) = key;
    let names = ctx.get(&ADD_GRACE, &key)?.unwrap_or_default();
    let free = match tld::by_id(ctx, zone)? {
        Some((_, tld)) => {
            let share = u64::from(names.kept) * u64::from(tld.policy.agp_percent) / 100;
            tld.policy.agp_free.max(u32::try_from(share).unwrap_or(u32::MAX))
        }
        None => u32::MAX,
    };

    let beyond = names.deleted.saturating_sub(free);
    let count = if beyond > 0 { beyond } else { names.deleted }.min(STEP);
    for n in (names.deleted - count + 1..=names.deleted).rev() {
        let refund_key = (registrar, zone, month, n);
        let Some(row) = ctx.get(&ADD_GRACE_DELETED, &refund_key)? else { continue };
        ctx.remove(&ADD_GRACE_DELETED, &refund_key, &row)?;
        if beyond > 0 {
            let money = Money { units: -row.money.units, ..row.money };
            let charge = entry(registrar, LedgerEntryKind::AddGrace, money);
            ctx.charge_again(LedgerEntry {
                tld: zone,
                years: row.years,
                class: row.class,
                list_price: row.money.units,
                ..charge
            });
        }
    }

    let left = change(ctx, key, |names| names.deleted -= count)?;
    if left.deleted == 0 {
        scheduler::reschedule(ctx, &TaskTarget::AddGrace(registrar, zone, month), Some(end_of(month)), None)?;
    }
    Ok(TaskName::AddGraceLimit)
}
