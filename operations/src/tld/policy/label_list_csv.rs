//! Reads and writes the files of premium and reserved names.

use super::{FileDiagnostic, stage_long_lists::DIAGNOSTICS_MAX};
use crate::tld::label_list_columns;
use registry::{
    billing::STANDARD,
    tld::{self, NOTE_MAX, ReservationType},
};
use spreadsheet::{CsvCell, CsvWriter, Error, TableLayout, TableReader, TableRow, TableSource};
use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    io,
};

/// How many price classes an error lists.
const CLASSES_SHOWN_MAX: usize = 20;
/// The words in a list of reserved names. The first word of a kind is the one that is written.
const KINDS: [(&str, ReservationType); 4] = [
    ("operator", ReservationType::Reserved),
    ("reserved", ReservationType::Reserved),
    ("blocked", ReservationType::Blocked),
    ("token", ReservationType::Token),
];

/// Why a row of a list is invalid.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LabelRowError {
    #[error("{0:?} is not a label of the TLD")]
    InvalidLabel(String),
    #[error("{0} is there twice")]
    Duplicate(String),
    #[error("{0} has no class: a row is label,class")]
    NoClass(String),
    #[error("{label} has the class {class}, for which there is no price. There are: {known}")]
    UnpricedClass { label: String, class: String, known: String },
    #[error("{label},{kind}: a row is label,kind,note, with the kind operator, blocked or token")]
    UnknownKind { label: String, kind: String },
    #[error("the note of {0} is too long: at most {max} characters", max = NOTE_MAX)]
    NoteTooLong(String),
}

/// A list with its name in the policy file.
pub(crate) struct LabelFile<'a> {
    pub name: &'a str,
    pub text: &'a str,
    pub tld: &'a str,
}

impl LabelFile<'_> {
    /// What the list says about each label. Invalid rows are added to `diagnostics`, and what was skipped to `notices`.
    pub fn read<T>(
        &self,
        layout: &TableLayout,
        diagnostics: &mut Vec<FileDiagnostic>,
        notices: &mut Vec<String>,
        value: impl Fn(&str, &TableRow) -> Result<T, LabelRowError>,
    ) -> BTreeMap<String, T> {
        let mut found = BTreeMap::new();
        let full = diagnostics.len() + DIAGNOSTICS_MAX;
        let mut refuse = |error: Error| {
            // The message of a row can be far longer than the row, so later ones are only counted.
            if let Some(last) = diagnostics.get_mut(full - 1) {
                last.more += 1;
                return;
            }
            let line = error.line.unwrap_or(1) as usize;
            diagnostics.push(FileDiagnostic {
                list: Some(self.name.to_owned()),
                ..FileDiagnostic::at(line, error.message)
            });
        };

        let Ok(mut reader) = TableReader::new(TableSource::text(self.text), layout).map_err(&mut refuse)
        else {
            return found;
        };

        let mut add = |row: &TableRow| {
            let label = label_list_columns::normalize_label(row.get("label"), self.tld);
            if !label_list_columns::is_label(&label, self.tld) {
                return Err(LabelRowError::InvalidLabel(label));
            }
            let value = value(&label, row)?;
            match found.entry(label) {
                Entry::Vacant(entry) => entry.insert(value),
                Entry::Occupied(entry) => return Err(LabelRowError::Duplicate(entry.key().clone())),
            };
            Ok(())
        };

        for row in reader.by_ref() {
            row.and_then(|row| add(&row).map_err(|error| Error::in_row(row.line, error.to_string())))
                .unwrap_or_else(&mut refuse);
        }

        notices.extend(reader.notices().iter().map(|notice| format!("{}, {notice}.", self.name)));
        found
    }
}

/// Reads a row of premium names. The class is spelled as in `priced`, which is `None` if the prices can't be read.
pub(crate) fn parse_class(
    priced: Option<&BTreeSet<&str>>,
    label: &str,
    row: &TableRow,
) -> Result<Box<str>, LabelRowError> {
    let class = row.get("class");
    if class.is_empty() {
        return Err(LabelRowError::NoClass(label.into()));
    }
    let Some(priced) = priced.filter(|priced| !priced.contains(class)) else { return Ok(class.into()) };

    let mut alike = priced.iter().copied().filter(|known| known.eq_ignore_ascii_case(class));
    if let (Some(only), None) = (alike.next(), alike.next()) {
        return Ok(only.into());
    }
    let known =
        Vec::from_iter(priced.iter().copied().filter(|known| *known != STANDARD).take(CLASSES_SHOWN_MAX));
    let known = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
    Err(LabelRowError::UnpricedClass { label: label.into(), class: class.into(), known })
}

/// Reads a row of reserved names.
pub(crate) fn parse_reservation(
    label: &str,
    row: &TableRow,
) -> Result<(ReservationType, String), LabelRowError> {
    let word = row.get("kind");
    let note = row.exact("note");
    let Some((_, kind)) = KINDS.iter().find(|(known, _)| spreadsheet::same_word(known, word)) else {
        return Err(LabelRowError::UnknownKind { label: label.into(), kind: word.into() });
    };
    if note.chars().count() > NOTE_MAX {
        return Err(LabelRowError::NoteTooLong(label.into()));
    }
    Ok((*kind, note.to_owned()))
}

/// The lists of a TLD as files, by name. Empty lists are left out.
pub(crate) fn write(name: &str, lists: &tld::LabelLists) -> io::Result<BTreeMap<String, String>> {
    let premium = lists
        .iter()
        .filter_map(|(label, listed)| Some([CsvCell::Plain(label), CsvCell::Text(listed.class.as_ref()?)]));
    let reserved = lists.iter().filter_map(|(label, listed)| {
        let (word, _) = KINDS.iter().find(|(_, kind)| Some(*kind) == listed.kind)?;
        Some([CsvCell::Plain(label), CsvCell::Plain(word), CsvCell::Text(&listed.note)])
    });
    let files = [
        ("premium", to_csv(["label", "class"], premium)?),
        ("reserved", to_csv(["label", "kind", "note"], reserved)?),
    ];
    Ok(files.into_iter().filter_map(|(list, text)| Some((format!("{name}-{list}.csv"), text?))).collect())
}

/// `None` without rows. The file has the column `escaped` only if a cell needs it.
fn to_csv<'t, const N: usize>(
    header: [&str; N],
    rows: impl Iterator<Item = [CsvCell<'t>; N]> + Clone,
) -> io::Result<Option<String>> {
    if rows.clone().next().is_none() {
        return Ok(None);
    }
    let mut writer = match rows.clone().flatten().any(CsvCell::needs_escape) {
        true => CsvWriter::export(Vec::new(), &header)?,
        false => CsvWriter::report(Vec::new(), &header)?,
    };
    for row in rows {
        writer.row(row)?;
    }
    String::from_utf8(writer.finish()?).map(Some).map_err(io::Error::other)
}
