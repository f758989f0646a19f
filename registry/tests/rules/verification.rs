//! Verification beyond the scenarios: abuse of mails, links and evidence; mail to registrars; the yearly statistics.

use crate::{
    auth::users,
    fixture::*,
    key_rotation::{both, make_current, reseal},
    refusals::registrant_verification::{attest, decide, proof, review},
    scenario_runner::disclosure,
    zone::publication,
};
use registry::{
    Actor, Command, DisclosureId, DomainName, Refusal,
    audit::daily_usage_counts,
    auth::Role,
    contact::{self, ContactData},
    disclosure::DisclosureConfirm,
    domain::DomainCreate,
    engine::event::{Event, StaffAlert},
    key_rotation::ResealedContact,
    mail::{Mail, MailNotice, MailNoticeKind, outbox},
    poll::message::PollMessage,
    tld::{self, DataModel, PendingState, Policy, VerificationLevel},
    verification::{
        self, CaseDecision, Claim, Claims, Evidence, LinkResponse, RegistrantEvent, RevokeAttestations,
        VerificationReview, yearly_statistics,
    },
};

const VICTIM: &str = "victim@example.com";
const EMAIL: Claims = Claims::only(Claim::Email);
const NAME: Claims = Claims::only(Claim::Name);

/// A registry whose TLD `test` requires a claim of all registrants, and lets them object to a disclosure. It trusts alpha.
fn requiring(claim: Claim) -> Fixture {
    let fixture = Fixture::with_still_clock();
    let level =
        VerificationLevel { level: "all".into(), from: 0, want: [claim].into(), names: PendingState::In };
    let policy = crate::disclosure::served(new_tld("test", DataModel::Maximum, &[], "TEST")).policy;
    fixture.operate(set_policy(&fixture, "test", Policy { verify: vec![level], ..policy }));
    fixture.operate(edit_registrar("alpha", |it| it.attests = Some(true)));
    fixture
}

fn staff() -> Actor {
    operator().with_reason("ticket 1")
}

fn with_email(email: &str) -> ContactData {
    ContactData { email: email.into(), ..contact_data() }
}

/// Creates a registrant, and a name with its handle as the label.
fn create_registrant(fixture: &Fixture, handle: &str, email: &str) {
    fixture.done(&ALPHA, create_contact(contact_of(handle, &with_email(email))));
    register(fixture, handle, handle);
}

fn register(fixture: &Fixture, handle: &str, label: &str) {
    fixture.done(
        &ALPHA,
        create(DomainCreate { registrant: Some(handle.into()), ..domain(&format!("{label}.test")) }),
    );
}

fn wait(fixture: &Fixture, ms: i64) {
    fixture.advance(ms);
    while fixture.tick(500).1 {}
}

fn mails(fixture: &Fixture) -> Vec<Mail> {
    fixture
        .events()
        .into_iter()
        .filter_map(|event| if let Event::Mail(mail) = event { Some(*mail) } else { None })
        .collect()
}

/// Where a mail would go now, and with which notices.
fn delivery(fixture: &Fixture, mail: &Mail) -> (String, Vec<MailNoticeKind>) {
    let (reader, mail_notices) = outbox::open(&fixture.view(), &both(), mail).unwrap().unwrap().unwrap();
    (reader.address().into(), mail_notices.iter().map(|mail_notice| mail_notice.kind).collect())
}

fn newest_link(fixture: &Fixture) -> String {
    let mail = mails(fixture).pop().unwrap();
    verification::address_link(&fixture.view(), &keys(), &[&mail.notices[0]], VICTIM).unwrap().unwrap()
}

fn verified(fixture: &Fixture, handle: &str) -> Claims {
    contact::by_handle(&fixture.view(), handle).unwrap().unwrap().1.verification.verified()
}

fn revoke_attestations(fixture: &Fixture) {
    fixture.done(
        &staff(),
        Command::RevokeAttestations(RevokeAttestations { handle: "alpha".into(), since: fixture.now() }),
    );
    wait(fixture, 0);
}

