//! Results of libraries on which the rules and the stored bytes depend. Nodes must agree on them, and old logs must
//! replay to the same state. The expected values are those of release 0.4.0.
//!
//! If an update fails one of these tests, keep the old version. Never change an expected value.

use data_encoding::HEXLOWER;
use icu_normalizer::ComposingNormalizerBorrowed;
use idna_adapter::{self as uts46, Adapter};
use ipnet::IpNet;
use registry::{
    DAY_MS, HOUR_MS, Timestamp,
    types::{
        domain_name::{LabelForm, label_form},
        pattern::Pattern,
        time::Month,
    },
};
use ring::digest::{SHA256, digest};
use std::{collections::BTreeMap, fmt::Write, net::IpAddr, sync::Arc};
use storage::{Index, Read, SimDisk, Store, StoreOptions, codec};

fn fingerprint(results: impl AsRef<[u8]>) -> String {
    HEXLOWER.encode(&digest(&SHA256, results.as_ref()).as_ref()[..16])
}

/// All code points, with spaces between them so that none combines with its neighbour.
fn all_code_points() -> String {
    let mut text = String::new();
    for c in '\0'..=char::MAX {
        text.push(c);
        text.push(' ');
    }
    text
}

#[test]
fn every_code_point_is_normalized_as_before() {
    let nfc = ComposingNormalizerBorrowed::new_nfc();
    // The marks around a code point are sorted by their combining classes, and some compose with it.
    let marked: String = ('\0'..'\u{20000}').map(|c| format!("a\u{316}{c}\u{301} ")).collect();
    assert_eq!(fingerprint(&*nfc.normalize(&all_code_points())), "e114fe4084db4beddd3d981dd400f017");
    assert_eq!(fingerprint(&*nfc.normalize(&marked)), "8b45d8c41138ca99415420b802bb7e9e");
}

#[test]
fn every_code_point_has_the_same_verdict_as_a_label() {
    let is_a_label = |c: char| {
        let encoded = idna::punycode::encode(&[c]).unwrap();
        label_form(&format!("xn--{encoded}")) == LabelForm::ALabel
    };
    // Later planes have only unassigned, private and invisible code points, so both sizes give the same result.
    let last = test_support::by_size('\u{3ffff}', char::MAX);
    let valid: String = ('\0'..=last).filter(|c| is_a_label(*c)).collect();
    assert!(valid.contains('ü') && !valid.contains('Ü'));
    assert_eq!(fingerprint(valid), "6f528129c22ee7126c467034ac330c23");
}

/// These decide in labels of several code points.
#[test]
fn every_code_point_has_the_same_idna_properties() {
    let data = Adapter::new();
    let mapped: String = data.map_normalize(all_code_points().chars()).collect();
    assert_eq!(fingerprint(&mapped), "452419dd59e80db6a649c551806142e5");

    let bidi_rules = [
        uts46::RTL_MASK,
        uts46::FIRST_BC_MASK,
        uts46::LAST_LTR_MASK,
        uts46::LAST_RTL_MASK,
        uts46::MIDDLE_LTR_MASK,
        uts46::MIDDLE_RTL_MASK,
    ];
    let mut properties = Vec::new();
    // Properties matter only for the code points that the mapping leaves.
    for c in mapped.chars().filter(|c| !matches!(*c, ' ' | char::REPLACEMENT_CHARACTER)) {
        let bidi = data.bidi_class(c);
        let joining = data.joining_type(c);
        properties.extend(bidi_rules.map(|rule| u8::from(bidi.to_mask().intersects(rule))));
        let flags = [
            bidi.is_nonspacing_mark(),
            bidi.is_european_number(),
            bidi.is_arabic_number(),
            joining.is_transparent(),
            joining.to_mask().intersects(uts46::LEFT_OR_DUAL_JOINING_MASK),
            joining.to_mask().intersects(uts46::RIGHT_OR_DUAL_JOINING_MASK),
            data.is_mark(c),
            data.is_virama(c),
        ];
        properties.extend(flags.map(u8::from));
    }
    assert_eq!(fingerprint(properties), "22a528235082c54c614c87bf94a2a296");
}

#[test]
fn the_same_labels_are_a_labels() {
    let sample = ('\u{80}'..'\u{800}').chain(('\u{800}'..'\u{34000}').step_by(101));
    // Alone, after a letter of each direction, and before a joiner.
    let texts =
        sample.flat_map(|c| [format!("{c}"), format!("a{c}"), format!("ب{c}"), format!("{c}\u{200c}ب")]);
    let odd =
        ["", "a", "-ü", "ü-", "ab--ü", "1ب", "ب1١", "क्\u{200d}", "a\u{200d}", "u\u{308}"].map(String::from);
    let encoded = texts.chain(odd).map(|text| idna::punycode::encode_str(&text).unwrap());

    let mut verdicts = String::new();
    for encoded in encoded.chain(["-", "-tda", "99999999a", "tda9"].map(String::from)) {
        writeln!(verdicts, "{encoded} {:?}", label_form(&format!("xn--{encoded}"))).unwrap();
    }
    assert!(verdicts.contains(" ALabel") && verdicts.contains(" FakeALabel"));
    assert_eq!(fingerprint(verdicts), "5ea6e7bf3f677269cf80ae82f7ae2054");
}

