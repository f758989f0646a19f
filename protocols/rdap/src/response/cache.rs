//! Caches the responses for domains that are queried repeatedly. They are stored encoded, with gaps for the URI and the
//! time of the data.
//!
//! A cached answer is always correct. It is valid until something is written to one of its tables, or until time alone
//! changes the domain. So the cache helps when there are many queries and few writes.

use std::{
    hash::{BuildHasher, RandomState},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use registry::{
    DomainName, Timestamp,
    engine::tables::{CONTACT, DOMAIN, HOST, IDN_LABEL, REGISTRAR, REPOSITORY, TLD},
    view::PublicDomain,
};
use storage::{RevisionCache, StorageError, View};

use super::domain::EncodedDomain;

/// Most responses in the cache.
const ENTRIES_MAX: usize = 32_768;
/// Largest response in the cache, in bytes. With [`ENTRIES_MAX`] answers that makes 192 MiB.
const BYTES_MAX: usize = 6 * 1024;

/// The cache of one RDAP service.
pub(crate) struct ResponseCache {
    entries: RevisionCache<CachedResponse>,
    /// For each slot in the cache: the tag of the last query, which stands for its name and the version of the tables.
    last_tags: Box<[AtomicU64]>,
    /// Random, so that nobody outside knows which names share a slot.
    hasher: RandomState,
}

/// A cached response.
pub(crate) struct CachedResponse {
    name: DomainName,
    /// The tag of the view that it was made from, and of every view in which it is valid.
    mark: u64,
    since: Timestamp,
    /// [`PublicDomain::until`].
    until: Option<Timestamp>,
    pub parts: EncodedDomain,
}

impl CachedResponse {
    fn is_valid_at(&self, at: Timestamp) -> bool {
        self.since <= at && self.until.is_none_or(|until| at < until)
    }
}

impl Default for ResponseCache {
    fn default() -> ResponseCache {
        let tables = [
            REPOSITORY.meta(),
            TLD.meta(),
            REGISTRAR.meta(),
            DOMAIN.meta(),
            HOST.meta(),
            CONTACT.meta(),
            IDN_LABEL.meta(),
        ];
        ResponseCache {
            entries: RevisionCache::new(&tables, ENTRIES_MAX),
            last_tags: (0..ENTRIES_MAX).map(|_| AtomicU64::new(0)).collect(),
            hasher: RandomState::new(),
        }
    }
}

impl ResponseCache {
    /// Returns the cached response for a name if it is valid in this view at this time.
    pub(crate) fn find(
        &self,
        db: &View,
        name: &DomainName,
        at: Timestamp,
    ) -> Result<Option<Arc<CachedResponse>>, StorageError> {
        let hash = self.hash(name);
        let cached = self.entries.find(db, hash)?;
        let cached = cached.filter(|cached| cached.name == *name && cached.is_valid_at(at));
        if let Some(cached) = &cached {
            let last = self.last(hash);
            if last.load(Ordering::Relaxed) != cached.mark {
                last.store(cached.mark, Ordering::Relaxed);
            }
        }
        Ok(cached)
    }

    /// Whether the same name was also the previous query for its slot, with no write since. Only then is its answer
    /// worth caching, and may replace another.
    pub(crate) fn is_repeated(&self, db: &View, name: &DomainName) -> Result<bool, StorageError> {
        let hash = self.hash(name);
        let mark = self.tag(db, hash)?;
        Ok(self.last(hash).swap(mark, Ordering::Relaxed) == mark)
    }

    /// Combines a name and the version of the tables. If two tags are equal by chance, an answer is cached for
    /// nothing.
    fn tag(&self, db: &View, hash: u64) -> Result<u64, StorageError> {
        Ok(hash ^ self.entries.revision(db)?.wrapping_mul(0x9e37_79b9_7f4a_7c15))
    }

    fn last(&self, hash: u64) -> &AtomicU64 {
        // The remainder is less than the number of slots.
        &self.last_tags[(hash % ENTRIES_MAX as u64) as usize]
    }

    /// Caches a response that was made from this view, unless it is too long.
    pub(crate) fn insert(
        &self,
        db: &View,
        domain: &PublicDomain,
        at: Timestamp,
        parts: EncodedDomain,
    ) -> Result<(), StorageError> {
        if parts.len() > BYTES_MAX {
            return Ok(());
        }
        let hash = self.hash(&domain.name);
        let mark = self.tag(db, hash)?;
        let cached =
            CachedResponse { name: domain.name.clone(), mark, since: at, until: domain.next_change, parts };
        self.entries.insert(db, hash, Arc::new(cached))
    }

    fn hash(&self, name: &DomainName) -> u64 {
        self.hasher.hash_one(name)
    }
}
