//! The lists that belong to a policy file: premium names with their classes, and names with restricted registration.

use super::{
    FileDiagnostic, PolicyFile,
    label_list_csv::{LabelFile, parse_class, parse_reservation},
};
use crate::tld::label_list_columns;
use registry::tld::{self, ListEntry, ReservationType};
use std::collections::{BTreeMap, BTreeSet};

/// New entries, by label.
pub(crate) type LabelChanges = Vec<(String, ListEntry)>;

/// The content of the lists. If a file refers to no list, the existing entries of that kind stay.
#[derive(Debug, Default)]
pub(crate) struct PolicyLists {
    premium: Option<BTreeMap<String, Box<str>>>,
    reserved: Option<BTreeMap<String, (ReservationType, String)>>,
    pub diagnostics: Vec<FileDiagnostic>,
    /// What the reader skipped or assumed.
    pub notices: Vec<String>,
}

impl PolicyLists {
    /// Reads the lists that a file refers to, from the texts sent with it.
    pub fn read(file: &PolicyFile, texts: &BTreeMap<String, String>) -> PolicyLists {
        let mut lists = PolicyLists::default();
        let mut source = |key: &str, name: &Option<String>| {
            let name = name.as_deref()?;
            if !texts.contains_key(name) {
                let message = format!("{key} = {name:?}: there is no such file beside this one");
                lists.diagnostics.push(FileDiagnostic::at(file.line(key), message));
            }
            texts.get_key_value(name)
        };
        let premium = source("premium", &file.premium);
        let reserved = source("reserved", &file.reserved);

        let tld = file.tld.as_deref().unwrap_or_default();
        let diagnostics = &mut lists.diagnostics;
        let notices = &mut lists.notices;
        if let Some((name, text)) = premium {
            let list = LabelFile { name, text, tld };
            let priced: BTreeSet<&str> = file.policy.price.iter().map(|row| &*row.class).collect();
            let priced = file.is_parsed("price").then_some(&priced);
            let class = |label: &str, row: &spreadsheet::TableRow| parse_class(priced, label, row);
            lists.premium = Some(list.read(&label_list_columns::premium(), diagnostics, notices, class));
        }
        if let Some((name, text)) = reserved {
            let list = LabelFile { name, text, tld };
            lists.reserved =
                Some(list.read(&label_list_columns::reserved(), diagnostics, notices, parse_reservation));
        }

        lists
    }

    /// The differences from a TLD's entries.
    pub fn differences(&self, old: &tld::LabelLists) -> LabelChanges {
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

    /// The error if a file without a premium list leaves a name of the present one without a price.
    pub fn unpriced(&self, file: &PolicyFile, old: &tld::LabelLists) -> Option<FileDiagnostic> {
        if self.premium.is_some()
            || file.premium.is_some()
            || !file.is_parsed("price")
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
        Some(FileDiagnostic::at(file.line("price"), message))
    }
}
