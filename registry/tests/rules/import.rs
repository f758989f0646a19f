//! Names from another registry: they come as they were, nobody pays for them or hears of them, and nothing comes twice.

use crate::{
    determinism::assert_consistent,
    kit::*,
    purchases::{PRICES, sell},
    refusals::Case,
};
use registry::{
    About, Actor, DomainName, Refusal, Reply, Timestamp, Verb,
    authinfo::AuthProof,
    domain::{self, DomainTransfer, SecDns, Stage, TransferOp, TransferStatus},
    event::{Event, Service},
    host,
    import::{
        self, Arrival, ContactArrival, DomainArrival, HostArrival, ImportBegin, ImportEnd, ImportPart,
        MarkArrival, Origin, Past, PastTransfer, RegistrarArrival, RgpArrival,
    },
    money::{AccountSet, Money},
    poll,
    registrar::Profile,
    roid,
    status::Status,
    tables::JOURNAL,
    tld::{self, MarkKind, Policy},
    view::{DasStatus, das},
    zone::Follower,
};
use storage::{Read, View};

fn begin(zones: &[&str]) -> Verb {
    Verb::ImportBegin(ImportBegin {
        zones: zones.iter().map(ToString::to_string).collect(),
        source: [7; 32],
        new_tld: None,
    })
}

fn end(import: u64) -> Verb {
    Verb::ImportEnd(ImportEnd { import })
}

fn part(part: u32, arrivals: Vec<Arrival>) -> Verb {
    Verb::ImportPart(Box::new(ImportPart { import: 1, part, arrivals, epoch: Some(1) }))
}

fn past(roid: &str) -> Past {
    Past {
        roid: Some(roid.into()),
        sponsor: "alpha".into(),
        creator: Some("beta".into()),
        created: Some(START.minus_years(3)),
        updater: Some("gamma".into()),
        updated: Some(START.minus_years(1)),
        ..Past::default()
    }
}

fn origin(roid: &str) -> Origin {
    let Past { roid, created, updated, .. } = past(roid);
    Origin { roid, created, updated }
}

/// Three years old, and paid for another half.
pub fn arriving(name: &str) -> DomainArrival {
    DomainArrival {
        name: name.into(),
        past: past("D900-OLD"),
        expiry: START.plus_ms(180 * DAY),
        registrant: None,
        contacts: Vec::new(),
        name_servers: name_servers(&[]),
        secdns: SecDns::default(),
        is_deleted: false,
        rgp: Vec::new(),
        class: None,
        authinfo: unset(),
    }
}

fn domain_of(arrival: DomainArrival) -> Arrival {
    Arrival::Domain(Box::new(arrival))
}

pub fn arriving_host(name: &str, addresses: &[&str]) -> Arrival {
    let addresses = addresses.iter().map(|address| address.parse().expect("an address")).collect();
    Arrival::Host(Box::new(HostArrival {
        name: name.into(),
        past: past(&format!("H_{}-OLD", name.len())),
        addresses,
        above: None,
    }))
}

pub fn arriving_contact(handle: &str) -> Arrival {
    let data = person();
    Arrival::Contact(Box::new(ContactArrival {
        handle: handle.into(),
        past: past("C31-OLD"),
        data: prepared(handle, &data),
        authinfo: strong(),
    }))
}

pub fn arriving_registrar(handle: &str) -> Arrival {
    Arrival::Registrar(Box::new(RegistrarArrival {
        handle: handle.into(),
        profile: Profile { name: "Old Names Ltd.".into(), ..Profile::default() },
        created: Some(START.minus_years(9)),
        updated: None,
        suspended: None,
        password: password(handle),
    }))
}

pub fn arriving_mark(name: &str, kind: Option<MarkKind>) -> Arrival {
    let (name, note) = (name.into(), "kept for the king".into());
    Arrival::Mark(Box::new(MarkArrival { name, kind, since: None, note, class: None }))
}

/// Zones are only published when no import fills them.
pub fn end_all(kit: &Kit) {
    while let Some((_, zone)) =
        tld::all(&kit.view()).unwrap().into_iter().find(|(_, zone)| zone.import.is_some())
    {
        kit.done(&operator(), end(zone.import.unwrap()));
    }
}

