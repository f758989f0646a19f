//! The lists: their totals, orders and pages, and actions on everything that matches a filter.

use crate::{
    billing::payments,
    forms::repeats::click_twice,
    harness::{Harness, TestResponse, assert_has, confirm, hidden_field},
};
use registry::{Actor, Command, domain::DomainRenew};

const USER: &str = "alpha-owner";

fn name(number: usize) -> String {
    format!("n{number:05}.example")
}

/// Higher numbers are older. Each create leaves a message for alpha.
fn with_domains(count: usize) -> Harness {
    let harness = Harness::new();
    for number in (0..count).rev() {
        if number < 100 {
            harness.advance(1000);
        }
        harness.operate(Harness::create_domain(&name(number), "alpha"));
    }
    harness
}

fn renew(harness: &Harness, name: String) {
    let renew = DomainRenew { from: harness.domain(&name).expiry.date(), name, period: None };
    harness.run_ok(&Actor::operator("test").with_reason("requested"), Command::DomainRenew(renew));
}

fn values_after(page: &TestResponse, start: &str) -> Vec<String> {
    let values = page.text.split(start).skip(1);
    values.map(|rest| rest.split('"').next().unwrap().replace("&#38;", "&")).collect()
}

fn rows(page: &TestResponse) -> Vec<String> {
    let links = page.text.split("<tr").filter_map(|row| row.split_once("class=\"name dn\" href=\"/domains/"));
    links.map(|(_, rest)| rest.split('"').next().unwrap().to_owned()).collect()
}

