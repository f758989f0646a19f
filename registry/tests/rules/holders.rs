//! What no story says about verified holders: attacks on mails, links and proofs; mail to registrars; the yearly figures.

use crate::{
    keys::{both, make_current, reseal},
    kit::*,
    people,
    player::desk,
    refusals::holders::{attest, decide, judge, proof},
    zones,
};
use registry::{
    Actor, DomainName, Refusal, Verb,
    contact::{self, ContactData},
    disclosure::DisclosureConfirm,
    domain::{DomainCreate, DomainMove, DomainUpdate},
    event::{Alert, Event},
    keys::ResealedContact,
    mail::{Letter, LetterKind, Mail},
    news::News,
    outbox,
    person::Role,
    registrar::RegistrarUpdate,
    tables::JOURNAL,
    tld::{self, DataModel, Level, Meanwhile, Policy},
    usage,
    verification::{
        self, Answer, Claim, Claims, Decision, HolderEvent, HolderJudge, Proof, RegistrarDistrust, figures,
    },
};
use storage::Read;

const VICTIM: &str = "victim@example.com";
const EMAIL: Claims = Claims::only(Claim::Email);
const NAME: Claims = Claims::only(Claim::Name);

/// A registry whose zone `test` wants a claim of all holders, and hears them before a disclosure. It trusts alpha.
fn wanting(claim: Claim) -> Kit {
    let kit = Kit::new();
    let level = Level { level: "all".into(), from: 0, want: [claim].into(), names: Meanwhile::In };
    let policy = crate::desk::served(zone("test", DataModel::Maximum, &[], "TEST")).policy;
    kit.done(&operator(), set_policy(&kit, "test", Policy { verify: vec![level], ..policy }));
    let (handle, attests) = ("alpha".into(), Some(true));
    kit.done(&operator(), update_registrar(RegistrarUpdate { handle, attests, ..Default::default() }));
    kit
}

fn staff() -> Actor {
    operator().because("ticket 1")
}

fn with_email(email: &str) -> ContactData {
    ContactData { email: email.into(), ..person() }
}

/// Creates a holder, and a name with its handle as the label.
fn hold(kit: &Kit, handle: &str, email: &str) {
    kit.done(&ALPHA, create_contact(contact_of(handle, &with_email(email))));
    register(kit, handle, handle);
}

fn register(kit: &Kit, handle: &str, label: &str) {
    kit.done(
        &ALPHA,
        create(DomainCreate { registrant: Some(handle.into()), ..domain(&format!("{label}.test")) }),
    );
}

fn wait(kit: &Kit, ms: i64) {
    kit.pass(ms);
    while kit.tick(500).1 {}
}

fn events(kit: &Kit) -> Vec<Event> {
    kit.view().range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events).collect()
}

fn mails(kit: &Kit) -> Vec<Mail> {
    events(kit)
        .into_iter()
        .filter_map(|event| if let Event::Mail(mail) = event { Some(*mail) } else { None })
        .collect()
}

/// Where a mail would go now, and with which letters.
fn delivery(kit: &Kit, mail: &Mail) -> (String, Vec<LetterKind>) {
    let (reader, letters) = outbox::open(&kit.view(), &both(), mail).unwrap().unwrap().unwrap();
    (reader.address().into(), letters.iter().map(|letter| letter.kind).collect())
}

fn newest_link(kit: &Kit) -> String {
    let mail = mails(kit).pop().unwrap();
    verification::address_link(&kit.view(), &keys(), &[&mail.letters[0]], VICTIM).unwrap().unwrap()
}

fn verified(kit: &Kit, handle: &str) -> Claims {
    contact::by_handle(&kit.view(), handle).unwrap().unwrap().1.holder.verified()
}

fn distrust(kit: &Kit) {
    kit.done(
        &staff(),
        Verb::RegistrarDistrust(RegistrarDistrust { handle: "alpha".into(), since: kit.now() }),
    );
    wait(kit, 0);
}

