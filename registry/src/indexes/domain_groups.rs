//! All domains by TLD, stage, sponsor and the kinds of data that they have, and within such a group by expiry.
//!
//! A TLD has few groups, however many domains it has. So one key for each domain serves a registrar's list by expiry, the
//! drop list, and the question whether any domain prevents a change of policy.

use super::link_counts::role_bits;
use crate::{
    DomainName, RegistrarId, Timestamp,
    domain::{Domain, DomainStage},
    engine::tables::{DOMAIN_GROUP, TLD},
};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// The values of [`DomainGroup::stage`]. They are part of keys.
const ACTIVE: u8 = 0;
/// In its redemption period, or pending delete.
const DROPPING: u8 = 1;
const OTHER: u8 = 2;

key_struct! {
    /// Domains of which all or none prevent a change of policy. A new kind of obstacle needs a field here.
    pub struct DomainGroup {
        tld: DomainName,
        stage: u8,
        sponsor: RegistrarId,
        has_registrant: bool,
        /// One bit for each role in which they have a contact.
        roles: u8,
        has_name_servers: bool,
        /// Whether they have DS records whose keys are unknown.
        lacks_keys: bool,
        /// The price class; empty: `standard`.
        class: String,
    }
}

/// Group, expiry in ms, name.
pub type DomainKey = (DomainGroup, i64, DomainName);

pub(super) fn key(name: &DomainName, domain: &Domain) -> DomainKey {
    let group = DomainGroup {
        tld: name.parent().unwrap_or_else(DomainName::lowest),
        stage: match domain.stage {
            DomainStage::Active => ACTIVE,
            DomainStage::Redemption { .. } | DomainStage::PendingDelete { .. } => DROPPING,
            _ => OTHER,
        },
        sponsor: domain.sponsor,
        has_registrant: domain.registrant.is_some(),
        roles: role_bits(domain.contacts.iter().map(|(role, _)| *role)),
        has_name_servers: domain.has_name_servers(),
        lacks_keys: domain.ds.len() > domain.keys.len(),
        class: domain.class.as_deref().unwrap_or_default().to_owned(),
    };
    (group, domain.expiry.min(Timestamp::LAST).0, name.clone())
}

/// A bound before all keys with this TLD, stage and sponsor.
fn lowest(tld: &DomainName, stage: u8, sponsor: RegistrarId) -> DomainKey {
    let group = DomainGroup {
        tld: tld.clone(),
        stage,
        sponsor,
        has_registrant: false,
        roles: 0,
        has_name_servers: false,
        lacks_keys: false,
        class: String::new(),
    };
    (group, i64::MIN, DomainName::lowest())
}

/// A bound after all keys of a group.
fn end_of(group: DomainGroup) -> DomainKey {
    (group, i64::MAX, DomainName::lowest())
}

/// The first key of each group between two bounds.
fn first_keys(db: &impl Read, mut from: DomainKey, end: &DomainKey) -> Result<Vec<DomainKey>, StorageError> {
    let mut found = Vec::new();
    loop {
        let first = db.keys(&DOMAIN_GROUP, from..end.clone()).next().transpose()?;
        let Some(first) = first else { return Ok(found) };
        from = end_of(first.0.clone());
        found.push(first);
    }
}

/// One domain of each group in a TLD, sorted by name.
pub(crate) fn sample_domains(db: &impl Read, tld: &DomainName) -> Result<BTreeSet<DomainName>, StorageError> {
    let end = lowest(tld, u8::MAX, RegistrarId::NONE);
    let keys = first_keys(db, lowest(tld, ACTIVE, RegistrarId::NONE), &end)?;
    Ok(keys.into_iter().map(|(.., name)| name).collect())
}

/// The domains of a TLD in any stage, as stored.
pub(crate) fn domains_in(
    db: &impl Read,
    tld: &DomainName,
) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    let keys = lowest(tld, ACTIVE, RegistrarId::NONE)..lowest(tld, u8::MAX, RegistrarId::NONE);
    db.keys(&DOMAIN_GROUP, keys).map(|key| key.map(|(.., name)| name))
}

/// The domains of a TLD that are in their redemption period or pending delete, as stored.
pub(crate) fn dropping_domains(
    db: &impl Read,
    tld: &DomainName,
) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    let keys = lowest(tld, DROPPING, RegistrarId::NONE)..lowest(tld, OTHER, RegistrarId::NONE);
    db.keys(&DOMAIN_GROUP, keys).map(|key| key.map(|(.., name)| name))
}

/// The domains of a registrar in any stage whose stored expiry is not after `at`, earliest first.
pub(crate) fn past_expiry(
    db: &impl Read,
    sponsor: RegistrarId,
    at: Timestamp,
) -> Result<Vec<DomainName>, StorageError> {
    let mut found = BTreeSet::new();
    for tld in db.row_keys(&TLD, ..) {
        let tld = tld?;
        for stage in [ACTIVE, DROPPING, OTHER] {
            let end = lowest(&tld, stage, RegistrarId(sponsor.0 + 1));
            for (group, ..) in first_keys(db, lowest(&tld, stage, sponsor), &end)? {
                let first = (group.clone(), i64::MIN, DomainName::lowest());
                for key in db.keys(&DOMAIN_GROUP, first..(group, at.0 + 1, DomainName::lowest())) {
                    let (_, expiry, name) = key?;
                    found.insert((expiry, name));
                }
            }
        }
    }
    Ok(found.into_iter().map(|(_, name)| name).collect())
}

/// The active domains of a registrar, or of all, as stored: each with its expiry in ms, in that order, from `from` on.
pub(crate) fn active_by_expiry(
    db: &impl Read,
    sponsor: Option<RegistrarId>,
    from: &(i64, DomainName),
) -> Result<impl Iterator<Item = Result<(i64, DomainName), StorageError>>, StorageError> {
    let mut groups = Vec::new();
    for tld in db.row_keys(&TLD, ..) {
        let tld = tld?;
        let first = lowest(&tld, ACTIVE, sponsor.unwrap_or(RegistrarId::NONE));
        let end = lowest(&tld, ACTIVE, sponsor.map_or(RegistrarId::MAX, |id| RegistrarId(id.0 + 1)));
        for (group, ..) in first_keys(db, first, &end)? {
            groups.push(db.keys(&DOMAIN_GROUP, (group.clone(), from.0, from.1.clone())..end_of(group)));
        }
    }

    // The groups are merged: `heads` has the next key of each, except of those in `unread`.
    let mut heads = BTreeSet::new();
    let mut unread: Vec<usize> = (0..groups.len()).collect();
    Ok(std::iter::from_fn(move || {
        while let Some(n) = unread.pop() {
            match groups[n].next() {
                Some(Ok((_, expiry, name))) => _ = heads.insert((expiry, name, n)),
                Some(Err(error)) => return Some(Err(error)),
                None => {}
            }
        }
        let (expiry, name, n) = heads.pop_first()?;
        unread.push(n);
        Some(Ok((expiry, name)))
    }))
}
