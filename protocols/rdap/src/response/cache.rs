//! Caches the responses for domains that are queried repeatedly, by the URI of the query.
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

use bytes::Bytes;
use memchr::memmem::rfind;
use registry::{
    Timestamp,
    engine::tables::{CONTACT, DOMAIN, HOST, IDN_LABEL, REGISTRAR, REPOSITORY, TLD},
};
use storage::{RevisionCache, StorageError, View};

/// Most responses in the cache.
const ENTRIES_MAX: usize = 32_768;
/// Largest response in the cache, in bytes. With [`ENTRIES_MAX`] answers that makes 192 MiB.
const BYTES_MAX: usize = 6 * 1024;
/// What precedes the time of the data. No text in a response can contain it, because its quotes would be escaped.
const BEFORE_TIME: &[u8] = br#""last update of RDAP database","eventDate":""#;

/// The cache of one RDAP service.
pub(crate) struct ResponseCache {
    entries: RevisionCache<CachedResponse>,
    /// For each slot in the cache: the tag of the last query, which stands for its URI and the version of the tables.
    last_tags: Box<[AtomicU64]>,
    /// Random, so that nobody outside knows which URIs share a slot.
    hasher: RandomState,
}

struct CachedResponse {
    uri: Box<str>,
    /// The time of the data in `body`.
    since: Timestamp,
    /// When time alone changes the domain.
    until: Option<Timestamp>,
    body: Box<[u8]>,
    /// Where `since` is in `body`.
    time_offset: usize,
}

/// The place of one query in the cache.
pub(crate) struct CacheSlot<'a> {
    cache: &'a ResponseCache,
    db: &'a View,
    uri: &'a str,
    hash: u64,
    /// Whether this was also the previous query for its slot, with no write since. Only then is its answer worth
    /// caching, and may replace another.
    is_repeated: bool,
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
    pub(crate) fn slot<'a>(&'a self, db: &'a View, uri: &'a str) -> Result<CacheSlot<'a>, StorageError> {
        let hash = self.hasher.hash_one(uri);
        // If two tags are equal by chance, an answer is cached for nothing.
        let tag = hash ^ self.entries.revision(db)?.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        // The remainder is less than the number of slots.
        let last = &self.last_tags[(hash % ENTRIES_MAX as u64) as usize];
        let is_repeated = last.load(Ordering::Relaxed) == tag;
        if !is_repeated {
            last.store(tag, Ordering::Relaxed);
        }
        Ok(CacheSlot { cache: self, db, uri, hash, is_repeated })
    }
}

impl CacheSlot<'_> {
    /// Returns the cached body with `at` as the time of the data, if it is valid then.
    pub(crate) fn get(&self, at: Timestamp) -> Result<Option<Bytes>, StorageError> {
        let is_valid = |cached: &Arc<CachedResponse>| {
            *cached.uri == *self.uri && cached.since <= at && cached.until.is_none_or(|until| at < until)
        };
        Ok(self.cache.entries.find(self.db, self.hash)?.filter(is_valid).map(|cached| {
            let mut body = cached.body.to_vec();
            let time = at.to_rfc3339();
            body[cached.time_offset..][..time.len()].copy_from_slice(&time);
            body.into()
        }))
    }

    /// Caches a body that was made from this view at `since`, unless it is too long or its query is rare.
    pub(crate) fn offer(
        &self,
        body: &[u8],
        since: Timestamp,
        until: Option<Timestamp>,
    ) -> Result<(), StorageError> {
        let is_wanted = self.is_repeated && body.len() + self.uri.len() <= BYTES_MAX;
        let Some(found) = is_wanted.then(|| rfind(body, BEFORE_TIME)).flatten() else { return Ok(()) };
        let time_offset = found + BEFORE_TIME.len();
        let cached = CachedResponse { uri: self.uri.into(), since, until, body: body.into(), time_offset };
        self.cache.entries.insert(self.db, self.hash, Arc::new(cached))
    }
}
