//! ICANN's test marks: their verification beside `xmlsec1`, and a launch over EPP.

mod changed_marks;
mod over_epp;

use base64::{Engine, engine::general_purpose::STANDARD};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// A row of `expected.csv`.
#[derive(serde::Deserialize)]
struct Expected {
    file: String,
    smd_id: String,
    not_before: String,
    not_after: String,
    labels: String,
    signature: String,
    expected: String,
}

/// The folder of the pilot files, if it has their expected results too.
fn pilot_files() -> Option<PathBuf> {
    Some(test_support::shared("data/tmch/expected.csv")?.with_file_name(""))
}

fn expected(data: &Path) -> Vec<Expected> {
    let reader = csv::Reader::from_path(data.join("expected.csv")).unwrap();
    let rows: Vec<Expected> = reader.into_deserialize().map(Result::unwrap).collect();
    assert_eq!(rows.len(), 27);
    rows
}

const ENGLISH: &str = "Trademark-Agent-English-Active.smd";

fn smd_file(data: &Path, file: &str) -> String {
    fs::read_to_string(data.join("smd").join(file)).unwrap()
}

fn mark_xml(data: &Path, file: &str) -> String {
    decode(between(&smd_file(data, file), "-----BEGIN ENCODED SMD-----", "-----END"))
}

fn decode(encoded: &str) -> String {
    String::from_utf8(STANDARD.decode(encoded.split_whitespace().collect::<String>()).unwrap()).unwrap()
}

fn between<'t>(text: &'t str, start: &str, end: &str) -> &'t str {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("no {start}…{end} in {text}")).0
}

/// Documents that claim the label `forged`, but whose signature still covers the genuine mark.
fn wrapped(xml: &str) -> Vec<String> {
    let genuine = xml.split_once("?>").unwrap().1.trim();
    let signature =
        format!("<ds:Signature {}</ds:Signature>", between(genuine, "<ds:Signature ", "</ds:Signature>"));
    let unsigned = genuine.replace(&signature, "");
    let forged = genuine.replacen(" id=\"", " id=\"x", 1).replace(">testvalidate<", ">forged<");
    let with_object = |outer: &str, inner: &str| {
        outer.replace("</ds:Signature>", &format!("<ds:Object>{inner}</ds:Object></ds:Signature>"))
    };
    vec![
        forged.replace(&signature, genuine),
        forged.replace("</smd:issuerInfo>", &format!("{unsigned}</smd:issuerInfo>")),
        forged.replace("</mark:mark>", &format!("{unsigned}</mark:mark>")),
        forged.replace("</ds:Signature>", &format!("</ds:Signature>{unsigned}")),
        with_object(genuine, &forged.replace(&signature, "")),
        format!("<marks>{}{genuine}</marks>", forged.replace(&signature, "")),
    ]
}
