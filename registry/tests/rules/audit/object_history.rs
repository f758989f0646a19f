//! Tests histories: newest change first, back through deletions and earlier objects of the same name.

use crate::{
    fixture::*,
    key_rotation::{activate, propose, retire, unset_authinfo},
    refusals::domain_lifecycle::{delete, renew},
};
use registry::{
    Actor, Command, ObjectKind, Refusal,
    audit::{
        self,
        history::{ChangeKind, HistoryEntry, PAGE_MAX, history},
    },
    auth::Tenant,
    domain::DomainAddRem,
    engine::record_with_history::change_chain,
    host::HostDelete,
    tld::{self, PolicySet, Tld},
    types::authinfo::NewAuthInfo,
};

fn all(fixture: &Fixture, kind: ObjectKind, name: &str) -> Vec<HistoryEntry> {
    let page = history(&fixture.view(), Tenant::Registry, kind, name, None, PAGE_MAX).unwrap();
    assert_eq!(page.next, None);
    page.entries
}

/// `VERB by WHO: CHANGES`
fn lines(fixture: &Fixture, kind: ObjectKind, name: &str) -> Vec<String> {
    let line = |entry: &HistoryEntry| {
        let changes: Vec<String> = entry.changes.iter().map(ToString::to_string).collect();
        format!("{} by {}: {}", entry.command, entry.by, changes.join("; "))
    };
    all(fixture, kind, name).iter().map(line).collect()
}

fn servers(hosts: &[&str]) -> DomainAddRem {
    DomainAddRem { hosts: name_servers(hosts), ..DomainAddRem::default() }
}

fn secret(text: &str) -> NewAuthInfo {
    NewAuthInfo::for_import(&keys(), [1; 16], &format!("{text}-Zk3vT9qLw2Xr7Ny4Hc8Bd1")).unwrap()
}

#[test]
fn domain_history_shows_actor_changes_and_reason() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.advance(DAY);
    fixture.done(&ALPHA, renew("A.example", "2027-01-01", 2));
    fixture.done(&ALPHA, edit_domain("a.example", |u| u.authinfo = Some(secret("2fooBAR"))));
    fixture.refused(&BETA, create(domain("a.example")));
    let lawyer = Actor::operator("eve").with_reason("court order 7");
    fixture.done(&lawyer, edit_domain("a.example", |u| u.add.statuses.push("serverHold".into())));
    fixture.operate(move_domain("a.example", "beta"));
    let at = "2026-01-02T00:00:00.000Z";
    assert_eq!(
        lines(&fixture, ObjectKind::Domain, "A.EXAMPLE"),
        [
            format!(
                "domain_move by operator (test): sponsor alpha -> beta; \
                 transfer none -> to beta, completed by the registry on {at}; authInfo changed"
            ),
            "domain_update by operator (eve): statuses none -> serverHold".into(),
            "domain_update by alpha: authInfo changed".into(),
            "domain_renew by alpha: expiry 2027-01-01T00:00:00.000Z -> 2029-01-01T00:00:00.000Z".into(),
            "domain_create by alpha: sponsor none -> alpha; expiry none -> 2027-01-01T00:00:00.000Z; \
             stage none -> active"
                .into(),
        ]
    );
    let entries = all(&fixture, ObjectKind::Domain, "a.example");
    assert_eq!((&*entries[1].reason, &*entries[3].object), ("court order 7", "A.example"));
    assert_eq!((entries[0].change_kind, entries[4].change_kind), (ChangeKind::Changed, ChangeKind::Created));
}

#[test]
fn history_includes_earlier_registrations() {
    let fixture = Fixture::new();
    for life in 0..3 {
        let by = if life == 1 { &BETA } else { &ALPHA };
        fixture.done(by, create(domain("a.example")));
        fixture.advance(SECOND);
        fixture.done(by, delete("a.example"));
    }
    let entries = all(&fixture, ObjectKind::Domain, "a.example");
    let reported: Vec<_> =
        entries.iter().map(|entry| (entry.change_kind, entry.by.registrar().unwrap_or("system"))).collect();
    let life = |by| [(ChangeKind::Deleted, by), (ChangeKind::Created, by)];
    assert_eq!(reported, [life("alpha"), life("beta"), life("alpha")].concat());
    let sponsor = entries[2].changes.iter().find(|change| change.field == "sponsor").unwrap();
    assert_eq!(sponsor.to_string(), "sponsor beta -> none");
    fixture.done(&GAMMA, create(domain("a.example")));
    assert_eq!(all(&fixture, ObjectKind::Domain, "a.example").len(), 7);
}

