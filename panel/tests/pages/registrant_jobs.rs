//! Staff of a registry that is its own registrar do a registrant's jobs. They send only the fields that the forms have, and
//! a colleague approves on the request's page.

use crate::{
    disclosure_requests,
    edits::browser::{Browser, approval_path, describe},
    harness::{self, Harness, REPOSITORY, TestResponse, assert_has, assert_lacks, hidden_field},
};
use registry::{
    Command, DAY_MS, DomainName, HOUR_MS,
    auth::approval,
    contact::{self, ContactData},
    disclosure::{self, DisclosureState},
    domain::DomainStage,
    host,
    tld::{ReservationType, ReserveLabel},
};
use test_support::html::{self, HtmlForm};

const CLERK: &str = "support";
const APPROVER: &str = "administrator";
const HEIR: [(&str, &str); 4] =
    [("name", "Hedda Heir"), ("email", "hedda@example.net"), ("city", "Delft"), ("country", "NL")];

fn clerk(harness: &Harness) -> Browser<'_> {
    Browser { harness, user: CLERK }
}

fn last_form(page: &TestResponse) -> HtmlForm {
    let content = crate::edits::browser::content(page);
    html::forms(content)
        .into_iter()
        .rfind(|form| form.is_post)
        .unwrap_or_else(|| panic!("{}", describe(page)))
}

/// Types into the last form of a page, and sends it.
async fn fill(browser: Browser<'_>, page: &TestResponse, typed: &[(&str, &str)]) -> TestResponse {
    let typed: Vec<_> = typed.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect();
    browser.submit(&last_form(page), &typed).await.unwrap()
}

async fn confirm(browser: Browser<'_>, review: TestResponse) -> TestResponse {
    assert!(review.text.contains("name=\"ticket\""), "{}", describe(&review));
    browser.confirm(review).await.unwrap()
}

/// Sends a review for approval. Returns the path of the request.
async fn request(harness: &Harness, review: TestResponse) -> String {
    let sent = confirm(clerk(harness), review).await;
    approval_path(&sent).unwrap_or_else(|| panic!("{}", describe(&sent))).to_owned()
}

/// Returns the page on which the colleague has decided.
async fn approve(harness: &Harness, path: &str) -> TestResponse {
    let page = harness.get(APPROVER, path).await;
    let done = harness::confirm(harness, APPROVER, &page).await;
    assert_eq!(done.status, 303, "{}", describe(&done));
    page
}

/// Opens a form, fills it in, and has its change approved.
async fn do_job(harness: &Harness, path: &str, typed: &[(&str, &str)]) {
    let review = fill(clerk(harness), &clerk(harness).get(path).await, typed).await;
    approve(harness, &request(harness, review).await).await;
}

fn find_host(harness: &Harness, name: &str) -> Option<host::Host> {
    host::by_name(&harness.view(), &DomainName::parse(name).unwrap()).unwrap().map(|(_, host)| host)
}

fn name_servers(harness: &Harness, name: &str) -> Vec<String> {
    let view = harness.view();
    let ids = harness.domain(name).hosts;
    ids.iter().map(|id| host::load_linked(&view, *id).unwrap().name.to_string()).collect()
}

