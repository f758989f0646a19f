//! Reads the objects of a registry from any of the formats.

use crate::{
    LostDelegation, ObjectRecord, OldZones, RecordError, RecordKind, RecordTime, SourceDefaults, TargetTlds,
    ZoneFinding, cocca,
    completion::{Completion, Survey, ZoneView},
    deposit::Deposit,
    error::{FileLocation, SourceError},
    input_file::{DepositArchive, InputFile, for_each_chunk},
    list_input_files,
    plain_csv::TableSet,
    source_report::{Diagnostics, SourceReport},
    zone_file::is_zone_file,
};
use decoding::Encoding;
use ring::digest::{Context, SHA256};
use spreadsheet::{ColumnChoice, FileKind};
use std::{
    collections::BTreeMap,
    fmt,
    path::{Path, PathBuf},
};

/// A file format for the objects of a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataFormat {
    /// An escrow deposit in one XML file.
    XmlDeposit,
    /// An escrow deposit in an XML file and CSV files.
    CsvDeposit,
    /// Plain CSV files with simple column names.
    PlainCsv,
    /// The CSV exports of CoCCA, which can only be read.
    Cocca,
    /// A zone file without other files, which can only be read.
    ZoneFile,
}

impl fmt::Display for DataFormat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            DataFormat::XmlDeposit => "escrow deposit (XML)",
            DataFormat::CsvDeposit => "escrow deposit (CSV)",
            DataFormat::PlainCsv => "plain CSV files",
            DataFormat::Cocca => "CoCCA export",
            DataFormat::ZoneFile => "zone file",
        })
    }
}

/// An object and its location. `Err`: why it could not be read.
#[derive(Debug)]
pub struct ParsedRecord {
    pub location: FileLocation,
    pub kind: RecordKind,
    pub object: Result<ObjectRecord, RecordError>,
}

/// What a file says of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceSummary {
    pub tld: Option<String>,
    /// How many objects of each kind it has, as it says.
    pub counts: Vec<(RecordKind, u64)>,
}

/// Files to read.
#[derive(Debug)]
pub struct RecordSource {
    input: Input,
    /// Everything in the folder, if a folder was named.
    entries: Vec<PathBuf>,
    defaults: SourceDefaults,
    zone_files: Vec<PathBuf>,
    /// `None` until [`RecordSource::complete`].
    completion: Option<(ZoneView, Completion)>,
}

#[derive(Debug)]
enum Input {
    Deposit(Deposit),
    Folder(TableSet),
    Cocca(cocca::CoccaExport),
    ZoneFile(PathBuf),
}

impl RecordSource {
    /// Opens a deposit's XML file, a workbook, a flat sheet, a zone file, or a folder with a deposit, plain files or an export of CoCCA.
    ///
    /// # Errors
    /// There is no such file, or it is in none of the formats.
    pub fn open(path: &Path) -> Result<RecordSource, SourceError> {
        RecordSource::open_with_encoding(path, None)
    }

    /// As [`RecordSource::open`], with the encoding of the tables that state none. A deposit declares its own.
    pub fn open_with_encoding(path: &Path, encoding: Option<Encoding>) -> Result<RecordSource, SourceError> {
        if !path.metadata().map_err(SourceError::io(path))?.is_dir() {
            return Ok(RecordSource::new(open_file(path, encoding)?, Vec::new()));
        }
        let entries = list_input_files::entries(path)?;
        let xml: Vec<_> =
            entries.iter().filter(|entry| list_input_files::has_extension(entry, &["xml"])).collect();
        let input = match xml[..] {
            [] => match cocca::CoccaExport::find(&entries, encoding) {
                Some(export) => Input::Cocca(export),
                None => Input::Folder(TableSet::open(path, &entries, encoding)?),
            },
            [file] => open_file(file, encoding)?,
            _ => {
                return Err(SourceError::in_file(
                    path,
                    "several XML files are here: name the one of the deposit",
                ));
            }
        };
        Ok(RecordSource::new(input, entries))
    }

    fn new(input: Input, entries: Vec<PathBuf>) -> RecordSource {
        RecordSource {
            input,
            entries,
            defaults: SourceDefaults::default(),
            zone_files: Vec::new(),
            completion: None,
        }
    }

    /// Opens the deposit in an archive.
    ///
    /// # Errors
    /// The archive holds no deposit.
    pub fn open_archive(archive: &DepositArchive) -> Result<RecordSource, SourceError> {
        Ok(RecordSource::new(Input::Deposit(Deposit::open(&archive.xml()?)?), Vec::new()))
    }

    /// Sets the IDs of the registry's registrars by IANA ID, for a deposit that names sponsors by that ID alone.
    pub fn set_registrars(&mut self, handles: BTreeMap<u32, String>) {
        if let Input::Deposit(deposit) = &mut self.input {
            deposit.registrars = handles;
        }
    }

