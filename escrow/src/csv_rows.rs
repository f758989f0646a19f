//! Rows of CSV files.

use crate::{
    common::{Count, Counted},
    trouble::{Place, Trouble, name},
};
use csv::{ErrorKind, Reader, ReaderBuilder, StringRecord};
use std::{fs::File, path::Path, sync::Arc};

/// Reads a CSV file row by row.
pub(crate) struct Rows {
    reader: Reader<Counted<File>>,
    count: Count,
    file: Arc<str>,
}

impl Rows {
    /// The first row is a row like all others.
    pub fn open(path: &Path, separator: u8) -> Result<Rows, Trouble> {
        let file = File::open(path).map_err(Trouble::io(path))?;
        let count = Count::default();
        let counted = Counted::new(file, count.clone());
        let reader =
            ReaderBuilder::new().has_headers(false).delimiter(separator).flexible(true).from_reader(counted);
        Ok(Rows { reader, count, file: name(path) })
    }

    /// The next row that is not empty. `row` is reused.
    pub fn next(&mut self, row: &mut StringRecord) -> Result<Option<Place>, Trouble> {
        loop {
            self.count.next();
            let place = |line| Place { file: self.file.clone(), line };
            match self.reader.read_record(row) {
                Ok(false) => return Ok(None),
                Ok(true) if row.iter().all(|cell| cell.trim().is_empty()) => {}
                Ok(true) => return Ok(Some(place(row.position().map_or(0, csv::Position::line)))),
                Err(error) => {
                    let line = error.position().map_or(0, csv::Position::line);
                    let what = match error.kind() {
                        ErrorKind::Utf8 { .. } => {
                            "this row is not in UTF-8: save the file as \"CSV UTF-8\"".into()
                        }
                        _ => error.to_string(),
                    };
                    return Err(Trouble::at(&place(line), what));
                }
            }
        }
    }
}