#[test]
fn contact_cannot_redirect_queued_notices_of_another() {
    let fixture = requiring(Claim::Email);
    for handle in ["eve1", "eve2", "eve3", "eve4", "ada"] {
        create_registrant(&fixture, handle, VICTIM);
    }
    // one leaves while the notices wait, and one while the mail is in the queue
    fixture.done(&ALPHA, update_contact(&fixture, "eve3", &with_email("eve@example.com")));
    wait(&fixture, DAY);
    let mail = mails(&fixture).pop().unwrap();
    fixture.done(&ALPHA, update_contact(&fixture, "eve4", &with_email("eve@example.com")));
    make_current(&fixture, 1);
    make_current(&fixture, 2);
    let (id, old) = contact::by_handle(&fixture.view(), "ada").unwrap().unwrap();
    let parts = contact::reseal(&both(), "main", &old, || [5; 12]).unwrap();
    fixture.done(&Actor::System, reseal(2, vec![ResealedContact { id, row: old.row, parts }]));
    assert_eq!(delivery(&fixture, &mail), (VICTIM.into(), vec![MailNoticeKind::VerificationRequest]));
}

#[test]
fn variants_of_an_address_share_a_limit_and_no_mail() {
    let fixture = requiring(Claim::Email);
    for n in 0..5 {
        create_registrant(&fixture, &format!("eve{n}"), &format!("victim+{n}@example.com"));
    }
    for expected in [2, 4, 5] {
        assert_eq!(mails(&fixture).len(), expected);
        wait(&fixture, DAY);
    }
    let ask = |n| disclosure::submit(&format!("victim+{n}"), "eve0.test", "rights", NAME);
    for n in 0..5 {
        fixture.done(&Actor::System, ask(n));
    }
    assert_eq!(fixture.refused(&Actor::System, ask(5)), Refusal::TooManyRequests { max: 5 });
}

#[test]
fn mail_flood_alerts_staff_and_keeps_the_objection_period() {
    for (is_urgent, third) in [(false, DAY), (true, DAY / 3)] {
        let fixture = requiring(Claim::Email);
        for n in 0..54 {
            create_registrant(&fixture, &format!("eve{n}"), VICTIM);
        }
        let alert = Event::StaffAlert(Box::new(StaffAlert::NoticesDropped { registrant: "eve52".into() }));
        assert!(
            fixture.events().into_iter().filter(|event| matches!(event, Event::StaffAlert(_))).eq([alert])
        );
        let Command::DisclosureSubmit(mut ask) = disclosure::submit("rita", "eve0.test", "rights", NAME)
        else {
            unreachable!()
        };
        ask.is_urgent = is_urgent;
        fixture.done(&Actor::System, Command::DisclosureSubmit(ask));
        let number = disclosure::newest(&fixture, "eve0.test").0;
        fixture.done(&Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }));
        wait(&fixture, third);
        let until = Some(fixture.now().plus_ms(third));
        let mut mail_notices = mails(&fixture).into_iter().flat_map(|mail| mail.notices);
        assert!(mail_notices.any(|mail_notice| (mail_notice.kind, mail_notice.until)
            == (MailNoticeKind::Objection { request: number }, until)));
        assert_eq!(disclosure::newest(&fixture, "eve0.test").1.objection_deadline(fixture.now()), until);
    }
}

#[test]
fn provider_verifies_only_the_data_it_saw() {
    let fixture = requiring(Claim::Name);
    create_registrant(&fixture, "ada", VICTIM);
    let answer = || {
        let id = contact::by_handle(&fixture.view(), "ada").unwrap().unwrap().0;
        let (_, case) = verification::cases_of(&fixture.view(), id).unwrap().remove(0);
        let Command::VerificationReview(all) = review("ada", Claims::ALL, Claims::NONE) else {
            unreachable!()
        };
        Command::VerificationReview(VerificationReview { case: Some((case.number, case.revision)), ..all })
    };
    let late = answer();
    let mut other = with_email(VICTIM);
    other.postal[0].name = "Somebody Else".into();
    fixture.done(&ALPHA, update_contact(&fixture, "ada", &other));
    assert_eq!(fixture.refused(&Actor::System, late), Refusal::CaseMissing { registrant: "ada".into() });
    fixture.done(&Actor::System, answer());
    assert_eq!(verified(&fixture, "ada"), NAME);
}