    /// Names what supplies the values that the files lack. The zone files become part of the digest.
    pub fn set_supplements(&mut self, defaults: SourceDefaults, zone_files: Vec<PathBuf>) {
        if defaults.is_empty() && zone_files.is_empty() {
            return;
        }
        match &mut self.input {
            Input::Folder(tables) => tables.set_defaults(defaults.clone()),
            Input::Cocca(export) => {
                export.defaults = defaults.clone();
                export.has_zone = !zone_files.is_empty();
            }
            Input::Deposit(_) | Input::ZoneFile(_) => {}
        }
        self.defaults = defaults;
        self.zone_files = zone_files;
    }

    /// The first of the chosen columns that no table has, or whose role that table lacks.
    ///
    /// # Errors
    /// A table's header can't be read.
    pub fn unused_column(&self) -> Result<Option<&ColumnChoice>, SourceError> {
        let choices = &self.defaults.columns;
        if choices.is_empty() {
            return Ok(None);
        }
        let readers = match &self.input {
            Input::Folder(tables) => tables.readers()?,
            Input::Cocca(export) => export.readers()?,
            Input::Deposit(_) | Input::ZoneFile(_) => Vec::new(),
        };
        Ok(choices.iter().find(|choice| !readers.iter().any(|reader| reader.follows(choice))))
    }

    /// Whether [`RecordSource::complete`] applies. Other files are imported as they are, with only the hosts they list.
    pub fn is_incomplete(&self) -> bool {
        match &self.input {
            Input::ZoneFile(_) => true,
            Input::Folder(tables) if tables.is_flat() => true,
            _ => !self.zone_files.is_empty(),
        }
    }

    /// Surveys the files, so that all later passes add what they lack: a host for each name server, and the name
    /// servers, addresses and DS records of the zones.
    ///
    /// # Errors
    /// As for [`RecordSource::read`]. A zone file alone also needs a default registrar and expiry.
    pub fn complete(&mut self, zones: OldZones, tlds: TargetTlds) -> Result<(), SourceError> {
        let view = ZoneView::new(zones, tlds);
        let mut survey = Survey::new(&view, self.format() == DataFormat::ZoneFile);
        let pass = |kind: RecordKind, each: &mut dyn FnMut(&FileLocation, &ObjectRecord)| {
            let read = self.read_files::<SourceError>(
                Some(&view),
                &[kind],
                &Diagnostics::default(),
                &mut |record| {
                    if let Ok(object) = &record.object {
                        each(&record.location, object);
                    }
                    Ok(())
                },
            );
            read.map(drop)
        };

        for kind in [RecordKind::Host, RecordKind::Domain] {
            pass(kind, &mut |location, object| match object {
                ObjectRecord::Host(host) => survey.add_host(location, host),
                ObjectRecord::Domain(domain) => survey.add_domain(location, domain),
                _ => {}
            })?;
        }
        if survey.needs_parents() {
            pass(RecordKind::Domain, &mut |_, object| {
                if let ObjectRecord::Domain(domain) = object {
                    survey.add_parent(domain);
                }
            })?;
        }

        let completion = survey.finish();
        self.completion = Some((view, completion));
        Ok(())
    }

    /// The zones that complete the files, each with its file.
    pub fn zones(&self) -> impl Iterator<Item = (&String, &PathBuf)> {
        self.completion.iter().flat_map(|(view, _)| &view.zones.apexes)
    }

    /// The names that have records in those zones. Some come more than once.
    pub fn zone_owners(&self) -> impl Iterator<Item = &str> {
        self.completion.iter().flat_map(|(view, _)| view.zones.owners())
    }

    /// Whether one of those zones delegates a name.
    pub fn is_delegated(&self, name: &str) -> bool {
        self.completion.as_ref().is_some_and(|(view, _)| view.zones.position(name).is_some())
    }

    /// Sorted by kind.
    pub fn zone_findings(&self) -> &[ZoneFinding] {
        self.completion.as_ref().map_or(&[], |(_, completion)| &completion.findings)
    }

    pub fn lost_delegations(&self) -> &[LostDelegation] {
        self.completion.as_ref().map_or(&[], |(_, completion)| &completion.lost)
    }

    pub fn format(&self) -> DataFormat {
        match &self.input {
            Input::Deposit(deposit) if deposit.has_tables() => DataFormat::CsvDeposit,
            Input::Deposit(_) => DataFormat::XmlDeposit,
            Input::Folder(_) => DataFormat::PlainCsv,
            Input::Cocca(_) => DataFormat::Cocca,
            Input::ZoneFile(_) => DataFormat::ZoneFile,
        }
    }

    /// When the registry was in this state, if the files say so.
    pub fn watermark(&self) -> Option<RecordTime> {
        match &self.input {
            Input::Deposit(deposit) => deposit.watermark,
            Input::Folder(_) | Input::Cocca(_) | Input::ZoneFile(_) => None,
        }
    }

