use super::*;
use std::fs;

const BUILT_IN: &[BuiltIn] = &[
    (
        "en",
        "language-name = English\nthousands-separator = ,\ndecimal-separator = .\nhello = Hello, { $name }\n",
    ),
    ("en", "bye = Goodbye\ncount = { $n ->\n    [one] one domain\n   *[other] { $n } domains\n}\n"),
    (
        "de",
        "language-name = Deutsch\nthousands-separator = .\ndecimal-separator = ,\nhello = Hallo, { $name }\n",
    ),
];

fn load(files: &[(&str, &[u8])]) -> (Catalog, Result<Vec<String>, LoadError>) {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("test")).unwrap();
    for (name, bytes) in files {
        fs::write(dir.path().join("test").join(name), bytes).unwrap();
    }
    let catalog = Catalog::new("test", BUILT_IN);
    let result = catalog.load(dir.path());
    (catalog, result)
}

#[test]
fn negotiates_by_weight_then_by_order() {
    let catalog = Catalog::new("test", BUILT_IN);
    let headers = ["", "xx, de-AT;q=0.8", "en;q=0.5, DE", "de;q=0, xx", "en, de", "de;q=x"];
    assert_eq!(headers.map(|header| catalog.negotiate(header).tag()), ["en", "de", "de", "en", "en", "en"]);
}

#[test]
fn formats_numbers_in_the_language() {
    let catalog = Catalog::new("test", BUILT_IN);
    let [en, de] = ["en", "de"].map(|tag| catalog.find(tag).unwrap());
    let numbers = ["7", "-1234.50 EUR", "1234567.000", "1200 JPY"];
    assert_eq!(numbers.map(|n| en.number(n)), ["7", "−1,234.50 EUR", "1,234,567.000", "1,200 JPY"]);
    assert_eq!(numbers.map(|n| de.number(n)), ["7", "−1.234,50 EUR", "1.234.567,000", "1.200 JPY"]);
    let count = |n: u64| en.format("count", None, &[("n", n.into())]).unwrap();
    assert_eq!([1, 2, 40_001].map(count), ["one domain", "2 domains", "40,001 domains"]);
}

#[test]
fn operator_files_change_texts_and_add_languages() {
    let (catalog, warnings) = load(&[
        ("en.ftl", b"bye = Cheers\nold = Gone\n"),
        ("is.ftl", "\u{feff}language-name = Íslenska\r\nhello = Halló, { $name }\r\n".as_bytes()),
        ("de-CH.ftl", b"bye = Ade"),
        ("._is.ftl", b"\0\x05"),
        ("notes.txt", b"{"),
    ]);
    let warnings = warnings.unwrap();
    assert!(
        warnings.len() == 1 && warnings[0].ends_with("en.ftl: this version has no text old"),
        "{warnings:?}"
    );
    let names: Vec<String> = catalog.all().iter().map(Language::name).collect();
    assert_eq!(names, ["English", "Deutsch", "Deutsch", "Íslenska"]);
    let text = |tag, id| catalog.find(tag).unwrap().format(id, None, &[("name", "A".into())]).unwrap();
    assert_eq!(["is", "de-ch", "en"].map(|tag| text(tag, "hello")), ["Halló, A", "Hallo, A", "Hello, A"]);
    assert_eq!(["is", "de-ch", "de-AT"].map(|tag| text(tag, "bye")), ["Cheers", "Ade", "Cheers"]);
}

#[test]
fn mistakes_name_the_file_and_the_line() {
    let cases: [(&str, &[u8], &str); 6] = [
        ("is.ftl", b"bye = Bless\n\nhello = { $name\n", "is.ftl:3: "),
        ("is.ftl", b"bye = Bless\nbye = Bless\n", "is.ftl:2: bye is defined twice"),
        ("is.ftl", b"hello = { $nafn }\n", "is.ftl: the text hello has no variable $nafn"),
        ("is.ftl", b"hello = Hall\xf3\n", "is.ftl: the file is not UTF-8"),
        ("icelandic.ftl", b"", "icelandic.ftl: name the file after its language tag"),
        ("is.ftl", &[b'#'; 3 << 20], "is.ftl: the file is larger than 2 MiB"),
    ];
    for (name, bytes, expected) in cases {
        let (catalog, result) = load(&[(name, bytes)]);
        assert!(result.as_ref().unwrap_err().to_string().contains(expected), "{result:?}");
        assert_eq!(catalog.all().len(), 2);
    }
}

#[test]
fn finds_what_a_translation_lacks() {
    let found = Catalog::new("test", BUILT_IN).inconsistencies();
    assert_eq!(found, ["de lacks bye", "de lacks count", "de lacks count $n"]);
}
