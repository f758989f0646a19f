//! Tests that published zones follow the registry, and that the guard stops bad versions.

use crate::{
    determinism::{event, log_of},
    kit::*,
    refusals::{Case, life},
};
use proptest::{collection::vec, prelude::*};
use registry::{
    Actor, DomainName, Refusal, Verb,
    apply::apply_batch,
    domain::{DomainCreate, DomainUpdate, NameServers, Part},
    hold::Hold,
    host::{self, HostPart, HostUpdate},
    seal::{NONCE, Sealed},
    tables::{DOMAIN, HOST, ZONE_NODE},
    tld::{self, Dns, HostModel, Percent, Policy, Server, TldCreate},
    verification::is_out,
    zone::{self, Concern, Decision, Follower, ProviderRemove, ProviderSet, Records, Since, ZoneDecide},
};
use std::{collections::BTreeMap, net::IpAddr};
use storage::{Key, Read, Record, Store, Table, View};

type Content = BTreeMap<DomainName, Records>;

fn name(text: &str) -> DomainName {
    DomainName::parse(text).unwrap()
}

/// Two name servers, one of them inside the zone.
pub fn dns(zone: &str) -> Dns {
    let server = |text: String| Server::try_from(text).unwrap();
    let servers = vec![server(format!("a.nic.{zone} 208.77.188.1")), server("ns.x.invalid".into())];
    Dns { servers, ..Dns::default() }
}

/// The zone with its own name servers.
pub fn served(mut zone: TldCreate) -> TldCreate {
    zone.policy.dns = dns(&zone.name);
    zone.policy.dns_shrink_max = Percent(100);
    zone
}

pub fn decide(zone: &str, decision: Decision) -> Verb {
    Verb::ZoneDecide(ZoneDecide { zone: zone.into(), decision })
}

/// Publishes until there is nothing left to publish.
pub fn publish(kit: &Kit, follower: &mut Follower) {
    loop {
        let step = follower.step(&kit.view()).unwrap();
        let ends = step.publish.is_empty() && !step.more;
        for publish in step.publish {
            kit.done(&Actor::System, Verb::ZonePublish(Box::new(publish)));
        }
        if ends {
            return;
        }
    }
}

pub fn published(view: &View, zone: &DomainName) -> Content {
    let found = zone::by_name(view, zone).unwrap().unwrap();
    let nodes = zone::nodes(view, zone, &found).map(Result::unwrap);
    nodes.filter(|(_, records)| *records != Records::default()).collect()
}

/// The expected content of the zone, derived only from domains and hosts: every delegation, and the addresses of its
/// servers.
fn expected(view: &View, zone: &DomainName) -> Content {
    let tld = tld::by_name(view, zone).unwrap().unwrap();
    let hosts: BTreeMap<u64, _> = view.range(&HOST, ..).map(Result::unwrap).collect();
    let mut content = Content::new();
    let mut addresses: BTreeMap<DomainName, Vec<IpAddr>> =
        hosts.values().map(|host| (host.name.clone(), host.addresses.clone())).collect();
    for inner in tld::all(view).unwrap() {
        let given = inner.1.policy.dns.servers.iter().filter(|server| !server.addresses.is_empty());
        addresses.extend(given.map(|server| (server.name.clone(), server.addresses.clone())));
        if inner.0.is_child_of(zone) && zone::by_name(view, &inner.0).unwrap().is_some() {
            content.entry(inner.0).or_default().ns =
                inner.1.policy.dns.servers.into_iter().map(|server| server.name).collect();
        }
    }
    for (domain, row) in view.range(&DOMAIN, ..).map(Result::unwrap).filter(|(d, _)| d.is_child_of(zone)) {
        let given = row.attributes.iter().filter(|own| !own.addresses.is_empty());
        addresses.extend(given.map(|own| (own.name.clone(), own.addresses.clone())));
        let is_out = is_out(view, &domain, &row, &tld.policy).unwrap();
        if row.delegation().is_some() && !is_out {
            let records = content.entry(domain).or_default();
            records.ns = row.hosts.iter().map(|id| hosts[id].name.clone()).collect();
            records.ns.extend(row.attributes.into_iter().map(|own| own.name));
            records.ds = row.ds;
        }
    }
    let own = tld.policy.dns.servers.into_iter().map(|server| server.name);
    let servers: Vec<_> = content.values().flat_map(|records| records.ns.clone()).chain(own).collect();
    for server in servers.into_iter().filter(|server| server.is_below(zone)) {
        let given = addresses.get(&server).cloned().unwrap_or_default();
        content.entry(server).or_default().addresses = given;
    }
    for records in content.values_mut() {
        records.ns.sort();
        records.ds.sort();
        records.addresses.sort();
    }
    content.retain(|_, records| *records != Records::default());
    content
}

