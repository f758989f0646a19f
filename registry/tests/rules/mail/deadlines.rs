//! A deadline starts when the mail server takes the mail that announces it.

use super::{record_mails, send_mails};
use crate::{
    cases::{people, request_lock},
    disclosure::{letter, submit, with_objections},
    domain::expiry::run_until,
    fixture::*,
    refusals::registrant_verification::{attest, proof, with_verification},
    scenario_runner::disclosure::{decision, newest, staff_user},
};
use registry::{
    Actor, Command, Refusal, Timestamp,
    contact::{self, ContactData},
    disclosure,
    engine::{event::Event, scheduler::mail_deadlines::dated},
    mail::outbox::{self, DeliveryResult, MailQueueAction, OutboxItem},
    poll::message::PollMessage,
    registry_lock::{self, NewLockChange},
    tld::{PendingState, Policy, VerifyBy},
    verification::{Claim, Claims, MailBounced, VerificationCase, cases_of},
};

const NAME: Claims = Claims::only(Claim::Name);

fn day(number: u16) -> Timestamp {
    START.plus_days(number)
}

/// The registrant `reg-1` has just been asked to verify, with 25 days until the suspension and 30 until the deletion.
fn with_case(edit: impl FnOnce(&mut Policy)) -> Fixture {
    let fixture = with_verification(Fixture::new(), PendingState::In);
    let mut policy = fixture.stored_tld("test").policy;
    edit(&mut policy);
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture
}

fn case(fixture: &Fixture) -> VerificationCase {
    let (id, _) = contact::by_handle(&fixture.view(), "reg-1").unwrap().unwrap();
    cases_of(&fixture.view(), id).unwrap().remove(0).1
}

/// The date of the suspension in the registrar's last poll message.
fn announced_hold(fixture: &Fixture) -> Option<Timestamp> {
    fixture.events().into_iter().rev().find_map(|event| match event {
        Event::Notice { message: PollMessage::Registrant { state, .. }, .. } => Some(state.cases[0].hold),
        _ => None,
    })
}

#[test]
fn verification_suspends_and_deletes_nothing_while_its_mail_is_unsent() {
    let fixture = with_case(|_| ());
    run_until(&fixture, day(60));
    assert!(!case(&fixture).is_suspended());

    send_mails(&fixture);
    assert_eq!(announced_hold(&fixture), Some(day(85)));
    run_until(&fixture, day(85).plus_ms(-1));
    assert!(!case(&fixture).is_suspended());

    // The server is down again when the domain is suspended.
    run_until(&fixture, day(150));
    assert_eq!(case(&fixture).hold, day(85));
    send_mails(&fixture);
    run_until(&fixture, day(180).plus_ms(-1));
    assert!(!fixture.stored_domain("a.test").stage.is_deleted());
    run_until(&fixture, day(180));
    assert!(fixture.stored_domain("a.test").stage.is_deleted());
}

#[test]
fn a_mail_that_is_refused_or_dropped_starts_nothing_and_is_written_again() {
    let fixture = with_case(|_| ());
    record_mails(&fixture, &DeliveryResult::Refused { error: "554 relay denied".into() });
    run_until(&fixture, day(8));
    fixture.operate(Command::MailQueueAction(MailQueueAction::Drop));
    run_until(&fixture, day(15));

    record_mails(&fixture, &DeliveryResult::NoMailbox);
    assert_eq!(case(&fixture).unsent_since, None);
    assert_eq!(case(&fixture).hold, day(40));
}

/// The deadline that the next mail states if it is sent now. `None`: it is dropped.
fn stated_deadline(fixture: &Fixture) -> Option<Timestamp> {
    let view = fixture.view();
    let next = outbox::next_in_journal(&view, outbox::load_cursor(&view).unwrap().next).unwrap().unwrap();
    let OutboxItem::Mail(mail) = next.item else { panic!("{next:?}") };
    dated(&view, &mail.notices[0], next.at).unwrap().map(|notice| notice.until.unwrap())
}

