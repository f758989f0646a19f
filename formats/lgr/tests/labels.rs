//! What compiled tables say about labels: the operators of RFC 7940, IDNA2008, and index labels.

use crate::{DEMO, document};
use lgr::compile;
use registry::idn::{IdnaError, TableError, VariantIndex};

#[test]
fn a_list_of_characters_has_several_notations() {
    let table =
        compile("t.txt", "\u{FEFF}# comment\na-c, - ä\nU+00F6 # ö\r\n0430..0431;u+00FC-U+00FD\n").unwrap();
    assert_eq!(String::from_iter(table.repertoire.keys().map(|it| &**it)), "-abcäöüýаб");
    assert_eq!(table.validate("bäd"), Err(TableError::NotListed('d')));
}

#[test]
fn each_match_operator_matches() {
    let vowels = r#"<class name="v">0061 0065 0069 006F-0070</class>"#;
    for (matcher, matching, other) in [
        (r#"<start/><char cp="0061 0062" count="2"/><end/>"#, "abab", "ababab"),
        (r#"<start/><any count="2:3"/><end/>"#, "abc", "abcd"),
        (r#"<class by-ref="v" count="3+"/>"#, "xaeix", "aexi"),
        (r#"<choice><char cp="0078"/><rule><char cp="0079"/><end/></rule></choice>"#, "ay", "ya"),
        (r#"<start/><complement><class by-ref="v"/></complement>"#, "ba", "ab"),
        (r#"<difference><class from-tag="letter"/><class by-ref="v"/></difference>"#, "ab", "ae"),
        (r#"<intersection><class property="sc:Latn"/><class>0062</class></intersection>"#, "ab", "ac"),
        (
            r#"<symmetric-difference><class>0061-0062</class><class>0062-0063</class></symmetric-difference>"#,
            "bc",
            "bd",
        ),
        (r#"<start/><rule count="0+"><any count="0:1"/></rule><char cp="007A"/>"#, "aaz", "aaa"),
    ] {
        let rules = format!(r#"{vowels}<rule name="r">{matcher}</rule><action disp="invalid" match="r"/>"#);
        let table = compile("t.xml", &document("", &rules)).unwrap();
        assert_eq!(table.validate(matching), Err(TableError::Rule("r".into())), "{matcher}");
        assert_eq!(table.validate(other), Ok(()), "{matcher}");
    }
}

#[test]
fn idna2008_is_enforced() {
    let idna = compile("t.txt", "a").unwrap().idna;
    for (label, expected) in [
        ("l·l", Ok(())),
        ("a·l", Err(IdnaError::Context('·'))),
        ("☃", Err(IdnaError::Disallowed('☃'))),
        ("Ärger", Err(IdnaError::Disallowed('Ä'))),
        ("cafe\u{301}", Err(IdnaError::NotNormalized)),
        ("\u{301}a", Err(IdnaError::LeadingMark)),
        ("äö--a", Err(IdnaError::Hyphen)),
        ("क्\u{200D}ष", Ok(())),
        ("क\u{200D}ष", Err(IdnaError::Context('\u{200D}'))),
        ("نامه\u{200C}ای", Ok(())),
        ("ا\u{200C}ی", Err(IdnaError::Context('\u{200C}'))),
        ("ア・ア", Ok(())),
        ("a・b", Err(IdnaError::Context('・'))),
        ("ب١۱", Err(IdnaError::Context('١'))),
        ("א׳", Ok(())),
        ("͵a", Err(IdnaError::Context('͵'))),
    ] {
        assert_eq!(idna.validate(label), expected, "{label}");
    }
    for (name, is_valid) in [
        ("שלום.test", true),
        ("1שלום.test", false),
        ("שaם.test", false),
        ("a1.مصر", true),
        ("1a.مصر", false),
        ("1a.test", true),
    ] {
        assert_eq!(idna.validate_bidi(&Vec::from_iter(name.split('.'))).is_ok(), is_valid, "{name}");
    }
}

#[test]
fn variants_are_never_enumerated() {
    let table = compile("de.xml", DEMO).unwrap();
    let variants = VariantIndex::merge([&table]).unwrap();
    // more than 2^56 of them
    let label = format!("b{}", "ß".repeat(56));
    assert_eq!(table.validate(&label), Ok(()));
    assert_eq!(variants.index_label(&label), format!("b{}", "ss".repeat(56)));
    assert!(table.is_allocatable(&label, &label.replacen('ß', "ss", 3)));
    assert!(!table.is_allocatable("strasse", "straße"));
    assert_eq!(variants.index_label("asß"), variants.index_label("aßs"));
}

#[test]
fn variant_sets_of_several_tables_are_merged() {
    let pair = |from: &str, to: &str| {
        compile("t.xml", &document(&format!(r#"<char cp="{from}"><var cp="{to}"/></char>"#), ""))
    };
    let [sequence, letter] = [pair("00E6", "00E4 00E9"), pair("00E4", "0061")].map(Result::unwrap);
    let variants = VariantIndex::merge([&sequence, &letter]).unwrap();
    assert_eq!(["æ", "äé", "aé"].map(|label| variants.index_label(label)), ["aé"; 3]);
    let error = VariantIndex::merge([&letter, &pair("00E4", "0061 0065").unwrap()]).unwrap_err();
    assert_eq!(error.to_string(), "\"a\" and \"ae\" would be variants of each other");
}
