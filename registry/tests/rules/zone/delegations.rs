//! Tests a zone's own records, DS automation, and the findings of delegation checks.

use crate::{
    fixture::*,
    refusals::Case,
    zone::publication::{dns, provider, publish, published, secret, served},
};
use proptest::prelude::*;
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId,
    domain::{DomainAddRem, DomainCreate, DomainDelete, DomainUpdate, SecDns},
    engine::feature_level,
    poll::queue,
    tld::{CdsPolicy, DataModel, DnsPolicy, DnssecInterface, ParentDs, Percent, Policy, ServerCount},
    types::dnssec::{DnsKey, Ds, DsError},
    view::{self, DasLookup, DasStatus, ViewCache},
    zone::{
        self, CdsApply, CdsOptOut, CdsRequest, CdsVerdict, CheckedDomain, DelegationReport, FindingKind,
        OwnKey, OwnRecord, ProviderSet, RecordError, TsigAlgorithm, ZoneFollower,
    },
};

const SERVERS: [&str; 3] = ["ns1.x.invalid", "ns2.x.invalid", "ns3.x.invalid"];

pub fn apply(domain: &str, row: (u64, u16), tags: &[u16], inception: u32) -> CdsApply {
    let ds = tags.iter().map(|tag| ds(*tag)).collect();
    CdsApply { name: name(domain), row, request: CdsRequest { ds, inception, ..CdsRequest::default() } }
}

pub fn cds(domain: &str, row: (u64, u16), tags: &[u16], inception: u32) -> Command {
    Command::CdsApply(Box::new(apply(domain, row, tags, inception)))
}

fn with_records(records: &[&str]) -> Policy {
    let records = records.iter().map(|line| (*line).to_owned()).collect();
    Policy { dns: DnsPolicy { records, ..dns("example") }, dns_shrink_max: Percent(100), ..Policy::default() }
}

fn delegated(text: &str, servers: usize) -> DomainCreate {
    DomainCreate { name_servers: name_servers(&SERVERS[..servers]), ..domain(text) }
}

/// `a.example` has one name server and the DS record 1.
fn registry_with(policy: Policy) -> Fixture {
    let fixture = Fixture::new();
    for server in SERVERS {
        fixture.done(&ALPHA, create_host(server, &[]));
    }
    let secdns = SecDns { ds: vec![ds(1)], ..SecDns::default() };
    fixture.done(&ALPHA, create(DomainCreate { secdns, ..delegated("a.example", 1) }));
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture
}

fn stored(fixture: &Fixture) -> registry::domain::Domain {
    fixture.stored_domain("a.example")
}

fn update(add: DomainAddRem, rem: DomainAddRem) -> Command {
    Command::DomainUpdate(Box::new(DomainUpdate { name: "a.example".into(), add, rem, ..Default::default() }))
}

fn hosts(names: &[&str]) -> DomainAddRem {
    DomainAddRem { hosts: name_servers(names), ..DomainAddRem::default() }
}

fn status(word: &str) -> DomainAddRem {
    DomainAddRem { statuses: vec![word.into()], ..DomainAddRem::default() }
}

pub fn refusals() -> Vec<Case> {
    let fixture =
        registry_with(Policy { name_servers_min: ServerCount(2), ..with_records(&["www.nic A 192.0.2.1"]) });
    let nic = DomainCreate { sponsor: Some("alpha".into()), ..delegated("nic.example", 2) };
    vec![
        (fixture.refused(&ALPHA, create(delegated("b.example", 1))), Refusal::TooFewHosts { min: 2 }),
        (fixture.refused(&operator(), create(nic)), Refusal::NameHasRecords { name: "nic.example".into() }),
    ]
}

#[test]
fn the_least_number_of_name_servers_spares_domains_that_had_fewer() {
    let fixture = registry_with(Policy { name_servers_min: ServerCount(2), ..Policy::default() });
    fixture.done(&ALPHA, create(delegated("none.example", 0)));
    fixture.done(&ALPHA, update(hosts(&SERVERS[1..2]), hosts(&SERVERS[..1])));
    fixture.done(&ALPHA, update(hosts(&SERVERS[2..]), hosts(&[])));
    assert_eq!(fixture.refused(&ALPHA, update(hosts(&[]), hosts(&SERVERS[2..]))).reason(), "too_few_hosts");
    fixture.done(&ALPHA, update(hosts(&[]), hosts(&SERVERS[1..])));
}

