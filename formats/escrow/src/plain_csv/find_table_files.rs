//! Finds the tables among the files of a folder and the sheets of its workbooks.

use super::{
    columns::columns,
    flat_sheet::FlatSheet,
    read::{self, Table},
    registrant_handles::Fingerprint,
    table_name,
};
use crate::{
    RecordKind, SourceDefaults,
    error::{FileLocation, SourceError, display_name},
    list_input_files,
    read_any_format::ParsedRecord,
    source_report::{Diagnostics, sanitize},
};
use decoding::Encoding;
use spreadsheet::{FileKind, SheetSummary, TableReader, same_word};
use std::{
    collections::HashMap,
    fs::File,
    io::Read,
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
};

const EXTENSIONS: [&str; 4] = ["csv", "tsv", "txt", "xlsx"];

/// A file or a sheet.
#[derive(Debug)]
pub(super) struct TableFile {
    pub kind: RecordKind,
    pub path: PathBuf,
    pub sheet: Option<String>,
    pub encoding: Option<Encoding>,
}

impl TableFile {
    /// What messages call it.
    pub fn name(&self) -> Arc<str> {
        self.with_sheet(&display_name(&self.path)).into()
    }

    /// Its key in the census.
    pub fn census_key(&self) -> String {
        self.with_sheet(&list_input_files::file_name(&self.path))
    }

    fn with_sheet(&self, file: &str) -> String {
        self.sheet.as_ref().map_or_else(|| file.to_owned(), |sheet| format!("{file}[{}]", sanitize(sheet)))
    }

    /// Exports of 0.2.0 have no columns `escaped` and `identity_*`, and never write `NULL` for nothing. Their header tells them.
    fn is_old_export(&self) -> bool {
        let names = columns(self.kind).into_iter().map(|(name, _)| name);
        let names: Vec<_> = names.filter(|name| !name.starts_with("identity_")).collect();
        let header = names.join(",") + "\n";
        let mut start = vec![0; header.len()];
        File::open(&self.path).and_then(|mut file| file.read_exact(&mut start)).is_ok()
            && start == header.as_bytes()
    }
}

/// The tables of a folder, or of one workbook.
#[derive(Debug, Default)]
pub(crate) struct TableSet {
    tables: Vec<TableFile>,
    /// Sheets with values that are none of the tables.
    unread: Vec<(PathBuf, SheetSummary)>,
    defaults: SourceDefaults,
    /// How to read the domains, if their table is a flat sheet.
    flat: Option<FlatSheet>,
    /// Those of its registrants. Finding them takes a pass of its own.
    handles: OnceLock<Result<HashMap<Fingerprint, String>, SourceError>>,
}

impl TableSet {
    pub fn open(
        path: &Path,
        entries: &[PathBuf],
        encoding: Option<Encoding>,
    ) -> Result<TableSet, SourceError> {
        let mut found = TableSet::default();
        for entry in entries.iter().filter(|entry| list_input_files::has_extension(entry, &EXTENSIONS)) {
            if list_input_files::kind(entry, encoding)? == Some(FileKind::Workbook) {
                found.add_workbook(entry)?;
            } else if let Some(kind) = kind_of_file(entry) {
                found.add(TableFile { kind, path: entry.clone(), sheet: None, encoding })?;
            }
        }
        found.with_domains().ok_or_else(|| list_input_files::without_domains(path, entries))
    }

    /// A workbook without a sheet `domains` is a flat sheet, if only one of its sheets can be that.
    pub fn from_workbook(path: &Path) -> Result<TableSet, SourceError> {
        let mut found = TableSet::default();
        found.add_workbook(path)?;
        if found.tables.is_empty() {
            let mut sheets = list_sheets(path)?;
            if let Some(name) = only_flat_sheet(path, &sheets) {
                sheets.retain(|sheet| sheet.name != name);
                let mut flat = TableSet::from_flat_sheet(path, Some(name), None)?;
                flat.unread.extend(sheets.into_iter().map(|sheet| (path.to_owned(), sheet)));
                return Ok(flat);
            }
        }
        let message =
            "this workbook has no sheet \"domains\": rename the sheet, or name the folder with all tables";
        found.with_domains().ok_or_else(|| SourceError::in_file(path, message))
    }

