//! A table as a list of characters. It has no variants, and no rules beyond IDNA2008.
//!
//! ```text
//! # Letters, digits and the hyphen of ASCII count only if they are listed.
//! a-z 0-9 -
//! ä ö ü
//! U+00DF    # LATIN SMALL LETTER SHARP S
//! ```

use crate::{
    Fault, ReadError,
    error::excerpt,
    repertoire::{ENTRIES_MAX, code_point, ensure_permitted},
};
use registry::idn::{Entry, IdnTable};
use std::{collections::BTreeSet, ops::RangeInclusive};

pub(crate) fn read(text: &str) -> Result<IdnTable, ReadError> {
    let mut listed = BTreeSet::new();
    let mut count = 0;
    for (line, number) in text.replace("\r\n", "\n").split(['\n', '\r']).zip(1..) {
        let content = line.split('#').next().unwrap_or_default();
        let items = content.split(|c: char| c.is_whitespace() || c == ',' || c == ';');
        for item in items.filter(|item| !item.is_empty()) {
            let at_line = |fault| ReadError { line: number, fault };
            for c in characters(item).map_err(at_line)? {
                count += 1;
                if count > ENTRIES_MAX {
                    return Err(at_line(Fault::Limit { what: "characters", max: ENTRIES_MAX }));
                }
                ensure_permitted(c).map_err(at_line)?;
                listed.insert(c);
            }
        }
    }
    let repertoire = listed.into_iter().map(|c| (c.to_string().into(), Entry::default())).collect();
    Ok(IdnTable { repertoire, ..IdnTable::default() })
}

/// `ä`, `U+00E4`, `a-z`, `U+0430-U+044F` or `0430..044F`.
fn characters(item: &str) -> Result<RangeInclusive<char>, Fault> {
    let ends = item.split_once("..").or_else(|| item.split_once('-').filter(|_| item != "-"));
    let (first, last) = ends.unwrap_or((item, item));
    let (first, last) =
        character(first).zip(character(last)).ok_or_else(|| Fault::ListItem(excerpt(item)))?;
    if first <= last { Ok(first..=last) } else { Err(Fault::Range) }
}

fn character(text: &str) -> Option<char> {
    let digits = text.strip_prefix("U+").or_else(|| text.strip_prefix("u+")).unwrap_or(text);
    text.parse().ok().or_else(|| code_point(digits).ok())
}