/// Goes on with the import of `example`, if one is open; now and then, begins one.
pub fn random(object: usize, view: &View) -> Verb {
    let zone = tld::by_name(view, &DomainName::parse("example").unwrap()).unwrap();
    let Some(number) = zone.and_then(|zone| zone.import) else {
        return if object == 0 { begin(&["example", "test"]) } else { end(1) };
    };
    if object.is_multiple_of(2) {
        return end(number);
    }
    let name = ["a.example", "b.example", "new.example", "new.test"][object / 2];
    let arrivals = vec![
        domain_of(DomainArrival { name_servers: name_servers(&["ns1.a.example"]), ..arriving(name) }),
        arriving_host(&format!("ns9.{name}"), &["208.77.190.196"]),
        Arrival::NameServers {
            domain: name.into(),
            origin: origin("D900-OLD"),
            hosts: vec![format!("ns9.{name}")],
        },
        arriving_contact("sh8013"),
    ];
    let part = import::by_number(view, number).unwrap().parts;
    Verb::ImportPart(Box::new(ImportPart { import: number, part, arrivals, epoch: Some(1) }))
}

/// What was refused of a part.
fn bring(kit: &Kit, number: u32, arrivals: Vec<Arrival>) -> Vec<(u16, Refusal)> {
    match kit.done(&operator(), part(number, arrivals)) {
        Reply::ImportPart { refused, next } => {
            assert_eq!(next, number + 1);
            refused
        }
        other => panic!("{other:?}"),
    }
}

fn stored(kit: &Kit, name: &str) -> domain::Domain {
    domain::by_name(&kit.view(), &DomainName::parse(name).unwrap()).unwrap().expect("a domain")
}

fn open(zones: &[&str]) -> Kit {
    let kit = Kit::new();
    assert_eq!(kit.done(&operator(), begin(zones)), Reply::ImportBegun { number: 1 });
    kit
}

#[test]
fn a_registry_comes_as_it_was() {
    let kit = open(&["test", "example"]);
    let arrivals = vec![
        arriving_registrar("old-one"),
        arriving_mark("king.test", Some(MarkKind::Reserved)),
        arriving_contact("sh8013"),
        arriving_host("ns.elsewhere.invalid", &["192.0.2.1"]),
        domain_of(DomainArrival {
            registrant: Some("sh8013".into()),
            past: Past {
                statuses: vec![Status::ClientHold, Status::ServerRenewProhibited],
                ..past("D77_x-OLD")
            },
            authinfo: strong(),
            secdns: SecDns { ds: vec![ds(7)], ..SecDns::default() },
            ..arriving("a.test")
        }),
        domain_of(DomainArrival {
            name_servers: name_servers(&["ns.elsewhere.invalid"]),
            ..arriving("b.test")
        }),
    ];
    assert_eq!(bring(&kit, 0, arrivals), []);
    let late = vec![
        arriving_host("ns1.a.test", &["208.77.190.196"]),
        Arrival::NameServers {
            domain: "a.test".into(),
            origin: origin("D77_x-OLD"),
            hosts: vec!["ns1.a.test".into()],
        },
    ];
    assert_eq!(bring(&kit, 1, late), []);
    assert_consistent(&kit.view());

    let view = kit.view();
    let a = stored(&kit, "a.test");
    assert_eq!((a.sponsor, a.creator, a.updater), (3, 4, Some(5)));
    assert_eq!((a.created, a.expiry), (START.minus_years(3), START.plus_ms(180 * DAY)));
    assert!(a.statuses.has(Status::ClientHold) && a.statuses.has(Status::ServerRenewProhibited));
    assert_eq!((a.hosts.len(), a.ds.len(), a.stage), (1, 1, Stage::Active));
    assert!(a.authinfo.is_some());
    let zone = tld::by_name(&view, &DomainName::parse("test").unwrap()).unwrap().unwrap();
    assert_eq!(roid::domain(&stored(&kit, "a.test"), &zone), "D77_x-OLD");
    let (_, foreign) =
        host::by_name(&view, &DomainName::parse("ns.elsewhere.invalid").unwrap()).unwrap().unwrap();
    assert!(foreign.addresses.is_empty(), "nobody needs the address of a host outside");
    // nobody paid, and nobody got a message
    for registrar in 3..6 {
        assert_eq!(poll::waiting(&view, registrar).unwrap(), 0);
    }
    let events = view.range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events);
    assert!(
        events
            .into_iter()
            .all(|event| !matches!(event, Event::Charge(_) | Event::Entry(_) | Event::Notice { .. }))
    );
    let import = import::by_number(&view, 1).unwrap();
    assert_eq!(
        (import.parts, import.counts.domains, import.counts.hosts, import.counts.refused),
        (2, 2, 2, 0)
    );
}

