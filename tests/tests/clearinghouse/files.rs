//! The files that ICANN and the Clearinghouse have published, and damaged ones.

use registry::{
    Timestamp,
    clearinghouse::{
        TmchList::{Dnl, Smdrl},
        lordn::{LordnFile, LordnState, LordnStep},
    },
};
use std::fs;
use tmch::{
    crl::{CrlError, parse_authority, parse_crl},
    lists::parse_list,
    lordn::parse_log,
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_published_files_are_read_and_verified() {
    let Some(folder) = test_support::shared("data/tmch") else { return };
    let read = |name: &str| fs::read(folder.join(name)).unwrap();
    let key = openpgp::PublicKey::parse(&read("marksdb-public-key-test.asc")).unwrap();
    for (list, name, entries) in [(Dnl, "dnl", 113), (Smdrl, "smdrl-signed", 150)] {
        let file = read(&format!("{name}.csv"));
        key.verify(&read(&format!("{name}.sig")), &mut file.as_slice()).unwrap();
        assert_eq!(parse_list(list, &file).unwrap().entries.len(), entries);
    }

    let ca = parse_authority(&read("icann-tmch-pilot.crt")).unwrap();
    assert_eq!(parse_authority(&ca.der).as_ref(), Ok(&ca));
    assert_eq!(parse_authority(&read("icann-tmv-test-good.crt")), Err(CrlError::NoAuthority));
    assert_eq!(parse_authority(&read("icann-tmch-pilot.crt").repeat(2)), Err(CrlError::NoCertificate));

    // As `openssl crl -text` shows it.
    let crl = parse_crl(&read("icann-tmch-pilot.crl"), &ca).unwrap();
    assert_eq!(crl.next_update, Timestamp::parse("2023-04-06T13:32:27Z"));
    assert_eq!(Vec::from_iter(crl.entries.into_keys()), ["1ce33ba04a65574e936488194e2d11524baa819e"]);
    assert_eq!(parse_crl(&read("icann-tmch-pilot-old.crl"), &ca), Err(CrlError::OtherIssuer));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_damaged_list_is_refused_with_its_line() {
    let good = fs::read_to_string(super::sample("dnl.csv")).unwrap();
    let parse = |text: &str| parse_list(Dnl, text.as_bytes()).map_err(|error| error.line);
    assert_eq!(parse(&format!("\u{feff}{}\r\n", good.replace('\n', "\r\n"))), Ok(parse(&good).unwrap()));
    assert_eq!(parse(&format!("{good}FAMOUS,later,2027-03-01T00:00:00.0Z")), parse(&good));

    assert_eq!(parse(&good.replacen('1', "2", 1)), Err(1));
    assert_eq!(parse(&good.replace("famous", "café")), Err(3));
    assert_eq!(parse(&fs::read_to_string(super::sample("smdrl.csv")).unwrap()), Err(2));
    for end in 0..good.trim_end().len() {
        assert!(parse(&good[..end]).is_err(), "{}", &good[..end]);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_log_counts_only_for_the_file_that_was_sent() {
    let created = Timestamp::parse("2027-03-01T00:00:00.123Z").unwrap();
    let file = LordnFile {
        created,
        lines: 2,
        state: LordnState::Created,
        receipt: None,
        codes: Vec::new(),
        error: None,
        repeats: None,
    };
    let log = "1,2027-03-01T00:20:00.0Z,2027-03-01T00:00:00.1Z,bG9n,accepted,warnings-present,2\n\
               roid,result-code\nD1-X,2000\nD2-X,3610\n";
    let expected =
        LordnStep::Close { is_accepted: true, receipt: "bG9n".into(), codes: [("D2-X".into(), 3610)].into() };
    assert_eq!(parse_log(log.as_bytes(), &file), Ok(expected));
    for (old, new) in
        [("00.1Z", "02.1Z"), ("present,2", "present,1"), ("accepted", "pending"), ("3610", "36")]
    {
        assert!(parse_log(log.replace(old, new).as_bytes(), &file).is_err(), "{new}");
    }
}
