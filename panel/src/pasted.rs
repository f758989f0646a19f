//! Names that somebody typed into a field, or pasted from a file or a spreadsheet.

use crate::{ask::Ask, part::Line};
use table::{Layout, Reader, Source};

/// The names in a text: the column of names if it is a table with a header, and otherwise all its words.
///
/// # Errors
/// A row of the table can't be read.
pub fn names(ask: &Ask, text: &str) -> Result<Vec<String>, Line> {
    let unreadable =
        |error: table::Error| ask.tell("names-unreadable", &[("why", error.to_string().into())]).into();
    column(text).unwrap_or_else(|| Ok(words(text))).map_err(unreadable)
}

fn column(text: &str) -> Option<Result<Vec<String>, table::Error>> {
    let layout = Layout::new([admin::lists::LABEL]).comments().short_rows().ignore_unknown_columns();
    let mut rows = Reader::new(Source::text(text), &layout).ok()?.peekable();
    // "name" can be a word to check, so a header counts only above whole names, and with none before them
    let first_row = rows.peek()?.as_ref().map_or_else(|error| error.line, |row| Some(row.line))?;
    let first_name = text.lines().position(|line| line.contains('.') && !line.starts_with('#'))?;
    if first_name as u64 + 1 != first_row {
        return None;
    }
    Some(rows.filter_map(|row| row.map(|row| row.value("label").map(str::to_owned)).transpose()).collect())
}

fn words(text: &str) -> Vec<String> {
    let is_between =
        |c: char| c.is_whitespace() || matches!(c, ',' | ';' | '|' | '"' | '\u{feff}' | '\u{200b}');
    let lines = text.split(['\n', '\r']).filter(|line| !line.trim_start().starts_with('#'));
    lines.flat_map(|line| line.split(is_between)).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
