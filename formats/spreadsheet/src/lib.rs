//! Reads and writes the tables that users supply: CSV in any usual dialect, and Excel workbooks.
//!
//! A file with one meaning gives the same rows as its clean form. Any other file gets an [`Error`] with the line, the cause
//! and the remedy. What the reader skips or assumes becomes a [`TableNotice`]. `docs/reference/csv.md` lists the accepted forms.
//!
//! [`TableReader`] finds the dialect and the header from a [`TableLayout`]. [`CsvRecords`] reads a given dialect and guesses nothing.
//! [`Grid`] finds only the dialect, for tables whose columns are not known in advance.

mod amount_parser;
mod csv_writer;
mod date_order;
mod detect_file_type;
mod detect_header;
mod error;
mod expected_columns;
mod grid;
mod input_source;
mod line_reader;
mod parse_dates;
mod reader;
mod sheet_cells;
mod split_csv_cells;
mod swapped_dates;
mod xlsx_to_csv;

pub use amount_parser::{ParseAmountError, parse_amount};
pub use csv_writer::{CsvCell, CsvWriter, line};
pub use date_order::{DateOrder, parse_table_day, parse_table_time};
pub use detect_file_type::{FileKind, file_kind};
pub use error::{Error, NoticeEffect, TableNotice};
pub use expected_columns::{ColumnChoice, ColumnSpec, TableLayout, is_formula_error, same_word};
pub use grid::Grid;
pub use input_source::{TableSource, to_text};
pub use parse_dates::{ParseTimeError, parse_time};
pub use reader::{TableReader, TableRow};
pub use split_csv_cells::{CsvRecord, CsvRecords, split_line};
pub use xlsx_to_csv::{SheetSummary, list_sheets};

/// The size of the longest row.
pub const ROW_BYTES_MAX: usize = 1 << 20;
/// The size of the largest workbook, unpacked.
pub const WORKBOOK_BYTES_MAX: u64 = 512 << 20;
/// The same for a workbook that a node reads.
pub const UPLOADED_WORKBOOK_BYTES_MAX: u64 = 32 << 20;