#[test]
fn hosts_that_are_gone_still_have_a_name_and_a_history() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    fixture.done(&ALPHA, create_host("ns2.a.example", &["208.77.190.197"]));
    fixture.done(&BETA, create(domain("b.example")));
    fixture.done(&BETA, edit_domain("b.example", |u| u.add = servers(&["ns1.a.example", "ns2.a.example"])));
    fixture.done(&BETA, edit_domain("b.example", |u| u.rem = servers(&["ns2.a.example"])));
    fixture.done(&ALPHA, Command::HostDelete(HostDelete { name: "ns2.a.example".into() }));
    assert_eq!(
        lines(&fixture, ObjectKind::Domain, "b.example")[..2],
        [
            "domain_update by beta: name servers ns1.a.example, ns2.a.example -> ns1.a.example",
            "domain_update by beta: name servers none -> ns1.a.example, ns2.a.example",
        ]
    );
    assert_eq!(
        lines(&fixture, ObjectKind::Host, "ns2.a.example"),
        [
            "host_delete by alpha: name ns2.a.example -> none; sponsor alpha -> none; addresses 208.77.190.197 -> none; below a.example -> none",
            "host_create by alpha: name none -> ns2.a.example; sponsor none -> alpha; addresses none -> 208.77.190.197; below none -> a.example",
        ]
    );
}

#[test]
fn a_host_that_was_renamed_keeps_its_history_and_that_of_the_name() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    fixture.done(&ALPHA, create_host("ns2.a.example", &["208.77.190.197"]));
    fixture.done(&ALPHA, Command::HostDelete(HostDelete { name: "ns2.a.example".into() }));
    fixture.done(&ALPHA, rename_host("ns1.a.example", "ns2.a.example"));
    let whole = all(&fixture, ObjectKind::Host, "ns2.a.example");
    let commands: Vec<_> =
        whole.iter().map(|entry| (entry.command.as_str(), entry.object.as_str())).collect();
    let old = "ns1.a.example";
    let new = "ns2.a.example";
    assert_eq!(
        commands,
        [("host_update", old), ("host_create", old), ("host_delete", new), ("host_create", new)]
    );
    assert_eq!(whole[0].changes[0].to_string(), "name ns1.a.example -> ns2.a.example");
    let mut entries = Vec::new();
    let mut from = None;
    for _ in &whole {
        let page =
            history(&fixture.view(), Tenant::Registry, ObjectKind::Host, new, from.as_deref(), 1).unwrap();
        entries.extend(page.entries);
        from = page.next;
    }
    assert_eq!((entries, from), (whole, None));
}

#[test]
fn history_includes_scheduled_tasks() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.set(START.plus_years(1).plus_ms(DAY));
    fixture.tick(500);
    let renewed = &all(&fixture, ObjectKind::Domain, "a.example")[0];
    assert_eq!((&*renewed.command, &*renewed.by.to_string()), ("auto_renew", "system"));
    assert_eq!((renewed.due, renewed.at), (Some(START.plus_years(1)), fixture.now()));
}

#[test]
fn history_shows_no_secrets_or_personal_data() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(set_epp_password("alpha", "other"));
    for epoch in [1, 2] {
        fixture.operate(propose(epoch, 1));
        fixture.operate(activate(epoch, 1));
    }
    let with = registry::contact::ContactCreate { authinfo: secret("2fooBAR"), ..contact("Ada-1") };
    fixture.done(&ALPHA, create_contact(with));
    let (id, _) = registry::contact::by_handle(&fixture.view(), "ada-1").unwrap().unwrap();
    fixture.operate(retire(1, START.plus_ms(DAY)));
    fixture.advance(DAY);
    fixture.done(&Actor::System, unset_authinfo(1, &[], &[id]));
    assert_eq!(
        lines(&fixture, ObjectKind::Contact, "ada-1"),
        ["authinfo_unset by system: authInfo changed", "contact_create by alpha: sponsor none -> alpha"]
    );
    fixture.operate(edit_registrar("alpha", |it| it.url = Some(Some("https://alpha.example".into()))));
    fixture.operate(suspend("alpha", "unpaid"));
    assert_eq!(
        lines(&fixture, ObjectKind::Registrar, "Alpha")[..3],
        [
            "registrar_suspend by operator (test): suspended none -> since 2026-01-02T00:00:00.000Z: unpaid; session resets none -> 1",
            "registrar_update by operator (test): url none -> https://alpha.example",
            "registrar_password by operator (test): password changed",
        ]
    );
}

