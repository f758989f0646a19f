//! The public data of a name server.

use super::public_registrar::{self, PublicRegistrar};
use crate::{
    DomainName, RuleError, Timestamp,
    engine::tables::HOST_NAME,
    public::{self, HostRow},
    repository,
    types::roid,
};
use std::net::IpAddr;
use storage::{Read, View};

/// All data of a host object is public.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicHost {
    pub name: DomainName,
    pub roid: String,
    pub statuses: Vec<&'static str>,
    pub addresses: Vec<IpAddr>,
    pub registrar: PublicRegistrar,
    pub created: Timestamp,
    pub updated: Option<Timestamp>,
}

/// A host by name.
pub fn host(db: &View, name: &DomainName) -> Result<Option<PublicHost>, RuleError> {
    let Some(id) = db.get(&HOST_NAME, name)? else { return Ok(None) };
    let Some(HostRow { server, sponsor, statuses, created, updated }) = public::host(db, id)? else {
        return Ok(None);
    };
    let is_linked = public::is_host_linked(db, id)?;
    Ok(Some(PublicHost {
        roid: roid::imported_or(server.roid.as_deref(), 'H', id, &repository::load(db)?.roid_suffix),
        statuses: statuses.words(false, is_linked),
        registrar: public_registrar::by_id(db, sponsor)?,
        name: server.name,
        addresses: server.addresses,
        created,
        updated,
    }))
}
