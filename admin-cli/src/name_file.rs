//! Reads a file of names.

use crate::{answer::Stop, table_file};
use admin::lists;
use std::{collections::HashSet, path::Path};
use table::{Notice, same_word};

/// The labels in a file, each once. The node checks whether they are valid.
pub fn labels(file: &Path, zone: &str) -> Result<Vec<String>, Stop> {
    let layout = lists::layout([lists::LABEL]);
    let mut rows = table_file::read(file, &layout, "Nothing was changed.", |row| match row.get("label") {
        "" => Err("the name is empty".to_owned()),
        name => Ok(Some((row.line, name.to_owned()))),
    })?;
    // A header of one word is a valid label, too. It can only be told apart above whole names.
    if let [(line, first), rest @ ..] = &rows[..]
        && !rest.is_empty()
        && ["label", "labels", "name", "names", "domain", "domains", "sld"]
            .iter()
            .any(|word| same_word(word, first))
    {
        let is_header = rest.iter().all(|(_, name)| name.contains('.'));
        let message = match is_header {
            true => format!("skipped the header {first:?}"),
            false => format!("{first:?} is taken as a name. If it is a header, put # before it"),
        };
        table_file::print_notices(file, &[Notice::at(*line, message)]);
        rows.drain(..usize::from(is_header));
    }
    let mut seen = HashSet::new();
    Ok(rows
        .iter()
        .map(|(_, name)| lists::label(name, zone))
        .filter(|label| seen.insert(label.clone()))
        .collect())
}
