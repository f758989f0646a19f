//! Where a table comes from.

use crate::{
    Error, FileKind, TableLayout, TableNotice, detect_encoding, file_kind, line_reader::Lines, xlsx_to_csv,
};
use encoding_rs::{Encoding, UTF_8};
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

    fn start(&mut self) -> Result<Vec<u8>, Error> {
        let mut start = Vec::new();
        self.0.by_ref().take(detect_encoding::START_BYTES as u64).read_to_end(&mut start)?;
        self.0.rewind()?;
        Ok(start)
    }

    fn encoding(&mut self) -> Result<(&'static Encoding, Option<TableNotice>), Error> {
        if let Some(encoding) = detect_encoding::from_prefix(&self.start()?) {
            return Ok((encoding, None));
        }
        let found = detect_encoding::by_content(&mut self.0)?;
        self.0.rewind()?;
        Ok(found)
    }

    /// The lines of a text file, or of the workbook's sheet that fits the layout.
    pub(crate) fn lines(mut self, layout: &TableLayout) -> Result<(Lines<'a>, Vec<TableNotice>), Error> {
        match file_kind(&self.start()?) {
            None => {
                let (encoding, notice) = self.encoding()?;
                Ok((Lines::new(self, encoding), Vec::from_iter(notice)))
            }
            Some(FileKind::Workbook | FileKind::Zip) => {
                let (text, notices) = xlsx_to_csv::read(self, layout)?;
                Ok((Lines::from_sheet(text), notices))
            }
            Some(kind) => Err(not_a_table(kind)),
        }
    }

    /// The lines of a file in UTF-8 or UTF-16. Its first row can be data, so only archives and the like are refused.
    pub(crate) fn unicode_lines(mut self) -> Result<Lines<'a>, Error> {
        let start = self.start()?;
        match file_kind(&start) {
            None | Some(FileKind::Xml | FileKind::Html | FileKind::Json) => {
                Ok(Lines::new(self, detect_encoding::from_prefix(&start).unwrap_or(UTF_8)))
            }
            Some(kind) => Err(not_a_table(kind)),
        }
    }
}

pub(crate) fn not_a_table(kind: FileKind) -> Error {
    Error::in_file(format!("this is {kind}, and CSV is needed: {}", kind.remedy()))
}

/// The content of a text file in UTF-8, UTF-16 or Windows-1252, without its byte order mark.
pub fn decode(bytes: &[u8]) -> Result<(String, Vec<TableNotice>), Error> {
    let (encoding, notice) = TableSource::bytes(bytes).encoding()?;
    let (text, has_errors) = encoding.decode_with_bom_removal(bytes);
    if has_errors {
        // reading it line by line finds the location
        Lines::new(TableSource::bytes(bytes), encoding).try_for_each(|line| line.map(drop))?;
    }
    Ok((text.into_owned(), Vec::from_iter(notice)))
}

/// A table as text, for a reader elsewhere. A workbook becomes CSV with a line for each row.
pub fn to_text(bytes: &[u8], layout: &TableLayout) -> Result<(String, Vec<TableNotice>), Error> {
    match file_kind(bytes) {
        None => decode(bytes),
        Some(FileKind::Workbook | FileKind::Zip) => xlsx_to_csv::read(TableSource::bytes(bytes), layout),
        Some(kind) => Err(not_a_table(kind)),
    }
}
