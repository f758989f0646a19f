//! A broken link harms only its own object, and no rule leaves one behind.

use crate::{
    billing::{
        charges::open,
        month_end_invoices::{buy, euro, month, on_credit},
        scenarios::seller,
    },
    fixture::*,
    import::objects::{batch, domain_of, end, imported_domain, imported_host},
    refusals::domain_lifecycle::renew,
    zone::publication::{dns, publish, published},
};
use registry::{
    Actor, Command, ObjectKind, Outcome, RegistrarId, Reply,
    billing::{
        AccountOwner, ExchangeRates, LedgerAccount, MissingInvoiceData, blocked_invoices, prepare_month_end,
    },
    domain::{DomainDecide, info},
    engine::{
        apply::early_refusal,
        conditional::Revision,
        defect,
        event::EventKey,
        feature_level::NEWEST,
        scheduler::TICK_MAX,
        tables::{ACCOUNT, DOMAIN_HOST, POLL, REGISTRAR},
    },
    host,
    import::{ImportBegin, ImportedDomain},
    poll::{message::PollMessage, queue},
    tld::Policy,
    view::{self, DomainFilter, ViewCache},
    zone::ZoneFollower,
};
use storage::{Read, Tx, verify_digest};

const HOST_BELOW: &str = "ns1.hoster.example";
const EXTERNAL: &str = "ns.x.invalid";

/// Changes rows as no rule would.
pub fn tamper(fixture: &Fixture, change: impl FnOnce(&mut Tx)) {
    let mut tx = fixture.backend.store().begin();
    change(&mut tx);
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
}

fn reported(fixture: &Fixture) -> Vec<(&'static str, String)> {
    defect::recent(&fixture.view()).into_iter().map(|found| (found.action, found.object)).collect()
}

/// Imports `shop.example` with a name server below the pending create `hoster.example`. `other.example` is unrelated.
/// Returns the words of the import's refusals.
fn import_below_pending_create(fixture: &Fixture) -> Vec<&'static str> {
    fixture.done(&ALPHA, create_host(EXTERNAL, &[]));
    fixture.done(&ALPHA, create_delegated("other.example", &[EXTERNAL]));
    let policy = Policy { pending_create_days: 5, dns: dns("example"), ..Policy::default() };
    fixture.operate(set_policy(fixture, "example", policy));
    fixture.done(&ALPHA, create(domain("hoster.example")));

    let begin = ImportBegin { tlds: vec!["example".into()], source: [7; 32], new_tld: None, progress: None };
    fixture.operate(Command::ImportBegin(begin));
    let shop = ImportedDomain {
        name_servers: name_servers(&[HOST_BELOW, EXTERNAL]),
        ..imported_domain("shop.example")
    };
    let items = vec![imported_host(HOST_BELOW, &["208.77.190.196"]), domain_of(shop)];
    let Reply::ImportBatch { refused, .. } = fixture.operate(batch(0, items)) else { panic!("no batch") };
    fixture.operate(end(1));
    refused.iter().map(|(_, refusal)| refusal.reason()).collect()
}

fn reject_hoster(fixture: &Fixture) {
    let reject = DomainDecide { name: "hoster.example".into(), approve: false, id: None };
    fixture.done(&operator().with_reason("test"), Command::DomainDecide(reject));
}

/// `shop.example` names a host that does not exist, as feature level 4 leaves it.
fn with_broken_link() -> Fixture {
    let fixture = Fixture::at_level(4);
    assert!(import_below_pending_create(&fixture).is_empty());
    reject_hoster(&fixture);
    fixture
}

/// An import of level 4 has put a host below a pending create, and the level was raised since.
fn upgraded_with_host_below_pending_create() -> Fixture {
    let fixture = Fixture::at_level(4);
    assert!(import_below_pending_create(&fixture).is_empty());
    fixture.operate(raise_level(NEWEST));
    fixture
}

