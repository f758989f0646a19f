//! Imports from another registry: objects keep their data, nobody is charged or notified, and nothing is imported twice.

use crate::{
    billing::charges::{PRICES, sell},
    engine::determinism::assert_consistent,
    fixture::*,
    import::steps::{begin_tracked, towards_end},
    refusals::Case,
};
use registry::{
    Actor, Command, CommandField, DomainId, DomainName, Refusal, RegistrarId, Reply, Timestamp,
    billing::Money,
    domain::{self, DomainStage, DomainTransfer, SecDns, TransferOp, TransferStatus},
    engine::{
        event::{BillableService, Event},
        tables::JOURNAL,
    },
    host,
    import::{
        self, DomainOrigin, ImportBatch, ImportBegin, ImportEnd, ImportItem, ImportedContact, ImportedDomain,
        ImportedHost, ImportedLabel, ImportedRegistrar, ImportedRgpStatus, ImportedTransfer, Provenance,
    },
    poll::queue,
    registrar::RegistrarProfile,
    tld::{self, Policy, ReservationType},
    types::{authinfo::AuthProof, epp_status::Status},
    view::{DasStatus, das},
    zone::ZoneFollower,
};
use storage::{Read, View};

pub fn begin(zones: &[&str]) -> Command {
    Command::ImportBegin(ImportBegin {
        tlds: zones.iter().map(ToString::to_string).collect(),
        source: [7; 32],
        new_tld: None,
        progress: None,
    })
}

pub fn end(import: u64) -> Command {
    Command::ImportEnd(ImportEnd { import })
}

pub fn batch(part: u32, items: Vec<ImportItem>) -> Command {
    Command::ImportBatch(Box::new(ImportBatch { import: 1, batch: part, items, epoch: Some(1) }))
}

fn provenance(roid: &str) -> Provenance {
    Provenance {
        roid: Some(roid.into()),
        sponsor: "alpha".into(),
        creator: Some("beta".into()),
        created: Some(START.minus_years(3)),
        updater: Some("gamma".into()),
        updated: Some(START.minus_years(1)),
        ..Provenance::default()
    }
}

fn origin(roid: &str) -> DomainOrigin {
    let Provenance { roid, created, updated, .. } = provenance(roid);
    DomainOrigin { roid, created, updated }
}

/// Three years old, and paid for another half.
pub fn imported_domain(name: &str) -> ImportedDomain {
    ImportedDomain {
        name: name.into(),
        provenance: provenance("D900-OLD"),
        expiry: START.plus_ms(180 * DAY),
        registrant: None,
        contacts: Vec::new(),
        name_servers: name_servers(&[]),
        secdns: SecDns::default(),
        is_deleted: false,
        rgp: Vec::new(),
        class: None,
        authinfo: unset(),
        idn_table: None,
        is_on_hold: None,
    }
}

pub fn domain_of(imported: ImportedDomain) -> ImportItem {
    ImportItem::Domain(Box::new(imported))
}

pub fn imported_host(name: &str, addresses: &[&str]) -> ImportItem {
    let addresses = addresses.iter().map(|address| address.parse().expect("an address")).collect();
    ImportItem::Host(Box::new(ImportedHost {
        name: name.into(),
        provenance: provenance(&format!("H_{}-OLD", name.len())),
        addresses,
        superordinate: None,
    }))
}

pub fn imported_contact(handle: &str) -> ImportItem {
    let data = contact_data();
    ImportItem::Contact(Box::new(ImportedContact {
        handle: handle.into(),
        provenance: provenance("C31-OLD"),
        data: prepared(handle, &data),
        authinfo: strong(),
    }))
}

pub fn imported_registrar(handle: &str) -> ImportItem {
    ImportItem::Registrar(Box::new(ImportedRegistrar {
        handle: handle.into(),
        profile: RegistrarProfile { name: "Old Names Ltd.".into(), ..RegistrarProfile::default() },
        created: Some(START.minus_years(9)),
        updated: None,
        suspended: None,
        password: password(handle),
    }))
}

