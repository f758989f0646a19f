//! The CSV exports of the registry system CoCCA; see `docs/reference/import-files.md`.
//!
//! `Clients.csv` has the registrars. A row of `Domains.csv` has a domain with its name servers and its contacts' details,
//! so contacts and hosts are collected from those rows.

mod column_names;
mod contacts;
mod hosts;
mod rows_to_objects;

use crate::{
    ObjectRecord, RecordError, RecordKind, SourceDefaults,
    census::{self, LineCensus},
    error::{FileLocation, SourceError, display_name},
    list_input_files,
    read_any_format::ParsedRecord,
    source_report::{Diagnostics, sanitize},
};
use column_names::CoccaTable;
use decoding::Encoding;
use spreadsheet::{ColumnSpec, TableLayout, TableReader, TableRow};
use std::{
    cell::LazyCell,
    path::{Path, PathBuf},
};

/// A folder with an export.
#[derive(Debug)]
pub(crate) struct CoccaExport {
    files: Vec<(CoccaTable, PathBuf)>,
    encoding: Option<Encoding>,
    pub defaults: SourceDefaults,
    /// Whether a zone file supplies the glue and the DS records, which CoCCA doesn't export.
    pub has_zone: bool,
}

type Visitor<'e, E> = &'e mut dyn FnMut(ParsedRecord) -> Result<(), E>;

impl CoccaExport {
    /// `None` if these files of a folder are no export of CoCCA. The header of `Domains.csv` tells.
    pub fn find(entries: &[PathBuf], encoding: Option<Encoding>) -> Option<CoccaExport> {
        let file = |table: CoccaTable| {
            let has_table_name =
                |path: &&PathBuf| list_input_files::file_name(path).eq_ignore_ascii_case(table.as_str());
            Some((table, entries.iter().filter(|path| path.is_file()).find(has_table_name)?.clone()))
        };
        let files = CoccaTable::ALL.into_iter().filter_map(file).collect();
        let export = CoccaExport { files, encoding, defaults: SourceDefaults::default(), has_zone: false };
        let markers = ["registrar_id", "registrant_contact_id", "NameServer_1"].map(ColumnSpec::optional);
        let reader = open(
            export.path(CoccaTable::Domains)?,
            &TableLayout::new(markers).ignore_unknown_columns().encoding(encoding),
        )
        .ok()?;
        let has_more = reader.columns().len() > 1 || export.path(CoccaTable::Clients).is_some();
        // an empty file has no header, and counts as having every column
        (!reader.header().is_empty() && reader.has("registrar_id") && has_more).then_some(export)
    }

    pub fn files(&self) -> impl Iterator<Item = &Path> {
        self.files.iter().map(|(_, path)| path.as_path())
    }