/// Checks that each difference leads from one version of the zone to the next.
fn follow_differences(view: &View, zone: &DomainName, (mut serial, mut content): (u32, Content)) {
    let now = zone::by_name(view, zone).unwrap().unwrap();
    let Since::Differences(from) = now.since(view, serial).unwrap() else {
        return assert_eq!(now.serial, Some(serial), "{zone}");
    };
    for difference in zone::differences(view, &now, from) {
        let difference = difference.unwrap();
        assert_eq!(difference.from, serial);
        serial = difference.to;
        for change in difference.changes {
            assert_eq!(content.remove(&change.name).unwrap_or_default(), change.was, "{}", change.name);
            if change.is != Records::default() {
                content.insert(change.name, change.is);
            }
        }
    }
    assert_eq!((Some(serial), content), (now.serial, published(view, zone)));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn zones_are_what_the_registry_says(events in vec(event(), 1..90), split in 20..60usize) {
        let store = Store::memory(registry::tables::ALL);
        let log = log_of(&events);
        let mut seen = BTreeMap::new();
        for step in &log {
            apply_batch(&store, std::slice::from_ref(step)).unwrap();
            if step.index == split as u64 {
                for (zone, found) in zone::all(&store.view()).unwrap() {
                    if let Some(serial) = found.and_then(|found| found.serial) {
                        let content = published(&store.view(), &zone);
                        seen.insert(zone, (serial, content));
                    }
                }
            }
        }
        // a follower that has run before, and a new one
        let kit = Kit::over(store, START);
        kit.set(registry::Timestamp(kit.view().header().state_time));
        crate::import::end_all(&kit);
        publish(&kit, &mut Follower::default());
        let view = kit.view();
        for (zone, _) in zone::all(&view).unwrap() {
            prop_assert_eq!(published(&view, &zone), expected(&view, &zone), "{}", zone);
            if let Some(before) = seen.remove(&zone) {
                follow_differences(&view, &zone, before);
            }
        }
    }
}

/// A registry with a published zone of `names` names.
pub fn start(names: usize) -> (Kit, Follower) {
    let kit = Kit::new();
    kit.done(&BETA, create_host("ns.x.invalid", &[]));
    for n in 0..names {
        let name_servers = name_servers(&["ns.x.invalid"]);
        kit.done(&ALPHA, create(DomainCreate { name_servers, ..domain(&format!("n{n}.example")) }));
    }
    let policy = Policy { dns: dns("example"), ..Policy::default() };
    kit.done(&operator(), set_policy(&kit, "example", policy));
    let mut follower = Follower::default();
    publish(&kit, &mut follower);
    (kit, follower)
}

fn serial(kit: &Kit) -> u32 {
    zone::by_name(&kit.view(), &name("example")).unwrap().unwrap().serial.unwrap()
}

fn concern(kit: &Kit) -> Option<Concern> {
    zone::by_name(&kit.view(), &name("example")).unwrap().unwrap().held.map(|held| held.concern)
}

