//! Validates all frames against the schemas of the RFCs. Each run of xmllint checks many documents, because it starts
//! slowly.

use std::{
    collections::BTreeMap,
    env,
    ffi::OsStr,
    fs,
    path::{Path, PathBuf},
    process::Command,
};
use tempfile::TempDir;

/// A frame from either side.
#[derive(Clone, Debug)]
pub struct Document {
    /// Where the frame is from, for the report.
    pub origin: String,
    pub bytes: Vec<u8>,
    /// Whether the schemas should accept it.
    pub valid: bool,
}

/// The folder with the schemas of private extensions.
const OWN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../protocols/epp/schema");
/// Most files for one run of xmllint.
const BATCH: usize = 1_000;

/// Adds the schemas of private extensions to those of the RFCs.
fn with_own(driver: &Path, dir: &TempDir) -> PathBuf {
    let text = fs::read_to_string(driver).expect("the driver can be read");
    let own = format!(
        "<import namespace=\"urn:namingo:params:xml:ns:verify-0.1\" schemaLocation=\"{OWN}/verify-0.1.xsd\"/>\
         <import namespace=\"https://namingo.org/epp/identica-1.0\" schemaLocation=\"{OWN}/identica-1.0.xsd\"/>\
         <import namespace=\"https://namingo.org/epp/funds-1.0\" schemaLocation=\"{OWN}/funds-1.0.xsd\"/></schema>"
    );
    let path = dir.path().join("driver.xsd");
    fs::write(&path, text.replace("</schema>", &own)).expect("a temporary file");
    path
}

/// Returns every document with an unexpected result, and xmllint's message. `None` if xmllint or the schemas are
/// missing.
pub fn mismatches(documents: &[Document]) -> Option<Vec<String>> {
    let dir = TempDir::new().expect("a temporary folder");
    let driver = with_own(&test_support::epp_schema()?, &dir);
    let names: Vec<String> = (0..documents.len()).map(|nth| format!("{nth}.xml")).collect();
    for (name, document) in names.iter().zip(documents) {
        fs::write(dir.path().join(name), &document.bytes).expect("a temporary file");
    }
    let mut messages: BTreeMap<String, String> = BTreeMap::new();
    for batch in names.chunks(BATCH) {
        let run = Command::new("xmllint")
            .args(["--noout", "--nonet", "--schema"].map(OsStr::new))
            .arg(&driver)
            .args(batch)
            .current_dir(dir.path())
            .output()
            .expect("xmllint runs");
        for line in String::from_utf8_lossy(&run.stderr).lines() {
            let of = line.find(".xml").map_or("", |at| &line[..at + 4]);
            let entry = messages.entry(of.to_owned()).or_default();
            entry.push_str(line);
            entry.push('\n');
        }
    }
    let complaint = |(name, document): (&String, &Document)| {
        let words = messages.get(name).map_or("", String::as_str);
        let valid = words.lines().any(|line| line == format!("{name} validates"));
        (valid != document.valid).then(|| {
            let expected = if document.valid { "valid" } else { "refused by the schemas" };
            let text = String::from_utf8_lossy(&document.bytes);
            format!("{}: this should be {expected}:\n{text}\n{words}", document.origin)
        })
    };
    Some(names.iter().zip(documents).filter_map(complaint).collect())
}

pub fn assert_as_expected(documents: &[Document]) {
    let Some(found) = mismatches(documents) else { return };
    assert!(found.is_empty(), "{}", found.join("\n"));
    println!("{} frames were validated", documents.len());
}
