//! Hosts from another registry.

use super::{Origin, Past, past::Resolver};
use crate::{
    domain,
    host::{self, Host, are_taken, check_addresses, check_room, possible, write},
    level,
    name::DomainName,
    refusal::{About, Refusal, Stop},
    rule::Act,
    status::Status,
    tld,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

const STATUSES: [Status; 4] = [
    Status::ClientDeleteProhibited,
    Status::ClientUpdateProhibited,
    Status::ServerDeleteProhibited,
    Status::ServerUpdateProhibited,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostArrival {
    pub name: String,
    pub past: Past,
    /// Those of a host outside of the zones served here are dropped, since nothing needs them.
    pub addresses: Vec<IpAddr>,
    /// The domain above it, if the files have that too.
    pub above: Option<Origin>,
}

impl HostArrival {
    /// A host that is there already stays as it is, if it is the same one, or if it lies outside of the import's
    /// zones: then only its name matters. One that was external until its zone moved here takes the values of the files.
    pub(super) fn enter(&self, act: &mut Act<'_>, resolver: &mut Resolver<'_>) -> Result<(), Stop> {
        if !are_taken(act)? {
            return Err(Refusal::HostsUnsupported.into());
        }
        let name = possible(act, About::Object, &self.name)?;
        let known = resolver.know(act, &self.past, &STATUSES)?;
        let superordinate = tld::place(act, &name)?.domain_above_hosts().cloned();
        let (old, is_level_3) = (host::by_name(act, &name)?, level::of(act)? >= 3);
        let is_adopted = |old: &Host| is_level_3 && old.superordinate.is_none() && superordinate.is_some();
        if let Some((_, old)) = old.as_ref().filter(|(_, old)| !is_adopted(old)) {
            let zone = superordinate.as_ref().and_then(DomainName::parent);
            let is_elsewhere = zone.is_some_and(|zone| resolver.must_fill(&zone).is_err());
            let is_same = superordinate.is_none()
                || is_elsewhere && (is_level_3 || resolver.believes)
                || known.roid.is_some() && old.roid == known.roid && old.created == known.created;
            return if is_same { Ok(()) } else { Err(Refusal::Exists { object: name.to_string() }.into()) };
        }
        let addresses = if let Some(above) = &superordinate {
            let missing = || Refusal::SuperordinateMissing { domain: above.to_string() };
            match (domain::by_name(act, above)?, &self.above) {
                (None, _) if !resolver.believes => return Err(missing().into()),
                (Some(here), Some(origin)) => resolver.must_match(above, &here, origin)?,
                _ => {}
            }
            check_room(act, above)?;
            check_addresses(act, &self.addresses)?;
            self.addresses.clone()
        } else {
            Vec::new()
        };
        known.claim(act);
        let mut new = Host {
            name,
            sponsor: known.sponsor,
            creator: known.creator,
            created: known.created,
            updater: known.updater,
            updated: known.updated,
            addresses,
            statuses: known.statuses,
            superordinate,
            roid: known.roid,
            row: act.row,
        };
        let id = old.as_ref().map_or_else(|| act.next_id(), |(id, _)| *id);
        Ok(write(act, id, old.as_ref().map(|(_, old)| old), Some(&mut new))?)
    }
}
