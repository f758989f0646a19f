//! Excel workbooks. XlsxWriter wrote `payments.xlsx`, and openpyxl wrote the others.

use crate::{check, loose, strict};
use spreadsheet::{ColumnSpec, TableLayout, TableReader, TableSource};
use std::io::{Cursor, Read, Write};
use zip::{ZipArchive, ZipWriter, write::SimpleFileOptions};

const PREMIUM: &[u8] = include_bytes!("data/premium.xlsx");
/// Its dates count from 1904.
const TWO_TABLES: &[u8] = include_bytes!("data/two-tables.xlsx");

/// The premium list, with its parts changed or left out.
fn edited(edit: impl Fn(&str, String) -> Option<String>) -> Vec<u8> {
    let mut old = ZipArchive::new(Cursor::new(PREMIUM)).unwrap();
    let mut new = ZipWriter::new(Cursor::new(Vec::new()));
    let names: Vec<String> = old.file_names().map(|name| name.unwrap().into_owned()).collect();
    for name in names {
        let mut text = String::new();
        old.by_name(&name).unwrap().read_to_string(&mut text).unwrap();
        if let Some(text) = edit(&name, text) {
            new.start_file(name.as_str(), SimpleFileOptions::default()).unwrap();
            new.write_all(text.as_bytes()).unwrap();
        }
    }
    new.finish().unwrap().into_inner()
}

#[test]
fn numbers_and_dates_are_read_from_the_sheet_with_the_header() {
    let names = ["reference", "amount", "value_date"];
    let layout = TableLayout::new(names.map(ColumnSpec::required)).ignore_unknown_columns();
    let mut reader =
        TableReader::new(TableSource::bytes(include_bytes!("data/payments.xlsx")), &layout).unwrap();
    let rows = reader.by_ref().map(Result::unwrap);
    let rows =
        Vec::from_iter(rows.map(|row| format!("{} {}", row.line, names.map(|name| row.get(name)).join("|"))));
    assert_eq!(rows, ["4 4711|1250.5|2027-03-04", "6 two, lines|0.3|2027-03-05 13:30:15"]);
    assert_eq!(reader.notices()[0].message(), "read the sheet \"March\", and ignored \"Notes\"");
}

#[test]
fn one_of_several_tables_is_never_guessed() {
    check(TWO_TABLES, &strict(), &["! the workbook has the sheets \"First\", \"Second\""]);
    let rows =
        ["2 cars|gold|2030-01-31", "3 wine|gold|a, b\nc, d, e", "! line 4: class is #N/A", "5 bikes|gold|"];
    check(TWO_TABLES, &strict().sheet("first"), &[&rows[..], &["? read the sheet \"First\""]].concat());
}

#[test]
fn a_workbook_as_text_keeps_its_line_numbers() {
    let expected = ["4 cars.shop|Gold|", "5 365|gold|", "? line 1: skipped 1 line above the header"];
    check(PREMIUM, &loose(), &expected);
    check(spreadsheet::to_text(PREMIUM, &loose()).unwrap().0, &loose(), &expected);
}

#[test]
fn other_archives_and_damaged_workbooks_are_refused() {
    check(&PREMIUM[..PREMIUM.len() / 2], &loose(), &["! the workbook can't be read"]);
    let archive = edited(|name, text| (name != "xl/workbook.xml").then_some(text));
    check(archive, &loose(), &["! this is a ZIP archive, and CSV is needed: unpack it first"]);
    let moved = |cell: &'static str| edited(move |_, text| Some(text.replace("r=\"B5\"", cell)));
    check(moved("r=\"XFD5\""), &loose(), &["! line 5: the sheet \"Sheet\" has more than 1000 columns"]);
    check(moved("r=\"B99999999\""), &loose(), &["! the workbook can't be read"]);
}

#[test]
fn a_workbook_that_unpacks_to_too_much_is_refused() {
    let mut bytes = PREMIUM.to_vec();
    // the unpacked size of the last part, in the central directory
    let entry = bytes.windows(4).rposition(|window| window == b"PK\x01\x02").unwrap();
    bytes[entry + 24..entry + 28].copy_from_slice(&(600_u32 << 20).to_le_bytes());
    check(bytes, &loose(), &["! unpacked, the workbook is larger than 512 MiB"]);
}

#[test]
fn a_small_file_never_becomes_a_large_workbook() {
    let padded = |bytes: usize, sheets: usize| {
        edited(|_, text| {
            let sheet =
                text.split_inclusive("/>").find_map(|part| part.find("<sheet ").map(|at| &part[at..]));
            let copies = sheet.unwrap_or_default().repeat(sheets - 1);
            let text = text.replace("</sheets>", &format!("{copies}</sheets>"));
            Some(text.replace("</sheetData>", &format!("{}</sheetData>", " ".repeat(bytes))))
        })
    };
    check(padded(3 << 20, 1), &loose(), &["! unpacked, the workbook is larger than 2 MiB"]);
    check(padded(1 << 20, 40), &loose(), &["! the workbook has too many sheets"]);
    check(PREMIUM, &loose().workbook_limit(8 << 10), &["! unpacked, the workbook is larger than 8 KiB"]);
}
