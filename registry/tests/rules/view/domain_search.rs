//! Tests lists of domains: every filter, alone and combined. The pages together must equal one long list.

use crate::{fixture::*, refusals::domain_lifecycle};
use registry::{
    Refusal, RegistrarId,
    domain::{DomainCreate, TransferOp},
    engine::refusal::CommandField,
    types::authinfo::AuthProof,
    view,
    view::{DomainFilter, DomainPage, ViewCache},
};

/// Two registrars with domains in two TLDs. One domain is deleted.
fn populated() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&BETA, create_host("ns1.farm.invalid", &[]));
    let hosts = || name_servers(&["ns1.farm.invalid"]);
    for name in ["bank.test", "shop.test"] {
        fixture.done(&ALPHA, create(DomainCreate { name_servers: hosts(), ..thick(name) }));
    }
    fixture.done(&ALPHA, create(DomainCreate { period: years(3), ..domain("bank.example") }));
    fixture.done(&BETA, create(domain("my-bank.example")));
    fixture.done(&BETA, create(DomainCreate { name_servers: hosts(), ..domain("old.example") }));
    fixture.advance(10 * DAY);
    fixture.done(&BETA, domain_lifecycle::delete("old.example"));
    fixture
}

fn page(fixture: &Fixture, filter: &DomainFilter, from: Option<&str>, max: usize) -> DomainPage {
    let db = fixture.view();
    let cache = ViewCache::default();
    let found = view::domains(&db, &cache, filter, from, max).unwrap();
    if from.is_none() {
        let names = view::MatchingNames::find(&db, &cache, filter, 1000).unwrap();
        let first = names.first_page(&db, &cache, max).unwrap();
        assert_eq!(first.domains, found.domains, "{filter:?}");

        // The cursors may differ by names that don't match.
        let rest = |next: Option<&str>| {
            next.map_or_else(Vec::new, |from| page(fixture, filter, Some(from), max).domains)
        };
        assert_eq!(rest(first.next.as_deref()), rest(found.next.as_deref()), "{filter:?}");
    }
    found
}

fn names(fixture: &Fixture, filter: &DomainFilter) -> Vec<String> {
    let page = page(fixture, filter, None, 100);
    assert_eq!(page.next, None);
    let (count, next) = view::count_domains(&fixture.view(), &ViewCache::default(), filter, None).unwrap();
    assert_eq!((count, next), (page.domains.len() as u64, None), "{filter:?}");
    page.domains.iter().map(|domain| domain.name.to_string()).collect()
}

#[test]
fn filters_match_alone_and_combined() {
    let fixture = populated();
    let all = DomainFilter::default;
    let text = |text: &str| Some(text.to_owned());
    let in_two_years = Some(START.plus_years(2));
    let every = ["bank.example", "bank.test", "my-bank.example", "old.example", "shop.test"];
    for (filter, expected) in [
        (all(), &every[..]),
        (DomainFilter { name: text("BANK"), ..all() }, &["bank.example", "bank.test", "my-bank.example"]),
        (DomainFilter { name: text("bank*"), ..all() }, &["bank.example", "bank.test"]),
        (DomainFilter { name: text("*bank.*"), tld: text("test"), ..all() }, &["bank.test"]),
        (DomainFilter { tld: text("example"), ..all() }, &["bank.example", "my-bank.example", "old.example"]),
        (DomainFilter { registrar: text("BETA"), ..all() }, &["my-bank.example", "old.example"]),
        (DomainFilter { status: text("ok"), ..all() }, &["bank.test", "shop.test"]),
        (DomainFilter { status: text("redemptionPeriod"), ..all() }, &["old.example"]),
        (DomainFilter { expires_from: in_two_years, ..all() }, &["bank.example"]),
        (
            DomainFilter { expires_before: in_two_years, registrar: text("alpha"), ..all() },
            &["bank.test", "shop.test"],
        ),
        (
            DomainFilter { name_server: text("ns1.farm.invalid"), ..all() },
            &["bank.test", "old.example", "shop.test"],
        ),
        (DomainFilter { contact: text("ADM-1"), ..all() }, &["bank.test", "shop.test"]),
        (DomainFilter { contact: text("adm-1"), registrar: text("beta"), ..all() }, &[]),
        (DomainFilter { contact: text("adm-1"), name: text("s*"), ..all() }, &["shop.test"]),
    ] {
        assert_eq!(names(&fixture, &filter), expected, "{filter:?}");
    }
    let old = page(&fixture, &DomainFilter { name: text("old*"), ..all() }, None, 1).domains.remove(0);
    assert_eq!((&*old.registrar, old.statuses), ("beta", vec!["pendingDelete", "redemptionPeriod"]));
}

#[test]
fn pages_add_up_to_the_whole_list() {
    let fixture = populated();
    let filter = DomainFilter { registrar: Some("alpha".into()), ..DomainFilter::default() };
    for filter in [DomainFilter::default(), filter] {
        let whole = page(&fixture, &filter, None, 100).domains;
        for size in 1..4 {
            let mut all = Vec::new();
            let mut from = None;
            loop {
                let page = page(&fixture, &filter, from.as_deref(), size);
                assert!(page.domains.len() <= size);
                all.extend(page.domains);
                from = page.next;
                if from.is_none() {
                    break;
                }
            }
            assert_eq!(all, whole, "{size}");
        }
    }
}

