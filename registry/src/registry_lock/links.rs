//! The objects of others through which a locked domain can change.

use super::RegistryLock;
use crate::{DomainName, ObjectId, domain::Domain, engine::tables::REGISTRY_LOCK, host, tld};
use std::{collections::BTreeSet, ops::Bound};
use storage::{Index, Read, StorageError};

/// The domains with a confirmed lock that use a host or a contact, at most `limit`.
///
/// A host can have a million domains, of which few are locked. Both tables are sorted by name, so each lookup skips to
/// the next name that can be in both.
pub(crate) fn using<I: ObjectId>(
    db: &impl Read,
    index: &Index<(I, DomainName)>,
    id: I,
    limit: usize,
) -> Result<Vec<(DomainName, RegistryLock)>, StorageError> {
    let mut found = Vec::new();
    let mut from = Bound::Unbounded;
    while found.len() < limit {
        let Some((locked, lock)) = db.range(&REGISTRY_LOCK, (from, Bound::Unbounded)).next().transpose()?
        else {
            break;
        };
        let Some((_, user)) = db.keys(index, (id, locked.clone())..id.name_keys().end).next().transpose()?
        else {
            break;
        };
        if user != locked {
            from = Bound::Included(user);
            continue;
        }

        if lock.since.is_some() {
            found.push((locked, lock));
        }
        from = Bound::Excluded(user);
    }
    Ok(found)
}

/// Whoever holds one of these names can answer for the domain, whatever its lock. For a name server in the TLDs served
/// here, it is the domain above it. For any other, it is the server's own name, because only its registry knows which
/// part is registered.
pub fn dependencies(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
) -> Result<BTreeSet<DomainName>, StorageError> {
    let mut servers = host::existing_names(db, "registry_lock", name, &domain.hosts)?;
    servers.extend(domain.attributes.iter().map(|attribute| attribute.name.clone()));

    let mut all = BTreeSet::new();
    for server in servers {
        all.insert(tld::locate(db, &server)?.registrable().unwrap_or(server));
    }
    all.remove(name);
    Ok(all)
}
