//! Remembers the passwords that this node has accepted, so that the many logins after a failover need no argon2 hash.
//!
//! The cache holds an HMAC of each password together with its stored hash, under a random key of this process. So an
//! entry matches nothing once the stored hash has changed. The cache only accepts: everything else is hashed as usual.
//!
//! A quick response tells that a guess was right, before the wrong ones have been hashed and counted. So the cache
//! limits guesses by itself. Each source from which a registrar has logged in has its own allowance, which a flood from
//! other addresses can't use up. All other sources share one. A source also has a limit over all registrars.

use std::{
    collections::BTreeMap,
    fmt,
    net::IpAddr,
    sync::{Arc, Weak},
    time::Duration,
};

use net::source_block;
use parking_lot::Mutex;
use registry::{RegistrarId, crypto::seal::Sealed};
use ring::{digest::SHA256_OUTPUT_LEN, hmac};
use tokio::{
    sync::OnceCell,
    time::{Instant, sleep},
};

use super::throttle::{EppLoginThrottle, ThrottleDecision};
use crate::secret_string::SecretText;

/// How long an entry stays after the registrar's last session at this node.
const LIFETIME: Duration = Duration::from_secs(24 * 3600);
/// Other passwords that are compared with an entry in one [`WINDOW`], for each allowance.
const MISSES_MAX: u32 = 10;
const WINDOW: Duration = Duration::from_secs(60);
/// Sources of a registrar that have their own allowance. Beyond that, the one with the oldest login loses it.
const KNOWN_SOURCES_MAX: usize = 256;

type Digest = [u8; SHA256_OUTPUT_LEN];

/// A password that a client has sent for a registrar.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Candidate {
    registrar: RegistrarId,
    digest: Digest,
}

/// Whether a password is right, once one of the logins that wait with it has found out.
pub(crate) type SharedCheck = OnceCell<bool>;

/// The accepted passwords of one node, at most one for each registrar.
pub(crate) struct PasswordCache {
    key: hmac::Key,
    entries: Mutex<BTreeMap<RegistrarId, Entry>>,
    /// Counts misses as if they were failed logins.
    misses_by_source: EppLoginThrottle,
    /// Each belongs to a session that waits, so the limit of connections bounds them.
    checks: Mutex<BTreeMap<Candidate, Weak<SharedCheck>>>,
}

struct Entry {
    digest: Digest,
    last_session: Instant,
    known_sources: BTreeMap<IpAddr, KnownSource>,
    other_sources: Misses,
}

struct KnownSource {
    last_login: Instant,
    misses: Misses,
}

#[derive(Default)]
struct Misses {
    count: u32,
    first: Option<Instant>,
}

impl PasswordCache {
    pub(crate) fn new() -> PasswordCache {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &random::bytes::<SHA256_OUTPUT_LEN>());
        PasswordCache {
            key,
            entries: Mutex::default(),
            misses_by_source: EppLoginThrottle::default(),
            checks: Mutex::default(),
        }
    }

    pub(crate) fn candidate(
        &self,
        registrar: RegistrarId,
        stored: &Sealed,
        password: &SecretText,
    ) -> Candidate {
        let mut context = hmac::Context::with_key(&self.key);
        // The encoding has its own length, so it can't run into the password.
        context.update(&storage::codec::encode(stored));
        context.update(password.reveal().as_bytes());
        let digest = context.sign().as_ref().try_into().expect("the length of SHA-256");
        Candidate { registrar, digest }
    }

    /// Whether this password was accepted before. `false` says nothing: it must be hashed.
    pub(crate) fn accepts(&self, candidate: Candidate, source: IpAddr) -> bool {
        let now = Instant::now();
        let mut entries = self.entries.lock();
        let Some(entry) = entries.get_mut(&candidate.registrar) else { return false };
        if entry.is_expired(now) || self.misses_by_source.check(source) != ThrottleDecision::Allow {
            return false;
        }

        let misses = match entry.known_sources.get_mut(&source_block(source)) {
            Some(known) => &mut known.misses,
            None => &mut entry.other_sources,
        };
        if misses.first.is_some_and(|first| now.duration_since(first) >= WINDOW) {
            *misses = Misses::default();
        }
        if misses.count >= MISSES_MAX {
            return false;
        }

        // The time of this comparison reveals nothing, because clients don't know the key.
        let is_match = entry.digest == candidate.digest;
        if !is_match {
            misses.count += 1;
            misses.first.get_or_insert(now);
            self.misses_by_source.record_failure(source, &candidate.registrar.0.to_string());
        }
        is_match
    }

    /// Notes a login with the right password.
    pub(crate) fn insert(&self, candidate: Candidate, source: IpAddr) {
        let now = Instant::now();
        let mut entries = self.entries.lock();
        let entry = entries.entry(candidate.registrar).or_insert_with(|| Entry {
            digest: candidate.digest,
            last_session: now,
            known_sources: BTreeMap::new(),
            other_sources: Misses::default(),
        });
        entry.last_session = now;
        if entry.digest != candidate.digest {
            // The logins with the new password were no guesses.
            entry.other_sources = Misses::default();
            entry.digest = candidate.digest;
        }
        self.misses_by_source.record_success(source, &candidate.registrar.0.to_string());

        let sources = &mut entry.known_sources;
        sources.insert(source_block(source), KnownSource { last_login: now, misses: Misses::default() });
        if sources.len() > KNOWN_SOURCES_MAX
            && let Some((&oldest, _)) = sources.iter().min_by_key(|(_, known)| known.last_login)
        {
            sources.remove(&oldest);
        }
    }

    /// Returns the check that all logins share which wait with this password now.
    pub(crate) fn shared_check(&self, candidate: Candidate) -> Arc<SharedCheck> {
        let mut checks = self.checks.lock();
        if let Some(check) = checks.get(&candidate).and_then(Weak::upgrade) {
            return check;
        }

        checks.retain(|_, check| check.strong_count() > 0);
        let check = Arc::new(SharedCheck::new());
        checks.insert(candidate, Arc::downgrade(&check));
        check
    }

    /// Removes old digests from memory, also while nobody logs in. Never returns.
    pub(crate) async fn remove_expired(&self, has_session: impl Fn(RegistrarId) -> bool) {
        loop {
            sleep(WINDOW).await;
            let now = Instant::now();
            self.entries.lock().retain(|registrar, entry| {
                // Sessions can last for weeks without a login, and then the failover needs the entry.
                if has_session(*registrar) {
                    entry.last_session = now;
                }
                !entry.is_expired(now)
            });
            self.checks.lock().retain(|_, check| check.strong_count() > 0);
        }
    }
}

