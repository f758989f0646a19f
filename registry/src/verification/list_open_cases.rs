//! The open cases, as the list of work for staff and registrars.

use super::{VerificationCase, affected_domains::affected};
use crate::{
    ContactId, RegistrarId, contact,
    domain::is_linked_by,
    engine::{
        defect,
        tables::{CASE, DOMAIN_CONTACT},
    },
    types::domain_name::DomainName,
    view::paged_lists::{ListPage, paginate},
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
        items.extend(item(db, registrar, id, tld_name, case)?);
    }

    Ok(items)
}

/// The open cases that a registrar sees, by contact and TLD, from the key `from` on.
pub fn page(
    db: &View,
    registrar: RegistrarId,
    from: Option<(ContactId, DomainName)>,
    max: usize,
) -> Result<ListPage<CaseItem, (ContactId, DomainName)>, StorageError> {
    let from = from.unwrap_or((ContactId(0), DomainName::lowest()));
    paginate(db.row_keys(&CASE, from..), max, |key| {
        db.get(&CASE, key)?.map_or(Ok(None), |case| item(db, Some(registrar), key.0, key.1.clone(), case))
    })
}

/// `None` if the registrar may not see the case.
fn item(
    db: &View,
    registrar: Option<RegistrarId>,
    id: ContactId,
    tld_name: DomainName,
    case: VerificationCase,
) -> Result<Option<CaseItem>, StorageError> {
    let object = format!("contact {id}");
    let contact = defect::contain(db, defect::READ, &object, contact::load_linked(db, id))?;
    if let Some(own) = registrar
        && contact.as_ref().is_none_or(|contact| contact.sponsor != own)
        && !is_linked_by(db, &DOMAIN_CONTACT, id, own)?
    {
        return Ok(None);
    }

    let names = affected(db, id, &tld_name, Some(&case))?.count;
    Ok(Some(CaseItem {
        registrant: contact.map_or(object, |contact| contact.handle),
        tld: tld_name,
        case,
        names,
    }))
}
