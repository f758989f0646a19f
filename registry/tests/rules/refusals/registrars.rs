//! Tests the refusals of the operator's commands about registrars, and attempts by others to use them.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    CommandField, Refusal, RegistrarId, registrar,
    registrar::{
        AcceptedCertificate, AccessChange, RegistrarCreate, RegistrarProfile, RegistrarUpdate, SESSIONS_LIMIT,
    },
    types::value_limits::{ValueField, ValueLimit},
};

#[test]
fn registrars_are_refused() {
    assert_cases(registrars());
}

pub fn registrars() -> Vec<Case> {
    let fixture = Fixture::new();
    let with = |change: &dyn Fn(&mut RegistrarProfile)| {
        let mut new = registrar("delta");
        change(&mut new.profile);
        fixture.refused(&operator(), create_registrar(new))
    };
    let named = |handle: &str| {
        fixture.refused(
            &operator(),
            create_registrar(RegistrarCreate { handle: handle.into(), ..registrar("delta") }),
        )
    };
    let field = |refusal: Refusal| match refusal {
        Refusal::RegistrarInvalid { field, reason } => {
            assert!(!reason.is_empty());
            Refusal::RegistrarInvalid { field, reason: String::new() }
        }
        other => other,
    };
    let invalid = |field: &str| Refusal::RegistrarInvalid { field: field.into(), reason: String::new() };
    let set = |handle: &str| set_epp_password(handle, handle);
    let sessions = |max| {
        let new = RegistrarCreate { sessions_max: max, ..registrar("delta") };
        fixture.refused(&operator(), create_registrar(new))
    };
    let mut accredited = registrar("epsilon");
    accredited.profile.iana_id = Some(9999);
    fixture.operate(create_registrar(accredited));
    vec![
        (fixture.refused(&ALPHA, create_registrar(registrar("delta"))), Refusal::NotOperator),
        (named("ab"), Refusal::HandleSyntax { handle: "ab".into() }),
        (named("Alpha"), Refusal::Exists { object: "Alpha".into() }),
        (
            with(&|p| p.url = Some("https://shop.example/100%".into())),
            Refusal::ValueInvalid { field: ValueField::Url, limit: ValueLimit::Url },
        ),
        (field(with(&|p| p.name = " ".into())), invalid("name")),
        (field(with(&|p| p.name = "two\r\nlines".into())), invalid("name")),
        (field(with(&|p| p.name = "n".repeat(256))), invalid("name")),
        (field(with(&|p| p.url = Some("ftp://x".into()))), invalid("url")),
        (field(with(&|p| p.url = Some("https://a\r\nDomain Status: ok".into()))), invalid("url")),
        (field(with(&|p| p.url = Some(format!("https://{}", "a".repeat(255))))), invalid("url")),
        (field(with(&|p| p.whois_server = Some("whois example".into()))), invalid("whois_server")),
        (field(with(&|p| p.rdap_url = Some("https://rdap.example".into()))), invalid("rdap_url")),
        (field(with(&|p| p.abuse_email = Some("abuse".into()))), invalid("abuse_email")),
        (field(with(&|p| p.abuse_phone = Some("555".into()))), invalid("abuse_phone")),
        (field(with(&|p| p.phone = Some("555".into()))), invalid("phone")),
        (field(with(&|p| p.fax = Some("+31.".into()))), invalid("fax")),
        (field(with(&|p| p.email = Some("alpha".into()))), invalid("email")),
        (field(with(&|p| p.address = Some(postal_address("XX", 1)))), invalid("address")),
        (field(with(&|p| p.address = Some(postal_address("NL", 4)))), invalid("address")),
        (field(with(&|p| p.iana_id = Some(9999))), invalid("iana_id")),
        (field(sessions(0)), invalid("sessions_max")),
        (field(sessions(SESSIONS_LIMIT + 1)), invalid("sessions_max")),
        (fixture.refused(&ALPHA, set("beta")), Refusal::NotOperator),
        (fixture.refused(&ALPHA, set("nobody")), Refusal::NotOperator),
        (
            fixture.refused(&operator(), set("nobody")),
            Refusal::NotFound { about: CommandField::Object, object: "nobody".into() },
        ),
    ]
}

#[test]
fn a_change_of_a_registrar_is_refused_as_its_accreditation_is() {
    let fixture = Fixture::new();
    let mut accredited = registrar("epsilon");
    accredited.profile.iana_id = Some(9999);
    fixture.operate(create_registrar(accredited));
    let update = |change: &dyn Fn(&mut RegistrarUpdate)| {
        let mut update = RegistrarUpdate { handle: "ALPHA".into(), ..RegistrarUpdate::default() };
        change(&mut update);
        update_registrar(update)
    };
    let refused = |change: &dyn Fn(&mut RegistrarUpdate)| match fixture.refused(&operator(), update(change)) {
        Refusal::RegistrarInvalid { field, .. } => field,
        other => panic!("{other:?}"),
    };
    assert_eq!(refused(&|u| u.name = Some(" ".into())), "name");
    assert_eq!(refused(&|u| u.url = Some(Some("ftp://x".into()))), "url");
    assert_eq!(refused(&|u| u.iana_id = Some(Some(9999))), "iana_id");
    assert_eq!(refused(&|u| u.sessions_max = Some(0)), "sessions_max");
    assert_eq!(fixture.refused(&ALPHA, update(&|_| {})), Refusal::NotOperator);
    let nobody = Refusal::NotFound { about: CommandField::Object, object: "nobody".into() };
    assert_eq!(fixture.refused(&operator(), update(&|u| u.handle = "nobody".into())), nobody);
}