pub fn imported_label(name: &str, kind: Option<ReservationType>) -> ImportItem {
    let name = name.into();
    let note = "kept for the king".into();
    ImportItem::Label(Box::new(ImportedLabel { name, kind, since: None, note, class: None }))
}

/// Zones are only published when no import fills them.
pub fn end_all(fixture: &Fixture) {
    while let Some((_, zone)) =
        tld::all(&fixture.view()).unwrap().into_iter().find(|(_, zone)| zone.import.is_some())
    {
        fixture.operate(towards_end(&fixture.view(), zone.import.unwrap()));
    }
}

/// Goes on with the import of `example`, if one is open; now and then, begins one.
pub fn random(object: usize, view: &View) -> Command {
    let zone = tld::by_name(view, &DomainName::parse("example").unwrap()).unwrap();
    let Some(number) = zone.and_then(|zone| zone.import) else {
        return match object {
            0 => begin(&["example", "test"]),
            1..=4 => begin_tracked(&["example"], false),
            _ => end(1),
        };
    };
    if object.is_multiple_of(2) {
        return towards_end(view, number);
    }
    let name = ["a.example", "b.example", "new.example", "new.test"][object / 2];
    let items = vec![
        domain_of(ImportedDomain { name_servers: name_servers(&["ns1.a.example"]), ..imported_domain(name) }),
        imported_host(&format!("ns9.{name}"), &["208.77.190.196"]),
        ImportItem::NameServers {
            domain: name.into(),
            origin: origin("D900-OLD"),
            hosts: vec![format!("ns9.{name}")],
        },
        imported_contact("sh8013"),
    ];
    let part = import::by_number(view, number).unwrap().batches;
    Command::ImportBatch(Box::new(ImportBatch { import: number, batch: part, items, epoch: Some(1) }))
}

/// Imports a batch and returns the refused items.
fn import_batch(fixture: &Fixture, number: u32, items: Vec<ImportItem>) -> Vec<(u16, Refusal)> {
    match fixture.operate(batch(number, items)) {
        Reply::ImportBatch { refused, next } => {
            assert_eq!(next, number + 1);
            refused
        }
        other => panic!("{other:?}"),
    }
}

fn open(zones: &[&str]) -> Fixture {
    let fixture = Fixture::new();
    assert_eq!(fixture.operate(begin(zones)), Reply::ImportBegun { number: 1 });
    fixture
}

#[test]
fn imported_roids_are_found() {
    use registry::view::roid_search::{RoidIndex, RoidObject};
    let fixture = open(&["example"]);
    let mut earlier = RoidIndex::default();
    assert_eq!(earlier.find(&fixture.view(), "D900-OLD").unwrap(), None);
    let items = vec![domain_of(imported_domain("old.example")), imported_host("ns.elsewhere.invalid", &[])];
    assert!(import_batch(&fixture, 0, items).is_empty());

    let name = |text| DomainName::parse(text).unwrap();
    for mut index in [earlier, RoidIndex::default()] {
        let mut find = |text: &str| index.find(&fixture.view(), text).unwrap();
        assert_eq!(find("d900-old"), Some(RoidObject::Domain(name("old.example"))));
        assert_eq!(find("H_20-OLD"), Some(RoidObject::Host(name("ns.elsewhere.invalid"))));
        assert_eq!(find("D901-OLD"), None);
    }
}