#[test]
fn a_serial_rises_with_each_change_and_with_nothing_else() {
    let (kit, mut follower) = start(3);
    let first = serial(&kit);
    assert_eq!(i64::from(first), START.0 / 1000);
    kit.done(&ALPHA, create(domain("quiet.example")));
    kit.done(&ALPHA, life::renew("n1.example", &START.plus_years(1).date(), 1));
    publish(&kit, &mut follower);
    assert_eq!(serial(&kit), first);
    kit.done(&ALPHA, life::statuses("n1.example", &["clientHold"], &[]));
    publish(&kit, &mut follower);
    assert_eq!(serial(&kit), first + 1);
    assert!(!published(&kit.view(), &name("example")).contains_key(&name("n1.example")));
    kit.pass(60 * SECOND);
    kit.done(&ALPHA, life::statuses("n1.example", &[], &["clientHold"]));
    publish(&kit, &mut follower);
    assert_eq!(serial(&kit), first + 60);
    // a secondary has a higher serial from before a restore
    kit.done(&operator(), decide("example", Decision::After(first + 500)));
    assert_eq!(serial(&kit), first + 501);
}

#[test]
fn a_host_takes_its_users_with_it() {
    let (kit, mut follower) = start(0);
    kit.done(&ALPHA, create(domain("a.example")));
    kit.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    let name_servers = name_servers(&["ns1.a.example"]);
    for n in 0..1_200 {
        let domain = DomainCreate { name_servers: name_servers.clone(), ..domain(&format!("u{n}.example")) };
        kit.done(&ALPHA, create(domain));
    }
    publish(&kit, &mut follower);
    let rename = HostUpdate {
        name: "ns1.a.example".into(),
        new_name: Some("ns2.a.example".into()),
        add: HostPart { addresses: vec!["208.77.190.197".parse().unwrap()], ..HostPart::default() },
        ..HostUpdate::default()
    };
    kit.done(&ALPHA, Verb::HostUpdate(Box::new(rename)));
    // halfway through the rename, both names have their glue
    let step = follower.step(&kit.view()).unwrap();
    kit.done(&Actor::System, Verb::ZonePublish(Box::new(step.publish[0].clone())));
    let glue = |host: &str| {
        published(&kit.view(), &name("example")).get(&name(host)).map(|node| node.addresses.len())
    };
    assert_eq!((glue("ns1.a.example"), glue("ns2.a.example")), (Some(1), Some(2)));
    publish(&kit, &mut follower);
    assert_eq!((glue("ns1.a.example"), glue("ns2.a.example")), (None, Some(2)));
    assert_eq!(published(&kit.view(), &name("example")), expected(&kit.view(), &name("example")));
}

#[test]
fn glue_of_servers_that_are_no_objects_follows_too() {
    let kit = Kit::empty();
    kit.done(&operator(), found("main", "NAMINGO"));
    let policy = Policy { hosts: HostModel::Attributes, dns: dns("shop"), ..Policy::default() };
    let zone = TldCreate { policy, ..zone("shop", tld::DataModel::Minimum, &[], "SHOP") };
    kit.done(&operator(), create_tld(zone));
    let alpha = match kit.done(&operator(), create_registrar(registrar("alpha"))) {
        registry::Reply::RegistrarCreated { id } => Actor::Registrar(id),
        other => panic!("{other:?}"),
    };
    let own = |address: &str| host_attribute("ns1.a.shop", &[address]);
    let neighbour = NameServers::Attributes(vec![("ns1.a.shop".into(), Vec::new())]);
    let mut follower = Follower::default();
    let mut agrees = || {
        publish(&kit, &mut follower);
        assert_eq!(published(&kit.view(), &name("shop")), expected(&kit.view(), &name("shop")));
    };
    kit.done(&alpha, create(DomainCreate { name_servers: own("208.77.190.196"), ..domain("a.shop") }));
    kit.done(&alpha, create(DomainCreate { name_servers: neighbour, ..domain("b.shop") }));
    agrees();
    kit.done(&alpha, life::statuses("a.shop", &["clientHold"], &[]));
    agrees();
    // the domain is out of the zone, but its server stays, because another domain uses it
    let part = |address| Part { hosts: own(address), ..Part::default() };
    let (rem, add) = (part("208.77.190.196"), part("208.77.190.197"));
    kit.done(
        &alpha,
        life::update(DomainUpdate { name: "a.shop".into(), add, rem, ..DomainUpdate::default() }),
    );
    agrees();
    assert_eq!(published(&kit.view(), &name("shop"))[&name("ns1.a.shop")].addresses.len(), 1);
}

