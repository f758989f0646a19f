//! The public row of a host.

use super::derivation::{DerivedRow, Deriver, encode, index_row};
use crate::{
    DomainName, HostId, ObjectId, RegistrarId, Timestamp,
    engine::tables::{DOMAIN, DOMAIN_HOST, HOST, PUBLIC_HOST, RESTRICTION},
    host::{Host, broken_link},
    restriction,
    types::epp_status::Statuses,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::{RawKey, Read, Record, StorageError, codec};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostRow {
    /// It comes first, so that it can be decoded alone.
    pub(crate) server: ServerFields,
    pub(crate) sponsor: RegistrarId,
    /// Its own, and what a lock or a case of a domain adds.
    pub(crate) statuses: Statuses,
    pub(crate) created: Timestamp,
    pub(crate) updated: Option<Timestamp>,
}

impl Record for HostRow {}

/// What the responses for its domains show of a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ServerFields {
    pub(crate) name: DomainName,
    /// The imported one, if any.
    pub(crate) roid: Option<Box<str>>,
    pub(crate) addresses: Vec<IpAddr>,
    pub(crate) statuses: Statuses,
}

impl HostRow {
    /// What follows from the host's own row.
    fn of(host: Host) -> HostRow {
        let Host {
            name,
            roid,
            addresses,
            statuses,
            sponsor,
            created,
            updated,
            creator: _,
            updater: _,
            superordinate: _,
            row: _,
        } = host;
        HostRow {
            server: ServerFields { name, roid, addresses, statuses },
            sponsor,
            statuses,
            created,
            updated,
        }
    }
}

pub(crate) fn host(db: &impl Read, id: HostId) -> Result<Option<HostRow>, StorageError> {
    if db.is_public() {
        return db.get(&PUBLIC_HOST, &id);
    }

    db.get(&HOST, &id)?.map(|stored| derive_host(db, id, stored)).transpose()
}

fn derive_host(db: &impl Read, id: HostId, stored: Host) -> Result<HostRow, StorageError> {
    let sponsor = stored.present_sponsor(db)?;
    let statuses = restriction::with_cover(db, id.0, Some(sponsor), stored.statuses)?;
    Ok(HostRow { sponsor, statuses, ..HostRow::of(stored) })
}

/// A host that a domain names. It costs one read.
///
/// # Errors
/// An id without a host is a defect.
pub(crate) fn name_server(db: &impl Read, id: HostId) -> Result<ServerFields, StorageError> {
    let found: Option<ServerFields> = if db.is_public() {
        db.first_field(&PUBLIC_HOST, &id)?
    } else {
        db.get(&HOST, &id)?.map(|stored| HostRow::of(stored).server)
    };
    found.ok_or_else(|| broken_link(id))
}

/// Whether a domain shows the host.
pub(crate) fn is_host_linked(db: &impl Read, id: HostId) -> Result<bool, StorageError> {
    for link in db.keys(&DOMAIN_HOST, id.name_keys()) {
        if is_shown(db, &link?)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// A redirected domain also has links to the hosts that it may get later. Those are private.
fn is_shown(db: &impl Read, (id, name): &(HostId, DomainName)) -> Result<bool, StorageError> {
    if db.is_public() || !db.has(&RESTRICTION, name)? {
        return Ok(true);
    }
    Ok(db.get(&DOMAIN, name)?.is_some_and(|domain| domain.hosts.contains(id)))
}

pub(super) fn link_row(deriver: &Deriver<'_>, key: &RawKey, _: &[u8]) -> DerivedRow {
    let link: (HostId, DomainName) = key.parse()?;
    index_row(is_shown(deriver.db, &link)?)
}

pub(super) fn row(deriver: &Deriver<'_>, key: &RawKey, stored: &[u8]) -> DerivedRow {
    encode(Some(derive_host(deriver.db, key.parse()?, codec::decode_record(stored)?)?))
}
