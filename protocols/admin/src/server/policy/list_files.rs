//! Reads and writes the files of premium and reserved names.

use super::file::PolicyFile;
use crate::{lists, wire::Mistake};
use registry::{
    DomainName,
    money::STANDARD,
    tld::{self, MarkKind, NOTE_MAX},
};
use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    io,
};
use table::{Cell, Error, Layout, Reader, Row, Source, Writer};

/// The words in a list of reserved names. The first word of a kind is the one that is written.
const KINDS: [(&str, MarkKind); 4] = [
    ("operator", MarkKind::Reserved),
    ("reserved", MarkKind::Reserved),
    ("blocked", MarkKind::Blocked),
    ("token", MarkKind::Token),
];

/// A list with its name in the policy file.
pub struct List<'a> {
    pub name: &'a str,
    pub text: &'a str,
    pub zone: &'a str,
}

impl List<'_> {
    /// What the list says about each label. Wrong rows are added to `mistakes`, and what was skipped to `notices`.
    pub fn read<T>(
        &self,
        layout: &Layout,
        mistakes: &mut Vec<Mistake>,
        notices: &mut Vec<String>,
        value: impl Fn(&str, &Row) -> Result<T, String>,
    ) -> BTreeMap<String, T> {
        let mut found = BTreeMap::new();
        let mut refuse = |error: Error| {
            let line = error.line.unwrap_or(1) as usize;
            mistakes.push(Mistake { list: Some(self.name.to_owned()), ..Mistake::at(line, error.message) });
        };
        let Ok(mut reader) = Reader::new(Source::text(self.text), layout).map_err(&mut refuse) else {
            return found;
        };
        let mut add = |row: &Row| {
            let (label, zone) = (lists::label(row.get("label"), self.zone), self.zone);
            if label.contains('.') || DomainName::parse(&format!("{label}.{zone}")).is_err() {
                return Err(format!("{label:?} is not a label of the zone"));
            }
            let value = value(&label, row)?;
            match found.entry(label) {
                Entry::Vacant(entry) => entry.insert(value),
                Entry::Occupied(entry) => return Err(format!("{} is there twice", entry.key())),
            };
            Ok(())
        };
        for row in reader.by_ref() {
            row.and_then(|row| add(&row).map_err(|why| Error::of_row(row.line, why)))
                .unwrap_or_else(&mut refuse);
        }
        notices.extend(reader.notices().iter().map(|notice| format!("{}, {notice}.", self.name)));
        found
    }
}

/// Reads a row of premium names. The class is spelled as in the prices.
pub fn class(file: &PolicyFile, label: &str, row: &Row) -> Result<Box<str>, String> {
    let class = row.get("class");
    if class.is_empty() {
        return Err(format!("{label} has no class: a row is label,class"));
    }
    let priced = || file.policy.price.iter().map(|row| &*row.class);
    if !file.is_read("price") || priced().any(|known| known == class) {
        return Ok(class.into());
    }
    let mut alike = priced().filter(|known| known.eq_ignore_ascii_case(class));
    if let Some(first) = alike.next().filter(|first| alike.all(|other| other == *first)) {
        return Ok(first.into());
    }
    let known: BTreeSet<_> = priced().filter(|known| *known != STANDARD).collect();
    let known = if known.is_empty() { "none".to_owned() } else { Vec::from_iter(known).join(", ") };
    Err(format!("{label} has the class {class}, for which there is no price. There are: {known}"))
}

/// Reads a row of reserved names.
pub fn restriction(label: &str, row: &Row) -> Result<(MarkKind, String), String> {
    let (word, note) = (row.get("kind"), row.exact("note"));
    let Some((_, kind)) = KINDS.iter().find(|(known, _)| table::same_word(known, word)) else {
        return Err(format!(
            "{label},{word}: a row is label,kind,note, with the kind operator, blocked or token"
        ));
    };
    if note.chars().count() > NOTE_MAX {
        return Err(format!("the note of {label} is too long: at most {NOTE_MAX} characters"));
    }
    Ok((*kind, note.to_owned()))
}

/// The lists of a zone as files, by name. Empty lists are left out.
pub fn write(name: &str, lists: &tld::Lists) -> io::Result<BTreeMap<String, String>> {
    let premium = lists
        .iter()
        .filter_map(|(label, listed)| Some([Cell::Plain(label), Cell::Text(listed.class.as_ref()?)]));
    let reserved = lists.iter().filter_map(|(label, listed)| {
        let (word, _) = KINDS.iter().find(|(_, kind)| Some(*kind) == listed.kind)?;
        Some([Cell::Plain(label), Cell::Plain(word), Cell::Text(&listed.note)])
    });
    let files = [
        ("premium", text(["label", "class"], premium)?),
        ("reserved", text(["label", "kind", "note"], reserved)?),
    ];
    Ok(files.into_iter().filter_map(|(list, text)| Some((format!("{name}-{list}.csv"), text?))).collect())
}

/// `None` without rows. The file has the column `escaped` only if a cell needs it.
fn text<'t, const N: usize>(
    header: [&str; N],
    rows: impl Iterator<Item = [Cell<'t>; N]> + Clone,
) -> io::Result<Option<String>> {
    if rows.clone().next().is_none() {
        return Ok(None);
    }
    let mut writer = match rows.clone().flatten().any(Cell::needs_escape) {
        true => Writer::export(Vec::new(), &header)?,
        false => Writer::report(Vec::new(), &header)?,
    };
    for row in rows {
        writer.row(row)?;
    }
    String::from_utf8(writer.finish()?).map(Some).map_err(io::Error::other)
}