#[test]
fn import_preserves_all_data() {
    let fixture = open(&["test", "example"]);
    let items = vec![
        imported_registrar("old-one"),
        imported_label("king.test", Some(ReservationType::Reserved)),
        imported_contact("sh8013"),
        imported_host("ns.elsewhere.invalid", &["192.0.2.1"]),
        domain_of(ImportedDomain {
            registrant: Some("sh8013".into()),
            provenance: Provenance {
                statuses: vec![Status::ClientHold, Status::ServerRenewProhibited],
                ..provenance("D77_x-OLD")
            },
            authinfo: strong(),
            secdns: SecDns { ds: vec![ds(7)], ..SecDns::default() },
            ..imported_domain("a.test")
        }),
        domain_of(ImportedDomain {
            name_servers: name_servers(&["ns.elsewhere.invalid"]),
            ..imported_domain("b.test")
        }),
    ];
    assert_eq!(import_batch(&fixture, 0, items), []);
    let late = vec![
        imported_host("ns1.a.test", &["208.77.190.196"]),
        ImportItem::NameServers {
            domain: "a.test".into(),
            origin: origin("D77_x-OLD"),
            hosts: vec!["ns1.a.test".into()],
        },
    ];
    assert_eq!(import_batch(&fixture, 1, late), []);
    assert_consistent(&fixture.view());

    let view = fixture.view();
    let a = fixture.stored_domain("a.test");
    assert_eq!((a.sponsor, a.creator, a.updater), (RegistrarId(3), RegistrarId(4), Some(RegistrarId(5))));
    assert_eq!((a.created, a.expiry), (START.minus_years(3), START.plus_ms(180 * DAY)));
    assert!(a.statuses.has(Status::ClientHold) && a.statuses.has(Status::ServerRenewProhibited));
    assert_eq!((a.hosts.len(), a.ds.len(), a.stage), (1, 1, DomainStage::Active));
    assert!(a.authinfo.is_some());
    let zone = tld::by_name(&view, &DomainName::parse("test").unwrap()).unwrap().unwrap();
    assert_eq!(domain::roid(&fixture.stored_domain("a.test"), &zone), "D77_x-OLD");
    let (_, foreign) =
        host::by_name(&view, &DomainName::parse("ns.elsewhere.invalid").unwrap()).unwrap().unwrap();
    assert!(foreign.addresses.is_empty(), "nobody needs the address of a host outside");
    // nobody paid, and nobody got a message
    for registrar in 3..6 {
        assert_eq!(queue::len(&view, RegistrarId(registrar)).unwrap(), 0);
    }
    let events = view.range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events);
    assert!(
        events
            .into_iter()
            .all(|event| !matches!(event, Event::Charge(_) | Event::LedgerEntry(_) | Event::Notice { .. }))
    );
    let import = import::by_number(&view, 1).unwrap();
    assert_eq!(
        (import.batches, import.counts.domains, import.counts.hosts, import.counts.refused),
        (2, 2, 2, 0)
    );
}

#[test]
fn a_public_contact_is_found_by_its_imported_roid() {
    use registry::{
        contact::{ContactData, Disclose, DiscloseItem, PostalInfoType},
        view,
    };
    let fixture = open(&["test"]);
    let disclose = Some(Disclose { show: true, items: vec![DiscloseItem::Name(PostalInfoType::Int)] });
    let ImportItem::Contact(mut contact) = imported_contact("sh8013") else { unreachable!() };
    contact.data = prepared("sh8013", &ContactData { disclose, ..contact_data() });
    contact.provenance = provenance("SH8013_x-OLD");
    let domain = domain_of(ImportedDomain { registrant: Some("sh8013".into()), ..imported_domain("a.test") });
    assert_eq!(import_batch(&fixture, 0, vec![ImportItem::Contact(contact), domain]), []);
    let find = |roid| view::entity(&fixture.view(), &view::ViewCache::default(), roid).unwrap();
    assert!(find("sh8013_X-old").is_some_and(|found| found.is_registrant && found.contact.is_queryable));
    assert_eq!(find("SH8014_x-OLD"), None);

    let edge = registry::public::copy_of(&fixture.view()).unwrap();
    assert_eq!(
        view::entity(&edge.view(), &view::ViewCache::default(), "sh8013_X-old").unwrap(),
        find("sh8013_X-old")
    );
}