#[test]
fn scan_is_bounded_and_returns_a_cursor() {
    let fixture = Fixture::new();
    let names = 10_000;
    for n in 0..names {
        fixture.done(&ALPHA, create(domain(&format!("n{n:05}.example"))));
    }
    let all = DomainFilter::default();
    // searching only names is cheap; reading a domain for its status costs ten times as much
    assert_eq!(
        view::count_domains(&fixture.view(), &ViewCache::default(), &all, None).unwrap(),
        (names, None)
    );
    let rare = DomainFilter { status: Some("ok".into()), ..all };
    let first = page(&fixture, &rare, None, 10);
    assert_eq!((first.domains.len(), first.next.as_deref()), (0, Some("n09091.example")));
    assert_eq!(page(&fixture, &rare, first.next.as_deref(), 10).next, None);
}

#[test]
fn what_is_purged_by_now_is_in_no_list() {
    let fixture = populated();
    fixture.advance(40 * DAY);
    fixture.heartbeat();
    let filter = DomainFilter { registrar: Some("beta".into()), ..DomainFilter::default() };
    assert_eq!(names(&fixture, &filter), ["my-bank.example"]);
}

#[test]
fn filter_with_unknown_object_is_refused() {
    let fixture = populated();
    let of = |filter: DomainFilter| {
        refusal_of(view::domains(&fixture.view(), &ViewCache::default(), &filter, None, 10))
    };
    let all = DomainFilter::default;
    let text = |text: &str| Some(text.to_owned());
    let missing = |about, object: &str| Refusal::NotFound { about, object: object.into() };
    assert_eq!(of(DomainFilter { tld: text("nowhere"), ..all() }), missing(CommandField::Object, "nowhere"));
    assert_eq!(
        of(DomainFilter { registrar: text("nobody"), ..all() }),
        missing(CommandField::Object, "nobody")
    );
    assert_eq!(of(DomainFilter { status: text("okay"), ..all() }), missing(CommandField::Status, "okay"));
    assert_eq!(
        of(DomainFilter { contact: text("none-1"), ..all() }),
        missing(CommandField::Contact, "none-1")
    );
    let host = DomainFilter { name_server: text("ns9.farm.invalid"), ..all() };
    assert_eq!(of(host), missing(CommandField::NameServer, "ns9.farm.invalid"));
}

#[test]
fn host_attributes_are_found() {
    let fixture = Fixture::other_data_models();
    let servers = host_attribute("ns1.own.shop", &["208.77.190.196"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers: servers, ..domain("own.shop") }));
    fixture.done(&ALPHA, create(domain("other.shop")));
    let filter = DomainFilter { name_server: Some("NS1.own.shop".into()), ..DomainFilter::default() };
    assert_eq!(names(&fixture, &filter), ["own.shop"]);
    let none = DomainFilter { name_server: Some("ns2.own.shop".into()), ..DomainFilter::default() };
    assert!(names(&fixture, &none).is_empty());
}

#[test]
fn a_pending_transfer_is_listed_although_its_name_expires_first() {
    let fixture = Fixture::new();
    let policy = registry::tld::Policy { authinfo_days: 0, ..Default::default() };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    fixture.advance(363 * DAY);
    let readers = [None, ALPHA.registrar(), BETA.registrar(), Some(RegistrarId(99))];
    let listed = || readers.map(|reader| view::paged_lists::transfers(&fixture.view(), reader).count());
    fixture.done(&BETA, request_transfer("a.example"));
    assert_eq!(listed(), [1, 1, 1, 0]);
    fixture
        .done(&ALPHA, domain_lifecycle::transfer("a.example", TransferOp::Approve, AuthProof::Missing, None));
    assert_eq!(listed(), [0; 4]);
}

#[test]
fn the_order_by_expiry_has_each_active_domain_once_even_during_a_transfer() {
    let fixture = populated();
    let policy = registry::tld::Policy { authinfo_days: 0, ..Default::default() };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    fixture.advance(100 * DAY);
    let proof = domain_lifecycle::valid_proof();
    fixture.done(&BETA, domain_lifecycle::transfer("a.example", TransferOp::Request, proof, None));
    fixture.done(&BETA, domain_lifecycle::delete("my-bank.example"));

    for size in 1..6 {
        let mut all = Vec::new();
        let mut from: Option<String> = None;
        loop {
            let filter = DomainFilter::default();
            let page = view::domains_by_expiry(
                &fixture.view(),
                &ViewCache::default(),
                &filter,
                from.as_deref(),
                size,
            )
            .unwrap();
            all.extend(page.domains.iter().map(|domain| domain.name.to_string()));
            from = page.next;
            if from.is_none() {
                break;
            }
        }
        assert_eq!(all, ["bank.test", "shop.test", "a.example", "bank.example"], "{size}");
    }
}
