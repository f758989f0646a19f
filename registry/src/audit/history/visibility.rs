//! Decides what a reader sees of a history, for every kind of object and every interface.
//!
//! Staff see all of it. A registrar sees an object's latest stretch of time with that registrar, and none of the
//! people and tokens of others.

use super::{Author, ChangeKind, HistoryEntry, state_before};
use crate::{
    CommandField, ObjectKind, RegistrarId,
    auth::{self, Tenant},
    contact, domain,
    engine::{
        record_with_history::{FieldValue, RecordWithHistory, change_chain::ChainLink},
        refusal::RuleError,
    },
    host, registrar,
};
use storage::{StorageError, View};

/// The registrar that has the object now: its sponsor, a user's employer, or the registrar itself.
pub(super) fn present_owner(
    view: &View,
    kind: ObjectKind,
    name: &str,
) -> Result<Option<RegistrarId>, RuleError> {
    let parsed = || CommandField::Object.parse_name(name);
    Ok(match kind {
        ObjectKind::Domain => domain::find_effective(view, &parsed()?)?.map(|domain| domain.sponsor),
        ObjectKind::Host => host::info::find_effective(view, &parsed()?)?.map(|(_, host)| host.sponsor),
        ObjectKind::Contact => contact::find_effective(view, name)?.map(|(_, contact)| contact.sponsor),
        ObjectKind::Registrar => registrar::by_handle(view, name)?.map(|(id, _)| id),
        ObjectKind::User => auth::user_by_name(view, name)?.and_then(|user| user.registrar),
        ObjectKind::Tld | ObjectKind::RoleSet => None,
    })
}

/// Whether the reader had the object after a change, or until its deletion. `owner` reads that from the object's values.
pub(super) fn is_visible<R: RecordWithHistory>(
    view: &View,
    reader: Tenant,
    link: &ChainLink<R>,
    owner: impl Fn(&R::Previous) -> Option<RegistrarId>,
) -> Result<bool, StorageError> {
    let Tenant::Registrar(own) = reader else { return Ok(true) };

    // A subordinate host follows its domain's transfers. An update stores the new sponsor, but a deletion doesn't.
    if R::KIND == ObjectKind::Host && link.after.is_none() {
        return Ok(
            state_before(view, R::KIND, &link.name, link.key)?.is_some_and(|state| state.sponsor == own)
        );
    }
    Ok(link.after.as_ref().or(link.before.as_ref()).and_then(owner) == Some(own))
}

/// Whether the reader's history goes no further back. What comes before a creation is another object of the same name.
pub(super) fn is_oldest_visible(reader: Tenant, entry: &HistoryEntry) -> bool {
    reader != Tenant::Registry && entry.change_kind == ChangeKind::Created
}

/// Removes what a registrar may not read from an entry of its own object: others' approvers, and what staff note for staff.
pub(super) fn redact(entry: &mut HistoryEntry) {
    entry.approver.take_if(|approver| matches!(approver, Author::Registry | Author::OtherRegistrar(_)));

    for change in &mut entry.changes {
        for value in change.before.iter_mut().chain(&mut change.after) {
            match value {
                FieldValue::Suspension(suspension) => suspension.note.clear(),
                FieldValue::UserSuspension(suspension) => suspension.by.clear(),
                _ => {}
            }
        }
    }
}
