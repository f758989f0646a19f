//! The open cases, as the list of work for staff and registrars.

use super::{VerificationCase, affected_domains::affected};
use crate::{
    ContactId, RegistrarId, contact,
    domain::is_linked_by,
    engine::{
        defect,
        tables::{CASE, DOMAIN_CONTACT},
    },
    indexes,
    types::domain_name::DomainName,
    view::paged_lists::{ListPage, paginate},
};
use storage::{Read, StorageError, View};

/// The registrant and the TLD of a case.
type Key = (ContactId, DomainName);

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
        self.case.needs_staff()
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
    let mut items = Vec::new();
    for key in ranked(db, registrar)? {
        if items.len() == max {
            break;
        }
        let key = key?;
        if tld_name.is_none_or(|tld_name| *tld_name == key.1) {
            items.extend(item(db, registrar, &key)?);
        }
    }
    Ok(items)
}

type Keys<'d> = Box<dyn Iterator<Item = Result<Key, StorageError>> + 'd>;

/// The keys in the order of [`list`]. Until the indexes are complete, they include those of other registrars.
fn ranked(db: &View, registrar: Option<RegistrarId>) -> Result<Keys<'_>, StorageError> {
    if indexes::has_objects(db)? {
        return Ok(Box::new(indexes::ranked_cases(db, registrar)));
    }
    let mut all = Vec::new();
    for row in db.range(&CASE, ..) {
        let (key, case) = row?;
        all.push((!case.needs_staff(), case.deadline(), key));
    }
    all.sort_unstable();
    Ok(Box::new(all.into_iter().map(|(.., key)| Ok(key))))
}

/// The open cases that a registrar sees, by contact and TLD, from the key `from` on.
pub fn page(
    db: &View,
    registrar: RegistrarId,
    from: Option<Key>,
    max: usize,
) -> Result<ListPage<CaseItem, Key>, StorageError> {
    let from = from.unwrap_or((ContactId(0), DomainName::lowest()));
    if !indexes::has_objects(db)? {
        return paginate(db.row_keys(&CASE, from..), max, |key| item(db, Some(registrar), key));
    }
    let mut own: Vec<Key> = indexes::ranked_cases(db, Some(registrar)).collect::<Result<_, _>>()?;
    own.retain(|key| *key >= from);
    own.sort_unstable();
    paginate(own.into_iter().map(Ok), max, |key| item(db, Some(registrar), key))
}

/// `None` if the registrar may not see the case.
fn item(db: &View, registrar: Option<RegistrarId>, key: &Key) -> Result<Option<CaseItem>, StorageError> {
    let Some(case) = db.get(&CASE, key)? else { return Ok(None) };
    let (id, tld_name) = key.clone();
    let case = case.deferred(db, &tld_name)?;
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