    /// Gives `visit` the objects of some kinds. Within a kind, they come in the order of the file, always the same.
    ///
    /// # Errors
    /// The error of `visit`; a file can't be read, or is malformed so that nothing can be read any further.
    pub fn read<E: From<SourceError>>(
        &self,
        kinds: &[RecordKind],
        mut visit: impl FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<SourceSummary, E> {
        self.read_with(kinds, &Diagnostics::default(), &mut visit)
    }

    /// Gives `visit` all objects, and accounts for everything else in the files. This reads them a second time.
    ///
    /// # Errors
    /// As for [`RecordSource::read`].
    pub fn audit<E: From<SourceError>>(
        &self,
        mut visit: impl FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<SourceReport, E> {
        let log = Diagnostics::enabled();
        let files = self.files();
        let paths: Vec<&Path> = files.iter().map(|file| file.path.as_path()).collect();
        list_input_files::report_unread(&self.entries, &paths, &log);
        let summary = self.read_with(&RecordKind::ALL, &log, &mut visit)?;
        Ok(log.finish(summary))
    }

    fn read_with<E: From<SourceError>>(
        &self,
        kinds: &[RecordKind],
        log: &Diagnostics,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<SourceSummary, E> {
        let view = self.completion.as_ref().map(|(view, _)| view);
        let summary = self.read_files(view, kinds, log, &mut |mut record| {
            if let Ok(object) = &mut record.object {
                let at = log.at(&record.location);
                self.defaults.apply(object, at);
                if let Some((view, completion)) = &self.completion {
                    completion.apply(view, object, at);
                }
            }
            visit(record)
        })?;

        if let Some((view, completion)) = &self.completion {
            if kinds.contains(&RecordKind::Host) {
                completion.hosts(view, log, visit)?;
            }
            completion.report(&view.zones, log);
        }
        Ok(summary)
    }

    /// The objects before their completion.
    fn read_files<E: From<SourceError>>(
        &self,
        view: Option<&ZoneView>,
        kinds: &[RecordKind],
        log: &Diagnostics,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<SourceSummary, E> {
        match &self.input {
            Input::ZoneFile(path) => {
                let (Some(view), Some(registrar), Some(_)) =
                    (view, &self.defaults.registrar, self.defaults.expiry)
                else {
                    let message = "a zone file has no registrars and no expiry dates: give --default-registrar and \
                                   --default-expiry, or name a sheet that has them, and this file with --delegations";
                    return Err(SourceError::in_file(path, message).into());
                };
                if kinds.contains(&RecordKind::Domain) {
                    view.bare_domains(registrar, visit)?;
                }
                Ok(SourceSummary::default())
            }
            Input::Deposit(deposit) => deposit.read(kinds, log, visit),
            Input::Folder(folder) => folder.read(kinds, log, visit).map(|()| SourceSummary::default()),
            Input::Cocca(export) => export.read(kinds, log, visit).map(|()| SourceSummary::default()),
        }
    }

    fn files(&self) -> Vec<InputFile> {
        let mut files: Vec<InputFile> = match &self.input {
            Input::Deposit(deposit) => deposit.files().cloned().collect(),
            Input::Folder(folder) => folder.files().map(InputFile::on_disk).collect(),
            Input::Cocca(export) => export.files().map(InputFile::on_disk).collect(),
            Input::ZoneFile(path) => vec![InputFile::on_disk(path)],
        };
        files.extend(self.zone_files.iter().map(|path| InputFile::on_disk(path)));
        files
    }

    /// SHA-256 of all its files.
    pub fn digest(&self) -> Result<[u8; 32], SourceError> {
        let mut files = self.files();
        files.sort_by(|one, other| one.path.cmp(&other.path));
        files.dedup_by(|one, other| one.path == other.path);
        let mut context = Context::new(&SHA256);
        for input in &files {
            let file = input.open().map_err(SourceError::io(&input.path))?;
            for_each_chunk(file, |chunk| context.update(chunk)).map_err(SourceError::io(&input.path))?;
        }
        let mut digest = [0; 32];
        digest.copy_from_slice(context.finish().as_ref());
        Ok(digest)
    }
}

/// The content of a file tells what it is.
fn open_file(path: &Path, encoding: Option<Encoding>) -> Result<Input, SourceError> {
    let metadata = path.metadata().map_err(SourceError::io(path))?;
    if !metadata.is_file() {
        return Err(SourceError::in_file(
            path,
            "an import reads its files several times: name a regular file",
        ));
    }
    match list_input_files::kind(path, encoding)? {
        Some(FileKind::Xml | FileKind::Html) => Ok(Input::Deposit(Deposit::open(&InputFile::on_disk(path))?)),
        Some(FileKind::Workbook) => Ok(Input::Folder(TableSet::from_workbook(path)?)),
        Some(kind) => Err(list_input_files::unreadable(path, kind)),
        None if metadata.len() == 0 => Err(SourceError::in_file(path, "the file is empty")),
        None if list_input_files::has_extension(path, &["xml"]) => {
            Ok(Input::Deposit(Deposit::open(&InputFile::on_disk(path))?))
        }
        None if is_zone_file(path) => Ok(Input::ZoneFile(path.to_owned())),
        None => Ok(Input::Folder(TableSet::from_flat_sheet(path, None, encoding)?)),
    }
}
