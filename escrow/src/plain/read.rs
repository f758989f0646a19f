//! Reads the objects of one table.

use super::{
    cells::Cells,
    columns::{columns, object},
    dates::Order,
    find::Table,
};
use crate::{
    Kind,
    audit::{Log, of_object, shown},
    census::{self, Lines},
    source::Found,
    trouble::{Place, Trouble},
};
use std::cell::LazyCell;
use table::{Column, Layout, Reader};

/// Reads up to the header. `has_nulls`: whether `NULL` means an empty cell.
pub(super) fn open(table: &Table, has_nulls: bool) -> Result<Reader<'static>, Trouble> {
    let column =
        |(name, is_required)| if is_required { Column::required(name) } else { Column::optional(name) };
    let mut layout = Layout::new(columns(table.kind).into_iter().map(column).collect::<Vec<_>>());
    layout = layout.ignore_unknown_columns();
    if has_nulls {
        layout = layout.nulls();
    }
    if let Some(sheet) = &table.sheet {
        layout = layout.sheet(sheet);
    }
    let reader = table::Source::path(&table.path).and_then(|source| Reader::new(source, &layout));
    reader.map_err(|error| Trouble::of_table(&table.name(), error))
}

pub(super) fn objects<E: From<Trouble>>(
    table: &Table,
    has_nulls: bool,
    log: &Log,
    each: &mut dyn FnMut(Found) -> Result<(), E>,
) -> Result<(), E> {
    let (kind, file, part) = (table.kind, table.name(), table.part());
    let mut reader = open(table, has_nulls)?;
    let mut lines = match &table.sheet {
        _ if !log.is_on() => Lines::default(),
        Some(sheet) => Lines::of_sheet(&table.path, sheet)?,
        None => Lines::of_file(&table.path)?,
    };
    lines.take(reader.header_line(), 1);
    log.found(&part, lines.count());
    log.skipped(&part, lines.take(0, reader.header_line()));
    let (columns, header) = (reader.columns(), reader.header().to_vec());
    let key = if matches!(kind, Kind::Registrar | Kind::Contact) { "id" } else { "name" };
    if header.is_empty() {
        log.ignored(&Place { file: file.clone(), line: 0 }, format!("{part}, which is empty"));
    }
    let order = LazyCell::new(|| open(table, has_nulls).ok().and_then(Order::of));
    let date_order = &|| *order;
    for row in reader.by_ref() {
        let line = row.as_ref().map_or_else(|error| error.line.unwrap_or(0), |row| row.line);
        let (place, mut span) = (Place { file: file.clone(), line }, 1);
        let object = match row {
            Err(error) if error.is_fatal => return Err(Trouble::of_table(&file, error).into()),
            Err(error) => Err(error.message),
            Ok(row) => {
                if log.is_on() && table.sheet.is_none() {
                    let known = columns.iter().map(|column| row.exact(column));
                    span = census::span(known.chain(row.ignored().map(|(_, value)| value)));
                }
                let names = row.ignored().filter_map(|(at, _)| header.get(at));
                for name in names.filter(|name| log.is_on() && !name.is_empty()) {
                    log.lost(&place, format!("values in the unknown column {:?} of {part}", shown(name)));
                }
                let object =
                    object(kind, &Cells { row: &row, columns: &columns, at: log.at(&place), date_order });
                object.map_err(|error| of_object(row.value(key), error))
            }
        };
        log.read(&part, lines.take(line, span));
        each(Found { place, kind, object })?;
    }
    log.skipped(&part, reader.repeated_headers());
    // the notice without a line is about the other sheets, which the folder reports
    for (line, what) in reader.notices().into_iter().filter_map(|notice| Some((notice.line?, notice.message)))
    {
        log.of_table(&Place { file: file.clone(), line }, &what);
    }
    Ok(())
}
