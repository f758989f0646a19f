//! Where a table comes from.

use crate::{
    Error, FileKind, TableLayout, TableNotice, detect_file_type::START_BYTES, file_kind, line_reader::Lines,
    xlsx_to_csv,
};
use decoding::Encoding;
use std::{
    fs::File,
    io::{Cursor, Read, Seek},
    path::Path,
};

/// A pipe can't be read twice, so its content is held in memory, up to this size.
const PIPE_BYTES_MAX: u64 = 64 << 20;

pub(crate) trait Input: Read + Seek + Send {}
impl<T: Read + Seek + Send> Input for T {}

/// The bytes of a table. Its content tells its format, not its name.
pub struct TableSource<'a>(pub(crate) Box<dyn Input + 'a>);

impl<'a> TableSource<'a> {
    /// A text file is read piece by piece, so it may have any size.
    pub fn path(path: &Path) -> Result<TableSource<'static>, Error> {
        let file = File::open(path)?;
        if file.metadata()?.is_file() {
            return Ok(TableSource(Box::new(file)));
        }
        let mut bytes = Vec::new();
        if file.take(PIPE_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > PIPE_BYTES_MAX {
            let limit = PIPE_BYTES_MAX >> 20;
            return Err(Error::in_file(format!("a pipe can carry at most {limit} MiB: use a regular file")));
        }
        Ok(TableSource(Box::new(Cursor::new(bytes))))
    }

    pub fn reader(reader: impl Read + Seek + Send + 'a) -> TableSource<'a> {
        TableSource(Box::new(reader))
    }

    pub fn bytes(bytes: &'a [u8]) -> TableSource<'a> {
        TableSource(Box::new(Cursor::new(bytes)))
    }

    pub fn text(text: &'a str) -> TableSource<'a> {
        TableSource::bytes(text.as_bytes())
    }

    /// What the file is. `None` means plain text.
    pub fn kind(&mut self, encoding: Option<Encoding>) -> Result<Option<FileKind>, Error> {
        let mut start = Vec::new();
        self.0.by_ref().take(START_BYTES as u64).read_to_end(&mut start)?;
        self.0.rewind()?;

        // UTF-16 without a byte order mark looks like binary data.
        let is_utf16 = encoding.is_some_and(Encoding::is_utf16);
        Ok(file_kind(&start).filter(|kind| !is_utf16 || *kind != FileKind::Binary))
    }

    /// The lines of a text file, or of the workbook's sheet that fits the layout.
    pub(crate) fn lines(mut self, layout: &TableLayout) -> Result<(Lines<'a>, Vec<TableNotice>), Error> {
        match self.kind(layout.encoding)? {
            None => Ok((Lines::new(self, layout.encoding)?, Vec::new())),
            Some(FileKind::Workbook | FileKind::Zip) => {
                let sheet = xlsx_to_csv::read(self, layout)?;
                let mut lines = Lines::from_sheet(sheet.text)?;
                lines.swapped_dates = sheet.swapped_dates;
                Ok((lines, sheet.notices))
            }
            Some(kind) => Err(not_a_table(kind)),
        }
    }

    /// The lines of a text file. Its first row can be data, so only archives and the like are refused.
    pub(crate) fn text_lines(mut self, encoding: Option<Encoding>) -> Result<Lines<'a>, Error> {
        match self.kind(encoding)? {
            None | Some(FileKind::Xml | FileKind::Html | FileKind::Json) => Lines::new(self, encoding),
            Some(kind) => Err(not_a_table(kind)),
        }
    }
}

pub(crate) fn not_a_table(kind: FileKind) -> Error {
    Error::in_file(format!("this is {kind}, and CSV is needed: {}", kind.remedy()))
}

/// A table as text, for a reader elsewhere. A workbook becomes CSV with a line for each row.
pub fn to_text(bytes: &[u8], layout: &TableLayout) -> Result<(String, Vec<TableNotice>), Error> {
    match TableSource::bytes(bytes).kind(layout.encoding)? {
        None => Ok((decoding::decode(bytes, layout.encoding)?, Vec::new())),
        Some(FileKind::Workbook | FileKind::Zip) => {
            let sheet = xlsx_to_csv::read(TableSource::bytes(bytes), layout)?;
            // Which columns count is not known yet. Of these tables, only a bank's has dates that do.
            match sheet.swapped_dates.into_values().next() {
                Some(error) if layout.has_money => Err(error),
                _ => Ok((sheet.text, sheet.notices)),
            }
        }
        Some(kind) => Err(not_a_table(kind)),
    }
}
