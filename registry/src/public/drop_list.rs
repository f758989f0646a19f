//! When the deleted domains of a TLD are released. An edge has that only if the TLD publishes a drop list.

use super::derivation::{DerivedRow, Deriver, RawKeys, encode, raw_keys};
use crate::{
    DomainName, Timestamp,
    domain::{DomainStage, releases},
    engine::tables::{DOMAIN, PUBLIC_DROP},
    indexes,
    tld::Tld,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{RawKey, Read, Record, StorageError, View};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DropRow {
    pub(crate) release: Timestamp,
    /// Whether it is in its redemption period.
    pub(crate) is_restorable: bool,
    /// Whether its release begins the steps of a drop fee.
    pub(crate) starts_fee: bool,
}

impl Record for DropRow {}

/// The domains of a TLD that are in their redemption period or pending delete, by name.
pub(crate) fn dropping(
    db: &View,
    tld_name: &DomainName,
    tld: &Tld,
) -> Result<Vec<(DomainName, DropRow)>, StorageError> {
    let mut all = Vec::new();
    if db.is_public() {
        for row in db.range(&PUBLIC_DROP, (tld_name.clone(), DomainName::lowest())..) {
            let ((parent, name), row) = row?;
            if parent != *tld_name {
                break;
            }
            all.push((name, row));
        }
    } else {
        for name in names(db, tld_name)? {
            all.extend(derive(db, tld, &name)?.map(|row| (name, row)));
        }
    }
    Ok(all)
}

/// Until the indexes are complete, this reads all domains, which takes seconds in a large registry.
fn names(db: &impl Read, tld_name: &DomainName) -> Result<BTreeSet<DomainName>, StorageError> {
    if indexes::has_objects(db)? {
        return indexes::dropping_domains(db, tld_name).collect();
    }

    let mut names = BTreeSet::new();
    for row in db.range(&DOMAIN, ..) {
        let (name, domain) = row?;
        if domain.stage.is_deleted() && name.is_child_of(tld_name) {
            names.insert(name);
        }
    }
    Ok(names)
}

fn derive(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<Option<DropRow>, StorageError> {
    let Some(mut domain) = db.get(&DOMAIN, name)? else { return Ok(None) };
    domain.defer_deadlines(tld);
    let (release, is_restorable) = match domain.stage {
        DomainStage::Redemption { until, .. } => (domain.release_time(&tld.policy, until), true),
        DomainStage::PendingDelete { until, .. } => (until, false),
        _ => return Ok(None),
    };
    let starts_fee = tld.policy.drop_fee.is_some() && releases::starts_steps(tld, &domain, release);
    Ok(Some(DropRow { release, is_restorable, starts_fee }))
}

/// Whether a change of a TLD can change the rows of its deleted domains.
pub(super) fn is_affected(old: &Tld, new: &Tld) -> bool {
    let inputs = |tld: &Tld| {
        let policy = &tld.policy;
        (tld.pause, tld.outage, policy.drop_hour, policy.pending_delete_days, policy.drop_fee.is_some())
    };
    old.policy.drop_list != new.policy.drop_list || new.policy.drop_list && inputs(old) != inputs(new)
}

pub(super) fn keys<'a>(deriver: &'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError> {
    let mut keys = Vec::new();
    for (tld_name, _) in deriver.tlds.names().filter(|(_, tld)| tld.policy.drop_list) {
        keys.extend(names(deriver.db, &tld_name)?.into_iter().map(|name| (tld_name.clone(), name)));
    }
    Ok(raw_keys(keys.into_iter().map(Ok)))
}

pub(super) fn row(deriver: &Deriver<'_>, key: &RawKey) -> DerivedRow {
    let (tld_name, name): (DomainName, DomainName) = key.parse()?;
    match deriver.tlds.get(&tld_name) {
        Some(tld) if tld.policy.drop_list => encode(derive(deriver.db, tld, &name)?),
        _ => Ok(None),
    }
}
