//! Reads a table with several layouts, and its cells as dates and amounts. An input with several files is the content of
//! a workbook: changes to a packed one would only break its checksums.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use spreadsheet::{ColumnSpec, CsvCell, CsvRecords, CsvWriter, TableLayout, TableReader, TableSource};
use std::io::{Cursor, Write};
use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

const COLUMNS: [ColumnSpec; 5] = [
    ColumnSpec::required("name").aliases(&["label", "id", "reference"]),
    ColumnSpec::optional("registrar").aliases(&["class", "kind"]),
    ColumnSpec::optional("expiry").aliases(&["date", "value_date"]),
    ColumnSpec::optional("amount"),
    ColumnSpec::optional("note"),
];

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let workbook = workbook(input);
    let bytes = workbook.as_deref().unwrap_or(input);
    let strict = || TableLayout::new(COLUMNS);
    for layout in [
        strict().ignore_unknown_columns().nulls().sheet("domains"),
        strict().optional_header().comments().last_takes_rest(),
    ] {
        let Ok(reader) = TableReader::new(TableSource::bytes(bytes), &layout) else { continue };
        let columns = reader.columns();
        for row in reader.flatten() {
            columns.iter().for_each(|column| read_value(row.get(column)));
        }
    }
    drop(spreadsheet::to_text(bytes, &strict().optional_header()));
    if let Ok(records) = CsvRecords::new(TableSource::bytes(bytes), ',', None) {
        records.columns(COLUMNS.len()).for_each(drop);
    }
    if let Some(text) = str::from_utf8(input).ok().filter(|_| workbook.is_none()) {
        survives_an_export(text);
    }
});

fn workbook(input: &[u8]) -> Option<Vec<u8>> {
    if !input.starts_with(b">>> ") {
        return None;
    }
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in fuzz::files(input) {
        zip.start_file(name, SimpleFileOptions::default().compression_method(CompressionMethod::Stored))
            .ok()?;
        zip.write_all(&content).ok()?;
    }
    Some(zip.finish().ok()?.into_inner())
}

fn read_value(text: &str) {
    if let Ok(price) = operations::launch::parse_auction_price(text, "") {
        assert_eq!(
            operations::launch::parse_auction_price(&price.to_string(), "").ok(),
            Some(price),
            "{text:?}"
        );
    }
    if let Ok(time) = spreadsheet::parse_time(text)
        && let Ok(again) = spreadsheet::parse_time(&time.to_string())
    {
        assert_eq!(again, time, "{text:?}");
    }
    for decimals in [0, 2, 3] {
        drop(spreadsheet::parse_amount(text, decimals));
    }
}

fn survives_an_export(text: &str) {
    let mut writer = CsvWriter::export(Vec::new(), &["name", "note"]).unwrap();
    writer.row([CsvCell::Plain("a.test"), CsvCell::Text(text)]).unwrap();
    let file = writer.finish().unwrap();
    let rows: Vec<_> =
        TableReader::new(TableSource::bytes(&file), &TableLayout::new(COLUMNS).nulls()).unwrap().collect();
    assert_eq!(rows.len(), 1);
    assert_eq!(rows[0].as_ref().unwrap().value("note").unwrap_or_default(), text);
}
