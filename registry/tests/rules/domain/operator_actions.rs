//! Tests what the operator does with registrars' objects, and the messages that registrars get.

use crate::{fixture::*, refusals::domain_lifecycle};
use registry::{
    Actor, Command, CommandField, DomainName, Outcome, Refusal, RegistrarId, Reply, contact,
    contact::{ContactDelete, ContactReveal},
    domain,
    domain::DomainCreate,
    engine::tables::BULK_MOVE,
    host,
    host::HostDelete,
    poll::queue,
};
use storage::Read;

pub fn operator_with_reason(reason: &str) -> Actor {
    operator().with_reason(reason)
}

/// Returns all waiting messages of a registrar, and acknowledges them.
fn messages(fixture: &Fixture, by: &Actor) -> Vec<String> {
    let mut all = Vec::new();
    while let Some((id, message, _)) = queue::first(&fixture.view(), by.registrar().unwrap()).unwrap() {
        all.push(message.to_string());
        fixture.done(by, ack(id));
    }
    all
}

#[test]
fn sponsor_is_notified_of_every_operator_action() {
    let fixture = Fixture::new();
    let by = operator_with_reason("case 1207");
    let sponsor = || Some("alpha".to_owned());
    let status = || vec!["serverDeleteProhibited".to_owned()];
    let commands = [
        create(DomainCreate { sponsor: sponsor(), ..domain("a.example") }),
        Command::HostCreate(Box::new(host::HostCreate {
            name: "ns1.a.example".into(),
            addresses: vec!["208.77.190.196".parse().unwrap()],
            sponsor: sponsor(),
        })),
        rename_host("ns1.a.example", "ns2.a.example"),
        Command::HostDelete(HostDelete { name: "ns2.a.example".into() }),
        create_contact(contact::ContactCreate { sponsor: sponsor(), ..contact("sh8013") }),
        edit_contact("sh8013", |it| it.add = status()),
        edit_contact("sh8013", |it| it.rem = status()),
        Command::ContactDelete(ContactDelete { handle: "SH8013".into() }),
    ];
    for command in commands {
        fixture.done(&by, command);
    }
    let message_text = [
        "created a.example",
        "created the host ns1.a.example",
        "changed the host ns2.a.example",
        "deleted the host ns2.a.example",
        "created the contact sh8013",
        "changed the contact sh8013",
        "changed the contact sh8013",
        "deleted the contact sh8013",
    ];
    assert_eq!(
        messages(&fixture, &ALPHA),
        message_text.map(|what| format!("the registry {what}; reason: case 1207"))
    );
    // a registrar gets no messages about its own commands
    fixture.done(&ALPHA, create_contact(contact("sh8013")));
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    assert_eq!(messages(&fixture, &ALPHA), [""; 0]);
}

#[test]
fn the_number_of_a_dispute_is_read_from_the_reason() {
    let fixture = Fixture::new().with_domain("a.example");
    for (reason, case) in [
        ("URS 4711: suspended", Some(("urs", "4711"))),
        ("UDRP D2027-0012", Some(("udrp", "D2027-0012"))),
        ("URS suspended it", None),
        ("case 1207", None),
    ] {
        fixture.done(
            &operator_with_reason(reason),
            domain_lifecycle::statuses("a.example", &["serverHold"], &[]),
        );
        let (id, message, _) = queue::first(&fixture.view(), RegistrarId(3)).unwrap().unwrap();
        assert_eq!(message.dispute_case(), case, "{reason}");
        fixture.done(&ALPHA, ack(id));
    }
}

#[test]
fn revealing_a_contact_needs_a_reason_and_is_journalled() {
    let fixture = Fixture::new().with_contacts();
    let look = |handle: &str| Command::ContactReveal(ContactReveal { handle: handle.into() });
    assert_eq!(fixture.refused(&ALPHA, look("reg-1")), Refusal::NotOperator);
    assert_eq!(fixture.refused(&operator(), look("reg-1")), Refusal::ReasonMissing);
    let missing = Refusal::NotFound { about: CommandField::Object, object: "nobody".into() };
    assert_eq!(fixture.refused(&operator_with_reason("police"), look("nobody")), missing);
    fixture.done(&operator_with_reason("police"), look("reg-1"));
    let row = fixture.last_row();
    assert_eq!(
        (&*row.command, &*row.object, row.by),
        ("contact_look", "reg-1", operator_with_reason("police"))
    );
    assert_eq!(messages(&fixture, &ALPHA), [""; 0]);
}

