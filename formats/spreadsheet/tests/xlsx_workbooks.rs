//! Excel workbooks. XlsxWriter wrote `payments.xlsx`, and openpyxl wrote the others.

use crate::{COLUMNS, check, loose, strict};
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

/// A workbook with the usual header above these rows. A cell is text, or `STYLE=NUMBER`, with 1 for a date and 2 for `format`.
fn sheet_of(rows: &[[&str; 3]], format: &str, merges: &[&str]) -> Vec<u8> {
    let cell = |cell: &str| match cell.split_once('=') {
        Some((style, number)) => format!("<c s='{style}'><v>{number}</v></c>"),
        None => format!("<c t='inlineStr'><is><t>{cell}</t></is></c>"),
    };
    let row = |cells: &[&str; 3]| format!("<row>{}</row>", cells.map(cell).concat());
    let rows = row(&COLUMNS) + &Vec::from_iter(rows.iter().map(row)).concat();
    let merges = Vec::from_iter(merges.iter().map(|cells| format!("<mergeCell ref='{cells}'/>"))).concat();
    edited(|name, text| {
        Some(match name {
            "xl/worksheets/sheet1.xml" => {
                format!(
                    "<worksheet><sheetData>{rows}</sheetData><mergeCells>{merges}</mergeCells></worksheet>"
                )
            }
            "xl/styles.xml" => format!(
                "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='{format}'/></numFmts><cellXfs>\
                 <xf numFmtId='0'/><xf numFmtId='14'/><xf numFmtId='164'/></cellXfs></styleSheet>"
            ),
            _ => text,
        })
    })
}

#[test]
fn merged_cells_count_for_each_row_unless_it_moves_money() {
    let rows = [["a", "gold", "old"], ["b", "", ""], ["", "", ""], ["c", "hidden", "new"], ["d", "", ""]];
    let file = sheet_of(&rows, "0", &["B2:B5", "C2:C3", "A6:C6"]);
    let notice = "? line 2: the value of merged cells counts";
    check(&file, &strict(), &["2 a|gold|old", "3 b|gold|old", "5 c|gold|new", "6 d||", notice]);
    check(&file, &strict().money(), &["2 a|gold|old", "3 b||", "5 c|hidden|new", "6 d||", notice]);
}

#[test]
fn a_format_of_zeros_pads_whole_numbers() {
    for (format, number, shown) in [
        ("00000", "2=2035", "02035"),
        ("00000", "2=1234567", "1234567"),
        ("00\\-000", "2=950", "00-950"),
        ("[$-409]00000;@", "2=7", "00007"),
        ("00000", "2=12.5", "12.5"),
        ("0.00", "2=12", "12"),
    ] {
        check(sheet_of(&[["a", "b", number]], format, &[]), &strict(), &[&format!("2 a|b|{shown}")]);
    }
}

#[test]
fn dates_that_excel_may_have_swapped_are_refused_where_they_count() {
    let half_converted = sheet_of(&[["a", "b", "25/04/2030"], ["c", "d", "1=47546"]], "0", &[]);
    let refusal = "! line 3: Excel may have swapped day and month in column 3";
    check(&half_converted, &strict(), &[refusal]);
    assert_eq!(spreadsheet::to_text(&half_converted, &strict().money()).unwrap_err().line, Some(3));

    let without_dates = TableLayout::new([ColumnSpec::required("label")]).ignore_unknown_columns();
    check(&half_converted, &without_dates, &["2 a||", "3 c||", "? line 1: ignored the columns"]);
    spreadsheet::to_text(&half_converted, &without_dates).unwrap();

    // A date cell with a day over 12 shows that Excel has read the day first.
    let typed = sheet_of(&[["a", "b", "25/04/2030"], ["c", "d", "1=47546"], ["e", "f", "1=47598"]], "0", &[]);
    check(typed, &strict(), &["2 a|b|25/04/2030", "3 c|d|2030-03-04", "4 e|f|2030-04-25"]);
}