#[test]
fn a_zone_that_shrinks_too_fast_stays_as_it_was() {
    let (kit, mut follower) = start(30);
    let (before, serial_before) = (published(&kit.view(), &name("example")), serial(&kit));
    for n in 0..11 {
        kit.done(&ALPHA, life::delete(&format!("n{n}.example")));
    }
    publish(&kit, &mut follower);
    assert_eq!(concern(&kit), Some(Concern::Shrinks { from: 30, to: 19, percent: 1 }));
    assert_eq!((published(&kit.view(), &name("example")), serial(&kit)), (before.clone(), serial_before));
    // the change still can't be published, and the next attempt stops for the same reason
    kit.done(&operator(), decide("example", Decision::Discard));
    publish(&kit, &mut follower);
    assert!(concern(&kit).is_some());
    kit.done(&operator(), decide("example", Decision::Approve));
    publish(&kit, &mut Follower::default());
    assert_eq!((concern(&kit), published(&kit.view(), &name("example")).len()), (None, before.len() - 11));
    // the next losses are counted from here
    for n in 11..22 {
        kit.done(&ALPHA, life::delete(&format!("n{n}.example")));
    }
    publish(&kit, &mut follower);
    assert_eq!(concern(&kit), Some(Concern::Shrinks { from: 19, to: 8, percent: 1 }));
    // ten names may always be removed
    kit.done(
        &ALPHA,
        create(DomainCreate { name_servers: name_servers(&["ns.x.invalid"]), ..domain("new.example") }),
    );
    kit.done(&operator(), decide("example", Decision::Discard));
    publish(&kit, &mut follower);
    assert_eq!(concern(&kit), None);
}

#[test]
fn a_zone_never_loses_its_own_servers() {
    let (kit, mut follower) = start(2);
    let set = |servers: &[&str]| {
        let servers = servers.iter().map(|text| Server::try_from((*text).to_owned()).unwrap()).collect();
        let policy = Policy { dns: Dns { servers, ..Dns::default() }, ..Policy::default() };
        kit.done(&operator(), set_policy(&kit, "example", policy));
    };
    let cases: [(&[&str], Concern); 2] = [
        (&[], Concern::NoServers),
        (&["ns.x.invalid", "b.nic.example"], Concern::NoAddress { server: name("b.nic.example") }),
    ];
    for (servers, expected) in cases {
        let before = serial(&kit);
        set(servers);
        publish(&kit, &mut follower);
        assert_eq!((concern(&kit), serial(&kit)), (Some(expected), before));
        let refused = kit.refused(&operator(), decide("example", Decision::Approve));
        assert!(refused.to_string().contains("can't be approved"), "{refused}");
        set(&["ns.x.invalid", "a.nic.example 208.77.188.1"]);
        kit.done(&operator(), decide("example", Decision::Discard));
        publish(&kit, &mut follower);
        assert_eq!(concern(&kit), None);
    }
    kit.done(&ALPHA, create(domain("nic.example")));
    kit.done(&ALPHA, create_host("b.nic.example", &["208.77.188.3"]));
    set(&["ns.x.invalid", "b.nic.example 208.77.188.2"]);
    publish(&kit, &mut follower);
    assert_eq!(concern(&kit), Some(Concern::Contradiction { server: name("b.nic.example") }));
    set(&["ns.x.invalid", "b.nic.example"]);
    kit.done(&operator(), decide("example", Decision::Discard));
    publish(&kit, &mut follower);
    let glue = &published(&kit.view(), &name("example"))[&name("b.nic.example")].addresses;
    assert_eq!(*glue, ["208.77.188.3".parse::<IpAddr>().unwrap()]);
}