#[test]
fn records_are_checked_against_each_other_and_the_delegations() {
    let fixture = registry_with(with_records(&[]));
    let ds = format!("co DS {}", ds(1));
    for (records, expected) in [
        (&["www.a A 192.0.2.1"][..], "a.example is delegated"),
        (&["www.example.org. A 192.0.2.1"], "outside the zone"),
        (&["www.nic.example A 192.0.2.1"], "end it with a dot"),
        (&["a.nic AAAA 2001:db8::1"], "dns.servers"),
        (&["* A 192.0.2.1"], "wildcard"),
        (&["@ CNAME other.invalid."], "only record"),
        (&["w CNAME nic", "w TXT x"], "only record"),
        (&["w TXT x", "W.example. IN TXT \"x\""], "twice"),
        (&["w 60 TXT x", "w TXT y"], "same TTL"),
        (&["sub NS ns.x.invalid."], "the type NS"),
        (&["w A 192.0.2"], "looks like 192.0.2.1"),
        (&["w TXT \"open"], "not closed"),
        (&["w SSHFP 4 2 89ab"], "has 32 bytes"),
        (&["w 1h TXT x"], "number of seconds"),
        (&[ds.as_str()], "a TLD directly inside"),
    ] {
        let refusal = fixture.refused(&operator(), set_policy(&fixture, "example", with_records(records)));
        assert!(refusal.to_string().contains(expected), "{records:?}: {refusal}");
    }
}

#[test]
fn a_name_with_own_records_is_reserved() {
    let fixture = registry_with(with_records(&["www.NIC A 192.0.2.1", "_dmarc.mail.example. TXT x"]));
    let view = fixture.view();
    let lookup = DasLookup::new(&view, &ViewCache::default()).unwrap();
    for (label, expected) in [
        ("nic", DasStatus::Reserved),
        ("mail", DasStatus::Reserved),
        ("www", DasStatus::Free),
        ("ic", DasStatus::Free),
    ] {
        let text = format!("{label}.example");
        assert_eq!(view::das(&view, &text).unwrap(), expected, "{text}");
        assert_eq!(lookup.status(text.as_bytes(), &mut Vec::new()).unwrap(), expected, "{text}");
    }
    assert_eq!(fixture.refused(&ALPHA, create(domain("nic.example"))).reason(), "reserved");
    let inner = create_tld(new_tld("mail.example", DataModel::Minimum, &[], "MAIL"));
    assert_eq!(fixture.refused(&operator(), inner).reason(), "name_has_records");
}

#[test]
fn the_new_settings_wait_for_the_upgrade() {
    let fixture = Fixture::at_level(2);
    for policy in [with_records(&["_psl TXT x"]), Policy { cds: CdsPolicy::Update, ..Policy::default() }] {
        let request = fixture.request(&operator(), set_policy(&fixture, "example", policy));
        assert!(feature_level::refusal_for(&fixture.view(), &request).unwrap().is_some());
    }
}

proptest! {
    /// A damaged line is refused or gives a record inside the zone, whose domain then counts as taken.
    #[test]
    fn damaged_records_never_panic(line in 0..4_usize, edits in proptest::collection::vec((0..60_usize, "[ \"\\\\;().@*0-9aé]{0,2}"), 1..4)) {
        let lines = ["_psl 60 IN TXT \"a \\\"b\\\" \\195\" c ; d", "@ CAA 0 issue \"ca\"", "w.nic.example. MX 1 mx", "t TLSA 3 1 0 ( ab cd )"];
        let mut chars: Vec<char> = lines[line].chars().collect();
        for (at, text) in edits {
            let at = at % chars.len();
            chars.splice(at..=at, text.chars());
        }
        let line: String = chars.into_iter().collect();
        if let Ok(record) = OwnRecord::parse(&line, &name("example")) {
            let labels: Vec<_> = record.owner.rsplit('.').collect();
            prop_assert_eq!(labels[0], "example");
            let domain = labels.get(1).map(|label| format!("{label}.example"));
            let dns = with_records(&[&line]).dns;
            prop_assert!(domain.is_none_or(|domain| dns.has_records_in(domain.as_bytes())), "{}", line);
        }
    }
}

