//! Tests of the reader and the writer of tables.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod cell_values;
mod csv_dialects;
mod csv_property_tests;
mod xlsx_workbooks;

use spreadsheet::{ColumnSpec, TableLayout, TableReader, TableSource};

const COLUMNS: [&str; 3] = ["label", "class", "note"];

/// A table with a header.
fn strict() -> TableLayout {
    TableLayout::new([
        ColumnSpec::required("label").aliases(&["domain name"]),
        ColumnSpec::required("class").aliases(&["price class"]),
        ColumnSpec::optional("note"),
    ])
}

/// A hand-written list.
fn loose() -> TableLayout {
    strict().optional_header().comments().short_rows().ignore_unknown_columns()
}

/// Each row as `LINE label|class|note`, each error as `! ERROR`, and then each notice as `? NOTICE`.
fn read(bytes: impl AsRef<[u8]>, layout: &TableLayout) -> Vec<String> {
    let mut reader = match TableReader::new(TableSource::bytes(bytes.as_ref()), layout) {
        Ok(reader) => reader,
        Err(error) => return vec![format!("! {error}")],
    };
    let rows = reader.by_ref().map(|row| match row {
        Ok(row) => format!("{} {}", row.line, COLUMNS.map(|column| row.get(column)).join("|")),
        Err(error) => format!("! {error}"),
    });
    let mut all: Vec<_> = rows.collect();
    all.extend(reader.notices().iter().map(|notice| format!("? {notice}")));
    all
}

/// Rows must be equal. Errors and notices must begin as expected.
#[track_caller]
fn check(bytes: impl AsRef<[u8]>, layout: &TableLayout, expected: &[&str]) {
    let found = read(bytes, layout);
    let fits = |(found, expected): (&String, &&str)| {
        found == expected || expected.starts_with(['!', '?']) && found.starts_with(expected)
    };
    assert!(
        found.len() == expected.len() && found.iter().zip(expected).all(fits),
        "{found:#?}\nis not {expected:#?}"
    );
}

fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes).collect()
}
