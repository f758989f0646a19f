//! The contacts that no domain shows by name, read in one pass for a derivation of all rows. A look-up for each domain,
//! link and ROID would take most of a snapshot's time.
//!
//! It is only a shortcut: a contact that it lacks is looked up.

use super::{
    ContactFields,
    contact::{ContactSource, may_be_named},
};
use crate::{ContactId, engine::tables::CONTACT, indexes, verification::Claims};
use std::collections::BTreeMap;
use storage::{Read, StorageError, codec};

/// How many ids it covers, from that of the first contact. They take 64 MiB.
const IDS_MAX: usize = 32 << 20;
/// How many different fields are kept. Most contacts show only a country and a state, and so share them.
const FORMS_MAX: u16 = 10_000;
/// Stands for an id without such a contact.
const NO_FORM: u16 = u16::MAX;

/// Counted contacts are left out.
#[derive(Default)]
pub(super) struct UnnamedContacts {
    first_id: u64,
    /// For each id, a position in `forms`. Domains come in the order of their names, so a search would miss the
    /// processor's cache at each step.
    form_of_id: Vec<u16>,
    forms: Vec<ContactFields>,
}

impl UnnamedContacts {
    pub(super) fn scan(db: &impl Read) -> Result<UnnamedContacts, StorageError> {
        let mut contacts = UnnamedContacts::default();
        let mut known_forms: BTreeMap<Vec<u8>, u16> = BTreeMap::new();
        for row in db.range(&CONTACT, ..) {
            let (id, stored) = row?;
            if contacts.form_of_id.is_empty() {
                contacts.first_id = id.0;
            }
            let Some(offset) = contacts.offset(id) else { break };
            contacts.form_of_id.resize(offset + 1, NO_FORM);
            if may_be_named(&stored.public) || indexes::is_counted(db, id)? {
                continue;
            }

            let key = codec::encode(&stored.public);
            if let Some(form) = known_forms.get(&key) {
                contacts.form_of_id[offset] = *form;
                continue;
            }
            let fields = ContactSource::of(db, id, stored)?.fields(Claims::NONE);
            let form = u16::try_from(contacts.forms.len()).unwrap_or(NO_FORM);
            if fields.identity.is_none() && form < FORMS_MAX {
                known_forms.insert(key, form);
                contacts.forms.push(fields);
                contacts.form_of_id[offset] = form;
            }
        }
        Ok(contacts)
    }

    fn offset(&self, id: ContactId) -> Option<usize> {
        let offset = usize::try_from(id.0.checked_sub(self.first_id)?).ok()?;
        (offset < IDS_MAX).then_some(offset)
    }

    /// What every domain shows of the contact.
    pub(super) fn get(&self, id: ContactId) -> Option<&ContactFields> {
        let form = self.form_of_id.get(self.offset(id)?)?;
        self.forms.get(usize::from(*form))
    }

    pub(super) fn contains(&self, id: ContactId) -> bool {
        self.get(id).is_some()
    }
}
