//! The open cases, as the list of work for staff and registrars.

use super::{VerificationCase, affected_domains::affected};
use crate::{
    RegistrarId, contact,
    domain::is_linked_by,
    engine::tables::{CASE, DOMAIN_CONTACT},
    types::domain_name::DomainName,
};
use storage::{Read, StorageError, View};

/// How many cases one request examines.
const SCANNED_MAX: usize = 20_000;

/// An open case in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseItem {
    pub registrant: String,
    pub tld: DomainName,
    pub case: VerificationCase,
    /// How many names it concerns.
    pub names: u32,
}

impl CaseItem {
    /// Whether staff must act.
    pub fn needs_staff(&self) -> bool {
        self.case.review.is_some() || self.case.is_throttled
    }
}

/// The open cases: first those that need staff, then by deadline. A registrar sees those of its own
/// contacts and names.
pub fn list(
    db: &View,
    registrar: Option<RegistrarId>,
    tld_name: Option<&DomainName>,
    max: usize,
) -> Result<Vec<CaseItem>, StorageError> {
    let mut found = Vec::new();
    for row in db.range(&CASE, ..).take(SCANNED_MAX) {
        let ((id, at), case) = row?;
        if tld_name.is_none_or(|tld_name| *tld_name == at) {
            found.push((id, at, case));
        }
    }
    found.sort_by_key(|(id, _, case)| (case.review.is_none() && !case.is_throttled, case.deadline(), *id));

    let mut items = Vec::new();
    for (id, tld_name, case) in found {
        if items.len() == max {
            break;
        }
        let contact = contact::load_linked(db, id)?;
        if let Some(own) = registrar
            && contact.sponsor != own
            && !is_linked_by(db, &DOMAIN_CONTACT, id, own)?
        {
            continue;
        }

        let names = affected(db, id, &tld_name, Some(&case))?.count;
        items.push(CaseItem { registrant: contact.handle, tld: tld_name, case, names });
    }

    Ok(items)
}
