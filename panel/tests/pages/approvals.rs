//! What needs a second person, and what that person reads.

use crate::{
    kit::{Kit, Page, add},
    work::confirm,
};
use registry::{
    Actor, DomainName, Verb,
    approval::{self, ApprovalRequest},
    disclosure, domain,
    money::{self, Book, BookAll, Currency, Discount, Money, SellerSet, TokenCreate, TokenTerms},
    person::{self, Role},
    registrar,
    verification::{CaseDecide, Decision},
};

const REASON: (&str, &str) = ("reason", "case 4711");

#[track_caller]
fn shows(page: &Page, texts: &[&str]) {
    for text in texts {
        assert!(page.text.contains(text), "{text} is missing in {}", page.text);
    }
}

/// Sends a form and confirms its plan.
async fn send(kit: &Kit, who: &str, path: &str, fields: &[(&str, &str)]) -> Page {
    confirm(kit, who, &kit.post(who, path, &[fields, &[REASON]].concat()).await).await
}

#[tokio::test]
async fn staff_overrule_a_registrar_only_in_twos() {
    let (kit, who) = (Kit::new(), "administrator");
    let alone = send(&kit, who, "/registrars/beta/suspend", &[]).await;
    assert!(alone.to.starts_with("/registrars/"), "nobody else could approve it");
    kit.done(&Actor::operator("test"), add("second", Role::Administrator, None));
    let fields = [
        ("name", "Delta"),
        ("handle", "delta"),
        ("password", "Kq7.tR2_xW5+zD8"),
        ("servers", "ns1.beta-dns.example"),
    ];
    for (path, expected) in [
        ("/registrars/new", "Delta"),
        ("/registrars/alpha/suspend", "alpha"),
        ("/registrars/beta/resume", "beta"),
        ("/domains/alpha-name.test/lock", "serverUpdateProhibited"),
        ("/domains/alpha-name.test/delete", "alpha-name.test"),
        ("/domains/alpha-dns.example/update", "ns1.beta-dns.example"),
    ] {
        let sent = send(&kit, who, path, &fields).await;
        assert!(sent.to.starts_with("/approvals/"), "{path}: {}", sent.text);
        let page = kit.get(who, &sent.to).await;
        shows(&page, &["Before", "After", expected]);
        assert!(!page.text.contains("value=\"grant\""), "authors can't approve");
    }
    assert!(send(&kit, who, "/domains/alpha-name.test/hold", &[]).await.to.starts_with("/domains/"));
}

#[tokio::test]
async fn many_names_wait_for_one_decision() {
    let kit = Kit::new();
    let names: Vec<String> = (0..101).map(|n| format!("spam-{n}.example")).collect();
    names.iter().for_each(|name| kit.done(&Actor::operator("test"), Kit::name(name, "alpha")));
    let first = || domain::by_name(&kit.solo.store().view(), &DomainName::parse(&names[0]).unwrap()).unwrap();
    let bulk = async |act, n: usize| {
        send(&kit, "support", "/bulk", &[("names", &names[..n].join(" ")), ("act", act)]).await
    };
    let all = [("say", "grant"), ("all", "yes")];
    let before = first();
    shows(&bulk("hold", 101).await, &["101 of 101 names wait"]);
    assert_eq!(first(), before);
    shows(&kit.get("abuse", "/approvals").await, &["and 100 more"]);
    shows(&kit.get("abuse", "/approvals/1").await, &["For all 101 names"]);
    shows(&kit.post("support", "/approvals/1", &all).await, &["101 names are left out"]);
    let plan = kit.post("abuse", "/approvals/1", &all).await;
    shows(&plan, &["spam-100.example", "serverHold"]);
    shows(&confirm(&kit, "abuse", &plan).await, &["101 of 101 names are done"]);
    shows(&bulk("release", 100).await, &["100 of 100 names are done"]);
    shows(&bulk("delete", 2).await, &["2 of 2 names wait"]);
    assert!(first().is_some());
    shows(&send(&kit, "administrator", "/approvals/102", &all).await, &["2 of 2 names are done"]);
    assert!(first().is_none());
}

