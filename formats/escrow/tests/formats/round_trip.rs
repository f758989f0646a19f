//! Whatever is written in a format can be read again, and is the same.

use crate::read;
use escrow::{
    AddressRecord, ContactRecord, DataFormat, DepositHeader, DiscloseRecord, DomainRecord, DsDataRecord,
    HostAttrRecord, HostRecord, KeyDataRecord, ObjectRecord, PhoneRecord, PostalRecord, RecordKind,
    RecordMeta, RecordSource, RecordTime, RecordWriter, RegistrarRecord, ReservedRecord, RgpRecord,
    TransferRecord,
};
use proptest::{
    collection::vec,
    option,
    prelude::*,
    sample::{select, subsequence},
    strategy::ValueTree,
    test_runner::TestRunner,
};
use std::{fs, path::Path, process::Command};

fn header() -> DepositHeader {
    DepositHeader {
        id: "20260131001".into(),
        watermark: RecordTime(1_769_860_800_000),
        tld: "test".into(),
        resend: 0,
        kinds: RecordKind::ALL.into(),
        requires_registrant: false,
        idn_tables: Vec::new(),
        objects: vec!["urn:ietf:params:xml:ns:domain-1.0".into()],
        extensions: vec!["urn:ietf:params:xml:ns:rgp-1.0".into()],
    }
}

fn time() -> impl Strategy<Value = RecordTime> {
    (0..2_000_000_000_000i64).prop_map(RecordTime)
}

/// Any text that isn't blank, with much of what XML, CSV, databases and spreadsheets treat in a special way.
fn text() -> impl Strategy<Value = String> {
    let special = select(vec![
        "NULL", "\\N", "=1+1", "@SUM(1)", "-2", "+3", "'", "'=1", "#N/A", "#", "]]>", "&amp;", "\"", ",",
        ";", "|", " ", "  ", "\t", "\n", "\r\n", "\r", "\u{A0}", "\u{85}", "\u{3000}", "\u{FEFF}",
        "\u{FFFF}", "\u{1B}", "\0",
    ]);
    let piece =
        prop_oneof![2 => special.prop_map(str::to_owned), 1 => "[a-zäß东京<>]{1,5}", 1 => "(?s).{1,3}"];
    let is_blank = |text: &str| text.chars().all(|c| c <= ' ' || c >= '\u{FFFE}');
    vec(piece, 1..4).prop_map(|pieces| pieces.concat()).prop_filter("blank", move |text| !is_blank(text))
}

fn word() -> impl Strategy<Value = String> {
    "[a-z][a-z0-9]{2,9}"
}

