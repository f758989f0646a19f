//! Collects the contacts from the rows of domains.

use super::{
    CoccaExport, Visitor,
    column_names::ROLES,
    rows_to_objects::{contact, list, normalize_name},
};
use crate::{ObjectRecord, ParsedRecord, RecordKind, SourceError, source_report::Diagnostics};
use std::{
    collections::HashMap,
    hash::{BuildHasher, RandomState},
};

/// A contact that was read already.
struct KnownContact {
    /// A hash, so that memory holds no copy of all contacts.
    details: u64,
    registrar: String,
}

/// The first row that has a contact's ID and details defines it. If a cell has several IDs, nothing tells whose details
/// the row has, so they are given to nobody.
pub(super) fn read<E: From<SourceError>>(
    export: &CoccaExport,
    log: &Diagnostics,
    visit: Visitor<'_, E>,
) -> Result<(), E> {
    let mut known = HashMap::<String, KnownContact>::new();
    let mut ambiguous = Vec::new();
    let hasher = RandomState::new();

    export.sponsored_rows::<E>(|location, row, registrar| {
        for role in &ROLES {
            let Some(mut contact) = contact(row, role) else { continue };

            // A hash is enough to compare rows, so the details of all contacts need not stay in memory.
            let details = hasher.hash_one(role.details.map(|column| row.value(column)));
            let ids: Vec<_> = list(row, role.id).collect();
            let [id] = ids[..] else {
                if ids.len() > 1 && log.is_enabled() {
                    ambiguous.push((
                        location.clone(),
                        ids.into_iter().map(normalize_name).collect::<Vec<_>>(),
                        details,
                    ));
                }
                continue;
            };

            if let Some(first) = known.get(&normalize_name(id)) {
                if first.details != details {
                    log.lost(
                        &location,
                        "details of a contact that differ from its first row: make the rows agree",
                    );
                }
                if !first.registrar.eq_ignore_ascii_case(registrar) {
                    log.assumed(
                        &location,
                        "a contact in domains of several registrars belongs to the first of them",
                    );
                }
                continue;
            }

            known.insert(normalize_name(id), KnownContact { details, registrar: registrar.to_owned() });
            if contact.postal.iter().any(|postal| postal.is_local) {
                log.assumed(&location, "an address with other characters than ASCII is the local one (loc)");
            }
            (contact.id, contact.past.registrar) = (id.to_owned(), registrar.to_owned());
            visit(ParsedRecord {
                location: location.clone(),
                kind: RecordKind::Contact,
                object: Ok(ObjectRecord::Contact(Box::new(contact))),
            })?;
        }
        Ok(())
    })?;

    // These are checked last, because a later row may define a contact with the same details.
    for (location, ids, details) in ambiguous {
        if !ids.iter().any(|id| known.get(id).is_some_and(|contact| contact.details == details)) {
            log.lost(&location, "details beside several contact IDs: leave only the ID that they belong to");
        }
    }
    Ok(())
}
