//! The public data of a registrar.

use crate::{
    RegistrarId, Timestamp,
    registrar::{self, Registrar, RegistrarProfile},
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
    fn of(id: RegistrarId, registrar: Registrar) -> PublicRegistrar {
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
    Ok(registrar::search(db, text)?.into_iter().map(|(id, r)| PublicRegistrar::of(id, r)).collect())
}

/// The registrars that are not suspended, by name.
pub fn active_registrars(db: &impl Read) -> Result<Vec<PublicRegistrar>, StorageError> {
    let active = registrar::all(db)?.into_iter().filter(|(_, registrar)| registrar.suspended.is_none());
    let mut all: Vec<_> = active.map(|(id, registrar)| PublicRegistrar::of(id, registrar)).collect();
    all.sort_by_cached_key(|registrar| registrar.profile.name.to_lowercase());
    Ok(all)
}

pub(super) fn by_id(db: &impl Read, id: RegistrarId) -> Result<PublicRegistrar, StorageError> {
    if let Some(found) = registrar::by_id(db, id)? {
        return Ok(PublicRegistrar::of(id, found));
    }
    let handle = registrar::placeholder(db, id)?;
    let profile = RegistrarProfile { name: handle.clone(), ..RegistrarProfile::default() };
    Ok(PublicRegistrar { id, handle, profile, created: Timestamp::default(), updated: None })
}