#[test]
fn nobody_registers_a_name_that_may_still_come() {
    let kit = open(&["example"]);
    let moving = Refusal::MovingIn { name: "late.example".into() };
    assert_eq!(kit.refused(&ALPHA, create(domain("late.example"))), moving);
    assert_eq!(das(&kit.view(), "late.example").unwrap(), DasStatus::Reserved);
    assert_eq!(bring(&kit, 0, vec![domain_of(arriving("late.example"))]), []);
    assert_eq!(das(&kit.view(), "late.example").unwrap(), DasStatus::Registered);
    kit.done(&operator(), end(1));
    kit.done(&ALPHA, create(domain("new.example")));
    assert_eq!(kit.refused(&BETA, create(domain("late.example"))).reason(), "exists");
}

#[test]
fn new_objects_never_get_a_roid_that_came() {
    let kit = open(&["example"]);
    assert_eq!(bring(&kit, 0, vec![domain_of(arriving("old.example"))]), []);
    kit.done(&operator(), end(1));
    kit.done(&ALPHA, create(domain("new.example")));
    assert!(stored(&kit, "new.example").id > 900);
}

#[test]
fn a_part_that_came_is_not_done_again_and_none_is_left_out() {
    let kit = open(&["example"]);
    let first = || vec![domain_of(arriving("a.example"))];
    assert_eq!(bring(&kit, 0, first()), []);
    let before = kit.view().header().digest;
    let again = kit.done(&operator(), part(0, first()));
    assert_eq!(again, Reply::ImportPart { refused: Vec::new(), next: 1 });
    assert_eq!(import::by_number(&kit.view(), 1).unwrap().counts.domains, 1);
    assert_ne!(before, 0);
    assert_eq!(kit.refused(&operator(), part(2, first())).reason(), "import_state");
}

#[test]
fn what_cannot_come_is_listed_and_the_rest_comes() {
    let kit = open(&["example"]);
    let arrivals = vec![
        domain_of(arriving("a.example")),
        domain_of(DomainArrival { registrant: Some("sh8013".into()), ..arriving("b.example") }),
        domain_of(arriving("c.test")),
        domain_of(DomainArrival {
            name_servers: name_servers(&["ns1.nowhere.invalid"]),
            ..arriving("d.example")
        }),
        domain_of(DomainArrival { past: past("none"), ..arriving("e.example") }),
        arriving_host("ns1.f.example", &["192.0.2.1"]),
        domain_of(arriving("g.example")),
    ];
    let refused = bring(&kit, 0, arrivals);
    let reasons: Vec<_> = refused.iter().map(|(n, why)| (*n, why.reason())).collect();
    let expected = [
        (1, "registrant_forbidden"),
        (2, "import_state"),
        (3, "not_found"),
        (4, "import_invalid"),
        (5, "superordinate_missing"),
    ];
    assert_eq!(reasons, expected);
    assert!(stored(&kit, "g.example").contacts.is_empty());
    assert_consistent(&kit.view());
}

#[test]
fn the_life_of_a_name_goes_on_where_it_was() {
    let kit = Kit::new();
    let hold = Policy {
        at_expiry: tld::AtExpiry::Hold,
        expired_hold_days: 30,
        auto_renew_grace_days: 0,
        ..Policy::default()
    };
    kit.done(&operator(), set_policy(&kit, "example", hold));
    kit.done(&operator(), begin(&["example"]));
    let until = Some(START.plus_ms(2 * DAY));
    let expired = START.plus_ms(-10 * DAY);
    let pending = PastTransfer {
        status: TransferStatus::Pending,
        gaining: "beta".into(),
        requested: START.plus_ms(-DAY),
        acting: "alpha".into(),
        action: START.plus_ms(DAY),
        expiry: None,
    };
    let arrivals = vec![
        domain_of(DomainArrival { rgp: vec![RgpArrival::Redemption { until }], ..arriving("r.example") }),
        domain_of(DomainArrival { expiry: expired, ..arriving("x.example") }),
        domain_of(DomainArrival {
            past: Past { transfer: Some(pending), ..past("D1-OLD") },
            ..arriving("t.example")
        }),
        domain_of(DomainArrival {
            past: Past { created: Some(START.plus_ms(-DAY)), ..past("D2-OLD") },
            expiry: START.plus_ms(-DAY).plus_years(2),
            rgp: vec![RgpArrival::Grace { what: Service::Create, until: None, years: None }],
            ..arriving("n.example")
        }),
    ];
    assert_eq!(bring(&kit, 0, arrivals), []);
    assert_eq!(stored(&kit, "x.example").stage, Stage::OnHold { until: expired.plus_ms(30 * DAY) });
    let grace = stored(&kit, "n.example").graces.remove(0);
    assert_eq!((grace.years, grace.until), (2, START.plus_ms(4 * DAY)));
    kit.done(&operator(), end(1));

    kit.done(&ALPHA, life_delete("n.example"));
    let gone = DomainName::parse("n.example").unwrap();
    assert_eq!(domain::by_name(&kit.view(), &gone).unwrap(), None, "its add grace period was open");
    let approve = DomainTransfer {
        name: "t.example".into(),
        op: TransferOp::Approve,
        period: None,
        proof: AuthProof::Missing,
    };
    kit.done(&ALPHA, Verb::DomainTransfer(approve));
    assert_eq!(stored(&kit, "t.example").sponsor, 4);
    kit.pass(3 * DAY);
    kit.tick(100);
    assert!(matches!(stored(&kit, "r.example").stage, Stage::PendingDelete { .. }));
    assert_consistent(&kit.view());
}