impl Entry {
    fn is_expired(&self, now: Instant) -> bool {
        now.duration_since(self.last_session) >= LIFETIME
    }
}

impl fmt::Debug for PasswordCache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PasswordCache(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::Ipv4Addr;
    use tokio::time::{advance, timeout};

    const RIGHT: Candidate = Candidate { registrar: RegistrarId(1), digest: [1; 32] };
    const WRONG: Candidate = Candidate { registrar: RegistrarId(1), digest: [2; 32] };

    fn source(number: u32) -> IpAddr {
        Ipv4Addr::from_bits(number).into()
    }

    #[tokio::test(start_paused = true)]
    async fn an_entry_ends_a_day_after_the_last_session() {
        let cache = PasswordCache::new();
        cache.insert(RIGHT, source(1));
        assert!(timeout(2 * LIFETIME, cache.remove_expired(|_| true)).await.is_err());
        advance(LIFETIME - 2 * WINDOW).await;
        assert!(cache.accepts(RIGHT, source(1)));
        advance(2 * WINDOW).await;
        assert!(!cache.accepts(RIGHT, source(1)));

        assert!(timeout(2 * WINDOW, cache.remove_expired(|_| false)).await.is_err());
        assert!(cache.entries.lock().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn guesses_from_many_addresses_share_one_allowance() {
        let cache = PasswordCache::new();
        cache.insert(RIGHT, source(0));
        for number in 1..=MISSES_MAX {
            assert!(cache.accepts(RIGHT, source(number)));
            assert!(!cache.accepts(WRONG, source(number)));
        }
        assert!(!cache.accepts(RIGHT, source(1000)), "the next guess is not compared");
        assert!(cache.accepts(RIGHT, source(0)), "the registrar's own address is not affected");

        advance(WINDOW).await;
        assert!(cache.accepts(RIGHT, source(1000)));
    }

    #[tokio::test(start_paused = true)]
    async fn one_source_gets_no_more_guesses_by_trying_many_registrars() {
        let cache = PasswordCache::new();
        let of = |number: u64, candidate| Candidate { registrar: RegistrarId(number), ..candidate };
        (0..=10).for_each(|number| cache.insert(of(number, RIGHT), source(0)));
        assert!((1..=10).all(|number| !cache.accepts(of(number, WRONG), source(1))));
        assert!(!cache.accepts(of(0, RIGHT), source(1)));
        assert!(cache.accepts(of(0, RIGHT), source(2)));
    }

    #[tokio::test(start_paused = true)]
    async fn known_sources_are_bounded() {
        let cache = PasswordCache::new();
        for number in 0..=KNOWN_SOURCES_MAX {
            advance(Duration::from_millis(1)).await;
            cache.insert(RIGHT, source(u32::try_from(number).unwrap()));
        }
        let entries = cache.entries.lock();
        let sources = &entries[&RIGHT.registrar].known_sources;
        assert_eq!(sources.len(), KNOWN_SOURCES_MAX);
        assert!(!sources.contains_key(&source(0)));
    }
}
