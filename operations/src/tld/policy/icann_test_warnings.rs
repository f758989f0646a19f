//! Settings that ICANN's contract allows, but with which its Registry System Testing fails. They stay valid: a TLD may
//! want them once it has passed.

use crate::{ApiError, tld::NicDelegation};
use escrow::is_repository_id;
use registry::{
    DomainName, Timestamp,
    billing::{Buyer, PricedCommand, STANDARD},
    repository,
    tld::{self, PendingState, Policy},
};
use std::{collections::BTreeSet, net::IpAddr};
use storage::View;

/// A label like those that epp-14 registers. Their last 18 characters are random.
const TEST_LABEL: &str = "rst-epp-14-k3vq8zj1xw5hn7pd2m";

/// Whether it fails, the test, and what it needs.
type Requirement = (bool, &'static str, &'static str);

/// `new_suffix` is the ROID suffix of a TLD that doesn't exist yet.
pub(crate) fn warnings(
    view: &View,
    zone: &str,
    policy: &Policy,
    new_suffix: Option<&str>,
    at: Timestamp,
) -> Result<Vec<String>, ApiError> {
    let Ok(zone) = DomainName::parse(zone) else { return Ok(Vec::new()) };
    let (own, others): (Vec<_>, Vec<_>) = tld::all(view)?.into_iter().partition(|(name, _)| *name == zone);

    // All TLDs share the greeting, so one without the contract can fail the test for another.
    let policies = || others.iter().map(|(_, tld)| &tld.policy).chain([policy]);
    let has_private_extension = match policy.icann {
        true => policies().any(|it| it.registrant_identity.is_required()),
        false => policy.registrant_identity.is_required() && policies().any(|it| it.icann),
    };
    let mut all = vec![(
        has_private_extension,
        "epp-02",
        "registrant_identity = {} in every TLD, since that extension is not registered",
    )];

    if policy.icann {
        let suffix = own.first().map(|(_, tld)| tld.roid_suffix.as_str()).or(new_suffix);
        all.extend(of_roids(suffix.unwrap_or_default(), &repository::load(view)?.roid_suffix));
        all.extend(of_epp(policy, at));
        all.extend(of_dns(&zone, policy));
    }
    if let Some(need) = NicDelegation::of(view, &zone, policy)?.and_then(|nic| nic.need) {
        all.push((true, "dns-zz-consistency", need));
    }

    let failed = all.into_iter().filter(|(fails, ..)| *fails);
    Ok(failed.map(|(_, test, need)| format!("ICANN's test {test} would fail: it needs {need}.")).collect())
}

fn of_roids(tld_suffix: &str, repository_suffix: &str) -> [Requirement; 2] {
    [
        (
            !is_repository_id(tld_suffix),
            "epp-14",
            "a roid_suffix that is registered with IANA. Ignore this if you registered it after December 2023",
        ),
        (
            !is_repository_id(repository_suffix),
            "rde-08",
            "a repository.roid_suffix in cluster.toml that is registered with IANA. Ignore this if you registered it \
             after December 2023, or have no host objects and contacts",
        ),
    ]
}

/// Whether the longest create needs the fee extension, which ICANN's client doesn't send.
fn requires_fee(policy: &Policy, at: Timestamp) -> bool {
    let buyer = Buyer::default();
    policy.currencies.iter().any(|currency| {
        let price = policy.pricing(*currency, &buyer, at).total(STANDARD, PricedCommand::Create, 10);
        price.zip(policy.fee_over.get(*currency)).is_some_and(|(price, max)| price.units > max)
    })
}

fn of_epp(policy: &Policy, at: Timestamp) -> Vec<Requirement> {
    let lengths = usize::from(policy.label_length.0)..=usize::from(policy.label_length.1);
    let holds_domains = policy.verify.iter().any(|level| level.names != PendingState::In);
    let catches_label = policy.pattern_for(TEST_LABEL, None).is_some_and(|row| {
        row.status.is_some() || row.class.as_deref().is_some_and(|class| class != STANDARD)
    });
    vec![
        (
            catches_label,
            "epp-14",
            "patterns that give labels like rst-epp-14-… no status and no premium class",
        ),
        (requires_fee(policy, at), "epp-14", "a fee_over of at least the price of a create for 10 years"),
        (policy.create_years != (1, 10), "epp-14", "create_years = [1, 10]"),
        (!lengths.contains(&TEST_LABEL.len()), "epp-14", "a label_length that allows 29 characters"),
        (policy.name_servers_min.0 > 1, "epp-15", "a name_servers_min of at most 1"),
        (!policy.registrant_countries.0.is_empty(), "epp-14", "registrant_countries = []"),
        (policy.pending_create_days > 0, "epp-18", "pending_create_days = 0"),
        (policy.renew_grace_days == 0, "epp-18", "a renew_grace_days of at least 1"),
        (policy.lock_after_create_days > 0, "epp-19", "lock_after_create_days = 0"),
        (policy.transfer_grace_days == 0, "epp-19", "a transfer_grace_days of at least 1"),
        (
            holds_domains,
            "integration-02",
            "names = \"in\" at each level of verify that its registrants reach",
        ),
    ]
}

fn of_dns(zone: &DomainName, policy: &Policy) -> Vec<Requirement> {
    let servers = &policy.dns.servers;
    // A server without addresses here may have any.
    let count = |is_family: fn(&IpAddr) -> bool| {
        servers.iter().filter(|it| it.addresses.is_empty() || it.addresses.iter().any(is_family)).count()
    };
    let has_two_of_each = count(IpAddr::is_ipv4) >= 2 && count(IpAddr::is_ipv6) >= 2;
    let mut seen = BTreeSet::new();
    let are_distinct =
        servers.iter().flat_map(|server| &server.addresses).all(|address| seen.insert(address));
    let (_, mail_domain) = policy.dns.mailbox(zone);
    vec![
        (!has_two_of_each, "dns-delegation01", "two dns.servers with IPv4 and two with IPv6"),
        (!are_distinct, "dns-delegation02", "different addresses for all dns.servers"),
        (
            !mail_domain.contains('.'),
            "dns-syntax06",
            "a dns.contact at a domain that takes mail, not at the TLD itself",
        ),
    ]
}
