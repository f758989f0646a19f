//! Compares the verification of marks with `xmlsec1`.

use super::{ENGLISH, between, decode, expected, mark_xml, smd_file, wrapped};
use base64::{Engine, engine::general_purpose::STANDARD};
use registry::clearinghouse::Authority;
use std::{fs, path::Path, process::Command};
use test_support::Rng;
use tests::epp_transcript::FOLDER;
use tmch::signed_mark::{self, SignedMarkError, VerifiedMark};

fn authority(file: &Path) -> Authority {
    tmch::crl::parse_authority(&fs::read(file).unwrap()).unwrap()
}

fn verify(xml: &str, ca: &Authority) -> Result<VerifiedMark, SignedMarkError> {
    signed_mark::verify(&STANDARD.encode(xml), ca)
}

/// The mark of the transcripts. Unlike ICANN's it is indented, and its `KeyInfo` is not signed.
fn own_mark() -> String {
    let frame = fs::read_to_string(Path::new(FOLDER).join("frames/launch-sunrise.xml")).unwrap();
    decode(between(&frame, "signedMark-1.0\">", "<"))
}

/// Returns how many of the documents `xmlsec1` accepts before it refuses one. `None` if it is missing.
fn accepted_by_xmlsec(documents: &[String], ca: &Path) -> Option<usize> {
    let folder = tempfile::tempdir().unwrap();
    let mut xmlsec = Command::new("xmlsec1");
    xmlsec.args(["--verify", "--id-attr:id", "signedMark", "--enabled-reference-uris", "same-doc"]);
    xmlsec
        .args(["--enabled-key-data", "x509", "--verification-time", "2026-02-02 00:00:00", "--trusted-pem"])
        .arg(ca);
    for (n, document) in documents.iter().enumerate() {
        let file = folder.path().join(n.to_string());
        fs::write(&file, document).unwrap();
        xmlsec.arg(file);
    }

    let Ok(output) = xmlsec.output() else {
        test_support::not_installed("xmlsec1");
        return None;
    };
    let verdicts = String::from_utf8_lossy(&output.stderr);
    let accepted = verdicts.lines().filter(|line| line.ends_with("OK")).count();
    Some(if output.status.success() { documents.len() } else { accepted })
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_facts_of_each_test_mark_are_read() {
    let Some(data) = super::pilot_files() else { return };
    let ca = authority(&data.join("icann-tmch-pilot.crt"));
    for row in expected(&data) {
        let facts = signed_mark::verify(&smd_file(&data, &row.file), &ca).map(|mark| {
            [mark.id, mark.not_before.to_string(), mark.not_after.to_string(), mark.labels.join(";")]
        });
        let wanted =
            (row.signature == "valid").then_some([row.smd_id, row.not_before, row.not_after, row.labels]);
        assert_eq!(facts, wanted.ok_or(SignedMarkError::Signature), "{}", row.file);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_fault_of_a_mark_has_its_reason() {
    use SignedMarkError::{
        Algorithm, Certificate, Id, Reference, Signature, TooLarge, UnexpectedContent, Xml,
    };
    let ca = authority(&Path::new(FOLDER).join("frames/launch-ca.crt"));
    let xml = own_mark();
    let certificate = verify(&xml, &ca).unwrap().certificate;
    assert_eq!(certificate.serial, [129]);
    assert_eq!([certificate.not_before.date(), certificate.not_after.date()], ["2026-01-01", "2035-12-30"]);

    let validator = between(&xml, "<X509Certificate>", "<");
    let mut not_by_ca = STANDARD.decode(validator.replace('\n', "")).unwrap();
    *not_by_ca.last_mut().unwrap() ^= 1;
    let nested = "<mark:a>".repeat(5000) + &"</mark:a>".repeat(5000);
    let attributes: Vec<String> = (0..300).map(|n| format!("a{n}=''")).collect();
    for (old, new, error) in [
        (">brand<", ">other<", Signature),
        ("Id=\"reference\"", "Id=\"other\"", Signature),
        (">Brand-Shop<", ">Brand<!---->-Shop<", UnexpectedContent),
        ("<smd:signedMark ", "<!DOCTYPE a><smd:signedMark ", UnexpectedContent),
        ("UTF-8", "UTF-16", Xml),
        ("<KeyInfo>", "<KeyInfo Id='brand'>", Id),
        ("URI=\"#brand\"", "URI=\"brand.xml\"", Reference),
        ("rsa-sha256", "rsa-sha512", Algorithm),
        ("xmlenc#sha256", "xmlenc#sha512", Algorithm),
        ("#enveloped-signature", "#base64", Algorithm),
        (validator, STANDARD.encode(&not_by_ca).as_str(), Certificate),
        (validator, STANDARD.encode(&ca.der).as_str(), Certificate),
        ("Examples", nested.as_str(), TooLarge),
        ("Examples", "x".repeat(200_000).as_str(), TooLarge),
        ("entitlement=\"owner\"", attributes.join(" ").as_str(), TooLarge),
    ] {
        assert_eq!(verify(&xml.replacen(old, new, 1), &ca).err(), Some(error), "{old:.40} to {new:.40}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn no_unsigned_bit_of_a_certificate_can_change() {
    let ca = authority(&Path::new(FOLDER).join("frames/launch-ca.crt"));
    let xml = own_mark();
    let validator = between(&xml, "<X509Certificate>", "<");
    let der = STANDARD.decode(validator.replace('\n', "")).unwrap();

    // The outer header, and what lies between the signed part and the signature.
    let signature = der.len() - 256;
    for at in (0..4).chain(signature - 20..signature) {
        for bit in 0..8 {
            let mut changed = der.clone();
            changed[at] ^= 1 << bit;
            let result = verify(&xml.replace(validator, &STANDARD.encode(changed)), &ca);
            assert_eq!(result.err(), Some(SignedMarkError::Certificate), "bit {bit} of byte {at}");
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn wrapped_marks_are_refused_although_xmlsec_accepts_them() {
    let Some(data) = super::pilot_files() else { return };
    let ca = data.join("icann-tmch-pilot.crt");
    let documents = wrapped(&mark_xml(&data, ENGLISH));
    for document in &documents {
        assert!(verify(document, &authority(&ca)).is_err(), "{document}");
    }

    let Some(accepted) = accepted_by_xmlsec(&documents, &ca) else { return };
    assert_eq!(accepted, documents.len());
    assert_eq!(accepted_by_xmlsec(&[mark_xml(&data, "bad-signature.smd")], &ca), Some(0));
}

/// Replacements. Many leave the canonical form as it is, at least in some places.
const EDITS: &[(&str, &str)] = &[
    (">", " >"),
    (">", "\r\n>"),
    ("><", "> <"),
    ("><", ">x<"),
    ("><", "><!-- -->\n<"),
    ("><", "><?a b?><"),
    ("><", "><![CDATA[]]><"),
    ("><", "><smd:id>1-1</smd:id><"),
    ("=\"", " = \""),
    ("=\"", "=\" "),
    ("\">", "\" Id='a'>"),
    ("\">", "\" xml:lang='en'>"),
    ("\">", "\" xmlns:a='relative'>"),
    ("\">", "\" xmlns=''>"),
    ("\">", "\" xmlns='urn:ietf:params:xml:ns:mark-1.0'>"),
    ("\">", "\" xmlns:smd='urn:ietf:params:xml:ns:mark-1.0'>"),
    ("\">", "\" xmlns:a='urn:ietf:params:xml:ns:signedMark-1.0'>"),
    ("\">", "\" smd:xmlns='http://www.w3.org/2000/09/xmldsig#'>"),
    ("</", "</:"),
    ("e", "&#101;"),
    ("&amp;", "&#x26;"),
    ("&#13;", "\r"),
    ("\n", "\r\n"),
    ("\n", "&#10;"),
    ("1.0", "1.1"),
    ("UTF-8", "ISO-8859-1"),
    ("<mark:label>", "<mark:label>forged</mark:label><mark:label>"),
    ("<smd:notAfter>2", "<smd:notAfter>3"),
];

/// Applies one of [`EDITS`], changes a character, or removes, repeats or moves a run of tags.
fn change(xml: &str, rng: &mut Rng) -> String {
    let mut changed = xml.to_owned();
    let places = |text: &str| -> Vec<usize> { xml.match_indices(text).map(|(at, _)| at).collect() };
    match rng.below(5) {
        0 => {
            let at = xml.floor_char_boundary(rng.below(xml.len() as u64) as usize);
            changed.remove(at);
            changed.insert(at, char::from(rng.below(128) as u8));
        }
        1 => {
            let tags = places("<");
            let first = rng.below(tags.len() as u64 - 2) as usize;
            let run = tags[first]..tags[first + 2];
            if rng.permille(500) {
                changed.replace_range(run.clone(), "");
            }
            if rng.permille(700) {
                changed.insert_str(rng.pick(&tags[..=first]).unwrap(), &xml[run]);
            }
        }
        _ => {
            let (old, new) = rng.pick(EDITS).unwrap();
            if let Some(at) = rng.pick(&places(old)) {
                changed.replace_range(at..at + old.len(), new);
            }
        }
    }
    changed
}

fn assert_changes_are_safe(marks: &[String], ca_file: &Path) {
    let count: usize = test_support::by_size(1000, 5000);
    let mut rng = Rng::new(test_support::seed());
    let ca = authority(ca_file);
    let signed: Vec<_> = marks.iter().map(|xml| verify(xml, &ca).ok()).collect();

    let mut accepted = Vec::new();
    for (xml, signed) in marks.iter().zip(&signed).cycle().take(count) {
        let mut changed = xml.clone();
        while changed == *xml || rng.permille(200) {
            changed = change(&changed, &mut rng);
        }
        if let Ok(facts) = verify(&changed, &ca) {
            assert!(Some(facts) == *signed, "these facts were not signed: {changed}");
            accepted.push(changed);
        }
    }

    println!("{} of {count} changed marks were accepted", accepted.len());
    test_support::assert_reached(accepted.len() > count / 10, "changes that keep the signature valid");
    let Some(agreed) = accepted_by_xmlsec(&accepted, ca_file) else { return };
    assert!(agreed == accepted.len(), "xmlsec1 refuses {}", accepted[agreed]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_changed_test_mark_passes_only_with_its_signed_facts_and_if_xmlsec_agrees() {
    let Some(data) = super::pilot_files() else { return };
    let marks: Vec<String> = expected(&data).iter().map(|row| mark_xml(&data, &row.file)).collect();
    assert_changes_are_safe(&marks, &data.join("icann-tmch-pilot.crt"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_same_holds_for_a_mark_with_one_reference() {
    assert_changes_are_safe(&[own_mark()], &Path::new(FOLDER).join("frames/launch-ca.crt"));
}
