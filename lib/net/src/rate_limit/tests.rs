use super::*;
use std::net::Ipv4Addr;
use test_support::by_size;

fn limiter(per_source: u32, per_network: u32, rules: &[NetworkRule]) -> Arc<RateLimiter> {
    let limiter = Arc::new(RateLimiter::default());
    limiter.configure(QueryRates { per_source, per_network }, rules.to_vec());
    limiter
}

fn unlimited(network: &str) -> NetworkRule {
    NetworkRule::unlimited(network.parse().unwrap())
}

fn blocked(network: &str) -> NetworkRule {
    NetworkRule { is_blocked: true, ..unlimited(network) }
}

fn limited(network: &str, per_minute: u32) -> NetworkRule {
    NetworkRule { is_exemption: false, per_minute: Some(per_minute), ..unlimited(network) }
}

fn take(limiter: &Arc<RateLimiter>, client: &str, queries: u32) -> bool {
    limiter.for_client(client.parse().unwrap()).take(queries).is_ok()
}

#[test]
fn a_source_has_its_own_limit_and_shares_that_of_its_network() {
    let rates = limiter(2, 3, &[]);
    assert!(take(&rates, "2001:db8::1", 1) && take(&rates, "2001:db8::2", 1));
    assert!(!take(&rates, "2001:db8::3", 1), "one /64 is one source");
    assert!(take(&rates, "2001:db8:0:1::1", 1) && !take(&rates, "2001:db8:0:2::1", 1), "one /56");
    assert!(take(&rates, "2001:db8:0:100::1", 1));
    assert!(take(&rates, "192.0.2.1", 2) && !take(&rates, "192.0.2.2", 2) && take(&rates, "192.0.3.1", 2));
}

#[test]
fn a_refusal_says_how_long_to_wait() {
    let seconds = Duration::from_secs;
    let mut allowance = Allowance::default();
    assert_eq!(allowance.take(3, 3, seconds(100)), Ok(()));
    assert_eq!(allowance.take(3, 1, seconds(105)), Err(seconds(15)));
    assert_eq!(allowance.take(3, 1, seconds(120)), Ok(()));
    assert_eq!(allowance.take(3, 4, seconds(999)), Err(seconds(60)), "more than a minute ever allows");
}

#[test]
fn the_most_specific_rule_applies() {
    let rules = [
        blocked("192.0.2.130/32"),
        unlimited("192.0.2.129/25"),
        blocked("192.0.0.0/16"),
        unlimited("2001:db8::/32"),
        blocked("2001:db8::/32"),
    ];
    let limiter = limiter(1, 1, &rules);
    for client in ["192.0.2.128", "192.0.2.131", "::ffff:192.0.2.129"] {
        assert!(take(&limiter, client, 1000), "{client}");
    }
    for client in ["192.0.2.130", "192.0.2.127", "192.0.3.0", "::ffff:192.0.0.0", "2001:db8::1"] {
        assert!(!take(&limiter, client, 1), "{client}");
    }
    for client in ["191.255.255.255", "192.1.0.0", "::1", "2001:db9::1"] {
        assert!(take(&limiter, client, 1) && !take(&limiter, client, 1), "{client}");
    }
}

#[test]
fn a_block_reaches_an_open_connection_and_ends_on_time() {
    let limiter = limiter(0, 0, &[]);
    let connection = limiter.for_client("192.0.2.1".parse().unwrap());
    assert_eq!(connection.take(1), Ok(()));

    let block = NetworkRule { until_ms: Some(9500), ..blocked("192.0.2.0/24") };
    limiter.configure(QueryRates::default(), vec![block]);
    assert_eq!(connection.take(1), Err(10));
    limiter.set_time(9499);
    assert_eq!(connection.take(1), Err(1));
    limiter.set_time(9500);
    assert_eq!(connection.take(1), Ok(()));
}

#[test]
fn an_exemptions_rate_replaces_the_defaults_and_its_network_shares_it() {
    let limiter = limiter(1, 1, &[NetworkRule { per_minute: Some(4), ..unlimited("192.0.0.0/16") }]);
    assert!(take(&limiter, "192.0.2.1", 3));
    assert!(!take(&limiter, "192.0.3.1", 3) && take(&limiter, "192.0.3.1", 1));
}

#[test]
fn rules_for_single_addresses_do_not_escape_the_rate_of_their_network() {
    let clients = Vec::from_iter((1..=10).map(|host| format!("192.0.2.{host}")));
    let rules = Vec::from_iter(clients.iter().map(|client| limited(&format!("{client}/32"), 2)));
    let limiter = limiter(2, 6, &rules);
    assert_eq!(clients.iter().filter(|client| take(&limiter, client, 2)).count(), 3);
}

