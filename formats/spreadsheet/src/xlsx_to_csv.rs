//! Turns a sheet of an Excel workbook (.xlsx) into CSV, so that one reader serves both.

use crate::{
    Error, FileKind, NoticeEffect, TableLayout, TableNotice, TableSource, WORKBOOK_BYTES_MAX,
    detect_header::{self, COLUMNS_MAX},
    error::{listed, quoted},
    input_source::not_a_table,
    line_reader::Lines,
    same_word,
};
use calamine::{DataRef, Reader, SheetType, SheetVisible, Xlsx};
use std::{
    fmt::Display,
    io::{self, Read, Seek, SeekFrom},
    panic::{AssertUnwindSafe, catch_unwind},
};
use zip::ZipArchive;

/// Excel's own limit.
const ROWS_MAX: u32 = 1 << 20;
/// How many times larger than its file a workbook can be unpacked, unless it stays within [`SMALL_WORKBOOK_BYTES`].
const PACKING_RATIO_MAX: u64 = 100;
const SMALL_WORKBOOK_BYTES: u64 = 2 << 20;
/// Sheets can name the same part, which is then unpacked for each. All together may cost this many times the limit.
const REREADS_MAX: u64 = 16;

fn damaged(cause: impl Display) -> Error {
    Error::in_file(format!("the workbook can't be read ({cause}): save it again, or as \"CSV UTF-8\""))
}

fn too_large(bytes_max: u64) -> Error {
    let (limit, unit) = if bytes_max >> 20 > 0 { (bytes_max >> 20, "MiB") } else { (bytes_max >> 10, "KiB") };
    Error::in_file(format!("unpacked, the workbook is larger than {limit} {unit}: save it as \"CSV UTF-8\""))
}

/// The sheet that holds the table, with a line for each row. An error means that no single sheet does.
pub(crate) fn read(
    source: TableSource<'_>,
    layout: &TableLayout,
) -> Result<(String, Vec<TableNotice>), Error> {
    choose(checked_sheets(source, layout.workbook_bytes_max.unwrap_or(WORKBOOK_BYTES_MAX))?, layout)
}

/// The names of a workbook's sheets that have values.
pub fn sheet_names(source: TableSource<'_>) -> Result<Vec<String>, Error> {
    Ok(checked_sheets(source, WORKBOOK_BYTES_MAX)?.into_iter().map(|sheet| sheet.name).collect())
}

fn checked_sheets(mut source: TableSource<'_>, bytes_max: u64) -> Result<Vec<Sheet>, Error> {
    let size = check_archive(&mut source.0, bytes_max)?;
    source.0.rewind()?;
    // calamine indexes and calculates with numbers from the file
    catch_unwind(AssertUnwindSafe(|| sheets(source, size))).map_err(|_| damaged("it is damaged"))?
}

#[derive(Clone, Copy)]
struct UnpackedSize {
    /// The limit for this workbook, which depends on the size of its file.
    bytes_max: u64,
    largest_part: u64,
}

/// Unpacks the archive once without keeping it, since the sizes that it declares can be wrong.
fn check_archive(mut input: impl Read + Seek, bytes_max: u64) -> Result<UnpackedSize, Error> {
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
    for index in 0..archive.len() {
        let mut part = archive.by_index(index).map_err(damaged)?.take(left + 1);
        let bytes = io::copy(&mut part, &mut io::sink()).map_err(damaged)?;
        left = left.checked_sub(bytes).ok_or_else(|| too_large(bytes_max))?;
        largest_part = bytes.max(largest_part);
    }
    Ok(UnpackedSize { bytes_max, largest_part })
}

struct Sheet {
    name: String,
    is_visible: bool,
    text: String,
}

/// The sheets that have values.
fn sheets(source: TableSource<'_>, size: UnpackedSize) -> Result<Vec<Sheet>, Error> {
    let mut workbook = Xlsx::new(source.0).map_err(damaged)?;
    let listed = workbook.sheets_metadata().to_vec();
    if listed.len() as u64 * size.largest_part > REREADS_MAX * size.bytes_max {
        return Err(Error::in_file(
            "the workbook has too many sheets: save the one to read as a file of its own",
        ));
    }

    let mut sheets = Vec::new();
    let mut left = size.bytes_max as usize;
    for sheet in listed {
        if sheet.typ == SheetType::WorkSheet {
            let text = as_csv(&mut workbook, &sheet.name, left)?.ok_or_else(|| too_large(size.bytes_max))?;
            left = left.saturating_sub(text.len());
            sheets.push(Sheet { name: sheet.name, is_visible: sheet.visible == SheetVisible::Visible, text });
        }
    }
    sheets.retain(|sheet| !sheet.text.is_empty());
    Ok(sheets)
}