    /// Reads each file up to its header.
    pub fn readers(&self) -> Result<Vec<TableReader<'static>>, SourceError> {
        self.files.iter().map(|(table, path)| open(path, &self.layout(*table))).collect()
    }

    fn layout(&self, table: CoccaTable) -> TableLayout {
        table.layout().encoding(self.encoding).choose(&self.defaults.columns)
    }

    fn path(&self, table: CoccaTable) -> Option<&Path> {
        self.files.iter().find(|(listed, _)| *listed == table).map(|(_, path)| path.as_path())
    }

    pub fn read<E: From<SourceError>>(
        &self,
        kinds: &[RecordKind],
        log: &Diagnostics,
        visit: Visitor<'_, E>,
    ) -> Result<(), E> {
        for kind in RecordKind::ALL.into_iter().filter(|kind| kinds.contains(kind)) {
            match kind {
                RecordKind::Registrar => self.registrars(log, visit)?,
                RecordKind::Reserved => {}
                RecordKind::Contact => contacts::read(self, log, visit)?,
                RecordKind::Host => hosts::read(self, log, visit)?,
                RecordKind::Domain => self.domains(log, visit)?,
            }
        }
        Ok(())
    }

    fn registrars<E: From<SourceError>>(&self, log: &Diagnostics, visit: Visitor<'_, E>) -> Result<(), E> {
        self.rows(CoccaTable::Clients, log, &mut |location, row| {
            let object = row.and_then(|row| {
                rows_to_objects::registrar(&row, &location, log)
                    .map_err(|error| error.in_object(row.value("Login")))
            });
            let object = object.map(|registrar| ObjectRecord::Registrar(Box::new(registrar)));
            visit(ParsedRecord { location, kind: RecordKind::Registrar, object })
        })
    }

    fn domains<E: From<SourceError>>(&self, log: &Diagnostics, visit: Visitor<'_, E>) -> Result<(), E> {
        if let Some(path) = self.path(CoccaTable::Domains) {
            let message = if self.has_zone {
                "new ROIDs, and no authInfo or grace periods: CoCCA exports none"
            } else {
                "new ROIDs, and no authInfo, grace periods or DS records (except in a column ds): CoCCA exports none"
            };
            log.assumed(&FileLocation { file: display_name(path), line: 0 }, message);
        }
        let date_order = LazyCell::new(|| {
            let reader = open(self.path(CoccaTable::Domains)?, &self.layout(CoccaTable::Domains)).ok()?;
            reader.date_order(&["create_date", "expiry_date"])
        });
        self.rows(CoccaTable::Domains, log, &mut |location, row| {
            let object = row.and_then(|row| {
                rows_to_objects::domain(&row, &self.defaults, &|| *date_order, &location, log)
                    .map_err(|error| error.in_object(row.value("name")))
            });
            visit(ParsedRecord {
                location,
                kind: RecordKind::Domain,
                object: object.map(|domain| ObjectRecord::Domain(Box::new(domain))),
            })
        })
    }

    /// Gives `visit` the rows of `Domains.csv` that have a registrar, with that registrar. [`CoccaExport::domains`] reports the
    /// others.
    fn sponsored_rows<E: From<SourceError>>(
        &self,
        mut visit: impl FnMut(FileLocation, &TableRow, &str) -> Result<(), E>,
    ) -> Result<(), E> {
        self.rows(CoccaTable::Domains, &Diagnostics::default(), &mut |location, row| {
            let Ok(row) = row else { return Ok(()) };
            let registrar = row.value("registrar_id").or(self.defaults.registrar.as_deref());
            registrar.map_or(Ok(()), |registrar| visit(location, &row, registrar))
        })
    }

    /// Gives `visit` the rows of a file, if the export has it, and accounts for its lines and unknown columns.
    fn rows<E: From<SourceError>>(
        &self,
        table: CoccaTable,
        log: &Diagnostics,
        visit: RowVisitor<'_, E>,
    ) -> Result<(), E> {
        let Some(path) = self.path(table) else { return Ok(()) };
        let file = display_name(path);
        let part = list_input_files::file_name(path);
        let mut reader = open(path, &self.layout(table))?;

        let mut lines = if log.is_enabled() {
            LineCensus::from_file(path, self.encoding)?
        } else {
            LineCensus::default()
        };

        // The header is taken out before counting, because it is not a data line.
        lines.take(reader.header_line(), 1);
        log.found(&part, lines.count());
        log.skipped(&part, lines.take(0, reader.header_line()));

        let columns = reader.columns();
        let header = reader.header().to_vec();
        for row in reader.by_ref() {
            let line = row.as_ref().map_or_else(|error| error.line.unwrap_or(0), |row| row.line);
            let location = FileLocation { file: file.clone(), line };
            let mut span = 1;
            match &row {
                Err(error) if error.is_fatal => return Err(SourceError::at(&location, &error.message).into()),
                Ok(row) if log.is_enabled() => {
                    let known = columns.iter().map(|column| row.exact(column));

                    // A quoted value can contain line breaks, so one row may account for several lines.
                    span = census::line_span(known.chain(row.ignored().map(|(_, value)| value)));
                    // the reader has its own notice for columns without a name
                    let names = row.ignored().filter_map(|(at, _)| header.get(at));
                    for name in names.filter(|name| !name.is_empty() && !self.defaults.ignores_column(name)) {
                        log.lost(&location, unknown_column(name));
                    }
                }
                _ => {}
            }

            log.read(&part, lines.take(line, span));
            visit(location, row.map_err(RecordError::Row))?;
        }

        log.skipped(&part, reader.repeated_headers());
        for notice in reader.notices() {
            log.table_notice(&FileLocation { file: file.clone(), line: notice.line.unwrap_or(0) }, &notice);
        }
        Ok(())
    }
}

/// Takes a row, or the reason why it can't be read.
type RowVisitor<'e, E> = &'e mut dyn FnMut(FileLocation, Result<TableRow, RecordError>) -> Result<(), E>;

fn open(path: &Path, layout: &TableLayout) -> Result<TableReader<'static>, SourceError> {
    let reader = spreadsheet::TableSource::path(path).and_then(|source| TableReader::new(source, layout));
    reader.map_err(|error| SourceError::from_table(&display_name(path), error))
}

fn unknown_column(name: &str) -> String {
    format!(
        "values in the column {:?}, which the import doesn't know: remove it if they may be lost",
        sanitize(name)
    )
}