fn link(page: &TestResponse, relation: &str) -> Option<String> {
    values_after(page, &format!("rel=\"{relation}\" href=\"")).pop()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn pages_add_up_in_every_order_and_lead_back() {
    let harness = with_domains(60);
    for (url, is_reversed) in [
        ("/domains?q=n0", false),
        ("/domains?q=n0&sort=-name", true),
        ("/domains?q=n0&sort=expiry&tld=example", true),
        ("/domains?q=n0&sort=-created&status=inactive&status=pendingTransfer", false),
        ("/messages?q=n0", false),
        ("/messages?q=n0&sort=time", true),
        ("/journal?q=n0", false),
        ("/journal?q=n0&sort=time&actor=staff", true),
    ] {
        let user = if url.starts_with("/journal") { "administrator" } else { USER };
        let mut page = harness.get(user, url).await;
        assert_has(&page, &["1–25 of 60"]);
        let mut pages = vec![rows(&page)];
        while let Some(next) = link(&page, "next") {
            page = harness.get(user, &next).await;
            pages.push(rows(&page));
        }
        assert_has(&page, &["51–60 of 60"]);
        let expected: Vec<_> = (0..60).map(|n| name(if is_reversed { 59 - n } else { n })).collect();
        assert_eq!(pages.concat(), expected, "{url}");

        for earlier in pages.iter().rev().skip(1) {
            page = harness.get(user, &link(&page, "prev").unwrap()).await;
            assert_eq!(rows(&page), *earlier, "{url}");
        }
        assert_eq!(link(&page, "prev"), None, "{url}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_long_list_says_what_it_has_not_counted() {
    let harness = with_domains(10_050);
    let page = harness.get(USER, "/domains").await;
    assert_has(&page, &["1–25 of at least 10,000"]);
    assert!(!page.text.contains("sort=created"));
    assert_has(&harness.get(USER, "/domains?status=pendingTransfer").await, &["Only part of this long list"]);
    assert_has(&harness.get(USER, "/bulk?all=yes&act=renew").await, &["up to 5,000 at a time"]);

    renew(&harness, name(100));
    let first = harness.get(USER, "/domains?q=n&sort=expiry").await;
    let second = harness.get(USER, &link(&first, "next").unwrap()).await;
    assert_eq!([rows(&first), rows(&second)].concat(), (101..151).map(name).collect::<Vec<_>>());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn selections_and_exports_stay_within_the_filter_and_the_registrar() {
    let harness = with_domains(3);
    for url in [
        "/domains?registrar=alpha",
        "/bulk?all=yes&registrar=alpha",
        "/domains?as=csv&pick=n00001.example",
        "/invoices?as=csv&registrar=alpha",
        "/journal?kind=all",
    ] {
        let page = harness.get("beta-owner", url).await;
        assert!(
            page.status == 200 && !page.text.contains("n0000") && !page.text.contains("of alpha"),
            "{url}"
        );
    }
    for (url, count) in [
        ("/domains?as=csv&pick=n00001.example", 1),
        ("/domains?as=csv&pick=n00001.example&all=yes&q=n0", 3),
        ("/invoices?as=csv", 2),
        ("/invoices?as=csv&q=beta", 1),
    ] {
        assert_eq!(harness.get("administrator", url).await.text.lines().count(), 1 + count, "{url}");
    }
    assert_has(&harness.get("finance", "/invoices?sort=-total").await, &["Total: 2,987.50 EUR"]);
    assert_has(&harness.get(USER, "/domains").await, &["Not verified <span class=\"n\">1<"]);
    assert_eq!(rows(&harness.get(USER, "/domains?status=unverified").await), ["alpha-asked.secure"]);
    assert_eq!(harness.get(USER, "/bulk?all=yes&q=expires%3Csoon").await.status, 422);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_export_has_the_order_of_its_list_and_refuses_a_wrong_filter() {
    let harness = with_domains(3);
    let first_column = async |url: &str| -> Vec<String> {
        let file = harness.get("administrator", url).await.text;
        file.lines().skip(1).map(|line| line.split(',').next().unwrap().replace('"', "")).collect()
    };
    assert_eq!(first_column("/domains?as=csv&q=n0&sort=expiry").await, [2, 1, 0].map(name));
    assert_eq!(first_column("/invoices?as=csv&sort=number").await, ["2026-000001", "2026-000002"]);

    let index = harness.index();
    let refused = harness.get("administrator", "/domains?as=csv&q=tld:nosuch").await;
    assert!(refused.status == 422 && refused.text.contains("nosuch"), "{refused:?}");
    assert_eq!(harness.get("administrator", "/invoices?as=csv&registrar=nosuch").await.status, 404);
    assert_eq!(harness.index(), index, "the audit log has no export");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn marking_all_as_read_keeps_a_message_that_came_later() {
    let harness = with_domains(80);
    let newest = hidden_field(&harness.get(USER, "/messages?form=read").await, "newest");
    renew(&harness, name(7));
    for _ in 0..2 {
        assert_eq!(harness.post(USER, "/messages", &[("all", "yes"), ("newest", &newest)]).await.status, 303);
    }
    let page = harness.get(USER, "/messages").await;
    assert_has(&page, &["1–1 of 1<"]);
    assert_eq!(rows(&page), [name(7)]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn marking_all_as_read_does_the_rest_after_it_failed_halfway() {
    let mut harness = with_domains(80);
    let form = harness.get(USER, "/messages?form=read").await;
    let newest = hidden_field(&form, "newest");
    let id = hidden_field(&form, "once");
    let fields = [("all", "yes"), ("newest", newest.as_str()), ("once", id.as_str())];
    harness.lose_responses_after(1);
    assert_eq!(harness.post(USER, "/messages", &fields).await.status, 503);
    assert!(!rows(&harness.get(USER, "/messages").await).is_empty());

    harness.lose_responses_after(i64::MAX);
    harness.restart_panel();
    assert_eq!(harness.post(USER, "/messages", &fields).await.status, 303);
    assert!(rows(&harness.get(USER, "/messages").await).is_empty());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_click_marks_the_messages_that_the_cancelled_first_one_did_not() {
    let harness = with_domains(3);
    let form = harness.get(USER, "/messages?form=read").await;
    let newest = hidden_field(&form, "newest");
    let id = hidden_field(&form, "once");
    assert!(!rows(&harness.get(USER, "/messages").await).is_empty());

    let fields = [("all", "yes"), ("newest", newest.as_str()), ("once", id.as_str())];
    let second = click_twice(&harness, USER, "/messages", &fields).await;
    assert_eq!(second.location, "/messages");
    assert!(rows(&harness.get(USER, "/messages").await).is_empty());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn marking_all_as_read_does_not_deny_the_part_that_it_has_done() {
    let harness = with_domains(80);
    let newest = hidden_field(&harness.get(USER, "/messages?form=read").await, "newest");
    harness.read_faults.fail_after(1, registry::Unavailable::Busy);
    let page = harness.post(USER, "/messages", &[("all", "yes"), ("newest", &newest)]).await;
    assert_eq!(page.status, 503);
    assert!(!page.text.contains("Nothing was changed"), "{}", page.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_interrupted_renewal_continues_and_renews_each_domain_once() {
    let harness = with_domains(2500);
    let form = harness.get(USER, "/bulk?all=yes&q=n0&act=renew").await.text;
    let names = form.split_once("</textarea>").unwrap().0.rsplit_once('>').unwrap().1;
    let review = harness.post(USER, "/bulk", &[("names", names), ("act", "renew")]).await;
    assert!(hidden_field(&review, "ticket").len() > 256 << 10, "an ordinary form has room for it");

    harness.lose_responses_after(40);
    assert_has(&confirm(&harness, USER, &review).await, &["40 of 2,500 domains completed"]);
    assert_eq!([50, 100].map(|n| harness.domain(&name(n)).expiry.date()), ["2028-01-01", "2027-01-01"]);
    harness.lose_responses_after(i64::MAX);
    for _ in 0..2 {
        assert_has(&confirm(&harness, USER, &review).await, &["2,500 of 2,500 domains completed"]);
    }
    assert!((0..2500).all(|n| harness.domain(&name(n)).expiry.date() == "2028-01-01"));
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_audit_log_has_words_for_every_command() {
    let english = panel::i18n::CATALOG.default_language();
    let ids = Command::LEVELS.iter().map(|(name, _)| format!("did-{}", name.replace('_', "-")));
    assert_eq!(ids.filter(|id| !english.has(id)).collect::<Vec<_>>(), [""; 0]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn contacts_are_counted_beyond_their_page() {
    let harness = Harness::new();
    for number in 0..60 {
        harness.add_contact(&format!("n{number}"), if number < 55 { "alpha" } else { "beta" });
    }
    for (user, url, total) in
        [(USER, "/contacts", 56), ("support", "/contacts", 62), ("support", "/contacts?q=n", 60)]
    {
        let first = harness.get(user, url).await;
        assert_has(&first, &[&format!("1–25 of {total}")]);
        assert_has(&harness.get(user, &link(&first, "next").unwrap()).await, &[&format!("26–50 of {total}")]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn bank_transactions_are_paged() {
    let harness = Harness::new();
    let lines: Vec<_> = (1..=60).map(|n| format!("01.01.2026;{n},00;EUR;Bank;interest;B{n}")).collect();
    let statement = format!("date;amount;currency;payer;description;transaction id\n{}", lines.join("\n"));
    payments::import(&harness, &statement).await;

    let first = harness.get("finance", "/payments").await;
    assert_has(&first, &["1–25 of 60"]);
    assert_has(&harness.get("finance", &link(&first, "next").unwrap()).await, &["26–50 of 60"]);
    assert_has(&harness.get("finance", "/payments?from=11").await, &["1–10 of 10"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_export_has_every_row_and_is_journalled() {
    let harness = Harness::new();
    for n in 0..1200 {
        harness.operate(Harness::create_domain(&format!("row-{n}.example"), "alpha"));
    }
    let table = harness.get("alpha-owner", "/domains?q=&as=csv").await;
    assert_eq!(table.text.lines().count(), 1 + 1200 + 3, "a head and all names");
    assert!(!table.text.contains("beta"));
    let journal = harness.get("administrator", "/journal?as=csv").await;
    assert!(journal.text.contains("list_export,domains"), "{}", &journal.text[..2000]);
    for list in ["contacts", "hosts"] {
        let table = harness.get("beta-owner", &format!("/{list}?as=csv")).await;
        assert!(table.text.lines().count() == 2 && table.text.contains("beta"), "{list}: {}", table.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn hold_filter_matches_client_and_server_hold() {
    let harness = Harness::new();
    for (user_name, name) in [("alpha-engineer", "alpha-name.test"), ("administrator", "alpha-dns.example")] {
        let preview =
            harness.post(user_name, "/bulk", &[("names", name), ("act", "hold"), ("reason", "abuse")]).await;
        assert!(confirm(&harness, user_name, &preview).await.text.contains("1 of 1"), "{user_name}");
    }
    for user_name in ["alpha-engineer", "administrator"] {
        let all = harness.get(user_name, "/domains").await.text;
        let link =
            all.split("href=\"").map(|rest| rest.split('"').next().unwrap()).find(|to| to.contains("Hold"));
        let held = harness.get(user_name, link.unwrap()).await.text;
        assert!(
            held.contains("alpha-name.test") && held.contains("alpha-dns.example"),
            "{user_name}: {held}"
        );
        assert!(!held.contains("beta-dns.example"), "{user_name}: {held}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_with_more_hits_than_it_shows_says_so_and_shows_more() {
    const CUT: &str = "Only part of this list is shown.";
    let harness = with_domains(11);
    let first = harness.get(USER, "/search?q=n000").await;
    assert_has(&first, &[CUT, "more=1", &name(9)]);
    assert!(!first.text.contains(&name(10)));

    for (query, last) in [("n000&more=1", 10), ("n000&more=255", 10), ("n0000", 9)] {
        let page = harness.get(USER, &format!("/search?q={query}")).await;
        assert!(page.text.contains(&name(last)) && !page.text.contains(CUT), "{query}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_export_of_domains_has_their_contacts() {
    let csv = Harness::new().get("alpha-owner", "/domains?q=alpha-name&as=csv").await.text;
    assert!(
        csv.contains("expiry,registrant,contacts") && csv.contains(",alpha-owner,admin:alpha-owner"),
        "{csv}"
    );
}
