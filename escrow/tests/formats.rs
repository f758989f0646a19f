//! Whatever is written in a format can be read again, and is the same.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod cocca;

use escrow::{
    Address, Attribute, Contact, Disclose, Domain, Ds, Form, Host, Key, Kind, Object, Past, Phone, Postal,
    Registrar, Reserved, Rgp, Source, Target, Time, Title, Transfer, Trouble,
};
use proptest::{collection::vec, option, prelude::*, sample::select, strategy::ValueTree};
use std::{fs, path::Path, process::Command};

fn title() -> Title {
    Title {
        id: "20260131001".into(),
        watermark: Time(1_769_860_800_000),
        zone: "test".into(),
        objects: vec!["urn:ietf:params:xml:ns:domain-1.0".into()],
        extensions: vec!["urn:ietf:params:xml:ns:rgp-1.0".into()],
    }
}

fn time() -> impl Strategy<Value = Time> {
    (0..2_000_000_000_000i64).prop_map(Time)
}

/// What people write, with everything that XML and CSV treat in a special way.
fn text() -> impl Strategy<Value = String> {
    "[a-zA-Z0-9äß东京&<>\"';,=|-]{1,12}( [a-z,;\"]{1,8})?"
}

fn word() -> impl Strategy<Value = String> {
    "[a-z][a-z0-9]{2,9}"
}

fn past() -> impl Strategy<Value = Past> {
    let status = select(vec!["clientDeleteProhibited", "serverUpdateProhibited"]);
    let transfer = (word(), time(), word(), time(), option::of(time())).prop_map(
        |(gaining, requested, acting, action, _)| Transfer {
            status: "clientApproved".into(),
            gaining,
            requested,
            acting,
            action,
            expiry: None,
        },
    );
    let who = (word(), option::of(word()), option::of(word()));
    let when = (option::of(time()), option::of(time()), option::of(time()), option::of(transfer));
    (0..u32::MAX, who, when, option::of(status)).prop_map(
        |(id, (registrar, creator, updater), when, status)| Past {
            roid: Some(format!("X{id}-TEST")),
            registrar,
            creator,
            created: when.0,
            updater,
            updated: when.1,
            transferred: when.2,
            transfer: when.3,
            statuses: status.into_iter().map(str::to_owned).collect(),
            computed: if status.is_none() { vec!["ok".to_owned()] } else { Vec::new() },
        },
    )
}

fn address() -> impl Strategy<Value = Address> {
    (vec(text(), 0..4), text(), option::of(text()), option::of(word())).prop_map(
        |(street, city, state, postal_code)| Address {
            street,
            city,
            state,
            postal_code,
            country: "NL".into(),
        },
    )
}

fn phone() -> impl Strategy<Value = Phone> {
    ("\\+31\\.[0-9]{3,9}", option::of("[0-9]{1,4}"))
        .prop_map(|(number, extension)| Phone { number, extension })
}

fn contact() -> impl Strategy<Value = Object> {
    let postal = |is_local| {
        (text(), option::of(text()), address()).prop_map(move |(name, org, address)| Postal {
            is_local,
            name,
            org,
            address,
        })
    };
    let disclose = (any::<bool>(), select(vec!["name_int", "org_loc", "voice", "email"]))
        .prop_map(|(show, item)| Disclose { show, items: vec![item.to_owned()] });
    let parts = (postal(false), option::of(postal(true)), option::of(phone()), option::of(disclose));
    (word(), past(), parts).prop_map(|(id, past, (int, loc, voice, disclose))| {
        Object::Contact(Box::new(Contact {
            email: format!("{id}@example.com"),
            id,
            past: Past { transfer: past.transfer.clone(), ..past },
            postal: [Some(int), loc].into_iter().flatten().collect(),
            fax: voice.clone(),
            voice,
            disclose,
            kind: None,
            authinfo: None,
        }))
    })
}

