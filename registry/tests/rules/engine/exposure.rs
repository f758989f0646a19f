//! `SECURITY.md` lists what the tables declare as readable without keys.

use registry::engine::{exposure::Exposure, tables::EXPOSURES};
use std::{fs, path::Path};
use test_support::assert_golden;

const HEADER: &str = "| subject | readable without keys | tables |\n|---|---|---|\n";

fn row(exposure: Exposure) -> String {
    let tables = EXPOSURES.iter().filter(|(_, declared)| *declared == exposure);
    let mut names: Vec<String> = tables.map(|(table, _)| format!("`{}`", table.name)).collect();
    assert!(!names.is_empty(), "no table reveals {exposure}");
    names.sort();
    format!("| {exposure} | {} | {} |\n", exposure.readable(), names.join(" "))
}

#[test]
fn the_security_page_lists_what_each_table_reveals() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../SECURITY.md");
    let page = fs::read_to_string(&path).unwrap();
    let (before, rest) = page.split_once(HEADER).expect("the page has the list");
    let (_, after) = rest.split_once("\n\n").expect("text follows the list");

    let rows = Exposure::ALL.map(row).concat();
    assert_golden(&path, &format!("{before}{HEADER}{rows}\n{after}"));
}
