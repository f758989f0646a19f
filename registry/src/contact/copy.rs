//! Copies a contact for the registrar that gained a domain. [`crate::domain::copy`] decides when.

use super::{Contact, Prepared, availability, linked, must_be_current, open, write};
use crate::{
    refusal::Stop,
    repository::Repository,
    rule::Act,
    seal::{Keys, NONCE, SealFault, Sealed},
    status::Statuses,
    verification::Claims,
};
use serde::{Deserialize, Serialize};

/// The data of a contact, sealed for another handle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactCopy {
    /// The number of the contact.
    pub original: u64,
    /// The data that was copied. Unlike the contact's row, the losing registrar can't keep changing it to delay the copy.
    pub built_on: Sealed,
    pub handle: String,
    pub data: Prepared,
}

impl ContactCopy {
    /// # Errors
    /// This node lacks a key, or the contact can't be decrypted.
    pub(crate) fn new(
        keys: &Keys,
        repository: &Repository,
        (id, original): (u64, Contact),
        handle: String,
        nonce: [u8; NONCE],
    ) -> Result<ContactCopy, SealFault> {
        let plain = open(keys, &repository.name, &original.handle, &original.sealed)?;
        let data = Prepared::new(keys, repository, &handle, nonce, &plain)?;
        Ok(ContactCopy { original: id, built_on: original.sealed, handle, data })
    }

    /// Creates the copy, and returns its number. It keeps the verification and the registry's statuses. What belongs to
    /// the losing registrar stays behind: its statuses, authInfo, references of proofs, and an unconfirmed e-mail address.
    ///
    /// # Errors
    /// [`Stop::Superseded`] if the data has changed or the handle is taken; [`Stop::Due`]; a storage fault.
    pub(crate) fn create(&self, act: &mut Act<'_>, sponsor: u64) -> Result<u64, Stop> {
        let original = linked(act, self.original)?;
        must_be_current(act, &original)?;
        if original.sealed != self.built_on || availability(act, &self.handle)?.is_some() {
            return Err(Stop::Superseded);
        }
        let found_false = original.found_false();
        let of_registry = original.statuses.iter().filter(|status| !status.is_clients());
        let mut copy = Contact {
            handle: self.handle.clone(),
            sponsor,
            creator: sponsor,
            created: act.at,
            updater: None,
            updated: None,
            statuses: of_registry.fold(Statuses::default(), Statuses::with),
            transfer: None,
            transferred: None,
            roid: None,
            waiting: None,
            authinfo: None,
            ..original
        };
        copy.take(self.data.clone());
        copy.holder.drop_references(Claims::ALL);
        // after a key rotation, the same values have other hashes
        copy.refute(found_false);
        let id = act.next_id();
        write(act, id, None, Some(&mut copy))?;
        Ok(id)
    }
}
