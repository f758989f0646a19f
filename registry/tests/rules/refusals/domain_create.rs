//! Tests the refusals of a domain create.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    CommandField, Refusal,
    contact::ContactRole,
    domain::{DomainCreate, NameServers, Period, PeriodUnit, SecDns},
    tld::ReservationType,
    types::{
        dnssec::{DnsKey, Ds, DsError},
        domain_name::NameError,
    },
};

#[test]
fn names_are_refused() {
    assert_cases(names());
}

pub fn names() -> Vec<Case> {
    let fixture = Fixture::new().with_domain("taken.example");
    fixture.operate(reserve_label("held", ReservationType::Reserved));
    fixture.operate(reserve_label("bad", ReservationType::Blocked));
    let no = |name: &str| fixture.refused(&ALPHA, create(domain(name)));
    let syntax = |name: &str, error| Refusal::NameSyntax {
        about: CommandField::Object,
        name: name.into(),
        fault: error,
    };
    let long = format!("{}.example", "a".repeat(64));
    let name = || String::from("held.example");
    let cases = vec![
        (no(""), syntax("", NameError::Empty)),
        (no("a_b.example"), syntax("a_b.example", NameError::LabelCharacter)),
        (no("-a.example"), syntax("-a.example", NameError::LabelHyphen)),
        (no("a..example"), syntax("a..example", NameError::LabelEmpty)),
        (no(&long), syntax(&long, NameError::LabelTooLong)),
        (no("käse.example"), syntax("käse.example", NameError::NotAscii)),
        (no("a.123"), syntax("a.123", NameError::AllNumericTld)),
        (no("a.invalid"), Refusal::NotServed { name: "a.invalid".into() }),
        (no("example"), Refusal::NotRegistrable { name: "example".into() }),
        (no("a.b.Example"), Refusal::NotRegistrable { name: "a.b.example".into() }),
        (no("xx--a.example"), Refusal::ReservedHyphens { name: "xx--a.example".into() }),
        (no("xn--abc-.example"), syntax("xn--abc-.example", NameError::LabelHyphen)),
        (no("XN--99zzzz99.example"), Refusal::FakeALabel { name: "xn--99zzzz99.example".into() }),
        (no("xn--mnchen-3ya.example"), Refusal::IdnUnsupported { name: "xn--mnchen-3ya.example".into() }),
        (no("TAKEN.example"), Refusal::Exists { object: "taken.example".into() }),
        (no("held.example"), Refusal::Reserved { name: name() }),
        (no("bad.example"), Refusal::Blocked { name: "bad.example".into() }),
    ];
    // the operator may register reserved names, but not blocked ones, and must name the sponsor
    let by_operator = |name: &str| DomainCreate { sponsor: Some("alpha".into()), ..domain(name) };
    assert_eq!(
        fixture.refused(&operator(), create(by_operator("bad.example"))),
        Refusal::Blocked { name: "bad.example".into() }
    );
    fixture.operate(create(by_operator("held.example")));
    cases
}

#[test]
fn periods_and_data_models_are_refused() {
    assert_cases(model());
}

pub fn model() -> Vec<Case> {
    let fixture = Fixture::new().with_contacts();
    let no = |c: DomainCreate| fixture.refused(&ALPHA, create(c));
    let period = |number, unit| DomainCreate { period: Some(Period { number, unit }), ..domain("a.example") };
    let role = |role: ContactRole| (role, String::from("tec-1"));
    let six = ["tec-2", "tec-3", "tec-4", "tec-5", "tec-6"].map(|handle| {
        fixture.done(&ALPHA, create_contact(contact(handle)));
        (ContactRole::Tech, handle.to_owned())
    });
    let with = |more: &[(ContactRole, String)]| {
        let base = thick("a.test");
        DomainCreate { contacts: [base.contacts.as_slice(), more].concat(), ..base }
    };
    vec![
        (no(period(18, PeriodUnit::Month)), Refusal::PeriodUnit { months: 18 }),
        (no(period(11, PeriodUnit::Year)), Refusal::PeriodOutOfRange { years: 11, min: 1, max: 10 }),
        (no(period(0, PeriodUnit::Year)), Refusal::PeriodOutOfRange { years: 0, min: 1, max: 10 }),
        (no(period(257, PeriodUnit::Year)), Refusal::PeriodOutOfRange { years: 257, min: 1, max: 10 }),
        (no(domain("a.test")), Refusal::RegistrantRequired),
        (
            no(DomainCreate { name: "a.example".into(), ..thick("") }),
            Refusal::RegistrantForbidden { handle: "reg-1".into() },
        ),
        (
            no(DomainCreate { contacts: vec![role(ContactRole::Tech)], ..domain("a.example") }),
            Refusal::ContactsForbidden { handle: "tec-1".into() },
        ),
        (
            no(DomainCreate { contacts: vec![role(ContactRole::Tech)], ..thick("a.test") }),
            Refusal::ContactRequired { role: ContactRole::Admin },
        ),
        (
            no(DomainCreate { contacts: vec![role(ContactRole::Admin)], ..thick("a.test") }),
            Refusal::ContactRequired { role: ContactRole::Tech },
        ),
        (
            no(with(&[(ContactRole::Tech, "TEC-1".into())])),
            Refusal::ContactRepeated { role: ContactRole::Tech, handle: "TEC-1".into() },
        ),
        (no(with(&six)), Refusal::TooManyContacts { handle: "tec-6".into(), max: 5 }),
    ]
}

#[test]
fn name_servers_and_dnssec_data_are_refused() {
    assert_cases(delegation());
}

