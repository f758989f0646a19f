//! Reads and writes the tables that people bring: CSV in any usual dialect, and Excel workbooks.
//!
//! A file with one meaning gives the same rows as its clean form. Any other file gets an [`Error`] with the line, the cause
//! and the remedy. What the reader skips or assumes becomes a [`Notice`]. `docs/FILES.md` lists the accepted forms.
//!
//! [`Reader`] finds the dialect and the header from a [`Layout`]. [`Records`] reads a given dialect and guesses nothing.

mod amount;
mod encoding;
mod error;
mod header;
mod kind;
mod layout;
mod lines;
mod reader;
mod records;
mod source;
mod time;
mod workbook;
mod writer;

pub use amount::parse_amount;
pub use error::{Error, Notice};
pub use kind::{FileKind, file_kind};
pub use layout::{Column, Layout, same_word};
pub use reader::{Reader, Row};
pub use records::{Record, Records};
pub use source::{Source, decode, to_text};
pub use time::parse_time;
pub use workbook::sheet_names;
pub use writer::{Cell, Writer, line};

/// The size of the longest row.
pub const ROW_BYTES_MAX: usize = 1 << 20;
/// The size of the largest workbook, unpacked.
pub const WORKBOOK_BYTES_MAX: u64 = 512 << 20;
