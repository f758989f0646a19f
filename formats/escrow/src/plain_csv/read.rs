//! Reads the objects of one table.

use super::{
    cells_by_column::Cells,
    columns::{columns, object},
    find_table_files::TableFile,
    flat_sheet::FlatSheet,
    registrant_handles::{Fingerprint, FirstDomains},
};
use crate::{
    ObjectRecord, RecordError, RecordKind, SourceDefaults, canonical_name,
    census::{self, LineCensus},
    error::{FileLocation, SourceError},
    read_any_format::ParsedRecord,
    source_report::{Diagnostics, sanitize},
};
use spreadsheet::{ColumnChoice, ColumnSpec, TableLayout, TableReader};
use std::{
    cell::LazyCell,
    collections::{HashMap, HashSet},
};

const DATE_COLUMNS: [&str; 7] = [
    "expiry",
    "created",
    "updated",
    "transferred",
    "transfer_requested",
    "transfer_answer_at",
    "transfer_expiry",
];

/// A table, and how to read it.
pub(super) struct Table<'t> {
    pub file: &'t TableFile,
    /// Whether `NULL` means an empty cell.
    pub has_nulls: bool,
    pub defaults: &'t SourceDefaults,
    /// Only for a table of domains.
    pub flat: Option<FlatSheet>,
}

/// Takes a row, or the reason why it can't be read.
type RowVisitor<'v, E> = &'v mut dyn FnMut(&FileLocation, Result<&Cells<'_>, RecordError>) -> Result<(), E>;

/// Reads up to the header.
pub(super) fn open(
    table: &TableFile,
    columns: Vec<ColumnSpec>,
    choices: &[ColumnChoice],
    has_nulls: bool,
) -> Result<TableReader<'static>, SourceError> {
    let mut layout =
        TableLayout::new(columns).choose(choices).ignore_unknown_columns().encoding(table.encoding);
    if has_nulls {
        layout = layout.nulls();
    }
    if let Some(sheet) = &table.sheet {
        layout = layout.sheet(sheet);
    }
    let reader =
        spreadsheet::TableSource::path(&table.path).and_then(|source| TableReader::new(source, &layout));
    reader.map_err(|error| SourceError::from_table(&table.name(), error))
}

/// The columns of a table that is no flat sheet.
pub(super) fn plain_columns(kind: RecordKind, defaults: &SourceDefaults) -> Vec<ColumnSpec> {
    let column = |(name, is_required): (&'static str, bool)| {
        let has_default = name == "registrar" && defaults.registrar.is_some();
        if is_required && !has_default { ColumnSpec::required(name) } else { ColumnSpec::optional(name) }
    };
    columns(kind).into_iter().map(column).collect()
}

