//! Undo, bulk restore and changes to a portfolio, from the form to the result file.

use crate::harness::{Harness, TestResponse, add_user, assert_has, confirm, hidden_field};
use registry::{
    Actor, Command, ObjectKind,
    auth::{Role, STEP_UP_MS},
    bulk::{BulkAction, BulkField, BulkItem, BulkPosition, BulkRunner, BulkStep, LeftReason},
    domain::{DomainMove, DomainUpdate, NameServers},
    host::{self, HostCreate},
};

const USER: &str = "alpha-engineer";
const STAFF: &str = "administrator";
const NAMES: [&str; 3] = ["one.example", "two.example", "three.example"];
const OLD: &str = "ns.old.example.net";
const SERVER_FORM: &str = "/bulk/portfolio?do=name_server";
const KEPT: &str = "ns.kept.example.net";

/// Its domains are past their grace periods, and have the same two name servers.
async fn harness() -> Harness {
    let harness = Harness::with_old_domains(&NAMES);
    harness.operate(add_user("second", Role::Administrator, None));
    harness.log_in("second", 10);
    set_servers(&harness, &NAMES.join(" "), &format!("{OLD} {KEPT}")).await;
    harness.advance(1000);
    harness
}

async fn submit(harness: &Harness, user: &str, path: &str, fields: &[(&str, &str)]) -> TestResponse {
    confirm(harness, user, &harness.post(user, path, fields).await).await
}

async fn set_servers(harness: &Harness, names: &str, servers: &str) {
    submit(harness, USER, "/bulk", &[("names", names), ("act", "servers"), ("servers", servers)]).await;
}

fn servers(harness: &Harness, name: &str) -> Vec<String> {
    let view = harness.view();
    let hosts = harness.domain(name).hosts;
    let mut names: Vec<_> =
        hosts.iter().map(|id| host::load_linked(&view, *id).unwrap().name.to_string()).collect();
    names.sort();
    names
}

/// Does the work of the leader's job.
fn run_job(harness: &Harness, number: u64) {
    let mut runner = BulkRunner::new(&harness.view(), number).unwrap();
    while let Some(step) = runner.next_step(&harness.view(), &harness.keys, || [4; 12]).unwrap() {
        harness.run_ok(&Actor::System, Command::BulkStep(Box::new(step)));
    }
}

/// The key of each group of an undo's review, with the rest of its row.
fn groups(page: &TestResponse) -> Vec<(&str, &str)> {
    let rows = page.text.split("name=\"group\" value=\"").skip(1);
    rows.map(|rest| rest.split("</tr>").next().unwrap().split_once('"').unwrap()).collect()
}

/// Sends an undo's form with all groups but those that have this value, and confirms its review.
async fn undo(harness: &Harness, user: &str, url: &str, form: &TestResponse, kept: &str) -> TestResponse {
    let reviewed = hidden_field(form, "reviewed");
    let mut fields = vec![("reviewed", reviewed.as_str()), ("reason", "stolen password")];
    let undone = groups(form).into_iter().filter(|(_, row)| !row.contains(kept));
    fields.extend(undone.map(|(key, _)| ("group", key)));
    submit(harness, user, url, &fields).await
}

