//! The drop list, the hour of release, exemptions from expiry, and warnings to registrants.

use crate::{
    billing::charges::{open, sell},
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::{delete, restore, transfer, valid_proof},
    },
};
use registry::{
    Actor, Command, HOUR_MS, Refusal, RegistrarId, Timestamp,
    domain::{
        DomainCreate, DomainExempt, DomainStage, ExemptionError, RestoreOp, TransferOp, find_effective,
        is_exempt,
    },
    engine::event::Event,
    mail::{MailNoticeKind, registrant_link::RegistrantLinkRequest},
    tld::{AtExpiry, DropHour, Policy, ReservationType},
    view,
};

pub fn exempt(name: &str, is_exempt: bool) -> Command {
    Command::DomainExempt(DomainExempt { name: name.into(), is_exempt })
}

pub fn request_link(domain: &str) -> Command {
    Command::RegistrantLinkRequest(RegistrantLinkRequest { name: name(domain) })
}

fn staff() -> Actor {
    operator().with_reason("ours")
}

pub fn holding(policy: Policy) -> Policy {
    Policy { at_expiry: AtExpiry::Hold, auto_renew_grace_days: 0, expired_hold_days: 10, ..policy }
}

pub fn run_until(fixture: &Fixture, at: Timestamp) {
    fixture.set(at);
    while fixture.tick(500).1 {}
}

pub fn drop_list(fixture: &Fixture) -> Vec<(String, Timestamp, bool)> {
    let list = view::drop_list(&fixture.view(), &name("example"), &fixture.stored_tld("example")).unwrap();
    list.into_iter().map(|it| (it.name.to_string(), it.release, it.is_restorable)).collect()
}

#[test]
fn a_listed_name_is_free_at_its_release_time_and_not_before() {
    // The domain is deleted on 11 January, at 14:00 plus `late_ms`.
    for (redemption_days, pending_delete_days, hour, late_ms, release) in [
        (30, 5, None, 1, "2026-02-15T14:00:00.001Z"),
        (30, 5, Some(14), 0, "2026-02-15T14:00:00Z"),
        (30, 5, Some(14), 1, "2026-02-16T14:00:00Z"),
        (30, 0, None, 0, "2026-02-10T14:00:00Z"),
        (30, 0, Some(0), 0, "2026-02-11T00:00:00Z"),
        (0, 5, Some(23), 0, "2026-01-16T23:00:00Z"),
        (0, 0, Some(9), 0, "2026-01-12T09:00:00Z"),
    ] {
        let release = Timestamp::parse(release).unwrap();
        let fixture = Fixture::new();
        let drop_hour = DropHour(hour);
        let policy = Policy {
            redemption_days,
            pending_delete_days,
            restore_report_days: 0,
            drop_hour,
            ..Policy::default()
        };
        fixture.operate(set_policy(&fixture, "example", policy));
        fixture.done(&ALPHA, create(domain("a.example")));
        fixture.advance(10 * DAY + 14 * HOUR_MS + late_ms);
        fixture.done(&ALPHA, delete("a.example"));
        assert_eq!(drop_list(&fixture), [("a.example".to_owned(), release, redemption_days > 0)]);

        run_until(&fixture, release.plus_ms(-1));
        let is_restorable = pending_delete_days == 0 && hour.is_none();
        assert_eq!(drop_list(&fixture), [("a.example".to_owned(), release, is_restorable)]);
        assert!(
            matches!(fixture.refused(&BETA, create(domain("a.example"))), Refusal::Exists { .. }),
            "{release}"
        );

        run_until(&fixture, release);
        assert!(drop_list(&fixture).is_empty(), "{release}");
        fixture.done(&BETA, create(domain("a.example")));

        // A delete in the add grace period doesn't wait for the hour.
        fixture.advance(1);
        fixture.done(&BETA, delete("a.example"));
        fixture.done(&GAMMA, create(domain("a.example")));
    }
}

