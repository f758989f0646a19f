//! Parses domain names that a user typed into a field, or pasted from a file or a spreadsheet.

use crate::{components::Line, request_context::RequestContext};
use spreadsheet::{TableLayout, TableReader, TableSource};

/// The names in a text: the column of names if it is a table with a header, and otherwise all its words.
///
/// # Errors
/// A row of the table can't be read.
pub fn parse(ctx: &RequestContext, text: &str) -> Result<Vec<String>, Line> {
    let unreadable = |error: spreadsheet::Error| {
        ctx.t_args("names-unreadable", &[("why", error.to_string().into())]).into()
    };
    parse_column(text).unwrap_or_else(|| Ok(split_words(text))).map_err(unreadable)
}

fn parse_column(text: &str) -> Option<Result<Vec<String>, spreadsheet::Error>> {
    let layout = TableLayout::new([operations::label_list_columns::LABEL])
        .comments()
        .short_rows()
        .ignore_unknown_columns();
    let mut rows = TableReader::new(TableSource::text(text), &layout).ok()?.peekable();
    // "name" can be a word to check, so a header counts only above whole names, and with none before them
    let first_row = rows.peek()?.as_ref().map_or_else(|error| error.line, |row| Some(row.line))?;
    let first_name = text.lines().position(|line| line.contains('.') && !line.starts_with('#'))?;
    if first_name as u64 + 1 != first_row {
        return None;
    }
    Some(rows.filter_map(|row| row.map(|row| row.value("label").map(str::to_owned)).transpose()).collect())
}

fn split_words(text: &str) -> Vec<String> {
    let is_separator =
        |c: char| c.is_whitespace() || matches!(c, ',' | ';' | '|' | '"' | '\u{feff}' | '\u{200b}');
    let lines = text.split(['\n', '\r']).filter(|line| !line.trim_start().starts_with('#'));
    lines
        .flat_map(|line| line.split(is_separator))
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}
