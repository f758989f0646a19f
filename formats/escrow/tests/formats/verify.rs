//! The verifier of deposits, on other registries' deposits and on damaged ones.

use escrow::{
    DepositArchive, DepositDataModel, DepositExpectations, DepositInput, DepositName, DepositVerdict,
    RecordSource, RecordTime, verify_deposit,
};
use proptest::{prelude::*, test_runner::TestRunner};
use std::{
    collections::BTreeSet,
    fs,
    io::{Cursor, Read},
    path::Path,
    process::Command,
};

pub(super) fn expectations() -> DepositExpectations {
    DepositExpectations {
        now: RecordTime::parse("2027-01-01").unwrap(),
        data_model: Some(DepositDataModel::Maximum),
        has_host_objects: Some(true),
        idn_tables: Some(vec!["de".into()]),
        is_thin: false,
        is_repository_id: |id| id == "TEST",
        is_epp_extension: |uri| uri.starts_with("urn:ietf:"),
        is_country: |code| code == "LV",
    }
}

fn verify(xml: &str) -> DepositVerdict {
    verify_deposit(
        DepositInput::Stream(Box::new(Cursor::new(xml.to_owned())), Path::new("x.xml")),
        &expectations(),
    )
}

const VALID: &str = include_str!("valid_deposit.xml");

/// A text of the valid deposit, what replaces it once, and the error without `RDE_`.
const DAMAGES: &[(&str, &str, &str)] = &[
    ("</rde:contents>", "", "XML_PARSE_ERROR"),
    ("<d:status s=\"ok\"/>", "<d:status s=\"fine\"/>", "SCHEMA_VALIDATION_ERROR"),
    ("<rde:watermark>2026", "<rde:watermark>2028", "SCHEMA_VALIDATION_ERROR"),
    ("<rde:objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</rde:objURI>", "", "MENU_AND_HEADER_URIS_DIFFER"),
    ("<rde:objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</rde:objURI>", "", "UNEXPECTED_OBJECT"),
    ("rdeNNDN-1.0</rde:objURI>", "other-1.0</rde:objURI>", "UNEXPECTED_OBJECT_URI"),
    ("<hd:count uri=\"urn:ietf:params:xml:ns:rdeHost-1.0\">1</hd:count>", "", "MISSING_OBJECT_URI"),
    ("rdeHost-1.0\">1<", "rdeHost-1.0\">2<", "OBJECT_COUNT_MISMATCH"),
    ("<d:name>two.test", "<d:name>ONE.test", "DOMAIN_HAS_NON_UNIQUE_NAME"),
    ("<d:name>two.test", "<d:name>two.other", "DOMAIN_HAS_INVALID_NAME"),
    ("D2-TEST", "D1-TEST", "DOMAIN_HAS_NON_UNIQUE_ROID"),
    ("D2-TEST", "D2-OTHER", "DOMAIN_HAS_INVALID_ROID"),
    ("<d:registrant>ada</d:registrant>", "", "DOMAIN_HAS_MISSING_REGISTRANT"),
    ("<d:registrant>ada</d:registrant>", "", "POLICY_OBJECT_INVALID"),
    ("<d:registrant>ada", "<d:registrant>bob", "DOMAIN_HAS_INVALID_REGISTRANT"),
    ("\"tech\">ada", "\"tech\">bob", "DOMAIN_HAS_MISSING_CONTACT"),
    ("hostObj>ns1", "hostObj>ns2", "DOMAIN_HAS_MISSING_NAMESERVER"),
    ("<d:clID>alpha", "<d:clID>beta", "DOMAIN_HAS_INVALID_CLID"),
    ("<d:acRr>alpha", "<d:acRr>beta", "DOMAIN_HAS_INVALID_ACRR"),
    ("<d:crDate>2025", "<d:crDate>2027", "DOMAIN_HAS_INVALID_CRDATE"),
    ("<d:exDate>2027", "<d:exDate>2025", "DOMAIN_HAS_INVALID_EXDATE"),
    ("<d:idnTableId>de", "<d:idnTableId>fr", "IDN_OBJECT_MISSING"),
    ("<h:addr ip=\"v4\">192.0.2.1</h:addr>", "", "HOST_HAS_MISSING_IP_ADDRESS"),
    ("192.0.2.1", "192.0.2.256", "HOST_HAS_INVALID_IP_ADDRESS"),
    ("<h:clID>alpha", "<h:clID>beta", "HOST_HAS_INVALID_CLID"),
    ("<contact:cc>LV", "<contact:cc>XX", "CONTACT_HAS_INVALID_CC"),
    ("ada@example.com", "ada@@example.com", "CONTACT_HAS_INVALID_EMAIL"),
    ("<c:clID>alpha", "<c:clID>beta", "CONTACT_HAS_UNKNOWN_CLID"),
    ("<r:gurid>9995</r:gurid>", "", "REGISTRAR_HAS_MISSING_GURID"),
    ("id=\"de\"", "id=\"fr\"", "IDN_OBJECT_UNEXPECTED"),
    ("<i:url>https://", "<i:url>", "IDN_OBJECT_INVALID"),
    ("nic.test", "one.test", "NNDN_CONFLICTS_WITH_DOMAIN"),
    ("<e:objURI>urn:ietf:params:xml:ns:host-1.0</e:objURI>", "", "EPP_PARAMS_MISSING_OBJURI"),
    ("extURI>urn:ietf:params:xml:ns:rgp", "extURI>urn:own:rgp", "EPP_PARAMS_MISSING_EXTURI"),
    ("extURI>urn:ietf:params:xml:ns:rgp", "extURI>urn:own:rgp", "EPP_PARAMS_UNEXPECTED_EXTURI"),
    ("element=\"d:registrant\"", "element=\"d:name\"", "POLICY_OBJECT_MISSING_OBJECTS"),
];

