//! The lists that belong to a policy file: premium names with their classes, and names with restricted registration.

use super::file::PolicyFile;
use crate::{csv, wire::Mistake};
use registry::{
    DomainName,
    money::STANDARD,
    tld::{self, Listed, MarkKind, NOTE_MAX},
};
use std::collections::{BTreeMap, BTreeSet};

/// The columns of the two lists.
const PREMIUM: [&str; 2] = ["label", "class"];
const RESERVED: [&str; 3] = ["label", "kind", "note"];
/// The words in a list of reserved names.
const KINDS: [(&str, MarkKind); 3] =
    [("operator", MarkKind::Reserved), ("blocked", MarkKind::Blocked), ("token", MarkKind::Token)];

/// Marks by label.
pub type Marks = Vec<(String, Listed)>;

/// The content of the lists. If a file refers to no list, the existing marks of that kind stay.
#[derive(Debug, Default)]
pub struct Lists {
    premium: Option<BTreeMap<String, Box<str>>>,
    reserved: Option<BTreeMap<String, (MarkKind, String)>>,
    pub mistakes: Vec<Mistake>,
}

impl Lists {
    /// Reads the lists that a file refers to, from the texts sent with it.
    pub fn read(file: &PolicyFile, texts: &BTreeMap<String, String>) -> Lists {
        let mut lists = Lists::default();
        let mut source = |key: &str, name: &Option<String>| {
            let name = name.as_deref()?;
            if !texts.contains_key(name) {
                let message = format!("{key} = {name:?}: there is no such file beside this one");
                lists.mistakes.push(Mistake::at(file.line(key), message));
            }
            texts.get_key_value(name)
        };
        let (premium, reserved) = (source("premium", &file.premium), source("reserved", &file.reserved));
        let zone = file.zone.as_deref().unwrap_or_default();
        if let Some((name, text)) = premium {
            lists.premium =
                Some(lists.by_label(zone, name, csv::rows(text, PREMIUM), |row| class(file, row)));
        }
        if let Some((name, text)) = reserved {
            lists.reserved = Some(lists.by_label(zone, name, csv::rows(text, RESERVED), restriction));
        }
        lists
    }

    /// What a list says about each label. Wrong rows become mistakes.
    fn by_label<T, const N: usize>(
        &mut self,
        zone: &str,
        list: &str,
        rows: Vec<(usize, csv::Row<N>)>,
        value: impl Fn([String; N]) -> Result<T, String>,
    ) -> BTreeMap<String, T> {
        let mut found = BTreeMap::new();
        let mut add = |row: [String; N]| {
            let label = row[0].to_ascii_lowercase();
            if !is_label(&label, zone) {
                return Err(format!("{label:?} is not a label of the zone"));
            }
            found
                .insert(label.clone(), value(row)?)
                .map_or(Ok(()), |_| Err(format!("{label} is there twice")))
        };
        for (line, row) in rows {
            if let Err(message) = row.map_err(str::to_owned).and_then(&mut add) {
                self.mistakes.push(Mistake { list: Some(list.to_owned()), line, message, more: 0 });
            }
        }
        found
    }

    /// The differences from a zone's marks.
    pub fn differences(&self, old: &tld::Lists) -> Marks {
        let listed = self.premium.iter().flat_map(|list| list.keys());
        let listed = listed.chain(self.reserved.iter().flat_map(|list| list.keys()));
        let labels: BTreeSet<&String> = old.keys().chain(listed).collect();
        let mut all = Vec::new();
        for label in labels {
            let was = old.get(label).cloned().unwrap_or_default();
            let mut is = was.clone();
            if let Some(premium) = &self.premium {
                is.class = premium.get(label).cloned();
            }
            if let Some(reserved) = &self.reserved {
                match reserved.get(label) {
                    Some((kind, note)) => (is.kind, is.note) = (Some(*kind), note.clone()),
                    None if was.kind.is_some() => (is.kind, is.note) = (None, String::new()),
                    None => {}
                }
            }
            if is != was {
                all.push((label.clone(), is));
            }
        }
        all
    }

    /// The mistake if a file without a premium list leaves a name of the present one without a price.
    pub fn unpriced(&self, file: &PolicyFile, old: &tld::Lists) -> Option<Mistake> {
        if self.premium.is_some()
            || file.premium.is_some()
            || !file.is_read("price")
            || !file.policy.is_priced()
        {
            return None;
        }
        let priced: BTreeSet<_> = file.policy.price.iter().map(|row| &row.class).collect();
        let mut classes = old.iter().filter_map(|(label, listed)| Some((label, listed.class.as_ref()?)));
        let (label, class) = classes.find(|(_, class)| !priced.contains(class))?;
        let message = format!(
            "price: must keep the class {class}, since {label} is on the premium list. `tld export --to DIR` writes that \
             list, so that you can change it too"
        );
        Some(Mistake::at(file.line("price"), message))
    }
}

/// Reads a row of premium names.
fn class(file: &PolicyFile, [label, class]: [String; 2]) -> Result<Box<str>, String> {
    let priced = || file.policy.price.iter().map(|row| &*row.class);
    if !file.is_read("price") || priced().any(|known| known == class) {
        return Ok(class.into());
    }
    let known: BTreeSet<_> = priced().filter(|known| *known != STANDARD).collect();
    let known = if known.is_empty() { "none".to_owned() } else { Vec::from_iter(known).join(", ") };
    Err(format!("{label} has the class {class}, for which there is no price. There are: {known}"))
}

/// Reads a row of reserved names.
fn restriction([label, word, note]: [String; 3]) -> Result<(MarkKind, String), String> {
    let Some((_, kind)) = KINDS.iter().find(|(known, _)| *known == word) else {
        return Err(format!(
            "{label},{word}: a row is label,kind,note, with the kind operator, blocked or token"
        ));
    };
    if note.chars().count() > NOTE_MAX {
        return Err(format!("the note of {label} is too long: at most {NOTE_MAX} characters"));
    }
    Ok((*kind, note))
}

fn is_label(label: &str, zone: &str) -> bool {
    !label.contains('.') && DomainName::parse(&format!("{label}.{zone}")).is_ok()
}

/// The lists of a zone as files, by name. Empty lists are left out.
pub fn write(name: &str, lists: tld::Lists) -> BTreeMap<String, String> {
    let (mut premium, mut reserved) = (csv::line(PREMIUM), csv::line(RESERVED));
    let empty = (premium.len(), reserved.len());
    for (label, listed) in lists {
        if let Some(class) = &listed.class {
            premium += &csv::line([&label, class]);
        }
        if let Some((word, _)) = KINDS.iter().find(|(_, kind)| Some(*kind) == listed.kind) {
            reserved += &csv::line([&label, word, &listed.note]);
        }
    }
    let files = [("premium", premium, empty.0), ("reserved", reserved, empty.1)];
    let filled = files.into_iter().filter(|(_, text, empty)| text.len() > *empty);
    filled.map(|(list, text, _)| (format!("{name}-{list}.csv"), text)).collect()
}