#[test]
fn no_contact_redirects_the_delayed_letters_of_another() {
    let kit = wanting(Claim::Email);
    for handle in ["eve1", "eve2", "eve3", "eve4", "ada"] {
        hold(&kit, handle, VICTIM);
    }
    // one leaves while the letters wait, and one while the mail is in the queue
    kit.done(&ALPHA, update_contact(&kit, "eve3", &with_email("eve@example.com")));
    wait(&kit, DAY);
    let mail = mails(&kit).pop().unwrap();
    kit.done(&ALPHA, update_contact(&kit, "eve4", &with_email("eve@example.com")));
    make_current(&kit, 1);
    make_current(&kit, 2);
    let (id, old) = contact::by_handle(&kit.view(), "ada").unwrap().unwrap();
    let parts = contact::reseal(&both(), "main", &old, || [5; 12]).unwrap();
    kit.done(&Actor::System, reseal(2, vec![ResealedContact { id, row: old.row, parts }]));
    assert_eq!(delivery(&kit, &mail), (VICTIM.into(), vec![LetterKind::Ask]));
}

#[test]
fn variants_of_an_address_share_a_limit_and_no_mail() {
    let kit = wanting(Claim::Email);
    for n in 0..5 {
        hold(&kit, &format!("eve{n}"), &format!("victim+{n}@example.com"));
    }
    for expected in [2, 4, 5] {
        assert_eq!(mails(&kit).len(), expected);
        wait(&kit, DAY);
    }
    let ask = |n| desk::ask(&format!("victim+{n}"), "eve0.test", "rights", NAME);
    for n in 0..5 {
        kit.done(&Actor::System, ask(n));
    }
    assert_eq!(kit.refused(&Actor::System, ask(5)), Refusal::TooManyRequests { most: 5 });
}

#[test]
fn a_flooded_holder_has_its_whole_hearing_and_staff_know_of_the_flood() {
    for (is_urgent, third) in [(false, DAY), (true, DAY / 3)] {
        let kit = wanting(Claim::Email);
        for n in 0..54 {
            hold(&kit, &format!("eve{n}"), VICTIM);
        }
        let alert = Event::Alert(Box::new(Alert::LettersDropped { holder: "eve52".into() }));
        assert!(events(&kit).into_iter().filter(|event| matches!(event, Event::Alert(_))).eq([alert]));
        let Verb::DisclosureAsk(mut ask) = desk::ask("rita", "eve0.test", "rights", NAME) else {
            unreachable!()
        };
        ask.is_urgent = is_urgent;
        kit.done(&Actor::System, Verb::DisclosureAsk(ask));
        let number = desk::newest(&kit, "eve0.test").0;
        kit.done(&Actor::System, Verb::DisclosureConfirm(DisclosureConfirm { number }));
        wait(&kit, third);
        let until = Some(kit.now().plus_ms(third));
        let mut letters = mails(&kit).into_iter().flat_map(|mail| mail.letters);
        assert!(
            letters
                .any(|letter| (letter.kind, letter.until)
                    == (LetterKind::Objection { request: number }, until))
        );
        assert_eq!(desk::newest(&kit, "eve0.test").1.hears_until(kit.now()), until);
    }
}

#[test]
fn the_service_verifies_only_what_it_saw() {
    let kit = wanting(Claim::Name);
    hold(&kit, "ada", VICTIM);
    let answer = || {
        let id = contact::by_handle(&kit.view(), "ada").unwrap().unwrap().0;
        let (_, case) = verification::of_holder(&kit.view(), id).unwrap().remove(0);
        let Verb::HolderJudge(all) = judge("ada", Claims::ALL, Claims::NONE) else { unreachable!() };
        Verb::HolderJudge(HolderJudge { of: Some((case.number, case.revision)), ..all })
    };
    let (late, mut other) = (answer(), with_email(VICTIM));
    other.postal[0].name = "Somebody Else".into();
    kit.done(&ALPHA, update_contact(&kit, "ada", &other));
    assert_eq!(kit.refused(&Actor::System, late), Refusal::CaseMissing { holder: "ada".into() });
    kit.done(&Actor::System, answer());
    assert_eq!(verified(&kit, "ada"), NAME);
}

