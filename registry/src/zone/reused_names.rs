//! Keeps old delegations from leading to the next registrant of a purged name.
//!
//! A purge takes the servers below its name out of all domains, but zones follow later: in batches, after the guard, or
//! when they are unfrozen. Until they all have, the name is *blocked*: nothing new is published at or below it. Once it is
//! registered again, the guard lets the old delegations go.
//!
//! Example: the purge of `hoster.cc` leaves 60 domains without `ns1.hoster.cc`, and their removal is withheld. A stranger
//! registers `hoster.cc`. One serial removes the 60 delegations, and only the next one has the new name and its glue.

use super::{PublishedZone, WithheldRemoval, records};
use crate::{
    CommandKind, DomainName, Feature, domain,
    engine::{
        journal::JournalKey,
        tables::{DOMAIN, TLD, ZONE},
    },
    host, tld,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, StorageError, View};

/// The other registrable names below which the zone has a server of `name` that its domain no longer has.
fn dropped_providers(
    db: &impl Read,
    origin: &DomainName,
    zone: &PublishedZone,
    name: &DomainName,
) -> Result<BTreeSet<DomainName>, StorageError> {
    let mut servers = records(db, origin, zone, name)?.ns;
    if servers.is_empty() || db.has(&TLD, name)? {
        return Ok(BTreeSet::new());
    }
    if let Some(domain) = db.get(&DOMAIN, name)? {
        let hosts = host::existing_names(db, CommandKind::ZonePublish.name(), name, &domain.hosts)?;
        servers.retain(|server| {
            !hosts.contains(server) && domain.attributes.iter().all(|it| it.name != *server)
        });
    }

    let mut providers = BTreeSet::new();
    for server in &servers {
        providers.extend(tld::locate(db, server)?.registrable().filter(|above| above != name));
    }
    Ok(providers)
}

/// The journal row at which the published delegation of a name was last known to be right.
pub(super) fn correct_until(
    db: &impl Read,
    zone: &PublishedZone,
    name: &DomainName,
) -> Result<JournalKey, StorageError> {
    Ok(WithheldRemoval::find(db, zone, name)?.map_or(zone.cursor, |withheld| withheld.since))
}

fn is_purged_after(db: &impl Read, name: &DomainName, row: JournalKey) -> Result<bool, StorageError> {
    Ok(domain::last_purge(db, name)? > Some(row))
}

/// Whether the published delegation of a name leads below a name that was purged and registered again.
pub(super) fn leads_to_stranger(
    db: &impl Read,
    origin: &DomainName,
    zone: &PublishedZone,
    name: &DomainName,
) -> Result<bool, StorageError> {
    if !Feature::PurgeEndsAllReferences.is_on(db)? {
        return Ok(false);
    }
    for provider in dropped_providers(db, origin, zone, name)? {
        if db.has(&DOMAIN, &provider)? && is_purged_after(db, &provider, correct_until(db, zone, name)?)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The follower's list of published delegations that have a server which their domain has dropped.
#[derive(Debug, Default)]
pub(super) struct DroppedServers {
    /// By the registrable name above the server. Each delegation comes with [`correct_until`], so the oldest is first.
    users: BTreeMap<DomainName, BTreeSet<(JournalKey, DomainName)>>,
}

/// [`dropped_providers`] and [`correct_until`] for a domain in any zone.
fn inspect(view: &View, name: &DomainName) -> Result<(BTreeSet<DomainName>, JournalKey), StorageError> {
    let Some(origin) = name.parent() else { return Ok(Default::default()) };
    let Some(zone) = view.get(&ZONE, &origin)? else { return Ok(Default::default()) };
    Ok((dropped_providers(view, &origin, &zone, name)?, correct_until(view, &zone, name)?))
}

impl DroppedServers {
    /// Call this for each domain that may have lost a name server.
    pub(super) fn note(&mut self, view: &View, name: &DomainName) -> Result<(), StorageError> {
        let (providers, since) = inspect(view, name)?;
        for provider in providers {
            self.users.entry(provider).or_default().insert((since, name.clone()));
        }
        Ok(())
    }

    /// The blocked names, sorted. Only the oldest delegation of each is checked, so this costs little while many wait.
    pub(super) fn blocked(&mut self, view: &View) -> Result<Vec<DomainName>, StorageError> {
        let is_on = Feature::PurgeEndsAllReferences.is_on(view)?;
        let mut blocked = Vec::new();
        for (provider, users) in &mut self.users {
            while let Some((noted, user)) = users.pop_first() {
                let (providers, since) = inspect(view, &user)?;
                if providers.contains(provider) {
                    users.insert((since, user));
                    if since == noted {
                        break;
                    }
                }
            }
            if let Some((since, _)) = users.first()
                && is_on
                && is_purged_after(view, provider, *since)?
            {
                blocked.push(provider.clone());
            }
        }
        self.users.retain(|_, users| !users.is_empty());
        Ok(blocked)
    }

    /// The oldest first.
    pub(super) fn users_of(&self, provider: &DomainName) -> impl Iterator<Item = &DomainName> {
        self.users.get(provider).into_iter().flatten().map(|(_, user)| user)
    }
}
