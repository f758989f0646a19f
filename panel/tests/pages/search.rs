//! What the search finds and suggests, and for whom.

use crate::{
    billing::payments,
    cases::handling::confirm,
    harness::{Harness, assert_has},
};
use registry::{
    DomainName, contact, domain, host,
    view::roid_search::{self, RoidIndex, RoidObject},
};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn numbers_references_and_roids_open_their_object_for_those_who_may_see_it() {
    let harness = Harness::new();
    confirm(
        &harness,
        "abuse",
        "/cases/new",
        &[
            ("names", "alpha-name.test"),
            ("category", "udrp"),
            ("reference", "D2026/77"),
            ("text", "A complaint"),
        ],
    )
    .await;
    payments::import(
        &harness,
        "date;amount;currency;payer;description;transaction id\n01.01.2026;3,00;EUR;Bank;interest;TX9081\n",
    )
    .await;
    let view = harness.view();
    let name = |text| DomainName::parse(text).unwrap();
    let domain = format!("D{}-TEST", domain::by_name(&view, &name("alpha-name.test")).unwrap().unwrap().id);
    let (id, found) = contact::find_effective(&view, "alpha-owner").unwrap().unwrap();
    let contact = contact::roid(&view, id, &found).unwrap();
    let (id, found) = host::info::find_effective(&view, &name("ns1.alpha-dns.example")).unwrap().unwrap();
    let host = host::roid(&view, id, &found).unwrap();

    for (text, path) in [
        ("Case+1", "/cases/1"),
        ("%231", "/cases/1"),
        ("d2026/77", "/cases/1"),
        ("tx9081", "/payments/1"),
        ("000001", "/invoices/2026-000001"),
        (domain.as_str(), "/domains/alpha-name.test"),
        (contact.as_str(), "/contacts/alpha-owner"),
        (host.as_str(), "/hosts/ns1.alpha-dns.example"),
    ] {
        let url = format!("/search?q={text}");
        assert_eq!(harness.get("auditor", &url).await.location, path, "{text}");
        let suggest = format!("{url}&as=suggestions");
        assert_has(&harness.get("auditor", &suggest).await, &[path]);
        for url in [url, suggest] {
            let other = harness.get("beta-owner", &url).await;
            assert!(other.status == 200 && !other.text.contains(path), "{url}: {other:?}");
        }
    }

    let index = harness.index();
    assert!(!harness.get("support", "/search?as=suggestions&q=person").await.text.contains("alpha-owner"));
    assert_eq!(harness.index(), index, "typing leaves nothing in the audit log");
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_journal_and_the_index_find_every_domain_by_its_roid() {
    let harness = Harness::new();
    let mut index = RoidIndex::default();
    let mut names = Vec::new();
    // The index is built, follows the journal until a block is split, and is built again after a long pause.
    for count in [20, 40, 40, 40, 10, 160] {
        for n in names.len()..names.len() + count {
            let name = format!("name{n}.example");
            harness.operate(Harness::create_domain(&name, "alpha"));
            (0..n % 2).for_each(|_| harness.advance(1));
            names.push(DomainName::parse(&name).unwrap());
        }

        let view = harness.view();
        for name in &names {
            let id = domain::by_name(&view, name).unwrap().unwrap().id;
            for (suffix, expected) in [("EXAMPLE", Some(RoidObject::Domain(name.clone()))), ("TEST", None)] {
                let text = format!("D{id}-{suffix}");
                assert_eq!(roid_search::find(&view, &text).unwrap(), expected);
                assert_eq!(index.find(&view, &text).unwrap(), expected);
            }
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_old_case_is_found_by_its_reference() {
    let harness = Harness::new();
    for number in 1..=1002 {
        let open = registry::cases::DomainCaseOpen {
            category: registry::cases::Category::Spam,
            names: vec![if number == 1 { "beta-name.test" } else { "alpha-name.test" }.into()],
            reference: format!("K/{number}/26"),
            received: None,
            due: None,
            evidence: None,
            reporter: None,
            measure: None,
            notify: Default::default(),
        };
        harness.operate(registry::Command::DomainCaseOpen(Box::new(open)));
        if number == 1 {
            assert_eq!(harness.get("auditor", "/search?q=k/1/26").await.location, "/cases/1");
        }
    }
    assert_eq!(harness.get("auditor", "/search?q=k/2/26").await.location, "/cases/2");

    let newest = harness.get("auditor", "/search?as=list&q=beta-na").await;
    assert!(newest.text.contains("older=1") && !newest.text.contains("Case 1:"), "{}", newest.text);
    let all = harness.get("auditor", "/search?as=list&q=beta-na&older=1").await;
    assert!(all.text.contains("Case 1:") && !all.text.contains("Search them too"), "{}", all.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_for_people_goes_on_after_its_limit() {
    let harness = Harness::new();
    for number in 0..=contact::ContactSearch::FOUND_MAX {
        harness.add_contact(&format!("many{number}"), "alpha");
    }
    let last = format!("many{}-owner", contact::ContactSearch::FOUND_MAX);
    let (id, _) = contact::by_handle(&harness.backend.store().view(), &last).unwrap().unwrap();
    for user in ["support", "alpha-owner"] {
        let first = harness.get(user, "/search?as=list&q=person+many").await.text;
        assert!(first.contains(&format!("from={id}\"")) && !first.contains(&last), "{first}");
        let rest = harness.get(user, &format!("/search?as=list&q=person+many&from={id}")).await.text;
        assert!(rest.contains(&last) && !rest.contains("many0-owner"), "{rest}");
    }
    let list = harness.get("alpha-owner", "/contacts?q=person+many").await.text;
    assert!(list.contains(&format!("from={id}\"")), "{list}");
    assert!(!list.contains("as=csv"), "an export would not have the contacts that were found by name");
    assert!(harness.get("alpha-owner", "/contacts?q=many").await.text.contains("as=csv"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_domain_list_uses_or_refuses_each_term() {
    let harness = Harness::new();
    for (query, expected) in [
        ("alpha+expires%3C25+Mar+2031", "alpha-name.test"),
        ("beta+alpha", "“beta” conflicts"),
        ("tld:example&tld=test", "“tld:example” conflicts"),
    ] {
        assert_has(&harness.get("support", &format!("/domains?q={query}")).await, &[expected]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_word_finds_the_domains_that_begin_with_it_and_then_those_that_contain_it() {
    let harness = Harness::new();
    for (name, sponsor) in
        [("a-dental.example", "alpha"), ("dental.example", "alpha"), ("b-dental.example", "beta")]
    {
        harness.operate(Harness::create_domain(name, sponsor));
    }

    let page = harness.get("alpha-owner", "/search?q=dental").await.text;
    let links = page.split("href=\"/domains/").skip(1).filter_map(|rest| rest.split('"').next());
    let names: Vec<_> = links.filter(|name| name.ends_with("dental.example")).collect();
    assert_eq!(names, ["dental.example", "a-dental.example"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_short_word_links_to_the_domains_that_contain_it() {
    let harness = Harness::new();
    harness.operate(Harness::create_domain("shop99.example", "alpha"));

    let list = format!("/domains?q={}", panel::server::percent_encode("*99*"));
    let page = harness.get("alpha-owner", "/search?q=99").await;
    assert_has(&page, &["match only the start of a domain name", list.as_str()]);
    assert_has(&harness.get("alpha-owner", &list).await, &["shop99.example"]);
    assert!(!harness.get("alpha-owner", "/search?q=999").await.text.contains("match only the start"));
}
