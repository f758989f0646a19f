//! The public row of a domain.

use super::{
    ContactFields,
    contact::LinkedContact,
    derivation::{DerivedRow, Deriver, encode},
};
use crate::{
    ContactId, DomainId, DomainName, HostId, RegistrarId, Timestamp,
    contact::ContactRole,
    domain::{Domain, HostAttribute, StatusFacts},
    engine::{
        event::BillableService,
        tables::{CASE, DOMAIN, DOMAIN_CONTACT, PUBLIC_CASE, PUBLIC_DOMAIN},
    },
    idn,
    indexes::{self, LinkGroup},
    tld::{Policy, Tld},
    types::dnssec::{DnsKey, Ds},
    verification::{self, Claims, VerificationStatus},
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{KeyFilter, RawKey, Read, Record, StorageError, View, codec};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainRow {
    pub(crate) id: DomainId,
    /// The imported one, if any.
    pub(crate) roid: Option<Box<str>>,
    pub(crate) sponsor: RegistrarId,
    pub(crate) created: Timestamp,
    pub(crate) updated: Option<Timestamp>,
    pub(crate) transferred: Option<Timestamp>,
    pub(crate) expiry: Timestamp,
    facts: StatusFacts,
    graces: Vec<GraceEnd>,
    /// The registrant comes first.
    roles: Vec<RoleLink>,
    /// Equal ones are stored once.
    links: Vec<ContactLink>,
    /// Set if the case of a shared registrant can suspend it. `facts` lacks that suspension, or one step of the case
    /// would change all its rows.
    case_subject: Option<CaseSubject>,
    pub(crate) hosts: Vec<HostId>,
    pub(crate) attributes: Vec<HostAttribute>,
    pub(crate) ds: Vec<Ds>,
    pub(crate) keys: Vec<DnsKey>,
}

impl Record for DomainRow {}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct GraceEnd {
    service: BillableService,
    until: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct RoleLink {
    /// `None`: the registrant.
    role: Option<ContactRole>,
    /// Its position in [`DomainRow::links`].
    position: usize,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ContactLink {
    Inline(ContactFields),
    /// See [`super::shared_contact`].
    Shared(ContactId),
}

/// The request of a case that names the domain, if there is one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct CaseSubject(Option<VerificationStatus>);

impl DomainRow {
    /// `link` is called with each contact, and whether it is the registrant. A contact without a link is left out.
    fn of(
        domain: Domain,
        is_suspended: bool,
        link: impl Fn(ContactId, bool) -> Result<Option<ContactLink>, StorageError>,
    ) -> Result<DomainRow, StorageError> {
        let mut links: Vec<ContactLink> = Vec::new();
        let mut role_links = Vec::new();
        for (role, id) in roles(&domain) {
            let Some(new) = link(id, role.is_none())? else { continue };
            let position = links.iter().position(|known| *known == new).unwrap_or(links.len());
            if position == links.len() {
                links.push(new);
            }
            role_links.push(RoleLink { role, position });
        }

        let facts = domain.status_facts(is_suspended).public();
        let Domain {
            id,
            roid,
            sponsor,
            created,
            updated,
            transferred,
            expiry,
            graces,
            hosts,
            attributes,
            ds,
            keys,
            // The links and the facts have what is public of these.
            registrant: _,
            contacts: _,
            statuses: _,
            stage: _,
            transfer: _,
            verification: _,
            // These are private.
            creator: _,
            updater: _,
            class: _,
            transfer_quote: _,
            safeguards: _,
            authinfo: _,
            row: _,
        } = domain;
        Ok(DomainRow {
            id,
            roid,
            sponsor,
            created,
            updated,
            transferred,
            expiry,
            facts,
            graces: graces
                .iter()
                .map(|grace| GraceEnd { service: grace.service, until: grace.until })
                .collect(),
            roles: role_links,
            links,
            case_subject: None,
            hosts,
            attributes,
            ds,
            keys,
        })
    }

    /// Its contacts, each with its role. The registrant has none, and comes first.
    pub(crate) fn contacts(&self) -> impl Iterator<Item = (Option<ContactRole>, &ContactLink)> {
        self.roles.iter().filter_map(|it| Some((it.role, self.links.get(it.position)?)))
    }

    /// The statuses of RFC 5731 and RFC 3915 at an instant.
    pub(crate) fn statuses(&self, tld: &Tld, at: Timestamp) -> Vec<&'static str> {
        let is_locked = at < tld.policy.transfer_lock_end(self.created, self.transferred);
        let open = self.graces.iter().filter(|grace| tld.grace_end(grace.until) > at);
        self.facts.all_names(is_locked, open.map(|grace| grace.service))
    }
}

/// The contacts of a stored domain, as [`DomainRow::contacts`] has them.
pub(super) fn roles(domain: &Domain) -> impl Iterator<Item = (Option<ContactRole>, ContactId)> {
    let others = domain.contacts.iter().map(|(role, id)| (Some(*role), *id));
    domain.registrant.map(|id| (None, id)).into_iter().chain(others)
}

/// A registered domain. `policy` is that of its TLD.
pub(crate) fn domain(
    db: &View,
    name: &DomainName,
    policy: &Policy,
) -> Result<Option<DomainRow>, StorageError> {
    if !db.is_public() {
        let Some(stored) = db.get(&DOMAIN, name)? else { return Ok(None) };
        let is_suspended = verification::is_suspended(db, name, &stored, policy)?;
        // This row stays here, so it may name every contact by number. The servers' cache of contacts then serves it.
        return DomainRow::of(stored, is_suspended, |id, _| Ok(Some(ContactLink::Shared(id)))).map(Some);
    }

    let Some(mut row) = db.get(&PUBLIC_DOMAIN, name)? else { return Ok(None) };
    if is_suspended_by_shared_case(db, name, &row)? {
        row.facts.put_on_hold();
        row.facts = row.facts.public();
    }
    Ok(Some(row))
}

fn is_suspended_by_shared_case(db: &View, name: &DomainName, row: &DomainRow) -> Result<bool, StorageError> {
    let Some(CaseSubject(status)) = row.case_subject else { return Ok(false) };
    let Some((None, ContactLink::Shared(registrant))) = row.contacts().next() else { return Ok(false) };
    let Some(tld_name) = name.parent() else { return Ok(false) };
    Ok(db.get(&PUBLIC_CASE, &(*registrant, tld_name))?.is_some_and(|case| case.suspends(status)))
}

pub(crate) fn is_registered(db: &View, name: &DomainName) -> Result<bool, StorageError> {
    if db.is_public() { db.has(&PUBLIC_DOMAIN, name) } else { db.has(&DOMAIN, name) }
}

/// [`is_registered`] for very many names.
pub(crate) fn domain_filter(db: &View) -> Result<KeyFilter<'_, DomainName>, StorageError> {
    if db.is_public() { db.key_filter(&PUBLIC_DOMAIN) } else { db.key_filter(&DOMAIN) }
}

/// The registered names in order, on both kinds of state.
pub fn domain_names(
    view: &View,
    from: Bound<DomainName>,
) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    let range = (from, Bound::Unbounded);
    let names: Box<dyn Iterator<Item = Result<DomainName, StorageError>> + '_> = if view.is_public() {
        Box::new(view.row_keys(&PUBLIC_DOMAIN, range))
    } else {
        Box::new(view.row_keys(&DOMAIN, range))
    };
    names
}

