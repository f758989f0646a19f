//! Reads a pasted list of domains with their authInfo. A code can look like a name, so errors have only a line's number.

use crate::values::Secret;
use registry::{DomainName, types::idn};
use spreadsheet::{ColumnSpec, TableLayout, TableReader, TableSource, same_word};
use std::collections::BTreeSet;

/// The first word of a row of column titles.
const TITLES: &[&str] = &["domain", "domain name", "name", "fqdn"];
const CODE_TITLES: &[&str] = &[
    "authinfo",
    "authinfo code",
    "auth code",
    "authorization code",
    "transfer code",
    "transfer key",
    "epp code",
    "epp key",
    "password",
    "pw",
    "token",
];
const COLUMNS: [ColumnSpec; 2] =
    [ColumnSpec::required("domain").aliases(TITLES), ColumnSpec::required("code").aliases(CODE_TITLES)];

/// A line of a list of transfers.
#[derive(Clone, Debug)]
pub struct TransferLine {
    /// The first line has the number 1.
    pub number: usize,
    /// It may be a misplaced code, so show it only if it is registered.
    pub name: DomainName,
    pub code: Secret,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransferListError {
    #[error("line {0} must have a domain, and then its authInfo")]
    Unreadable(usize),
    /// Several codes for one name would be several guesses.
    #[error("line {0} repeats a domain")]
    Repeated(usize),
}

/// Each line has a name, a separator and a code. The code is the rest of the line, with its case, commas and quotes.
/// Only after a comma or a semicolon is a code in quotes read as in CSV (RFC 4180).
///
/// A list is read as a table if its header has further columns or another order.
///
/// # Errors
/// A line lacks its name or its code, or repeats a name.
pub fn parse_transfer_list(text: &str) -> Result<Vec<TransferLine>, TransferListError> {
    let layout = TableLayout::new(COLUMNS).ignore_unknown_columns().comments().short_rows();
    let all = match TableReader::new(TableSource::text(text), &layout) {
        Ok(table) if has_transfer_above(text, &table) => {
            return Err(TransferListError::Unreadable(line_number(table.header_line())));
        }
        Ok(table) if table.header().len() > 2 || table.columns() != ["domain", "code"] => read_table(table)?,
        Ok(table) => read_lines(text, line_number(table.header_line()))?,
        Err(_) => read_lines(text, 0)?,
    };

    let mut names = BTreeSet::new();
    match all.iter().find(|line| !names.insert(&line.name)) {
        Some(line) => Err(TransferListError::Repeated(line.number)),
        None => Ok(all),
    }
}

/// A line that begins with a name is no title, and must not be skipped.
fn has_transfer_above(text: &str, table: &TableReader<'_>) -> bool {
    let mut above = text.lines().take(line_number(table.header_line()).saturating_sub(1));
    above.any(|line| read_lines(line, 0).is_ok_and(|all| all.iter().any(|it| it.name.as_str().contains('.'))))
}

fn line_number(line: u64) -> usize {
    usize::try_from(line).unwrap_or(usize::MAX)
}

fn transfer_line(number: usize, name: &str, code: String) -> Result<TransferLine, TransferListError> {
    if code.is_empty() {
        return Err(TransferListError::Unreadable(number));
    }
    let name = idn::parse_name(name).map_err(|_| TransferListError::Unreadable(number))?;
    Ok(TransferLine { number, name, code: Secret::new(code) })
}

fn read_table(table: TableReader<'_>) -> Result<Vec<TransferLine>, TransferListError> {
    let header = table.header_line();
    let mut all = Vec::new();
    for row in table {
        // The reader's own message may quote a cell.
        let row =
            row.map_err(|error| TransferListError::Unreadable(line_number(error.line.unwrap_or(header))))?;
        all.push(transfer_line(line_number(row.line), row.get("domain"), row.get("code").to_owned())?);
    }
    Ok(all)
}

fn read_lines(text: &str, skipped: usize) -> Result<Vec<TransferLine>, TransferListError> {
    let mut all = Vec::new();
    let mut table_separator = None;
    for (number, line) in (1..).zip(decoding::without_bom(text).lines().map(str::trim)).skip(skipped) {
        if line.chars().all(is_separator) || line.starts_with('#') {
            continue;
        }

        let end = line.find(is_separator);
        let (name, rest) = line.split_at(end.ok_or(TransferListError::Unreadable(number))?);
        let name = name.trim_matches('"');
        if all.is_empty() && TITLES.iter().any(|title| same_word(title, name)) {
            table_separator = wide_header_separator(line);
            continue;
        }

        let code = match rest.strip_prefix([',', ';']) {
            Some(cell) => unquoted(cell.trim()),
            None => rest.trim().to_owned(),
        };
        // The header doesn't tell which of the cells is the code, and a wrong one would count as a guess.
        if table_separator.is_some_and(|separator: char| code.contains(separator)) {
            return Err(TransferListError::Unreadable(number));
        }
        all.push(transfer_line(number, name, code)?);
    }
    Ok(all)
}

fn is_separator(c: char) -> bool {
    c.is_whitespace() || c == ',' || c == ';'
}

/// The separator of a header with more than two columns.
fn wide_header_separator(header: &str) -> Option<char> {
    [',', ';', '\t'].into_iter().find(|separator| header.matches(*separator).count() > 1)
}

fn unquoted(cell: &str) -> String {
    let inner = cell.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    inner.map_or_else(|| cell.to_owned(), |inner| inner.replace("\"\"", "\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_keeps_its_case_commas_and_quotes() {
        for (line, code) in [
            ("A.test aB,c;\"d", "aB,c;\"d"),
            ("a.test\t\"aB\"", "\"aB\""),
            ("a.test ,aB", ",aB"),
            ("a.test, b.test", "b.test"),
            ("Domain,Code\na.test,aB,c", "aB,c"),
            ("Domain,Secret\na.test,aB,c", "aB,c"),
            ("Domain,Secret,Note\na.test,aB", "aB"),
            ("Domain,Code\na.test,aB\n,\n,\n", "aB"),
            ("a.test;aB\n;", "aB"),
            ("domainName,authInfo\na.test,aB", "aB"),
            ("Domain,Transfer code,Holder\na.test,aB,Ann", "aB"),
            ("Domain,Transfer code,\na.test,aB,", "aB"),
            ("Codes of March\n\nDomain,Code\na.test,aB", "aB"),
            ("sep=;\nAuth code;Name\n\"a;B\";a.test", "a;B"),
            ("\u{feff}Domain name;Code\r\n\"a.test\";\"a\"\"B,c\"\r\n", "a\"B,c"),
        ] {
            let all = parse_transfer_list(line).unwrap();
            let read: Vec<_> = all.iter().map(|it| (it.name.as_str(), it.code.expose())).collect();
            assert_eq!(read, [("a.test", code)], "{line}");
        }
    }

    #[test]
    fn further_cells_never_become_part_of_a_code() {
        for text in ["Domain,Secret,Holder\na.test,aB,Ann", "Domain;Token;Password\na.test;aB;cD"] {
            assert_eq!(parse_transfer_list(text).unwrap_err(), TransferListError::Unreadable(2), "{text}");
        }
    }

    #[test]
    fn errors_count_every_line() {
        let error = |text| parse_transfer_list(text).unwrap_err();
        assert_eq!(error("\n# moved\nsecret.code"), TransferListError::Unreadable(3));
        assert_eq!(error("a.test,\"\""), TransferListError::Unreadable(1));
        assert_eq!(error("Code,Domain\nsecret,a.test\n,b.test"), TransferListError::Unreadable(3));
        assert_eq!(error("a.test,one\nDomain,Code\nb.test,two"), TransferListError::Unreadable(2));
        assert_eq!(error("a.test one\nA.test. two"), TransferListError::Repeated(2));
    }
}
