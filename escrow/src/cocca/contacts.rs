//! Collects the contacts from the rows of domains.

use super::{
    Each, Export,
    columns::ROLES,
    objects::{contact, fold, list},
};
use crate::{Found, Kind, Object, Trouble, audit::Log};
use std::{
    collections::HashMap,
    hash::{BuildHasher, RandomState},
};

/// A contact that was read already.
struct Known {
    /// A hash, so that memory holds no copy of all contacts.
    details: u64,
    registrar: String,
}

/// The first row that has a contact's ID and details defines it. If a cell has several IDs, nothing tells whose details
/// the row has, so they are given to nobody.
pub(super) fn read<E: From<Trouble>>(export: &Export, log: &Log, each: Each<'_, E>) -> Result<(), E> {
    let (mut known, mut unclear) = (HashMap::<String, Known>::new(), Vec::new());
    let hasher = RandomState::new();
    export.sponsored_rows::<E>(|place, row, registrar| {
        for role in &ROLES {
            let Some(mut contact) = contact(row, role) else { continue };
            let details = hasher.hash_one(role.details.map(|column| row.value(column)));
            let ids: Vec<_> = list(row, role.id).collect();
            let [id] = ids[..] else {
                if ids.len() > 1 && log.is_on() {
                    unclear.push((place.clone(), ids.into_iter().map(fold).collect::<Vec<_>>(), details));
                }
                continue;
            };
            if let Some(first) = known.get(&fold(id)) {
                if first.details != details {
                    log.lost(
                        &place,
                        "details of a contact that differ from its first row: make the rows agree",
                    );
                }
                if !first.registrar.eq_ignore_ascii_case(registrar) {
                    log.assumed(
                        &place,
                        "a contact in domains of several registrars belongs to the first of them",
                    );
                }
                continue;
            }
            known.insert(fold(id), Known { details, registrar: registrar.to_owned() });
            if contact.postal.iter().any(|postal| postal.is_local) {
                log.assumed(&place, "an address with other characters than ASCII is the local one (loc)");
            }
            (contact.id, contact.past.registrar) = (id.to_owned(), registrar.to_owned());
            each(Found {
                place: place.clone(),
                kind: Kind::Contact,
                object: Ok(Object::Contact(Box::new(contact))),
            })?;
        }
        Ok(())
    })?;
    for (place, ids, details) in unclear {
        if !ids.iter().any(|id| known.get(id).is_some_and(|contact| contact.details == details)) {
            log.lost(&place, "details beside several contact IDs: leave only the ID that they belong to");
        }
    }
    Ok(())
}
