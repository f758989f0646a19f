//! The queue of mails: a new leader continues where the last one stopped, and a refused mail is tried for 90 days.

use crate::fixture::*;
use registry::{
    Actor, Command, HOUR_MS, Outcome,
    contact::ContactData,
    domain::DomainCreate,
    mail::{
        outbox,
        outbox::{DeliveryResult, DueMail, GIVE_UP_MS, MailAdvance, MailDone, MailKey, MailQueueAction},
    },
    tld::{DataModel, PendingState, Policy, VerificationLevel, VerifyOn},
    verification::Claim,
};

/// A registry with a TLD that verifies each new registrant, and so many mails in its journal.
fn with_mails(number: usize) -> Fixture {
    let fixture = Fixture::new();
    let level = VerificationLevel {
        level: "low".into(),
        from: 0,
        want: [Claim::Email].into(),
        names: PendingState::In,
    };
    let policy = Policy {
        data: DataModel::Maximum,
        verify: vec![level],
        verify_on: [VerifyOn::Create].into(),
        ..Policy::default()
    };
    let set = set_policy(&fixture, "test", policy);
    fixture.operate(set);
    for n in 0..number {
        let handle = format!("holder-{n}");
        let data = ContactData { email: format!("holder-{n}@example.com"), ..contact_data() };
        fixture.done(&ALPHA, create_contact(contact_of(&handle, &data)));
        let name = DomainCreate { registrant: Some(handle), ..domain(&format!("name-{n}.test")) };
        fixture.done(&ALPHA, create(name));
    }
    fixture
}

fn next(fixture: &Fixture) -> Option<DueMail> {
    let view = fixture.view();
    outbox::next_in_journal(&view, outbox::load_cursor(&view).unwrap().next).unwrap().ok()
}

fn done(mail: MailKey, fate: DeliveryResult, tries: Option<u16>) -> Command {
    Command::MailDone(MailDone { mail, result: fate, tries, provider_responded: None })
}

fn refused() -> DeliveryResult {
    DeliveryResult::Refused { error: "450".into() }
}

#[test]
fn each_mail_is_recorded_once_and_the_next_leader_continues() {
    let fixture = with_mails(3);
    let mut sent = Vec::new();
    while let Some(mail) = next(&fixture) {
        fixture.done(&Actor::System, done(mail.key, DeliveryResult::Sent, None));
        // the last leader comes late
        assert_eq!(
            fixture.run(&Actor::System, done(mail.key, DeliveryResult::Sent, None)),
            Outcome::Superseded
        );
        sent.push(outbox::message_id(mail.key, &mail.item));
    }
    sent.dedup();
    assert_eq!(sent.len(), 3);
    assert_eq!(outbox::queue(&fixture.view(), fixture.now()).unwrap().today.sent, 3);
    for id in &sent {
        let found = outbox::by_message_id(&fixture.view(), &format!("<{id}@registry.example>")).unwrap();
        assert!(found.is_some());
        let (location, digest) = id.rsplit_once('.').unwrap();
        let forged = format!("{location}.{}", digest.chars().rev().collect::<String>());
        assert_eq!(outbox::by_message_id(&fixture.view(), &forged).unwrap(), None);
    }
}

#[test]
fn refused_mail_is_deferred_and_given_up_after_ninety_days() {
    let fixture = with_mails(2);
    let first = next(&fixture).unwrap().key;
    let begun = fixture.now();
    fixture.done(&Actor::System, done(first, refused(), None));
    assert_ne!(next(&fixture).unwrap().key, first, "the others go on");
    let due = || {
        let view = fixture.view();
        let now = fixture.now();
        (
            outbox::due(&view, now, MailKey::default()).unwrap().0,
            outbox::queue(&view, now).unwrap().waiting.len(),
        )
    };
    assert_eq!((due().0.len(), due().1), (0, 1));
    fixture.advance(1);
    fixture.operate(Command::MailQueueAction(MailQueueAction::Retry));
    assert_eq!(due().0.len(), 1, "an order makes it due");
    fixture.done(&Actor::System, done(first, refused(), Some(1)));
    assert_eq!(due().0.len(), 0, "once");
    let mut tries = 2;
    while due().1 > 0 {
        fixture.advance(HOUR_MS);
        fixture.heartbeat();
        for mail in due().0 {
            assert_eq!((mail.key, mail.tries), (first, Some(tries)));
            fixture.done(&Actor::System, done(first, refused(), Some(tries)));
            assert_eq!(fixture.run(&Actor::System, done(first, refused(), Some(tries))), Outcome::Superseded);
            tries += 1;
        }
        assert!(fixture.now().0 - begun.0 <= GIVE_UP_MS + HOUR_MS);
    }
    assert!((180..190).contains(&tries), "{tries} tries");
    assert_eq!(outbox::queue(&fixture.view(), fixture.now()).unwrap().today.given_up, 1);
}