impl Table<'_> {
    /// `handles`: those of a flat sheet's registrants.
    pub fn objects<E: From<SourceError>>(
        &self,
        handles: &HashMap<Fingerprint, String>,
        log: &Diagnostics,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        let kind = self.file.kind;
        let read = |row: &Cells<'_>| -> Result<ObjectRecord, RecordError> {
            let mut object = object(kind, row)?;
            if let (ObjectRecord::Domain(domain), Some(flat)) = (&mut object, &self.flat)
                && let Some(registrant) = flat.registrant(row)?
            {
                domain.registrant = handles.get(&Fingerprint::of(&registrant)).cloned();
            }
            Ok(object)
        };
        self.rows(log, &mut |location, row| {
            let object =
                row.and_then(|row| read(row).map_err(|error| error.in_object(row.row.value(row.key))));
            visit(ParsedRecord { location: location.clone(), kind, object })
        })
    }

    /// Gives each registrant of a flat sheet its handle.
    pub fn handles(&self) -> Result<HashMap<Fingerprint, String>, SourceError> {
        let Some(flat) = self.flat.filter(|flat| flat.has_registrants) else { return Ok(HashMap::new()) };
        let mut first = FirstDomains::default();
        self.rows::<SourceError>(&Diagnostics::default(), &mut |_, row| {
            if let Ok(row) = row
                && let Ok(Some(registrant)) = flat.registrant(row)
                && let Some(domain) = row.row.value(row.key)
            {
                first.add(Fingerprint::of(&registrant), canonical_name(domain));
            }
            Ok(())
        })?;
        Ok(first.into_handles())
    }

    /// Gives `visit` each registrant of a flat sheet once. A row that can't be read is reported as a domain.
    pub fn registrants<E: From<SourceError>>(
        &self,
        handles: &HashMap<Fingerprint, String>,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        let Some(flat) = self.flat.filter(|flat| flat.has_registrants) else { return Ok(()) };
        let mut seen = HashSet::new();
        self.rows(&Diagnostics::default(), &mut |location, row| {
            let Ok(Some(mut contact)) = row.and_then(|row| flat.registrant(row)) else { return Ok(()) };
            if contact.past.registrar.is_empty() {
                return Ok(());
            }
            let fingerprint = Fingerprint::of(&contact);
            let Some(handle) = handles.get(&fingerprint) else { return Ok(()) };
            if !seen.insert(fingerprint) {
                return Ok(());
            }

            contact.id.clone_from(handle);
            let object = Ok(ObjectRecord::Contact(Box::new(contact)));
            visit(ParsedRecord { location: location.clone(), kind: RecordKind::Contact, object })
        })
    }

    pub fn open(&self) -> Result<TableReader<'static>, SourceError> {
        let choices = &self.defaults.columns;
        let Some(flat) = self.flat else {
            return open(self.file, plain_columns(self.file.kind, self.defaults), choices, self.has_nulls);
        };

        let reader = open(self.file, flat.columns(), choices, self.has_nulls)?;
        let location = FileLocation { file: self.file.name(), line: reader.header_line() };
        if ["domain", "name", "registrant_name"].iter().all(|column| reader.has(column)) {
            let message = "beside \"domain\", the column \"name\" has the registrant's name, but so has another \
                           (registrant_name, holder or owner): remove one, or rename it to registrant_org";
            return Err(SourceError::at(&location, message));
        }

        let defaults = self.defaults;
        let needed = [("registrar", defaults.registrar.is_some()), ("expiry", defaults.expiry.is_some())];
        for (column, has_default) in needed {
            if !has_default && !reader.has(column) {
                let message = format!(
                    "the header lacks the column {column:?}: add it, name the one that is meant with --column {column}=TITLE, or give --default-{column}"
                );
                return Err(SourceError::at(&location, message));
            }
        }
        Ok(reader)
    }

    /// The column that names the object of a row.
    fn key(&self) -> &'static str {
        match (self.flat, self.file.kind) {
            (Some(flat), _) => flat.domain_column,
            (None, RecordKind::Registrar | RecordKind::Contact) => "id",
            (None, _) => "name",
        }
    }

    /// Gives `visit` all rows, and accounts for the table's lines and unknown columns.
    fn rows<E: From<SourceError>>(&self, log: &Diagnostics, visit: RowVisitor<'_, E>) -> Result<(), E> {
        let table = self.file;
        let file = table.name();
        let part = table.census_key();
        let mut reader = self.open()?;

        let mut lines = match &table.sheet {
            _ if !log.is_enabled() => LineCensus::default(),
            Some(sheet) => LineCensus::from_sheet(&table.path, sheet)?,
            None => LineCensus::from_file(&table.path, table.encoding)?,
        };

        // The header is taken out before counting, because it is not a data line.
        lines.take(reader.header_line(), 1);
        log.found(&part, lines.count());
        log.skipped(&part, lines.take(0, reader.header_line()));

        let columns = reader.columns();
        let header = reader.header().to_vec();
        let key = self.key();
        if header.is_empty() {
            log.ignored(&FileLocation { file: file.clone(), line: 0 }, format!("{part}, which is empty"));
        }

        // Detection reads the file again, so it runs only if a date needs it.
        let order = LazyCell::new(|| self.open().ok()?.date_order(&DATE_COLUMNS));
        let date_order = &|| *order;

        for row in reader.by_ref() {
            let line = row.as_ref().map_or_else(|error| error.line.unwrap_or(0), |row| row.line);
            let location = FileLocation { file: file.clone(), line };
            let row = match row {
                Ok(row) => row,
                Err(error) if error.is_fatal => return Err(SourceError::from_table(&file, error).into()),
                Err(error) => {
                    log.read(&part, lines.take(line, 1));
                    visit(&location, Err(RecordError::Row(error)))?;
                    continue;
                }
            };

            // A line break in a value adds a line to a CSV file, but no row to a sheet.
            let mut span = 1;
            if log.is_enabled() && table.sheet.is_none() {
                let known = columns.iter().map(|column| row.exact(column));
                span = census::line_span(known.chain(row.ignored().map(|(_, value)| value)));
            }
            log.read(&part, lines.take(line, span));

            let names = row.ignored().filter_map(|(at, _)| header.get(at));
            for name in names
                .filter(|name| log.is_enabled() && !name.is_empty() && !self.defaults.ignores_column(name))
            {
                log.lost(&location, format!("values in the unknown column {:?} of {part}", sanitize(name)));
            }

            let at = log.at(&location);
            let cells = Cells { row: &row, columns: &columns, key, defaults: self.defaults, at, date_order };
            visit(&location, Ok(&cells))?;
        }

        log.skipped(&part, reader.repeated_headers());
        // the notice without a line is about the other sheets, which the folder reports
        for notice in reader.notices() {
            let Some(line) = notice.line else { continue };
            log.table_notice(&FileLocation { file: file.clone(), line }, &notice);
        }
        Ok(())
    }
}
