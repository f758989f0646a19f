//! What domains show of a contact.
//!
//! A domain's row contains that, so an edge can't tell which domains share an unnamed contact, and has nothing of an
//! unused one. Only a counted contact has rows of its own: it is so large, or has so many links, that one update would
//! otherwise change too much.

use super::derivation::{DerivedRow, Deriver, RawKeys, encode, raw_keys};
use crate::{
    ContactId, DomainName,
    contact::{self, Contact, ContactRole, PublicContact},
    engine::tables::{CONTACT, COUNTED_OBJECT, DOMAIN_CONTACT, PUBLIC_CONTACT},
    indexes,
    tld::TldCache,
    verification::Claims,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{RawKey, Read, Record, StorageError, View};

/// A contact in one role of one TLD.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ContactFields {
    /// `None` if neither name nor organization is shown: it would tell which domains belong to the same person.
    pub(crate) identity: Option<ContactIdentity>,
    pub(crate) public: PublicContact,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ContactIdentity {
    pub(crate) id: ContactId,
    /// The imported one, if any.
    pub(crate) roid: Option<Box<str>>,
    /// Whether its ROID leads to it.
    pub(crate) is_queryable: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct ContactUse {
    pub(crate) tld: DomainName,
    /// `None`: the registrant.
    pub(crate) role: Option<ContactRole>,
}

/// One form of a contact, and where it appears.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactRow {
    /// They come first, so that they can be decoded alone.
    pub(crate) fields: ContactFields,
    pub(crate) uses: BTreeSet<ContactUse>,
}

impl Record for ContactRow {}

/// The forms of a contact, by what their TLDs publish of legal persons.
pub(super) type ContactForms = BTreeMap<Claims, ContactRow>;

impl ContactUse {
    /// What its TLD publishes of a legal person. That applies to the registrant alone.
    pub(super) fn claims(&self, tlds: &TldCache) -> Claims {
        match (self.role, tlds.get(&self.tld)) {
            (None, Some(tld)) => Claims::from(&tld.policy.publish),
            _ => Claims::NONE,
        }
    }
}

/// All that the forms of a contact follow from.
pub(super) struct ContactSource {
    pub(super) identity: ContactIdentity,
    public: PublicContact,
}

impl ContactSource {
    pub(super) fn load(db: &impl Read, id: ContactId) -> Result<Option<ContactSource>, StorageError> {
        db.get(&CONTACT, &id)?.map(|stored| ContactSource::of(db, id, stored)).transpose()
    }

    pub(super) fn of(db: &impl Read, id: ContactId, stored: Contact) -> Result<ContactSource, StorageError> {
        // Only a name makes it matter, so most contacts need no second read.
        let is_queryable = may_be_named(&stored.public) && contact::is_found_by_roid(db, id, &stored)?;
        let Contact {
            roid,
            public,
            handle: _,
            sponsor: _,
            creator: _,
            created: _,
            updater: _,
            updated: _,
            statuses: _,
            transfer: _,
            transferred: _,
            verification: _,
            summary: _,
            hashes: _,
            refuted: _,
            sealed: _,
            pending_email: _,
            authinfo: _,
            row: _,
        } = stored;
        Ok(ContactSource { identity: ContactIdentity { id, roid, is_queryable }, public })
    }

    /// `claims`: what is published of a legal person.
    pub(super) fn fields(&self, claims: Claims) -> ContactFields {
        let visible = self.public.in_tld(&claims.iter().collect()).without_blanks();
        let PublicContact { postal, voice, fax, email, disclose, legal: _ } = visible;
        let is_named = postal.iter().any(|postal| postal.name.is_some() || postal.org.is_some());

        // A preference to hide something is the default, and nobody's business.
        let disclose = disclose.filter(|preference| preference.show);
        ContactFields {
            identity: is_named.then(|| self.identity.clone()),
            public: PublicContact { postal, voice, fax, email, disclose, legal: None },
        }
    }

    pub(super) fn may_be_named(&self) -> bool {
        may_be_named(&self.public)
    }

    pub(super) fn is_named(&self, claims: Claims) -> bool {
        self.may_be_named() && self.fields(claims).identity.is_some()
    }

    pub(super) fn forms(&self, tlds: &TldCache, uses: BTreeSet<ContactUse>) -> ContactForms {
        let mut forms = ContactForms::new();
        for usage in uses {
            let claims = usage.claims(tlds);
            let empty = || ContactRow { fields: self.fields(claims), uses: BTreeSet::new() };
            forms.entry(claims).or_insert_with(empty).uses.insert(usage);
        }
        forms
    }
}

/// A quick test that most contacts fail.
pub(super) fn may_be_named(public: &PublicContact) -> bool {
    public.disclose.is_some() || public.legal.is_some()
}

/// A contact that a domain names.
pub(super) enum LinkedContact {
    /// A defect.
    Missing,
    /// It has many links, and rows of its own.
    Shared,
    Inline(ContactSource),
}

impl LinkedContact {
    pub(super) fn load(db: &impl Read, id: ContactId) -> Result<LinkedContact, StorageError> {
        if indexes::is_counted(db, id)? {
            return Ok(LinkedContact::Shared);
        }
        Ok(ContactSource::load(db, id)?.map_or(LinkedContact::Missing, LinkedContact::Inline))
    }
}

/// The fields of a contact that a domain's row names by number.
///
/// # Errors
/// An id without a contact is a defect.
pub(crate) fn shared_contact(
    db: &View,
    id: ContactId,
    claims: Claims,
) -> Result<ContactFields, StorageError> {
    let found: Option<ContactFields> = if db.is_public() {
        db.first_field(&PUBLIC_CONTACT, &(id, claims))?
    } else {
        ContactSource::load(db, id)?.map(|source| source.fields(claims))
    };
    found.ok_or_else(|| contact::broken_link(id))
}

/// The uses of a contact with many links.
pub(super) fn counted_uses(db: &impl Read, id: ContactId) -> Result<BTreeSet<ContactUse>, StorageError> {
    let mut uses = BTreeSet::new();
    for item in indexes::link_groups(db, &DOMAIN_CONTACT, id)? {
        let (group, _) = item?;
        if group.is_application {
            continue;
        }
        let others = ContactRole::ALL.into_iter().filter(|role| group.has_role(*role)).map(Some);
        let roles = group.is_registrant.then_some(None).into_iter().chain(others);
        uses.extend(roles.map(|role| ContactUse { tld: group.tld.clone(), role }));
    }
    Ok(uses)
}

/// The rows of a contact with many links; none for another one.
pub(super) fn shared_forms(deriver: &Deriver<'_>, id: ContactId) -> Result<ContactForms, StorageError> {
    if indexes::is_counted(deriver.db, id)?
        && let Some(source) = ContactSource::load(deriver.db, id)?
    {
        return Ok(source.forms(&deriver.tlds, counted_uses(deriver.db, id)?));
    }
    Ok(ContactForms::new())
}

/// The claims for which a contact can have a form.
pub(super) fn claim_sets(tlds: &TldCache) -> BTreeSet<Claims> {
    tlds.names().map(|(_, tld)| Claims::from(&tld.policy.publish)).chain([Claims::NONE]).collect()
}

/// Whether every TLD shows the same of both. They may differ in what none publishes of a legal person.
pub(super) fn look_alike(old: &PublicContact, new: &PublicContact, tlds: &TldCache) -> bool {
    let is_same = |claims: Claims| {
        let published = claims.iter().collect::<BTreeSet<_>>();
        old.in_tld(&published) == new.in_tld(&published)
    };
    old == new || claim_sets(tlds).into_iter().all(is_same)
}

pub(super) fn keys<'a>(deriver: &'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError> {
    let claim_sets = claim_sets(&deriver.tlds);
    let mut keys = Vec::new();
    for object in deriver.db.row_keys(&COUNTED_OBJECT, ..) {
        let id = ContactId(object?);
        keys.extend(claim_sets.iter().map(|claims| (id, *claims)));
    }
    Ok(raw_keys(keys.into_iter().map(Ok)))
}

pub(super) fn row(deriver: &Deriver<'_>, key: &RawKey) -> DerivedRow {
    let (id, claims): (ContactId, Claims) = key.parse()?;
    encode(shared_forms(deriver, id)?.remove(&claims))
}
