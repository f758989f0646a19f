//! Tests lists of domains: every filter, alone and combined. The pages together must equal one long list.

use crate::{kit::*, refusals::life};
use registry::{
    Refusal,
    authinfo::AuthProof,
    domain::{DomainCreate, TransferOp},
    refusal::About,
    view::{self, DomainFilter, DomainPage, Kept},
};

/// Two registrars with names in two zones. One name is deleted.
fn furnished() -> Kit {
    let kit = Kit::new().with_contacts();
    kit.done(&BETA, create_host("ns1.farm.invalid", &[]));
    let hosts = || name_servers(&["ns1.farm.invalid"]);
    for name in ["bank.test", "shop.test"] {
        kit.done(&ALPHA, create(DomainCreate { name_servers: hosts(), ..thick(name) }));
    }
    kit.done(&ALPHA, create(DomainCreate { period: years(3), ..domain("bank.example") }));
    kit.done(&BETA, create(domain("my-bank.example")));
    kit.done(&BETA, create(DomainCreate { name_servers: hosts(), ..domain("old.example") }));
    kit.pass(10 * DAY);
    kit.done(&BETA, life::delete("old.example"));
    kit
}

fn page(kit: &Kit, filter: &DomainFilter, from: Option<&str>, most: usize) -> DomainPage {
    view::domains(&kit.view(), &Kept::default(), filter, from, most).unwrap()
}

fn names(kit: &Kit, filter: &DomainFilter) -> Vec<String> {
    let page = page(kit, filter, None, 100);
    assert_eq!(page.next, None);
    let (count, next) = view::count_domains(&kit.view(), &Kept::default(), filter, None).unwrap();
    assert_eq!((count, next), (page.domains.len() as u64, None), "{filter:?}");
    page.domains.iter().map(|domain| domain.name.to_string()).collect()
}

#[test]
fn each_filter_lets_its_domains_through_and_all_of_them_together_fewer() {
    let kit = furnished();
    let all = DomainFilter::default;
    let text = |text: &str| Some(text.to_owned());
    let in_two_years = Some(START.plus_years(2));
    let every = ["bank.example", "bank.test", "my-bank.example", "old.example", "shop.test"];
    for (filter, expected) in [
        (all(), &every[..]),
        (DomainFilter { name: text("BANK"), ..all() }, &["bank.example", "bank.test", "my-bank.example"]),
        (DomainFilter { name: text("bank*"), ..all() }, &["bank.example", "bank.test"]),
        (DomainFilter { name: text("*bank.*"), zone: text("test"), ..all() }, &["bank.test"]),
        (
            DomainFilter { zone: text("example"), ..all() },
            &["bank.example", "my-bank.example", "old.example"],
        ),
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
        assert_eq!(names(&kit, &filter), expected, "{filter:?}");
    }
    let old = page(&kit, &DomainFilter { name: text("old*"), ..all() }, None, 1).domains.remove(0);
    assert_eq!((&*old.registrar, old.statuses), ("beta", vec!["pendingDelete", "redemptionPeriod"]));
}

#[test]
fn pages_come_to_the_whole_list() {
    let kit = furnished();
    let filter = DomainFilter { registrar: Some("alpha".into()), ..DomainFilter::default() };
    for filter in [DomainFilter::default(), filter] {
        let whole = page(&kit, &filter, None, 100).domains;
        for size in 1..4 {
            let (mut all, mut from) = (Vec::new(), None);
            loop {
                let page = page(&kit, &filter, from.as_deref(), size);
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
fn one_request_looks_at_a_part_of_many_names_and_says_where_to_go_on() {
    let kit = Kit::new();
    let names = 10_000;
    for n in 0..names {
        kit.done(&ALPHA, create(domain(&format!("n{n:05}.example"))));
    }
    let all = DomainFilter::default();
    // searching only names is cheap; reading a domain for its status costs ten times as much
    assert_eq!(view::count_domains(&kit.view(), &Kept::default(), &all, None).unwrap(), (names, None));
    let rare = DomainFilter { status: Some("ok".into()), ..all };
    let first = page(&kit, &rare, None, 10);
    assert_eq!((first.domains.len(), first.next.as_deref()), (0, Some("n09091.example")));
    assert_eq!(page(&kit, &rare, first.next.as_deref(), 10).next, None);
}

#[test]
fn what_is_purged_by_now_is_in_no_list() {
    let kit = furnished();
    kit.pass(40 * DAY);
    kit.beat();
    let filter = DomainFilter { registrar: Some("beta".into()), ..DomainFilter::default() };
    assert_eq!(names(&kit, &filter), ["my-bank.example"]);
}

#[test]
fn a_filter_that_names_nothing_says_so() {
    let kit = furnished();
    let of =
        |filter: DomainFilter| refusal_of(view::domains(&kit.view(), &Kept::default(), &filter, None, 10));
    let (all, text) = (DomainFilter::default, |text: &str| Some(text.to_owned()));
    let missing = |about, object: &str| Refusal::NotFound { about, object: object.into() };
    assert_eq!(of(DomainFilter { zone: text("nowhere"), ..all() }), missing(About::Object, "nowhere"));
    assert_eq!(of(DomainFilter { registrar: text("nobody"), ..all() }), missing(About::Object, "nobody"));
    assert_eq!(of(DomainFilter { status: text("okay"), ..all() }), missing(About::Status, "okay"));
    assert_eq!(of(DomainFilter { contact: text("none-1"), ..all() }), missing(About::Contact, "none-1"));
    let host = DomainFilter { name_server: text("ns9.farm.invalid"), ..all() };
    assert_eq!(of(host), missing(About::NameServer, "ns9.farm.invalid"));
}

#[test]
fn name_servers_that_are_no_objects_are_found_too() {
    let kit = Kit::other_forms();
    let servers = host_attribute("ns1.own.shop", &["208.77.190.196"]);
    kit.done(&ALPHA, create(DomainCreate { name_servers: servers, ..domain("own.shop") }));
    kit.done(&ALPHA, create(domain("other.shop")));
    let filter = DomainFilter { name_server: Some("NS1.own.shop".into()), ..DomainFilter::default() };
    assert_eq!(names(&kit, &filter), ["own.shop"]);
    let none = DomainFilter { name_server: Some("ns2.own.shop".into()), ..DomainFilter::default() };
    assert!(names(&kit, &none).is_empty());
}

#[test]
fn a_pending_transfer_is_listed_although_its_name_expires_first() {
    let kit = Kit::new();
    let policy = registry::tld::Policy { authinfo_days: 0, ..Default::default() };
    kit.done(&operator(), set_policy(&kit, "example", policy));
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    kit.pass(363 * DAY);
    let readers = [None, ALPHA.registrar(), BETA.registrar(), Some(99)];
    let listed = || readers.map(|reader| view::objects::transfers(&kit.view(), reader).count());
    kit.done(&BETA, life::ask("a.example", TransferOp::Request, life::right(), None));
    assert_eq!(listed(), [1, 1, 1, 0]);
    kit.done(&ALPHA, life::ask("a.example", TransferOp::Approve, AuthProof::Missing, None));
    assert_eq!(listed(), [0; 4]);
}