#[test]
fn creates_are_refused_during_an_import() {
    let fixture = open(&["example"]);
    let moving = Refusal::ImportInProgress { name: "late.example".into() };
    assert_eq!(fixture.refused(&ALPHA, create(domain("late.example"))), moving);
    assert_eq!(das(&fixture.view(), "late.example").unwrap(), DasStatus::Reserved);
    assert_eq!(import_batch(&fixture, 0, vec![domain_of(imported_domain("late.example"))]), []);
    assert_eq!(das(&fixture.view(), "late.example").unwrap(), DasStatus::Registered);
    fixture.operate(end(1));
    fixture.done(&ALPHA, create(domain("new.example")));
    assert_eq!(fixture.refused(&BETA, create(domain("late.example"))).reason(), "exists");
}

#[test]
fn new_objects_never_reuse_an_imported_roid() {
    let fixture = open(&["example"]);
    assert_eq!(import_batch(&fixture, 0, vec![domain_of(imported_domain("old.example"))]), []);
    fixture.operate(end(1));
    fixture.done(&ALPHA, create(domain("new.example")));
    assert!(fixture.stored_domain("new.example").id > DomainId(900));
}

#[test]
fn batches_are_applied_once_and_in_order() {
    let fixture = open(&["example"]);
    let first = || vec![domain_of(imported_domain("a.example"))];
    assert_eq!(import_batch(&fixture, 0, first()), []);
    let before = fixture.view().header().digest;
    let again = fixture.operate(batch(0, first()));
    assert_eq!(again, Reply::ImportBatch { refused: Vec::new(), next: 1 });
    assert_eq!(import::by_number(&fixture.view(), 1).unwrap().counts.domains, 1);
    assert_ne!(before, 0);
    assert_eq!(fixture.refused(&operator(), batch(2, first())).reason(), "import_state");
}

#[test]
fn refused_items_are_listed_and_the_rest_is_imported() {
    let fixture = open(&["example"]);
    let items = vec![
        domain_of(imported_domain("a.example")),
        domain_of(ImportedDomain { registrant: Some("sh8013".into()), ..imported_domain("b.example") }),
        domain_of(imported_domain("c.test")),
        domain_of(ImportedDomain {
            name_servers: name_servers(&["ns1.nowhere.invalid"]),
            ..imported_domain("d.example")
        }),
        domain_of(ImportedDomain { provenance: provenance("none"), ..imported_domain("e.example") }),
        imported_host("ns1.f.example", &["192.0.2.1"]),
        domain_of(imported_domain("g.example")),
    ];
    let refused = import_batch(&fixture, 0, items);
    let reasons: Vec<_> = refused.iter().map(|(n, reason)| (*n, reason.reason())).collect();
    let expected = [
        (1, "registrant_forbidden"),
        (2, "import_state"),
        (3, "not_found"),
        (4, "import_invalid"),
        (5, "superordinate_missing"),
    ];
    assert_eq!(reasons, expected);
    assert!(fixture.stored_domain("g.example").contacts.is_empty());
    assert_consistent(&fixture.view());
}