#[test]
fn an_old_link_neither_denies_nor_verifies_again() {
    let kit = wanting(Claim::Email);
    hold(&kit, "ada", VICTIM);
    let old = newest_link(&kit);
    let open = |link: &str| verification::open(&kit.view(), &keys(), link);
    kit.done(&ALPHA, attest("ada", vec![proof(Claim::Email, "link", &kit)]));
    assert_eq!(kit.refused(&Actor::System, open(&old).unwrap().verb(Answer::Deny)), Refusal::LinkDead);
    distrust(&kit);
    assert_eq!(refusal_of(open(&old)), Refusal::LinkDead);
    assert_eq!(refusal_of(open(&old.replace("_0", "_1"))), Refusal::LinkDead);
    kit.done(&Actor::System, open(&newest_link(&kit)).unwrap().verb(Answer::Confirm));
    assert_eq!(verified(&kit, "ada"), EMAIL);
}

#[test]
fn distrust_ends_backdated_proofs() {
    let kit = wanting(Claim::Email);
    hold(&kit, "ada", VICTIM);
    let at = kit.now().plus_ms(-100 * DAY);
    kit.done(&ALPHA, attest("ada", vec![Proof { at, ..proof(Claim::Email, "link", &kit) }]));
    distrust(&kit);
    assert_eq!(verified(&kit, "ada"), Claims::NONE);
}

#[test]
fn each_registrar_learns_only_of_its_own_names() {
    let kit = wanting(Claim::Email);
    hold(&kit, "ada", VICTIM);
    register(&kit, "ada", "second");
    register(&kit, "ada", "third");
    kit.done(&staff(), Verb::DomainMove(DomainMove { name: "third.test".into(), to: "beta".into() }));
    kit.done(&staff(), decide("ada", Decision::Hold));
    let held = events(&kit).into_iter().filter_map(|event| match event {
        Event::Notice { to, news: News::Holder { event: HolderEvent::Held, name, state, .. } } => {
            Some((Actor::Registrar(to), name?.to_string(), state.cases[0].names))
        }
        _ => None,
    });
    assert_eq!(held.collect::<Vec<_>>(), [(ALPHA, "ada.test".into(), 2), (BETA, "third.test".into(), 1)]);
}

#[test]
fn a_registrar_gets_mail_within_the_limit() {
    let kit = wanting(Claim::Email);
    let mut delta = registrar("delta");
    delta.profile.email = Some("desk@delta.example".into());
    kit.done(&operator(), create_registrar(delta));
    for handle in ["ada", "ben", "cem", "dan"] {
        hold(&kit, handle, VICTIM);
        kit.done(
            &staff(),
            Verb::DomainMove(DomainMove { name: format!("{handle}.test"), to: "delta".into() }),
        );
        kit.done(&staff(), decide(handle, Decision::Hold));
    }
    let mail = ("desk@delta.example".to_owned(), vec![LetterKind::Unverified]);
    for expected in [2, 3, 3] {
        assert_eq!(mails(&kit).iter().filter(|sent| delivery(&kit, sent) == mail).count(), expected);
        wait(&kit, DAY);
    }
}

#[test]
fn the_figures_of_a_year_appear_when_it_is_over() {
    let kit = wanting(Claim::Email);
    hold(&kit, "ada", "ada@example.com");
    hold(&kit, "ben", "ben@example.com");
    register(&kit, "ben", "second");
    for days in [3, 60] {
        wait(&kit, days * DAY);
        kit.done(&staff(), judge("ada", EMAIL, Claims::NONE));
        kit.done(&operator(), Verb::UsageCount(Box::new(usage::count(&kit.view()).unwrap().unwrap())));
    }
    let zone = tld::by_name(&kit.view(), &desk::name("test")).unwrap().unwrap().id;
    assert!(figures::years(&kit.view(), zone, kit.now()).unwrap().is_empty());
    let year = &figures::years(&kit.view(), zone, kit.now().plus_years(1)).unwrap()[&2026];
    let expected = [
        ("reason create", 2),
        ("level all", 2),
        ("end-verified", 1),
        ("end-lapsed", 1),
        ("names-out", 2),
        ("names-deleted", 2),
        ("mails", mails(&kit).len() as u64),
    ];
    assert_eq!(year.counts, expected.map(|(what, number)| (what.to_owned(), number)).into());
    assert_eq!(year.median_days, Some(3));
}