#[tokio::test]
async fn the_second_person_reads_what_no_object_shows() {
    let kit = Kit::new();
    let currency = Currency::parse("EUR").unwrap();
    let book = Book { registrar: "beta".into(), money: Money { units: 777_700, currency }, of: None };
    let mut seller =
        storage::Read::get(&kit.solo.store().view(), &registry::tables::SELLER, &0).unwrap().unwrap();
    seller.alone.0.push((currency, 999_900));
    let terms = TokenTerms { discount: Some(Discount::Percent(85)), ..TokenTerms::default() };
    let token = TokenCreate {
        hash: money::TokenHash([1; 32]),
        zone: "test".into(),
        terms,
        registrars: Vec::new(),
        uses: 3,
    };
    let decide = CaseDecide { handle: "alpha-owner".into(), zone: None, decision: Decision::Withdraw };
    for (verb, expected) in [
        (Verb::Book(book.clone()), "7,777.00"),
        (Verb::BookAll(BookAll { entries: vec![book] }), "7,777.00"),
        (Verb::SellerSet(Box::new(SellerSet { seller })), "9,999.00"),
        (Verb::TokenCreate(Box::new(token)), "85 %"),
        (Verb::CaseDecide(decide), "Withdraw the case"),
    ] {
        let request = Verb::ApprovalRequest(ApprovalRequest { verb: Box::new(verb) });
        kit.done(&Actor::operator("test").because("agreed"), request);
        let number = approval::newest(&kit.solo.store().view(), None, 1).unwrap()[0].0;
        shows(&kit.get("administrator", &format!("/approvals/{number}")).await, &[expected]);
    }
}

#[tokio::test]
async fn a_requester_gets_an_account_and_loses_it() {
    let kit = Kit::new();
    let account = || disclosure::account(&kit.solo.store().view(), "police").unwrap().unwrap();
    let fields = [
        ("name", "police"),
        ("kind", "authority"),
        ("organisation", "Harbour Police"),
        ("person", "Ida Berg"),
        ("email", "ida@police.test"),
    ];
    for (path, token) in
        [("/requesters/new", "1A".repeat(16)), ("/requesters/police/change", "2B".repeat(16))]
    {
        let weak = kit.post("desk", path, &[&fields[..], &[("token", "1234"), REASON]].concat()).await;
        assert_eq!(weak.status, 422);
        let sent = send(&kit, "desk", path, &[&fields[..], &[("token", &*token)]].concat()).await;
        shows(&kit.get("administrator", &sent.to).await, &["Authority", "Harbour Police"]);
        assert!(!kit.get("finance", &sent.to).await.text.contains("ida@"));
        send(&kit, "administrator", &sent.to, &[("say", "grant")]).await;
        assert_eq!(account().token, person::token(token.as_bytes()));
    }
    send(&kit, "desk", "/requesters/police/change", &[("act", "close")]).await;
    assert!(account().closed.is_some());
    shows(&kit.get("auditor", "/requesters").await, &["Harbour Police", "closed"]);
}

#[tokio::test]
async fn a_registrar_is_trusted_and_distrusted() {
    let kit = Kit::new();
    let attests = || registrar::by_handle(&kit.solo.store().view(), "alpha").unwrap().unwrap().1.attests;
    for (word, expected) in [("trust", true), ("decline", false), ("trust", true)] {
        send(&kit, "administrator", &format!("/registrars/alpha/{word}"), &[]).await;
        assert_eq!(attests(), expected);
    }
    shows(&kit.get("alpha-owner", "/registrars/alpha").await, &["may verify holders"]);
    let sent = send(&kit, "abuse", "/registrars/alpha/distrust", &[("since", "2025-03-17")]).await;
    shows(&kit.get("administrator", &sent.to).await, &["Distrust proofs since", "17 Mar"]);
    send(&kit, "administrator", &sent.to, &[("say", "grant")]).await;
    assert!(!attests());
}

#[tokio::test]
async fn status_tolerance_is_turned_on_and_off() {
    let kit = Kit::new();
    for (word, is_on, text) in [("tolerant", true, "may add a status"), ("strict", false, "gets an error")] {
        let action = format!("/registrars/alpha/{word}");
        shows(
            &kit.get("administrator", "/registrars/alpha").await,
            &[if is_on { "Turn tolerance on" } else { "Turn tolerance off" }],
        );
        send(&kit, "administrator", &action, &[]).await;
        let (_, alpha) = registrar::by_handle(&kit.solo.store().view(), "alpha").unwrap().unwrap();
        assert_eq!(alpha.status_tolerance, is_on);
        shows(&kit.get("alpha-owner", "/registrars/alpha").await, &[text]);
    }
}