#[test]
fn lifecycle_continues_after_import() {
    let fixture = Fixture::new();
    let hold = Policy {
        at_expiry: tld::AtExpiry::Hold,
        expired_hold_days: 30,
        auto_renew_grace_days: 0,
        ..Policy::default()
    };
    fixture.operate(set_policy(&fixture, "example", hold));
    fixture.operate(begin(&["example"]));
    let until = Some(START.plus_ms(2 * DAY));
    let expired = START.plus_ms(-10 * DAY);
    let pending = ImportedTransfer {
        status: TransferStatus::Pending,
        gaining: "beta".into(),
        requested: START.plus_ms(-DAY),
        acting: "alpha".into(),
        action: START.plus_ms(DAY),
        expiry: None,
    };
    let items = vec![
        domain_of(ImportedDomain {
            rgp: vec![ImportedRgpStatus::Redemption { until }],
            ..imported_domain("r.example")
        }),
        domain_of(ImportedDomain { expiry: expired, ..imported_domain("x.example") }),
        domain_of(ImportedDomain {
            provenance: Provenance { transfer: Some(pending), ..provenance("D1-OLD") },
            ..imported_domain("t.example")
        }),
        domain_of(ImportedDomain {
            provenance: Provenance { created: Some(START.plus_ms(-DAY)), ..provenance("D2-OLD") },
            expiry: START.plus_ms(-DAY).plus_years(2),
            rgp: vec![ImportedRgpStatus::Grace {
                service: BillableService::Create,
                until: None,
                years: None,
            }],
            ..imported_domain("n.example")
        }),
    ];
    assert_eq!(import_batch(&fixture, 0, items), []);
    assert_eq!(
        fixture.stored_domain("x.example").stage,
        DomainStage::OnHold { until: START.plus_ms(30 * DAY) }
    );
    let grace = fixture.stored_domain("n.example").graces.remove(0);
    assert_eq!((grace.years, grace.until), (2, START.plus_ms(4 * DAY)));
    fixture.operate(end(1));

    fixture.done(&ALPHA, life_delete("n.example"));
    let gone = DomainName::parse("n.example").unwrap();
    assert_eq!(domain::by_name(&fixture.view(), &gone).unwrap(), None, "its add grace period was open");
    let approve = DomainTransfer {
        name: "t.example".into(),
        op: TransferOp::Approve,
        period: None,
        proof: AuthProof::Missing,
    };
    fixture.done(&ALPHA, Command::DomainTransfer(approve));
    assert_eq!(fixture.stored_domain("t.example").sponsor, RegistrarId(4));
    fixture.advance(3 * DAY);
    fixture.tick(100);
    assert!(matches!(fixture.stored_domain("r.example").stage, DomainStage::PendingDelete { .. }));
    assert_consistent(&fixture.view());
}

#[test]
fn imported_domain_needs_a_renewable_class() {
    let fixture = open(&["example"]);
    fixture.operate(sell(&fixture, PRICES));
    // gold has no price in this currency
    let currency = Money::parse("1.00 USD").unwrap().currency;
    fixture.operate(set_account("beta", currency, Some(0)));
    let premium = |name: &str, class: &str| {
        let name = name.into();
        let class = Some(class.into());
        ImportItem::Label(Box::new(ImportedLabel {
            name,
            kind: None,
            since: None,
            note: String::new(),
            class,
        }))
    };
    let bought = |name: &str, class: Option<&str>, sponsor: &str| {
        let past = Provenance { sponsor: sponsor.into(), ..provenance("D1-OLD") };
        domain_of(ImportedDomain { class: class.map(Into::into), provenance: past, ..imported_domain(name) })
    };
    let items = vec![
        premium("a.example", "gold"),
        premium("b.example", "gold"),
        premium("c.example", "silver"),
        bought("a.example", Some("silver"), "alpha"),
        bought("a.example", None, "beta"),
        bought("a.example", None, "alpha"),
        bought("b.example", Some("standard"), "beta"),
    ];
    let refused: Vec<_> =
        import_batch(&fixture, 0, items).iter().map(|(n, reason)| (*n, reason.reason())).collect();
    assert_eq!(refused, [2, 3, 4].map(|n| (n, "import_invalid")));
    assert_eq!(fixture.stored_domain("a.example").class.as_deref(), Some("gold"));
    assert_eq!(fixture.stored_domain("b.example").class, None);
}

fn life_delete(name: &str) -> Command {
    Command::DomainDelete(domain::DomainDelete { name: name.into(), cltrid: None })
}

