//! The daily tasks of a small registrar and of support, each from its form to the page on which it ends.

use crate::harness::{Harness, TestResponse, assert_has, assert_lacks, confirm};
use registry::{contact, host, tld, view};

const USER: &str = "alpha-engineer";
const CODE: &str = "h7Kq2mZp9RtW4xYc8VbN3jLd6FgS";
const PERSON: [(&str, &str); 5] = [
    ("name", "Sigrún Jónsdóttir"),
    ("email", "sigrun@bakery.example"),
    ("voice", "555 1234"),
    ("city", "Reykjavík"),
    ("country", "is"),
];

fn name_servers(harness: &Harness, name: &str) -> Vec<String> {
    let view = harness.view();
    let hosts = harness.domain(name).hosts;
    let mut names: Vec<String> =
        hosts.iter().map(|id| host::load_linked(&view, *id).unwrap().name.to_string()).collect();
    names.sort();
    names
}

/// Submits a form and confirms its review. Returns the page on which that ends.
async fn complete(harness: &Harness, user: &str, path: &str, fields: &[(&str, &str)]) -> TestResponse {
    let done = confirm(harness, user, &harness.post(user, path, fields).await).await;
    let page = if done.status == 303 { harness.get(user, &done.location).await } else { done };
    assert_eq!(page.status, 200, "{path}: {}", page.text);
    page
}