fn domain() -> impl Strategy<Value = Object> {
    let ds = Ds { key_tag: 7, algorithm: 13, digest_type: 2, digest: "A5".repeat(32) };
    let key = Key { flags: 257, protocol: 3, algorithm: 13, key: "AAEC".into() };
    let rgp = (select(vec!["addPeriod", "redemptionPeriod"]), option::of(time()), option::of(1..10u8))
        .prop_map(|(status, until, years)| Rgp { status: status.into(), until, years });
    let links = (option::of(word()), vec(word(), 0..3), vec(word(), 0..3), any::<bool>());
    (word(), past(), option::of(time()), links, vec(rgp, 0..2), 0..3u8).prop_map(
        move |(name, past, expiry, (registrant, contacts, hosts, has_objects), rgp, dnssec)| {
            let server = |host: &String| format!("{host}.example");
            let attribute = |host: &String| Attribute {
                name: server(host),
                addresses: vec!["192.0.2.1".into(), "2001:db8::1".into()],
            };
            let mut hosts = hosts;
            hosts.sort();
            hosts.dedup();
            Object::Domain(Box::new(Domain {
                name: format!("{name}.test"),
                past,
                expiry,
                registrant,
                contacts: contacts.into_iter().map(|handle| ("tech".to_owned(), handle)).collect(),
                hosts: if has_objects { hosts.iter().map(server).collect() } else { Vec::new() },
                attributes: if has_objects { Vec::new() } else { hosts.iter().map(attribute).collect() },
                ds: if dnssec == 1 { vec![ds.clone()] } else { Vec::new() },
                keys: if dnssec == 2 { vec![key.clone()] } else { Vec::new() },
                rgp,
                class: None,
                authinfo: None,
            }))
        },
    )
}

fn object() -> impl Strategy<Value = Object> {
    let host = (word(), past()).prop_map(|(name, past)| {
        let past = Past { transfer: None, ..past };
        Object::Host(Box::new(Host {
            name: format!("{name}.example"),
            past,
            addresses: vec!["192.0.2.1".into()],
        }))
    });
    let registrar = (word(), text(), option::of(address()), option::of(1..9999u32)).prop_map(
        |(id, name, address, iana_id)| {
            let (phone, status) = (Some("+31.201234567".into()), Some("ok".into()));
            Object::Registrar(Box::new(Registrar {
                id,
                name,
                iana_id,
                address,
                phone,
                status,
                ..Registrar::default()
            }))
        },
    );
    let reserved = (word(), any::<bool>()).prop_map(|(name, is_blocked)| {
        let state = if is_blocked { "blocked" } else { "reserved" }.to_owned();
        Object::Reserved(Reserved { name: format!("{name}.test"), state, ..Reserved::default() })
    });
    prop_oneof![contact(), domain(), host, registrar, reserved]
}

fn write(folder: &Path, form: Form, objects: &[Object]) {
    let mut target = Target::create(folder, form, &title()).unwrap();
    objects.iter().for_each(|object| target.add(object).unwrap());
    let counts = target.finish().unwrap();
    assert_eq!(counts.values().sum::<u64>(), objects.len() as u64);
}

fn read(path: &Path) -> Vec<Object> {
    let mut all = Vec::new();
    let source = Source::open(path).unwrap();
    source
        .read::<Trouble>(&Kind::ALL, |found| {
            all.push(found.object.unwrap_or_else(|why| panic!("{}: {why}", found.place)));
            Ok(())
        })
        .unwrap();
    all
}

/// By kind and name. Each name appears once.
fn sorted(mut objects: Vec<Object>) -> Vec<Object> {
    objects.sort_by_key(|object| (object.kind(), object.name()));
    objects.dedup_by_key(|object| (object.kind(), object.name()));
    objects
}

