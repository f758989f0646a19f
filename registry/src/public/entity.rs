//! Finds a contact by itself: by its ROID, and with all the forms in which domains show it.

use super::{
    ContactLink, ContactRow,
    contact::{
        ContactForms, ContactSource, ContactUse, LinkedContact, counted_uses, may_be_named, shared_forms,
    },
    derivation::{DerivedRow, Deriver, encode, index_row},
};
use crate::{
    ContactId, DomainName, ObjectId,
    engine::tables::{
        CONTACT, CONTACT_ROID, DOMAIN, DOMAIN_CONTACT, PUBLIC_CONTACT, PUBLIC_CONTACT_LINK,
        PUBLIC_CONTACT_ROID, PUBLIC_DOMAIN,
    },
    indexes,
    tld::TldCache,
    types::roid,
    verification::Claims,
};
use std::collections::BTreeSet;
use storage::{RawKey, Read, StorageError, View, codec};

/// How many domains of a contact are read for its roles. One with more has them counted, except while the indexes are built.
const LINKS_MAX: usize = 4000;

#[derive(Default)]
pub(crate) struct EntityRows {
    /// Some may be unnamed.
    pub(crate) forms: ContactForms,
    /// How many domains were read.
    pub(crate) reads: usize,
}

/// A contact that a search examines.
pub(crate) struct EntityCandidate {
    pub(crate) id: ContactId,
    pub(crate) may_be_named: bool,
}

/// The only contact that can have this ROID; case doesn't matter. It need not exist.
pub(crate) fn contact_by_roid(db: &View, text: &str) -> Result<Option<ContactId>, StorageError> {
    let table = if db.is_public() { &PUBLIC_CONTACT_ROID } else { &CONTACT_ROID };
    Ok(db.get(table, &text.to_ascii_uppercase())?.or_else(|| roid::number(text).map(ContactId)))
}

pub(crate) fn entity(db: &View, tlds: &TldCache, id: ContactId) -> Result<EntityRows, StorageError> {
    if db.is_public() { stored_entity(db, tlds, id) } else { derive_entity(db, tlds, id) }
}

fn stored_entity(db: &View, tlds: &TldCache, id: ContactId) -> Result<EntityRows, StorageError> {
    let mut entity = EntityRows::default();
    for row in db.range(&PUBLIC_CONTACT, (id, Claims::NONE)..=(id, Claims::ALL)) {
        let ((_, claims), row) = row?;
        entity.forms.insert(claims, row);
    }

    for link in db.keys(&PUBLIC_CONTACT_LINK, id.name_keys()).take(LINKS_MAX) {
        let (_, name) = link?;
        entity.reads += 1;
        let (Some(domain), Some(tld)) = (db.get(&PUBLIC_DOMAIN, &name)?, name.parent()) else { continue };
        for (role, link) in domain.contacts() {
            let ContactLink::Inline(fields) = link else { continue };
            if fields.identity.as_ref().is_some_and(|identity| identity.id == id) {
                let usage = ContactUse { tld: tld.clone(), role };
                let empty = || ContactRow { fields: fields.clone(), uses: BTreeSet::new() };
                entity.forms.entry(usage.claims(tlds)).or_insert_with(empty).uses.insert(usage);
            }
        }
    }
    Ok(entity)
}

fn derive_entity(db: &View, tlds: &TldCache, id: ContactId) -> Result<EntityRows, StorageError> {
    let source = ContactSource::load(db, id)?.filter(|source| source.is_named(Claims::ALL));
    let Some(source) = source else { return Ok(EntityRows::default()) };
    if indexes::is_counted(db, id)? {
        return Ok(EntityRows { forms: source.forms(tlds, counted_uses(db, id)?), reads: 0 });
    }

    let mut uses = BTreeSet::new();
    let mut reads = 0;
    for link in db.keys(&DOMAIN_CONTACT, id.name_keys()).take(LINKS_MAX) {
        let (_, name) = link?;
        reads += 1;
        let (Some(domain), Some(tld)) = (db.get(&DOMAIN, &name)?, name.parent()) else { continue };
        let roles = super::domain::roles(&domain).filter(|(_, other)| *other == id);
        uses.extend(roles.map(|(role, _)| ContactUse { tld: tld.clone(), role }));
    }
    Ok(EntityRows { forms: source.forms(tlds, uses), reads })
}

/// The contacts from this number on. An edge knows only those that domains show by name or share.
pub(crate) fn entity_candidates(
    db: &View,
    from: ContactId,
) -> Box<dyn Iterator<Item = Result<EntityCandidate, StorageError>> + '_> {
    if !db.is_public() {
        let rows = db.range(&CONTACT, from..);
        return Box::new(rows.map(|row| {
            row.map(|(id, contact)| EntityCandidate { id, may_be_named: may_be_named(&contact.public) })
        }));
    }

    let mut next = Some(from);
    Box::new(std::iter::from_fn(move || {
        let found = first_stored_id(db, next.take()?).transpose()?;
        next = found.as_ref().ok().map(|id| id.successor());
        Some(found.map(|id| EntityCandidate { id, may_be_named: true }))
    }))
}

fn first_stored_id(db: &View, from: ContactId) -> Result<Option<ContactId>, StorageError> {
    let linked = db.keys(&PUBLIC_CONTACT_LINK, (from, DomainName::lowest())..).next().transpose()?;
    let shared = db.row_keys(&PUBLIC_CONTACT, (from, Claims::NONE)..).next().transpose()?;
    Ok(linked.map(|key| key.0).into_iter().chain(shared.map(|key| key.0)).min())
}

/// Whether a domain that uses a contact with few links shows its name.
fn names_contact(deriver: &Deriver<'_>, id: ContactId, name: &DomainName) -> Result<bool, StorageError> {
    let contact = deriver.contact(id)?;
    let LinkedContact::Inline(source) = &*contact else { return Ok(false) };
    if !source.may_be_named() {
        return Ok(false);
    }
    if source.is_named(Claims::NONE) {
        return Ok(true);
    }

    let is_named_as_registrant =
        deriver.tld_of(name).is_some_and(|tld| source.is_named(Claims::from(&tld.policy.publish)));
    Ok(is_named_as_registrant && deriver.db.get(&DOMAIN, name)?.is_some_and(|it| it.registrant == Some(id)))
}

pub(super) fn link_row(deriver: &Deriver<'_>, key: &RawKey, _: &[u8]) -> DerivedRow {
    let link: (ContactId, DomainName) = key.parse()?;
    index_row(!deriver.unnamed.contains(link.0) && names_contact(deriver, link.0, &link.1)?)
}

pub(super) fn roid_row(deriver: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    let id: ContactId = codec::decode_record(stored)?;
    if deriver.unnamed.contains(id) {
        return Ok(None);
    }
    encode(is_named_anywhere(deriver, id)?.then_some(id))
}

fn is_named_anywhere(deriver: &Deriver<'_>, id: ContactId) -> Result<bool, StorageError> {
    match &*deriver.contact(id)? {
        LinkedContact::Shared => {
            return Ok(shared_forms(deriver, id)?.values().any(|form| form.fields.identity.is_some()));
        }
        LinkedContact::Inline(source) if source.is_named(Claims::ALL) => {}
        LinkedContact::Inline(_) | LinkedContact::Missing => return Ok(false),
    }

    for link in deriver.db.keys(&DOMAIN_CONTACT, id.name_keys()) {
        if names_contact(deriver, id, &link?.1)? {
            return Ok(true);
        }
    }
    Ok(false)
}
