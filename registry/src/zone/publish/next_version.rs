//! Prepares the next version of a zone: recalculates names, and adds or removes glue as delegations need it.

use crate::{
    Feature, TldId,
    engine::tables::{DOMAIN, TLD, ZONE_NODE, ZONE_WITHHELD},
    tld::{DnsPolicy, Tld, TldCache},
    types::domain_name::DomainName,
    zone::{RecordsChange, ZoneNode, own_records, records_of_name, sort_key},
};
use std::{
    collections::{BTreeMap, btree_map::Entry},
    mem,
    sync::Arc,
};
use storage::{Read, StorageError};

/// A node before and after the change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NodeChange {
    pub old: ZoneNode,
    pub new: ZoneNode,
}

pub(crate) struct ZoneDraft<'d, D> {
    pub db: &'d D,
    pub tlds: Arc<TldCache>,
    pub zone: &'d DomainName,
    id: TldId,
    pub nodes: BTreeMap<DomainName, NodeChange>,
    /// Sorted; see [`crate::zone::reused_names`].
    blocked: &'d [DomainName],
}

impl<'d, D: Read> ZoneDraft<'d, D> {
    /// `id`: the zone's number.
    pub fn new(db: &'d D, zone: &'d DomainName, id: TldId) -> Result<ZoneDraft<'d, D>, StorageError> {
        Ok(ZoneDraft {
            db,
            tlds: db.cached(TLD.meta(), TldCache::load)?,
            zone,
            id,
            nodes: BTreeMap::new(),
            blocked: &[],
        })
    }

    pub fn blocking(self, blocked: &'d [DomainName]) -> ZoneDraft<'d, D> {
        ZoneDraft { blocked, ..self }
    }

    fn blocked_at_or_above(&self, name: &DomainName) -> Option<DomainName> {
        if self.blocked.is_empty() {
            return None;
        }
        name.suffixes().find(|above| self.blocked.binary_search(above).is_ok())
    }

    /// Whether a name belongs to a new registration that can't be published yet.
    pub fn must_wait(&self, name: &DomainName) -> Result<bool, StorageError> {
        self.blocked_at_or_above(name).map_or(Ok(false), |blocked| self.db.has(&DOMAIN, &blocked))
    }

    /// Whether the delegation of a name that must wait has to go meanwhile. It does if it is known to be the former
    /// registrant's, or if it blocks another name, which may in turn block this one.
    fn has_obsolete_delegation(&mut self, name: &DomainName) -> Result<bool, StorageError> {
        let servers = self.node(name)?.new.records.ns.clone();
        let blocks =
            |server: &DomainName| self.blocked_at_or_above(server).is_some_and(|other| other != *name);
        Ok(servers.iter().any(blocks) || self.db.has(&ZONE_WITHHELD, &(self.id, name.clone()))?)
    }

    pub fn node(&mut self, name: &DomainName) -> Result<&mut NodeChange, StorageError> {
        match self.nodes.entry(name.clone()) {
            Entry::Occupied(known) => Ok(known.into_mut()),
            Entry::Vacant(new) => {
                let key = (self.id, sort_key(self.zone, name));
                let old = self.db.get_unlikely(&ZONE_NODE, &key)?.unwrap_or_default();
                Ok(new.insert(NodeChange { new: old.clone(), old }))
            }
        }
    }

    /// Updates a name to the present state of the registry.
    pub fn visit(&mut self, name: &DomainName) -> Result<(), StorageError> {
        let (ns, ds) = if !self.must_wait(name)? {
            records_of_name::delegation(self.db, &self.tlds, self.zone, name)?
        } else if self.has_obsolete_delegation(name)? {
            Default::default()
        } else {
            return self.refresh(name);
        };
        let records = &mut self.node(name)?.new.records;
        records.ds = ds;
        let old = mem::replace(&mut records.ns, ns.clone());
        self.update_server_uses(&old, &ns)?;
        self.refresh(name)
    }

    /// Updates the zone's own servers.
    pub fn visit_apex(&mut self, old: &DnsPolicy, new: &DnsPolicy) -> Result<(), StorageError> {
        let names =
            |dns: &DnsPolicy| dns.servers.iter().map(|server| server.name.clone()).collect::<Vec<_>>();
        let servers = names(new);
        self.update_server_uses(&names(old), &servers)?;
        servers
            .iter()
            .filter(|server| server.is_subdomain_of(self.zone))
            .try_for_each(|server| self.refresh(server))
    }

    /// Updates the number of delegations that use each server.
    fn update_server_uses(&mut self, old: &[DomainName], new: &[DomainName]) -> Result<(), StorageError> {
        let lost = old.iter().filter(|server| !new.contains(server)).map(|server| (server, false));
        let won = new.iter().filter(|server| !old.contains(server)).map(|server| (server, true));
        for (server, is_used) in lost.chain(won).filter(|(server, _)| server.is_subdomain_of(self.zone)) {
            let uses = &mut self.node(server)?.new.uses;
            *uses = if is_used { *uses + 1 } else { uses.saturating_sub(1) };
            self.refresh(server)?;
        }
        Ok(())
    }

    /// Updates only the addresses of a name.
    pub fn refresh(&mut self, server: &DomainName) -> Result<(), StorageError> {
        let uses = self.node(server)?.new.uses;
        let is_own = |tld: &Arc<Tld>| own_records::answers_for(&tld.policy.dns, self.zone, server);
        let addresses = match uses {
            0 => Some(Vec::new()),
            _ if self.tlds.get(self.zone).is_some_and(is_own) => Some(Vec::new()),
            _ if self.blocked_at_or_above(server).is_some()
                && records_of_name::set_by_policy(&self.tlds, server).is_none() =>
            {
                None
            }
            _ => match records_of_name::addresses(self.db, &self.tlds, server)? {
                Some(addresses) if addresses.is_empty() && self.is_needed_as_glue(server)? => None,
                addresses => addresses,
            },
        };
        if let Some(addresses) = addresses {
            self.node(server)?.new.records.addresses = addresses;
        }
        Ok(())
    }

    /// Whether it is a server of the zone itself, or its own domain is still delegated to it, as a domain is whose removal
    /// is withheld.
    fn is_needed_as_glue(&mut self, server: &DomainName) -> Result<bool, StorageError> {
        let serves_zone = self.tlds.get(self.zone).is_some_and(|tld| tld.policy.dns.server(server).is_some());
        if serves_zone && Feature::PolicyAddressWins.is_on(self.db)? {
            return Ok(true);
        }

        let Some(domain) = server.suffixes().find(|above| above.is_child_of(self.zone)) else {
            return Ok(false);
        };
        Ok(Feature::RemovalsWithheldBySource.is_on(self.db)?
            && self.node(&domain)?.new.records.ns.contains(server))
    }

    /// Whether a name loses its delegation.
    pub fn removes(&self, name: &DomainName) -> bool {
        self.nodes
            .get(name)
            .is_some_and(|pair| !pair.old.records.ns.is_empty() && pair.new.records.ns.is_empty())
    }

    pub fn is_changed(&self) -> bool {
        self.nodes.values().any(|pair| pair.old != pair.new)
    }

    /// The changes that name servers would see, in the order of the zone.
    pub fn changes(&self) -> Vec<RecordsChange> {
        let changed = self.nodes.iter().filter(|(_, pair)| pair.old.records != pair.new.records);
        let mut changes: Vec<_> = changed
            .map(|(name, pair)| RecordsChange {
                name: name.clone(),
                old: pair.old.records.clone(),
                new: pair.new.records.clone(),
            })
            .collect();
        changes.sort_by_cached_key(|change| sort_key(self.zone, &change.name));
        changes
    }

    /// How many delegations the zone will have, given the number before.
    pub fn delegations(&self, before: u64) -> u64 {
        let count = |side: fn(&NodeChange) -> &ZoneNode| {
            self.nodes.values().filter(|pair| !side(pair).records.ns.is_empty()).count() as u64
        };
        (before + count(|pair| &pair.new)).saturating_sub(count(|pair| &pair.old))
    }
}