#[test]
fn a_broken_link_fails_only_the_commands_and_tasks_of_its_domain() {
    let fixture = with_broken_link();
    let before = fixture.stored_domain("shop.example");
    let renewal = renew("shop.example", &before.expiry.date(), 1);
    let early = early_refusal(&fixture.view(), &ALPHA, &renewal, fixture.now());
    assert!(early.is_err_and(|error| error.is_defect()), "it would stop the nodes of earlier releases");
    assert_eq!(fixture.run(&ALPHA, renewal), Outcome::Internal);
    assert_eq!(reported(&fixture), [("domain_renew", "shop.example".to_owned())]);

    // These pending creates end at the instant of the retry. The search for postponed tasks skips them, and not more.
    fixture.set(START.plus_years(1).plus_ms(-3 * DAY));
    for n in 0..40 {
        fixture.done(&ALPHA, create(domain(&format!("waiting-{n}.example"))));
    }

    fixture.set(START.plus_years(1).plus_ms(DAY));
    assert!(!fixture.tick(TICK_MAX).1);
    assert_eq!(fixture.stored_domain("other.example").expiry, START.plus_years(2));
    assert_eq!(fixture.stored_domain("shop.example"), before);
    verify_digest(&fixture.view()).unwrap();

    // A node that has just started knows the postponed task too.
    let postponed = [(defect::TASK, "shop.example".to_owned())];
    assert_eq!(reported(&fixture), postponed);
    defect::resolve_all(&fixture.view());
    defect::recall(&fixture.view()).unwrap();
    assert_eq!(reported(&fixture), postponed);
}

#[test]
fn the_zone_and_queries_show_a_domain_without_its_missing_name_server() {
    let fixture = with_broken_link();
    publish(&fixture, &mut ZoneFollower::default());
    let view = fixture.view();
    let zone = published(&view, &name("example"));
    assert_eq!(zone[&name("shop.example")].ns, [name(EXTERNAL)]);
    assert_eq!(zone[&name("other.example")].ns, [name(EXTERNAL)]);

    let cache = ViewCache::default();
    let public = view::domain(&view, &cache, &name("shop.example")).unwrap().unwrap();
    assert_eq!(
        Vec::from_iter(public.name_servers.into_iter().map(|server| server.name.clone())),
        [name(EXTERNAL)]
    );
    let (shop, found, visibility) = info::find(&view, &ALPHA, "shop.example").unwrap();
    let shown = info::info(&view, &cache, shop, found, visibility, info::HostsFilter::All).unwrap();
    assert_eq!(shown.hosts, [name(EXTERNAL)]);

    // The API's entity tag covers the name servers.
    fixture.operate(raise_level(NEWEST));
    let row = fixture.stored_domain("shop.example").row;
    let revision = Revision::new(&fixture.view(), ObjectKind::Domain, "shop.example", row).unwrap();
    assert!(revision.related.is_some());

    let shop = || "shop.example".to_owned();
    assert_eq!(reported(&fixture), [(defect::READ, shop()), ("zone_publish", shop())]);
}

#[test]
fn lists_go_on_past_a_missing_registrar_and_a_lost_message() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&BETA, create(domain("b.example")));
    tamper(&fixture, |tx| {
        let alpha = tx.get(&REGISTRAR, &RegistrarId(3)).unwrap().unwrap();
        tx.remove(&REGISTRAR, &RegistrarId(3), &alpha).unwrap();
        queue::enqueue(tx, RegistrarId(4), &EventKey { row: (0, 9), n: 0 }).unwrap();
    });

    let view = fixture.view();
    let page = view::domains(&view, &ViewCache::default(), &DomainFilter::default(), None, 10).unwrap();
    assert_eq!(Vec::from_iter(page.domains.into_iter().map(|item| item.registrar)), ["unknown-3", "beta"]);

    let (id, message, _) = queue::first(&view, RegistrarId(4)).unwrap().unwrap();
    assert!(message.to_string().contains("lost"), "{message}");
    fixture.done(&BETA, ack(id));
    assert_eq!(fixture.view().row_keys(&POLL, ..).count(), 0);
    assert_eq!(reported(&fixture).len(), 2);
}

