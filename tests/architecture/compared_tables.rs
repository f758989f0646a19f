//! Reviews compare the rows of each table, or `compared_tables.txt` says why they don't.

use super::{
    assert_none,
    source_scanner::{root, rust},
};
use regex_lite::Regex;
use std::{collections::BTreeSet, fs};

fn findings(tables: &str, comparison: &str, reasons: &str) -> Vec<String> {
    let mut excepted: BTreeSet<&str> =
        reasons.lines().filter(|line| !line.starts_with('#')).flat_map(str::split_whitespace).collect();

    let mut found = Vec::new();
    for table in Regex::new(r"pub const (\w+): Table<").unwrap().captures_iter(tables) {
        let name = &table[1];
        if !comparison.contains(&format!(".of(&{name})")) && !excepted.remove(name) {
            found.push(format!("{name} is neither compared nor listed"));
        }
    }
    found.extend(excepted.iter().map(|name| format!("{name} is listed needlessly")));
    found
}

#[test]
fn every_table_is_compared_or_has_a_reason() {
    let read = |path: &str| fs::read_to_string(root().join(path)).unwrap();
    let sources = rust().iter().filter(|source| source.path.starts_with("operations/src/comparison/"));
    let comparison: String = sources.map(|source| source.text.as_str()).collect();
    let reasons = read("tests/architecture/compared_tables.txt");
    let found = findings(&read("registry/src/engine/tables.rs"), &comparison, &reasons);
    assert_none(&found, "the comparison has each table that users edit");
}

#[test]
fn a_planted_table_and_a_needless_reason_are_found() {
    let tables = "pub const OLD: Table<u8, u64>; pub const NEW: Table<u8, u64>;";
    let expected = ["NEW is neither compared nor listed", "OLD is listed needlessly"];
    assert_eq!(findings(tables, "rows.of(&OLD)", "# NEW\nOLD"), expected);
}