#[test]
fn a_name_comes_only_in_a_class_in_which_it_can_be_renewed() {
    let kit = open(&["example"]);
    kit.done(&operator(), sell(&kit, PRICES));
    // gold has no price in this currency
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let account = AccountSet { registrar: "beta".into(), currency, limit: Some(0), warn: None };
    kit.done(&operator(), Verb::AccountSet(account));
    let premium = |name: &str, class: &str| {
        let (name, class) = (name.into(), Some(class.into()));
        Arrival::Mark(Box::new(MarkArrival { name, kind: None, since: None, note: String::new(), class }))
    };
    let bought = |name: &str, class: Option<&str>, sponsor: &str| {
        let past = Past { sponsor: sponsor.into(), ..past("D1-OLD") };
        domain_of(DomainArrival { class: class.map(Into::into), past, ..arriving(name) })
    };
    let arrivals = vec![
        premium("a.example", "gold"),
        premium("b.example", "gold"),
        premium("c.example", "silver"),
        bought("a.example", Some("silver"), "alpha"),
        bought("a.example", None, "beta"),
        bought("a.example", None, "alpha"),
        bought("b.example", Some("standard"), "beta"),
    ];
    let refused: Vec<_> = bring(&kit, 0, arrivals).iter().map(|(n, why)| (*n, why.reason())).collect();
    assert_eq!(refused, [2, 3, 4].map(|n| (n, "import_invalid")));
    assert_eq!(stored(&kit, "a.example").class.as_deref(), Some("gold"));
    assert_eq!(stored(&kit, "b.example").class, None);
}

fn life_delete(name: &str) -> Verb {
    Verb::DomainDelete(domain::DomainDelete { name: name.into(), cltrid: None })
}

#[test]
fn a_zone_is_not_published_while_names_move_into_it() {
    let (kit, _) = crate::zones::start(1);
    kit.done(&operator(), begin(&["example"]));
    kit.done(&operator(), part(0, vec![domain_of(arriving("a.example"))]));
    let mut follower = Follower::default();
    assert!(follower.step(&kit.view()).unwrap().publish.is_empty());
    kit.done(&operator(), end(1));
    let _ = follower.step(&kit.view()).unwrap();
}

#[test]
fn a_deleted_name_without_a_stage_or_an_end_gets_a_whole_redemption_period_from_level_3_on() {
    let stages = |kit: Kit| {
        kit.done(&operator(), begin(&["example"]));
        let unknown = DomainArrival { is_deleted: true, ..arriving("a.example") };
        let endless =
            DomainArrival { rgp: vec![RgpArrival::Redemption { until: None }], ..arriving("b.example") };
        assert_eq!(bring(&kit, 0, vec![domain_of(unknown), domain_of(endless)]), []);
        ["a.example", "b.example"].map(|name| stored(&kit, name).stage)
    };
    let begun = || domain::Begun::ByTime;
    let whole = Stage::Redemption { until: START.plus_ms(30 * DAY), begun: begun() };
    assert_eq!(stages(Kit::new()), [whole.clone(), whole]);
    let updated = START.minus_years(1);
    let before = [
        Stage::PendingDelete { until: updated.plus_ms(5 * DAY), begun: begun() },
        Stage::Redemption { until: updated.plus_ms(30 * DAY), begun: begun() },
    ];
    assert_eq!(stages(Kit::at_second_level()), before);
}

