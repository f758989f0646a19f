//! Limits how many queries a network may send to a public service, and counts those of the busiest networks. It doesn't
//! know where its rates and rules come from.
//!
//! By default, a client has two limits: one for its source (an IPv4 address or an IPv6 /64), and a higher one for its
//! network (an IPv4 /24 or an IPv6 /56). So it does not help to use many addresses. After a minute without queries, a
//! client may send the queries of a whole minute at once.
//!
//! A rule adds its limits to those that would apply without it, unless it is an exemption.
//!
//! A query allocates nothing, and shares a lock only with the clients of its rules, or of its set in a table.

mod address_table;
mod allowance;
mod rules;
#[cfg(test)]
mod tests;
mod traffic;

pub use rules::NetworkRule;
pub use traffic::{NetworkTraffic, enclosing_network};

use crate::{
    Service,
    connections_per_source::{network_of, source_block},
};
use address_table::AddressTable;
use allowance::Allowance;
use arc_swap::ArcSwap;
use rules::{RuleEntry, RuleTable};
use std::{
    fmt,
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::{Duration, Instant},
};
use traffic::TrafficSketch;

/// For how many sources, and how many networks, a service remembers what they have used of their rate. Beyond that, it
/// forgets those that have used least.
const CLIENTS_MAX: usize = 32_768;
/// The longest wait that a blocked client is told, because staff may end the block early.
const BLOCK_WAIT_MAX: Duration = Duration::from_secs(3600);
const DAY_MS: i64 = 86_400_000;

/// Queries per minute. 0 means no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueryRates {
    /// From one IPv4 address or IPv6 /64.
    pub per_source: u32,
    /// From one IPv4 /24 or IPv6 /56.
    pub per_network: u32,
}

#[derive(Default)]
struct Policy {
    rates: QueryRates,
    rules: RuleTable,
}

/// The limits of one service. The default has none.
pub struct RateLimiter {
    policy: ArcSwap<Policy>,
    /// Milliseconds since 1970, by which rules and days end.
    time_ms: AtomicI64,
    /// Rates use this clock, which never jumps.
    started: Instant,
    sources: AddressTable<Allowance>,
    networks: AddressTable<Allowance>,
    traffic: TrafficSketch,
}

impl Default for RateLimiter {
    fn default() -> RateLimiter {
        RateLimiter {
            policy: ArcSwap::default(),
            time_ms: AtomicI64::new(0),
            started: Instant::now(),
            sources: AddressTable::new(CLIENTS_MAX),
            networks: AddressTable::new(CLIENTS_MAX),
            traffic: TrafficSketch::new(),
        }
    }
}

impl fmt::Debug for RateLimiter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RateLimiter").field("rates", &self.policy.load().rates).finish_non_exhaustive()
    }
}

impl RateLimiter {
    /// Replaces the default rates and the rules, also for open connections. What clients have used still counts. Of two
    /// rules for the same network, the later one is the more specific.
    pub fn configure(&self, rates: QueryRates, rules: Vec<NetworkRule>) {
        let rules = RuleTable::new(rules, &self.policy.load().rules);
        self.policy.store(Arc::new(Policy { rates, rules }));
    }

    /// Sets the time in milliseconds since 1970. Rules and days end only by this.
    pub fn set_time(&self, time_ms: i64) {
        self.time_ms.store(time_ms, Ordering::Relaxed);
    }

    /// Returns the limits for `client`.
    pub fn for_client(self: &Arc<RateLimiter>, client: IpAddr) -> RateLimit {
        RateLimit { limiter: Some(Arc::clone(self)), client: client.to_canonical() }
    }

    /// Up to `max` networks that sent the most queries in the last five to ten minutes, the busiest first.
    pub fn busiest_networks(&self, max: usize) -> Vec<NetworkTraffic> {
        self.traffic.busiest(self.started.elapsed(), max)
    }

    fn take(&self, client: IpAddr, queries: u32) -> Result<(), Duration> {
        let now = self.started.elapsed();
        let time_ms = self.time_ms.load(Ordering::Relaxed);
        let policy = self.policy.load();

        let result = match policy.rules.find(client, time_ms) {
            Some(entry) => self.take_by_rules(&policy, entry, client, queries, now, time_ms),
            None => self.take_default(policy.rates, client, queries, now),
        };
        self.traffic.count(client, queries, result.is_err(), now);
        result
    }