fn contact_data(harness: &Harness, handle: &str) -> ContactData {
    contact::open(&harness.keys, REPOSITORY, handle, &harness.contact(handle).1.sealed).unwrap()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_reserved_name_gets_its_registrant_and_new_name_servers_with_one_approval() {
    let harness = Harness::new();
    let reserve = ReserveLabel {
        tld: "test".into(),
        label: "health".into(),
        kind: ReservationType::Reserved,
        note: String::new(),
    };
    harness.operate(Command::ReserveLabel(reserve));

    let clerk = clerk(&harness);
    let page = clerk.get("/domains/new").await;
    let page = fill(clerk, &page, &[("names", "health.test"), ("sponsor", "alpha")]).await;
    let page = fill(clerk, &page, &HEIR).await;
    let review = fill(clerk, &page, &[("servers", "ns1.health.test 192.0.2.1\nns.gov.example.net")]).await;
    let path = request(&harness, review).await;
    assert!(
        harness.find_domain("health.test").is_none() && find_host(&harness, "ns.gov.example.net").is_none()
    );

    assert_has(&approve(&harness, &path).await, &["ns1.health.test", "192.0.2.1"]);
    assert_eq!(name_servers(&harness, "health.test"), ["ns1.health.test", "ns.gov.example.net"]);
    let glue = find_host(&harness, "ns1.health.test").unwrap();
    assert_eq!(glue.sponsor, harness.registrar("alpha").0);
    assert!(glue.has_addresses(&[[192, 0, 2, 1].into()]));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn two_waiting_requests_can_bring_the_same_new_host() {
    let harness = Harness::new();
    let clerk = clerk(&harness);
    let mut paths = Vec::new();
    for name in ["alpha-name.test", "alpha-asked.secure"] {
        let form = clerk.get(&format!("/domains/{name}/update")).await;
        paths.push(request(&harness, fill(clerk, &form, &[("servers", "ns.gov.example.net")]).await).await);
    }
    for path in paths {
        approve(&harness, &path).await;
    }
    assert_eq!(name_servers(&harness, "alpha-asked.secure"), ["ns.gov.example.net"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn many_domains_get_a_new_name_server() {
    let harness = Harness::new();
    let typed =
        [("names", "alpha-name.test\nbeta-name.test"), ("act", "servers"), ("servers", "ns.example.net")];
    let review = fill(clerk(&harness), &clerk(&harness).get("/bulk").await, &typed).await;
    harness::confirm(&harness, CLERK, &review).await;
    for (number, _) in approval::pending(&harness.view(), harness.now()).unwrap() {
        approve(&harness, &format!("/approvals/{number}")).await;
    }
    for name in ["alpha-name.test", "beta-name.test"] {
        assert_eq!(name_servers(&harness, name), ["ns.example.net"]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_heir_gets_a_contact_and_the_domain() {
    let harness = Harness::new();
    let clerk = clerk(&harness);
    let path = "/domains/beta-name.test/update";
    assert_has(&clerk.get(path).await, &["name=\"new-registrant\""]);
    let typed = [("owner", "beta-owner"), ("servers", "ns1.beta-dns.example"), ("new-registrant", "yes")];
    let link = harness.post(CLERK, path, &typed).await.location;

    let review = fill(clerk, &clerk.get(&link).await, &HEIR).await;
    let created = confirm(clerk, review).await;
    let form = clerk.get(&created.location).await;
    assert_eq!(last_form(&form).action, "/domains/beta-name.test/update");
    assert_has(&form, &["saved yet", "ns1.beta-dns.example</textarea>"]);
    approve(&harness, &request(&harness, fill(clerk, &form, &[]).await).await).await;

    let heir =
        contact::handle_of(&harness.view(), harness.domain("beta-name.test").registrant.unwrap()).unwrap();
    assert_eq!(contact_data(&harness, &heir).email, "hedda@example.net");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_picker_shows_staff_what_is_public_and_finds_names() {
    let harness = Harness::new();
    let data = harness::contact_data("ministry");
    let postal = contact::PostalInfo { org: Some("Ministry of Health".into()), ..data.postal[0].clone() };
    let data =
        ContactData { postal: vec![postal], kind: registry::verification::RegistrantKind::Legal, ..data };
    let repository = registry::repository::load(&harness.view()).unwrap();
    let data = contact::PreparedContact::new(&harness.keys, &repository, "gov-1", [4; 12], &data).unwrap();
    let create = contact::ContactCreate::new("gov-1".into(), data, harness::empty_authinfo());
    harness.operate(Command::ContactCreate(Box::new(contact::ContactCreate {
        sponsor: Some("alpha".into()),
        ..create
    })));
    harness.add_contact("quill", "alpha");

    let path = "/domains/alpha-name.test/update";
    let form = harness.get(CLERK, path).await;
    assert_has(&form, &["Ministry of Health", "used by alpha-"]);
    assert_lacks(&form, &["Person of"]);

    // The name is not public, so only the search finds it, and the journal records that.
    let found = fill(clerk(&harness), &form, &[("find", "person quill")]).await;
    assert_has(&found, &["value=\"quill-owner\""]);
    assert_lacks(&found, &["Person of", "value=\"gov-1\""]);
    assert_has(&harness.get("auditor", "/journal").await, &["quill-owner"]);
    assert_lacks(&fill(clerk(&harness), &form, &[("find", "person beta")]).await, &["value=\"beta-owner\""]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_address_changes_after_a_reason_and_an_approval() {
    let harness = Harness::new();
    let clerk = clerk(&harness);
    let path = "/contacts/alpha-owner/update";
    assert_has(&clerk.get("/contacts/alpha-owner").await, &[path]);
    let question = clerk.get(path).await;
    assert_lacks(&question, &["alpha Street"]);
    let unexplained = harness.post(CLERK, "/contacts/alpha-owner/open", &[("reason", "")]).await;
    assert!(unexplained.status == 422 && !unexplained.text.contains("alpha Street"));

    let form = harness.post(CLERK, &last_form(&question).action, &[("reason", "letter 12")]).await;
    assert_has(&form, &["1 alpha Street"]);
    assert_has(&harness.get("auditor", "/journal").await, &["letter 12"]);
    let mistyped = fill(clerk, &form, &[("voice", "call me")]).await;
    assert_eq!(mistyped.status, 422);
    let review = fill(clerk, &mistyped, &[("voice", ""), ("street", "2 Dam")]).await;
    assert_has(&review, &["1 alpha Street", "2 Dam"]);

    let request = request(&harness, review).await;
    assert_lacks(&harness.get("auditor", &request).await, &["2 Dam"]);
    let decided = approve(&harness, &request).await;
    assert_has(&decided, &["2 Dam"]);
    assert_lacks(&decided, &["1 alpha Street"]);
    assert_eq!(contact_data(&harness, "alpha-owner").postal[0].street, ["2 Dam"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_contacts_form_opens_for_one_user_one_contact_and_an_hour() {
    let harness = Harness::new();
    let form = harness.post(CLERK, "/contacts/alpha-owner/open", &[("reason", "letter 12")]).await;
    assert_lacks(&form, &["letter 12"]);
    let proof = hidden_field(&form, "revealed");
    let shows_data = async |user: &str, handle: &str, proof: &str| {
        let fields = [("revealed", proof), ("voice", "call me"), ("reason", "letter 12")];
        harness.post(user, &format!("/contacts/{handle}/update"), &fields).await.text.contains(" Street")
    };
    assert!(shows_data(CLERK, "alpha-owner", &proof).await);
    assert!(!shows_data(CLERK, "alpha-owner", "").await);
    assert!(!shows_data(CLERK, "beta-owner", &proof).await);
    assert!(!shows_data(APPROVER, "alpha-owner", &proof).await);
    assert_eq!(harness.post("abuse", "/contacts/alpha-owner/open", &[("reason", "a")]).await.status, 403);

    // The user stays active, so the session outlasts the proof.
    for _ in 0..3 {
        harness.advance(HOUR_MS / 3);
        harness.touch_session(CLERK);
    }
    let expired = harness.post(CLERK, "/contacts/alpha-owner/update", &[("revealed", &proof)]).await;
    assert_has(&expired, &["valid for an hour"]);
    assert_lacks(&expired, &[" Street"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn glue_and_ds_records_change_and_the_domain_is_renewed() {
    let harness = Harness::new();
    let page = "/domains/alpha-name.test";
    let unchosen =
        fill(clerk(&harness), &harness.get(CLERK, "/hosts/new").await, &[("name", "ns.example.net")]).await;
    assert!(
        unchosen.status == 422 && describe(&unchosen).contains("Select a registrar"),
        "{}",
        describe(&unchosen)
    );
    let host = [("name", "ns1.alpha-name.test"), ("addresses", "192.0.2.1"), ("sponsor", "alpha")];
    do_job(&harness, "/hosts/new", &host).await;

    let old_ds = format!("1 13 2 {}", "AB".repeat(32));
    let new_ds = format!("2 13 2 {}", "CD".repeat(32));
    let servers = "ns1.alpha-name.test\nns2.alpha-name.test 192.0.2.2";
    do_job(&harness, &format!("{page}/update"), &[("servers", servers), ("ds", &old_ds)]).await;
    assert_eq!(name_servers(&harness, "alpha-name.test"), ["ns1.alpha-name.test", "ns2.alpha-name.test"]);
    do_job(&harness, "/hosts/ns2.alpha-name.test/update", &[("addresses", "192.0.2.3")]).await;
    assert!(find_host(&harness, "ns2.alpha-name.test").unwrap().has_addresses(&[[192, 0, 2, 3].into()]));
    for ds in [format!("{old_ds}\n{new_ds}"), new_ds] {
        do_job(&harness, &format!("{page}/update"), &[("ds", &ds)]).await;
    }
    let signed = harness.domain("alpha-name.test");
    assert_eq!(Vec::from_iter(signed.ds.iter().map(|ds| ds.key_tag)), [2]);

    do_job(&harness, &format!("{page}/renew"), &[("years", "2")]).await;
    assert_eq!(harness.domain("alpha-name.test").expiry, signed.expiry.plus_years(2));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_domain_gets_a_code_and_is_deleted_with_its_host_and_restored() {
    let harness = Harness::with_old_domains(&["old.example"]);
    let clerk = clerk(&harness);
    let page = "/domains/old.example";
    let form = clerk.get(&format!("{page}/code")).await;
    let code = last_form(&form).fields.into_iter().find(|field| field.name == "code").unwrap().value.unwrap();
    assert_has(&confirm(clerk, fill(clerk, &form, &[]).await).await, &[&code]);
    approve(&harness, "/approvals/1").await;
    assert!(harness.domain("old.example").authinfo.is_some());

    // The menu keeps the deletion, and its page says what comes first.
    do_job(&harness, &format!("{page}/update"), &[("servers", "ns.old.example 192.0.2.1")]).await;
    let delete = format!("{page}/delete");
    assert_has(&clerk.get(page).await, &[&delete]);
    assert_has(&clerk.get(&delete).await, &["ns.old.example first", "Remove it from the name servers"]);
    do_job(&harness, &format!("{page}/update"), &[("servers", "")]).await;
    do_job(&harness, "/hosts/ns.old.example?form=delete", &[]).await;
    do_job(&harness, &delete, &[]).await;
    assert!(harness.domain("old.example").stage.is_deleted());

    do_job(&harness, &format!("{page}/restore"), &[("report", "The registrant has changed their mind.")])
        .await;
    assert_eq!(harness.domain("old.example").stage, DomainStage::Active);
}

fn letter<'a>(arrived: &'a str, more: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
    let usual = [
        ("domain", "www.alpha-name.test"),
        ("arrived", arrived),
        ("kind", "authority"),
        ("ground", "crime"),
        ("wants-name", "yes"),
        ("wants-address", "yes"),
        ("name", "Police of Delft"),
        ("why", "letter 33/27"),
    ];
    [&usual[..], more].concat()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_letter_is_due_from_its_arrival_and_staff_get_the_data_for_the_answer() {
    let harness = disclosure_requests::setup();
    let desk = Browser { harness: &harness, user: "desk" };
    assert_has(&desk.get("/disclosure").await, &["/disclosure/enter"]);
    assert_lacks(&harness.get("auditor", "/disclosure").await, &["/disclosure/enter"]);

    let arrived = harness::START.plus_ms(-2 * DAY_MS);
    let review = fill(desk, &desk.get("/disclosure/enter").await, &letter(&arrived.date(), &[])).await;
    assert_has(&review, &["Police of Delft", "letter 33/27"]);
    let entered = confirm(desk, review).await;
    let (number, request) = disclosure::list_open(&harness.view(), 1).unwrap().remove(0);
    assert_eq!(request.due(), Some(arrived.plus_ms(72 * HOUR_MS)));
    let path = format!("/disclosure/{number}");
    assert!(entered.location.starts_with(&path), "{}", entered.location);
    assert_has(&desk.get("/disclosure").await, &["23 hours left", "by letter"]);

    let decision = [("wants-name", "yes"), ("reason", "the letter is real")];
    confirm(desk, harness.post("desk", &format!("{path}/propose"), &decision).await).await;
    let request = disclosure::by_number(&harness.view(), number).unwrap().unwrap();
    assert_eq!(request.state(), DisclosureState::Granted);
    assert_has(&desk.get(&path).await, &["You send the answer"]);
    let revealed = harness.post("desk", &format!("{path}/look"), &[("reason", "to answer")]).await;
    assert_has(&revealed, &["Person of alpha"]);
    assert_lacks(&revealed, &["1 alpha Street"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_form_of_a_letter_says_what_is_wrong_and_what_the_policy_answers() {
    let harness = disclosure_requests::setup();
    let desk = Browser { harness: &harness, user: "desk" };
    let form = desk.get("/disclosure/enter").await;
    let today = harness.now().date();
    for (field, text, expected) in [
        ("arrived", "2027-01-01", "last 180 days"),
        ("arrived", "2025-01-01", "last 180 days"),
        ("domain", "shop.invalid", "Enter a domain under"),
        ("domain", "alpha-asked.secure", "no legal bases"),
        ("email", "police", "valid email address"),
        ("name", "", "on one line"),
    ] {
        let page = fill(desk, &form, &letter(&today, &[(field, text)])).await;
        assert!(page.status == 422 && describe(&page).contains(expected), "{text}: {}", describe(&page));
        assert_has(&page, &["letter 33/27"]);
    }

    let secret = fill(desk, &form, &letter(&today, &[("quiet", "yes")])).await;
    assert_eq!(secret.status, 422);
    assert_has(&secret, &["allows no secrecy"]);
    assert_lacks(&fill(desk, &form, &letter(&today, &[])).await, &["allows no secrecy"]);

    let uncovered = fill(desk, &form, &letter(&today, &[("kind", "anyone")])).await;
    assert_has(&uncovered, &["will be denied at once"]);
    let entered = confirm(desk, uncovered).await;
    assert_has(&desk.get(&entered.location).await, &["You send the answer"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_see_the_organisation_of_a_legal_person_only() {
    let harness = Harness::new();
    for (kind, is_shown) in [("natural", false), ("legal", true)] {
        let fields = [("org", "Ministry of Health"), ("registrant_kind", kind)];
        let review = harness.post("alpha-owner", "/contacts/alpha-owner/update", &fields).await;
        crate::harness::confirm(&harness, "alpha-owner", &review).await;
        let page = harness.get(CLERK, "/contacts/alpha-owner").await;
        assert_eq!(page.text.contains("Ministry of Health"), is_shown, "{kind}");
    }
}