#[test]
fn zone_is_not_published_during_an_import() {
    let (fixture, _) = crate::zone::publication::start(1);
    fixture.operate(begin(&["example"]));
    fixture.operate(batch(0, vec![domain_of(imported_domain("a.example"))]));
    let mut zone_follower = ZoneFollower::default();
    assert!(zone_follower.step(&fixture.view()).unwrap().publish.is_empty());
    fixture.operate(end(1));
    let _ = zone_follower.step(&fixture.view()).unwrap();
}

#[test]
fn a_deleted_name_without_a_stage_or_an_end_gets_a_whole_redemption_period_after_the_upgrade() {
    let stages = |fixture: Fixture| {
        fixture.operate(begin(&["example"]));
        let unknown = ImportedDomain { is_deleted: true, ..imported_domain("a.example") };
        let endless = ImportedDomain {
            rgp: vec![ImportedRgpStatus::Redemption { until: None }],
            ..imported_domain("b.example")
        };
        assert_eq!(import_batch(&fixture, 0, vec![domain_of(unknown), domain_of(endless)]), []);
        ["a.example", "b.example"].map(|name| fixture.stored_domain(name).stage)
    };
    let begun = || domain::DeletedBy::Scheduler;
    let whole = DomainStage::Redemption { until: START.plus_ms(30 * DAY), deleted_by: begun() };
    assert_eq!(stages(Fixture::at_level(5)), [whole.clone(), whole]);
    let whole =
        DomainStage::Redemption { until: START.plus_ms(30 * DAY), deleted_by: domain::DeletedBy::Unknown };
    assert_eq!(stages(Fixture::new()), [whole.clone(), whole]);
    let updated = START.minus_years(1);
    let before = [
        DomainStage::PendingDelete { until: updated.plus_ms(5 * DAY), deleted_by: begun() },
        DomainStage::Redemption { until: updated.plus_ms(30 * DAY), deleted_by: begun() },
    ];
    assert_eq!(stages(Fixture::at_level(2)), before);
}

#[test]
fn only_a_name_server_in_its_own_domain_needs_glue_after_the_upgrade() {
    let refused = |fixture: &Fixture| {
        fixture.operate(begin(&["example"]));
        let host = "ns.a.example";
        let items = vec![
            domain_of(imported_domain("a.example")),
            imported_host(host, &[]),
            ImportItem::NameServers {
                domain: "a.example".into(),
                origin: origin("D900-OLD"),
                hosts: vec![host.into()],
            },
            domain_of(ImportedDomain {
                provenance: provenance("D901-OLD"),
                name_servers: name_servers(&[host]),
                ..imported_domain("b.example")
            }),
        ];
        import_batch(fixture, 0, items)
    };
    let missing = || Refusal::GlueMissing { about: CommandField::NameServer, host: "ns.a.example".into() };
    assert_eq!(refused(&Fixture::at_level(9)), [(2, missing()), (3, missing())]);
    let fixture = Fixture::new();
    assert_eq!(refused(&fixture), [(2, missing())]);

    end_all(&fixture);
    let mut lock = host::HostUpdate { name: "ns.a.example".into(), ..host::HostUpdate::default() };
    lock.add.statuses.push("serverUpdateProhibited".into());
    fixture.done(&operator().with_reason("a lock"), Command::HostUpdate(Box::new(lock)));
}

