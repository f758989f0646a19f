//! ICANN's test labels over EPP: one by one, and as the cases idn-01 and idn-02.

use super::{apply, copy_tables, create, delete};
use std::{collections::BTreeSet, fs};
use test_support::{by_size, is_full_size};
use tests::test_cluster::TestCluster;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_label_has_the_disposition_of_icanns_engine() {
    let registry = TestCluster::start(1, 0);
    let Some(labels) = copy_tables(&registry).and(test_support::shared("data/idn/labels.csv")) else {
        return;
    };
    let mut rows: Vec<_> =
        csv::Reader::from_path(labels).unwrap().into_records().map(Result::unwrap).collect();
    assert_eq!(rows.len(), 278);
    if !is_full_size() {
        // These two tables are larger than all others together.
        rows.retain(|row| !["und-Jpan", "zh"].contains(&&row[0]));
    }
    let tld = |tag: &str| tag.to_lowercase();
    for tag in BTreeSet::from_iter(rows.iter().map(|row| &row[0])) {
        apply(&registry, &tld(tag), &format!("idn = [\"{tag}.xml\"]\nvariants = \"registrant\""));
    }
    let mut alpha = registry.session(1, "alpha");
    let mut beta = registry.session(1, "beta");
    let mut skipped = 0;
    for row in &rows {
        let tag = Some(&row[0]);
        let name = |label: &str| format!("{label}.{}", tld(&row[0]));
        let command = create(&name(&row[2]), "", tag);
        match (&row[1], &row[7]) {
            ("allocatable", "valid") => {
                alpha.expect(&command, 1000);
                alpha.expect(&delete(&name(&row[2])), 1000);
            }
            ("unallocatable", "invalid" | "undecodable") => {
                let response = alpha.command(&command).unwrap();
                assert!([2005, 2306].contains(&response.code), "{row:?}: {}", response.xml);
            }
            ("variant-allocatable", "allocatable") | ("variant-blocked", "blocked") => {
                alpha.expect(&create(&name(&row[4]), "", tag), 1000);
                assert!(!beta.is_free(&name(&row[2])).unwrap(), "{row:?}");
                assert!([2005, 2306].contains(&beta.command(&command).unwrap().code), "{row:?}");
                let response = alpha.command(&command).unwrap();
                assert_eq!(response.code == 1000, &row[7] == "allocatable", "{row:?}: {}", response.xml);
                alpha.command(&delete(&name(&row[2]))).unwrap();
                alpha.expect(&delete(&name(&row[4])), 1000);
            }
            // written for later editions of the tables
            _ => skipped += 1,
        }
    }
    assert_eq!((rows.len(), skipped), by_size((172, 2), (278, 3)));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_idn_cases_of_icann_pass_and_notice_a_wrong_server() {
    let registry = TestCluster::start(1, 0);
    let Some(data) = copy_tables(&registry) else { return };
    let tags = ["de", "fr", "th", "und-Cyrl", "und-Grek", "und-Latn"];
    let tables = format!("idn = {:?}", tags.map(|tag| format!("{tag}.xml")));
    apply(&registry, "blocked", &tables);
    apply(&registry, "only", &format!("{tables}\nidn_only = true"));
    apply(&registry, "thin", &format!("{tables}\nvariants = \"registrant\""));
    apply(&registry, "thick", &format!("{tables}\nvariants = \"registrant\"\ndata = \"maximum\""));
    let path = |file: std::path::PathBuf| file.to_str().unwrap().to_owned();
    let mut common = vec!["rst".to_owned(), "run".into(), "--case=idn-01".into(), "--case=idn-02".into()];
    for (number, clid) in [("01", "alpha"), ("02", "beta")] {
        let file = registry.data_dir.join(format!("{clid}.password"));
        fs::write(&file, format!("{clid}-secret\n")).unwrap();
        common.extend([format!("--clid{number}={clid}"), format!("--pwd{number}-file={}", path(file))]);
    }
    common.extend(tags.map(|tag| format!("--idn-labels={}", path(data.join(format!("labels/{tag}.yaml"))))));
    for (options, error) in [
        ("--tld blocked --tld only --idn-only only", None),
        ("--tld thin --tld thick --variants registrant", None),
        ("--tld blocked --idn-only blocked", Some("IDN_IDNONLY_TLD_ACCEPTS_ASCII_DOMAIN")),
        (
            "--tld blocked --variants registrant",
            Some("IDN_VARIANT_SERVER_REJECTS_VARIANT_CREATE_FROM_SAME_REGISTRAR"),
        ),
        ("--tld thin", Some("IDN_VARIANT_LABEL_NOT_BLOCKED")),
    ] {
        let arguments: Vec<_> = common.iter().map(String::as_str).chain(options.split(' ')).collect();
        let (has_passed, output) = registry.try_admin(1, &arguments);
        assert!(
            has_passed == error.is_none() && output.contains(error.unwrap_or("idn-01")),
            "{options}\n{output}"
        );
        if has_passed {
            println!("{output}");
        }
    }
}
