//! Reads and writes the tables that users supply: CSV in any usual dialect, and Excel workbooks.
//!
//! A file with one meaning gives the same rows as its clean form. Any other file gets an [`Error`] with the line, the cause
//! and the remedy. What the reader skips or assumes becomes a [`TableNotice`]. `docs/reference/csv.md` lists the accepted forms.
//!
//! [`TableReader`] finds the dialect and the header from a [`TableLayout`]. [`CsvRecords`] reads a given dialect and guesses nothing.

mod amount;
mod encoding;
mod error;
mod file_kind;
mod header;
mod layout;
mod lines;
mod reader;
mod records;
mod source;
mod time;
mod workbook;
mod writer;

pub use amount::{ParseAmountError, parse_amount};
pub use error::{Error, NoticeEffect, TableNotice};
pub use file_kind::{FileKind, file_kind};
pub use layout::{ColumnSpec, TableLayout, same_word};
pub use reader::{TableReader, TableRow};
pub use records::{CsvRecord, CsvRecords};
pub use source::{TableSource, decode, to_text};
pub use time::{ParseTimeError, parse_time};
pub use workbook::sheet_names;
pub use writer::{CsvCell, CsvWriter, line};

/// The size of the longest row.
pub const ROW_BYTES_MAX: usize = 1 << 20;
/// The size of the largest workbook, unpacked.
pub const WORKBOOK_BYTES_MAX: u64 = 512 << 20;
