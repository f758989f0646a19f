//! Where mail for a registrar goes. The address in its profile is public, so it may be missing, and is never filled in
//! from a user's. An owner gets the mail instead.

use crate::{
    Feature, RegistrarId, RuleError, Timestamp,
    auth::{self, sign_in},
    crypto::seal::{Keys, SealError, Sealed},
    registrar, repository,
};
use storage::{Read, StorageError};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RegistrarAddress {
    Profile(String),
    Owner { user: String, email: Sealed },
}

/// `None`: neither the profile nor an owner has an address.
pub fn find(
    db: &impl Read,
    id: RegistrarId,
    at: Timestamp,
) -> Result<Option<RegistrarAddress>, StorageError> {
    if let Some(email) = registrar::by_id(db, id)?.and_then(|found| found.profile.email) {
        return Ok(Some(RegistrarAddress::Profile(email)));
    }
    if !Feature::OwnersGetRegistrarMail.is_on(db)? {
        return Ok(None);
    }

    // The oldest account comes first, so that nobody diverts the mail by adding an owner.
    let mut users = auth::users_of_tenant(db, Some(id))?;
    users.sort_by_key(|user| user.created);

    // An owner may never accept the invitation, if the registrar only uses EPP.
    let mut unconfirmed = None;
    for user in users {
        if !user.can_invite(db, at)? {
            continue;
        }
        let found = sign_in::load(db, &user.name)?;
        let owner =
            |email: &Sealed| RegistrarAddress::Owner { user: user.name.clone(), email: email.clone() };
        if let Some(email) = &found.email {
            return Ok(Some(owner(email)));
        }
        unconfirmed = unconfirmed.or(found.unconfirmed_email().map(owner));
    }
    Ok(unconfirmed)
}

/// The address that a mail goes to if it is sent now.
///
/// # Errors
/// The inner one: this node can't open an owner's address.
pub fn open(
    db: &impl Read,
    keys: &Keys,
    id: RegistrarId,
) -> Result<Result<Option<String>, SealError>, RuleError> {
    Ok(match find(db, id, Timestamp(db.header().state_time))? {
        Some(RegistrarAddress::Profile(email)) => Ok(Some(email)),
        Some(RegistrarAddress::Owner { user, email }) => {
            let repository = repository::load(db)?.name;
            sign_in::open_email(keys.for_repository(&repository), &user, &email).map(Some)
        }
        None => Ok(None),
    })
}