#[test]
fn new_tld_adopts_its_subordinate_hosts() {
    let fixture = Fixture::new();
    let names = ["ns1.a.shop", "ns2.a.shop", "ns1.nobody.shop"];
    for name in names {
        fixture.done(&ALPHA, create_host(name, &[]));
    }
    fixture.done(&BETA, create_delegated("user.example", &names));
    let links = fixture.stored_domain("user.example").hosts;
    let new_tld = Some(Box::new(new_tld("shop", tld::DataModel::Minimum, &[], "SHOP")));
    fixture.operate(Command::ImportBegin(ImportBegin {
        tlds: vec!["shop".into()],
        source: [0; 32],
        new_tld,
        progress: None,
    }));
    assert_eq!(fixture.refused(&ALPHA, create(domain("a.shop"))).reason(), "moving_in");

    fixture.operate(begin(&["shop"]));
    let items = vec![domain_of(imported_domain("a.shop")), imported_host("ns1.a.shop", &["208.77.190.196"])];
    let part = Command::ImportBatch(Box::new(ImportBatch { import: 2, batch: 0, items, epoch: None }));
    assert_eq!(fixture.operate(part), Reply::ImportBatch { refused: Vec::new(), next: 1 });
    fixture.operate(end(2));

    let found = names.map(|name| {
        let (_, host) = host::by_name(&fixture.view(), &DomainName::parse(name).unwrap()).unwrap().unwrap();
        (host.superordinate.map(|domain| domain.to_string()), host.addresses.len())
    });
    assert_eq!(found, [(Some("a.shop".into()), 1), (Some("a.shop".into()), 0), (None, 0)]);
    assert_eq!(fixture.stored_domain("user.example").hosts, links);
    assert_eq!(das(&fixture.view(), "nobody.shop").unwrap(), DasStatus::Reserved);
    assert_eq!(das(&fixture.view(), "free.shop").unwrap(), DasStatus::Free);
}

#[test]
fn a_premium_name_that_the_files_reserve_is_reserved() {
    let fixture = open(&["example"]);
    fixture.operate(sell(&fixture, PRICES));
    let name = "a.example".into();
    let class = Some("gold".into());
    let premium = ImportItem::Label(Box::new(ImportedLabel {
        name,
        kind: None,
        since: None,
        note: String::new(),
        class,
    }));
    assert_eq!(
        import_batch(
            &fixture,
            0,
            vec![premium, imported_label("a.example", Some(ReservationType::Reserved))]
        ),
        []
    );
    assert_eq!(das(&fixture.view(), "a.example").unwrap(), DasStatus::Reserved);
}

pub fn refusals() -> Vec<Case> {
    let fixture = open(&["example"]);
    let state = |reason: &str| Refusal::ImportState { reason: reason.into() };
    let invalid =
        |field: &str, reason: &str| Refusal::ImportInvalid { field: field.into(), reason: reason.into() };
    let bad = |past: Provenance| {
        vec![domain_of(ImportedDomain { provenance: past, ..imported_domain("a.example") })]
    };
    let future = Some(Timestamp(START.0 + DAY));
    let mut cases = vec![
        (fixture.refused(&operator(), begin(&[])), state("fills 1 to 1000 zones")),
        (
            fixture.refused(&operator(), batch(1, Vec::new())),
            state("expects part 0, with at most 1000 objects"),
        ),
        (
            fixture.refused(&operator(), end(2)),
            Refusal::NotFound { about: CommandField::Object, object: "import 2".into() },
        ),
        (fixture.refused(&ALPHA, begin(&["test"])), Refusal::NotOperator),
        (
            fixture.refused(&ALPHA, create(domain("a.example"))),
            Refusal::ImportInProgress { name: "a.example".into() },
        ),
    ];
    let mut listed = |number, items, expected| {
        let refused = import_batch(&fixture, number, items).remove(0).1;
        cases.push((refused, expected));
    };
    listed(
        0,
        bad(Provenance { updated: future, ..provenance("D1-OLD") }),
        invalid("updated", "2026-01-02T00:00:00.000Z is in the future"),
    );
    listed(
        1,
        bad(provenance("D1")),
        invalid("roid", "\"D1\" is not of the form NAME-SUFFIX, with a suffix of 1 to 8 characters"),
    );
    fixture.operate(end(1));
    cases.push((
        fixture.refused(&operator(), batch(2, Vec::new())),
        state("1 ended on 2026-01-01T00:00:00.000Z: begin a new one"),
    ));
    let _: &Actor = &ALPHA;
    cases
}
