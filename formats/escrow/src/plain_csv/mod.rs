//! Plain tables: one for each kind of object, with a row for each object and column names that say what they hold.
//! `docs/reference/import-files.md` lists the columns. A table is a CSV file in any dialect that `spreadsheet` reads, or a sheet of a workbook.

mod cells_by_column;
mod columns;
mod find_table_files;
mod flat_sheet;
mod read;
mod registrant_handles;
mod write;

pub(crate) use find_table_files::TableSet;
pub(crate) use write::{PlainCsvWriter, row};

use crate::RecordKind;

/// The name of a kind's sheet, and of its file without the extension.
fn table_name(kind: RecordKind) -> &'static str {
    match kind {
        RecordKind::Registrar => "registrars",
        RecordKind::Reserved => "reserved",
        RecordKind::Contact => "contacts",
        RecordKind::Host => "hosts",
        RecordKind::Domain => "domains",
    }
}

fn file_name(kind: RecordKind) -> String {
    format!("{}.csv", table_name(kind))
}
