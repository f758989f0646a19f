//! Reads the objects of one table.

use super::{
    cells_by_column::Cells,
    columns::{columns, object},
    day_month_order::DateOrder,
    find_table_files::TableFile,
};
use crate::{
    RecordError, RecordKind,
    census::{self, LineCensus},
    error::{FileLocation, SourceError},
    read_any_format::ParsedRecord,
    source_report::{Diagnostics, sanitize},
};
use spreadsheet::{ColumnSpec, TableLayout, TableReader};
use std::cell::LazyCell;

/// Reads up to the header. `has_nulls`: whether `NULL` means an empty cell.
pub(super) fn open(table: &TableFile, has_nulls: bool) -> Result<TableReader<'static>, SourceError> {
    let column = |(name, is_required)| {
        if is_required { ColumnSpec::required(name) } else { ColumnSpec::optional(name) }
    };
    let mut layout = TableLayout::new(columns(table.kind).into_iter().map(column).collect::<Vec<_>>());
    layout = layout.ignore_unknown_columns();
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

pub(super) fn objects<E: From<SourceError>>(
    table: &TableFile,
    has_nulls: bool,
    log: &Diagnostics,
    visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
) -> Result<(), E> {
    let kind = table.kind;
    let file = table.name();
    let part = table.census_key();
    let mut reader = open(table, has_nulls)?;

    let mut lines = match &table.sheet {
        _ if !log.is_enabled() => LineCensus::default(),
        Some(sheet) => LineCensus::from_sheet(&table.path, sheet)?,
        None => LineCensus::from_file(&table.path)?,
    };

    // The header is taken out before counting, because it is not a data line.
    lines.take(reader.header_line(), 1);
    log.found(&part, lines.count());
    log.skipped(&part, lines.take(0, reader.header_line()));

    let columns = reader.columns();
    let header = reader.header().to_vec();
    let key = if matches!(kind, RecordKind::Registrar | RecordKind::Contact) { "id" } else { "name" };
    if header.is_empty() {
        log.ignored(&FileLocation { file: file.clone(), line: 0 }, format!("{part}, which is empty"));
    }

    // Detection reads the file again, so it runs only if a date needs it.
    let order = LazyCell::new(|| open(table, has_nulls).ok().and_then(DateOrder::detect));
    let date_order = &|| *order;

    for row in reader.by_ref() {
        let line = row.as_ref().map_or_else(|error| error.line.unwrap_or(0), |row| row.line);
        let location = FileLocation { file: file.clone(), line };
        let mut span = 1;
        let object = match row {
            Err(error) if error.is_fatal => return Err(SourceError::from_table(&file, error).into()),
            Err(error) => Err(RecordError::Row(error)),
            Ok(row) => {
                // A line break in a value adds a line to a CSV file, but no row to a sheet.
                if log.is_enabled() && table.sheet.is_none() {
                    let known = columns.iter().map(|column| row.exact(column));
                    span = census::line_span(known.chain(row.ignored().map(|(_, value)| value)));
                }
                let names = row.ignored().filter_map(|(at, _)| header.get(at));
                for name in names.filter(|name| log.is_enabled() && !name.is_empty()) {
                    log.lost(
                        &location,
                        format!("values in the unknown column {:?} of {part}", sanitize(name)),
                    );
                }

                let object =
                    object(kind, &Cells { row: &row, columns: &columns, at: log.at(&location), date_order });
                object.map_err(|error| error.in_object(row.value(key)))
            }
        };

        log.read(&part, lines.take(line, span));
        visit(ParsedRecord { location, kind, object })?;
    }

    log.skipped(&part, reader.repeated_headers());
    // the notice without a line is about the other sheets, which the folder reports
    for notice in reader.notices() {
        let Some(line) = notice.line else { continue };
        log.table_notice(&FileLocation { file: file.clone(), line }, &notice);
    }
    Ok(())
}