#[test]
fn strings_keep_their_escapes() {
    let parse = |line: &str| OwnRecord::parse(line, &name("example")).map(|record| record.data);
    assert_eq!(parse(r#"@ TXT "a;\"\195" b ; comment"#).unwrap(), b"\x04a;\"\xc3\x01b");
    assert_eq!(parse(&format!("@ TXT {}", "a".repeat(256))), Err(RecordError::LongString));
}

#[test]
fn an_inner_zone_gets_its_ds_from_its_cds_unless_the_outer_policy_has_one() {
    let fixture = registry_with(with_records(&[]));
    let mut follower = ZoneFollower::default();
    let mut inner = served(new_tld("co.example", DataModel::Minimum, &[], "CO"));
    inner.policy.parent_ds = ParentDs::Cds;
    fixture.operate(create_tld(inner));
    let mut in_parent = || {
        publish(&fixture, &mut follower);
        published(&fixture.view(), &name("example"))[&name("co.example")].ds.clone()
    };
    assert_eq!(in_parent(), []);
    let row = fixture.stored_tld("co.example").row;
    fixture.done(&Actor::System, cds("co.example", row, &[7], 100));
    assert_eq!(in_parent(), [ds(7)]);
    fixture.operate(set_policy(&fixture, "example", with_records(&[&format!("co DS {}", ds(8))])));
    assert_eq!(in_parent(), [ds(8)]);
    fixture.operate(set_policy(&fixture, "example", with_records(&[])));
    assert_eq!(in_parent(), [ds(7)]);
}

#[test]
fn cds_changes_ds_records_and_tells_the_sponsor() {
    let fixture = registry_with(Policy { cds: CdsPolicy::Update, ..Policy::default() });
    let verdict = |tags: &[u16], inception| {
        apply("a.example", stored(&fixture).row, tags, inception).verdict(&fixture.view()).unwrap()
    };
    let run = |tags: &[u16], inception| {
        fixture.run(&Actor::System, cds("a.example", stored(&fixture).row, tags, inception))
    };
    let messages = || queue::len(&fixture.view(), RegistrarId(3)).unwrap();
    let before = messages();
    let scanned = stored(&fixture).row;
    assert_eq!(fixture.refused(&ALPHA, cds("a.example", scanned, &[2], 100)), Refusal::NotOperator);
    assert!(matches!(run(&[1], 100), Outcome::Done(_)));
    assert_eq!((messages(), verdict(&[1], 150)), (before, CdsVerdict::Ignore));
    assert!(matches!(run(&[2], 200), Outcome::Done(_)));
    assert_eq!((stored(&fixture).ds, messages()), (vec![ds(2)], before + 1));
    // a scan from before the change, and a replay
    assert_eq!(fixture.run(&Actor::System, cds("a.example", scanned, &[3], 300)), Outcome::Superseded);
    for (inception, kind) in [(100, FindingKind::CdsReplayed), (200, FindingKind::CdsSerialUnchanged)] {
        assert_eq!(verdict(&[1], inception), CdsVerdict::Refuse(kind.about("")));
    }
    assert_eq!(run(&[1], 100), Outcome::Superseded);
    assert_eq!(
        verdict(&[1, 2, 3, 4, 5, 6, 7, 8, 9], 300),
        CdsVerdict::Refuse(FindingKind::CdsUnacceptable.about(""))
    );
    let opt_out = |opts_out| Command::CdsOptOut(CdsOptOut { registrar: "alpha".into(), opts_out });
    assert_eq!(fixture.refused(&BETA, opt_out(true)), Refusal::NotOperator);
    fixture.done(&ALPHA, opt_out(true));
    assert_eq!(verdict(&[3], 300), CdsVerdict::Ignore);
    fixture.operate(opt_out(false));
    assert!(matches!(run(&[], 300), Outcome::Done(_)));
    assert_eq!(stored(&fixture).ds, []);
    assert_eq!(verdict(&[4], 400), CdsVerdict::Ignore, "the policy does not allow a first DS record");
}

#[test]
fn findings_last_until_the_delegation_changes() {
    let fixture = registry_with(Policy::default());
    assert_eq!(
        apply("a.example", stored(&fixture).row, &[2], 1).verdict(&fixture.view()).unwrap(),
        CdsVerdict::Ignore
    );
    let report = |row| {
        let checked =
            CheckedDomain { name: name("a.example"), row, findings: vec![FindingKind::Lame.about("ns")] };
        let report = DelegationReport { domains: vec![checked], progress: None };
        fixture.done(&Actor::System, Command::DelegationReport(Box::new(report)));
    };
    let count =
        |id: Option<u64>| zone::faulty_domains(&fixture.view(), id.map(RegistrarId), None, 9).unwrap().len();
    let scanned = stored(&fixture).row;
    report(scanned);
    fixture.done(&ALPHA, update(status("clientRenewProhibited"), hosts(&[])));
    assert_eq!([None, Some(2), Some(3), Some(4)].map(count), [1, 0, 1, 0]);
    fixture.done(&ALPHA, update(hosts(&SERVERS[1..]), hosts(&[])));
    report(scanned);
    assert_eq!([None, Some(3)].map(count), [0, 0]);
    report(stored(&fixture).row);
    fixture.done(&ALPHA, Command::DomainDelete(DomainDelete { name: "a.example".into(), cltrid: None }));
    assert_eq!([None, Some(3)].map(count), [0, 0]);
}

#[test]
fn key_names_are_unique_and_a_providers_zones_exist() {
    let fixture = Fixture::new();
    fixture.operate(provider("quay", Some(secret("quay"))));
    let add = |key: &str, zone: &str| {
        Command::ProviderSet(ProviderSet {
            name: "pier".into(),
            secret: Some(secret("pier")),
            own_key: Some(OwnKey { name: key.into(), algorithm: TsigAlgorithm::Sha512 }),
            zones: Some(vec![name(zone)]),
            ..ProviderSet::default()
        })
    };
    for (key, zone) in [("quay", "test"), ("a\"b", "test"), ("xfr.pier.example", "other")] {
        assert_eq!(fixture.refused(&operator(), add(key, zone)).reason(), "provider_invalid", "{key}");
    }
    fixture.operate(add("xfr.pier.example", "test"));
    fixture.operate(provider("pier", None));
    assert_eq!(zone::providers(&fixture.view()).unwrap()[0].1.zones, [name("test")]);
}

#[test]
fn the_progress_of_a_scan_is_stored_for_the_next_leader() {
    let fixture = Fixture::new();
    for (after, finished_s) in [(Some(name("a.example")), None), (None, Some(9))] {
        let progress = Some(zone::ScanProgress { started_s: 1, finished_s, after, checked: 5, faulty: 1 });
        let report = DelegationReport { domains: Vec::new(), progress: progress.clone() };
        fixture.done(&Actor::System, Command::DelegationReport(Box::new(report)));
        assert_eq!(zone::scan_progress(&fixture.view()).unwrap(), progress);
    }
}

#[test]
fn ml_dsa_is_accepted_everywhere_from_its_level_on() {
    let record = Ds { algorithm: 18, ..ds(2) };
    let with_key = |text: &str, bytes: usize| {
        let keys = vec![DnsKey { algorithm: 18, key: vec![7; bytes].into(), ..key() }];
        create(DomainCreate { secdns: SecDns { keys, ..SecDns::default() }, ..domain(text) })
    };

    for (level, is_accepted) in [(6, false), (7, true)] {
        let fixture = Fixture::at_level(level);
        let mut inner = new_tld("co.example", DataModel::Minimum, &[], "CO");
        inner.policy.dnssec = DnssecInterface::Key;
        fixture.operate(create_tld(inner));
        fixture.operate(set_policy(
            &fixture,
            "example",
            Policy { cds: CdsPolicy::Bootstrap, ..Policy::default() },
        ));
        fixture.done(&ALPHA, create_host(SERVERS[0], &[]));
        fixture.done(&ALPHA, create(delegated("a.example", 1)));

        let mut scanned = apply("a.example", stored(&fixture).row, &[], 100);
        scanned.request.ds.push(record.clone());
        let secdns = SecDns { ds: vec![record.clone()], ..SecDns::default() };
        for (by, command) in [
            (ALPHA, create(DomainCreate { secdns, ..domain("b.example") })),
            (ALPHA, with_key("c.co.example", 1312)),
            (Actor::System, Command::CdsApply(Box::new(scanned))),
            (operator(), set_policy(&fixture, "example", with_records(&[&format!("co DS {record}")]))),
        ] {
            let outcome = fixture.run(&by, command);
            assert_eq!(matches!(outcome, Outcome::Done(_)), is_accepted, "level {level}: {outcome:?}");
        }

        let expected = if is_accepted {
            DsError::KeyLength { algorithm: 18 }
        } else {
            DsError::Algorithm { number: 18 }
        };
        let refusal = fixture.refused(&ALPHA, with_key("d.co.example", 1311));
        assert!(matches!(&refusal, Refusal::DsInvalid { fault, .. } if *fault == expected), "{refusal:?}");
    }
}