    /// One table with any name, unless that name shows that it is part of a folder of tables.
    pub fn from_flat_sheet(
        path: &Path,
        sheet: Option<String>,
        encoding: Option<Encoding>,
    ) -> Result<TableSet, SourceError> {
        let is_part = match kind_of_file(path) {
            None => false,
            Some(RecordKind::Domain) => has_other_tables_beside(path),
            Some(_) => true,
        };
        if is_part {
            return Err(SourceError::in_file(
                path,
                "this is one of several tables: name the folder that holds them",
            ));
        }

        let table = TableFile { kind: RecordKind::Domain, path: path.to_owned(), sheet, encoding };
        let mut found = TableSet { tables: vec![table], ..TableSet::default() };
        found.detect_flat_sheet(true);
        Ok(found)
    }

    fn with_domains(mut self) -> Option<TableSet> {
        self.tables.sort_by_key(|table| table.kind);
        self.detect_flat_sheet(false);
        self.has(RecordKind::Domain).then_some(self)
    }

    fn has(&self, kind: RecordKind) -> bool {
        self.tables.iter().any(|table| table.kind == kind)
    }

    /// `is_meant`: whether the user has shown that the table is one. Otherwise its header must show it.
    fn detect_flat_sheet(&mut self, is_meant: bool) {
        let Some(table) = self.tables.iter().find(|table| table.kind == RecordKind::Domain) else { return };

        // Reading the table reports what is wrong with its header.
        let Ok(reader) = read::open(table, FlatSheet::all_columns(), &self.defaults.columns, true) else {
            return;
        };
        let has_contacts = self.has(RecordKind::Contact);
        if !reader.header().is_empty() && (is_meant || FlatSheet::is_evident(&reader, has_contacts)) {
            self.flat = Some(FlatSheet::from_header(&reader, has_contacts));
        }
    }

    /// Reads the domains as a flat sheet, with these values for empty cells.
    pub fn set_defaults(&mut self, defaults: SourceDefaults) {
        self.defaults = defaults;
        self.handles = OnceLock::new();
        self.detect_flat_sheet(true);
    }