async fn approve(harness: &Harness) {
    submit(harness, "second", "/approvals/1", &[("say", "grant")]).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_undo_a_selection_but_for_honest_and_unseen_changes() {
    let harness = harness().await;
    let query = format!("registrar=alpha&since={}&change=name_servers", harness.now());
    set_servers(&harness, "one.example two.example", "a.thief.example.net b.thief.example.net").await;
    set_servers(&harness, "three.example", "a.honest.example.net b.honest.example.net").await;
    assert_has(&harness.get(STAFF, &format!("/journal?{query}")).await, &["href=\"/undo?registrar=alpha"]);
    let searched = harness.get(STAFF, &format!("/journal?{query}&q=one")).await;
    assert!(!searched.text.contains("href=\"/undo"), "an undo would take more than the list shows");

    let url = format!("/undo?{query}");
    let form = harness.get(STAFF, &url).await;
    assert_has(&form, &["a.thief.example.net", "a.honest.example.net", "name=\"fees\""]);
    let none = harness.post(STAFF, &url, &[("reviewed", &hidden_field(&form, "reviewed"))]).await;
    assert_has(&none, &["at least one group"]);
    set_servers(&harness, "alpha-dns.example", "a.thief.example.net b.thief.example.net").await;
    assert!(undo(&harness, STAFF, &url, &form, "honest").await.location.starts_with("/approvals/1"));

    assert_has(
        &harness.get("second", "/approvals/1").await,
        &["a.thief.example.net", "left out", "From (UTC)", "runs in the background"],
    );
    approve(&harness).await;
    assert_has(&harness.get(STAFF, "/bulk-actions/1").await, &["Running", "data-live"]);
    run_job(&harness, 1);
    assert_eq!([servers(&harness, "one.example"), servers(&harness, "two.example")], [[KEPT, OLD]; 2]);
    assert_eq!(servers(&harness, "three.example")[0], "a.honest.example.net");
    assert_eq!(servers(&harness, "alpha-dns.example")[0], "a.thief.example.net");

    let result = harness.get(STAFF, "/bulk-actions/1").await;
    assert_has(&result, &["Completed", "stolen password", "Refunds for the deletions are charged again"]);
    let file = harness.get(STAFF, "/bulk-actions/1?as=csv").await;
    assert_has(&file, &["\none.example,domain,delegation,changed,"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_result_advises_to_move_a_domain_back_only_while_it_is_away() {
    let harness = harness().await;
    let move_to = |to: &str| {
        let command = Command::DomainMove(DomainMove { name: "one.example".into(), to: to.into() });
        harness.run_ok(&Actor::operator("test").with_reason("agreed"), command);
    };
    let url = format!("/undo?registrar=alpha&since={}&change=name_servers", harness.now());
    set_servers(&harness, "one.example two.example", "a.thief.example.net b.thief.example.net").await;
    move_to("beta");
    undo(&harness, STAFF, &url, &harness.get(STAFF, &url).await, "honest").await;
    approve(&harness).await;
    run_job(&harness, 1);

    let paths = ["/bulk-actions/1", "/bulk-actions/1?as=csv"];
    for path in paths {
        assert_has(&harness.get(STAFF, path).await, &["The registry can move it back"]);
    }
    move_to("alpha");
    for path in paths {
        let page = harness.get(STAFF, path).await.text;
        assert!(page.contains("It has come back") && !page.contains("move it back"), "{page}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_swaps_one_server_in_its_portfolio_and_undoes_that() {
    let harness = harness().await;
    let url = SERVER_FORM;
    let swap = [("remove", OLD), ("add", "ns.new.example.net")];
    let no_names = harness.post(USER, url, &[swap[0], swap[1], ("names", "# one.example")]).await;
    assert_eq!(no_names.status, 422, "a list without names doesn't mean all domains");

    let ds = format!("12345 13 2 {}", "AB".repeat(32));
    submit(&harness, USER, "/domains/one.example/update", &[("ds", &ds)]).await;
    let review = harness.post(USER, url, &swap).await;
    assert_has(&review, &["1 domain has DS records", "+ ns.new.example.net"]);
    assert!(confirm(&harness, USER, &review).await.location.starts_with("/bulk-actions/1?"));
    run_job(&harness, 1);
    assert!(NAMES.iter().all(|name| servers(&harness, name) == [KEPT, "ns.new.example.net"]));
    assert!(servers(&harness, "alpha-dns.example").is_empty(), "it lacks the old server");
    assert_has(&harness.post(USER, url, &swap).await, &["nothing to change"]);

    for path in ["/bulk-actions/1", "/bulk-actions/1?as=csv"] {
        assert_eq!(harness.get("beta-owner", path).await.status, 404);
    }
    for path in ["/bulk-actions", "/undo?bulk=1&registrar=alpha"] {
        let page = harness.get("beta-owner", path).await.text;
        assert!(!page.contains("one.example") && !page.contains(USER), "{page}");
    }

    assert_has(&harness.get(USER, "/bulk-actions").await, &["href=\"/undo?bulk=1\""]);
    let form = harness.get(USER, "/undo?bulk=1").await;
    assert!(!form.text.contains("name=\"fees\""));
    undo(&harness, USER, "/undo?bulk=1", &form, "honest").await;
    run_job(&harness, 2);
    assert!(NAMES.iter().all(|name| servers(&harness, name) == [KEPT, OLD]));
    for path in ["/bulk-actions", "/bulk-actions/1"] {
        let page = harness.get(USER, path).await.text;
        assert!(page.contains(">Undone<") && !page.contains("href=\"/undo?bulk=1\""), "{page}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn removing_the_last_name_server_names_the_domains_that_stop_working() {
    let harness = harness().await;
    set_servers(&harness, "one.example", OLD).await;
    let review = harness.post(USER, SERVER_FORM, &[("remove", OLD)]).await;
    assert_has(&review, &["stop working for one.example."]);

    confirm(&harness, USER, &review).await;
    assert_has(&harness.get(USER, "/bulk-actions/1").await, &["− ns.old.example.net"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_cancels_its_job_and_nobody_else() {
    let harness = harness().await;
    submit(&harness, USER, SERVER_FORM, &[("remove", OLD), ("add", "ns.new.example.net")]).await;
    let url = "/bulk-actions/1/cancel";
    assert_has(&harness.get(USER, "/bulk-actions/1").await, &[url]);
    assert_eq!(harness.get("beta-owner", url).await.status, 404);

    confirm(&harness, USER, &harness.get(USER, url).await).await;
    let page = harness.get(USER, "/bulk-actions/1").await;
    assert!(page.text.contains("Cancelled") && !page.text.contains(url), "{}", page.text);
    assert_eq!(servers(&harness, "one.example"), [KEPT, OLD]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn replacing_a_contact_says_what_a_new_registrant_causes() {
    let harness = Harness::new();
    let new = harness.add_contact("buyer", "alpha");
    let fields = [("old", "alpha-owner"), ("new", new.as_str()), ("tld", "test")];
    let review = harness.post(USER, "/bulk/portfolio?do=contact", &fields).await;
    assert_has(
        &review,
        &["1 domain gets another registrant", "href=\"/contacts/alpha-owner\"", "Person of alpha"],
    );
    confirm(&harness, USER, &review).await;
    run_job(&harness, 1);

    let (id, _) = harness.contact(&new);
    let changed = harness.domain("alpha-name.test");
    assert!(changed.registrant == Some(id) && changed.contacts.iter().all(|(_, contact)| *contact == id));
    assert_ne!(harness.domain("alpha-asked.secure").registrant, Some(id));

    // A session alone doesn't change a whole portfolio.
    harness.advance(STEP_UP_MS);
    let fields = [("old", new.as_str()), ("new", "alpha-owner")];
    assert_has(&submit(&harness, USER, "/bulk/portfolio?do=contact", &fields).await, &["action=\"/prove\""]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn deletions_are_restored_in_bulk_by_staff_or_undone_by_their_registrar() {
    let harness = harness().await;
    let is_deleted = |name: &str| harness.domain(name).stage.is_deleted();
    let deleted = submit(&harness, USER, "/bulk", &[("names", &NAMES.join(" ")), ("act", "delete")]).await;
    let number = deleted.text.split_once("/undo?bulk=").unwrap().1.split('"').next().unwrap();
    let undo_url = format!("/undo?bulk={number}");
    assert_has(&harness.get(USER, "/bulk-actions").await, &[&undo_url, NAMES[0], NAMES[1], NAMES[2]]);

    let url = "/bulk/portfolio?do=restore";
    assert!(!harness.get(USER, url).await.text.contains("name=\"free\""));
    let fields = [("registrar", "alpha"), ("names", "one.example"), ("free", "yes"), ("reason", "a mistake")];
    submit(&harness, STAFF, url, &fields).await;
    assert_has(&harness.get("second", "/approvals/1").await, &["Restore domains: alpha", "waives all fees"]);
    approve(&harness).await;
    run_job(&harness, 1);
    assert_eq!(NAMES.map(is_deleted), [false, true, true]);
    assert_has(&harness.get(STAFF, "/bulk-actions/1").await, &["waives all fees"]);

    undo(&harness, USER, &undo_url, &harness.get(USER, &undo_url).await, "honest").await;
    run_job(&harness, 2);
    assert_eq!(NAMES.map(is_deleted), [false; 3]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_a_signed_in_user_can_send_the_large_forms_of_a_job() {
    let harness = harness().await;
    let others = (1..5000).map(|n| format!("{n:a>50}.example"));
    let names = Vec::from_iter(others.chain([NAMES[0].to_owned()])).join("\r\n");
    let review = harness.post(USER, SERVER_FORM, &[("remove", OLD), ("names", &names)]).await;
    assert!(hidden_field(&review, "ticket").len() > 256 << 10, "an ordinary form has room for it");
    assert!(confirm(&harness, USER, &review).await.location.starts_with("/bulk-actions/1?"));

    // Empty fields are dropped. So a visitor's form that is read is small enough to be kept for the sign-in.
    let status = async |user: &str, path: &str, bytes: usize| {
        let body = format!("ticket=none{}", "&".repeat(bytes));
        harness.request(user, "POST", path, body, &[("sec-fetch-site", "same-origin")]).await.status
    };
    for path in ["/apply", SERVER_FORM, "/bulk/transfer"] {
        assert_eq!(status("", path, 100).await, 422, "{path}");
        assert_eq!(status("", path, 256 << 10).await, 303, "{path}");
        assert_eq!(status("no-session", path, 256 << 10).await, 303, "{path}");
        assert_ne!(status(USER, path, 256 << 10).await, 413, "{path}");
        assert_eq!(status(USER, path, 4 << 20).await, 413, "{path}");
    }
    assert_eq!(status(USER, "/undo", 256 << 10).await, 413);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_result_file_is_streamed_with_all_rows() {
    let count: u64 = test_support::by_size(21_000, 100_000);
    let harness = harness().await;
    submit(&harness, USER, SERVER_FORM, &[("remove", OLD)]).await;
    let name = |n: u64| format!("n{n:09}.example");
    let item = |n: &u64| {
        let field = BulkField::Delegation;
        let position = BulkPosition { field, kind: ObjectKind::Domain, object: name(*n), is_change: false };
        BulkItem { position, action: BulkAction::Leave(LeftReason::Gone) }
    };
    let mut remaining = count;
    for batch in Vec::from_iter(0..count).chunks(BulkStep::ITEMS_MAX) {
        remaining -= batch.len() as u64;
        let step = BulkStep { job: 1, items: batch.iter().map(item).collect(), remaining };
        harness.run_ok(&Actor::System, Command::BulkStep(Box::new(step)));
    }

    assert_has(&harness.get(USER, "/bulk-actions/1").await, &["Completed", "The CSV file lists them all"]);
    let file = harness.get(USER, "/bulk-actions/1?as=csv").await;
    assert!(!file.headers.contains_key("content-length"), "it was built before it was sent");
    let listed = file.text.lines().skip(1).map(|line| line.split(',').next().unwrap());
    assert!(listed.eq((0..count).map(name)), "{} lines", file.text.lines().count());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn groups_stay_excluded_while_staff_page_through_more_than_a_thousand() {
    let harness = harness().await;
    let url = format!("/undo?registrar=alpha&since={}&change=name_servers", harness.now());
    let alpha = Actor::Registrar(harness.domain("one.example").sponsor);
    let mut old = OLD.to_owned();
    for n in 0..1010 {
        let new = format!("ns{n}.thief.example.net");
        let create = HostCreate { name: new.clone(), addresses: Vec::new(), sponsor: None };
        harness.run_ok(&alpha, Command::HostCreate(Box::new(create)));
        let mut update = DomainUpdate { name: "one.example".into(), ..DomainUpdate::default() };
        update.rem.hosts = NameServers::Objects(vec![old]);
        update.add.hosts = NameServers::Objects(vec![new.clone()]);
        harness.run_ok(&alpha, Command::DomainUpdate(Box::new(update)));
        old = new;
    }

    let without_first_group = async |url: &str, page: &TestResponse, last: (&str, &str)| {
        let reviewed = hidden_field(page, "reviewed");
        let excluded = hidden_field(page, "excluded");
        let mut fields = vec![("reviewed", reviewed.as_str()), ("excluded", excluded.as_str()), last];
        fields.extend(groups(page).into_iter().skip(1).map(|(key, _)| ("group", key)));
        harness.post(STAFF, url, &fields).await
    };
    let first = harness.get(STAFF, &url).await;
    let second = without_first_group(&url, &first, ("to-page", "1000")).await;
    assert_eq!([groups(&first).len(), groups(&second).len()], [1000, 10]);
    let again = without_first_group(&format!("{url}&skip=1000"), &second, ("to-page", "0")).await;
    assert!(!groups(&again)[0].1.starts_with(" checked") && groups(&again)[1].1.starts_with(" checked"));

    confirm(&harness, STAFF, &without_first_group(&url, &again, ("reason", "stolen password")).await).await;
    approve(&harness).await;
    let job = registry::bulk::by_number(&harness.view(), 1).unwrap().unwrap();
    let registry::bulk::BulkWork::Undo { excluded, .. } = job.order.work else { panic!("it is no undo") };
    let keys = [&first, &second].map(|page| u64::from_str_radix(groups(page)[0].0, 16).unwrap());
    assert!(excluded.len() == 2 && keys.iter().all(|key| excluded.contains(key)), "{excluded:?}");
}
