//! Validates documents against the schemas. Each run of xmllint checks many documents, because it starts slowly.

use std::{collections::BTreeSet, fs, process::Command};

use tempfile::TempDir;

/// Returns for each document whether it is valid. `None` if xmllint or the schemas are missing.
pub fn valid(documents: &[Vec<u8>]) -> Option<Vec<bool>> {
    run_xmllint(documents, &["--schema".into(), test_support::epp_schema()?.into()])
        .map(|(verdicts, _)| verdicts)
}

/// Panics with the message of xmllint if a document is not valid.
pub fn assert_valid(documents: &[Vec<u8>]) {
    let Some(driver) = test_support::epp_schema() else { return };
    let Some((verdicts, output)) = run_xmllint(documents, &["--schema".into(), driver.into()]) else {
        return;
    };
    let Some(bad) = verdicts.iter().position(|valid| !valid) else { return };
    panic!("document {bad} is not valid:\n{}\n{output}", String::from_utf8_lossy(&documents[bad]));
}

fn run_xmllint(documents: &[Vec<u8>], options: &[std::ffi::OsString]) -> Option<(Vec<bool>, String)> {
    let dir = TempDir::new().unwrap();
    for (nth, document) in documents.iter().enumerate() {
        fs::write(dir.path().join(format!("{nth}.xml")), document).unwrap();
    }
    let names: Vec<String> = (0..documents.len()).map(|nth| format!("{nth}.xml")).collect();
    let mut accepted: BTreeSet<usize> = BTreeSet::new();
    let mut output = String::new();
    for some in names.chunks(2_000) {
        let run = Command::new("xmllint")
            .args(["--noout", "--nonet"])
            .args(options)
            .args(some)
            .current_dir(dir.path())
            .output()
            .unwrap();
        let text = String::from_utf8_lossy(&run.stderr);
        accepted.extend(
            text.lines().filter_map(|line| line.strip_suffix(".xml validates")?.parse::<usize>().ok()),
        );
        output.push_str(&text);
    }
    Some(((0..documents.len()).map(|nth| accepted.contains(&nth)).collect(), output))
}