fn meta() -> impl Strategy<Value = RecordMeta> {
    let status = select(vec!["clientDeleteProhibited", "serverUpdateProhibited"]);
    let transfer = (word(), time(), word(), time(), option::of(time())).prop_map(
        |(gaining, requested, acting, action, _)| TransferRecord {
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
        |(id, (registrar, creator, updater), when, status)| RecordMeta {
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

fn address() -> impl Strategy<Value = AddressRecord> {
    (vec(text(), 0..4), text(), option::of(text()), option::of(word())).prop_map(
        |(street, city, state, postal_code)| AddressRecord {
            street,
            city,
            state,
            postal_code,
            country: "NL".into(),
        },
    )
}

fn phone() -> impl Strategy<Value = PhoneRecord> {
    ("\\+31\\.[0-9]{3,9}", option::of("[0-9]{1,4}"))
        .prop_map(|(number, extension)| PhoneRecord { number, extension })
}

fn contact() -> impl Strategy<Value = ObjectRecord> {
    let postal = |is_local| {
        (text(), option::of(text()), address()).prop_map(move |(name, org, address)| PostalRecord {
            is_local,
            name,
            org,
            address,
        })
    };
    let disclose = (any::<bool>(), select(vec!["name_int", "org_loc", "voice", "email"]))
        .prop_map(|(show, item)| DiscloseRecord { show, items: vec![item.to_owned()] });
    let parts = (postal(false), option::of(postal(true)), option::of(phone()), option::of(disclose));
    (word(), meta(), parts).prop_map(|(id, past, (int, loc, voice, disclose))| {
        ObjectRecord::Contact(Box::new(ContactRecord {
            email: format!("{id}@example.com"),
            id,
            past: RecordMeta { transfer: past.transfer.clone(), ..past },
            postal: [Some(int), loc].into_iter().flatten().collect(),
            fax: voice.clone(),
            voice,
            disclose,
            kind: None,
            identity_type: None,
            identity_number: None,
            authinfo: None,
        }))
    })
}

fn domain() -> impl Strategy<Value = ObjectRecord> {
    let ds = DsDataRecord { key_tag: 7, algorithm: 13, digest_type: 2, digest: "A5".repeat(32) };
    let key = KeyDataRecord { flags: 257, protocol: 3, algorithm: 13, key: "AAEC".into() };
    let periods = subsequence(vec!["addPeriod", "renewPeriod", "redemptionPeriod"], 0..=3);
    let rgp = (periods, option::of(time()), option::of(1..10u8), any::<bool>()).prop_map(
        |(periods, until, years, is_held)| {
            let period = |status: &str| RgpRecord { status: status.into(), until, years };
            (periods.into_iter().map(period).collect::<Vec<_>>(), is_held)
        },
    );
    let links = (option::of(word()), vec(word(), 0..3), vec(word(), 0..3), any::<bool>());
    (word(), meta(), option::of(time()), links, rgp, 0..3u8).prop_map(
        move |(
            name,
            mut past,
            expiry,
            (registrant, contacts, hosts, has_objects),
            (rgp, is_held),
            dnssec,
        )| {
            if is_held {
                past.computed = vec!["serverHold".into()];
            }
            let server = |host: &String| format!("{host}.example");
            let attribute = |host: &String| HostAttrRecord {
                name: server(host),
                addresses: vec!["192.0.2.1".into(), "2001:db8::1".into()],
            };
            let mut hosts = hosts;
            hosts.sort();
            hosts.dedup();
            ObjectRecord::Domain(Box::new(DomainRecord {
                name: format!("{name}.test"),
                past,
                expiry,
                registrant,
                contacts: contacts.into_iter().map(|handle| ("tech".to_owned(), handle)).collect(),
                hosts: if has_objects { hosts.iter().map(server).collect() } else { Vec::new() },
                attributes: if has_objects { Vec::new() } else { hosts.iter().map(attribute).collect() },
                ds: if dnssec == 1 { vec![ds.clone()] } else { Vec::new() },
                keys: if dnssec == 2 { vec![key.clone()] } else { Vec::new() },
                unreadable_dnssec: Vec::new(),
                rgp,
                class: None,
                authinfo: None,
                idn: None,
            }))
        },
    )
}

fn object() -> impl Strategy<Value = ObjectRecord> {
    let host = (word(), meta()).prop_map(|(name, past)| {
        let past = RecordMeta { transfer: None, ..past };
        ObjectRecord::Host(Box::new(HostRecord {
            name: format!("{name}.example"),
            past,
            addresses: vec!["192.0.2.1".into()],
        }))
    });
    let registrar = (word(), text(), option::of(address()), option::of(1..9999u32)).prop_map(
        |(id, name, address, iana_id)| {
            let phone = Some("+31.201234567".into());
            let status = Some("ok".into());
            ObjectRecord::Registrar(Box::new(RegistrarRecord {
                id,
                name,
                iana_id,
                address,
                phone,
                status,
                ..RegistrarRecord::default()
            }))
        },
    );
    let reserved = (word(), any::<bool>()).prop_map(|(name, is_blocked)| {
        let state = if is_blocked { "blocked" } else { "reserved" }.to_owned();
        ObjectRecord::Reserved(ReservedRecord {
            name: format!("{name}.test"),
            state,
            ..ReservedRecord::default()
        })
    });
    prop_oneof![contact(), domain(), host, registrar, reserved]
}

fn write(folder: &Path, format: DataFormat, objects: &[ObjectRecord]) {
    let mut target = RecordWriter::create(folder, format, &header()).unwrap();
    objects.iter().for_each(|object| target.add(object).unwrap());
    let counts = target.finish().unwrap();
    assert_eq!(counts.values().sum::<u64>(), objects.len() as u64);
}

/// By kind and name. Each name appears once.
fn sorted(mut objects: Vec<ObjectRecord>) -> Vec<ObjectRecord> {
    objects.sort_by_key(|object| (object.kind(), object.name()));
    objects.dedup_by_key(|object| (object.kind(), object.name()));
    objects
}

/// Changes the free texts of an object.
fn edit_texts(object: &mut ObjectRecord, edit: impl Fn(&mut String)) {
    let address = |address: &mut AddressRecord| {
        address.street.iter_mut().chain([&mut address.city]).chain(&mut address.state).for_each(&edit);
    };
    match object {
        ObjectRecord::Contact(contact) => contact.postal.iter_mut().for_each(|postal| {
            postal.org.iter_mut().chain([&mut postal.name]).for_each(&edit);
            address(&mut postal.address);
        }),
        ObjectRecord::Registrar(registrar) => {
            edit(&mut registrar.name);
            registrar.address.iter_mut().for_each(address);
        }
        _ => {}
    }
}

/// What a deposit can hold: the string types of its schemas have no control characters of ASCII.
fn without_controls(text: &mut String) {
    *text = text.replace(|c| c < ' ' || matches!(c, '\u{FFFE}' | '\u{FFFF}'), " ");
}

#[test]
fn export_then_import_is_the_identity() {
    let mut runner = TestRunner::new(ProptestConfig::with_cases(64));
    let result = runner.run(&(vec(object(), 0..12), text()), |(objects, text)| {
        for format in [DataFormat::XmlDeposit, DataFormat::CsvDeposit, DataFormat::PlainCsv] {
            let mut objects = sorted(objects.clone());
            for object in objects.iter_mut().filter(|_| format == DataFormat::PlainCsv) {
                match object {
                    ObjectRecord::Reserved(reserved) => reserved.note = Some(text.clone()),
                    ObjectRecord::Domain(domain) => domain.authinfo = Some(text.clone()),
                    _ => {}
                }
            }
            let folder = tempfile::tempdir().unwrap();
            write(folder.path(), format, &objects);
            prop_assert_eq!(RecordSource::open(folder.path()).unwrap().format(), format);
            if format != DataFormat::PlainCsv {
                objects.iter_mut().for_each(|object| edit_texts(object, without_controls));
            }
            let back = read(&folder);
            let json = |objects: &[ObjectRecord]| serde_json::to_string(objects).unwrap();
            prop_assert_eq!(json(&sorted(back.objects.clone())), json(&objects), "{}", format);
            back.assert_notices(if format == DataFormat::PlainCsv {
                &[]
            } else {
                &["ignored: the EPP parameters"]
            });
        }
        Ok(())
    });
    result.unwrap();
}

fn samples() -> Vec<ObjectRecord> {
    sorted(vec(object(), 60).new_tree(&mut TestRunner::deterministic()).unwrap().current())
}

#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn the_schemas_accept_what_is_written() {
    let Some(schema) = test_support::csv_escrow_schema() else { return };
    for format in [DataFormat::XmlDeposit, DataFormat::CsvDeposit] {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), format, &samples());
        let mut xmllint = Command::new("xmllint");
        xmllint.args(["--noout", "--nonet", "--schema"]).arg(&schema).arg(folder.path().join("deposit.xml"));
        let checked = xmllint.output().unwrap();
        assert!(checked.status.success(), "{}", String::from_utf8_lossy(&checked.stderr));
    }
}

/// The rows of a written file, as another library reads them.
fn rows(folder: &Path, file: &str) -> Vec<Vec<String>> {
    let reader = csv::ReaderBuilder::new().has_headers(false).from_path(folder.join(file)).unwrap();
    reader.into_deserialize().map(Result::unwrap).collect()
}

/// The schemas describe only the XML file. These rules are in the text of RFC 9022.
#[test]
fn csv_deposits_follow_the_rules_of_their_tables() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), DataFormat::CsvDeposit, &samples());
    let rows = |file| rows(folder.path(), file);
    let roids: Vec<_> = rows("host.csv").into_iter().map(|row| row[1].clone()).collect();
    for file in ["hostStatuses.csv", "hostAddresses.csv"] {
        assert_eq!(rows(file).into_iter().map(|row| row[0].clone()).collect::<Vec<_>>(), roids);
    }
    let statuses = rows("domainStatuses.csv");
    assert!(statuses.iter().any(|row| !row[3].is_empty()) && statuses.iter().all(|row| !row[1].is_empty()));
    let xml = fs::read_to_string(folder.path().join("deposit.xml")).unwrap();
    let addresses = r#"<rdeCsv:fRoid parent="true"/><csvHost:fAddr isRequired="true"/><csvHost:fAddrVersion isRequired="true"/>"#;
    assert!(xml.contains(addresses) && xml.contains(r#"<rdeCsv:fRoid parent="true"/><csvHost:fStatus/>"#));
    assert!(xml.contains(r#"<csvRegistrar:fName isLoc="true"/>"#) && !xml.contains(r#"isLoc="false""#));
}

#[test]
fn only_free_text_in_plain_files_is_escaped() {
    let address =
        AddressRecord { street: vec!["@SUM(1)".into()], city: "NULL".into(), ..AddressRecord::default() };
    let contact = [ObjectRecord::Contact(Box::new(ContactRecord {
        id: "ann1".into(),
        past: RecordMeta { registrar: "alpha".into(), roid: Some("C1-X".into()), ..RecordMeta::default() },
        postal: vec![PostalRecord { is_local: true, name: "=1+1".into(), org: Some("NULL".into()), address }],
        voice: Some(PhoneRecord { number: "+1.2025550100".into(), extension: Some("\u{FFFF}\"".into()) }),
        ..ContactRecord::default()
    }))];
    let written = |format, file: &str| {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), format, &contact);
        (fs::read_to_string(folder.path().join(file)).unwrap(), read(&folder).objects)
    };
    let (text, back) = written(DataFormat::PlainCsv, "contacts.csv");
    assert!(text.contains(",'=1+1,NULL,'@SUM(1),") && text.contains(",+1.2025550100,"), "{text}");
    assert_eq!(back, contact);
    assert!(
        written(DataFormat::CsvDeposit, "contactPostal.csv").0.starts_with("ann1,loc,=1+1,NULL,@SUM(1),")
    );
    let (xml, _) = written(DataFormat::XmlDeposit, "deposit.xml");
    assert!(xml.contains(">=1+1<") && xml.contains(r#" x=" &quot;">+1.2025550100<"#), "{xml}");
}

/// The files are what `namingo-admin export` of 0.2.0 wrote.
#[test]
fn exports_of_the_last_release_are_read() {
    for format in ["plain", "deposit", "deposit-csv"] {
        let read = read(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/formats/0.2.0").join(format));
        assert_eq!((read.objects.len(), read.audit.losses().count()), (8, 0), "{format}");
        let domain = read.domain("a.old");
        let until = crate::time("2026-12-30T00:00:00Z");
        assert_eq!(domain.rgp, [RgpRecord { status: "renewPeriod".into(), until, years: Some(2) }]);
        assert_eq!((domain.past.statuses.join(" "), domain.ds.len()), ("clientHold".into(), 1));
        let ObjectRecord::Host(host) = read.find(RecordKind::Host, "ns1.a.old") else { unreachable!() };
        assert_eq!(host.addresses, ["192.0.2.1", "2001:db8::1"]);
        assert_eq!(host.past.statuses, ["clientDeleteProhibited"]);
        assert_eq!(read.contact("ann1").postal[0].name, "'Ann");
    }
    let old = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/formats/0.2.0/plain");
    let text = |file| fs::read_to_string(old.join(file)).unwrap().replace("'Ann,,", "Ann,NULL,");
    let files = crate::folder(&["domains.csv", "contacts.csv"].map(|file| (file, text(file))));
    assert_eq!(read(&files).contact("ann1").postal[0].org.as_deref(), Some("NULL"));
}