#[test]
fn the_list_has_only_names_of_its_tld_that_will_be_free() {
    let fixture = Fixture::new().with_contacts();
    let names = ["z.example", "a.example", "restored.example", "reserved.example"];
    for name in names.into_iter().chain(["expiring.example"]) {
        fixture.done(&ALPHA, create(domain(name)));
    }
    fixture.done(&ALPHA, create(thick("other.test")));
    fixture.advance(350 * DAY);
    for name in names.into_iter().chain(["other.test"]) {
        fixture.advance(1);
        fixture.done(&ALPHA, delete(name));
    }
    fixture.done(&ALPHA, restore("restored.example", RestoreOp::Request));
    fixture.operate(reserve_label("reserved", ReservationType::Reserved));

    let listed: Vec<_> = drop_list(&fixture).into_iter().map(|(name, ..)| name).collect();
    assert_eq!(listed, ["z.example", "a.example"]);
}

#[test]
fn an_exempt_domain_renews_for_free_until_the_exemption_ends() {
    let prices = r#"currencies = ["EUR"]
        price = [{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]"#;
    for holds in [false, true] {
        let fixture = Fixture::new().with_domain("nic.example");
        open(&fixture, "alpha", "EUR");
        fixture.done(&staff(), sell(&fixture, prices));
        if holds {
            fixture.done(
                &staff(),
                set_policy(&fixture, "example", holding(fixture.stored_tld("example").policy)),
            );
        }
        let balance = || {
            view::paged_lists::primary_account(&fixture.view(), RegistrarId(3)).unwrap().unwrap().1.balance
        };
        let found = || find_effective(&fixture.view(), &name("nic.example")).unwrap().unwrap();
        let before = balance();

        fixture.done(&staff(), exempt("nic.example", true));
        run_until(&fixture, START.plus_years(12));
        assert_eq!(
            (found().stage, found().expiry, balance()),
            (DomainStage::Active, START.plus_years(13), before)
        );

        fixture.done(&staff(), exempt("nic.example", false));
        run_until(&fixture, START.plus_years(13));
        assert_eq!(matches!(found().stage, DomainStage::OnHold { .. }), holds);
        assert_eq!(before - balance(), if holds { 0 } else { 950 });
    }
}

#[test]
fn an_exemption_ends_with_a_transfer_or_a_purge_but_not_with_a_move() {
    let fixture = Fixture::new();
    let names = ["moved.example", "approved.example", "unanswered.example", "purged.example"];
    for name in names {
        fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain(name) }));
        fixture.done(&staff(), exempt(name, true));
    }
    fixture.done(&staff(), move_domain(names[0], "beta"));
    for name in &names[1..3] {
        fixture.done(&BETA, request_transfer(name));
    }
    fixture.done(&staff(), transfer(names[1], TransferOp::Approve, valid_proof(), None));
    fixture.done(&ALPHA, delete(names[3]));
    fixture.done(&BETA, create(domain(names[3])));
    run_until(&fixture, START.plus_days(6));
    assert_eq!(
        names.map(|text| is_exempt(&fixture.view(), &name(text)).unwrap()),
        [true, false, false, false]
    );
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new().with_domain("a.example");
    let refused = |is_exempt| fixture.refused(&staff(), exempt("a.example", is_exempt));
    let invalid = |error| Refusal::ExemptionInvalid { name: "a.example".into(), error };

    let mut all = vec![
        (fixture.refused(&ALPHA, exempt("a.example", true)), Refusal::NotOperator),
        (fixture.refused(&operator(), exempt("a.example", true)), Refusal::ReasonMissing),
        (refused(false), invalid(ExemptionError::NotExempt)),
    ];
    fixture.done(&staff(), exempt("a.example", true));
    all.push((refused(true), invalid(ExemptionError::AlreadyExempt)));
    fixture.advance(10 * DAY);
    fixture.done(&ALPHA, delete("a.example"));
    fixture.done(&staff(), exempt("a.example", false));
    all.push((refused(true), invalid(ExemptionError::NotActive)));
    all
}