/// Ninety days of tries are too long for the histories that a release keeps.
#[test]
fn a_refused_mail_still_waits_after_six_days() {
    let fixture = with_mails(1);
    let first = next(&fixture).unwrap().key;
    fixture.done(&Actor::System, done(first, refused(), None));
    fixture.advance(1);
    fixture.operate(Command::MailQueueAction(MailQueueAction::Retry));

    fixture.advance(6 * 24 * HOUR_MS);
    fixture.heartbeat();
    fixture.done(&Actor::System, done(first, refused(), Some(1)));
    let queue = outbox::queue(&fixture.view(), fixture.now()).unwrap();
    assert!(!queue.waiting.is_empty());
    assert_eq!(queue.today.given_up, 0);
}

#[test]
fn a_dropped_mail_is_counted() {
    let fixture = with_mails(1);
    fixture.done(&Actor::System, done(next(&fixture).unwrap().key, DeliveryResult::Outdated, None));
    assert_eq!(outbox::queue(&fixture.view(), fixture.now()).unwrap().today.dropped, 1);
}

#[test]
fn server_outage_holds_the_cursor_and_queued_mail_can_be_dropped() {
    let fixture = with_mails(2);
    let at = outbox::load_cursor(&fixture.view()).unwrap().next;
    let trouble = |error: Option<&str>| {
        Command::MailAdvance(MailAdvance { from: at, to: at, server_error: error.map(Into::into) })
    };
    fixture.done(&Actor::System, trouble(Some("no answer")));
    let since = fixture.now();
    fixture.advance(HOUR_MS);
    fixture.done(&Actor::System, trouble(Some("log-in: 535")));
    let queue = outbox::queue(&fixture.view(), fixture.now()).unwrap();
    assert_eq!((queue.new, queue.server_error), (2, Some((since, "log-in: 535".into()))));
    fixture.operate(Command::MailQueueAction(MailQueueAction::Drop));
    assert_eq!(next(&fixture), None);
    assert_eq!(fixture.run(&Actor::System, trouble(None)), Outcome::Superseded);
}

#[test]
fn an_outage_lasts_until_the_server_answers_about_a_mail() {
    let fixture = with_mails(2);
    let at = outbox::load_cursor(&fixture.view()).unwrap().next;
    let outage = MailAdvance { from: at, to: at, server_error: Some("no answer".into()) };
    fixture.done(&Actor::System, Command::MailAdvance(outage));
    let since = fixture.now();
    fixture.advance(HOUR_MS);

    for (error, expected) in [("no answer", Some(since)), ("450", None)] {
        let result = DeliveryResult::Refused { error: error.into() };
        fixture.done(&Actor::System, done(next(&fixture).unwrap().key, result, None));
        let recorded = outbox::load_cursor(&fixture.view()).unwrap().server_error;
        assert_eq!(recorded.map(|(start, _)| start), expected, "{error}");
    }
}

#[test]
fn a_session_that_breaks_over_one_mail_does_not_close_the_server() {
    let fixture = with_mails(2);
    let stalled = "RCPT TO failed: no answer in time";
    let result = DeliveryResult::Refused { error: stalled.into() };
    fixture.done(&Actor::System, done(next(&fixture).unwrap().key, result, None));

    let at = outbox::load_cursor(&fixture.view()).unwrap().next;
    for (error, is_closed) in [(stalled, false), ("log-in: 535", true)] {
        let advance = MailAdvance { from: at, to: at, server_error: Some(error.into()) };
        fixture.done(&Actor::System, Command::MailAdvance(advance));
        assert_eq!(outbox::server_closed_since(&fixture.view()).unwrap().is_some(), is_closed, "{error}");
    }
}

#[test]
fn a_backlog_reads_a_long_journal_in_parts_and_only_once() {
    let fixture = with_mails(2);
    for _ in 0..45_000 {
        fixture.refused(&ALPHA, create(domain("-.example")));
    }
    let mut backlog = outbox::MailBacklog::default();
    let mut follow = || {
        (
            backlog.catch_up(&fixture.view()).unwrap(),
            backlog.queue(&fixture.view(), fixture.now()).unwrap().new,
        )
    };
    assert_eq!(follow(), (false, 2));
    while !follow().0 {}
    fixture.done(&Actor::System, done(next(&fixture).unwrap().key, DeliveryResult::Sent, None));
    assert_eq!(follow(), (true, 1));
}

#[test]
fn a_backlog_reads_a_mass_renewal_in_parts_although_it_has_few_entries() {
    let fixture = Fixture::new();
    for number in 0..2100 {
        fixture.done(&ALPHA, create(domain(&format!("name{number}.example"))));
    }
    let mut backlog = outbox::MailBacklog::default();
    assert!(backlog.catch_up(&fixture.view()).unwrap());

    // Ten renewals of each name are over 20,000 rows.
    fixture.advance(11 * 365 * 24 * HOUR_MS);
    while fixture.tick(1000).1 {}
    assert!(!backlog.catch_up(&fixture.view()).unwrap());
    while !backlog.catch_up(&fixture.view()).unwrap() {}
}