/// Changes a row as no rule of the registry would.
fn tamper<K: Key, V: Record>(kit: &Kit, table: &Table<K, V>, key: &K, old: &V, new: &V) {
    let mut tx = kit.solo.store().begin();
    tx.replace(table, key, old, new).unwrap();
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
}

/// The zone stays as it was because of `expected`, and nobody can approve that.
fn is_stopped(kit: &Kit, follower: &mut Follower, expected: Concern) {
    let before = (serial(kit), published(&kit.view(), &name("example")));
    publish(kit, follower);
    assert_eq!(concern(kit), Some(expected));
    assert_eq!((serial(kit), published(&kit.view(), &name("example"))), before);
    let refused = kit.refused(&operator(), decide("example", Decision::Approve));
    assert!(refused.to_string().contains("can't be approved"), "{refused}");
}

#[test]
fn a_defect_of_the_registry_does_not_reach_the_zone() {
    let (kit, mut follower) = start(2);
    let server = name("ns1.a.example");
    kit.done(&ALPHA, create(domain("a.example")));
    kit.done(&ALPHA, create_host(server.as_str(), &["208.77.190.196"]));
    let add = Part { hosts: name_servers(&[server.as_str()]), ..Part::default() };
    kit.done(&ALPHA, life::update(DomainUpdate { name: "a.example".into(), add, ..DomainUpdate::default() }));

    // a delegation whose own server lost its address
    let (id, host) = host::by_name(&kit.view(), &server).unwrap().unwrap();
    let mut bare = host.clone();
    bare.addresses.clear();
    tamper(&kit, &HOST, &id, &host, &bare);
    let no_glue = Concern::NoGlue { name: name("a.example"), server: server.clone() };
    is_stopped(&kit, &mut follower, no_glue);
    tamper(&kit, &HOST, &id, &bare, &host);
    kit.done(&operator(), decide("example", Decision::Discard));
    publish(&kit, &mut follower);
    assert_eq!((concern(&kit), published(&kit.view(), &name("example"))[&server].addresses.len()), (None, 1));

    // DS records at a name without name servers
    let zone = zone::by_name(&kit.view(), &name("example")).unwrap().unwrap();
    let key = (zone.id, "a ns1".to_owned());
    let node = kit.view().get(&ZONE_NODE, &key).unwrap().unwrap();
    let mut stray = node.clone();
    stray.records.ds.push(ds(1));
    tamper(&kit, &ZONE_NODE, &key, &node, &stray);
    let name_servers = name_servers(&[server.as_str()]);
    kit.done(&ALPHA, create(DomainCreate { name_servers, ..domain("b.example") }));
    is_stopped(&kit, &mut follower, Concern::NoNameServers { name: server.clone() });
    tamper(&kit, &ZONE_NODE, &key, &stray, &node);
    kit.done(&operator(), decide("example", Decision::Discard));
    publish(&kit, &mut follower);
    assert_eq!(concern(&kit), None);
    assert_eq!(published(&kit.view(), &name("example")), expected(&kit.view(), &name("example")));
}

#[test]
fn a_frozen_zone_waits_and_misses_nothing() {
    let (kit, mut follower) = start(2);
    let before = serial(&kit);
    kit.done(&operator(), decide("example", Decision::Freeze));
    let name_servers = name_servers(&["ns.x.invalid"]);
    kit.done(&ALPHA, create(DomainCreate { name_servers, ..domain("late.example") }));
    publish(&kit, &mut follower);
    assert_eq!(serial(&kit), before);
    kit.done(&operator(), decide("example", Decision::Thaw));
    // a new leader
    publish(&kit, &mut Follower::default());
    assert!(published(&kit.view(), &name("example")).contains_key(&name("late.example")));
}

#[test]
fn after_a_restore_nothing_is_published_before_somebody_has_looked() {
    let (kit, mut follower) = start(2);
    let before = serial(&kit);
    kit.done(&operator(), Verb::Hold(Hold { is_on: true }));
    let name_servers = name_servers(&["ns.x.invalid"]);
    kit.done(&ALPHA, create(DomainCreate { name_servers, ..domain("late.example") }));
    publish(&kit, &mut follower);
    publish(&kit, &mut Follower::default());
    assert_eq!(serial(&kit), before);
    kit.done(&operator(), Verb::Hold(Hold { is_on: false }));
    publish(&kit, &mut follower);
    assert!(published(&kit.view(), &name("example")).contains_key(&name("late.example")));
}

