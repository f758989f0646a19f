//! The contacts of a domain, as a create or an update lists them, and what all lists of a domain have in common. Checks
//! apply to the list after the change.

use super::Domain;
use crate::{
    contact::{self, ContactRole},
    refusal::{About, Refusal, Stop},
    rule::Act,
    tld::{CONTACTS_MAX, Policy},
};
use std::collections::BTreeSet;
use storage::Read;

/// The types of contacts that a domain needs besides its registrant; `None`: it has neither contacts nor registrant.
pub(super) type Wanted<'p> = Option<&'p BTreeSet<ContactRole>>;

/// Adds contacts to a list; they must have the same sponsor as the domain, unless they are in `repeatable`.
pub(super) fn add_contacts(
    act: &Act<'_>,
    sponsor: u64,
    repeatable: &[(ContactRole, u64)],
    list: &mut Vec<(ContactRole, u64)>,
    requested: &[(ContactRole, String)],
) -> Result<(), Stop> {
    let before = list.len();
    for (role, handle) in requested {
        let linked = repeatable.iter().filter(|(known, _)| known == role).map(|(_, id)| *id);
        let item = (*role, linked_or_own(act, sponsor, linked, About::Contact, handle)?);
        match list.iter().position(|known| *known == item) {
            Some(place) if place < before => return Err(present(About::Contact, handle)),
            Some(_) => {
                return Err(Refusal::ContactRepeated { role: *role, handle: handle.clone() }.into());
            }
            None => list.push(item),
        }
        if list.iter().filter(|(known, _)| known == role).count() > CONTACTS_MAX.into() {
            return Err(Refusal::TooManyContacts { handle: handle.clone(), most: CONTACTS_MAX }.into());
        }
    }
    Ok(())
}

/// Removes contacts from a list, whoever sponsors them.
pub(super) fn remove_contacts(
    db: &impl Read,
    list: &mut Vec<(ContactRole, u64)>,
    requested: &[(ContactRole, String)],
) -> Result<(), Stop> {
    for (role, handle) in requested {
        let (id, _) = contact::by_handle(db, handle)?.ok_or_else(|| missing(About::Contact, handle))?;
        remove(list, &(*role, id), || absent(About::Contact, handle))?;
    }
    Ok(())
}

pub(super) fn own_contact(act: &Act<'_>, sponsor: u64, about: About, handle: &str) -> Result<u64, Stop> {
    linked_or_own(act, sponsor, None, about, handle)
}

/// Finds a contact of `sponsor`, or one of `linked`: repeating a link that exists is no new use of a contact.
pub(super) fn linked_or_own(
    act: &Act<'_>,
    sponsor: u64,
    linked: impl IntoIterator<Item = u64>,
    about: About,
    handle: &str,
) -> Result<u64, Stop> {
    let (id, contact) = contact::find(act, handle)?.ok_or_else(|| missing(about, handle))?;
    if contact.sponsor != sponsor && !linked.into_iter().any(|known| known == id) {
        return Err(Refusal::NotSponsor { about, object: handle.into() }.into());
    }
    Ok(id)
}

/// Checks that a domain has the contacts that it needs.
pub(super) fn check_model(
    wanted: Wanted<'_>,
    has_registrant: bool,
    roles: impl Fn(ContactRole) -> bool,
) -> Result<(), Refusal> {
    let Some(needed) = wanted else { return Ok(()) };
    if !has_registrant {
        return Err(Refusal::RegistrantRequired);
    }
    let missing = needed.iter().find(|role| !roles(**role));
    missing.map_or(Ok(()), |role| Err(Refusal::ContactRequired { role: *role }))
}

/// Refuses contacts if the zone uses none.
pub(super) fn check_no_contacts(
    wanted: Wanted<'_>,
    registrant: Option<&str>,
    contacts: &[(ContactRole, String)],
) -> Result<(), Refusal> {
    match (wanted, registrant, contacts.first()) {
        (None, Some(handle), _) => Err(Refusal::RegistrantForbidden { handle: handle.into() }),
        (None, None, Some((_, handle))) => Err(Refusal::ContactsForbidden { handle: handle.clone() }),
        _ => Ok(()),
    }
}

/// Checks that a new holder and new admin contacts have a telephone number, if the zone wants that.
pub(super) fn check_phones(
    db: &impl Read,
    policy: &Policy,
    old: Option<&Domain>,
    new: &Domain,
) -> Result<(), Stop> {
    if !policy.needs_phone {
        return Ok(());
    }
    let holder = new.registrant.filter(|id| old.and_then(|old| old.registrant) != Some(*id));
    let admins = new
        .contacts
        .iter()
        .filter(|item| item.0 == ContactRole::Admin && !old.is_some_and(|old| old.contacts.contains(item)));
    let all = holder.map(|id| (About::Registrant, id)).into_iter();
    for (about, id) in all.chain(admins.map(|(_, id)| (About::Contact, *id))) {
        let contact = contact::linked(db, id)?;
        if !contact.facts.voice {
            return Err(Refusal::PhoneMissing { about, handle: contact.handle }.into());
        }
    }
    Ok(())
}

pub(super) fn remove<T: PartialEq>(
    list: &mut Vec<T>,
    item: &T,
    absent: impl FnOnce() -> Stop,
) -> Result<(), Stop> {
    let place = list.iter().position(|known| known == item).ok_or_else(absent)?;
    list.remove(place);
    Ok(())
}

pub(super) fn missing(about: About, object: &str) -> Stop {
    Refusal::NotFound { about, object: object.into() }.into()
}

pub(super) fn present(about: About, object: &str) -> Stop {
    Refusal::Present { about, object: object.into() }.into()
}

pub(super) fn absent(about: About, object: &str) -> Stop {
    Refusal::Absent { about, object: object.into() }.into()
}