/// The schemas of the RFCs are not part of the project.
fn validate(file: &Path) {
    let schema = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../shared/xsd/driver-rde.xsd");
    if !schema.is_file() {
        return println!("SKIPPED: the schemas are not in ../shared");
    }
    let checked =
        Command::new("xmllint").args(["--noout", "--nonet", "--schema"]).arg(schema).arg(file).output();
    match checked {
        Ok(checked) => assert!(checked.status.success(), "{}", String::from_utf8_lossy(&checked.stderr)),
        Err(_) => println!("SKIPPED: xmllint is not installed"),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 40, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_form_gives_back_what_it_was_given(objects in vec(object(), 0..12)) {
        let objects = sorted(objects);
        for form in [Form::Xml, Form::Tables, Form::Plain] {
            let folder = tempfile::tempdir().unwrap();
            write(folder.path(), form, &objects);
            let source = Source::open(folder.path()).unwrap();
            prop_assert_eq!(source.form(), form);
            let back = sorted(read(folder.path()));
            for (one, other) in objects.iter().zip(&back) {
                prop_assert!(one == other, "{form}: {one:?}\n{other:?}");
            }
            prop_assert_eq!(back.len(), objects.len());
        }
    }
}

#[test]
fn the_schemas_accept_what_is_written() {
    let mut runner = proptest::test_runner::TestRunner::deterministic();
    let objects = vec(object(), 60).new_tree(&mut runner).unwrap().current();
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), Form::Xml, &sorted(objects));
    validate(&folder.path().join("deposit.xml"));
}

#[test]
fn deposits_of_others_can_be_read() {
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../shared/data/rde");
    if !samples.is_dir() {
        return println!("SKIPPED: the sample deposits are not in ../shared");
    }
    let full = read(&samples.join("deposit-full.xml"));
    let kinds: Vec<Kind> = full.iter().map(Object::kind).collect();
    let expected = [Kind::Domain, Kind::Domain, Kind::Host, Kind::Contact, Kind::Registrar, Kind::Reserved];
    assert_eq!(kinds, expected);
    let Object::Contact(contact) = &full[3] else { panic!("a contact") };
    assert!(contact.email == "jdoe@example.test", "white space around texts is not part of them");
    assert_eq!(contact.past.statuses, ["clientDeleteProhibited"]);
    let generated = read(&samples.join("deposit-full-generated.xml"));
    assert!(generated.iter().any(|object| matches!(object, Object::Domain(domain) if !domain.ds.is_empty())));
    let diff = Source::open(&samples.join("deposit-diff.xml")).unwrap_err().to_string();
    assert!(diff.contains("only has changes"), "{diff}");
}

/// What spreadsheets, Windows and people make of a file.
#[test]
fn plain_files_are_understood_as_spreadsheets_save_them() {
    let rows = ["Name,Expiry,Registrar,Name Servers", "a.test,2027-01-31,alpha,ns1.example ns2.example"];
    let comma = rows.join("\n");
    let forms = [
        comma.clone(),
        format!("\u{FEFF}{comma}\n"),
        comma.replace('\n', "\r\n"),
        comma.replace(',', ";"),
        comma.replace(',', "\t"),
        format!("{comma}\n,,,\n\n"),
        "name;expiry;registrar;name_servers\r\n\"a.test\";\"2027-01-31 00:00:00\";\"alpha\";\"ns1.example,ns2.example\"".into(),
    ];
    for text in forms {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("domains.csv"), &text).unwrap();
        let found = read(folder.path());
        let Object::Domain(domain) = &found[0] else { panic!("a domain") };
        assert_eq!((found.len(), domain.expiry), (1, Time::parse("2027-01-31")), "{text}");
        assert_eq!(domain.hosts, ["ns1.example", "ns2.example"], "{text}");
    }
}

/// The trouble with a file, or with the first object that can't be read.
fn trouble(folder: &Path) -> String {
    let source = match Source::open(folder) {
        Ok(source) => source,
        Err(trouble) => return trouble.to_string(),
    };
    let mut first = None;
    let end = source.read::<Trouble>(&Kind::ALL, |found| {
        if let Err(why) = found.object {
            first.get_or_insert(format!("{}: {why}", found.place));
        }
        Ok(())
    });
    end.err().map(|trouble| trouble.to_string()).or(first).unwrap_or_default()
}

