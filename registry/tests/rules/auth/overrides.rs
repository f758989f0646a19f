//! Where staff succeed and the sponsor is refused, the preview names the rule.

use crate::{
    billing::charges::sell,
    fixture::*,
    refusals::domain_lifecycle::{delete, renew, restore, statuses},
};
use registry::{
    Command, Outcome,
    audit::history::preview_command,
    auth::overrides::OverrideKind::{self, *},
    contact::ContactDelete,
    domain::RestoreOp,
    host::{HostDelete, HostUpdate},
    tld::ReservationType,
};

const NAME: &str = "ab.example";

/// Tries a command as its sponsor, and as staff.
#[track_caller]
fn assert_overrides(fixture: &Fixture, mut command: Command, expected: &[OverrideKind]) {
    let view = fixture.view();
    let own = preview_command(&view, &ALPHA, &command, fixture.now()).unwrap();
    let is_refused = expected.iter().any(|kind| ![PendingCreate, HeldRelease].contains(kind));
    assert_eq!(matches!(own.outcome, Outcome::Refused(_)), is_refused, "{expected:?}: {:?}", own.outcome);
    assert_eq!(own.overrides, []);

    if let Command::DomainCreate(create) = &mut command {
        create.sponsor = Some("alpha".into());
    }
    let staff = preview_command(&view, &operator().with_reason("test"), &command, fixture.now()).unwrap();
    assert!(matches!(staff.outcome, Outcome::Done(_)), "{expected:?}: {:?}", staff.outcome);
    assert_eq!(Vec::from_iter(staff.overrides.iter().map(|it| it.kind)), expected);
}

#[test]
fn a_create_names_each_rule() {
    let phase =
        |keys| format!("phases = [{{ {keys}, from = 2026-01-02T00:00:00Z, until = 2026-03-01T00:00:00Z }}]");
    let reserved = Some(ReservationType::Reserved);
    for (policy, reservation, expected) in [
        (String::new(), None, &[][..]),
        (String::new(), Some(ReservationType::Token), &[Token]),
        ("label_length = [3, 63]".into(), reserved, &[Reserved, LabelLength]),
        ("pending_create_days = 5".into(), None, &[PendingCreate]),
        (phase("phase = 'sunrise'"), None, &[ClosedPhase]),
        (phase("phase = 'pause', kind = 'closed'"), reserved, &[Reserved, ClosedPhase]),
        (phase("phase = 'founders', kind = 'token'"), None, &[RestrictedPhase]),
        (phase("phase = 'landrush', kind = 'landrush'"), reserved, &[Reserved, RestrictedPhase]),
    ] {
        let fixture = Fixture::new();
        if !policy.is_empty() {
            fixture.operate(sell(&fixture, &policy));
        }
        if let Some(kind) = reservation {
            fixture.operate(reserve_label("ab", kind));
        }
        fixture.advance(2 * DAY);
        assert_overrides(&fixture, create(domain(NAME)), expected);
    }
}

#[test]
fn a_change_of_a_domain_names_each_rule() {
    let fixture = Fixture::new().with_domain(NAME);
    let changes = [
        ("clientRenewProhibited", renew(NAME, "2027-01-01", 1)),
        ("clientDeleteProhibited", delete(NAME)),
        ("clientUpdateProhibited", edit_domain(NAME, |it| it.authinfo = Some(strong()))),
    ];
    for (status, _) in &changes {
        fixture.done(&ALPHA, statuses(NAME, &[status], &[]));
        for (stopping, command) in &changes {
            assert_overrides(&fixture, command.clone(), if stopping == status { &[Status] } else { &[] });
        }
        fixture.done(&ALPHA, statuses(NAME, &[], &[status]));
    }

    fixture.done(&ALPHA, statuses(NAME, &["clientTransferProhibited"], &[]));
    assert_overrides(&fixture, move_domain(NAME, "beta"), &[Status]);
    fixture.operate(statuses(NAME, &["serverHold"], &[]));
    assert_overrides(&fixture, delete(NAME), &[HeldRelease]);

    fixture.advance(10 * DAY);
    fixture.done(&ALPHA, delete(NAME));
    fixture.advance(31 * DAY);
    fixture.tick(100);
    assert_overrides(&fixture, restore(NAME, RestoreOp::Report), &[Redemption]);
    fixture.operate(suspend("alpha", "unpaid"));
    assert_overrides(&fixture, create(domain("new.example")), &[Suspension]);
}

#[test]
fn a_change_of_a_host_or_contact_names_its_status() {
    let fixture = Fixture::new().with_contacts();
    let host = "ns1.elsewhere.net";
    fixture.done(&ALPHA, create_host(host, &[]));
    let changes = [
        rename_host(host, "ns2.elsewhere.net"),
        Command::HostDelete(HostDelete { name: host.into() }),
        edit_contact("reg-1", |it| it.authinfo = Some(strong())),
        Command::ContactDelete(ContactDelete { handle: "reg-1".into() }),
    ];
    for command in changes.clone() {
        assert_overrides(&fixture, command, &[]);
    }

    let locks = ["clientUpdateProhibited", "clientDeleteProhibited"].map(String::from);
    let mut update = HostUpdate { name: host.into(), ..HostUpdate::default() };
    update.add.statuses = locks.to_vec();
    fixture.done(&ALPHA, Command::HostUpdate(Box::new(update)));
    fixture.done(&ALPHA, edit_contact("reg-1", |it| it.add = locks.to_vec()));
    for command in changes {
        assert_overrides(&fixture, command, &[Status]);
    }
}
