//! The public data of a registrar.

use crate::{
    RegistrarId, Timestamp,
    public::{self, RegistrarRow},
    registrar::{self, RegistrarProfile},
};
use storage::{Read, StorageError};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicRegistrar {
    /// The number of the registrar.
    pub id: RegistrarId,
    /// The clID.
    pub handle: String,
    pub profile: RegistrarProfile,
    pub created: Timestamp,
    pub updated: Option<Timestamp>,
}

impl PublicRegistrar {
    fn of(id: RegistrarId, registrar: RegistrarRow) -> PublicRegistrar {
        // Links must be valid URLs. The other values have no limits in WHOIS and RDAP.
        let mut profile = registrar.profile;
        for link in [&mut profile.url, &mut profile.rdap_url] {
            *link = link.as_deref().and_then(crate::types::url::valid_form);
        }
        PublicRegistrar {
            id,
            handle: registrar.handle,
            profile,
            created: registrar.created,
            updated: registrar.updated,
        }
    }

    /// The handle of its RDAP entity: the IANA id if it has one, otherwise the clID.
    pub fn rdap_handle(&self) -> String {
        self.profile.iana_id.map_or_else(|| self.handle.clone(), |id| id.to_string())
    }
}

/// The registrar with a clID or IANA id, or all registrars with this full name.
pub fn registrars(db: &impl Read, text: &str) -> Result<Vec<PublicRegistrar>, StorageError> {
    let mut found = Vec::new();
    for id in registrar::search(db, text)? {
        found.extend(public::registrar(db, id)?.map(|row| PublicRegistrar::of(id, row)));
    }
    Ok(found)
}

/// The registrars that are not suspended, by name.
pub fn active_registrars(db: &impl Read) -> Result<Vec<PublicRegistrar>, StorageError> {
    let mut all = Vec::new();
    for id in public::registrar_ids(db, RegistrarId::NONE)? {
        let active = public::registrar(db, id)?.filter(|row| !row.is_suspended);
        all.extend(active.map(|row| PublicRegistrar::of(id, row)));
    }
    all.sort_by_cached_key(|registrar| registrar.profile.name.to_lowercase());
    Ok(all)
}

pub(super) fn by_id(db: &impl Read, id: RegistrarId) -> Result<PublicRegistrar, StorageError> {
    if let Some(found) = public::registrar(db, id)? {
        return Ok(PublicRegistrar::of(id, found));
    }
    let handle = registrar::placeholder(db, id)?;
    let profile = RegistrarProfile { name: handle.clone(), ..RegistrarProfile::default() };
    Ok(PublicRegistrar { id, handle, profile, created: Timestamp::default(), updated: None })
}