/// Registrars' names are compared in lower case, for example, and identity numbers need a digit.
#[test]
fn the_standard_library_has_the_same_unicode_data() {
    let class = |c: char| match c {
        _ if c.is_whitespace() => b's',
        _ if c.is_numeric() => b'n',
        _ if c.is_alphabetic() => b'a',
        _ => b'-',
    };
    let mut results: Vec<u8> = ('\0'..=char::MAX).map(class).collect();
    results.extend(all_code_points().to_lowercase().into_bytes());
    assert_eq!(
        fingerprint(results),
        "1a343c1f06bbd110507ea67de51fc235",
        "this compiler has Unicode {:?}: build releases with the Rust of packaging/Containerfile",
        char::UNICODE_VERSION
    );
}

#[test]
fn the_calendar_is_the_same() {
    let days = |from: &str, count: i64| {
        let first = Timestamp::parse(from).unwrap();
        (0..count).map(move |day| first.plus_ms(day * DAY_MS + day % 24 * HOUR_MS + day % 1000))
    };
    let leap_cycle = days("2027-01-01", 1461);
    let edges = ["0000-01-01", "1969-12-01", "2000-02-01", "2096-02-01", "9998-12-01", "9999-12-01"];

    let mut results = String::new();
    for at in leap_cycle.chain(edges.into_iter().flat_map(|from| days(from, 40))) {
        let month = Month::of(at);
        write!(results, "{at} {} {:?} {month} {}", at.date(), Timestamp::parse(&at.date()), month.start().0)
            .unwrap();
        for years in [0, 1, 2, 3, 4, 10, 100, 255] {
            write!(results, " {} {}", at.plus_years(years).0, at.minus_years(years).0).unwrap();
        }
    }
    assert_eq!(fingerprint(results), "c7ddf779c272f686cd1d77a03a8d0415");
}

#[test]
fn patterns_have_the_same_matches_and_errors() {
    let patterns = r"a.*  (?i)ä?B+  \d{2,3}  \w+  \S\s\S  [[:alpha:]-]+  [^a-c]  \bab\b  \x{e4}  (?x)a#b  (?<n>a)|b  a**
        (  )  a)|(b  [  [b-a]  [a&&b]  [[a]]  *  a{  a{2,1}  a{99999999999}  \  \1  \q  \p{L}  \x{110000}  (?=a)  (?z)
        (?i-i)  (?<1>a)  (?<n>a)(?<n>b)  (a{500}){500}  (a{50}){50}";
    let nested = ["(".repeat(60), ")".repeat(60)].concat();
    let texts = ["", "a", "ab", "B", "äb", "Äb", "ä", "12", "١٢", "a-b", "a b", "a\u{a0}b", "a\n"];

    let mut results = String::new();
    for text in patterns.split_whitespace().chain([nested.as_str()]) {
        let pattern = Pattern::from(text.to_owned());
        let error = pattern.error().map(ToString::to_string);
        writeln!(results, "{text} {error:?} {:?}", texts.map(|text| pattern.matches(text))).unwrap();
    }
    assert_eq!(fingerprint(&results), "7511a4f21902e0102c205d6caaad9d97", "{results}");
}

#[test]
fn values_have_the_same_bytes() {
    let hex = |bytes: Vec<u8>| HEXLOWER.encode(&bytes);
    let numbers = (250_u16, 251_u16, 65_536_u32, 1_u64 << 32, 1_u128 << 64, -126_i64, 255_u8, true, 'ü');
    assert_eq!(
        hex(codec::encode(&numbers)),
        "fafbfb00fc00000100fd0000000001000000fe00000000000000000100000000000000fbfb00ff01c3bc"
    );

    let variants: [Result<Option<u8>, ()>; 3] = [Ok(None), Ok(Some(7)), Err(())];
    let collections = ("ü", vec![1_u16, 300], BTreeMap::from([(1_u8, 2_u8)]), serde_bytes::Bytes::new(b"ab"));
    assert_eq!(hex(codec::encode(&(variants, collections))), "00000001070102c3bc0201fb2c01010102026162");

    let networks = ["192.0.2.77/26", "2001:db8::1/33"].map(|text| text.parse::<IpNet>().unwrap());
    let addresses: [IpAddr; 2] = networks.map(|network| network.addr());
    assert_eq!(
        hex(codec::encode(&(networks.map(|network| network.trunc()), addresses))),
        "00c00002401a0120010db80000000000000000000000002100c000024d0120010db8000000000000000000000001"
    );
}

#[test]
fn rows_have_the_same_digest() {
    const ROWS: Index<String> = Index::new(1, "rows");
    let store = Store::open(Arc::new(SimDisk::new()), &[ROWS.meta()], StoreOptions::default()).unwrap();
    let mut tx = store.begin();
    // The hash takes eight bytes at a time, so keys of all lengths are needed.
    for length in 0..40 {
        tx.add(&ROWS, &"k".repeat(length)).unwrap();
    }
    tx.commit(1, Arc::default());
    assert_eq!(format!("{:032x}", store.view().header().digest), "89f7a27a1bf33585fbe5a4465cdeef9f");
}