#[test]
fn each_damage_is_found_and_no_message_has_personal_data() {
    assert_eq!(verify(VALID).findings, []);
    for (old, new, error) in DAMAGES {
        assert!(VALID.contains(old), "{old}");
        let findings = verify(&VALID.replacen(old, new, 1)).findings;
        assert!(findings.iter().any(|it| it.error == format!("RDE_{error}")), "{error}: {findings:?}");
        assert!(!format!("{findings:?}").contains("example.com"), "{findings:?}");
    }
}

#[test]
fn a_missing_host_and_a_wrong_count_are_named() {
    let Some(path) = test_support::shared("data/rde/deposit-full-badref.xml") else { return };
    let verdict = verify_deposit(DepositInput::File(&path), &expectations());
    let fatal: Vec<String> =
        verdict.findings.iter().filter(|it| it.is_fatal).map(ToString::to_string).collect();
    for text in ["refers to ns1.laffo.com", "the header counts 1 of rdeHost, and the deposit has 2"] {
        assert!(fatal.iter().any(|it| it.contains(text)), "{fatal:?}");
    }
}

/// Each line of the sample is removed, repeated, swapped with the next, and given other values.
#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn the_schema_check_agrees_with_libxml2() {
    let Some(schema) = test_support::escrow_schema() else { return };
    let folder = tempfile::tempdir().unwrap();
    let lines = VALID.lines().collect::<Vec<_>>();
    let mut variants = Vec::new();
    for (index, line) in
        lines.iter().enumerate().filter(|(_, line)| line.contains("</") || line.contains("/>"))
    {
        let with = |new: &str, rest: usize| {
            [&lines[..index], &[new], &lines[(index + rest).min(lines.len())..]].concat().join("\n")
        };
        variants.extend([
            with("", 1),
            with(line, 0),
            with(&format!("{}{line}", lines.get(index + 1).unwrap_or(&"")), 2),
        ]);
        if let Some((start, end)) = line.find('>').zip(line.rfind("</")).filter(|(start, end)| start < end) {
            let values = ["", "xy", "70000", "2026-02-30T00:00:00Z", "a-b", &"x".repeat(256)];
            variants
                .extend(values.map(|value| with(&format!("{}{value}{}", &line[..=start], &line[end..]), 1)));
        }
        variants.push(with(&line.replacen("=\"", "=\"x", 1), 1));
    }
    let name = |index: usize| format!("{index}.xml");
    variants
        .iter()
        .enumerate()
        .for_each(|(index, xml)| fs::write(folder.path().join(name(index)), xml).unwrap());
    let mut xmllint = Command::new("xmllint");
    xmllint.args(["--noout", "--nonet", "--schema"]).arg(schema).args((0..variants.len()).map(name));
    let Ok(output) = xmllint.current_dir(folder.path()).output() else {
        return test_support::not_installed("xmllint");
    };
    let verdicts = String::from_utf8_lossy(&output.stderr).into_owned();
    let mut wrong = Vec::new();
    let mut valid = 0;
    let accepted: BTreeSet<&str> =
        verdicts.lines().filter_map(|line| line.strip_suffix(" validates")).collect();
    // the schema allows an empty digest, and libxml2 skips what isn't base64
    let is_stricter = |xml: &str| xml.contains("<s:digest><") || xml.contains("<s:pubKey>2026");
    for (index, xml) in variants.iter().enumerate() {
        let theirs = accepted.contains(name(index).as_str());
        let ours: Vec<_> = verify(xml).findings.into_iter().filter(|it| it.case == 4).collect();
        valid += usize::from(theirs);
        if (theirs && !is_stricter(xml)) != ours.is_empty() {
            let changed = xml.lines().zip(&lines).find(|(new, old)| new != *old);
            wrong.push(format!("libxml2 says {theirs} for {changed:?}: {ours:?}"));
        }
    }
    assert!(
        wrong.is_empty() && valid > 100 && variants.len() - valid > 300,
        "{valid} valid\n{}",
        wrong.join("\n")
    );
}

