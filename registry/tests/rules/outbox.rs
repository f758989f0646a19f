//! The queue of mails: a new leader continues where the last one stopped, and a refused mail is tried for some days.

use crate::kit::*;
use registry::{
    Actor, Outcome, Verb,
    contact::ContactData,
    domain::DomainCreate,
    outbox::{self, Fate, GIVE_UP_MS, MailDone, MailKey, MailOrder, MailPlace, Next},
    tld::{AskedOn, DataModel, Level, Meanwhile, Policy},
    verification::Claim,
};

const HOUR_MS: i64 = 3_600_000;

/// A registry with a zone that asks each new holder, and so many mails in its journal.
fn with_mails(number: usize) -> Kit {
    let kit = Kit::new();
    let level = Level { level: "low".into(), from: 0, want: [Claim::Email].into(), names: Meanwhile::In };
    let policy = Policy {
        data: DataModel::Maximum,
        verify: vec![level],
        verify_on: [AskedOn::Create].into(),
        ..Policy::default()
    };
    let set = set_policy(&kit, "test", policy);
    kit.done(&operator(), set);
    for n in 0..number {
        let handle = format!("holder-{n}");
        let data = ContactData { email: format!("holder-{n}@example.com"), ..person() };
        kit.done(&ALPHA, create_contact(contact_of(&handle, &data)));
        let name = DomainCreate { registrant: Some(handle), ..domain(&format!("name-{n}.test")) };
        kit.done(&ALPHA, create(name));
    }
    kit
}

fn next(kit: &Kit) -> Option<Next> {
    let view = kit.view();
    outbox::next_in_journal(&view, outbox::place(&view).unwrap().next).unwrap().ok()
}

fn done(mail: MailKey, fate: Fate, tries: Option<u16>) -> Verb {
    Verb::MailDone(MailDone { mail, fate, tries, service: None })
}

fn refused() -> Fate {
    Fate::Refused { error: "450".into() }
}

#[test]
fn each_mail_is_recorded_once_and_the_next_leader_continues() {
    let kit = with_mails(3);
    let mut sent = Vec::new();
    while let Some(mail) = next(&kit) {
        kit.done(&Actor::System, done(mail.key, Fate::Sent, None));
        // the last leader comes late
        assert_eq!(kit.run(&Actor::System, done(mail.key, Fate::Sent, None)), Outcome::Superseded);
        sent.push(outbox::message_id(mail.key, &mail.item));
    }
    sent.dedup();
    assert_eq!(sent.len(), 3);
    assert_eq!(outbox::queue(&kit.view(), kit.now()).unwrap().today.sent, 3);
    for id in &sent {
        let found = outbox::by_message_id(&kit.view(), &format!("<{id}@registry.example>")).unwrap();
        assert!(found.is_some());
        let (place, digest) = id.rsplit_once('.').unwrap();
        let forged = format!("{place}.{}", digest.chars().rev().collect::<String>());
        assert_eq!(outbox::by_message_id(&kit.view(), &forged).unwrap(), None);
    }
}

#[test]
fn a_refused_mail_waits_apart_and_is_given_up_after_five_days() {
    let kit = with_mails(2);
    let (first, begun) = (next(&kit).unwrap().key, kit.now());
    kit.done(&Actor::System, done(first, refused(), None));
    assert_ne!(next(&kit).unwrap().key, first, "the others go on");
    let due = || {
        let (view, now) = (kit.view(), kit.now());
        (
            outbox::due(&view, now, MailKey::default()).unwrap().0,
            outbox::queue(&view, now).unwrap().waiting.len(),
        )
    };
    assert_eq!((due().0.len(), due().1), (0, 1));
    kit.pass(1);
    kit.done(&operator(), Verb::MailOrder(MailOrder::Retry));
    assert_eq!(due().0.len(), 1, "an order makes it due");
    kit.done(&Actor::System, done(first, refused(), Some(1)));
    assert_eq!(due().0.len(), 0, "once");
    let mut tries = 2;
    while due().1 > 0 {
        kit.pass(HOUR_MS);
        kit.beat();
        for mail in due().0 {
            assert_eq!((mail.key, mail.tries), (first, Some(tries)));
            kit.done(&Actor::System, done(first, refused(), Some(tries)));
            assert_eq!(kit.run(&Actor::System, done(first, refused(), Some(tries))), Outcome::Superseded);
            tries += 1;
        }
        assert!(kit.now().0 - begun.0 <= GIVE_UP_MS + HOUR_MS);
    }
    assert!((10..20).contains(&tries), "{tries} tries");
}

#[test]
fn a_closed_server_holds_the_place_and_a_restored_registry_can_drop_its_mails() {
    let kit = with_mails(2);
    let at = outbox::place(&kit.view()).unwrap().next;
    let trouble =
        |error: Option<&str>| Verb::MailPlace(MailPlace { from: at, to: at, trouble: error.map(Into::into) });
    kit.done(&Actor::System, trouble(Some("no answer")));
    let since = kit.now();
    kit.pass(HOUR_MS);
    kit.done(&Actor::System, trouble(Some("log-in: 535")));
    let queue = outbox::queue(&kit.view(), kit.now()).unwrap();
    assert_eq!((queue.new, queue.trouble), (2, Some((since, "log-in: 535".into()))));
    kit.done(&operator(), Verb::MailOrder(MailOrder::Drop));
    assert_eq!(next(&kit), None);
    assert_eq!(kit.run(&Actor::System, trouble(None)), Outcome::Superseded);
}

#[test]
fn a_backlog_reads_a_long_journal_in_parts_and_only_once() {
    let kit = with_mails(2);
    for _ in 0..45_000 {
        kit.refused(&ALPHA, create(domain("-.example")));
    }
    let mut backlog = outbox::Backlog::default();
    let mut follow =
        || (backlog.follow(&kit.view()).unwrap(), backlog.queue(&kit.view(), kit.now()).unwrap().new);
    assert_eq!(follow(), (false, 2));
    while !follow().0 {}
    kit.done(&Actor::System, done(next(&kit).unwrap().key, Fate::Sent, None));
    assert_eq!(follow(), (true, 1));
}