#[test]
fn a_new_tld_adopts_the_hosts_below_it() {
    let kit = Kit::new();
    let names = ["ns1.a.shop", "ns2.a.shop", "ns1.nobody.shop"];
    for name in names {
        kit.done(&ALPHA, create_host(name, &[]));
    }
    let user = domain::DomainCreate { name_servers: name_servers(&names), ..domain("user.example") };
    kit.done(&BETA, create(user));
    let links = stored(&kit, "user.example").hosts;
    let new_tld = Some(Box::new(zone("shop", tld::DataModel::Minimum, &[], "SHOP")));
    kit.done(
        &operator(),
        Verb::ImportBegin(ImportBegin { zones: vec!["shop".into()], source: [0; 32], new_tld }),
    );
    assert_eq!(kit.refused(&ALPHA, create(domain("a.shop"))).reason(), "moving_in");

    kit.done(&operator(), begin(&["shop"]));
    let arrivals = vec![domain_of(arriving("a.shop")), arriving_host("ns1.a.shop", &["208.77.190.196"])];
    let part = Verb::ImportPart(Box::new(ImportPart { import: 2, part: 0, arrivals, epoch: None }));
    assert_eq!(kit.done(&operator(), part), Reply::ImportPart { refused: Vec::new(), next: 1 });
    kit.done(&operator(), end(2));

    let found = names.map(|name| {
        let (_, host) = host::by_name(&kit.view(), &DomainName::parse(name).unwrap()).unwrap().unwrap();
        (host.superordinate.map(|domain| domain.to_string()), host.addresses.len())
    });
    assert_eq!(found, [(Some("a.shop".into()), 1), (Some("a.shop".into()), 0), (None, 0)]);
    assert_eq!(stored(&kit, "user.example").hosts, links);
    assert_eq!(das(&kit.view(), "nobody.shop").unwrap(), DasStatus::Reserved);
    assert_eq!(das(&kit.view(), "free.shop").unwrap(), DasStatus::Free);
}

#[test]
fn a_premium_name_that_the_files_reserve_is_reserved() {
    let kit = open(&["example"]);
    kit.done(&operator(), sell(&kit, PRICES));
    let (name, class) = ("a.example".into(), Some("gold".into()));
    let premium =
        Arrival::Mark(Box::new(MarkArrival { name, kind: None, since: None, note: String::new(), class }));
    assert_eq!(bring(&kit, 0, vec![premium, arriving_mark("a.example", Some(MarkKind::Reserved))]), []);
    assert_eq!(das(&kit.view(), "a.example").unwrap(), DasStatus::Reserved);
}

pub fn refusals() -> Vec<Case> {
    let kit = open(&["example"]);
    let state = |why: &str| Refusal::ImportState { why: why.into() };
    let invalid = |field: &str, why: &str| Refusal::ImportInvalid { field: field.into(), why: why.into() };
    let bad = |past: Past| vec![domain_of(DomainArrival { past, ..arriving("a.example") })];
    let future = Some(Timestamp(START.0 + DAY));
    let mut cases = vec![
        (kit.refused(&operator(), begin(&[])), state("fills 1 to 1000 zones")),
        (kit.refused(&operator(), part(1, Vec::new())), state("expects part 0, with at most 1000 objects")),
        (
            kit.refused(&operator(), end(2)),
            Refusal::NotFound { about: About::Object, object: "import 2".into() },
        ),
        (kit.refused(&ALPHA, begin(&["test"])), Refusal::NotOperator),
        (kit.refused(&ALPHA, create(domain("a.example"))), Refusal::MovingIn { name: "a.example".into() }),
    ];
    let mut listed = |number, arrivals, expected| {
        let refused = bring(&kit, number, arrivals).remove(0).1;
        cases.push((refused, expected));
    };
    listed(
        0,
        bad(Past { updated: future, ..past("D1-OLD") }),
        invalid("updated", "2026-01-02T00:00:00.000Z is in the future"),
    );
    listed(
        1,
        bad(past("D1")),
        invalid("roid", "\"D1\" is not of the form NAME-SUFFIX, with a suffix of 1 to 8 characters"),
    );
    kit.done(&operator(), end(1));
    cases.push((
        kit.refused(&operator(), part(2, Vec::new())),
        state("1 ended on 2026-01-01T00:00:00.000Z: begin a new one"),
    ));
    let _: &Actor = &ALPHA;
    cases
}
