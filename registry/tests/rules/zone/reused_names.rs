//! No delegation leads below a name that was purged and registered again, unless its registrar has set it since.

use crate::{
    domain::{
        expiry::{holding, run_until},
        late_restore::delete_by_case,
    },
    fixture::*,
    import::objects::{batch, begin, domain_of, end, imported_domain},
    refusals::{
        domain_lifecycle::{delete, statuses},
        registrant_verification::verifying,
    },
    zone::publication::{decide, dns, publish, published},
};
use registry::{
    Actor, Command, DomainId, DomainName, Outcome, RegistrarId,
    domain::{self, DomainCreate, NameServers},
    engine::feature_level,
    host, integrity,
    poll::{message::PollMessage, queue},
    tld::{DataModel, HostModel, PendingState, Policy, TldCreate},
    zone::{self, RemovalSource, ZoneDecision, ZoneFollower},
};
use std::{collections::BTreeMap, net::IpAddr};
use test_support::Rng;

/// `example` has host objects, and `shop` host attributes.
const TLDS: [&str; 2] = ["example", "shop"];
const PROVIDERS: [&str; 2] = ["hoster.example", "hoster.shop"];
/// More than the guard lets out at once.
const CUSTOMERS: usize = 14;

fn customers(tld: &str) -> impl Iterator<Item = String> {
    (0..CUSTOMERS).map(move |n| format!("c{n}.{tld}"))
}

fn server(provider: &str) -> String {
    format!("ns1.{provider}")
}

fn servers_for(domain: &str, servers: Vec<String>) -> NameServers {
    if domain.ends_with(".shop") {
        NameServers::Attributes(servers.into_iter().map(|name| (name, Vec::new())).collect())
    } else {
        NameServers::Objects(servers)
    }
}

/// What the test knows of a provider's name.
#[derive(Default)]
struct Provider {
    id: Option<DomainId>,
    /// The step of its last purge.
    purged: Option<u64>,
    /// The glue of this registration. Each has its own.
    address: Option<IpAddr>,
}

struct History {
    fixture: Fixture,
    follower: ZoneFollower,
    step: u64,
    providers: BTreeMap<&'static str, Provider>,
    /// The step in which a customer's registrar last set the server of a provider.
    set: BTreeMap<(DomainName, &'static str), u64>,
    /// How often a provider was registered again while removals were withheld.
    risky_registrations: u32,
}

impl History {
    fn new(level: u8) -> History {
        let fixture = Fixture::at_level(level);
        let policy = |tld| holding(Policy { dns: dns(tld), ..Policy::default() });
        fixture.operate(set_policy(&fixture, "example", policy("example")));
        let policy = Policy { hosts: HostModel::Attributes, ..policy("shop") };
        fixture.operate(create_tld(TldCreate { policy, ..new_tld("shop", DataModel::Minimum, &[], "SHOP") }));
        for name in TLDS.into_iter().flat_map(customers) {
            fixture.done(&BETA, create(DomainCreate { period: years(10), ..domain(&name) }));
        }

        let mut follower = ZoneFollower::default();
        publish(&fixture, &mut follower);
        let providers = PROVIDERS.map(|it| (it, Provider::default())).into();
        History { fixture, follower, step: 0, providers, set: BTreeMap::new(), risky_registrations: 0 }
    }

    /// Returns whether the command succeeded.
    fn run(&mut self, by: &Actor, command: Command) -> bool {
        let outcome = self.fixture.run(by, command);
        self.step += 1;
        for (text, provider) in &mut self.providers {
            let id = domain::by_name(&self.fixture.view(), &name(text)).unwrap().map(|it| it.id);
            if provider.id.is_some() && provider.id != id {
                *provider = Provider { purged: Some(self.step), ..Provider::default() };
            }
            provider.id = id;
        }
        matches!(outcome, Outcome::Done(_))
    }

    fn zone(&self, tld: &str) -> zone::PublishedZone {
        zone::by_name(&self.fixture.view(), &name(tld)).unwrap().unwrap()
    }

    fn register(&mut self, provider: &'static str) {
        let address = IpAddr::from([208, 77, (self.step / 250) as u8, (self.step % 250) as u8 + 2]);
        let glue = [&*address.to_string()];
        let is_done = if provider.ends_with(".shop") {
            let name_servers = host_attribute(&server(provider), &glue);
            self.run(&ALPHA, create(DomainCreate { name_servers, ..domain(provider) }))
        } else {
            self.run(&ALPHA, create(domain(provider)))
                && self.run(&ALPHA, create_host(&server(provider), &glue))
                && self.run(
                    &ALPHA,
                    edit_domain(provider, |it| it.add.hosts = name_servers(&[&server(provider)])),
                )
        };

        let is_withholding = TLDS.iter().any(|tld| self.zone(tld).is_withholding());
        let known = self.providers.get_mut(provider).unwrap();
        if is_done {
            known.address = Some(address);
            self.risky_registrations += u32::from(is_withholding && known.purged.is_some());
        }
    }