#[test]
fn tld_policy_can_be_read_at_any_instant() {
    let fixture = Fixture::new();
    let name = registry::DomainName::parse("example").unwrap();
    let zone = || tld::by_name(&fixture.view(), &name).unwrap().unwrap();
    let Tld { policy: old, row, .. } = zone();
    fixture.advance(DAY);
    let policy = tld::Policy { redemption_days: 7, ..old.clone() };
    let set = PolicySet { tld: "example".into(), revision: row, policy: policy.clone(), checked_at: None };
    fixture.operate(Command::PolicySet(Box::new(set)));
    let changed = &lines(&fixture, ObjectKind::Tld, "example")[0];
    assert_eq!(changed, "policy_set by operator (test): redemption_days 30 -> 7");
    let at = |ms| {
        let then =
            change_chain::values_at(&fixture.view(), "example", Some(zone()), START.plus_ms(ms)).unwrap();
        then.and_then(|zone| zone.policy)
    };
    assert_eq!([at(-1), at(0), at(DAY - 1), at(DAY)], [None, Some(old.clone()), Some(old), Some(policy)]);
}

#[test]
fn pages_are_complete_while_the_object_changes() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.done(&ALPHA, delete("a.example"));
    fixture.done(&BETA, create(domain("a.example")));
    for n in 1..8 {
        fixture.done(&BETA, renew("a.example", &START.plus_years(n).date(), 1));
    }
    let whole = all(&fixture, ObjectKind::Domain, "a.example");
    assert_eq!(whole.len(), 10);
    let mut entries = Vec::new();
    let mut from = None;
    loop {
        let page =
            history(&fixture.view(), Tenant::Registry, ObjectKind::Domain, "a.example", from.as_deref(), 3)
                .unwrap();
        assert!(page.entries.len() <= 3);
        entries.extend(page.entries);
        fixture
            .done(&BETA, edit_domain("a.example", |u| u.authinfo = Some(secret(&entries.len().to_string()))));
        from = page.next;
        if from.is_none() {
            break;
        }
    }
    assert_eq!(entries, whole);
}

#[test]
fn unknown_name_and_invalid_cursor_are_refused() {
    let fixture = Fixture::new().with_domain("a.example");
    let ask = |kind, name, from| refusal_of(history(&fixture.view(), Tenant::Registry, kind, name, from, 10));
    assert!(matches!(ask(ObjectKind::Domain, "b.example", None), Refusal::NotFound { .. }));
    assert!(matches!(ask(ObjectKind::Host, "a.example", None), Refusal::NotFound { .. }));
    assert!(matches!(ask(ObjectKind::Domain, "a_", None), Refusal::NameSyntax { .. }));
    for from in ["", "0", "zz", "ü", "00", "0000", &"ff".repeat(99)] {
        assert!(
            matches!(ask(ObjectKind::Domain, "a.example", Some(from)), Refusal::NotFound { .. }),
            "{from}"
        );
    }
}

#[test]
fn preview_matches_the_later_history() {
    let fixture = Fixture::new();
    let steps = [
        (ALPHA, create(domain("a.example"))),
        (ALPHA, renew("a.example", "2027-01-01", 2)),
        (ALPHA, edit_domain("a.example", |u| u.add.statuses.push("clientHold".into()))),
        (operator(), move_domain("a.example", "beta")),
        (BETA, delete("a.example")),
    ];
    for (by, command) in steps {
        let foreseen =
            audit::history::preview_command(&fixture.view(), &by, &command, fixture.now()).unwrap();
        fixture.done(&by, command);
        let reported = all(&fixture, ObjectKind::Domain, "a.example").remove(0);
        let [touched] = &foreseen.objects[..] else { panic!("{foreseen:?}") };
        let [foreseen, made] = [&touched.changes, &reported.changes]
            .map(|all| Vec::from_iter(all.iter().map(ToString::to_string)));
        assert_eq!((touched.change_kind, foreseen), (reported.change_kind, made));
    }
    let refused =
        audit::history::preview_command(&fixture.view(), &ALPHA, &delete("a.example"), fixture.now())
            .unwrap();
    assert!(matches!(refused.outcome, registry::Outcome::Refused(_)) && refused.objects.is_empty());
}
