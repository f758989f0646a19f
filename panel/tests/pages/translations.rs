//! Every text id in the sources has a translation, and every translation is used.

use panel::i18n::CATALOG;
use std::{collections::BTreeSet, fs, path::Path};

/// Sources and templates.
fn sources(dir: &Path, all: &mut String) {
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            sources(&path, all);
        } else {
            all.push_str(&fs::read_to_string(path).unwrap());
        }
    }
}

fn literals(source: &str) -> impl Iterator<Item = &str> {
    source.split('"').filter(|text| {
        let is_fit = |c: char| c.is_ascii_alphanumeric() || "-_{}.()".contains(c);
        !text.is_empty() && text.chars().all(is_fit)
    })
}

/// Whether a format such as `act-{word}-title` can give an id.
fn matches_pattern(format: &str, id: &str) -> bool {
    let (Some(open), Some(close)) = (format.find('{'), format.rfind('}')) else { return format == id };
    let before = &format[..open];
    let after = &format[close + 1..];
    !(before.is_empty() && after.is_empty())
        && id.len() > before.len() + after.len()
        && id.starts_with(before)
        && id.ends_with(after)
}

#[test]
fn every_text_id_is_defined_and_used() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut source = String::new();
    sources(&root.join("src"), &mut source);
    sources(&root.join("templates"), &mut source);
    sources(&root.join("../lib/translations/src"), &mut source);
    let texts = CATALOG.source("en");
    let ids: Vec<&str> = texts
        .lines()
        .filter_map(|line| Some(line.split_once(" = ")?.0))
        .filter(|id| id.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-'))
        .collect();
    let unique: BTreeSet<&str> = ids.iter().copied().collect();
    let missing: BTreeSet<&str> = [".t(\"", ".t_args(\""]
        .iter()
        .flat_map(|call| source.split(call).skip(1))
        .filter_map(|rest| rest.split('"').next())
        .filter(|id| !unique.contains(id))
        .collect();
    assert!(missing.is_empty(), "no text for {missing:?}");
    let formats: BTreeSet<&str> = literals(&source).collect();
    let unused: Vec<&&str> =
        ids.iter().filter(|id| !formats.iter().any(|format| matches_pattern(format, id))).collect();
    assert!(unused.is_empty(), "nobody says {unused:?}");
}

#[test]
fn every_language_has_every_text_with_the_same_variables() {
    assert_eq!(
        CATALOG.all().iter().map(|language| language.tag()).collect::<Vec<_>>(),
        ["en", "de", "fr", "nl"]
    );
    assert_eq!(CATALOG.inconsistencies(), [""; 0]);
}
