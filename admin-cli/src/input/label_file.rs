//! Reads a file of names.

use crate::{
    input::{
        self,
        table_file::{self, located},
    },
    output::{self, result::CliError},
};
use decoding::Encoding;
use operations::{
    tld::label_list_columns::normalize_label,
    values::{ListKind, NameList, NameListError},
};
use std::{collections::HashSet, path::Path};

/// The labels in a file, each once. The node checks whether they are valid.
pub fn read_labels(file: &Path, tld: &str, encoding: Option<Encoding>) -> Result<Vec<String>, CliError> {
    let bytes = input::read_bytes(file, input::FILE_MAX)?;
    let list = NameList::from_file(&bytes, encoding, ListKind::Labels, None).map_err(|error| {
        let message = match &error {
            NameListError::Table(error) => located(file, error.line, &error.message),
            _ => located(file, None, &error),
        };
        CliError::Usage(format!("{message}\nNothing was changed."))
    })?;

    table_file::print_notices(file, &list.notices);
    if list.names.is_empty() {
        output::note(&located(file, None, &"the file has no rows"));
    }

    let mut seen = HashSet::new();
    let labels = list.names.iter().map(|name| normalize_label(name, tld));
    Ok(labels.filter(|label| seen.insert(label.clone())).collect())
}
