//! A bad or huge table is refused with its line.

use crate::document;
use lgr::compile;

#[track_caller]
fn assert_refused(file: &str, text: &str, line: usize, message: &str) {
    let Err(error) = compile(file, text) else { panic!("no error says {message:?}") };
    assert!(
        error.line == line && error.to_string().contains(message),
        "{error}; expected line {line}: {message}"
    );
}

#[test]
fn errors_in_the_repertoire_name_their_line() {
    for (data, message) in [
        (r#"<char cp="E4"/>"#, "\"E4\" is not a code point"),
        (r#"<char cp="D800"/>"#, "is not a code point"),
        (r#"<char cp="00C4"/>"#, "IDNA2008 does not allow U+00C4"),
        (r#"<char cp="0061"/>"#, "U+0061 is defined twice"),
        (r#"<char/>"#, "needs the attribute cp"),
        (r#"<char cp="00E4" not_when="x"/>"#, "the attribute not_when is not supported"),
        (r#"<char cp="00E4" when="x"/>"#, "there is no rule \"x\""),
        (r#"<char cp="00E4" when="x" not-when="y"/>"#, "when and not-when exclude each other"),
        (r#"<char cp="00E4"><var cp=""/></char>"#, "null variants"),
        (r#"<range first-cp="00E5" last-cp="00E4"/>"#, "ends before it begins"),
        (r#"<letter cp="00E4"/>"#, "<letter> is not supported in <data>"),
        (r#"<char cp="00E4">"#, "not well-formed XML"),
    ] {
        assert_refused("t.xml", &document(data, ""), 3, message);
    }
}

#[test]
fn errors_in_the_rules_name_their_line() {
    for (rules, message) in [
        (r#"<rule name="r"><rule by-ref="r"/></rule>"#, "there is no rule \"r\""),
        (r#"<rule name="r"/><rule name="r"/>"#, "\"r\" is defined twice"),
        (r#"<rule name="r"><any count="3:2"/></rule>"#, "is not a count"),
        (r#"<class name="c" property="age:6.3"/>"#, "the property \"age:6.3\" is not supported"),
        (r#"<difference name="c"><class>0061</class></difference>"#, "wrong number of classes"),
        (r#"<action match="r" disp="invalid"/>"#, "there is no rule"),
        (r#"<action/>"#, "needs the attribute disp"),
    ] {
        assert_refused("t.xml", &document("", rules), 4, message);
    }
}

#[test]
fn other_documents_are_refused() {
    assert_refused("t.xml", "\n<html/>", 2, "the root must be <lgr");
    assert_refused("t.xml", "a\nb\n", 1, "not well-formed XML");
    assert_refused("t.xml", "\n<!DOCTYPE lgr [<!ENTITY a \"aaaa\">]><lgr/>", 2, "DOCTYPE");
    assert_refused(
        "t.xml",
        "<lgr xmlns=\"urn:ietf:params:xml:ns:lgr-1.0\">\n<data>\n<char cp=\"0061\"/>",
        3,
        "XML",
    );
    assert_refused("t.txt", "# nothing\n", 1, "lists no character");
    assert_refused("t.txt", "a-z\r\nä Ö\r\n", 2, "IDNA2008 does not allow U+00D6");
    assert_refused("t.txt", "a-z\näöü\n", 2, "\"äöü\" is not a character");
}

#[test]
fn huge_and_explosive_tables_are_refused() {
    assert_refused("t.txt", &format!("{}\n", " ".repeat(1023)).repeat(5000), 4097, "limit of 4 MiB");
    assert_refused("t.txt", &"U+4E00-U+9FA5\n".repeat(100), 5, "limit of 100000 characters");
    assert_refused("t.xml", &document("", &"<rule>".repeat(100_000)), 4, "limit of 32 nested elements");
    let attributes: String = (0..100).map(|n| format!(" a{n}=''")).collect();
    assert_refused("t.xml", &document(&format!("<char{attributes}/>"), ""), 3, "limit of 32 attributes");
    let nested = r#"<rule name="r"><rule count="0+"><rule count="0+"><any count="0+"/></rule></rule></rule>"#;
    assert_refused("t.xml", &document("", nested), 4, "too complex");
    let doubled = (1..60)
        .map(|n| format!(r#"<rule name="r{n}"><rule by-ref="r{0}"/><rule by-ref="r{0}"/></rule>"#, n - 1));
    let doubled = format!(r#"<rule name="r0"><any/></rule>{}"#, doubled.collect::<String>());
    assert_refused("t.xml", &document("", &doubled), 4, "too complex");
}