#[test]
fn a_broken_account_blocks_only_its_own_invoice() {
    let faults: [fn(&mut LedgerAccount); 2] =
        [|account| account.open[0].1 -= 1, |account| account.last = Some(EventKey { row: (0, 9), n: 0 })];
    for fault in faults {
        let fixture = on_credit(Fixture::new(), seller());
        open(&fixture, "beta", "EUR");
        buy(&fixture, "a.example");
        fixture.done(&BETA, create(domain("b.example")));
        tamper(&fixture, |tx| {
            let key = AccountOwner::Registrar(RegistrarId(3)).key(euro("1.00").currency);
            let old = tx.get(&ACCOUNT, &key).unwrap().unwrap();
            let mut new = old.clone();
            fault(&mut new);
            tx.replace(&ACCOUNT, &key, &old, &new).unwrap();
        });
        fixture.advance(32 * DAY);
        fixture.heartbeat();

        let view = fixture.view();
        let blocked = blocked_invoices(&view, month("2026-01"), &ExchangeRates::new()).unwrap();
        let blocked = Vec::from_iter(blocked.into_iter().map(|it| (it.registrar, it.missing)));
        assert_eq!(blocked, [(RegistrarId(3), MissingInvoiceData::Defect)]);
        let mut closings = prepare_month_end(&view, month("2026-01"), &ExchangeRates::new()).unwrap();
        assert_eq!(Vec::from_iter(closings.iter().map(|it| it.registrar)), [RegistrarId(4)]);
        fixture.done(&Actor::System, Command::MonthClose(Box::new(closings.remove(0))));
    }
}

#[test]
fn an_import_refuses_a_host_below_a_pending_create() {
    assert_eq!(import_below_pending_create(&Fixture::new()), ["status_prohibits", "not_found"]);
}

#[test]
fn each_end_of_a_pending_create_unlinks_its_hosts() {
    let by_deadline = |fixture: &Fixture| {
        fixture.advance(6 * DAY);
        fixture.tick(TICK_MAX);
    };
    let by_bulk_transfer = |fixture: &Fixture| {
        let by = operator().with_reason("sold");
        while !matches!(
            fixture.done(&by, move_all("alpha", "beta")),
            Reply::RegistrarMoved { more: false, .. }
        ) {}
    };

    let ends: [&dyn Fn(&Fixture); 3] = [&reject_hoster, &by_deadline, &by_bulk_transfer];
    for end in ends {
        let fixture = upgraded_with_host_below_pending_create();
        end(&fixture);

        let view = fixture.view();
        assert_eq!(host::by_name(&view, &name(HOST_BELOW)).unwrap(), None);
        let (external, _) = host::by_name(&view, &name(EXTERNAL)).unwrap().unwrap();
        assert_eq!(fixture.stored_domain("shop.example").hosts, [external]);
        let messages = queue::oldest(&view, RegistrarId(3), 10).unwrap();
        assert!(messages.iter().any(|(_, it)| matches!(it.content, PollMessage::NameServerLost { .. })));
    }
}

#[test]
fn a_task_without_progress_holds_up_neither_later_tasks_nor_the_users_of_its_hosts() {
    let fixture = upgraded_with_host_below_pending_create();
    // More links than one step removes, and none of them can be removed.
    let (id, _) = host::by_name(&fixture.view(), &name(HOST_BELOW)).unwrap().unwrap();
    tamper(&fixture, |tx| {
        (0..101).for_each(|n| tx.add(&DOMAIN_HOST, &(id, name(&format!("gone{n}.example")))).unwrap());
    });

    fixture.advance(6 * DAY);
    assert!(!fixture.tick(TICK_MAX).1);
    assert_eq!(reported(&fixture), [(defect::TASK, "hoster.example".to_owned())]);
    fixture.done(&ALPHA, renew("shop.example", &fixture.stored_domain("shop.example").expiry.date(), 1));
}