#[test]
fn only_an_exemption_escapes_the_rules_around_it() {
    let rules = [
        blocked("10.0.0.0/8"),
        limited("10.0.0.1/32", 5),
        limited("192.0.2.0/24", 3),
        NetworkRule { until_ms: Some(0), ..unlimited("192.0.2.0/25") },
        limited("192.0.2.1/32", 5),
        limited("192.0.2.2/32", 0),
        unlimited("192.0.2.3/32"),
    ];
    let limiter = limiter(10, 100, &rules);
    assert!(!take(&limiter, "10.0.0.1", 1));
    assert!(!take(&limiter, "192.0.2.1", 4));
    assert!(take(&limiter, "192.0.2.1", 3), "the refused queries have used up nothing");
    assert!(!take(&limiter, "192.0.2.2", 1) && take(&limiter, "192.0.2.3", 1000));
}

#[test]
fn two_limits_for_one_network_both_apply_after_a_change_of_the_rules() {
    let rules = [limited("192.0.2.0/24", 2), limited("192.0.2.0/24", 5)];
    let limiter = limiter(0, 0, &rules);
    limiter.configure(QueryRates::default(), rules.to_vec());
    assert!(take(&limiter, "192.0.2.1", 2) && !take(&limiter, "192.0.2.1", 1));
}

#[test]
fn a_quota_counts_answers_and_is_refilled_only_by_the_next_day() {
    let quota = NetworkRule { per_minute: None, per_day: Some(5), ..limited("192.0.2.0/24", 0) };
    let limiter = limiter(3, 0, &[quota]);
    assert!(!take(&limiter, "192.0.2.1", 4), "the default rate still applies");
    assert!(take(&limiter, "192.0.2.1", 3) && take(&limiter, "192.0.2.2", 2));

    limiter.configure(QueryRates::default(), vec![blocked("10.0.0.0/8"), quota]);
    limiter.set_time(DAY_MS - 1500);
    assert_eq!(limiter.for_client("192.0.2.3".parse().unwrap()).take(1), Err(2));
    limiter.set_time(DAY_MS);
    assert!(take(&limiter, "192.0.2.3", 5) && !take(&limiter, "192.0.2.3", 1));
}

#[test]
fn traffic_names_the_smallest_network_of_its_sources_and_is_forgotten() {
    let sketch = TrafficSketch::new();
    let minutes = |count: u64| Duration::from_secs(60 * count);
    sketch.count("192.0.2.1".parse().unwrap(), 7, false, minutes(4));
    sketch.count("192.0.2.6".parse().unwrap(), 2, true, minutes(6));
    sketch.count("2001:db8::1".parse().unwrap(), 3, false, minutes(6));

    let busiest = |now: Duration| {
        let describe = |it: NetworkTraffic| format!("{} {} {}", it.network, it.queries, it.limited);
        Vec::from_iter(sketch.busiest(now, 10).into_iter().map(describe))
    };
    assert_eq!(busiest(minutes(9)), ["192.0.2.0/29 9 2", "2001:db8::/64 3 0"]);
    assert_eq!(busiest(minutes(10)), ["2001:db8::/64 3 0", "192.0.2.6/32 2 2"]);
    assert!(busiest(minutes(15)).is_empty());
}

#[test]
fn a_scraper_is_named_without_its_neighbours_unless_it_uses_many_addresses() {
    let sketch = TrafficSketch::new();
    for host in 10..30 {
        sketch.count(IpAddr::from([192, 0, 2, 10 * (host - 10)]), 1, false, Duration::ZERO);
        sketch.count(IpAddr::from([192, 0, 2, 7]), 5, false, Duration::ZERO);
        sketch.count(IpAddr::from([198, 51, 100, host]), 5, false, Duration::ZERO);
    }
    let origins = Vec::from_iter(sketch.busiest(Duration::ZERO, 10).iter().map(|it| it.origin().to_string()));
    assert_eq!(origins, ["192.0.2.7/32", "198.51.100.0/27"]);
}

#[test]
fn among_a_million_sources_and_10_000_rules_memory_is_bounded_and_a_heavy_source_is_found_and_limited() {
    let sources: u32 = by_size(100_000, 1_000_000);
    // Each source has a network of its own, and every tenth of the first ones has a rule.
    let source = |number: u32| IpAddr::from(Ipv4Addr::from((1 << 24) + (number << 8)));
    let rule =
        |number: u32| NetworkRule { per_day: Some(1), ..NetworkRule::unlimited(source(10 * number).into()) };
    let limiter = limiter(120, 1200, &Vec::from_iter((0..10_000).map(rule)));

    let heavy: IpAddr = "198.51.100.7".parse().unwrap();
    let mut sent = 0;
    for number in 0..sources {
        assert_eq!(limiter.for_client(source(number)).take(1), Ok(()));
        // It begins when the tables are full, and sends one query in a hundred.
        if number > sources / 2 && number.is_multiple_of(100) {
            let _ = limiter.for_client(heavy).take(1);
            sent += 1;
        }
    }

    let busiest = limiter.busiest_networks(1)[0];
    assert_eq!(busiest.network, ipnet::IpNet::from(heavy));
    assert!((sent * 9 / 10..=sent).contains(&busiest.queries), "{busiest:?} of {sent}");
    assert!(busiest.limited > 0, "{busiest:?}");

    let tables = limiter.sources.bytes() + limiter.networks.bytes() + limiter.traffic.bytes();
    let bytes = tables + limiter.policy.load().rules.bytes();
    assert!(bytes <= 5 << 20, "{bytes}");
}