#[test]
fn a_plan_that_opens_a_case_can_be_approved() {
    let kit = wanting(Claim::Email);
    for name in ["ada", "bob"] {
        kit.done(&operator(), people::add(name, Role::Administrator));
    }
    kit.done(&ALPHA, create_contact(contact_of("eve", &with_email(VICTIM))));
    let name =
        DomainCreate { registrant: Some("eve".into()), sponsor: Some("alpha".into()), ..domain("a.test") };
    kit.done(&people::staff("bob"), people::grant(people::planned(&kit, create(name))));
    assert_eq!(mails(&kit).len(), 1);
}

#[test]
fn a_hearing_follows_its_holder_out_of_a_mail_with_other_letters() {
    let kit = wanting(Claim::Email);
    hold(&kit, "ada", VICTIM);
    let (mut mail, kind) = (mails(&kit).pop().unwrap(), LetterKind::Objection { request: 1 });
    mail.letters.push(Letter { kind, ..mail.letters[0].clone() });
    kit.done(&ALPHA, update_contact(&kit, "ada", &with_email("new@example.com")));
    assert_eq!(delivery(&kit, &mail), ("new@example.com".into(), vec![kind]));
}

#[test]
fn a_held_name_returns_to_the_zone_with_a_verified_holder() {
    let kit = wanting(Claim::Email);
    let [zone, name] = ["test", "a.test"].map(|text| DomainName::parse(text).unwrap());
    let policy = tld::by_name(&kit.view(), &zone).unwrap().unwrap().policy;
    let policy = Policy { dns: zones::dns("test"), dns_shrink_max: tld::Percent(100), ..policy };
    kit.done(&operator(), set_policy(&kit, "test", policy));
    kit.done(&ALPHA, create_host("ns.x.invalid", &[]));
    hold(&kit, "eve", "eve@example.com");
    hold(&kit, "ada", VICTIM);
    kit.done(&ALPHA, attest("ada", vec![proof(Claim::Email, "link", &kit)]));
    let name_servers = name_servers(&["ns.x.invalid"]);
    kit.done(
        &ALPHA,
        create(DomainCreate { registrant: Some("eve".into()), name_servers, ..domain("a.test") }),
    );
    let mut follower = registry::zone::Follower::default();
    let mut is_published = || {
        zones::publish(&kit, &mut follower);
        zones::published(&kit.view(), &zone).contains_key(&name)
    };
    assert!(is_published());
    wait(&kit, 27 * DAY);
    assert!(!is_published());
    let update = DomainUpdate { name: "a.test".into(), registrant: Some("ada".into()), ..Default::default() };
    kit.done(&ALPHA, Verb::DomainUpdate(Box::new(update)));
    assert!(is_published());
}

#[test]
fn after_a_downtime_the_earliest_renewal_asks_the_holder() {
    let kit = wanting(Claim::Email);
    let policy = tld::by_name(&kit.view(), &DomainName::parse("test").unwrap()).unwrap().unwrap().policy;
    kit.done(
        &operator(),
        set_policy(&kit, "test", Policy { verify_on: [tld::AskedOn::Renew].into(), ..policy }),
    );
    hold(&kit, "early", VICTIM);
    kit.pass(DAY);
    register(&kit, "early", "late");
    kit.pass(366 * DAY);
    kit.run(&ALPHA, crate::refusals::life::renew("late.test", "", 1));
    assert_eq!(mails(&kit)[0].letters[0].name, DomainName::parse("early.test").ok());
}
