//! Reads a file of names.

use crate::{input::table_file, output::output_and_error::CliError};
use operations::label_list_columns;
use spreadsheet::{NoticeEffect, TableNotice, same_word};
use std::{collections::HashSet, path::Path};

#[derive(Debug, thiserror::Error)]
#[error("the name is empty")]
struct EmptyName;

/// The labels in a file, each once. The node checks whether they are valid.
pub fn read_labels(file: &Path, tld: &str) -> Result<Vec<String>, CliError> {
    let layout = label_list_columns::layout([label_list_columns::LABEL]);
    let mut rows = table_file::read(file, &layout, "Nothing was changed.", |row| match row.get("label") {
        "" => Err(EmptyName),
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
        let notice = match is_header {
            true => TableNotice::at(*line, NoticeEffect::Skipped, format!("the header {first:?}")),
            false => {
                let message = format!("{first:?} is taken as a name. If it is a header, put # before it");
                TableNotice::at(*line, NoticeEffect::Assumed, message)
            }
        };
        table_file::print_notices(file, &[notice]);
        rows.drain(..usize::from(is_header));
    }

    let mut seen = HashSet::new();
    Ok(rows
        .iter()
        .map(|(_, name)| label_list_columns::normalize_label(name, tld))
        .filter(|label| seen.insert(label.clone()))
        .collect())
}
