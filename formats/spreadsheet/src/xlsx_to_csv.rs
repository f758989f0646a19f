//! Turns a sheet of an Excel workbook (.xlsx) into CSV, so that one reader serves both.

use crate::{
    Error, FileKind, NoticeEffect, TableLayout, TableNotice, TableSource, WORKBOOK_BYTES_MAX, detect_header,
    error::{listed, quoted},
    input_source::not_a_table,
    line_reader::Lines,
    same_word,
    sheet_cells::{as_csv, damaged},
    swapped_dates::ColumnErrors,
};
use calamine::{Reader, SheetType, SheetVisible, Xlsx};
use std::{
    io::{self, Read, Seek, SeekFrom, Write},
    panic::{AssertUnwindSafe, catch_unwind},
};
use zip::ZipArchive;

/// How many times larger than its file a workbook can be unpacked, unless it stays within [`SMALL_WORKBOOK_BYTES`].
const PACKING_RATIO_MAX: u64 = 100;
const SMALL_WORKBOOK_BYTES: u64 = 2 << 20;
/// Sheets can name the same part, which is then unpacked for each. All together may cost this many times the limit.
const REREADS_MAX: u64 = 16;

fn too_large(bytes_max: u64) -> Error {
    let (limit, unit) = if bytes_max >> 20 > 0 { (bytes_max >> 20, "MiB") } else { (bytes_max >> 10, "KiB") };
    Error::in_file(format!("unpacked, the workbook is larger than {limit} {unit}: save it as \"CSV UTF-8\""))
}

/// The sheet that holds the table, with a line for each row. An error means that no single sheet does.
pub(crate) fn read(source: TableSource<'_>, layout: &TableLayout) -> Result<Sheet, Error> {
    choose(checked_sheets(source, layout)?, layout)
}

/// A sheet that has values.
#[derive(Clone, Debug)]
pub struct SheetSummary {
    pub name: String,
    /// It has sentences, and no cell that can be a domain, a host or an email address.
    pub is_notes: bool,
}

pub fn list_sheets(source: TableSource<'_>) -> Result<Vec<SheetSummary>, Error> {
    let summary = |sheet: Sheet| {
        let values = || sheet.text.split('"').skip(1).step_by(2).map(str::trim);
        let is_name = |value: &str| {
            !value.contains(' ')
                && value.trim_end_matches('.').contains('.')
                && value.contains(char::is_alphabetic)
        };
        let is_notes = !values().any(is_name) && values().any(|value| value.contains(' '));
        SheetSummary { name: sheet.name, is_notes }
    };
    Ok(checked_sheets(source, &TableLayout::default())?.into_iter().map(summary).collect())
}

fn checked_sheets(mut source: TableSource<'_>, layout: &TableLayout) -> Result<Vec<Sheet>, Error> {
    let size = check_archive(&mut source.0, layout.workbook_bytes_max.unwrap_or(WORKBOOK_BYTES_MAX))?;
    source.0.rewind()?;
    // calamine indexes and calculates with numbers from the file
    catch_unwind(AssertUnwindSafe(|| sheets(source, size, layout))).map_err(|_| damaged("it is damaged"))?
}

#[derive(Clone, Copy)]
struct Unpacked {
    /// The limit for this workbook, which depends on the size of its file.
    bytes_max: u64,
    largest_part: u64,
    has_merges: bool,
}

/// Searches the bytes that it gets for the element of a merge. Reading a sheet's merges means parsing all of it again.
#[derive(Default)]
struct MergeSearch {
    matched: usize,
}

impl MergeSearch {
    const ELEMENT: &[u8] = b"mergeCell";

    fn is_found(&self) -> bool {
        self.matched == MergeSearch::ELEMENT.len()
    }
}

