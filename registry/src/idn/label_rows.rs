//! The rows of A-labels that are registered or on a TLD's lists: the table of each, and the labels of each index label.

use super::{IdnState, IdnTableRef, is_a_label, u_label};
use crate::{
    DomainId, DomainName, Timestamp, TldId,
    engine::{
        rule::RuleContext,
        tables::{DOMAIN, IDN_LABEL, LABEL_ENTRY, TLD, VARIANT_SET},
    },
    tld::{Tld, TldCache},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError};

/// What is kept about an A-label.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnLabel {
    /// The last table that allowed it; `None`: none ever did.
    table: Option<IdnTableRef>,
    /// The index labels under which it is listed: two during and after a change of tables.
    pub(crate) indexes: BTreeSet<String>,
}

impl Record for IdnLabel {}

/// The A-labels that have an index label, or had it under earlier tables.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VariantSet(pub(crate) BTreeSet<String>);

impl Record for VariantSet {}

/// Updates the rows of a label after its domain or its list entry was added or removed. `table`: the tag of the table
/// that it was registered with.
pub(crate) fn sync_label(
    ctx: &mut RuleContext<'_>,
    tld: TldId,
    label: &str,
    table: Option<&str>,
) -> Result<(), StorageError> {
    if !is_a_label(label) {
        return Ok(());
    }
    let state = IdnState::load(ctx, tld)?;
    if state == IdnState::default() {
        return Ok(());
    }
    let tlds = ctx.cached(TLD.meta(), TldCache::load)?;
    let name = tlds.names().find(|(_, known)| known.id == tld).and_then(|(name, _)| name.child(label));
    let is_registered = name.map_or(Ok(false), |name| ctx.has(&DOMAIN, &name))?;
    let is_used = is_registered || ctx.has(&LABEL_ENTRY, &(tld, label.to_owned()))?;
    index(ctx, &state, tld, label, is_used, table)
}

/// Lists a label under its index labels, or removes its rows.
pub(super) fn index(
    ctx: &mut RuleContext<'_>,
    state: &IdnState,
    tld: TldId,
    label: &str,
    is_used: bool,
    table: Option<&str>,
) -> Result<(), StorageError> {
    let key = (tld, label.to_owned());
    let old = ctx.get(&IDN_LABEL, &key)?;
    let was = old.clone().unwrap_or_default();

    let sets: Vec<_> = state.coming(ctx)?.into_iter().chain(state.active(ctx)?).collect();
    let new = u_label(label).filter(|_| is_used).map(|unicode| {
        let preferred = table.or(was.table.as_ref().map(IdnTableRef::tag));
        IdnLabel {
            table: sets
                .iter()
                .find_map(|set| set.accepting(&unicode, preferred))
                .or(was.table.as_ref())
                .cloned(),
            indexes: sets.iter().map(|set| set.variants.index_label(&unicode)).collect(),
        }
    });

    let indexes = new.as_ref().map(|new| new.indexes.clone()).unwrap_or_default();
    for index in was.indexes.symmetric_difference(&indexes) {
        let set_key = (tld, index.clone());
        let old_set = ctx.get(&VARIANT_SET, &set_key)?;
        let mut set = old_set.clone().unwrap_or_default();
        match indexes.contains(index) {
            true => set.0.insert(label.to_owned()),
            false => set.0.remove(label),
        };
        ctx.set_row(&VARIANT_SET, &set_key, old_set.as_ref(), Some(&set).filter(|set| !set.0.is_empty()))?;
    }

    ctx.set_row(&IDN_LABEL, &key, old.as_ref(), new.as_ref())
}

/// The other labels with the same index label that may be registered or on the TLD's lists. For an ASCII label without
/// any, this is one read.
pub(crate) fn variant_labels(db: &impl Read, tld: &Tld, label: &str) -> Result<Vec<String>, StorageError> {
    if tld.policy.idn.is_empty()
        || !is_a_label(label) && !db.has(&VARIANT_SET, &(tld.id, label.to_owned()))?
    {
        return Ok(Vec::new());
    }
    let Some(set) = IdnState::load(db, tld.id)?.active(db)? else { return Ok(Vec::new()) };
    let index_of = |label: &str| u_label(label).map(|unicode| set.variants.index_label(&unicode));
    let index = index_of(label).unwrap_or_else(|| label.to_owned());
    let mut labels = db.get(&VARIANT_SET, &(tld.id, index.clone()))?.unwrap_or_default().0;
    // some may have belonged to the set only under earlier tables
    labels.retain(|other| index_of(other).as_ref() == Some(&index));
    labels.extend(Some(index).filter(|index| index.is_ascii() && !is_a_label(index)));
    labels.remove(label);
    Ok(labels.into_iter().collect())
}

/// The index label of a U-label under the tables in force.
pub(crate) fn index_label(db: &impl Read, tld: &Tld, label: &str) -> Result<Option<String>, StorageError> {
    Ok(IdnState::load(db, tld.id)?.active(db)?.map(|set| set.variants.index_label(label)))
}

/// The registered variants of a name, oldest first, without the name itself.
pub fn registered_variants(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
) -> Result<Vec<DomainName>, StorageError> {
    variants_by_age(db, tld, name, |variant| Ok(db.get(&DOMAIN, variant)?.map(|it| (it.created, it.id))))
}

/// The same for a caller that finds the domains. `creation` returns when one was created, and its id.
pub(crate) fn variants_by_age(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    creation: impl Fn(&DomainName) -> Result<Option<(Timestamp, DomainId)>, StorageError>,
) -> Result<Vec<DomainName>, StorageError> {
    let mut found = Vec::new();
    for label in variant_labels(db, tld, name.label())? {
        if let Some(variant) = name.parent().and_then(|parent| parent.child(&label))
            && let Some((created, id)) = creation(&variant)?
        {
            found.push((created, id, variant));
        }
    }
    found.sort_unstable();
    Ok(found.into_iter().map(|(.., variant)| variant).collect())
}

/// The oldest registered variant of a domain, if that is older than the domain and has the same owner.
pub fn original_name(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
) -> Result<Option<DomainName>, StorageError> {
    for variant in registered_variants(db, tld, name)? {
        if let (Some(own), Some(other)) = (db.get(&DOMAIN, name)?, db.get(&DOMAIN, &variant)?)
            && (other.created, other.id) < (own.created, own.id)
            && own.has_owner_of(&other)
        {
            return Ok(Some(variant));
        }
    }
    Ok(None)
}

/// The table of an A-label that is registered or on the TLD's lists; `None` if no table ever allowed it.
pub fn table_of(db: &impl Read, tld: &Tld, label: &str) -> Result<Option<IdnTableRef>, StorageError> {
    if !is_a_label(label) {
        return Ok(None);
    }
    Ok(db.get(&IDN_LABEL, &(tld.id, label.to_owned()))?.and_then(|row| row.table))
}