pub fn delegation() -> Vec<Case> {
    let fixture = Fixture::new().with_domain("glue.example");
    fixture.done(&ALPHA, create_host("ns1.glue.example", &[]));
    fixture.done(&BETA, create_host("ns1.elsewhere.invalid", &[]));
    let no = |c: DomainCreate| fixture.refused(&ALPHA, create(c));
    let base = || domain("a.example");
    let servers = |hosts: &[&str]| DomainCreate { name_servers: name_servers(hosts), ..base() };
    let signed = |ds: Vec<Ds>| DomainCreate { secdns: SecDns { ds, ..SecDns::default() }, ..base() };
    let wrong = |change: fn(&mut Ds)| {
        let mut record = ds(9);
        change(&mut record);
        signed(vec![record])
    };
    let invalid = |error| Refusal::DsInvalid { key_tag: 9, fault: error };
    let short = DsError::DigestLength { digest: [].into(), expected: 32 };
    let repeated = |host: &str| Refusal::HostRepeated { about: CommandField::NameServer, host: host.into() };
    vec![
        (
            no(DomainCreate { name_servers: host_attribute("ns1.a.example", &[]), ..base() }),
            Refusal::HostAttributesUnsupported,
        ),
        (no(servers(&["ns1.elsewhere.invalid", "NS1.elsewhere.invalid"])), repeated("ns1.elsewhere.invalid")),
        (
            no(servers(&["ns1.elsewhere.invalid"; 14])),
            Refusal::TooManyHosts {
                about: CommandField::NameServer,
                host: "ns1.elsewhere.invalid".into(),
                max: 13,
            },
        ),
        (
            no(servers(&["ns1.glue.example"])),
            Refusal::GlueMissing { about: CommandField::NameServer, host: "ns1.glue.example".into() },
        ),
        (
            no(servers(&["ns1_.invalid"])),
            Refusal::NameSyntax {
                about: CommandField::NameServer,
                name: "ns1_.invalid".into(),
                fault: NameError::LabelCharacter,
            },
        ),
        (
            no(DomainCreate { secdns: SecDns { keys: vec![key()], ..SecDns::default() }, ..base() }),
            Refusal::KeyDataUnsupported,
        ),
        (
            no(DomainCreate { secdns: SecDns { max_sig_life: true, ..SecDns::default() }, ..base() }),
            Refusal::MaxSigLifeUnsupported,
        ),
        (no(wrong(|d| d.algorithm = 123)), invalid(DsError::Algorithm { number: 123 })),
        (no(wrong(|d| d.digest_type = 1)), invalid(DsError::DigestType { number: 1 })),
        (no(wrong(|d| d.digest = [].into())), invalid(short)),
        (no(signed(vec![ds(1), ds(2), ds(1)])), Refusal::DsRepeated { key_tag: 1 }),
        (no(signed((0..9).map(ds).collect())), Refusal::TooManyDs { key_tag: 8, max: 8 }),
    ]
}

#[test]
fn other_data_models_are_refused_where_unsupported() {
    assert_cases(other_data_models());
}

pub fn other_data_models() -> Vec<Case> {
    let fixture = Fixture::other_data_models();
    let no = |c: DomainCreate| fixture.refused(&ALPHA, create(c));
    let served = |name_servers| DomainCreate { name_servers, ..domain("a.shop") };
    let signed = |secdns| DomainCreate { secdns, ..domain("a.shop") };
    let keys = |keys| signed(SecDns { keys, ..SecDns::default() });
    let wrong = |change: fn(&mut DnsKey)| {
        let mut key = key();
        change(&mut key);
        let key_tag = key.tag();
        move |error| (keys(vec![key]), Refusal::DsInvalid { key_tag, fault: error })
    };
    let about = CommandField::HostAttribute;
    let inside = "ns1.a.shop";
    let cases = vec![
        (
            served(name_servers(&["ns1.b.invalid"])),
            Refusal::HostObjectsUnsupported { host: "ns1.b.invalid".into() },
        ),
        (served(host_attribute(inside, &[])), Refusal::GlueMissing { about, host: inside.into() }),
        (
            served(host_attribute("ns1.b.shop", &["208.77.190.196"])),
            Refusal::GlueElsewhere {
                host: "ns1.b.shop".into(),
                domain: "a.shop".into(),
                address: "208.77.190.196".into(),
            },
        ),
        (
            served(host_attribute(inside, &["127.0.0.1"])),
            Refusal::AddressNotGlobal { address: "127.0.0.1".into() },
        ),
        (served(host_attribute("shop", &[])), Refusal::HostNotAllowed { host: "shop".into() }),
        (
            served(NameServers::Attributes(vec![
                ("ns1.b.invalid".into(), vec![]),
                ("NS1.b.invalid".into(), vec![]),
            ])),
            Refusal::HostRepeated { about, host: "ns1.b.invalid".into() },
        ),
        (signed(SecDns { ds: vec![ds(1)], ..SecDns::default() }), Refusal::DsDataUnsupported),
        (keys(vec![key(), key()]), Refusal::DsRepeated { key_tag: key().tag() }),
        (keys(vec![key(); 9]), Refusal::TooManyDs { key_tag: key().tag(), max: 8 }),
        wrong(|key| key.flags = 256)(DsError::Flags { number: 256 }),
        wrong(|key| key.protocol = 1)(DsError::Protocol { number: 1 }),
        wrong(|key| key.algorithm = 123)(DsError::Algorithm { number: 123 }),
        wrong(|key| key.key = [1; 56].into())(DsError::KeyLength { algorithm: 16 }),
    ];
    let of_hosts = (fixture.refused(&ALPHA, create_host("ns1.b.invalid", &[])), Refusal::HostsUnsupported);
    cases.into_iter().map(|(create, expected)| (no(create), expected)).chain([of_hosts]).collect()
}