/// A row ends with its last value. `None`: the text is longer than `bytes_max`.
fn as_csv(
    workbook: &mut Xlsx<impl Read + Seek>,
    name: &str,
    bytes_max: usize,
) -> Result<Option<String>, Error> {
    let mut cells = workbook.worksheet_cells_reader(name).map_err(damaged)?;
    let mut text = String::new();
    let mut last = None;
    while let Some(cell) = cells.next_cell().map_err(damaged)? {
        let (row, column) = cell.get_position();
        let value = as_text(cell.get_value());
        if value.is_empty() {
            continue;
        }

        if row >= ROWS_MAX || last.is_some_and(|last| last >= (row, column)) {
            return Err(damaged("its cells are out of order"));
        }
        if column as usize >= COLUMNS_MAX {
            let message =
                format!("the sheet {} has more than {COLUMNS_MAX} columns: remove some", quoted(name));
            return Err(Error::fatal(u64::from(row) + 1, message));
        }

        let (last_row, last_column) = last.unwrap_or((0, 0));
        text += &"\n".repeat((row - last_row) as usize);
        let skipped = if row == last_row { column - last_column } else { column };
        text += &",".repeat(skipped as usize);
        // in quotes, a cell is never joined with its neighbour
        text += &format!("\"{}\"", value.replace('"', "\"\""));
        if text.len() > bytes_max {
            return Ok(None);
        }
        last = Some((row, column));
    }
    Ok(Some(text))
}

fn as_text(value: &DataRef<'_>) -> String {
    // Excel keeps 15 digits, and what follows them is the noise of binary fractions
    let number = |value: f64| format!("{value:.14e}").parse().unwrap_or(value).to_string();
    match value {
        DataRef::Empty => String::new(),
        DataRef::Int(value) => value.to_string(),
        DataRef::Float(value) if value.abs() >= 1e15 => format!("{value:E}").replace('E', "E+"),
        DataRef::Float(value) => number(*value),
        DataRef::Bool(value) => value.to_string(),
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => text.clone(),
        DataRef::Error(error) => error.to_string(),
        // from 1900 to 9999
        DataRef::DateTime(time) if time.is_datetime() && (1.0..2_958_466.0).contains(&time.as_f64()) => {
            let (year, month, day, hour, minute, second, milli) = time.to_ymd_hms_milli();
            let date = format!("{year:04}-{month:02}-{day:02}");
            match (hour, minute, second, milli) {
                (0, 0, 0, 0) => date,
                (.., 0) => format!("{date} {hour:02}:{minute:02}:{second:02}"),
                _ => format!("{date} {hour:02}:{minute:02}:{second:02}.{milli:03}"),
            }
        }
        DataRef::DateTime(time) => number(time.as_f64()),
    }
}

/// The sheet with the layout's name, or else the only visible one with its header, or else the only visible one.
fn choose(mut sheets: Vec<Sheet>, layout: &TableLayout) -> Result<(String, Vec<TableNotice>), Error> {
    if sheets.len() <= 1 {
        return Ok((sheets.pop().map(|sheet| sheet.text).unwrap_or_default(), Vec::new()));
    }

    let is_named = |sheet: &Sheet| layout.sheet.as_ref().is_some_and(|name| same_word(name, &sheet.name));
    let has_header = |sheet: &Sheet| {
        let shape = detect_header::find(&mut Lines::from_sheet(sheet.text.clone()), layout, &mut Vec::new());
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

    let sheet = sheets.remove(at);
    let message = format!("read the sheet {}, and ignored {}", quoted(&sheet.name), names(&sheets));
    Ok((sheet.text, vec![TableNotice { line: None, effect: NoticeEffect::Assumed, subject: message }]))
}