#[test]
fn faults_name_the_file_the_line_and_what_would_be_right() {
    let head = "name,expiry,registrar\n";
    let cases: [(Vec<u8>, &str); 8] = [
        (b"name,registrar\na.test,alpha\n".to_vec(), "domains.csv:1: the column expiry is missing"),
        (b"name,expiry,registrar,colour\n".to_vec(), "domains.csv:1: domains.csv has no column \"colour\""),
        (
            format!("{head}a.test,31/01/2027,alpha\n").into(),
            "domains.csv:2: expiry: \"31/01/2027\" is not an instant",
        ),
        (format!("{head}a.test,2027-01-31\n").into(), "domains.csv:2: the row has 2 cells"),
        (format!("{head}a.test,2027-01-31,\n").into(), "domains.csv:2: the column registrar is empty"),
        ([head.as_bytes(), b"a.test,2027-01-31,\xE4\n"].concat(), "domains.csv:2: this row is not in UTF-8"),
        (b"\xFF\xFEn\0a\0".to_vec(), "domains.csv:1: the file is in UTF-16"),
        (format!("{head}\"{}", "x,\n".repeat(500_000)).into(), "is a quote or a tag not closed?"),
    ];
    for (text, expected) in cases {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("domains.csv"), text).unwrap();
        let told = trouble(folder.path());
        assert!(told.contains(expected), "{told}\nis not\n{expected}");
    }
}

#[test]
fn hostile_deposits_are_refused() {
    let deposit = |before: &str, contents: &str| {
        format!(
            "<?xml version=\"1.0\"?>{before}<deposit xmlns=\"urn:ietf:params:xml:ns:rde-1.0\" type=\"FULL\" id=\"1\">\
             <contents>{contents}</contents></deposit>"
        )
    };
    let host = |inner: &str| {
        deposit("", &format!("<h:host xmlns:h=\"urn:ietf:params:xml:ns:rdeHost-1.0\">{inner}</h:host>"))
    };
    let outside = "<c:contents xmlns:c=\"urn:ietf:params:xml:ns:csvHost-1.0\" xmlns:r=\"urn:ietf:params:xml:ns:rdeCsv-1.0\">\
                   <r:csv name=\"host\"><r:fields><c:fName/></r:fields><r:files><r:file>../../etc/passwd</r:file></r:files>\
                   </r:csv></c:contents>";
    let cases = [
        (deposit("<!DOCTYPE x [<!ENTITY a \"aaaa\">]>", ""), "a DOCTYPE is not allowed"),
        (host("<h:name>&a;</h:name>"), "an entity that XML does not define"),
        (host(&"<h:a>".repeat(5000)), "levels"),
        (host(&"<h:a/>".repeat(30_000)), "20000 elements"),
        (host(&"a".repeat(3 << 20)), "without an end"),
        (host("<h:name>a.test</h:name>"), "the element roid is missing"),
        (deposit("", outside), "must be beside the XML file"),
        (deposit("", "").replace("</deposit>", ""), ""),
        (deposit("", "<x"), "not well-formed"),
        (deposit("", "").replace("FULL", "INCR"), "only has changes"),
        ("<html></html>".into(), "this is not an escrow deposit"),
        (String::new(), "the file is empty"),
    ];
    for (text, expected) in cases {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("deposit.xml"), text).unwrap();
        let told = trouble(folder.path());
        assert!(told.contains(expected), "{told:?}\nis not\n{expected}");
    }
}

#[test]
fn a_damaged_file_of_a_deposit_is_noticed() {
    let folder = tempfile::tempdir().unwrap();
    let host = Host {
        name: "ns1.example".into(),
        past: Past { roid: Some("H1-X".into()), ..Past::default() },
        addresses: Vec::new(),
    };
    write(folder.path(), Form::Tables, &[Object::Host(Box::new(host))]);
    fs::write(folder.path().join("host.csv"), "ns2.example,H1-X,a,,,,,\n").unwrap();
    let told = trouble(folder.path());
    assert!(told.contains("host.csv is damaged: its checksum is"), "{told}");
}