    /// Reads each table up to its header.
    pub fn readers(&self) -> Result<Vec<TableReader<'static>>, SourceError> {
        self.tables.iter().map(|file| self.table(file, true).open()).collect()
    }

    fn table<'t>(&'t self, file: &'t TableFile, has_nulls: bool) -> Table<'t> {
        let flat = if file.kind == RecordKind::Domain { self.flat } else { None };
        Table { file, has_nulls, defaults: &self.defaults, flat }
    }

    pub fn is_flat(&self) -> bool {
        self.flat.is_some()
    }

    fn add(&mut self, table: TableFile) -> Result<(), SourceError> {
        if let Some(other) = self.tables.iter().find(|other| other.kind == table.kind) {
            let message = format!(
                "{} also holds the {}: remove one of the two",
                other.census_key(),
                table.kind.plural()
            );
            return Err(SourceError::at(&FileLocation { file: table.name(), line: 0 }, message));
        }
        self.tables.push(table);
        Ok(())
    }

    /// The names of its sheets tell what they hold. The file's name tells it for the only sheet with a fitting header.
    fn add_workbook(&mut self, path: &Path) -> Result<(), SourceError> {
        let sheets = list_sheets(path)?;
        let table = |kind, sheet: &SheetSummary| TableFile {
            kind,
            path: path.to_owned(),
            sheet: Some(sheet.name.clone()),
            encoding: None,
        };
        let mut tables: Vec<_> =
            sheets.iter().filter_map(|sheet| Some(table(kind_of(&sheet.name)?, sheet))).collect();
        let mut others: Vec<_> = sheets.into_iter().filter(|sheet| kind_of(&sheet.name).is_none()).collect();
        let of_file = kind_of_file(path).filter(|kind| tables.iter().all(|table| table.kind != *kind));
        if let Some(kind) = of_file.filter(|_| !others.is_empty()) {
            let is_readable = |at: &usize| others.len() == 1 || is_table(&table(kind, &others[*at]));
            let [at] = (0..others.len()).filter(is_readable).collect::<Vec<_>>()[..] else {
                let message =
                    format!("the workbook has several sheets: name the one to read {:?}", table_name(kind));
                return Err(SourceError::in_file(path, message));
            };
            tables.push(table(kind, &others.remove(at)));
        }
        if !tables.is_empty() {
            self.unread.extend(others.into_iter().map(|sheet| (path.to_owned(), sheet)));
        }
        tables.into_iter().try_for_each(|table| self.add(table))
    }

    pub fn files(&self) -> impl Iterator<Item = &Path> {
        self.tables.iter().map(|table| table.path.as_path())
    }

    pub fn read<E: From<SourceError>>(
        &self,
        kinds: &[RecordKind],
        log: &Diagnostics,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        for (path, sheet) in &self.unread {
            let location = FileLocation { file: display_name(path), line: 0 };
            let name = sanitize(&sheet.name);
            if sheet.is_notes {
                log.ignored(&location, format!("the sheet {name:?}, which has only notes"));
            } else {
                log.lost(
                    &location,
                    format!("the sheet {name:?}, which the import doesn't know: rename or remove it"),
                );
            }
        }
        let is_old_export =
            self.tables.iter().any(|table| table.kind == RecordKind::Domain && table.is_old_export());
        for file in &self.tables {
            let table = self.table(file, !(is_old_export && file.is_old_export()));
            let no_handles = HashMap::new();
            let handles = match table.flat {
                Some(_) => self.handles.get_or_init(|| table.handles()).as_ref().map_err(Clone::clone)?,
                None => &no_handles,
            };

            if kinds.contains(&RecordKind::Contact) {
                table.registrants(handles, visit)?;
            }
            if kinds.contains(&file.kind) {
                table.objects(handles, log, visit)?;
            }
        }
        Ok(())
    }
}

fn list_sheets(path: &Path) -> Result<Vec<SheetSummary>, SourceError> {
    let sheets = spreadsheet::TableSource::path(path).and_then(spreadsheet::list_sheets);
    sheets.map_err(|error| SourceError::from_table(&display_name(path), error))
}

/// The name of the only sheet, or of the only one besides notes, or of the only one with a column for domains.
fn only_flat_sheet(path: &Path, sheets: &[SheetSummary]) -> Option<String> {
    let has_header = |sheet: &&SheetSummary| {
        let table = TableFile {
            kind: RecordKind::Domain,
            path: path.to_owned(),
            sheet: Some(sheet.name.clone()),
            encoding: None,
        };
        read::open(&table, FlatSheet::all_columns(), &[], true)
            .is_ok_and(|reader| reader.has("domain") || reader.has("name"))
    };
    let mut fitting = Vec::from_iter(sheets);
    if fitting.len() > 1 {
        fitting.retain(|sheet| !sheet.is_notes);
    }
    if fitting.len() > 1 {
        fitting.retain(has_header);
    }
    let [sheet] = fitting[..] else { return None };
    Some(sheet.name.clone())
}

fn has_other_tables_beside(path: &Path) -> bool {
    let folder = path.with_file_name(".");
    let is_other_table = |entry: &PathBuf| {
        list_input_files::has_extension(entry, &EXTENSIONS)
            && kind_of_file(entry).is_some_and(|kind| kind != RecordKind::Domain)
    };
    list_input_files::entries(&folder).is_ok_and(|entries| entries.iter().any(is_other_table))
}

/// Whether a sheet has the header of its kind.
fn is_table(table: &TableFile) -> bool {
    read::open(table, read::plain_columns(table.kind, &SourceDefaults::default()), &[], true).is_ok()
}

fn kind_of(name: &str) -> Option<RecordKind> {
    RecordKind::ALL
        .into_iter()
        .find(|kind| same_word(name, table_name(*kind)) || same_word(name, kind.plural()))
}

fn kind_of_file(path: &Path) -> Option<RecordKind> {
    kind_of(path.file_stem()?.to_str()?)
}
