//! Tests what a registrar sees of a history: its own time as the sponsor, and none of others' users.

use crate::fixture::*;
use registry::{
    Actor, Command, ObjectKind, Refusal,
    audit::history::{HistoryEntry, PAGE_MAX, as_of, history, preview_command},
    auth::{Role, Tenant, UserAdd},
    contact::ContactDelete,
    domain::{DomainTransfer, TransferOp},
    host::{HostDelete, HostUpdate},
    types::authinfo::AuthProof,
};

const HOST: &str = "ns.a.example";

fn entries(fixture: &Fixture, reader: &Actor, kind: ObjectKind, name: &str) -> Vec<HistoryEntry> {
    history(&fixture.view(), reader.tenant(), kind, name, None, PAGE_MAX).unwrap().entries
}

/// `COMMAND by WHO`
fn lines(fixture: &Fixture, reader: &Actor, kind: ObjectKind, name: &str) -> Vec<String> {
    entries(fixture, reader, kind, name).iter().map(|it| format!("{} by {}", it.command, it.by)).collect()
}

#[track_caller]
fn assert_hidden(fixture: &Fixture, reader: &Actor, kind: ObjectKind, name: &str) {
    let refusal = refusal_of(history(&fixture.view(), reader.tenant(), kind, name, None, PAGE_MAX));
    assert!(matches!(refusal, Refusal::NotFound { .. }), "{refusal:?}");
}

fn add_address(address: &str) -> Command {
    let mut update = HostUpdate { name: HOST.into(), ..HostUpdate::default() };
    update.add.addresses.push(address.parse().unwrap());
    Command::HostUpdate(Box::new(update))
}

/// Alpha has made the host and changed it, and staff have moved its domain to beta.
fn with_moved_host() -> Fixture {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.done(&ALPHA, create_host(HOST, &["208.77.190.1"]));
    fixture.done(&ALPHA, add_address("208.77.190.2"));
    fixture.operate(move_domain("a.example", "beta"));
    fixture
}

#[test]
fn a_subordinate_host_gets_a_new_history_with_its_domains_transfer() {
    let fixture = with_moved_host();
    assert!(entries(&fixture, &BETA, ObjectKind::Host, HOST).is_empty());
    assert_hidden(&fixture, &ALPHA, ObjectKind::Host, HOST);

    fixture.done(&BETA, add_address("208.77.190.3"));
    assert_eq!(lines(&fixture, &BETA, ObjectKind::Host, HOST), ["host_update by beta"]);
    assert_eq!(entries(&fixture, &operator(), ObjectKind::Host, HOST).len(), 3);
}

#[test]
fn no_later_command_on_a_host_is_shown_as_its_transfer() {
    let deletion = Command::HostDelete(HostDelete { name: HOST.into() });
    for (command, expected) in [(add_address("208.77.190.3"), None), (deletion, Some("sponsor beta -> none"))]
    {
        let fixture = with_moved_host();
        let mut preview = preview_command(&fixture.view(), &BETA, &command, fixture.now()).unwrap();
        fixture.done(&BETA, command);

        let entry = entries(&fixture, &operator(), ObjectKind::Host, HOST).remove(0);
        for changes in [preview.objects.remove(0).changes, entry.changes] {
            let sponsor = changes.iter().find(|change| change.field == "sponsor");
            assert_eq!(sponsor.map(ToString::to_string).as_deref(), expected);
        }
    }
}

#[test]
fn a_hosts_deletion_belongs_to_the_sponsor_of_its_domain() {
    let fixture = with_moved_host();
    fixture.done(&BETA, Command::HostDelete(HostDelete { name: HOST.into() }));
    assert_eq!(lines(&fixture, &BETA, ObjectKind::Host, HOST), ["host_delete by beta"]);
    assert_hidden(&fixture, &ALPHA, ObjectKind::Host, HOST);
}

#[test]
fn a_reused_name_has_nothing_of_the_earlier_object() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create_contact(contact("ada")));
    let earlier = fixture.now();
    fixture.advance(SECOND);
    fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "ada".into() }));
    assert_hidden(&fixture, &BETA, ObjectKind::Contact, "ada");

    fixture.done(&BETA, create_contact(contact("ada")));
    assert_eq!(lines(&fixture, &BETA, ObjectKind::Contact, "ada"), ["contact_create by beta"]);
    let state = |reader: Actor| as_of(&fixture.view(), reader.tenant(), ObjectKind::Contact, "ada", earlier);
    assert!(state(ALPHA).unwrap().is_some());
    assert_eq!(state(BETA).unwrap(), None);
}

#[test]
fn the_gaining_registrar_reads_neither_the_losers_user_nor_an_earlier_page() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.operate(Command::UserAdd(Box::new(UserAdd {
        name: "hanna".into(),
        role: Role::Owner,
        registrar: Some("alpha".into()),
        until: None,
        certificate: None,
        language: "en".into(),
        password: None,
        totp_secret: None,
        is_program: false,
    })));
    let hanna = Actor::User { registrar: ALPHA.registrar().unwrap(), name: "hanna".into() };
    fixture.done(&hanna, edit_domain("a.example", |update| update.authinfo = Some(strong())));
    fixture.done(&BETA, request_transfer("a.example"));
    let approve = DomainTransfer {
        name: "a.example".into(),
        op: TransferOp::Approve,
        period: None,
        proof: AuthProof::Missing,
    };
    fixture.done(&hanna, Command::DomainTransfer(approve));
    fixture.operate(edit_domain("a.example", |update| update.authinfo = Some(strong())));

    let seen = lines(&fixture, &BETA, ObjectKind::Domain, "a.example");
    assert_eq!(seen, ["domain_update by registry", "domain_transfer by alpha"]);
    assert_eq!(
        lines(&fixture, &operator(), ObjectKind::Domain, "a.example")[1],
        "domain_transfer by alpha (hanna)"
    );

    let view = fixture.view();
    let page =
        |from: Option<&str>| history(&view, BETA.tenant(), ObjectKind::Domain, "a.example", from, 1).unwrap();
    let second = page(page(None).next.as_deref());
    assert_eq!(second.entries[0].command, "domain_transfer");
    assert_eq!(second.next, None);
}

#[test]
fn a_registrar_reads_its_own_account_without_the_note_of_a_suspension() {
    let fixture = Fixture::new();
    fixture.operate(suspend("alpha", "a complaint by beta"));
    let text = |reader: Tenant| {
        format!(
            "{:?}",
            history(&fixture.view(), reader, ObjectKind::Registrar, "alpha", None, 1).unwrap().entries
        )
    };
    assert!(text(Tenant::Registry).contains("a complaint"));
    assert!(!text(ALPHA.tenant()).contains("a complaint"));

    assert_hidden(&fixture, &BETA, ObjectKind::Registrar, "alpha");
    assert_hidden(&fixture, &BETA, ObjectKind::Tld, "example");
}
