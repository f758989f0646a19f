//! Compares with ICANN's reference tables, its test labels, and its list of the code points of IDNA2008.

use registry::idn::{CharSet, IdnTable, VariantIndex, u_label};
use std::{collections::BTreeMap, fs, path::PathBuf, process::Command};

fn folder() -> Option<PathBuf> {
    test_support::shared("data/idn")
}

pub fn source(tag: &str) -> Option<String> {
    let path = folder()?.join(format!("lgr/{tag}.xml"));
    fs::read_to_string(&path).ok().or_else(|| {
        let unpacked = Command::new("gzip").arg("-dc").arg(path.with_extension("xml.gz")).output().unwrap();
        String::from_utf8(unpacked.stdout).ok()
    })
}

#[test]
fn labels_have_the_dispositions_of_icanns_engine() {
    let Some(labels) = test_support::shared("data/idn/labels.csv") else { return };
    let rows: Vec<_> = csv::Reader::from_path(labels).unwrap().into_records().map(Result::unwrap).collect();
    let mut tables = BTreeMap::<&str, IdnTable>::new();
    for tag in rows.iter().map(|row| &row[0]).chain(["es", "sv"]) {
        let compile =
            || lgr::compile("t.xml", &source(tag).unwrap()).unwrap_or_else(|error| panic!("{tag}: {error}"));
        tables.entry(tag).or_insert_with(compile);
    }
    let indexes: BTreeMap<_, _> =
        tables.iter().map(|(tag, table)| (*tag, VariantIndex::merge([table]).unwrap())).collect();
    let merged = VariantIndex::merge(tables.values()).unwrap();
    let unicode = |label: &str| u_label(label).unwrap_or_else(|| label.to_owned());
    let mut wrong = Vec::new();
    let mut variants = 0;
    for row in &rows {
        let table = &tables[&row[0]];
        let label = unicode(&row[2]);
        let original = unicode(&row[4]);
        let is_valid = table.idna.validate(&label).is_ok()
            && table.idna.validate_bidi(&[&label]).is_ok()
            && table.validate(&label).is_ok();
        let collides =
            [&indexes[&row[0]], &merged].iter().all(|it| it.index_label(&label) == it.index_label(&original));
        let is_right = match &row[7] {
            "valid" => is_valid,
            "invalid" => !is_valid,
            "allocatable" => collides && is_valid && table.is_allocatable(&original, &label),
            "blocked" => collides && !table.is_allocatable(&original, &label),
            _ => continue,
        };
        variants += usize::from(!original.is_empty());
        wrong.extend((!is_right).then_some(row));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    assert!(variants >= 135, "only {variants} variants");
}

#[test]
fn permitted_code_points_are_those_of_unicode_16_and_later_ones() {
    let Some(folder) = folder() else { return };
    let rows = csv::Reader::from_path(folder.join("idna2008-16.0.0.csv"))
        .unwrap()
        .into_records()
        .map(Result::unwrap);
    let code = |text: &str| u32::from_str_radix(text, 16).unwrap();
    let expected: CharSet = rows.map(|row| code(&row[0])..=code(&row[1])).collect();
    let permitted = lgr::compile("t.txt", "a").unwrap().idna.permitted;
    assert_eq!(expected.difference(&permitted), CharSet::default());
    // these blocks of Latin, Cyrillic, Arabic, symbols and width forms have not grown since Unicode 16
    let later = permitted.difference(&expected);
    let old: CharSet = [0..=0x052F, 0x0600..=0x06FF, 0x1E00..=0x206F, 0x2100..=0x33FF, 0xFB00..=0xFFFF]
        .into_iter()
        .collect();
    assert_eq!(later.intersection(&old), CharSet::default());
}