    fn stored_servers(&self, customer: &str) -> Vec<DomainName> {
        let view = self.fixture.view();
        let Some(domain) = domain::by_name(&view, &name(customer)).unwrap() else { return Vec::new() };
        let hosts = host::existing_names(&view, "test", &name(customer), &domain.hosts).unwrap();
        hosts.into_iter().chain(domain.attributes.into_iter().map(|it| it.name)).collect()
    }

    /// Replaces the name servers of some customers.
    fn point(&mut self, customers: impl Iterator<Item = String>, provider: Option<&'static str>) {
        // Below a TLD with host attributes, a host is external.
        self.run(&BETA, create_host(&server("hoster.shop"), &[]));
        for customer in customers {
            let old = self.stored_servers(&customer).iter().map(ToString::to_string).collect();
            let update = edit_domain(&customer, |it| {
                it.rem.hosts = servers_for(&customer, old);
                it.add.hosts = servers_for(&customer, provider.map(server).into_iter().collect());
            });
            if self.run(&BETA, update) {
                self.set.extend(provider.map(|provider| ((name(&customer), provider), self.step)));
            }
        }
    }

    fn is_hijacked(&self, customer: &DomainName, servers: &[DomainName], provider: &'static str) -> bool {
        let known = &self.providers[provider];
        let is_reused =
            known.id.is_some() && known.purged > self.set.get(&(customer.clone(), provider)).copied();
        is_reused && servers.contains(&name(&server(provider)))
    }

    /// Zones follow the registry later, so the stranger's glue must wait for them. `is_settled`: they have followed.
    fn check(&self, is_settled: bool) -> Result<(), String> {
        let zones = TLDS.map(|tld| published(&self.fixture.view(), &name(tld)));
        for (provider, known) in &self.providers {
            let glue = zones.iter().filter_map(|zone| zone.get(&name(&server(provider))));
            let resolves = glue.flat_map(|it| &it.addresses).any(|address| Some(*address) == known.address);

            for (tld, zone) in TLDS.iter().zip(&zones) {
                let must_be_clean = resolves || is_settled && !self.zone(tld).is_stopped();
                for customer in customers(tld) {
                    let in_zone =
                        zone.get(&name(&customer)).filter(|_| must_be_clean).map(|it| it.ns.clone());
                    let servers = [self.stored_servers(&customer), in_zone.unwrap_or_default()].concat();
                    if self.is_hijacked(&name(&customer), &servers, provider) {
                        return Err(format!("{customer} leads to the new {provider} in step {}", self.step));
                    }
                }
            }
        }
        Ok(())
    }

    fn publish(&mut self, steps_max: u64) -> Result<(), String> {
        for _ in 0..steps_max {
            let step = self.follower.step(&self.fixture.view()).unwrap();
            if step.publish.is_empty() && !step.more {
                return self.check(true);
            }
            for publish in step.publish {
                assert!(self.run(&Actor::System, Command::ZonePublish(Box::new(publish))));
                self.check(false)?;
            }
        }
        assert!(steps_max < 100, "the zones never settle");
        Ok(())
    }