#[test]
fn a_late_reminder_states_the_deadline_that_holds_or_is_dropped() {
    let fixture = with_case(|policy| policy.verify_remind_days = vec![7]);
    send_mails(&fixture);
    run_until(&fixture, day(19));
    assert_eq!(stated_deadline(&fixture), Some(day(25)));

    fixture.done(&operator().with_reason("a flood"), crate::tld::pause::pause("test", day(40)));
    assert_eq!(stated_deadline(&fixture), Some(day(40)));

    run_until(&fixture, day(41));
    assert!(case(&fixture).is_suspended());
    assert_eq!(stated_deadline(&fixture), None);
}

#[test]
fn a_deadline_runs_where_the_registry_cannot_write_or_does_not() {
    let bounced = with_case(|_| ());
    let (_, registrant) = contact::by_handle(&bounced.view(), "reg-1").unwrap().unwrap();
    let bounce = MailBounced { handle: "reg-1".into(), address: registrant.hashes.get(Claim::Email) };
    bounced.done(&Actor::System, Command::MailBounced(bounce));
    run_until(&bounced, day(55));
    assert!(bounced.stored_domain("a.test").stage.is_deleted());

    let by_registrar = with_case(|policy| policy.verify_by = VerifyBy::Registrar);
    run_until(&by_registrar, day(25));
    assert!(case(&by_registrar).is_suspended());
}

#[test]
fn a_short_wait_does_not_cost_a_week_where_suspensions_have_a_weekday() {
    let fixture = with_case(|policy| policy.verify_weekdays.0 = [2].into());
    let planned = case(&fixture).hold;
    fixture.advance(SECOND);
    send_mails(&fixture);
    assert_eq!(case(&fixture).hold, planned);
}

#[test]
fn nothing_is_disclosed_before_the_registrant_has_had_a_day_to_object() {
    let fixture = with_objections();
    fixture.done(&staff_user("maria"), letter("shop.test", "dispute", START));
    let refusal = || fixture.refused(&staff_user("maria"), decision(&fixture, "shop.test", NAME, false));

    run_until(&fixture, day(1).plus_ms(DAY / 2));
    assert_eq!(refusal(), Refusal::ObjectionPeriodOpen { until: day(3) }, "then the answer is due");
    send_mails(&fixture);
    assert_eq!(refusal(), Refusal::ObjectionPeriodOpen { until: fixture.now().plus_days(1) });
}

#[test]
fn disclosed_data_can_be_collected_for_a_week_after_its_mail() {
    let fixture = with_objections();
    fixture.done(&Actor::System, submit("rita", "shop.test", "rights", NAME));
    let (number, _) = newest(&fixture, "shop.test");
    fixture.done(&Actor::System, Command::DisclosureConfirm(disclosure::DisclosureConfirm { number }));
    fixture.done(&staff_user("maria"), decision(&fixture, "shop.test", NAME, false));
    fixture.done(&staff_user("jonas"), decision(&fixture, "shop.test", Claims::NONE, true));
    run_until(&fixture, day(8));
    send_mails(&fixture);
    assert_eq!(newest(&fixture, "shop.test").1.collectable_until(), Some(day(15)));
}

#[test]
fn requests_that_need_a_click_wait_for_their_mail_but_not_forever() {
    for is_sent in [true, false] {
        let fixture = with_objections();
        let staff = operator().with_reason("seen");
        fixture.done(&staff, attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]));
        let moved = ContactData { email: "new@example.com".into(), ..contact_data() };
        fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &moved));
        fixture.done(&staff, request_lock("shop.test", NewLockChange::Lock(people(1))));
        fixture.done(&Actor::System, submit("rita", "shop.test", "rights", NAME));
        let (number, _) = newest(&fixture, "shop.test");

        run_until(&fixture, day(3));
        if is_sent {
            send_mails(&fixture);
        }

        // They have one day, two days and seven days.
        let start = if is_sent { 3 } else { 5 };
        let waiting = || {
            let view = fixture.view();
            [
                disclosure::by_number(&view, number).unwrap().is_some(),
                contact::by_handle(&view, "reg-1").unwrap().unwrap().1.pending_email.is_some(),
                registry_lock::by_name(&view, &name("shop.test")).unwrap().is_some(),
            ]
        };
        for (index, days) in [1, 2, 7].into_iter().enumerate() {
            run_until(&fixture, day(start + days).plus_ms(-1));
            assert!(waiting()[index], "{index} {is_sent}");
            run_until(&fixture, day(start + days));
            assert!(!waiting()[index], "{index} {is_sent}");
        }
    }
}
