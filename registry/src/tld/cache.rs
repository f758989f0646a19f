//! All TLDs in memory, for callers that look up many names.

use super::{NameLocation, Policy, Tld, all};
use crate::{
    TldId,
    billing::Currency,
    types::{
        domain_name,
        domain_name::{DomainName, NameRef},
    },
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use storage::{Read, StorageError};

/// The TLDs of one state.
#[derive(Debug)]
pub struct TldCache {
    all: BTreeMap<Box<[u8]>, CachedTld>,
    /// Whether any TLD verifies its registrants.
    pub(crate) verify: bool,
    /// The registrable names that any `dns` key mentions.
    mentioned: BTreeSet<Box<[u8]>>,
}

#[derive(Debug)]
struct CachedTld {
    tld: Arc<Tld>,
    /// Whether there is a TLD one label below.
    is_parent: bool,
}

/// A name that is exactly one label below the longest matching TLD.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegistrableRef<'a> {
    pub name: NameRef<'a>,
    /// The part before the TLD.
    pub label: &'a [u8],
    pub tld: &'a Tld,
}

impl TldCache {
    /// Reads all TLDs.
    pub fn load(db: &impl Read) -> Result<TldCache, StorageError> {
        let tlds = all(db)?;
        let parents: Vec<_> = tlds.iter().filter_map(|(name, _)| name.parent()).collect();
        let of_row = |(name, tld): (DomainName, Tld)| {
            let is_parent = parents.contains(&name);
            (name.as_str().as_bytes().into(), CachedTld { tld: Arc::new(tld), is_parent })
        };
        let verify = tlds.iter().any(|(_, tld)| !tld.policy.verify.is_empty());
        let names: Vec<_> =
            tlds.iter().flat_map(|(name, tld)| tld.policy.dns.mentioned_names(name)).collect();

        let mut cache =
            TldCache { all: tlds.into_iter().map(of_row).collect(), verify, mentioned: BTreeSet::new() };
        let domains = names.iter().filter_map(|name| cache.locate(name).registrable());
        cache.mentioned = domains.map(|domain| domain.as_str().as_bytes().into()).collect();
        Ok(cache)
    }

    /// Whether the `dns` key of any TLD has a name at or below this registrable one.
    pub(crate) fn is_mentioned(&self, name: &[u8]) -> bool {
        self.mentioned.contains(name)
    }

    /// Whether `is` holds for the policy of any TLD.
    pub fn any(&self, is: impl Fn(&Policy) -> bool) -> bool {
        self.all.values().any(|cached| is(&cached.tld.policy))
    }

    /// The first currency of the first TLD that has prices.
    pub fn first_currency(&self) -> Option<Currency> {
        self.policies().find_map(|policy| policy.currencies.first().copied())
    }

    /// A TLD by its name.
    pub(crate) fn get(&self, name: &DomainName) -> Option<&Arc<Tld>> {
        self.all.get(name.as_str().as_bytes()).map(|cached| &cached.tld)
    }

    pub(crate) fn by_id(&self, id: TldId) -> Option<&Arc<Tld>> {
        self.all.values().map(|cached| &cached.tld).find(|tld| tld.id == id)
    }

    /// All TLDs.
    pub fn names(&self) -> impl Iterator<Item = (DomainName, &Tld)> {
        let name = |bytes: &[u8]| DomainName::parse(std::str::from_utf8(bytes).ok()?).ok();
        self.all.iter().filter_map(move |(bytes, cached)| Some((name(bytes)?, &*cached.tld)))
    }

    pub(super) fn policies(&self) -> impl Iterator<Item = &Policy> {
        self.all.values().map(|cached| &cached.tld.policy)
    }

    /// Like [`super::locate`], for the state that the TLDs were read from.
    pub fn locate(&self, name: &DomainName) -> NameLocation {
        let mut below: Option<DomainName> = None;
        for suffix in name.suffixes() {
            if let Some(CachedTld { tld, .. }) = self.all.get(suffix.as_str().as_bytes()) {
                return match below {
                    None => NameLocation::Tld { tld_name: suffix },
                    Some(domain) if domain == *name => {
                        NameLocation::Registrable { tld_name: suffix, tld: tld.clone(), name: domain }
                    }
                    Some(domain) => NameLocation::Below { domain, tld: tld.clone() },
                };
            }
            below = Some(suffix);
        }
        NameLocation::Foreign
    }

    /// Returns `text` as a registrable name. It must be valid for [`DomainName::parse`], have no upper case, and be
    /// registrable according to [`super::locate`]. The TLD part needs no check, since it is compared with existing TLDs.
    pub fn registrable<'a>(&'a self, text: &'a [u8]) -> Option<RegistrableRef<'a>> {
        let dot = text.iter().position(|byte| *byte == b'.')?;
        let label = &text[..dot];
        let above = &text[dot + 1..];
        let cached = self.all.get(above)?;
        if cached.is_parent && self.all.contains_key(text) {
            return None;
        }
        let name = domain_name::with_label(text, label)?;
        Some(RegistrableRef { name, label, tld: &cached.tld })
    }
}
