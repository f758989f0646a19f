//! Reads a pasted list of domains with their authInfo. A code can look like a name, so errors have only a line's number.

use crate::Secret;
use registry::{DomainName, view};
use std::collections::BTreeSet;

/// The first word of a row of column titles.
const TITLES: [&str; 3] = ["domain", "name", "fqdn"];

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
/// # Errors
/// A line lacks its name or its code, or repeats a name.
pub fn parse_transfer_list(text: &str) -> Result<Vec<TransferLine>, TransferListError> {
    let mut all = Vec::new();
    let mut names = BTreeSet::new();
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines().map(str::trim)) {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }

        let unreadable = TransferListError::Unreadable(number);
        let end = line.find(|c: char| c.is_whitespace() || c == ',' || c == ';').ok_or(unreadable)?;
        let (name, rest) = line.split_at(end);
        let name = name.trim_matches('"');
        if all.is_empty() && TITLES.iter().any(|title| title.eq_ignore_ascii_case(name)) {
            continue;
        }

        let name = view::parse_name(name).map_err(|_| unreadable)?;
        let code = match rest.strip_prefix([',', ';']) {
            Some(cell) => unquoted(cell.trim()),
            None => rest.trim().to_owned(),
        };
        if code.is_empty() {
            return Err(unreadable);
        }
        if !names.insert(name.clone()) {
            return Err(TransferListError::Repeated(number));
        }
        all.push(TransferLine { number, name, code: Secret::new(code) });
    }
    Ok(all)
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
            ("\u{feff}Domain name;Code\r\n\"a.test\";\"a\"\"B,c\"\r\n", "a\"B,c"),
        ] {
            let all = parse_transfer_list(line).unwrap();
            let read: Vec<_> = all.iter().map(|it| (it.name.as_str(), it.code.expose())).collect();
            assert_eq!(read, [("a.test", code)], "{line}");
        }
    }

    #[test]
    fn errors_count_every_line() {
        let error = |text| parse_transfer_list(text).unwrap_err();
        assert_eq!(error("\n# moved\nsecret.code"), TransferListError::Unreadable(3));
        assert_eq!(error("a.test,\"\""), TransferListError::Unreadable(1));
        assert_eq!(error("a.test one\nA.test. two"), TransferListError::Repeated(2));
    }
}