async fn register_bakery(harness: &Harness) -> TestResponse {
    let servers = "ns.hosting.example.net\nns1.bakery.test 192.0.2.9";
    let fields = [&[("names", "Bakery.test"), ("checked", ""), ("servers", servers)], &PERSON[..]].concat();
    let index = harness.index();
    let review = harness.post(USER, "/domains/new", &fields).await;
    for text in ["Sigrún Jónsdóttir", "+354.5551234", "ns.hosting.example.net", "192.0.2.9"] {
        assert!(review.text.contains(text), "no {text} in {}", review.text);
    }
    assert_eq!(harness.index(), index, "a review changes nothing");
    review
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn one_form_creates_the_contact_the_hosts_and_the_domain() {
    let harness = Harness::new();
    let review = register_bakery(&harness).await;
    let done = confirm(&harness, USER, &review).await;
    let index = harness.index();
    assert_eq!(confirm(&harness, USER, &review).await.location, done.location);
    assert_eq!(harness.index(), index, "a second click does nothing");
    assert!(
        harness.get(USER, &done.location).await.text.contains("bakery.test is registered until 1 Jan 2027")
    );
    assert_eq!(name_servers(&harness, "bakery.test"), ["ns.hosting.example.net", "ns1.bakery.test"]);
    assert!(harness.domain("bakery.test").registrant.is_some());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_name_that_is_taken_after_the_review_leaves_nothing_behind() {
    let harness = Harness::new();
    let review = register_bakery(&harness).await;
    complete(&harness, "beta-owner", "/domains/new", &[("names", "bakery.test"), ("owner", "beta-owner")])
        .await;
    let index = harness.index();
    assert_eq!((confirm(&harness, USER, &review).await.status, harness.index()), (422, index));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn mistakes_in_the_registration_keep_the_form() {
    let harness = Harness::new();
    for (field, text, expected) in [
        ("voice", "call me", "is not a phone number"),
        ("city", "", "is required"),
        ("country", "Germany", "Select a country"),
        ("servers", "192.0.2.1", "is not a host name"),
        ("servers", "ns1.nowhere.test", "nowhere.test"),
    ] {
        let fields = [&[(field, text), ("names", "bakery.test")], &PERSON[..]].concat();
        let page = harness.post(USER, "/domains/new", &fields).await;
        let alert = page
            .text
            .split_once("role=\"alert\"")
            .map_or("", |(_, rest)| rest.split("</div>").next().unwrap());
        assert!(page.status == 422 && alert.contains(expected), "{field}: {alert}");
        assert!(page.text.contains("sigrun@bakery.example"), "{field}");
    }
    let bare = harness.post(USER, "/domains/new", &[("names", "bakery"), ("checked", "")]).await;
    assert!(bare.text.contains("value=\"bakery.example\"") && !bare.text.contains("name=\"ticket\""));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_register_a_name_create_a_tld_and_change_access() {
    let harness = Harness::new();
    let fields = |servers| {
        let own =
            [("names", "ministry.test"), ("sponsor", "beta"), ("reason", "decree 7"), ("servers", servers)];
        [&own[..], &PERSON[..]].concat()
    };
    complete(&harness, "support", "/domains/new", &fields("ns1.beta-dns.example")).await;
    assert!(harness.find_domain("ministry.test").is_none(), "a second user must approve it");
    complete(&harness, "administrator", "/approvals/1", &[("say", "grant")]).await;
    assert_eq!(harness.get("beta-owner", "/domains/ministry.test").await.status, 200);
    let fields = [("name", ".kelp"), ("data", "maximum"), ("contacts", "tech"), ("reason", "launch")];
    let draft = harness.post("administrator", "/new-tld", &fields).await;
    assert!(harness.get("administrator", &draft.location).await.text.contains("Create .kelp"));
    let fields = [("networks", "192.0.2.0/24"), ("reason", "ticket 9")];
    assert!(
        complete(&harness, "administrator", "/registrars/beta/access", &fields)
            .await
            .text
            .contains("192.0.2.0/24")
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn both_registrars_end_a_transfer_on_pages_that_exist() {
    let harness = Harness::new();
    let code = complete(&harness, USER, "/domains/alpha-name.test/code", &[("code", CODE)]).await;
    assert!(code.text.contains(CODE), "the code is shown once it is valid");
    complete(&harness, "beta-owner", "/transfers", &[("name", "alpha-name.test"), ("code", CODE)]).await;
    assert_eq!(harness.get("beta-owner", "/contacts/alpha-owner").await.status, 404);
    assert!(harness.get(USER, "/transfers").await.text.contains("href=\"/domains/alpha-name.test/approve\""));
    let done = confirm(&harness, USER, &harness.get(USER, "/domains/alpha-name.test/approve").await).await;
    let list = harness.get(USER, &done.location).await;
    assert!(list.status == 200 && list.text.contains("alpha-name.test was transferred."), "{}", list.text);
    let registrant = harness.get("beta-owner", "/contacts/alpha-owner").await;
    assert_has(&registrant, &["Person of alpha"]);
    assert_lacks(&registrant, &["alpha-asked"]);
    for user in [USER, "beta-owner", "support"] {
        assert!(harness.get(user, "/transfers?list=past").await.text.contains("alpha-name.test"), "{user}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn changes_name_servers_and_contacts_in_bulk() {
    let harness = Harness::new();
    let names = ("names", "alpha-name.test alpha-dns.example beta-name.test");
    for servers in [["a.one.example.net", "b.one.example.net"], ["b.one.example.net", "c.two.example.net"]] {
        complete(&harness, USER, "/bulk", &[names, ("act", "servers"), ("servers", &servers.join("\n"))])
            .await;
        assert_eq!(name_servers(&harness, "alpha-name.test"), servers);
        assert_eq!(name_servers(&harness, "alpha-dns.example"), servers);
    }
    assert!(name_servers(&harness, "beta-name.test").is_empty());
    let before = harness.domain("alpha-name.test");
    complete(&harness, USER, "/contacts/new", &[&[("handle", "new-tech")], &PERSON[..]].concat()).await;
    complete(&harness, USER, "/bulk", &[names, ("act", "contacts"), ("tech", "new-tech"), ("owner", "")])
        .await;
    let (id, _) = harness.contact("new-tech");
    let after = harness.domain("alpha-name.test");
    assert_eq!((after.registrant, after.contacts.len()), (before.registrant, before.contacts.len() + 1));
    assert!(after.contacts.contains(&(contact::ContactRole::Tech, id)));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn support_finds_people_with_a_permission_and_an_audit_entry() {
    let harness = Harness::new();
    let finds = async |user: &str, text: &str, domain: &str| {
        harness
            .get(user, &format!("/search?q={}", panel::server::percent_encode(text)))
            .await
            .text
            .contains(domain)
    };
    assert!(finds("support", "person ALPHA", "alpha-name.test").await);
    // the index follows later changes
    confirm(&harness, USER, &register_bakery(&harness).await).await;
    let start = harness.index();
    for text in ["sigrun jonsd", "Jónsdóttir", "SIGRUN@bakery.example"] {
        for (user, expected) in [
            ("support", true),
            (USER, true),
            ("beta-owner", false),
            ("read-only", false),
            ("alpha-reader", false),
        ] {
            assert_eq!(finds(user, text, "/domains/bakery.test").await, expected, "{user}: {text}");
        }
    }
    assert!(!finds("support", "sigrun other", "bakery.test").await);
    let view = harness.view();
    let rows: Vec<_> = view::journal_after(&view, start)
        .map(Result::unwrap)
        .filter(|row| &*row.command == "contact_search")
        .collect();
    assert_eq!(
        rows.iter().map(|row| row.object.starts_with("C-")).collect::<Vec<_>>(),
        [true, true, true, false]
    );
    assert!(rows.iter().all(|row| row.by.user_name() == Some("support")));
    assert!(!format!("{rows:?}").to_lowercase().contains("sigrun"));

    let handle = &rows[0].object;
    let renamed = [&[("name", "Helga Berg"), ("email", "helga@bakery.example")], &PERSON[2..]].concat();
    complete(&harness, USER, &format!("/contacts/{handle}/update"), &renamed).await;
    assert!(
        finds("support", "helga", "/domains/bakery.test").await
            && !finds("support", "sigrun", "/domains/bakery.test").await
    );
    assert!(harness.get(USER, "/contacts?q=helga").await.text.contains(&**handle));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn search_takes_urls_and_names_of_registrars() {
    let harness = Harness::new();
    for (text, expected) in [
        ("https://www.alpha-name.test/shop%3Fpage=2", "/domains/alpha-name.test"),
        ("www.alpha-name.test", "/domains/alpha-name.test"),
        ("Names+of+beta", "/registrars/beta"),
    ] {
        assert_eq!(harness.get("support", &format!("/search?q={text}")).await.location, expected, "{text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_policy_form_has_proper_fields() {
    let harness = Harness::new();
    let page = harness.get("administrator", "/zones/test/rules").await.text;
    assert!(
        page.contains("<select id=\"icann\"") && page.contains("name=\"redemption_days\" type=\"number\""),
        "{page}"
    );
    let fields = [
        ("title", "new rules"),
        ("contacts", ""),
        ("contacts", "tech"),
        ("years_least", "2"),
        ("years_most", "5"),
        ("registrars", "alpha, beta"),
        ("needs_phone", "true"),
        ("dns_servers", "a.nic.example.net\r\nb.nic.test 192.0.2.1"),
        ("ttl_ns", "600"),
        ("ttl_ds", "600"),
        ("ttl_glue", "600"),
        ("ttl_negative", "60"),
    ];
    let saved = harness.post("administrator", "/zones/test/rules", &fields).await;
    assert_eq!(saved.status, 303, "{}", saved.text);
    let (_, draft) = tld::drafts(&harness.view()).unwrap().remove(0);
    let value = |key: &str| draft.keys.iter().find(|own| own.key == key).map(|own| own.value.as_str());
    assert_eq!((value("contacts"), value("create_years")), (Some("[\"tech\"]"), Some("[2, 5]")));
    assert!(
        value("dns").is_some_and(|dns| dns.contains("b.nic.test 192.0.2.1")) && draft.keys.len() == 5,
        "{draft:?}"
    );
    let rules = harness.get("alpha-reader", "/zones/test/policy").await.text;
    assert!(
        rules.contains("1 to 10 years") && !rules.contains("[]") && !rules.contains("create_years"),
        "{rules}"
    );
}
