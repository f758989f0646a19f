//! Plain tables: one for each kind of object, with a row for each object and column names that say what they hold.
//! `docs/MOVING.md` lists the columns. A table is a CSV file in any dialect that `table` reads, or a sheet of a workbook.

mod cells;
mod columns;
mod dates;
mod find;
mod read;
mod write;

pub(crate) use find::Folder;
pub(crate) use write::{Files, row};

use crate::Kind;

/// The name of a kind's sheet, and of its file without the extension.
fn table_name(kind: Kind) -> &'static str {
    match kind {
        Kind::Registrar => "registrars",
        Kind::Reserved => "reserved",
        Kind::Contact => "contacts",
        Kind::Host => "hosts",
        Kind::Domain => "domains",
    }
}

fn file_name(kind: Kind) -> String {
    format!("{}.csv", table_name(kind))
}
