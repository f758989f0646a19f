//! The audit log's selection, objects as of an instant, and the alarm for mass changes.

use crate::{
    billing::payments::advance_days,
    harness::{Harness, assert_has, assert_lacks, confirm, hidden_field},
};
use registry::{
    Actor, Command, DAY_MS, ObjectKind,
    audit::{history::history, mass_changes::FLOOR, selection::ChangeSelection},
    auth::{Tenant, UserSuspend},
    billing::{ManualEntry, Money},
    bulk::{self, BulkRunner, BulkStart, BulkWork},
    contact::ContactDelete,
    domain::{DomainAddRem, DomainDelete, DomainUpdate, NameServers},
    host::{HostAddRem, HostCreate, HostDelete, HostUpdate},
    registrar::RegistrarSuspend,
};

fn alpha(harness: &Harness) -> Actor {
    Actor::Registrar(harness.registrar("alpha").0)
}

/// Registers a domain of alpha on its host.
fn delegate(harness: &Harness, name: &str) {
    harness.operate(Harness::create_domain(name, "alpha"));
    let hosts = NameServers::Objects(vec!["ns1.alpha-dns.example".into()]);
    let add = DomainAddRem { hosts, ..DomainAddRem::default() };
    let update = DomainUpdate { name: name.into(), add, ..DomainUpdate::default() };
    harness.run_ok(&alpha(harness), Command::DomainUpdate(Box::new(update)));
}

