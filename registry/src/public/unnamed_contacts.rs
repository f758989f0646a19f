//! The contacts that no domain shows by name, read in one pass for a derivation of all rows. A look-up for each domain,
//! link and ROID would take most of a snapshot's time.
//!
//! It is only a shortcut: a contact that it lacks is looked up.

use super::{
    ContactFields,
    contact::{ContactSource, may_be_named},
};
use crate::{ContactId, engine::tables::CONTACT, indexes, verification::Claims};
use std::{collections::BTreeMap, rc::Rc};
use storage::{Read, StorageError, codec};

/// They take 64 MiB.
const CONTACTS_MAX: usize = 4 << 20;
/// How many different fields are kept. Most contacts show only a country and a state, and so share them.
const FORMS_MAX: usize = 10_000;

struct UnnamedContact {
    id: ContactId,
    fields: Rc<ContactFields>,
}

/// In the order of their ids. Counted contacts are left out.
#[derive(Default)]
pub(super) struct UnnamedContacts(Vec<UnnamedContact>);

impl UnnamedContacts {
    pub(super) fn scan(db: &impl Read) -> Result<UnnamedContacts, StorageError> {
        let mut contacts = Vec::new();
        let mut forms: BTreeMap<Vec<u8>, Rc<ContactFields>> = BTreeMap::new();
        for row in db.range(&CONTACT, ..).take(CONTACTS_MAX) {
            let (id, stored) = row?;
            if may_be_named(&stored.public) || indexes::is_counted(db, id)? {
                continue;
            }

            let key = codec::encode(&stored.public);
            if let Some(fields) = forms.get(&key) {
                contacts.push(UnnamedContact { id, fields: Rc::clone(fields) });
                continue;
            }
            let fields = Rc::new(ContactSource::of(db, id, stored)?.fields(Claims::NONE));
            if fields.identity.is_none() && forms.len() < FORMS_MAX {
                forms.insert(key, Rc::clone(&fields));
                contacts.push(UnnamedContact { id, fields });
            }
        }
        Ok(UnnamedContacts(contacts))
    }

    /// What every domain shows of the contact.
    pub(super) fn get(&self, id: ContactId) -> Option<&ContactFields> {
        let position = self.0.binary_search_by_key(&id, |contact| contact.id).ok()?;
        Some(&self.0[position].fields)
    }

    pub(super) fn contains(&self, id: ContactId) -> bool {
        self.get(id).is_some()
    }
}