    fn random_event(&mut self, rng: &mut Rng) -> Result<(), String> {
        let staff = operator().with_reason("test");
        let provider = *rng.choose(&PROVIDERS);
        let tld = *rng.choose(&TLDS);
        let some = customers(tld).skip(*rng.choose(&[0, 0, 0, 10]));
        match rng.below(24) {
            0..5 => self.register(provider),
            5..9 => self.point(some, Some(provider)),
            9 => self.point(some, None),
            10 => {
                let (add, remove): (&[&str], &[&str]) =
                    if rng.permille(500) { (&["clientHold"], &[]) } else { (&[], &["clientHold"]) };
                some.for_each(|customer| _ = self.run(&BETA, statuses(&customer, add, remove)));
            }
            11 => _ = self.run(&ALPHA, delete(provider)),
            12 => {
                delete_by_case(&self.fixture, provider);
                self.run(&Actor::System, Command::Heartbeat);
            }
            13..16 => {
                self.fixture.advance(*rng.choose(&[6, 40, 420]) * DAY);
                let limit = *rng.choose(&[1, 500, 500]);
                self.run(&Actor::System, Command::Tick { limit });
            }
            16 => {
                use ZoneDecision::*;
                let decision = rng.pick(&[Freeze, Unfreeze, Unfreeze, Approve, Discard]).unwrap();
                self.run(&staff, decide(tld, decision));
            }
            17 => self.follower = ZoneFollower::default(),
            18 => self.publish(1)?,
            _ => self.publish(100)?,
        }
        self.check(false)
    }
}

/// So many risky registrations must occur.
const RISKY_MIN: u32 = 5;

/// Returns how many registrations were risky.
fn run_histories(level: u8) -> Result<u32, String> {
    let mut risky = 0;
    for (seed, count) in test_support::seeds(40).zip(1..) {
        let mut rng = Rng::new(seed);
        let mut history = History::new(level);
        for _ in 0..80 {
            history.random_event(&mut rng).map_err(|error| format!("seed {seed}: {error}"))?;
        }
        assert_eq!(integrity::check_view(&history.fixture.view()).unwrap().findings, [], "seed {seed}");
        risky += history.risky_registrations;
        // An older level runs until its fault shows.
        if level == feature_level::NEWEST && risky >= RISKY_MIN && count >= test_support::by_size(10, 40) {
            break;
        }
    }
    Ok(risky)
}

#[test]
fn no_random_history_hands_a_domain_to_a_stranger() {
    let risky = run_histories(feature_level::NEWEST).unwrap();
    test_support::assert_reached(risky >= RISKY_MIN, "a registration while removals are withheld");
}

#[test]
fn the_histories_find_the_fault_of_level_5() {
    test_support::assert_reached(run_histories(5).is_err(), "a domain that is handed to a stranger");
}

#[test]
fn the_customers_of_an_expired_provider_are_told_and_not_blamed() {
    for (provider, tld) in PROVIDERS.into_iter().flat_map(|provider| TLDS.map(|tld| (provider, tld))) {
        let mut history = History::new(feature_level::NEWEST);
        history.register(provider);
        history.point(customers(tld), Some(provider));
        history.publish(100).unwrap();
        let dependents = host::dependents(&history.fixture.view(), &name(provider)).unwrap();
        assert_eq!(dependents.domains, CUSTOMERS as u64, "{provider} in {tld}");
        assert!(host::providers(&history.fixture.view()).unwrap().contains(&name(provider)));

        for days in [366, 420] {
            run_until(&history.fixture, START.plus_days(days));
            history.publish(100).unwrap();
        }
        let withheld: Vec<_> = history.zone(tld).withheld().collect();
        assert_eq!(withheld, [(RemovalSource::System, CUSTOMERS as u64)], "{provider} in {tld}");
        let messages = queue::oldest(&history.fixture.view(), RegistrarId(4), 100).unwrap();
        let told = messages.iter().filter(|(_, it)| matches!(it.content, PollMessage::NameServerLost { .. }));
        assert_eq!(told.count(), CUSTOMERS);

        history.register(provider);
        history.publish(100).unwrap();
        let zone = published(&history.fixture.view(), &name(tld));
        assert!(customers(tld).all(|customer| !zone.contains_key(&name(&customer))));
        assert!(!history.zone(tld).is_held());
        let above = name(provider).parent().unwrap();
        assert!(published(&history.fixture.view(), &above).contains_key(&name(provider)));
    }
}

#[test]
fn a_frozen_zone_delays_only_the_new_registration() {
    let mut history = History::new(feature_level::NEWEST);
    history.register("hoster.example");
    history.point(customers("shop"), Some("hoster.example"));
    history.publish(100).unwrap();
    history.fixture.operate(decide("shop", ZoneDecision::Freeze));
    run_until(&history.fixture, START.plus_days(420));
    history.publish(100).unwrap();
    history.register("hoster.example");

    history.point(customers("example"), Some("hoster.shop"));
    history.publish(100).unwrap();
    history.point(customers("example"), None);
    history.publish(100).unwrap();
    history.fixture.operate(decide("example", ZoneDecision::Approve));
    history.publish(100).unwrap();
    assert_eq!((history.zone("example").approved, history.zone("example").delegations), (None, 0));

    history.fixture.operate(decide("shop", ZoneDecision::Unfreeze));
    history.follower = ZoneFollower::default();
    history.publish(100).unwrap();
    assert_eq!(history.zone("example").delegations, 1);
}

#[test]
fn strangers_cannot_prevent_a_delete_by_naming_servers() {
    let History { fixture, .. } = History::new(feature_level::NEWEST);
    fixture.done(&ALPHA, create(domain("typo.shop")));
    for n in 0..150 {
        let name_servers = host_attribute("ns.typo.shop", &[]);
        fixture.done(&BETA, create(DomainCreate { name_servers, ..domain(&format!("s{n}.shop")) }));
    }
    fixture.done(&ALPHA, delete("typo.shop"));
    run_until(&fixture, START.plus_ms(1));
    fixture.done(&GAMMA, create(domain("typo.shop")));
    assert_eq!(host::dependents(&fixture.view(), &name("typo.shop")).unwrap().domains, 0);
    assert_eq!(fixture.stored_domain("s99.shop").attributes, []);
}

#[test]
fn a_deletion_for_verification_does_not_bring_a_purged_server_back() {
    let fixture = Fixture::with_still_clock().with_contacts();
    let verifying = verifying(PendingState::In).stored_tld("test").policy;
    let policy = Policy {
        hosts: HostModel::Attributes,
        redemption_days: 0,
        pending_delete_days: 0,
        restore_report_days: 0,
        ..verifying
    };
    fixture.operate(create_tld(TldCreate { policy, ..new_tld("shop", DataModel::Maximum, &[], "SHOP") }));
    fixture.done(&ALPHA, create(thick("a.shop")));
    fixture.done(
        &ALPHA,
        create(DomainCreate { name_servers: host_attribute("ns.a.shop", &[]), ..thick("b.shop") }),
    );

    run_until(&fixture, START.plus_days(100));
    assert_eq!(domain::by_name(&fixture.view(), &name("b.shop")).unwrap(), None);
    assert_eq!(integrity::check_view(&fixture.view()).unwrap().findings, []);
}

#[test]
fn a_purge_after_the_upgrade_waits_for_the_index_of_old_attributes() {
    let History { fixture, .. } = History::new(5);
    for n in 0..2100 {
        fixture.done(&ALPHA, create(domain(&format!("a{n}.shop"))));
    }
    let name_servers = host_attribute("ns.a0.shop", &[]);
    fixture.done(&BETA, create(DomainCreate { name_servers, ..domain("z.shop") }));

    fixture.operate(raise_level(6));
    assert!(
        storage::Read::get(&fixture.view(), &registry::engine::tables::ATTRIBUTE_SCAN, &0).unwrap().is_some()
    );
    assert_eq!(integrity::check_view(&fixture.view()).unwrap().findings, []);
    fixture.done(&ALPHA, delete("a0.shop"));
    assert_eq!(fixture.stored_domain("z.shop").attributes, []);
    assert_eq!(integrity::check_view(&fixture.view()).unwrap().findings, []);
}

#[test]
fn a_name_that_an_old_purge_left_with_dependents_is_reserved_until_staff_purge_it() {
    for tld in TLDS {
        let mut history = History::new(5);
        history.register("hoster.shop");
        history.point(customers(tld), Some("hoster.shop"));
        let fixture = &history.fixture;
        fixture.done(&ALPHA, delete("hoster.shop"));
        fixture.done(&ALPHA, create(domain("unused.shop")));
        fixture.done(&ALPHA, delete("unused.shop"));

        fixture.operate(raise_level(6));
        fixture.done(&GAMMA, create(domain("unused.shop")));
        assert_eq!(fixture.refused(&GAMMA, create(domain("hoster.shop"))).reason(), "reserved");
        let edge = registry::public::copy_of(&fixture.view()).unwrap();
        assert_eq!(registry::view::das(&edge.view(), "hoster.shop").unwrap().as_str(), "reserved");

        let staff = operator().with_reason("test");
        fixture.done(&staff, create(DomainCreate { sponsor: Some("alpha".into()), ..domain("hoster.shop") }));
        fixture.done(&staff, delete("hoster.shop"));
        assert!(customers(tld).all(|customer| history.stored_servers(&customer).is_empty()));

        // Nobody can reserve it again.
        let name_servers = host_attribute("ns1.hoster.shop", &[]);
        fixture.done(&BETA, create(DomainCreate { name_servers, ..domain("late.shop") }));
        fixture.done(&GAMMA, create(domain("hoster.shop")));
        assert_eq!(integrity::check_view(&fixture.view()).unwrap().findings, []);
    }
}

/// The import keeps this history short enough for the data of a release, which must show the table of the scan.
#[test]
fn a_name_from_an_old_purge_is_reserved_until_all_attributes_are_indexed() {
    let History { fixture, .. } = History::new(5);
    fixture.done(&ALPHA, create(domain("old.shop")));
    fixture.done(&ALPHA, delete("old.shop"));
    fixture.operate(begin(&["example"]));
    for part in 0..2 {
        let items = (0..1000).map(|n| {
            let mut imported = imported_domain(&format!("i{part}x{n}.example"));
            imported.provenance.roid = None;
            domain_of(imported)
        });
        fixture.operate(batch(part, items.collect()));
    }
    fixture.operate(end(1));

    let scan = || storage::Read::get(&fixture.view(), &registry::engine::tables::ATTRIBUTE_SCAN, &0).unwrap();
    fixture.operate(raise_level(6));
    assert!(scan().is_some());
    assert_eq!(fixture.refused(&GAMMA, create(domain("old.shop"))).reason(), "reserved");

    run_until(&fixture, START.plus_days(1));
    assert_eq!(scan(), None);
    fixture.done(&GAMMA, create(domain("old.shop")));
}
