//! The deleted domains of a TLD, with the time at which each name is free.

use super::row_lookups::state_time;
use crate::{
    DomainName, Timestamp,
    domain::{self, DomainStage},
    engine::{scheduler::TaskTarget, tables::DUE},
    indexes,
    tld::{self, Tld},
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, View};

/// How many names a drop list has at most. Those that are released last are left out.
pub const DROP_LIST_MAX: usize = 1_000_000;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DroppingName {
    pub release: Timestamp,
    pub name: DomainName,
    /// Whether it is in its redemption period, and so may never be released.
    pub is_restorable: bool,
    /// When the steps of its drop fee begin; `None`: it has none.
    pub fee_start: Option<Timestamp>,
}

/// The names that will be free, earliest first. Reserved and blocked ones won't. A free name stays on the list while it
/// has a drop fee.
///
/// Until the indexes are complete, this reads the scheduled tasks as far ahead as the TLD's periods reach, which takes
/// seconds in a large registry.
pub fn drop_list(
    db: &View,
    tld_name: &DomainName,
    tld: &Tld,
) -> Result<BTreeSet<DroppingName>, StorageError> {
    let policy = &tld.policy;
    let now = state_time(db);
    let is_indexed = indexes::has_objects(db)?;

    // The index lacks only the domains that an overdue task will delete.
    let days = policy.redemption_days.max(domain::HELD_RELEASE_DAYS);
    let last_release = policy.release_time(tld.defer(now).plus_days(days));
    let horizon = if is_indexed { now } else { last_release };
    let tasks = db.keys(&DUE, ..(horizon.plus_ms(1).0, 0, TaskTarget::Domain(DomainName::lowest())));
    let due = tasks.filter_map(|key| match key {
        Ok((.., TaskTarget::Domain(name))) => name.is_child_of(tld_name).then_some(Ok(name)),
        Ok(_) => None,
        Err(error) => Some(Err(error)),
    });
    let deleted = is_indexed.then(|| indexes::dropping_domains(db, tld_name));
    let released = domain::releases::released_names(db, tld_name)?.into_iter().map(Ok);

    let mut list = BTreeSet::new();
    for name in due.chain(deleted.into_iter().flatten()).chain(released) {
        let Some(entry) = entry_of(db, tld, name?)? else { continue };
        let is_listed = tld::label_entry(db, tld, &entry.name)?.is_some_and(|label| label.kind.is_some());
        if !is_listed && !tld::is_own_name(db, tld, &entry.name)? {
            list.insert(entry);
        }
        if list.len() > DROP_LIST_MAX {
            list.pop_last();
        }
    }
    Ok(list)
}

/// `None`: the name is neither deleted, nor free with a drop fee.
fn entry_of(db: &View, tld: &Tld, name: DomainName) -> Result<Option<DroppingName>, StorageError> {
    let Some(domain) = domain::find_effective(db, &name)? else {
        let fee_start = domain::drop_fee(db, tld, &name, state_time(db))?.map(|steps| steps.from);
        return Ok(fee_start.map(|release| DroppingName { release, name, is_restorable: false, fee_start }));
    };

    let (release, is_restorable) = match domain.stage {
        DomainStage::Redemption { until, .. } => (domain.release_time(&tld.policy, until), true),
        DomainStage::PendingDelete { until, .. } => (until, false),
        _ => return Ok(None),
    };
    let fee = domain::releases::drop_fee_at_release(db, tld, &name, &domain, release)?;
    Ok(Some(DroppingName { release, name, is_restorable, fee_start: fee.map(|steps| steps.from) }))
}