#[test]
fn update_keeps_other_fields_and_reindexes_the_registrar() {
    let fixture = Fixture::new();
    fixture.advance(SECOND);
    let read = || registrar::by_handle(&fixture.view(), "alpha").expect("sound").expect("it exists").1;
    let found = |text: &str| registrar::search(&fixture.view(), text).expect("sound").len();
    let before = read();
    let certificate = AcceptedCertificate { fingerprint: [7; 32], until: None };
    let update = RegistrarUpdate {
        handle: "alpha".into(),
        name: Some("Alpha and Sons".into()),
        iana_id: Some(Some(9995)),
        url: Some(Some("https://alpha.example".into())),
        access: AccessChange { add_certificate: Some(certificate), ..AccessChange::default() },
        sessions_max: Some(5),
        ..RegistrarUpdate::default()
    };
    fixture.operate(update_registrar(update.clone()));
    let after = read();
    assert_eq!((after.updated, after.sessions_max), (Some(fixture.now()), 5));
    assert_eq!(after.certificates, [certificate]);
    let profile = RegistrarProfile {
        name: "Alpha and Sons".into(),
        iana_id: Some(9995),
        url: Some("https://alpha.example".into()),
        ..before.profile.clone()
    };
    assert_eq!((&after.profile, &after.password), (&profile, &before.password));
    assert_eq!([found("9995"), found("alpha AND sons"), found("alpha Names Ltd.")], [1, 1, 0]);
    fixture.advance(SECOND);
    fixture.operate(update_registrar(update));
    assert_eq!(read(), after, "a change to what is there already");
    let back = RegistrarUpdate {
        handle: "alpha".into(),
        name: Some(before.profile.name.clone()),
        iana_id: Some(None),
        url: Some(None),
        access: AccessChange { no_certificate: true, ..AccessChange::default() },
        sessions_max: Some(before.sessions_max),
        ..RegistrarUpdate::default()
    };
    fixture.operate(update_registrar(back));
    assert_eq!(registrar::Registrar { updated: None, row: before.row, ..read() }, before);
    assert_eq!([found("9995"), found("alpha Names Ltd.")], [0, 1]);
}

#[test]
fn suspension_is_refused_and_refuses() {
    assert_cases(suspension());
}

fn postal_address(country: &str, lines: usize) -> registrar::PostalAddress {
    registrar::PostalAddress {
        street: vec!["Street".into(); lines],
        city: "City".into(),
        state: None,
        postal_code: None,
        country: country.into(),
    }
}

pub fn suspension() -> Vec<Case> {
    let fixture = Fixture::new();
    let missing = |handle: &str| Refusal::NotFound { about: CommandField::Object, object: handle.into() };
    let mut cases = vec![
        (fixture.refused(&BETA, suspend("alpha", "")), Refusal::NotOperator),
        (fixture.refused(&operator(), suspend("nobody", "")), missing("nobody")),
        (
            fixture.refused(&operator(), suspend("alpha", &"r".repeat(256))),
            Refusal::RegistrarInvalid {
                field: "note".into(),
                reason: "at most 255 printable characters".into(),
            },
        ),
        (fixture.refused(&operator(), resume("Alpha")), Refusal::NotSuspended { registrar: "alpha".into() }),
    ];
    fixture.operate(suspend("ALPHA", "unpaid"));
    fixture.operate(suspend("alpha", "unpaid since May"));
    let set = set_epp_password("alpha", "alpha");
    let commands = [create(domain("a.example")), create_contact(contact("sh8013")), ack(1), set];
    cases.extend(commands.into_iter().map(|command| (fixture.refused(&ALPHA, command), Refusal::Suspended)));
    cases.push((fixture.refused(&ALPHA, resume("alpha")), Refusal::Suspended));
    cases.push((fixture.refused(&BETA, resume("alpha")), Refusal::NotOperator));
    cases
}

#[test]
fn a_suspended_registrar_can_act_again_when_it_is_resumed() {
    let fixture = Fixture::new();
    let is_suspended = |fixture: &Fixture| {
        registrar::is_suspended(&fixture.view(), RegistrarId(3)).expect("storage is sound")
    };
    fixture.operate(suspend("alpha", "unpaid"));
    fixture.advance(SECOND);
    fixture.operate(suspend("alpha", "unpaid since May"));
    let (_, found) = registrar::by_handle(&fixture.view(), "alpha").expect("sound").expect("it exists");
    let held = found.suspended.expect("it is suspended");
    assert_eq!((held.since, held.note.as_str()), (START, "unpaid since May"));
    assert!(is_suspended(&fixture));
    fixture.done(&BETA, create(domain("b.example")));
    fixture.operate(create(registry::domain::DomainCreate {
        sponsor: Some("alpha".into()),
        ..domain("by-the-operator.example")
    }));
    fixture.operate(resume("alpha"));
    assert!(!is_suspended(&fixture));
    fixture.done(&ALPHA, create(domain("a.example")));
}
