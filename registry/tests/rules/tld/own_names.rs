//! The domains on which a zone depends are not for sale.

use crate::{
    domain::expiry::{drop_list, run_until},
    fixture::*,
    refusals::domain_lifecycle::delete,
    zone::publication::{dns, publish, published},
};
use registry::{
    Actor, Command, Outcome, Refusal,
    domain::DomainCreate,
    public,
    tld::{DataModel, DnsPolicy, Policy, ServiceNamesSet, TldCreate},
    view::{self, DasLookup, DasStatus, ViewCache},
    zone::{self, ZoneFollower},
};

fn set_dns(fixture: &Fixture, zone: &str, dns: DnsPolicy) {
    fixture.operate(set_policy(fixture, zone, Policy { dns, ..fixture.stored_tld(zone).policy }));
}

#[test]
fn every_name_in_any_dns_key_reserves_its_domain() {
    let fixture = Fixture::new();
    let records = ["_whois._tcp SRV 0 0 43 whois.lookup.example.", "@ MX 10 mx.post.example."];
    set_dns(&fixture, "test", DnsPolicy { records: records.map(String::from).into(), ..dns("example") });

    for own in ["nic.example", "lookup.example", "post.example"] {
        assert!(matches!(fixture.refused(&BETA, create(domain(own))), Refusal::Reserved { .. }), "{own}");
        assert_eq!(view::das(&fixture.view(), own).unwrap(), DasStatus::Reserved);
    }
    fixture.done(&BETA, create(domain("whois.example")));

    let by_staff = DomainCreate { sponsor: Some("alpha".into()), ..domain("nic.example") };
    fixture.done(&operator().with_reason("ours"), create(by_staff));
    set_dns(&fixture, "test", dns("example"));
    fixture.done(&BETA, create(domain("post.example")));
}

/// A command that succeeds, with the state before it.
pub fn service_names_sample() -> (storage::View, registry::StampedRequest) {
    let fixture = Fixture::new();
    let view = fixture.view();
    let set = ServiceNamesSet { names: [name("nic.example")].into() };
    let request = fixture.request(&Actor::System, Command::ServiceNamesSet(set));
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, registry::StampedRequest { at: fixture.now(), request: request.into() })
}

#[test]
fn the_domain_of_a_service_is_never_free_in_a_new_tld() {
    let fixture = Fixture::new();
    let update = |fixture: &Fixture, host: &str| {
        ServiceNamesSet::if_changed(&fixture.view(), &[name(host)].into()).unwrap()
    };
    let store = |host: &str| Command::ServiceNamesSet(update(&fixture, host).unwrap());
    assert_eq!(update(&Fixture::at_level(9), "epp.nic.isle"), None);
    assert_eq!(fixture.refused(&operator(), store("epp.nic.isle")), Refusal::NotOperator);
    fixture.done(&Actor::System, store("epp.nic.isle"));
    assert_eq!(update(&fixture, "epp.nic.isle"), None);

    fixture.operate(create_tld(new_tld("isle", DataModel::Minimum, &[], "ISLE")));
    assert!(matches!(fixture.refused(&BETA, create(domain("nic.isle"))), Refusal::Reserved { .. }));
    for state in [fixture.view(), public::copy_of(&fixture.view()).unwrap().view()] {
        let lookup = DasLookup::new(&state, &ViewCache::default()).unwrap();
        assert_eq!(lookup.status(b"nic.isle", &mut Vec::new()).unwrap(), DasStatus::Reserved);
        assert_eq!(view::das(&state, "epp.isle").unwrap(), DasStatus::Free);
    }
    fixture.done(&BETA, create(domain("epp.isle")));

    fixture.done(&Actor::System, store("epp.registry.isle"));
    fixture.done(&BETA, create(domain("nic.isle")));
}

#[test]
fn the_deleted_domain_of_a_service_is_not_on_the_drop_list() {
    let fixture = Fixture::new().with_domain("nic.example");
    fixture.advance(10 * DAY);
    fixture.done(&ALPHA, delete("nic.example"));
    assert_eq!(drop_list(&fixture).len(), 1);

    let set = ServiceNamesSet { names: [name("nic.example")].into() };
    fixture.done(&Actor::System, Command::ServiceNamesSet(set));
    assert_eq!(drop_list(&fixture), []);
}

#[test]
fn a_contract_with_icann_reserves_the_names_for_operations() {
    let fixture = Fixture::new();
    let gtld = new_tld("gtld", DataModel::Minimum, &[], "GTLD");
    fixture.operate(create_tld(TldCreate { policy: Policy { icann: true, ..gtld.policy }, ..gtld }));

    for label in ["nic", "rdds", "whois", "www"] {
        let own = format!("{label}.gtld");
        assert!(matches!(fixture.refused(&BETA, create(domain(&own))), Refusal::Reserved { .. }), "{own}");
        fixture.done(&BETA, create(domain(&format!("{label}.example"))));
    }
    let by_staff = DomainCreate { sponsor: Some("alpha".into()), ..domain("nic.gtld") };
    fixture.done(&operator().with_reason("ours"), create(by_staff));
}

#[test]
fn a_registered_name_stays_but_is_never_sold_again() {
    let fixture = Fixture::new().with_domain("nic.example");
    set_dns(&fixture, "example", dns("example"));
    run_until(&fixture, START.plus_days(500));
    let found = fixture.stored_domain("nic.example");
    assert_eq!((Some(found.sponsor), found.expiry), (ALPHA.registrar(), START.plus_years(2)));

    fixture.done(&ALPHA, delete("nic.example"));
    assert_eq!(drop_list(&fixture), []);
    run_until(&fixture, START.plus_days(600));
    assert!(matches!(fixture.refused(&BETA, create(domain("nic.example"))), Refusal::Reserved { .. }));
}

#[test]
fn the_address_in_the_policy_wins_over_that_of_a_host() {
    let fixture = Fixture::new().with_domain("nic.example");
    let mut follower = ZoneFollower::default();
    fixture.done(&ALPHA, create_host("a.nic.example", &["208.77.188.99"]));
    fixture.done(&ALPHA, create_delegated("shop.example", &["a.nic.example"]));

    let mut changed = dns("example");
    changed.servers.pop();
    for dns in [dns("example"), changed] {
        set_dns(&fixture, "example", dns.clone());
        publish(&fixture, &mut follower);
        let zone = zone::by_name(&fixture.view(), &name("example")).unwrap().unwrap();
        assert_eq!((zone.is_held(), &zone.dns), (false, &dns));
        let content = published(&fixture.view(), &name("example"));
        assert_eq!(content[&name("a.nic.example")].addresses, dns.servers[0].addresses);
    }
}
