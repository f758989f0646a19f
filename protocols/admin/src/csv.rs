//! The CSV of lists, payments and manual entries: RFC 4180, with comments, empty lines and an optional heading. People
//! edit these files, so each row keeps its line, and a stray quote is a mistake instead of swallowing the rows after it.

const QUOTES: &str = "the quotes don't match: put them around a whole value, and double those inside it";
const SEPARATOR: &str = "separate the values with commas, not with semicolons or tabs";

/// The cells of a row, or what is wrong with it.
pub type Row<const N: usize> = Result<[String; N], &'static str>;

/// Each row with its line, counted from 1. Missing cells are empty, and the last cell takes the rest of its line.
pub fn rows<const N: usize>(text: &str, heading: [&str; N]) -> Vec<(usize, Row<N>)> {
    // spreadsheets begin with a byte order mark, and some end their lines with CR alone
    let text = if text.contains('\n') { text.to_owned() } else { text.replace('\r', "\n") };
    let (mut left, mut line, mut rows) = (text.trim_start_matches('\u{feff}'), 1, Vec::new());
    while !left.is_empty() {
        let (first, mut rest) = left.split_once('\n').unwrap_or((left, ""));
        if !first.trim().trim_matches(',').is_empty() && !first.starts_with('#') {
            let found = row::<N>(left);
            rest = found.as_ref().map_or(rest, |(_, after)| *after);
            let cells = found.map(|(cells, _)| cells).ok_or(QUOTES);
            let has_other_separator =
                first.split(',').next().is_some_and(|cell| cell.trim().contains([';', '\t']));
            rows.push((line, if has_other_separator { Err(SEPARATOR) } else { cells }));
        }
        line += left[..left.len() - rest.len()].matches('\n').count();
        left = rest;
    }
    // "label" can be a label, so it takes two cells to tell a heading
    if let Some((_, Ok(first))) = rows.first()
        && first.iter().zip(heading).take(2).all(|(cell, name)| cell.eq_ignore_ascii_case(name))
    {
        drop(rows.remove(0));
    }
    rows
}

/// The first row, and the text after it. Missing cells are empty. The last one needs no quotes for its commas.
fn row<const N: usize>(mut text: &str) -> Option<([String; N], &str)> {
    let mut cells = [const { String::new() }; N];
    for (n, into) in cells.iter_mut().enumerate() {
        let ends: &[char] = if n + 1 == N { &['\n'] } else { &['\n', ','] };
        (*into, text) = cell(text, ends)?;
        text = text.strip_prefix(',').unwrap_or(text);
    }
    Some((cells, text.strip_prefix('\n').unwrap_or(text)))
}

/// The first cell, and the text from its end on.
fn cell<'t>(text: &'t str, ends: &[char]) -> Option<(String, &'t str)> {
    let (mut parts, mut rest) = (Vec::new(), text.trim_start_matches(' '));
    while let Some(opened) = rest.strip_prefix('"') {
        let (part, after) = opened.split_once('"')?;
        parts.push(part);
        rest = after;
    }
    let (bare, rest) = rest.split_at(rest.find(ends).unwrap_or(rest.len()));
    if parts.is_empty() {
        return Some((bare.trim().to_owned(), rest));
    }
    bare.trim().is_empty().then(|| (parts.join("\""), rest))
}

/// Writes a row, so that reading it gives the same cells.
pub fn line<const N: usize>(cells: [&str; N]) -> String {
    let quote = |cell: &str| match cell.contains([',', '"', '\n', '\r']) || cell.trim() != cell {
        true => format!("\"{}\"", cell.replace('"', "\"\"")),
        false => cell.to_owned(),
    };
    cells.map(quote).join(",") + "\n"
}
