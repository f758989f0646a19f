//! The open verification cases in the order in which they need attention, for staff and for each registrar that sees
//! them: the sponsor of the registrant, and the sponsors of the domains that use it.

use super::{BuildProgress, any_link, entry::Entry, link_groups};
use crate::{
    ContactId, DomainName, ObjectId, RegistrarId,
    engine::tables::{CASE, CASE_QUEUE, CONTACT, DOMAIN_CONTACT},
    verification::{VerificationCase, stored_cases_of},
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, Tx};

key_struct! {
    /// The place of a case in a list.
    pub struct CaseRank {
        /// Whose list it is; [`RegistrarId::NONE`] for staff.
        registrar: RegistrarId,
        /// `false` if staff must act.
        is_routine: bool,
        /// In ms.
        deadline: i64,
        contact: ContactId,
        tld: DomainName,
    }
}

pub(super) fn entry(
    registrar: RegistrarId,
    contact: ContactId,
    tld: &DomainName,
    case: &VerificationCase,
) -> Entry {
    let is_routine = !case.needs_staff();
    let deadline = case.deadline().0;
    Entry::CaseQueue(CaseRank { registrar, is_routine, deadline, contact, tld: tld.clone() })
}

pub(super) fn entries(
    db: &impl Read,
    contact: ContactId,
    tld: &DomainName,
    case: &VerificationCase,
) -> Result<Vec<Entry>, StorageError> {
    let mut registrars = BTreeSet::from([RegistrarId::NONE]);
    registrars.extend(db.get(&CONTACT, &contact)?.map(|found| found.sponsor));
    for item in link_groups(db, &DOMAIN_CONTACT, contact)? {
        let (group, _) = item?;
        registrars.extend((!group.is_application).then_some(group.sponsor));
    }
    Ok(registrars.into_iter().map(|registrar| entry(registrar, contact, tld, case)).collect())
}

/// Updates a registrar's list after it gained or lost a contact, or a link to it.
pub(super) fn refresh(
    tx: &mut Tx,
    progress: &BuildProgress,
    contact: ContactId,
    registrar: RegistrarId,
) -> Result<(), StorageError> {
    for (tld, case) in stored_cases_of(&*tx, contact)? {
        if !progress.includes(&CASE, &(contact, tld.clone())) {
            continue;
        }
        let is_seen = tx.get(&CONTACT, &contact)?.is_some_and(|found| found.sponsor == registrar)
            || any_link(&*tx, &DOMAIN_CONTACT, contact, |it| it.sponsor == registrar && !it.is_application)?;
        entry(registrar, contact, &tld, &case).write(tx, is_seen)?;
    }
    Ok(())
}

/// The keys of the cases that a registrar sees, or of all: first those that need staff, then by deadline.
pub(crate) fn ranked_cases(
    db: &impl Read,
    registrar: Option<RegistrarId>,
) -> impl Iterator<Item = Result<(ContactId, DomainName), StorageError>> {
    let lowest = |registrar| CaseRank {
        registrar,
        is_routine: false,
        deadline: i64::MIN,
        contact: ContactId::NONE,
        tld: DomainName::lowest(),
    };
    let id = registrar.unwrap_or(RegistrarId::NONE);
    db.keys(&CASE_QUEUE, lowest(id)..lowest(id.successor())).map(|key| key.map(|it| (it.contact, it.tld)))
}
