//! The DNL and the SMD revocation list (RFC 9361 sections 6.1 and 6.2).

use registry::{
    Timestamp,
    clearinghouse::{ListContent, ListEntry, TmchList, is_smd_id},
};
use std::collections::BTreeMap;

/// The largest list, in bytes.
pub const LIST_BYTES_MAX: usize = 64 << 20;
/// More than any valid line has.
const CELLS_MAX: usize = 16;

/// A fault in one of the Clearinghouse's CSV files.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: expected {expected}")]
pub struct CsvError {
    pub line: usize,
    pub expected: &'static str,
}

/// A line that is not empty. No value in these files has a comma, a quote or a line break.
#[derive(Default)]
pub(crate) struct Row<'a> {
    line: usize,
    pub(crate) cells: Vec<&'a str>,
}

impl Row<'_> {
    pub(crate) fn expected(&self, expected: &'static str) -> CsvError {
        CsvError { line: self.line, expected }
    }

    pub(crate) fn time(&self, cell: &str) -> Result<Timestamp, CsvError> {
        // A date alone is what is left of a line that was cut off.
        let time = Timestamp::parse(cell).filter(|_| cell.contains(':'));
        time.ok_or(self.expected("a time such as 2027-03-07T12:00:00.0Z"))
    }
}

/// The first line of a file, and the lines below its header.
pub(crate) fn split<'a>(
    bytes: &'a [u8],
    header: &'static str,
) -> Result<(Row<'a>, impl Iterator<Item = Row<'a>>), CsvError> {
    let text = str::from_utf8(bytes).map_err(|error| CsvError {
        line: bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count(),
        expected: "text in UTF-8",
    })?;
    let lines = decoding::without_bom(text).lines().zip(1..).filter(|(text, _)| !text.trim().is_empty());
    let mut rows = lines.map(|(text, line)| Row {
        line,
        cells: text.splitn(CELLS_MAX, ',').map(|cell| cell.trim().trim_matches('"')).collect(),
    });

    let first = rows.next().unwrap_or_default();
    let second = rows.next().unwrap_or(Row { line: 2, cells: Vec::new() });
    if !second.cells.join(",").eq_ignore_ascii_case(header) {
        return Err(second.expected(header));
    }
    Ok((first, rows))
}

/// Reads a DNL or an SMD revocation list.
///
/// # Errors
/// The first bad line. No part of such a list may be used.
pub fn parse_list(list: TmchList, bytes: &[u8]) -> Result<ListContent, CsvError> {
    let is_dnl = list == TmchList::Dnl;
    let header = if is_dnl { "DNL,lookup-key,insertion-datetime" } else { "smd-id,insertion-datetime" };
    let (first, rows) = split(bytes, header)?;
    let ["1", created] = first.cells[..] else {
        return Err(first.expected("the version 1 and the list's creation time"));
    };
    let created = first.time(created)?;

    let mut entries = BTreeMap::<String, ListEntry>::new();
    for row in rows {
        let (key, lookup_key, inserted) = match row.cells[..] {
            [label, key, at] if is_dnl && is_word(label, 63, b"-") && is_word(key, 128, b"/-_=+") => {
                (label, key, at)
            }
            [id, at] if !is_dnl && is_smd_id(id) => (id, "", at),
            _ if is_dnl => return Err(row.expected("an A-label, a lookup key and a time")),
            _ => return Err(row.expected("an SMD ID such as 1-2, and a time")),
        };
        let inserted = row.time(inserted)?;

        // Of repeated lines the earliest counts, because a label needs no notice during its first day.
        let key = key.to_ascii_lowercase();
        if entries.get(&key).is_none_or(|other| inserted < other.inserted) {
            entries.insert(key, ListEntry { lookup_key: lookup_key.to_owned(), inserted });
        }
    }
    if is_dnl && entries.is_empty() {
        return Err(CsvError { line: 3, expected: "at least one label" });
    }
    Ok(ListContent { list, created, next_update: None, entries })
}

fn is_word(text: &str, max: usize, others: &[u8]) -> bool {
    (1..=max).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || others.contains(&b))
}