#[test]
fn whoever_is_too_far_behind_gets_the_whole_zone() {
    let (kit, mut follower) = start(1);
    let first = serial(&kit);
    let since = |serial| {
        let zone = zone::by_name(&kit.view(), &name("example")).unwrap().unwrap();
        zone.since(&kit.view(), serial).unwrap()
    };
    for n in 0..5 {
        let (add, rem): (&[&str], &[&str]) =
            if n % 2 == 0 { (&["clientHold"], &[]) } else { (&[], &["clientHold"]) };
        kit.done(&ALPHA, life::statuses("n0.example", add, rem));
        publish(&kit, &mut follower);
    }
    let seen: Vec<_> = (0..7).map(|n| since(first + n)).collect();
    let kept = |n| Since::Differences(n);
    assert_eq!(seen, [kept(0), kept(1), kept(2), kept(3), kept(4), Since::Current, Since::Current]);
    assert_eq!(since(first - 1), Since::Whole);
    // there are no differences for changes to the zone's own records
    let policy = Policy {
        dns: Dns { contact: Some("dns@nic.example".into()), ..dns("example") },
        ..Policy::default()
    };
    kit.done(&operator(), set_policy(&kit, "example", policy));
    publish(&kit, &mut follower);
    assert_eq!(since(first + 5), Since::Whole);
}

pub fn decisions() -> Vec<Case> {
    let (kit, _) = start(1);
    let state = |why: &str| Refusal::ZoneState { zone: "example".into(), why: why.into() };
    let undecided = "nothing was stopped that could be decided on";
    let mut cases: Vec<Case> = [
        (Decision::Thaw, "it is not frozen"),
        (Decision::Approve, undecided),
        (Decision::Discard, undecided),
        (Decision::After(1), "its serial is not below that one"),
    ]
    .into_iter()
    .map(|(decision, why)| (kit.refused(&operator(), decide("example", decision)), state(why)))
    .collect();
    let never = "it is not published: its policy's key dns names no name servers";
    let refused = kit.refused(&operator(), decide("test", Decision::Freeze));
    cases.push((refused, Refusal::ZoneState { zone: "test".into(), why: never.into() }));
    cases
}

/// With a secret, it is a new provider.
pub fn provider(name: &str, secret: Option<Sealed>) -> Verb {
    Verb::ProviderSet(ProviderSet { name: name.into(), secret, secondaries: Vec::new() })
}

pub fn secret(name: &str) -> Sealed {
    zone::seal_secret(&keys(), "main", name, [8; NONCE], &[9; zone::SECRET]).unwrap()
}

pub fn providers() -> Vec<Case> {
    let kit = Kit::new();
    let invalid = |name: &str, why: &str| Refusal::ProviderInvalid { provider: name.into(), why: why.into() };
    let bad = kit.refused(&operator(), provider("No", Some(secret("No"))));
    let remove = |name: &str| Verb::ProviderRemove(ProviderRemove { name: name.into() });
    assert_eq!(kit.refused(&operator(), remove("p0")), kit.refused(&operator(), provider("p0", None)));
    for n in 0..16 {
        let name = format!("p{n}");
        kit.done(&operator(), provider(&name, Some(secret(&name))));
    }
    assert_eq!(kit.refused(&operator(), provider("p0", Some(secret("p0")))).reason(), "exists");
    let one_more = kit.refused(&operator(), provider("p16", Some(secret("p16"))));
    kit.done(&operator(), provider("p1", None));
    kit.done(&operator(), remove("p0"));
    vec![
        (bad, invalid("No", "a name is 1 to 32 lower-case letters, digits and hyphens")),
        (one_more, invalid("p16", "there are 16 providers already")),
    ]
}