/// The registered variants of a name, oldest first.
pub(crate) fn registered_variants(
    db: &View,
    tld: &Tld,
    name: &DomainName,
) -> Result<Vec<DomainName>, StorageError> {
    idn::variants_by_age(db, tld, name, |variant| {
        Ok(domain(db, variant, &tld.policy)?.map(|row| (row.created, row.id)))
    })
}

pub(super) fn row(deriver: &Deriver<'_>, key: &RawKey, stored: &[u8]) -> DerivedRow {
    let name: DomainName = key.parse()?;
    let stored: Domain = codec::decode_record(stored)?;
    let policy = deriver.tld_of(&name).map(|tld| &tld.policy);

    let mut is_suspended = false;
    let mut case_subject = None;
    if let (Some(policy), Some(registrant)) = (policy, stored.registrant)
        && verification::can_be_suspended(&stored, policy)
    {
        if matches!(*deriver.contact(registrant)?, LinkedContact::Shared) {
            let is_request =
                |status: &VerificationStatus| matches!(status, VerificationStatus::Requested { .. });
            case_subject = Some(CaseSubject(stored.verification.filter(is_request)));
        } else {
            is_suspended = verification::is_suspended(deriver.db, &name, &stored, policy)?;
        }
    }

    let published = policy.map_or(Claims::NONE, |policy| Claims::from(&policy.publish));
    let derived = DomainRow::of(stored, is_suspended, |id, is_registrant| {
        if let Some(fields) = deriver.unnamed.get(id) {
            return Ok(Some(ContactLink::Inline(fields.clone())));
        }
        let claims = if is_registrant { published } else { Claims::NONE };
        Ok(match &*deriver.contact(id)? {
            LinkedContact::Missing => None,
            LinkedContact::Shared => Some(ContactLink::Shared(id)),
            LinkedContact::Inline(source) => Some(ContactLink::Inline(source.fields(claims))),
        })
    })?;
    encode(Some(DomainRow { case_subject, ..derived }))
}

/// A case that suspends no domain changes no answer, and so has no row.
pub(super) fn case_row(deriver: &Deriver<'_>, key: &RawKey, _: &[u8]) -> DerivedRow {
    let key: (ContactId, DomainName) = key.parse()?;
    if !indexes::is_counted(deriver.db, key.0)? {
        return Ok(None);
    }
    let Some(scope) = deriver.db.get(&CASE, &key)?.map(|case| case.scope()) else { return Ok(None) };
    let is_suspended = |group: &LinkGroup| {
        let request = VerificationStatus::Requested { case: group.case, outside: group.is_outside };
        group.is_registered() && group.tld == key.1 && scope.suspends(Some(request))
    };
    encode(indexes::any_link(deriver.db, &DOMAIN_CONTACT, key.0, is_suspended)?.then_some(scope))
}
