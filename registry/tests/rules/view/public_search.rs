//! The searches of RDAP, and contacts as entities.

use crate::fixture::*;
use registry::{
    contact::{ContactData, Disclose, DiscloseItem, PostalInfoType},
    domain::DomainCreate,
    tld::{Policy, SearchAccess},
    verification::{Claim, RegistrantKind},
    view::{
        self, NameServerFilter, PAGE_SIZE, Pattern, SearchPosition, SearchQuery, SearchResult, ViewCache,
    },
};

fn change_policy(fixture: &Fixture, tld: &str, change: impl FnOnce(&mut Policy)) {
    let mut policy = fixture.stored_tld(tld).policy;
    change(&mut policy);
    fixture.operate(set_policy(fixture, tld, policy));
}

/// The names or handles on all pages.
fn found(fixture: &Fixture, query: &SearchQuery, has_token: bool) -> Vec<String> {
    let mut all = Vec::new();
    let mut next = Some(SearchPosition::default());
    while let Some(from) = next {
        let page = view::search(&fixture.view(), &ViewCache::default(), query, &from, has_token).unwrap();
        assert!(page.results.len() <= PAGE_SIZE);
        all.extend(page.results.into_iter().map(|result| match result {
            SearchResult::Domain(domain) => domain.name.to_string(),
            SearchResult::NameServer(host) => host.name.to_string(),
            SearchResult::Registrar(registrar) => registrar.handle.clone(),
            SearchResult::Contact(entity) => entity.contact.roid.unwrap(),
        }));
        next = page.next;
    }
    all
}

fn pattern(text: &str) -> Pattern {
    Pattern::parse_name(text).unwrap()
}

#[test]
fn each_tld_decides_who_finds_its_domains_and_hosts() {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create(thick("bank.test")));
    fixture.done(&ALPHA, create(domain("bank.example")));
    fixture.done(&ALPHA, create_host("ns1.bank.test", &["8.8.4.4"]));
    let domains = SearchQuery::Domains(pattern("bank*"));
    let hosts = SearchQuery::NameServers(NameServerFilter::Address("8.8.4.4".parse().unwrap()));
    assert!(found(&fixture, &domains, true).is_empty());
    change_policy(&fixture, "example", |policy| policy.rdap_search = SearchAccess::Everybody);
    change_policy(&fixture, "test", |policy| policy.rdap_search = SearchAccess::Token);
    assert_eq!(found(&fixture, &domains, false), ["bank.example"]);
    assert_eq!(found(&fixture, &domains, true), ["bank.example", "bank.test"]);
    assert!(found(&fixture, &hosts, false).is_empty());
    assert_eq!(found(&fixture, &hosts, true), ["ns1.bank.test"]);
}

#[test]
fn pages_list_each_domain_once() {
    let fixture = Fixture::new();
    change_policy(&fixture, "example", |policy| policy.rdap_search = SearchAccess::Everybody);
    let hosts = ["ns1.farm.invalid", "ns2.farm.invalid"];
    for host in hosts {
        fixture.done(&ALPHA, create_host(host, &[]));
    }
    let names: Vec<String> = (0..170).map(|n| format!("d{n:03}.example")).collect();
    for (n, name) in names.iter().enumerate() {
        let own = [&hosts[..1], &hosts[1..], &hosts[..]][n % 3];
        fixture.done(&ALPHA, create_delegated(name, own));
    }
    assert_eq!(found(&fixture, &SearchQuery::Domains(pattern("*.example")), false), names);
    assert_eq!(found(&fixture, &SearchQuery::Domains(pattern("d1*")), false), names[100..]);
    let mut served =
        found(&fixture, &SearchQuery::DomainsByNameServer(NameServerFilter::Name(pattern("ns*"))), false);
    served.sort();
    assert_eq!(served, names);
}

#[test]
fn a_contact_is_found_only_by_what_its_domains_show() {
    let fixture = Fixture::new().with_contacts();
    change_policy(&fixture, "test", |policy| policy.rdap_search = SearchAccess::Everybody);
    let disclose = Some(Disclose { show: true, items: vec![DiscloseItem::Name(PostalInfoType::Int)] });
    for (handle, kind, disclose) in [
        ("open", RegistrantKind::Natural, disclose.clone()),
        ("hidden", RegistrantKind::Natural, None),
        ("company", RegistrantKind::Legal, None),
        ("unlinked", RegistrantKind::Natural, disclose),
    ] {
        let mut data = ContactData { kind, disclose, ..contact_data() };
        (data.postal[0].name, data.postal[0].org) = (format!("Zed {handle}"), Some(format!("Zorg {handle}")));
        fixture.done(&ALPHA, create_contact(contact_of(handle, &data)));
        if handle != "unlinked" {
            let registrant = Some(handle.into());
            fixture.done(&ALPHA, create(DomainCreate { registrant, ..thick(&format!("{handle}.test")) }));
        }
    }
    let by_name = |text| found(&fixture, &SearchQuery::EntitiesByName(Pattern::parse(text).unwrap()), true);
    let open = by_name("z*");
    assert_eq!((open.len(), by_name("ZED OPEN")), (1, open.clone()));
    assert!(by_name("zorg*").is_empty());
    change_policy(&fixture, "test", |policy| policy.publish = [Claim::Name].into());
    assert_eq!(by_name("zorg*").len(), 1);
    assert!(by_name("zed company").is_empty());

    let view = fixture.view();
    let cache = ViewCache::default();
    let suffix = open[0].split_once('-').unwrap().1;
    let shown =
        (0..100).filter(|id| view::entity(&view, &cache, &format!("c{id}-{suffix}")).unwrap().is_some());
    assert_eq!(shown.count(), 2);
}
