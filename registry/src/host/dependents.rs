//! How many other domains use the name servers below a domain, and so depend on it.

use super::remove_subordinates::hosts_below;
use crate::{
    DomainName, HostId, ObjectId,
    domain::{self, links},
    engine::{
        feature_level,
        rule::RuleContext,
        tables::{DOMAIN_HOST, HOST_SUPERORDINATE, LEVEL},
    },
    indexes,
    tld::{self, HostModel},
};
use std::{cmp::Reverse, collections::BTreeSet, fmt, ops::Bound};
use storage::{Read, StorageError};

/// How many links are read. A domain may use several of the hosts, so their counts can't be added.
const LINKS_MAX: usize = 10_000;
/// The key in [`LEVEL`] of the log index from which purges remove host attributes.
const COMPLETE_PURGES_SINCE: u8 = 1;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Dependents {
    pub domains: u64,
    /// There may be more.
    pub is_partial: bool,
}

impl fmt::Display for Dependents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.is_partial { "at least " } else { "" }, self.domains)
    }
}

pub fn dependents(db: &impl Read, name: &DomainName) -> Result<Dependents, StorageError> {
    let hosts = hosts_below(db, name)?;
    let of_hosts =
        hosts.iter().flat_map(|id| db.keys(&DOMAIN_HOST, id.name_keys())).map(|key| key.map(|key| key.1));
    let mut links =
        of_hosts.chain(links::host_attributes::below(db, name).map(|link| link.map(|(_, user)| user)));

    let mut users: BTreeSet<DomainName> = links.by_ref().take(LINKS_MAX).collect::<Result<_, _>>()?;
    users.remove(name);
    let mut found = Dependents { domains: users.len() as u64, is_partial: links.next().is_some() };

    if found.is_partial && indexes::has_objects(db)? {
        for id in &hosts {
            // One of them may be the domain itself.
            let users = indexes::count_links(db, &DOMAIN_HOST, *id, |group| !group.is_application)?;
            found.domains = found.domains.max(users.saturating_sub(1));
        }
    }
    Ok(found)
}

/// Those of `names` that others depend on, the one with the most dependents first.
pub fn with_dependents<'n>(
    db: &impl Read,
    names: impl IntoIterator<Item = &'n DomainName>,
) -> Result<Vec<(&'n DomainName, Dependents)>, StorageError> {
    let mut all = Vec::new();
    for name in BTreeSet::from_iter(names) {
        all.push((name, dependents(db, name)?));
    }
    all.retain(|(_, dependents)| dependents.domains > 0);
    all.sort_by_key(|(_, dependents)| Reverse(dependents.domains));
    Ok(all)
}

/// The registrable names with name servers below them. Only they can have dependents.
pub fn providers(db: &impl Read) -> Result<BTreeSet<DomainName>, StorageError> {
    let mut names = BTreeSet::new();
    let mut from = Bound::Unbounded;
    while let Some((name, _)) = db.keys(&HOST_SUPERORDINATE, (from, Bound::Unbounded)).next().transpose()? {
        from = Bound::Excluded((name.clone(), HostId::MAX));
        names.insert(name);
    }

    let mut servers = links::host_attributes::all_servers(db)?;
    for (zone, _) in tld::all(db)?.iter().filter(|(_, tld)| tld.policy.hosts == HostModel::Attributes) {
        for host in indexes::hosts_at_or_below(db, zone, false) {
            servers.push(host?);
        }
    }
    for server in servers {
        names.extend(tld::locate(db, &server)?.registrable());
    }
    Ok(names)
}

/// Records that the purges until now may have left dependents. A registry without host attributes gets no row, so its
/// checks and creates search for none.
pub(crate) fn note_earlier_purges(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    if tld::any_policy(&*ctx, |policy| policy.hosts == HostModel::Attributes)? {
        let index = ctx.row.0;
        ctx.insert(&LEVEL, &COMPLETE_PURGES_SINCE, &index)?;
    }
    Ok(())
}

/// Whether [`has_leftover_dependents`] can hold for any name.
pub(crate) fn may_have_leftovers(db: &impl Read) -> Result<bool, StorageError> {
    Ok(feature_level::stored(db, COMPLETE_PURGES_SINCE)?.is_some())
}

/// Whether the next registrant of a free name might control domains that a purge before feature level 6 left with it.
/// Later purges don't count, or anybody could reserve a dropped name by naming a server below it.
pub(crate) fn has_leftover_dependents(db: &impl Read, name: &DomainName) -> Result<bool, StorageError> {
    let Some(since) = feature_level::stored(db, COMPLETE_PURGES_SINCE)? else { return Ok(false) };
    if domain::last_purge(db, name)?.is_none_or(|(index, _)| index > since) {
        return Ok(false);
    }
    if !links::host_attributes::is_complete(db)?
        || links::host_attributes::below(db, name).next().transpose()?.is_some()
    {
        return Ok(true);
    }
    for id in hosts_below(db, name)? {
        if db.keys(&DOMAIN_HOST, id.name_keys()).next().transpose()?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}
