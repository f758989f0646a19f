//! Reserved and blocked labels, and the variants of labels. An edge has them in their own tables and types, without
//! notes, price classes, and labels that only have a price.

use super::derivation::{DerivedRow, Deriver, RawKeys, encode, raw_keys};
use crate::{
    Timestamp, TldId,
    engine::tables::DOMAIN,
    idn::{IdnState, VariantSet},
    tld::{self, LabelEntry, ReservationType},
};
use std::collections::BTreeSet;
use storage::{RawKey, Read, StorageError, codec};

/// A long change to the lists is in effect before it is written, so its labels are among these.
pub(super) fn keys<'a>(deriver: &'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError> {
    let ids = BTreeSet::from_iter(deriver.tlds.names().map(|(_, tld)| tld.id));
    let mut lists = Vec::new();
    for id in ids {
        let entries = tld::label_entries(deriver.db, id, String::new())?;
        lists.push(entries.map(move |entry| entry.map(|(label, _)| (id, label))));
    }
    Ok(raw_keys(lists.into_iter().flatten()))
}

pub(super) fn row(deriver: &Deriver<'_>, key: &RawKey) -> DerivedRow {
    let (tld, label): (TldId, String) = key.parse()?;
    encode(public_entry(deriver, tld, &label)?)
}

fn public_entry(deriver: &Deriver<'_>, tld: TldId, label: &str) -> Result<Option<LabelEntry>, StorageError> {
    let entry = tld::read_label_entry(deriver.db, &mut deriver.list_parts.borrow_mut(), tld, label)?;
    let Some(LabelEntry { kind: Some(kind), since: _, note: _, class: _ }) = entry else { return Ok(None) };
    let kind = match kind {
        ReservationType::Reserved | ReservationType::Token => ReservationType::Reserved,
        ReservationType::Blocked => ReservationType::Blocked,
    };
    Ok(Some(LabelEntry { kind: Some(kind), since: Timestamp::default(), note: String::new(), class: None }))
}

/// Whether a label is registered, reserved or blocked.
fn is_taken(deriver: &Deriver<'_>, tld: TldId, label: &str) -> Result<bool, StorageError> {
    let tld_name = deriver.tlds.names().find(|(_, known)| known.id == tld).map(|(name, _)| name);
    if let Some(name) = tld_name.and_then(|tld_name| tld_name.child(label))
        && deriver.db.has(&DOMAIN, &name)?
    {
        return Ok(true);
    }
    Ok(public_entry(deriver, tld, label)?.is_some())
}

pub(super) fn idn_state_row(_: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    encode(Some(IdnState::into_public(codec::decode_record(stored)?)))
}

pub(super) fn idn_label_row(deriver: &Deriver<'_>, key: &RawKey, stored: &[u8]) -> DerivedRow {
    let (tld, label): (TldId, String) = key.parse()?;
    if !is_taken(deriver, tld, &label)? {
        return Ok(None);
    }
    Ok(Some(stored.to_vec()))
}

pub(super) fn variant_set_row(deriver: &Deriver<'_>, key: &RawKey, stored: &[u8]) -> DerivedRow {
    let key: (TldId, String) = key.parse()?;
    let mut taken = BTreeSet::new();
    for label in codec::decode_record::<VariantSet>(stored)?.0 {
        if is_taken(deriver, key.0, &label)? {
            taken.insert(label);
        }
    }
    if taken.is_empty() { Ok(None) } else { encode(Some(VariantSet(taken))) }
}