impl Write for MergeSearch {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        for byte in bytes {
            let Some(expected) = MergeSearch::ELEMENT.get(self.matched) else { break };
            self.matched = if byte == expected { self.matched + 1 } else { 0 };
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Unpacks the archive once without keeping it, since the sizes that it declares can be wrong.
fn check_archive(mut input: impl Read + Seek, bytes_max: u64) -> Result<Unpacked, Error> {
    let packed = input.seek(SeekFrom::End(0))?;
    input.rewind()?;
    let mut archive = ZipArchive::new(input).map_err(damaged)?;
    if archive.index_for_name("xl/workbook.xml").is_none() {
        return Err(not_a_table(FileKind::Zip));
    }
    if archive.decompressed_size().is_some_and(|size| size > u128::from(bytes_max)) {
        return Err(too_large(bytes_max));
    }

    let bytes_max = bytes_max.min(packed.saturating_mul(PACKING_RATIO_MAX).max(SMALL_WORKBOOK_BYTES));
    let mut left = bytes_max;
    let mut largest_part = 0;
    let mut merges = MergeSearch::default();
    for index in 0..archive.len() {
        let mut part = archive.by_index(index).map_err(damaged)?.take(left + 1);
        let bytes = io::copy(&mut part, &mut merges).map_err(damaged)?;
        left = left.checked_sub(bytes).ok_or_else(|| too_large(bytes_max))?;
        largest_part = bytes.max(largest_part);
    }
    Ok(Unpacked { bytes_max, largest_part, has_merges: merges.is_found() })
}

#[derive(Default)]
pub(crate) struct Sheet {
    name: String,
    is_visible: bool,
    pub text: String,
    pub notices: Vec<TableNotice>,
    pub swapped_dates: ColumnErrors,
}

/// The sheets that have values.
fn sheets(source: TableSource<'_>, size: Unpacked, layout: &TableLayout) -> Result<Vec<Sheet>, Error> {
    let mut workbook = Xlsx::new(source.0).map_err(damaged)?;
    let listed = workbook.sheets_metadata().to_vec();
    if listed.len() as u64 * size.largest_part > REREADS_MAX * size.bytes_max {
        return Err(Error::in_file(
            "the workbook has too many sheets: save the one to read as a file of its own",
        ));
    }

    let mut sheets = Vec::new();
    let mut left = size.bytes_max as usize;
    for sheet in listed.into_iter().filter(|sheet| sheet.typ == SheetType::WorkSheet) {
        let mut merges = Vec::new();
        if size.has_merges {
            merges = workbook.merge_cells_by_sheet_name(&sheet.name).map_err(damaged)?;
            merges.retain(|merge| merge.end.0 > merge.start.0);
        }
        let filled: &[_] = if layout.has_money { &[] } else { merges.as_slice() };
        let rows = if layout.has_money { "only for their first row" } else { "for each of their rows" };
        let reading = format!("the value of merged cells counts {rows}");

        let (text, swapped_dates) =
            as_csv(&mut workbook, &sheet.name, filled, left)?.ok_or_else(|| too_large(size.bytes_max))?;
        let first_merge = merges.iter().map(|merge| u64::from(merge.start.0) + 1).min();
        let notices =
            Vec::from_iter(first_merge.map(|line| TableNotice::at(line, NoticeEffect::Assumed, reading)));
        left = left.saturating_sub(text.len());
        sheets.push(Sheet {
            name: sheet.name,
            is_visible: sheet.visible == SheetVisible::Visible,
            text,
            notices,
            swapped_dates,
        });
    }
    sheets.retain(|sheet| !sheet.text.is_empty());
    Ok(sheets)
}

/// The sheet with the layout's name, or else the only visible one with its header, or else the only visible one.
fn choose(mut sheets: Vec<Sheet>, layout: &TableLayout) -> Result<Sheet, Error> {
    if sheets.len() <= 1 {
        return Ok(sheets.pop().unwrap_or_default());
    }

    let is_named = |sheet: &Sheet| layout.sheet.as_ref().is_some_and(|name| same_word(name, &sheet.name));
    let has_header = |sheet: &Sheet| {
        let lines = Lines::from_sheet(sheet.text.clone());
        let shape = lines.and_then(|mut lines| detect_header::find(&mut lines, layout, &mut Vec::new()));
        sheet.is_visible && shape.is_ok_and(|shape| shape.header.is_some())
    };
    let tests: [&dyn Fn(&Sheet) -> bool; 3] = [&is_named, &has_header, &|sheet| sheet.is_visible];
    let passing =
        |test: &dyn Fn(&Sheet) -> bool| Vec::from_iter((0..sheets.len()).filter(|at| test(&sheets[*at])));
    let found = tests.into_iter().map(passing).find(|found| !found.is_empty()).unwrap_or_default();

    let names = |sheets: &[Sheet]| listed(sheets.iter().map(|sheet| sheet.name.as_str()));
    let [at] = found[..] else {
        let remedy = match &layout.sheet {
            Some(name) => format!("name the one to read {name:?}"),
            None => "save the one to read as a file of its own".to_owned(),
        };
        return Err(Error::in_file(format!("the workbook has the sheets {}: {remedy}", names(&sheets))));
    };

    let mut sheet = sheets.remove(at);
    let message = format!("read the sheet {}, and ignored {}", quoted(&sheet.name), names(&sheets));
    sheet.notices.insert(0, TableNotice { line: None, effect: NoticeEffect::Assumed, subject: message });
    Ok(sheet)
}
