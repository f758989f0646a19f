//! Human-readable tables and key-value lists.

use crate::output::one_line;
use std::fmt::Write;
use unicode_width::UnicodeWidthStr;

/// Rows below a heading. Each column is as wide as its widest cell.
pub fn columns<const N: usize>(heading: [&str; N], rows: &[[String; N]]) -> String {
    table(&heading, rows)
}

/// The same for columns that are chosen at run time. Each row has a cell for each heading.
pub fn table<R: AsRef<[String]>>(heading: &[&str], rows: &[R]) -> String {
    let width = |i: usize| {
        let cells = rows.iter().map(|row| row.as_ref()[i].as_str());
        cells.chain([heading[i]]).map(|cell| one_line(cell).width()).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..heading.len()).map(width).collect();
    let mut out = String::new();
    write_line(&mut out, heading, &widths);
    for row in rows {
        write_line(&mut out, row.as_ref(), &widths);
    }
    out
}

fn write_line<C: AsRef<str>>(out: &mut String, cells: &[C], widths: &[usize]) {
    let start = out.len();
    for (cell, width) in cells.iter().zip(widths) {
        // `format!` would pad by characters, but a terminal gives some of them two columns, and others none.
        let text = one_line(cell.as_ref());
        let padding = " ".repeat(width - text.width());
        let _ = write!(out, "{text}{padding}  ");
    }
    out.truncate(start + out[start..].trim_end().len());
    out.push('\n');
}

/// `name  value` lines; names without a value are left out.
#[derive(Debug, Default)]
pub struct KeyValues {
    lines: Vec<(String, String)>,
}

impl KeyValues {
    #[must_use]
    pub fn with(mut self, name: &str, value: &(impl ToString + ?Sized)) -> KeyValues {
        self.lines.push((name.to_owned(), value.to_string()));
        self
    }

    #[must_use]
    pub fn with_optional(self, name: &'static str, value: Option<impl ToString>) -> KeyValues {
        match value {
            Some(value) => self.with(name, &value),
            None => self,
        }
    }

    /// One line per value. Only the first line has the name.
    #[must_use]
    pub fn with_each(
        mut self,
        name: &'static str,
        values: impl IntoIterator<Item = impl ToString>,
    ) -> KeyValues {
        for (i, value) in values.into_iter().enumerate() {
            self.lines.push((if i == 0 { name.to_owned() } else { String::new() }, value.to_string()));
        }
        self
    }

    pub fn text(&self) -> String {
        let width = self.lines.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
        self.lines.iter().fold(String::new(), |mut out, (name, value)| {
            let _ = writeln!(out, "{name:<width$}  {}", one_line(value));
            out
        })
    }
}

/// The value as text, or `-` if there is none.
pub fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned_without_trailing_spaces() {
        let rows = [["a".to_owned(), "äöü".to_owned()], ["long".to_owned(), String::new()]];
        assert_eq!(columns(["X", "Y"], &rows), "X     Y\na     äöü\nlong\n");
    }

    #[test]
    fn wide_and_combining_characters_keep_columns_aligned() {
        let rows = [["東京".to_owned(), "1".to_owned()], ["e\u{301}".to_owned(), "2".to_owned()]];
        assert_eq!(columns(["X", "Y"], &rows), "X     Y\n東京  1\ne\u{301}     2\n");
    }

    #[test]
    fn key_values_omit_missing_values() {
        let fields = KeyValues::default()
            .with("name", &1)
            .with_optional("none", None::<u8>)
            .with_each("ns", ["a", "b"]);
        assert_eq!(fields.text(), "name  1\nns    a\n      b\n");
    }
}
