//! Limits how many queries a network may send to a public service.
//!
//! Each client has two limits: one for its source (an IPv4 address or an IPv6 /64), and a higher one for its network
//! (an IPv4 /24 or an IPv6 /56). So it does not help to use many addresses. After a minute without queries, a client
//! may send the queries of a whole minute at once.

use crate::{
    connections_per_source::{network_of, source_block},
    network_access_list::AccessList,
};
use governor::{
    DefaultKeyedRateLimiter, Quota,
    clock::{Clock, DefaultClock},
};
use std::{
    fmt,
    net::IpAddr,
    num::NonZeroU32,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::Duration,
};

/// How long a client must wait that sends more queries at once than a minute allows.
const MINUTE: Duration = Duration::from_secs(60);
/// After this many queries, sources without queries in the last minute are forgotten.
const SWEEP_EVERY: u32 = 1 << 16;

/// Queries per minute. 0 means no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueryRates {
    /// From one IPv4 address or IPv6 /64.
    pub per_source: u32,
    /// From one IPv4 /24 or IPv6 /56.
    pub per_network: u32,
}

pub struct RateLimiter {
    sources: Option<DefaultKeyedRateLimiter<IpAddr>>,
    networks: Option<DefaultKeyedRateLimiter<IpAddr>>,
    access: Arc<AccessList>,
    checks: AtomicU32,
}

impl fmt::Debug for RateLimiter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Rates").field("asked", &self.checks).finish_non_exhaustive()
    }
}

impl RateLimiter {
    pub(crate) fn new(access: Arc<AccessList>, queries: QueryRates) -> RateLimiter {
        let limiter =
            |max: u32| NonZeroU32::new(max).map(|max| DefaultKeyedRateLimiter::keyed(Quota::per_minute(max)));
        let sources = limiter(queries.per_source);
        let networks = limiter(queries.per_network);
        RateLimiter { sources, networks, access, checks: AtomicU32::new(0) }
    }

    /// Returns the limits for `client`.
    pub fn for_client(self: &Arc<RateLimiter>, client: IpAddr) -> RateLimit {
        let is_limited = self.sources.is_some() || self.networks.is_some();
        let rates = (is_limited && !self.access.is_unlimited(client)).then(|| Arc::clone(self));
        RateLimit { rates, client }
    }

    fn take(&self, client: IpAddr, queries: NonZeroU32) -> Result<(), Duration> {
        if self.checks.fetch_add(1, Ordering::Relaxed) % SWEEP_EVERY == SWEEP_EVERY - 1 {
            self.sources.iter().chain(&self.networks).for_each(DefaultKeyedRateLimiter::retain_recent);
        }
        let counts = [(&self.sources, source_block(client)), (&self.networks, network_of(client))];
        for (limiter, key) in counts {
            let Some(limiter) = limiter else { continue };
            match limiter.check_key_n(&key, queries) {
                Ok(Ok(())) => {}
                Ok(Err(not_yet)) => return Err(not_yet.wait_time_from(DefaultClock::default().now())),
                Err(_) => return Err(MINUTE),
            }
        }
        Ok(())
    }
}

/// The limits for one connection. The client shares them with its network.
#[derive(Clone, Debug)]
pub struct RateLimit {
    /// `None` if there is no limit.
    rates: Option<Arc<RateLimiter>>,
    client: IpAddr,
}

impl RateLimit {
    /// For a client without limits.
    pub const UNLIMITED: RateLimit =
        RateLimit { rates: None, client: IpAddr::V4(std::net::Ipv4Addr::UNSPECIFIED) };

    pub fn is_limited(&self) -> bool {
        self.rates.is_some()
    }

    /// Counts queries, either all of them or none.
    ///
    /// # Errors
    /// The limit is reached. The value is the number of seconds to wait, at least 1.
    pub fn take(&self, queries: u32) -> Result<(), u64> {
        let (Some(rates), Some(queries)) = (&self.rates, NonZeroU32::new(queries)) else { return Ok(()) };
        rates.take(self.client, queries).map_err(|wait| wait.as_secs() + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rates(per_source: u32, per_network: u32) -> Arc<RateLimiter> {
        let access =
            AccessList { unlimited: vec!["192.0.2.128/25".parse().unwrap()], ..AccessList::default() };
        Arc::new(RateLimiter::new(Arc::new(access), QueryRates { per_source, per_network }))
    }

    fn take(rates: &Arc<RateLimiter>, client: &str, queries: u32) -> bool {
        rates.for_client(client.parse().unwrap()).take(queries).is_ok()
    }

    #[test]
    fn a_source_has_its_own_limit_and_shares_that_of_its_network() {
        let rates = rates(2, 3);
        assert!(take(&rates, "2001:db8::1", 1) && take(&rates, "2001:db8::2", 1));
        assert!(!take(&rates, "2001:db8::3", 1), "one /64 is one source");
        assert!(take(&rates, "2001:db8:0:1::1", 1) && !take(&rates, "2001:db8:0:2::1", 1), "one /56");
        assert!(take(&rates, "2001:db8:0:100::1", 1));
        assert!(
            take(&rates, "192.0.2.1", 2) && !take(&rates, "192.0.2.2", 2) && take(&rates, "192.0.3.1", 2)
        );
    }

    #[test]
    fn refusal_says_how_long_to_wait() {
        let rates = rates(1, 0);
        let client = rates.for_client("192.0.2.1".parse().unwrap());
        assert_eq!(client.take(1), Ok(()));
        assert!(client.take(1).is_err_and(|seconds| (1..=60).contains(&seconds)));
        assert_eq!(client.take(2), Err(61), "more than a minute ever allows");
    }

    #[test]
    fn exempt_networks_have_no_limit() {
        assert!(take(&rates(1, 1), "192.0.2.129", 1000));
        assert!(take(&rates(1, 1), "::ffff:192.0.2.129", 1000));
        assert!(!rates(0, 0).for_client("192.0.2.1".parse().unwrap()).is_limited());
        assert_eq!(RateLimit::UNLIMITED.take(u32::MAX), Ok(()));
    }
}