/// Repeats the command until everything is moved. Returns the number of commands and the last reply.
fn move_everything(fixture: &Fixture, from: &str, to: &str) -> (u32, Reply) {
    for steps in 1.. {
        let reply = fixture.done(&operator_with_reason("the contract ended"), move_all(from, to));
        if matches!(reply, Reply::RegistrarMoved { more: false, .. }) {
            return (steps, reply);
        }
    }
    unreachable!("it ends, or a number overflows")
}

#[test]
fn bulk_transfer_runs_in_resumable_batches() {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&BETA, create_contact(contact("beta-1")));
    fixture.done(&ALPHA, create_host("ns1.farm.invalid", &[]));
    fixture.done(&BETA, create_host("ns2.farm.invalid", &[]));
    let hosts = name_servers(&["ns1.farm.invalid"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers: hosts, authinfo: strong(), ..thick("a.test") }));
    fixture.done(&ALPHA, create_host("ns1.a.test", &["208.77.190.196"]));
    for n in 0..249 {
        fixture.done(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    fixture.done(&BETA, create(domain("beta.example")));
    fixture.done(&GAMMA, request_transfer("a.test"));
    messages(&fixture, &ALPHA);

    // another operator can continue a move; the first command only records it
    for domains in [0, 100] {
        let reply = fixture.done(&operator_with_reason("the contract ended"), move_all("alpha", "beta"));
        assert_eq!(reply, Reply::RegistrarMoved { domains, contacts: 0, hosts: 0, more: true });
    }
    let (steps, last) = move_everything(&fixture, "ALPHA", "beta");
    assert_eq!(last, Reply::RegistrarMoved { domains: 250, contacts: 3, hosts: 1, more: false });
    assert!(steps < 8, "{steps}");

    let view = fixture.view();
    let name = |text: &str| DomainName::parse(text).unwrap();
    let moved = domain::by_name(&view, &name("a.test")).unwrap().unwrap();
    assert_eq!((moved.sponsor, moved.authinfo, moved.expiry), (RegistrarId(4), None, START.plus_years(1)));
    assert_eq!((moved.contacts.len(), moved.hosts.len(), moved.pending_transfer()), (2, 1, None));
    for (host, sponsor) in
        [("ns1.farm.invalid", "beta"), ("ns1.a.test", "beta"), ("ns2.farm.invalid", "beta")]
    {
        assert_eq!(host::info::info(&view, host).unwrap().sponsor, sponsor, "{host}");
    }
    assert_eq!(contact::by_handle(&view, "reg-1").unwrap().unwrap().1.sponsor, RegistrarId(4));
    assert_eq!(view.range(&BULK_MOVE, ..).count(), 0);

    let one = "the registry gave all that alpha had to beta: domains: 250, contacts: 3, hosts: 1; reason: the contract ended";
    let cancelled = "the transfer of a.test from alpha to gamma was cancelled: the registry decided so; reason: the contract ended";
    assert_eq!(messages(&fixture, &ALPHA), [cancelled, one]);
    assert_eq!(messages(&fixture, &BETA), [one]);
    assert_eq!(messages(&fixture, &GAMMA), [cancelled]);

    // nothing is left to move, so nobody is notified
    assert_eq!(
        move_everything(&fixture, "alpha", "beta").1,
        Reply::RegistrarMoved { domains: 0, contacts: 0, hosts: 0, more: false }
    );
    assert_eq!(messages(&fixture, &BETA), [""; 0]);
}

#[test]
fn redirected_bulk_transfer_reports_both_parts() {
    let fixture = Fixture::new();
    for n in 0..150 {
        fixture.done(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    (0..2).for_each(|_| drop(fixture.done(&operator_with_reason("sold"), move_all("alpha", "beta"))));
    assert_eq!(
        move_everything(&fixture, "alpha", "gamma").1,
        Reply::RegistrarMoved { domains: 50, contacts: 0, hosts: 0, more: false }
    );
    let reported = |to: &str, domains: u8| {
        format!(
            "the registry gave all that alpha had to {to}: domains: {domains}, contacts: 0, hosts: 0; reason: "
        )
    };
    let message_text = messages(&fixture, &ALPHA);
    assert!(
        message_text[0].starts_with(&reported("beta", 100))
            && message_text[1].starts_with(&reported("gamma", 50)),
        "{message_text:?}"
    );
    assert!(matches!(fixture.run(&operator(), move_all("alpha", "alpha")), Outcome::Refused(_)));
    assert_eq!(fixture.refused(&ALPHA, move_all("alpha", "beta")), Refusal::NotOperator);
}
