//! Writes the objects of a registry in any of the formats.

use crate::{
    DataFormat, DepositHeader, ObjectRecord, RecordKind,
    deposit::{CsvDepositWriter, XmlDepositWriter},
    error::SourceError,
    plain_csv::PlainCsvWriter,
};
use durable::FileWriter;
use std::{
    collections::BTreeMap,
    io::Write,
    path::{Path, PathBuf},
};

/// The file that lists what an export lacks.
pub(crate) const LEFT_OUT_FILE: &str = "left-out.txt";

/// A new folder with the files. Only its owner can read them, since they may have personal data.
pub struct RecordWriter {
    out: FormatWriter,
    counts: BTreeMap<RecordKind, u64>,
    /// The kinds that are written.
    kinds: Vec<RecordKind>,
    /// `None` for a stream.
    folder: Option<PathBuf>,
}

enum FormatWriter {
    Xml(Box<XmlDepositWriter>),
    Tables(Box<CsvDepositWriter>),
    Plain(PlainCsvWriter),
}

impl RecordWriter {
    /// # Errors
    /// The folder exists and is not empty, or can't be written.
    pub fn create(
        folder: &Path,
        format: DataFormat,
        header: &DepositHeader,
    ) -> Result<RecordWriter, SourceError> {
        if folder.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
            return Err(SourceError::in_file(folder, "the folder is not empty: name a new one"));
        }
        durable::create_private_dir_all(folder).map_err(SourceError::io(folder))?;

        let out = match format {
            DataFormat::XmlDeposit => {
                let path = folder.join("deposit.xml");
                FormatWriter::Xml(Box::new(XmlDepositWriter::new(Box::new(create(&path)?), &path, header)?))
            }
            DataFormat::CsvDeposit => {
                FormatWriter::Tables(Box::new(CsvDepositWriter::create(folder, header)?))
            }
            DataFormat::PlainCsv => FormatWriter::Plain(PlainCsvWriter::create(folder)?),
            DataFormat::Cocca | DataFormat::ZoneFile => {
                return Err(SourceError::in_file(folder, format!("a {format} can only be read")));
            }
        };

        let kinds =
            if format == DataFormat::PlainCsv { RecordKind::ALL.into() } else { header.kinds.clone() };
        Ok(RecordWriter { out, counts: BTreeMap::new(), kinds, folder: Some(folder.to_owned()) })
    }

    /// Writes an XML deposit to a stream instead of a folder.
    ///
    /// # Errors
    /// The stream's error.
    pub fn xml_stream(
        out: Box<dyn Write + Send>,
        header: &DepositHeader,
    ) -> Result<RecordWriter, SourceError> {
        let out = FormatWriter::Xml(Box::new(XmlDepositWriter::new(out, Path::new("deposit.xml"), header)?));
        Ok(RecordWriter { out, counts: BTreeMap::new(), kinds: header.kinds.clone(), folder: None })
    }

    /// Deposits can't express names that are free at another price. Those are left out there.
    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), SourceError> {
        let is_free = matches!(object, ObjectRecord::Reserved(reserved) if reserved.state.is_empty());
        if is_free && !matches!(self.out, FormatWriter::Plain(_)) || !self.kinds.contains(&object.kind()) {
            return Ok(());
        }
        *self.counts.entry(object.kind()).or_default() += 1;
        match &mut self.out {
            FormatWriter::Xml(xml) => xml.add(object),
            FormatWriter::Tables(tables) => tables.add(object),
            FormatWriter::Plain(files) => files.add(object),
        }
    }

    /// Writes what the files lack to `left-out.txt`, for whoever gets the folder. A stream has no place for it.
    pub fn write_left_out(&self, lines: &[String]) -> Result<(), SourceError> {
        let Some(folder) = &self.folder else { return Ok(()) };
        let path = folder.join(LEFT_OUT_FILE);
        let mut file = create(&path)?;
        writeln!(file, "This export leaves out:\n\n{}", lines.join("\n"))
            .and_then(|()| file.finish())
            .map_err(SourceError::io(&path))
    }

    /// Completes the files and returns how many objects they have. Without this, they are not complete.
    pub fn finish(self) -> Result<BTreeMap<RecordKind, u64>, SourceError> {
        let is_deposit = !matches!(self.out, FormatWriter::Plain(_));
        match self.out {
            FormatWriter::Xml(xml) => xml.finish(&self.counts)?,
            FormatWriter::Tables(tables) => tables.finish(&self.counts)?,
            FormatWriter::Plain(files) => files.finish()?,
        }
        if is_deposit && let Some(folder) = &self.folder {
            let path = folder.join("deposit.xml");
            durable::sync(&path).map_err(SourceError::io(&path))?;
        }
        Ok(self.counts)
    }
}

/// A new file that only its owner can read.
pub(crate) fn create(path: &Path) -> Result<FileWriter, SourceError> {
    FileWriter::create_new(path, durable::PRIVATE_MODE).map_err(SourceError::io(path))
}
