//! The CSV exports of the registry system CoCCA; see `docs/SOURCES.md`.
//!
//! `Clients.csv` has the registrars. A row of `Domains.csv` has a domain with its name servers and its contacts' details,
//! so contacts and hosts are collected from those rows.

mod columns;
mod contacts;
mod hosts;
mod objects;

use crate::{
    Kind, Object,
    audit::{Log, of_object, shown},
    census::{self, Lines},
    folder,
    source::Found,
    trouble::{Place, Trouble, name},
};
use columns::Table;
use std::path::{Path, PathBuf};
use table::{Column, Layout, Reader, Row};

/// A folder with an export.
#[derive(Debug)]
pub(crate) struct Export {
    files: Vec<(Table, PathBuf)>,
}

type Each<'e, E> = &'e mut dyn FnMut(Found) -> Result<(), E>;

impl Export {
    /// `None` if these files of a folder are no export of CoCCA. The header of `Domains.csv` tells.
    pub fn find(entries: &[PathBuf]) -> Option<Export> {
        let file = |table: Table| {
            let is_it = |path: &&PathBuf| folder::file_name(path).eq_ignore_ascii_case(table.file_name());
            Some((table, entries.iter().filter(|path| path.is_file()).find(is_it)?.clone()))
        };
        let export = Export { files: Table::ALL.into_iter().filter_map(file).collect() };
        let markers = ["registrar_id", "registrant_contact_id", "NameServer_1"].map(Column::optional);
        let reader =
            open(export.path(Table::Domains)?, &Layout::new(markers).ignore_unknown_columns()).ok()?;
        let has_more = reader.columns().len() > 1 || export.path(Table::Clients).is_some();
        // an empty file has no header, and counts as having every column
        (!reader.header().is_empty() && reader.has("registrar_id") && has_more).then_some(export)
    }

    pub fn files(&self) -> impl Iterator<Item = &Path> {
        self.files.iter().map(|(_, path)| path.as_path())
    }

    fn path(&self, table: Table) -> Option<&Path> {
        self.files.iter().find(|(own, _)| *own == table).map(|(_, path)| path.as_path())
    }

    pub fn read<E: From<Trouble>>(&self, kinds: &[Kind], log: &Log, each: Each<'_, E>) -> Result<(), E> {
        for kind in Kind::ALL.into_iter().filter(|kind| kinds.contains(kind)) {
            match kind {
                Kind::Registrar => self.registrars(log, each)?,
                Kind::Reserved => {}
                Kind::Contact => contacts::read(self, log, each)?,
                Kind::Host => hosts::read(self, log, each)?,
                Kind::Domain => self.domains(log, each)?,
            }
        }
        Ok(())
    }

    fn registrars<E: From<Trouble>>(&self, log: &Log, each: Each<'_, E>) -> Result<(), E> {
        self.rows(Table::Clients, log, &mut |place, row| {
            let object = row.and_then(|row| {
                objects::registrar(&row, &place, log).map_err(|error| of_object(row.value("Login"), error))
            });
            let object = object.map(|registrar| Object::Registrar(Box::new(registrar)));
            each(Found { place, kind: Kind::Registrar, object })
        })
    }

    fn domains<E: From<Trouble>>(&self, log: &Log, each: Each<'_, E>) -> Result<(), E> {
        if let Some(path) = self.path(Table::Domains) {
            let what = "new ROIDs, and no authInfo, grace periods or DS records (except in a column ds): CoCCA exports none";
            log.assumed(&Place { file: name(path), line: 0 }, what);
        }
        self.rows(Table::Domains, log, &mut |place, row| {
            let object = row.and_then(|row| {
                objects::domain(&row, &place, log).map_err(|error| of_object(row.value("name"), error))
            });
            each(Found {
                place,
                kind: Kind::Domain,
                object: object.map(|domain| Object::Domain(Box::new(domain))),
            })
        })
    }

    /// Gives `each` the rows of `Domains.csv` that have a registrar, with that registrar. [`Export::domains`] reports the
    /// others.
    fn sponsored_rows<E: From<Trouble>>(
        &self,
        mut each: impl FnMut(Place, &Row, &str) -> Result<(), E>,
    ) -> Result<(), E> {
        self.rows(Table::Domains, &Log::default(), &mut |place, row| {
            let Ok(row) = row else { return Ok(()) };
            row.value("registrar_id").map_or(Ok(()), |registrar| each(place, &row, registrar))
        })
    }

    /// Gives `each` the rows of a file, if the export has it, and accounts for its lines and unknown columns.
    fn rows<E: From<Trouble>>(&self, table: Table, log: &Log, each: EachRow<'_, E>) -> Result<(), E> {
        let Some(path) = self.path(table) else { return Ok(()) };
        let (file, part) = (name(path), folder::file_name(path));
        let mut reader = open(path, &table.layout())?;
        let mut lines = if log.is_on() { Lines::of_file(path)? } else { Lines::default() };
        lines.take(reader.header_line(), 1);
        log.found(&part, lines.count());
        log.skipped(&part, lines.take(0, reader.header_line()));
        let (columns, header) = (reader.columns(), reader.header().to_vec());
        for row in reader.by_ref() {
            let line = row.as_ref().map_or_else(|error| error.line.unwrap_or(0), |row| row.line);
            let (place, mut span) = (Place { file: file.clone(), line }, 1);
            match &row {
                Err(error) if error.is_fatal => return Err(Trouble::at(&place, &error.message).into()),
                Ok(row) if log.is_on() => {
                    let known = columns.iter().map(|column| row.exact(column));
                    span = census::span(known.chain(row.ignored().map(|(_, value)| value)));
                    // the reader has its own notice for columns without a name
                    let names = row.ignored().filter_map(|(at, _)| header.get(at));
                    for name in names.filter(|name| !name.is_empty()) {
                        log.lost(&place, unknown_column(name));
                    }
                }
                _ => {}
            }
            log.read(&part, lines.take(line, span));
            each(place, row.map_err(|error| error.message))?;
        }
        log.skipped(&part, reader.repeated_headers());
        for notice in reader.notices() {
            log.of_table(&Place { file: file.clone(), line: notice.line.unwrap_or(0) }, &notice.message);
        }
        Ok(())
    }
}

/// Takes a row, or the reason why it can't be read.
type EachRow<'e, E> = &'e mut dyn FnMut(Place, Result<Row, String>) -> Result<(), E>;

fn open(path: &Path, layout: &Layout) -> Result<Reader<'static>, Trouble> {
    let reader = table::Source::path(path).and_then(|source| Reader::new(source, layout));
    reader.map_err(|error| Trouble::of_table(&name(path), error))
}

fn unknown_column(name: &str) -> String {
    format!(
        "values in the column {:?}, which the import doesn't know: remove it if they may be lost",
        shown(name)
    )
}