fn rename_host(harness: &Harness) {
    let new_name = Some("ns2.alpha-dns.example".into());
    let update = HostUpdate { name: "ns1.alpha-dns.example".into(), new_name, ..HostUpdate::default() };
    harness.run_ok(&alpha(harness), Command::HostUpdate(Box::new(update)));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_mass_change_is_in_the_inbox_of_staff_and_of_its_registrar() {
    let harness = Harness::new();
    for n in 0..FLOOR {
        delegate(&harness, &format!("name{n}.example"));
    }
    let task = "Check unusually many changes by";
    assert!(!harness.get("administrator", "/").await.text.contains(task));

    harness.advance(1000);
    rename_host(&harness);
    let link = format!("/journal?registrar=alpha&since={}", harness.now());
    for user_name in ["administrator", "alpha-owner"] {
        assert_has(&harness.get(user_name, "/").await, &[task, "/journal?registrar=alpha"]);
        let page = harness.get(user_name, &link).await;
        assert_has(&page, &["ns1.alpha-dns.example"]);
        assert_lacks(&page, &["name49.example"]);
    }
    assert!(!harness.get("beta-owner", "/").await.text.contains(task));
    assert!(!harness.get("beta-owner", &link).await.text.contains("ns1.alpha-dns.example"));
    assert_eq!(harness.get("administrator", "/journal?since=soon").await.status, 422);

    assert_lacks(&harness.get("alpha-owner", &link).await, &["/alarms/close"]);
    let since = hidden_field(&harness.get("administrator", &link).await, "since");
    let fields = [("registrar", "alpha"), ("since", &since), ("reason", "it was planned")];
    confirm(&harness, "administrator", &harness.post("administrator", "/alarms/close", &fields).await).await;
    assert_lacks(&harness.get("administrator", "/").await, &[task]);
    assert_has(&harness.get("administrator", &link).await, &["Closed"]);
}

/// Runs an undo of alpha's changes to its end. Returns how many changes it has made.
fn undo(harness: &Harness, by: &Actor, selection: ChangeSelection) -> u64 {
    let selection = ChangeSelection { registrar: alpha(harness).registrar(), ..selection };
    let work = BulkWork::Undo { selection, excluded: Vec::new() };
    let order = BulkStart::new(work, harness.index());
    harness.run_ok(by, Command::BulkStart(Box::new(order)));

    let number = bulk::running(&harness.view()).unwrap()[0];
    let mut runner = BulkRunner::new(&harness.view(), number).unwrap();
    while let Some(step) = runner.next_step(&harness.view(), &harness.keys, || [4; 12]).unwrap() {
        harness.run_ok(&Actor::System, Command::BulkStep(Box::new(step)));
    }
    bulk::by_number(&harness.view(), number).unwrap().unwrap().changed
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_an_undo_of_its_changes_makes_an_alarm_less_urgent() {
    let harness = Harness::new();
    for n in 0..FLOOR {
        delegate(&harness, &format!("name{n}.example"));
    }
    let hold = hold_in_bulk(&harness).await;
    harness.advance(1000);
    rename_host(&harness);
    let task = "Check unusually many changes by";

    let unrelated = ChangeSelection { bulk: Some(hold), ..ChangeSelection::default() };
    assert_eq!(undo(&harness, &alpha(&harness), unrelated), 1);
    assert_has(&harness.get("alpha-owner", "/").await, &[task]);

    let staff = Actor::operator("root").with_reason("stolen password");
    let all = ChangeSelection { since: Some(harness.now()), ..ChangeSelection::default() };
    assert_eq!(undo(&harness, &staff, ChangeSelection { token: Some("unused".into()), ..all.clone() }), 0);
    assert_has(&harness.get("alpha-owner", "/").await, &[task]);

    undo(&harness, &staff, all);
    assert_lacks(&harness.get("alpha-owner", "/").await, &[task]);
}

/// Returns the number of the bulk action, as the audit log shows it.
async fn hold_in_bulk(harness: &Harness) -> u64 {
    let preview =
        harness.post("alpha-engineer", "/bulk", &[("names", "alpha-name.test"), ("act", "hold")]).await;
    confirm(harness, "alpha-engineer", &preview).await;
    let log = harness.get("administrator", "/journal?registrar=alpha&change=statuses").await.text;
    let (_, rest) = log.split_once("/journal?bulk=").unwrap();
    String::from_iter(rest.chars().take_while(char::is_ascii_digit)).parse().unwrap()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_audit_log_finds_a_bulk_action_by_its_number() {
    let harness = Harness::new();
    let number = hold_in_bulk(&harness).await;
    let csv = harness.get("administrator", &format!("/journal?bulk={number}&as=csv")).await.text;
    assert!(csv.lines().count() == 2 && csv.contains("alpha-name.test"), "{csv}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_deleted_domain_has_a_history_and_a_past_for_staff_and_its_sponsor() {
    let harness = Harness::new();
    delegate(&harness, "gone.example");
    let path = format!("/domains/gone.example/history?at={}", harness.now());
    harness.advance(1000);
    rename_host(&harness);
    let delete = DomainDelete { name: "gone.example".into(), cltrid: None };
    harness.run_ok(&alpha(&harness), Command::DomainDelete(delete));

    for user_name in ["administrator", "alpha-owner"] {
        assert_has(&harness.get(user_name, "/domains/gone.example/history").await, &["Deleted"]);
        let page = harness.get(user_name, &path).await.text;
        let state =
            page.split_once("The stored fields").unwrap().1.split_once("State at an earlier").unwrap().0;
        assert!(state.contains("ns1.alpha-dns.example") && !state.contains("ns2."), "{state}");
    }
    assert_eq!(harness.get("beta-owner", &path).await.status, 404);
    let earlier = format!("/domains/gone.example/history?at={}", harness.now().plus_ms(-DAY_MS));
    assert_has(&harness.get("administrator", &earlier).await, &["no record of it"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn past_personal_data_needs_a_reason_and_leaves_an_audit_entry() {
    let harness = Harness::new();
    let handle = harness.add_contact("former", "alpha");
    let path = format!("/contacts/{handle}/history");
    let then = harness.now().to_string();
    let reveal =
        async |reason: &str| harness.post("support", &path, &[("as_of", &then), ("reason", reason)]).await;

    for page in [harness.get("support", &format!("{path}?at={then}")).await, reveal("").await] {
        assert!(page.text.contains("Reveal data") && !page.text.contains("Person of"), "{}", page.text);
    }
    let before = harness.index();
    assert_has(&reveal("ticket 5").await, &["Person of former"]);
    assert_eq!(harness.index(), before + 1);

    // Former data is kept by default.
    harness.advance(1000);
    harness.run_ok(&alpha(&harness), Command::ContactDelete(ContactDelete { handle }));
    let page = reveal("ticket 6").await;
    assert!(page.status == 200 && page.text.contains("Person of"), "{}", page.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_audit_log_leads_to_the_history_of_a_deleted_host() {
    let harness = Harness::new();
    let name = "ns.gone.example.net";
    let create = HostCreate { name: name.into(), addresses: Vec::new(), sponsor: None };
    harness.run_ok(&alpha(&harness), Command::HostCreate(Box::new(create)));
    harness.run_ok(&alpha(&harness), Command::HostDelete(HostDelete { name: name.into() }));

    let path = format!("/hosts/{name}/history");
    assert_has(&harness.get("administrator", "/journal?registrar=alpha").await, &[path.as_str()]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_history_tab_outlasts_its_object() {
    let harness = Harness::new();
    let name = "ns.gone.example.net";
    let create = HostCreate { name: name.into(), addresses: Vec::new(), sponsor: None };
    let handle = harness.add_contact("gone", "alpha");
    harness.operate(Harness::create_domain("gone.example", "alpha"));
    for command in [
        Command::HostCreate(Box::new(create)),
        Command::HostDelete(HostDelete { name: name.into() }),
        Command::ContactDelete(registry::contact::ContactDelete { handle: handle.clone() }),
        Command::DomainDelete(registry::domain::DomainDelete { name: "gone.example".into(), cltrid: None }),
    ] {
        harness.run_ok(&alpha(&harness), command);
    }

    for object in
        [format!("/hosts/{name}"), format!("/contacts/{handle}"), "/domains/gone.example".to_owned()]
    {
        for path in [format!("{object}/history"), format!("{object}?tab=history")] {
            for user_name in ["administrator", "alpha-owner"] {
                assert_has(&harness.get(user_name, &path).await, &["Deleted"]);
            }
            assert_eq!(harness.get("beta-owner", &path).await.status, 404, "{path}");
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_made_up_cursor_leads_into_no_other_history() {
    let harness = Harness::new();
    rename_host(&harness);
    let name = "ns2.alpha-dns.example";
    let page = history(&harness.view(), Tenant::Registry, ObjectKind::Host, name, None, 1).unwrap();

    // The cursor of a registrar's history has no sponsor that could give it away.
    harness
        .operate(Command::RegistrarSuspend(RegistrarSuspend { handle: "alpha".into(), note: String::new() }));
    let account =
        history(&harness.view(), Tenant::Registry, ObjectKind::Registrar, "alpha", None, 1).unwrap();

    for (path, cursor) in [("/hosts/ns1.beta-dns.example", page.next), ("/registrars/beta", account.next)] {
        let url = format!("{path}?tab=history&from={}", cursor.unwrap());
        assert_eq!(harness.get("beta-owner", &url).await.status, 404, "{path}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_pages_through_a_long_history() {
    let harness = Harness::new();
    let name = "ns1.alpha-dns.example";
    for _ in 0..25 {
        let status = vec!["clientDeleteProhibited".to_owned()];
        let change = HostAddRem { statuses: status, ..HostAddRem::default() };
        let add = HostUpdate { name: name.into(), add: change.clone(), ..HostUpdate::default() };
        let remove = HostUpdate { name: name.into(), rem: change, ..HostUpdate::default() };
        for update in [add, remove] {
            harness.run_ok(&alpha(&harness), Command::HostUpdate(Box::new(update)));
        }
    }

    let path = format!("/hosts/{name}?tab=history");
    let first = harness.get("alpha-owner", &path).await;
    assert_lacks(&first, &["192.0.2.7"]);
    let cursor = first.text.split_once("from=").unwrap().1.split('"').next().unwrap();
    assert_has(&harness.get("alpha-owner", &format!("{path}&from={cursor}")).await, &["192.0.2.7"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_does_not_learn_who_of_staff_suspended_its_user() {
    let harness = Harness::new();
    let suspend = UserSuspend { name: "alpha-engineer".into() };
    harness.operate(Command::UserSuspend(suspend));
    assert_has(&harness.get("administrator", "/people/alpha-engineer").await, &["Suspended by"]);
    assert_lacks(&harness.get("alpha-owner", "/people/alpha-engineer").await, &["Suspended by"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_audit_log_finds_a_suspension_by_its_registrar_its_words_and_its_approver() {
    let harness = Harness::new();
    harness.operate(crate::harness::add_user("second", registry::auth::Role::Administrator, None));
    harness.log_in("second", 10);
    let review = harness.post("administrator", "/registrars/beta/suspend", &[("reason", "unpaid")]).await;
    confirm(&harness, "administrator", &review).await;
    confirm(&harness, "second", &harness.get("second", "/approvals/1").await).await;

    for query in ["registrar=beta", "registrar=beta&sort=time", "q=Suspended", "q=unpaid", "q=second+beta"] {
        let page = harness.get("auditor", &format!("/journal?{query}")).await;
        assert_eq!(page.text.matches("Registrar suspended").count(), 1, "{query}: {}", page.text);
        assert_has(&page, &["Approved by", "approved by second"]);
    }
    for query in ["registrar=alpha", "registrar=beta&user=finance"] {
        assert_lacks(&harness.get("auditor", &format!("/journal?{query}")).await, &["Registrar suspended"]);
    }
    assert_lacks(&harness.get("auditor", "/journal").await, &["registrar_suspend"]);
    let csv = harness.get("auditor", "/journal?registrar=beta&as=csv").await;
    assert!(
        csv.text.lines().any(|line| line.contains("unpaid") && line.ends_with(",second")),
        "{}",
        csv.text
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_audit_log_names_the_registrar_of_an_invoice() {
    let harness = Harness::new();
    let money = Money::parse("-10.00 EUR").unwrap();
    let entry = ManualEntry { registrar: "alpha".into(), money, corrects: None, invoice: None };
    harness.run_ok(&Actor::operator("test").with_reason("fee"), Command::ManualEntry(entry));
    advance_days(&harness, 32);

    let reviewed = hidden_field(&harness.get("finance", "/close-month?month=2026-01").await, "reviewed");
    harness.post("finance", "/close-month", &[("month", "2026-01"), ("reviewed", &*reviewed)]).await;

    harness.log_in("auditor", 1_000_000_000);
    let page = harness.get("auditor", "/journal?q=2026-01+EUR").await;
    assert_has(&page, &[&format!("2026-01 EUR of {}", harness.registrar("alpha").1.profile.name)]);
    assert_lacks(&page, &["of registrar"]);
}