#[test]
fn no_damaged_archive_causes_a_panic() {
    let mut tar = Vec::new();
    escrow::tar_of_one("a.xml", 0, VALID.len() as u64, VALID.as_bytes())
        .unwrap()
        .read_to_end(&mut tar)
        .unwrap();
    let read = |bytes: Vec<u8>| {
        let open = move || Ok(Box::new(Cursor::new(bytes.clone())) as Box<dyn Read + Send>);
        let archive = DepositArchive::index(Path::new("a.ryde"), Box::new(open)).ok()?;
        drop(RecordSource::open_archive(&archive).and_then(|source| source.audit(|_| Ok(()))));
        Some(verify_deposit(DepositInput::Archive(&archive), &expectations()).findings)
    };
    assert_eq!(read(tar.clone()), Some(Vec::new()));
    let changes = proptest::collection::vec((0..tar.len(), any::<u8>()), 1..4);
    let damage = |(changes, length): (Vec<(usize, u8)>, usize)| {
        let mut bytes = tar.clone();
        changes.into_iter().for_each(|(place, byte)| bytes[place] = byte);
        bytes.truncate(length);
        read(bytes);
        Ok(())
    };
    TestRunner::default().run(&(changes, 0..3 * tar.len()), damage).unwrap();
}

#[test]
fn file_names_have_one_spelling() {
    assert_eq!(
        DepositName::parse("xn--p1ai_2027-03-07_thin_S2_R1").map(|it| (it.part, it.revision)),
        Some((2, 1))
    );
    for name in [
        "a_2027-03-07_full_S0_R0",
        "a_20270307_full_S1_R0",
        "a_2027-03-07_FULL_S1_R0",
        "a_2027-03-07_full_S01_R0",
    ] {
        assert_eq!(DepositName::parse(name), None, "{name}");
    }
}
