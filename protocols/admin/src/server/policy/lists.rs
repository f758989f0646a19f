//! The lists that belong to a policy file: premium names with their classes, and names with restricted registration.

use super::{
    file::PolicyFile,
    list_files::{List, class, restriction},
};
use crate::wire::Mistake;
use registry::tld::{self, Listed, MarkKind};
use std::collections::{BTreeMap, BTreeSet};

/// Marks by label.
pub type Marks = Vec<(String, Listed)>;

/// The content of the lists. If a file refers to no list, the existing marks of that kind stay.
#[derive(Debug, Default)]
pub struct Lists {
    premium: Option<BTreeMap<String, Box<str>>>,
    reserved: Option<BTreeMap<String, (MarkKind, String)>>,
    pub mistakes: Vec<Mistake>,
    /// What the reader skipped or assumed.
    pub notices: Vec<String>,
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
        let (mistakes, notices) = (&mut lists.mistakes, &mut lists.notices);
        if let Some((name, text)) = premium {
            let (list, class) =
                (List { name, text, zone }, |label: &str, row: &table::Row| class(file, label, row));
            lists.premium = Some(list.read(&crate::lists::premium(), mistakes, notices, class));
        }
        if let Some((name, text)) = reserved {
            let list = List { name, text, zone };
            lists.reserved = Some(list.read(&crate::lists::reserved(), mistakes, notices, restriction));
        }
        lists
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
