//! Writes the objects of a registry in any of the formats.

use crate::{
    DataFormat, ObjectRecord, RecordKind, RecordTime,
    deposit::{CsvDepositWriter, XmlDepositWriter},
    error::SourceError,
    plain_csv::PlainCsvWriter,
};
use std::{
    collections::BTreeMap,
    fs::{self, File, OpenOptions},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Path, PathBuf},
};

/// What a deposit says of itself.
#[derive(Clone, Debug)]
pub struct DepositHeader {
    /// 1 to 13 word characters.
    pub id: String,
    /// When the registry was in this state.
    pub watermark: RecordTime,
    pub tld: String,
    /// The namespaces of EPP that the registry speaks: objects, then extensions.
    pub objects: Vec<String>,
    pub extensions: Vec<String>,
}

/// A new folder with the files. Only its owner can read them, since they may have personal data.
pub struct RecordWriter {
    out: FormatWriter,
    counts: BTreeMap<RecordKind, u64>,
    folder: PathBuf,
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
        fs::DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(SourceError::io(folder))?;
        let out = match format {
            DataFormat::XmlDeposit => FormatWriter::Xml(Box::new(XmlDepositWriter::create(folder, header)?)),
            DataFormat::CsvDeposit => {
                FormatWriter::Tables(Box::new(CsvDepositWriter::create(folder, header)?))
            }
            DataFormat::PlainCsv => FormatWriter::Plain(PlainCsvWriter::create(folder)?),
            DataFormat::Cocca => {
                return Err(SourceError::in_file(folder, "the exports of CoCCA can only be read"));
            }
        };
        Ok(RecordWriter { out, counts: BTreeMap::new(), folder: folder.to_owned() })
    }

    /// Deposits can't express names that are free at another price. Those are left out there.
    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), SourceError> {
        let is_free = matches!(object, ObjectRecord::Reserved(reserved) if reserved.state.is_empty());
        if is_free && !matches!(self.out, FormatWriter::Plain(_)) {
            return Ok(());
        }
        *self.counts.entry(object.kind()).or_default() += 1;
        match &mut self.out {
            FormatWriter::Xml(xml) => xml.add(object),
            FormatWriter::Tables(tables) => tables.add(object),
            FormatWriter::Plain(files) => files.add(object),
        }
    }

    /// Completes the files and returns how many objects they have. Without this, they are not complete.
    pub fn finish(self) -> Result<BTreeMap<RecordKind, u64>, SourceError> {
        match self.out {
            FormatWriter::Xml(xml) => xml.finish(&self.counts)?,
            FormatWriter::Tables(tables) => tables.finish(&self.counts)?,
            FormatWriter::Plain(files) => files.finish()?,
        }
        File::open(&self.folder)
            .and_then(|folder| folder.sync_all())
            .map_err(SourceError::io(&self.folder))?;
        Ok(self.counts)
    }
}

/// A new file that only its owner can read.
pub(crate) fn create(path: &Path) -> Result<File, SourceError> {
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(path).map_err(SourceError::io(path))
}
