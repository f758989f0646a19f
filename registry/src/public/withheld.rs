//! Names that nobody can register although no list has them: applications for them await a decision, or an old purge has
//! left domains that depend on them.

use super::derivation::{DerivedRow, Deriver, RawKeys, index_row, raw_keys};
use crate::{
    DomainName, ObjectKind, TldId,
    engine::tables::{APPLICATION_LABEL, ENDED, PUBLIC_APPLICATION, PUBLIC_LEFTOVER},
    host, launch,
    tld::Tld,
};
use storage::{RawKey, Read, StorageError, View};

/// Whether an application for the name or one of its variants is undecided, and its phase is over.
pub(crate) fn awaits_decision(db: &View, tld: &Tld, name: &DomainName) -> Result<bool, StorageError> {
    let Some(label) = launch::contended_label(db, tld, name)? else { return Ok(false) };
    if db.is_public() {
        db.contains(&PUBLIC_APPLICATION, &(tld.id, label))
    } else {
        launch::awaits_decision(db, tld, label)
    }
}

/// Whether [`awaits_decision`] may hold for a name of the TLD.
pub(crate) fn has_applications(db: &View, tld: TldId) -> Result<bool, StorageError> {
    if !db.is_public() {
        return launch::has_undecided(db, tld);
    }
    let first = db.keys(&PUBLIC_APPLICATION, (tld, String::new())..).next().transpose()?;
    Ok(first.is_some_and(|key| key.0 == tld))
}

/// See [`host::has_leftover_dependents`].
pub(crate) fn is_leftover(db: &View, name: &DomainName) -> Result<bool, StorageError> {
    if db.is_public() { db.contains(&PUBLIC_LEFTOVER, name) } else { host::has_leftover_dependents(db, name) }
}

pub(super) fn application_keys<'a>(deriver: &'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError> {
    let keys = deriver.db.keys(&APPLICATION_LABEL, ..);
    Ok(raw_keys(keys.map(|key| key.map(|(tld, label, _)| (tld, label)))))
}

pub(super) fn application_row(deriver: &Deriver<'_>, key: &RawKey) -> DerivedRow {
    let (id, label): (TldId, String) = key.parse()?;
    let Some(tld) = deriver.tlds.by_id(id) else { return Ok(None) };
    index_row(launch::awaits_decision(deriver.db, tld, label)?)
}

/// The purged names. A text has the same key as a name.
pub(super) fn leftover_keys<'a>(deriver: &'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError> {
    if !host::may_have_leftovers(deriver.db)? {
        return Ok(Box::new(std::iter::empty()));
    }
    let start = |kind: u8| (kind, String::new(), (0_u64, 0_u16));
    let kind = ObjectKind::Domain as u8;
    let purges = deriver.db.keys(&ENDED, start(kind)..start(kind + 1));
    Ok(raw_keys(purges.map(|key| key.map(|(_, name, _)| name))))
}

pub(super) fn leftover_row(deriver: &Deriver<'_>, key: &RawKey) -> DerivedRow {
    let name: DomainName = key.parse()?;
    let is_registrable = deriver.tlds.registrable(name.as_str().as_bytes()).is_some();
    index_row(is_registrable && host::has_leftover_dependents(deriver.db, &name)?)
}
