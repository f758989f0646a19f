//! What the reader refuses, and what it reports. Neither names the file: the caller knows it.

use decoding::DecodeError;
use std::{fmt, io};

/// Why a row or a file can't be read, and what to do about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// Counted from 1. In a workbook, the number of the row.
    pub line: Option<u64>,
    pub message: String,
    /// Nothing after this error can be read. Other errors concern one row.
    pub is_fatal: bool,
    /// The file is not in the encoding in which it was read.
    pub is_wrong_encoding: bool,
    /// What the refused row has, so that a caller can tell what it loses. It is for no message.
    pub row_text: Option<Box<str>>,
}

impl Error {
    pub(crate) fn in_file(message: impl Into<String>) -> Error {
        Error {
            line: None,
            message: message.into(),
            is_fatal: true,
            is_wrong_encoding: false,
            row_text: None,
        }
    }

    pub(crate) fn fatal(line: u64, message: impl Into<String>) -> Error {
        Error { line: Some(line), ..Error::in_file(message) }
    }

    /// The line has more than [`crate::ROW_BYTES_MAX`].
    pub fn long_line(line: u64) -> Error {
        let limit = crate::ROW_BYTES_MAX >> 20;
        Error::fatal(line, format!("the line is longer than {limit} MiB: check that this file is a table"))
    }

    /// An error in one row.
    pub fn in_row(line: u64, message: impl Into<String>) -> Error {
        Error { is_fatal: false, ..Error::fatal(line, message) }
    }

    pub(crate) fn with_row_text(self, text: &str) -> Error {
        Error { row_text: Some(text.into()), ..self }
    }
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Error {
        Error::in_file(error.to_string())
    }
}

impl From<DecodeError> for Error {
    fn from(error: DecodeError) -> Error {
        let message = error.to_string();
        match error {
            DecodeError::Malformed { line, .. } => {
                Error { is_wrong_encoding: true, ..Error::fatal(line, message) }
            }
            DecodeError::Unknown(_) | DecodeError::Io(_) => Error::in_file(message),
        }
    }
}

impl std::error::Error for Error {}

/// Something that the reader skipped or assumed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableNotice {
    /// The first line that it concerns.
    pub line: Option<u64>,
    pub effect: NoticeEffect,
    /// What was skipped or ignored, or a whole sentence about what was assumed.
    pub subject: String,
}

/// What a [`TableNotice`] means for the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeEffect {
    Assumed,
    /// Lines that hold no data.
    Skipped,
    /// Empty cells, or columns that the layout ignores.
    Ignored,
    /// A value that no row has.
    Lost,
}

impl TableNotice {
    pub fn at(line: u64, effect: NoticeEffect, subject: impl Into<String>) -> TableNotice {
        TableNotice { line: Some(line), effect, subject: subject.into() }
    }

    /// The notice as a sentence, without its line.
    pub fn message(&self) -> String {
        match self.effect {
            NoticeEffect::Assumed => self.subject.clone(),
            NoticeEffect::Skipped => format!("skipped {}", self.subject),
            NoticeEffect::Ignored | NoticeEffect::Lost => format!("ignored {}", self.subject),
        }
    }
}

fn located(f: &mut fmt::Formatter<'_>, line: Option<u64>, message: &str) -> fmt::Result {
    match line {
        Some(line) => write!(f, "line {line}: {message}"),
        None => f.write_str(message),
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        located(f, self.line, &self.message)
    }
}

impl fmt::Display for TableNotice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        located(f, self.line, &self.message())
    }
}

/// A value for a message: in quotes, without control characters, and short.
pub(crate) fn quoted(text: &str) -> String {
    match text.char_indices().nth(60) {
        Some((end, _)) => format!("{:?}...", &text[..end]),
        None => format!("{text:?}"),
    }
}

/// The first few values for a message, and how many more there are.
pub(crate) fn listed<'t>(values: impl ExactSizeIterator<Item = &'t str>) -> String {
    const SHOWN: usize = 20;
    let more = values.len().saturating_sub(SHOWN);
    let shown = values.take(SHOWN).map(quoted).collect::<Vec<_>>().join(", ");
    if more == 0 { shown } else { format!("{shown} and {more} more") }
}