#[test]
fn an_old_link_neither_denies_nor_verifies_again() {
    let fixture = requiring(Claim::Email);
    create_registrant(&fixture, "ada", VICTIM);
    let old = newest_link(&fixture);
    let open = |link: &str| verification::open_link(&fixture.view(), &keys(), link);
    fixture.done(&ALPHA, attest("ada", vec![proof(Claim::Email, "link", &fixture)]));
    assert_eq!(
        fixture.refused(&Actor::System, open(&old).unwrap().command(LinkResponse::Deny)),
        Refusal::LinkInvalid
    );
    revoke_attestations(&fixture);
    assert_eq!(refusal_of(open(&old)), Refusal::LinkInvalid);
    assert_eq!(refusal_of(open(&old.replace("_0", "_1"))), Refusal::LinkInvalid);
    fixture.done(&Actor::System, open(&newest_link(&fixture)).unwrap().command(LinkResponse::Confirm));
    assert_eq!(verified(&fixture, "ada"), EMAIL);
}

#[test]
fn revocation_ends_backdated_attestations() {
    let fixture = requiring(Claim::Email);
    create_registrant(&fixture, "ada", VICTIM);
    let at = fixture.now().plus_ms(-100 * DAY);
    fixture.done(&ALPHA, attest("ada", vec![Evidence { at, ..proof(Claim::Email, "link", &fixture) }]));
    revoke_attestations(&fixture);
    assert_eq!(verified(&fixture, "ada"), Claims::NONE);
}

#[test]
fn each_registrar_learns_only_of_its_own_names() {
    let fixture = requiring(Claim::Email);
    create_registrant(&fixture, "ada", VICTIM);
    register(&fixture, "ada", "second");
    register(&fixture, "ada", "third");
    fixture.done(&staff(), move_domain("third.test", "beta"));
    fixture.done(&staff(), decide("ada", CaseDecision::Hold));
    let held = fixture.events().into_iter().filter_map(|event| match event {
        Event::Notice {
            to,
            message: PollMessage::Registrant { event: RegistrantEvent::Held, name, state, .. },
        } => Some((Actor::Registrar(to), name?.to_string(), state.cases[0].names)),
        _ => None,
    });
    assert_eq!(held.collect::<Vec<_>>(), [(ALPHA, "ada.test".into(), 2), (BETA, "third.test".into(), 1)]);
}

#[test]
fn a_registrar_gets_mail_within_the_limit() {
    let fixture = requiring(Claim::Email);
    let mut delta = registrar("delta");
    delta.profile.email = Some("desk@delta.example".into());
    fixture.operate(create_registrar(delta));
    for handle in ["ada", "ben", "cem", "dan"] {
        create_registrant(&fixture, handle, VICTIM);
        fixture.done(&staff(), move_domain(&format!("{handle}.test"), "delta"));
        fixture.done(&staff(), decide(handle, CaseDecision::Hold));
    }
    let mail = ("desk@delta.example".to_owned(), vec![MailNoticeKind::Unverified]);
    for expected in [2, 3, 3] {
        assert_eq!(mails(&fixture).iter().filter(|sent| delivery(&fixture, sent) == mail).count(), expected);
        wait(&fixture, DAY);
    }
}

#[test]
fn yearly_stats_appear_when_the_year_is_over() {
    let fixture = requiring(Claim::Email);
    create_registrant(&fixture, "ada", "ada@example.com");
    create_registrant(&fixture, "ben", "ben@example.com");
    register(&fixture, "ben", "second");
    for days in [3, 60] {
        wait(&fixture, days * DAY);
        fixture.done(&staff(), review("ada", EMAIL, Claims::NONE));
        fixture.operate(Command::UsageCount(Box::new(
            daily_usage_counts::count(&fixture.view()).unwrap().unwrap(),
        )));
    }
    let zone = fixture.stored_tld("test").id;
    assert!(yearly_statistics::years(&fixture.view(), zone, fixture.now()).unwrap().is_empty());
    let year = &yearly_statistics::years(&fixture.view(), zone, fixture.now().plus_years(1)).unwrap()[&2026];
    let expected = [
        ("reason create", 2),
        ("level all", 2),
        ("end-verified", 1),
        ("end-lapsed", 1),
        ("names-out", 2),
        ("names-deleted", 2),
        ("mails", mails(&fixture).len() as u64),
    ];
    assert_eq!(year.counts, expected.map(|(what, number)| (what.to_owned(), number)).into());
    assert_eq!(year.median_days, Some(3));
}

