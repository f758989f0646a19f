//! The deleted domains of a TLD, with the time at which each name is free.

use super::row_lookups::state_time;
use crate::{
    DomainName, Timestamp,
    billing::EarlyAccess,
    domain::releases,
    public::{self, DropRow},
    tld::{self, Tld},
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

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
pub fn drop_list(
    db: &View,
    tld_name: &DomainName,
    tld: &Tld,
) -> Result<BTreeSet<DroppingName>, StorageError> {
    let mut list = BTreeSet::new();
    let mut add = |entry: DroppingName| -> Result<(), StorageError> {
        let is_listed = tld::label_entry(db, tld, &entry.name)?.is_some_and(|label| label.kind.is_some());
        let is_own = tld::is_own_name(db, tld, &entry.name)? || tld::is_service_name(db, &entry.name)?;
        if !is_listed && !is_own {
            list.insert(entry);
        }
        if list.len() > DROP_LIST_MAX {
            list.pop_last();
        }
        Ok(())
    };

    for (name, DropRow { release, is_restorable, starts_fee }) in public::dropping(db, tld_name, tld)? {
        let fee = if starts_fee {
            releases::drop_fee_from(tld, &name, release, release)
        } else {
            releases::stored_drop_fee(db, tld, &name, release)?
        };
        add(DroppingName { release, name, is_restorable, fee_start: fee.map(|steps| steps.from) })?;
    }

    for name in releases::released_names(db, tld_name)? {
        if !public::is_registered(db, &name)?
            && let Some(EarlyAccess { from, .. }) = drop_fee(db, tld, &name)?
        {
            add(DroppingName { release: from, name, is_restorable: false, fee_start: Some(from) })?;
        }
    }
    Ok(list)
}

/// The steps of a free name's drop fee, if one of them is running.
pub fn drop_fee(db: &View, tld: &Tld, name: &DomainName) -> Result<Option<EarlyAccess>, StorageError> {
    releases::stored_drop_fee(db, tld, name, state_time(db))
}