#[test]
fn invalid_exemptions_are_refused() {
    for (refusal, expected) in refusals() {
        assert_eq!(refusal, expected);
    }
}

/// The notices of each mail, with their deadlines.
fn mails(fixture: &Fixture) -> Vec<Vec<(MailNoticeKind, Timestamp)>> {
    let events = fixture.events().into_iter();
    let mails = events.filter_map(|event| if let Event::Mail(mail) = event { Some(mail) } else { None });
    mails
        .map(|mail| mail.notices.iter().map(|notice| (notice.kind, notice.until.unwrap())).collect())
        .collect()
}

fn with_registrant(is_on: bool) -> Fixture {
    let fixture = Fixture::new().with_contacts();
    let policy =
        Policy { loss_warnings: is_on, registrant_page: is_on, ..holding(fixture.stored_tld("test").policy) };
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture
}

#[test]
fn the_registrant_is_warned_at_the_expiry_and_at_the_deletion() {
    let expiry = START.plus_years(1);
    let warning =
        |is_deleted, days| vec![(MailNoticeKind::LossWarning { is_deleted }, expiry.plus_days(days))];
    for (is_on, expected) in [(false, Vec::new()), (true, vec![warning(false, 10), warning(true, 40)])] {
        let fixture = with_registrant(is_on);
        run_until(&fixture, expiry.plus_days(100));
        assert_eq!(mails(&fixture), expected);
    }
}

#[test]
fn a_flood_of_link_requests_is_limited_and_delays_no_warning() {
    let closed = with_registrant(false);
    closed.done(&Actor::System, request_link("a.test"));
    assert!(mails(&closed).is_empty());

    let fixture = with_registrant(true);
    assert_eq!(fixture.refused(&ALPHA, request_link("a.test")), Refusal::NotOperator);
    let names = ["b.test", "c.test", "d.test", "e.test"];
    for name in names {
        fixture.done(&ALPHA, create(thick(name)));
    }
    fixture.advance(10 * DAY);
    for name in ["free.test", "a.test"].into_iter().chain(names) {
        fixture.done(&Actor::System, request_link(name));
    }
    let link = vec![(MailNoticeKind::RegistrantLink, fixture.now().plus_ms(HOUR_MS))];
    assert_eq!(mails(&fixture), [link.clone(), link]);

    for name in names {
        fixture.done(&ALPHA, delete(name));
    }
    run_until(&fixture, START.plus_days(11));
    assert_eq!(mails(&fixture)[2..].iter().map(Vec::len).collect::<Vec<_>>(), [1, 1, 2]);
}

#[test]
fn a_name_that_stays_in_the_zone_has_a_warning_at_its_expiry_after_the_upgrade() {
    let expiry = START.plus_years(1);
    let warning = vec![(MailNoticeKind::LossWarning { is_deleted: false }, expiry.plus_days(30))];
    for (level, expected) in [(6, Vec::new()), (7, vec![warning])] {
        let fixture = Fixture::at_level(level).with_contacts();
        let policy = Policy {
            loss_warnings: true,
            expired_zone_days: 30,
            ..holding(fixture.stored_tld("test").policy)
        };
        fixture.operate(set_policy(&fixture, "test", policy));
        fixture.done(&ALPHA, create(thick("a.test")));
        run_until(&fixture, expiry);
        assert_eq!(mails(&fixture), expected);
    }
}

#[test]
fn a_waiting_warning_follows_a_new_address() {
    let fixture = with_registrant(true);
    for name in ["b.test", "c.test"] {
        fixture.done(&ALPHA, create(thick(name)));
    }
    let expiry = START.plus_years(1);
    run_until(&fixture, expiry);
    assert_eq!(mails(&fixture).len(), 2);

    fixture
        .done(&ALPHA, crate::tld::cctld::edit_registrant(&fixture, |it| it.email = "new@example.net".into()));
    run_until(&fixture, expiry.plus_days(2));
    assert_eq!(mails(&fixture).len(), 3);
}
