//! Imports files as written by hand and by other registries, with the real programs.

use std::{fs, path::Path};
use tempfile::TempDir;
use tests::test_cluster::TestCluster;

/// Does the dry run, the import and the comparison. Returns the output of the dry run.
fn import(registry: &TestCluster, files: &Path, number: usize) -> String {
    let files = files.to_str().unwrap();
    // it fails if registrars are missing
    let (_, dry_run) = registry.try_admin(1, &["import", "dry-run", files]);
    assert!(dry_run.contains("Nothing was changed."), "{files}: {dry_run}");
    registry.admin(1, &["import", "run", files, "--add-registrars", "--reason", "test"]);
    registry.admin(1, &["import", "compare", files, "--reason", "test"]);
    registry.admin(1, &["import", "finish", &number.to_string(), "--reason", "test"]);
    dry_run
}

#[track_caller]
fn assert_row(folder: &Path, file: &str, key: &str, expected: &str) {
    let text = fs::read_to_string(folder.join(file)).unwrap();
    let row = text.lines().find(|row| row.starts_with(&format!("{key},"))).unwrap_or_default();
    assert!(row.contains(expected), "{key} in {file} lacks {expected:?}: {row:?}");
}

/// Folders that have one meaning.
const ACCEPTED: [&str; 16] = [
    "reserved-without-state",
    "rgp-end-unread",
    "registrar-status",
    "file-name-case",
    "null-as-text",
    "trailing-separator",
    "sep-line",
    "title-row",
    "word-case",
    "dates",
    "utf-16",
    "gurid",
    "tab-separator",
    "ds-with-key",
    "formula",
    "host-attributes",
];

/// What they leave in the registry: the file of an export, the object, and a part of its row.
const IMPORTED: [(&str, &str, &str); 23] = [
    ("reserved.csv", "town.example", ",reserved,"),
    ("reserved.csv", "police.example", ",reserved,"),
    ("reserved.csv", "court.example", ",blocked,"),
    ("domains.csv", "restorable.example", "redemptionPeriod until 2029-01-20T12:00:00.000Z"),
    ("registrars.csv", "regok", ",ok,"),
    ("registrars.csv", "regactive", ",ok,"),
    ("contacts.csv", "null1", ",NULL,,1 Road,"),
    ("contacts.csv", "case4", ",natural,"),
    ("contacts.csv", "formula1", ",'=1+1,,'@SUM(1),"),
    ("domains.csv", "plain7.example", ",2030-01-01T"),
    ("domains.csv", "plain8.example", ",2030-01-01T"),
    ("domains.csv", "plain9.example", ",2030-01-01T"),
    ("domains.csv", "plain10.example", ",2030-01-01T"),
    ("domains.csv", "plain11.example", ",Dplain11-OLD,alpha,"),
    ("domains.csv", "plain12.example", ",Dplain12-OLD,alpha,"),
    ("domains.csv", "case1.example", ",clientHold,"),
    ("domains.csv", "case3.example", ",clientHold clientUpdateProhibited,"),
    ("domains.csv", "date1.example", ",2030-01-31T12:00:00.000Z,"),
    ("domains.csv", "date2.example", ",2030-01-31T12:00:00.000Z,"),
    ("domains.csv", "date4.example", ",2030-01-31T00:00:00.000Z,"),
    ("domains.csv", "date5.example", ",2030-01-31T00:00:00.000Z,"),
    ("domains.csv", "signed.example", ",59409 13 2 00EAA829"),
    ("domains.csv", "mixed.attr", "ns1.demo-dns.example="),
];

const REFUSED: [(&str, &str); 6] = [
    ("open-quote", "domains.csv:2: the quote in this line is never closed"),
    ("formula/domains.csv", "name the folder"),
    ("child-row-lost", "rows of the table domainStatuses that belong to no domain"),
    ("table-unknown", "rows of the table domainStatus, which is not in RFC 9022"),
    ("cell-too-many", "postal.csv:1: the row has 6 cells"),
    ("deposit.xml.gz", "this is a gzip archive"),
];

#[test]
#[ignore = "system test: run with tests/run --all"]
fn files_are_imported_or_refused_with_the_cause() {
    let inputs = test_support::data("import");
    let registry = TestCluster::start_with_fixed_clock(1, "2026-12-26T00:00:00Z");
    for (files, expected) in REFUSED {
        let files = inputs.join(files);
        for step in [&["dry-run"][..], &["run", "--reason", "test"], &["compare", "--reason", "test"]] {
            let output = registry.admin_refused(1, &[&["import"], step, &[files.to_str().unwrap()]].concat());
            assert!(output.contains(expected), "{step:?}: {output}");
        }
    }
    let policy = inputs.join("attr.toml");
    let plan = registry.admin(1, &["tld", "plan", policy.to_str().unwrap()]);
    let plan = plan.split("--plan ").last().unwrap().split_whitespace().next().unwrap();
    registry.admin(1, &["tld", "apply", policy.to_str().unwrap(), "--plan", plan]);
    let dry_runs: String = ACCEPTED
        .iter()
        .zip(1..)
        .map(|(files, number)| import(&registry, &inputs.join(files), number))
        .collect();
    for notice in
        ["1 line above the header", "without a state and a price class", "the public key beside a DS"]
    {
        assert!(dry_runs.contains(notice), "{notice}\n{dry_runs}");
    }

    let folder = TempDir::new().unwrap();
    let copy = folder.path().join("copy");
    registry.admin(1, &["export", copy.to_str().unwrap(), "--reason", "test"]);
    for (file, key, expected) in IMPORTED {
        assert_row(&copy, file, key, expected);
    }
    // the escaped cells of the export mean what the registry has
    registry.admin(1, &["import", "compare", copy.to_str().unwrap(), "--reason", "test"]);
}