#[test]
fn command_that_opens_a_case_can_be_approved() {
    let fixture = requiring(Claim::Email);
    for name in ["ada", "bob"] {
        fixture.operate(users::add(name, Role::Administrator));
    }
    fixture.done(&ALPHA, create_contact(contact_of("eve", &with_email(VICTIM))));
    let name =
        DomainCreate { registrant: Some("eve".into()), sponsor: Some("alpha".into()), ..domain("a.test") };
    fixture.done(&users::staff("bob"), users::grant(users::request_as_ada(&fixture, create(name))));
    assert_eq!(mails(&fixture).len(), 1);
}

#[test]
fn objection_notice_follows_its_registrant_to_a_new_address() {
    let fixture = requiring(Claim::Email);
    create_registrant(&fixture, "ada", VICTIM);
    let mut mail = mails(&fixture).pop().unwrap();
    let kind = MailNoticeKind::Objection { request: DisclosureId(1) };
    mail.notices.push(MailNotice { kind, ..mail.notices[0].clone() });
    fixture.done(&ALPHA, update_contact(&fixture, "ada", &with_email("new@example.com")));
    assert_eq!(delivery(&fixture, &mail), ("new@example.com".into(), vec![kind]));
}

#[test]
fn a_lapse_sheds_no_hold() {
    let fixture = requiring(Claim::Email);
    let policy = fixture.stored_tld("test").policy;
    let policy = Policy { redemption_days: 0, restore_report_days: 0, pending_delete_days: 0, ..policy };
    fixture.operate(set_policy(&fixture, "test", policy));
    create_registrant(&fixture, "eve", "eve@example.com");
    register(&fixture, "eve", "held");
    fixture.done(&staff(), crate::refusals::domain_lifecycle::statuses("held.test", &["serverHold"], &[]));

    let days_until_free = |domain: &str| {
        (1..400).find(|_| {
            wait(&fixture, DAY);
            registry::domain::by_name(&fixture.view(), &name(domain)).unwrap().is_none()
        })
    };
    assert!(days_until_free("eve.test").is_some());
    assert_eq!(days_until_free("held.test"), Some(30));
}

#[test]
fn suspended_domain_returns_with_a_verified_registrant() {
    let fixture = requiring(Claim::Email);
    let [zone, name] = ["test", "a.test"].map(|text| DomainName::parse(text).unwrap());
    let policy = tld::by_name(&fixture.view(), &zone).unwrap().unwrap().policy;
    let policy = Policy { dns: publication::dns("test"), dns_shrink_max: tld::Percent(100), ..policy };
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));
    create_registrant(&fixture, "eve", "eve@example.com");
    create_registrant(&fixture, "ada", VICTIM);
    fixture.done(&ALPHA, attest("ada", vec![proof(Claim::Email, "link", &fixture)]));
    let name_servers = name_servers(&["ns.x.invalid"]);
    fixture.done(
        &ALPHA,
        create(DomainCreate { registrant: Some("eve".into()), name_servers, ..domain("a.test") }),
    );
    let mut zone_follower = registry::zone::ZoneFollower::default();
    let mut is_published = || {
        publication::publish(&fixture, &mut zone_follower);
        publication::published(&fixture.view(), &zone).contains_key(&name)
    };
    assert!(is_published());
    wait(&fixture, 27 * DAY);
    assert!(!is_published());
    fixture.done(&ALPHA, edit_domain("a.test", |it| it.registrant = Some("ada".into())));
    assert!(is_published());
}

#[test]
fn after_a_downtime_the_earliest_renewal_asks_the_registrant() {
    let fixture = requiring(Claim::Email);
    let policy = fixture.stored_tld("test").policy;
    fixture.operate(set_policy(
        &fixture,
        "test",
        Policy { verify_on: [tld::VerifyOn::Renew].into(), ..policy },
    ));
    create_registrant(&fixture, "early", VICTIM);
    fixture.advance(DAY);
    register(&fixture, "early", "late");
    fixture.advance(366 * DAY);
    fixture.run(&ALPHA, crate::refusals::domain_lifecycle::renew("late.test", "", 1));
    assert_eq!(mails(&fixture)[0].notices[0].name, DomainName::parse("early.test").ok());
}