    /// Applies a rule, and the limits around it up to the first exemption.
    fn take_by_rules(
        &self,
        policy: &Policy,
        entry: &RuleEntry,
        client: IpAddr,
        queries: u32,
        now: Duration,
        time_ms: i64,
    ) -> Result<(), Duration> {
        take_by_rule(entry, queries, now, time_ms, || {
            if entry.rule.is_exemption {
                return Ok(());
            }
            match policy.rules.find_around(entry, client, time_ms) {
                Some(around) => self.take_by_rules(policy, around, client, queries, now, time_ms),
                None => self.take_default(policy.rates, client, queries, now),
            }
        })
    }

    fn take_default(
        &self,
        rates: QueryRates,
        client: IpAddr,
        queries: u32,
        now: Duration,
    ) -> Result<(), Duration> {
        let take = |table: &AddressTable<Allowance>, key: IpAddr, per_minute: u32| {
            if per_minute == 0 {
                return Ok(());
            }
            table.update(key, |allowance| allowance.take(per_minute, queries, now))
        };
        take(&self.sources, source_block(client), rates.per_source)?;
        take(&self.networks, network_of(client), rates.per_network)
    }
}

fn take_by_rule(
    entry: &RuleEntry,
    queries: u32,
    now: Duration,
    time_ms: i64,
    take_around: impl FnOnce() -> Result<(), Duration>,
) -> Result<(), Duration> {
    let rule = &entry.rule;
    let wait_until = |end_ms: i64| {
        let end_ms = end_ms.min(rule.until_ms.unwrap_or(i64::MAX));
        Duration::from_millis(end_ms.abs_diff(time_ms))
    };
    if rule.is_blocked {
        return Err(wait_until(i64::MAX).min(BLOCK_WAIT_MAX));
    }
    // The busiest clients are often those without limits, so they take no lock here.
    if rule.per_minute == Some(0) && rule.per_day.is_none() {
        return take_around();
    }

    let mut usage = entry.usage.lock();
    let day = time_ms.div_euclid(DAY_MS);
    let earlier = if usage.day == day { usage.queries } else { 0 };
    let total = earlier.saturating_add(queries);
    if rule.per_day.is_some_and(|quota| total > quota) {
        return Err(wait_until((day + 1) * DAY_MS));
    }

    // A query that another limit refuses must use up nothing of what the network shares.
    let mut allowance = usage.allowance;
    if let Some(per_minute @ 1..) = rule.per_minute {
        allowance.take(per_minute, queries, now)?;
    }
    take_around()?;

    usage.allowance = allowance;
    usage.day = day;
    usage.queries = total;
    Ok(())
}

/// The limiters of a process. All ports of a service share one, so a client gains nothing by changing between them.
#[derive(Clone, Debug, Default)]
pub struct QueryLimiters {
    pub whois: Arc<RateLimiter>,
    pub das: Arc<RateLimiter>,
    pub rdap: Arc<RateLimiter>,
}

impl QueryLimiters {
    /// `None` for the services that no rate or rule applies to, such as EPP.
    pub fn of(&self, service: Service) -> Option<&Arc<RateLimiter>> {
        match service {
            Service::Whois => Some(&self.whois),
            Service::Das => Some(&self.das),
            Service::Rdap => Some(&self.rdap),
            _ => None,
        }
    }
}

/// The limits for one connection. The client shares them with its network.
#[derive(Clone, Debug)]
pub struct RateLimit {
    /// `None` if there is never a limit.
    limiter: Option<Arc<RateLimiter>>,
    client: IpAddr,
}

impl RateLimit {
    /// For a client without limits.
    pub const UNLIMITED: RateLimit =
        RateLimit { limiter: None, client: IpAddr::V4(std::net::Ipv4Addr::UNSPECIFIED) };

    /// Counts queries, either all of them or none.
    ///
    /// # Errors
    /// The limit is reached, or the network is blocked. The value is the number of seconds to wait, at least 1.
    pub fn take(&self, queries: u32) -> Result<(), u64> {
        match &self.limiter {
            Some(limiter) if queries > 0 => {
                limiter.take(self.client, queries).map_err(|wait| wait.as_secs() + 1)
            }
            _ => Ok(()),
        }
    }
}
