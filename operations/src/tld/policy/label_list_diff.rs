//! What a command changes in a TLD's lists: how many labels, and the first of them one by one.

use super::{PolicyChange, diff::pluralize};
use crate::tld::release_warnings;
use registry::{
    DomainName, domain,
    tld::{self, ListEntry, PolicyApply},
    types::idn::both_forms,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{StorageError, View};

/// How many removed, changed and added rows of a list a response has, each.
const ROWS_MAX: usize = 20_000;
/// How many names a warning lists.
const NAMED_MAX: usize = 5;

/// Counts items, and keeps the first ones.
#[derive(Default)]
struct Sample {
    count: usize,
    first: Vec<String>,
}

impl Sample {
    fn add(&mut self, max: usize, item: impl FnOnce() -> String) {
        self.count += 1;
        if self.first.len() < max {
            self.first.push(item());
        }
    }

    fn omitted(&self) -> usize {
        self.count - self.first.len()
    }

    fn warning(&self, text: &str) -> Option<String> {
        let more = if self.omitted() == 0 { String::new() } else { format!(" and {} more", self.omitted()) };
        (self.count > 0).then(|| format!("{text}: {}{more}.", self.first.join(", ")))
    }
}

/// The changes to one list.
#[derive(Default)]
struct ChangedRows {
    removed: Sample,
    changed: Sample,
    added: Sample,
}

impl ChangedRows {
    fn add(&mut self, label: &str, entries: [Option<String>; 2]) {
        match entries {
            [Some(was), None] => self.removed.add(ROWS_MAX, || format!("- {label}: no longer {was}")),
            [Some(was), Some(is)] if was != is => {
                self.changed.add(ROWS_MAX, || format!("~ {label}: {was} -> {is}"));
            }
            [None, Some(is)] => self.added.add(ROWS_MAX, || format!("+ {label}: {is}")),
            _ => {}
        }
    }

    /// `+214 names, -3, 12 to another class`. In the rows, what is undone comes first.
    fn change(self, key: &str, other: &str) -> Option<PolicyChange> {
        let ChangedRows { removed, changed, added } = self;
        let mut sums = Vec::new();
        for (sign, names, what) in
            [("+", added.count, ""), ("-", removed.count, ""), ("", changed.count, other)]
        {
            if names > 0 {
                let names = if sums.is_empty() { pluralize(names as u64, "name") } else { names.to_string() };
                sums.push(format!("{sign}{names} {what}").trim_end().to_owned());
            }
        }

        let omitted = [("-", &removed), ("~", &changed), ("+", &added)].into_iter();
        let omitted = omitted.filter(|(_, rows)| rows.omitted() > 0);
        let omitted: BTreeMap<_, _> =
            omitted.map(|(sign, rows)| (sign.to_owned(), rows.omitted() as u64)).collect();

        (!sums.is_empty()).then(|| PolicyChange {
            key: key.to_owned(),
            rows: [removed.first, changed.first, added.first].concat(),
            omitted,
            old: String::new(),
            new: sums.join(", "),
            effect: "at once, for who registers them next".to_owned(),
            names: 0,
        })
    }
}

/// The changes to both lists. Its size doesn't depend on theirs.
#[derive(Default)]
pub(crate) struct ListDiff {
    premium: ChangedRows,
    reserved: ChangedRows,
    freed: Sample,
    missed_drop_fee: Sample,
    registered: Sample,
    /// How many names each price class gains, or loses.
    pub class_growth: BTreeMap<Box<str>, i64>,
}

impl ListDiff {
    fn add_rows(&mut self, label: &str, was: &ListEntry, is: &ListEntry) {
        let class = |listed: &ListEntry| listed.class.as_ref().map(|class| format!("class {class}"));
        let restriction = |listed: &ListEntry| {
            let kind = listed.kind?;
            let note = &listed.note;
            Some(if note.is_empty() { kind.to_string() } else { format!("{kind}, {note:?}") })
        };
        self.premium.add(label, [was, is].map(class));
        self.reserved.add(label, [was, is].map(restriction));
    }

    /// Adds a label that would change.
    pub fn add(
        &mut self,
        view: &View,
        tld: &str,
        label: &str,
        [was, is]: [&ListEntry; 2],
    ) -> Result<(), StorageError> {
        self.add_rows(label, was, is);
        for (entry, growth) in [(was, -1), (is, 1)] {
            if let Some(class) = &entry.class {
                *self.class_growth.entry(class.clone()).or_default() += growth;
            }
        }
        if was.kind.is_some() && is.kind.is_none() {
            self.freed.add(NAMED_MAX, || both_forms(label).into_owned());
            if let Some(name) = release_warnings::name_with_missed_drop_fee(view, tld, label)? {
                self.missed_drop_fee.add(NAMED_MAX, || both_forms(name.as_str()).into_owned());
            }
        }
        if let Ok(name) = DomainName::parse(&format!("{label}.{tld}"))
            && domain::by_name(view, &name)?.is_some_and(|found| found.class != is.class)
        {
            self.registered.add(NAMED_MAX, || both_forms(label).into_owned());
        }
        Ok(())
    }

    pub fn for_command(view: &View, apply: &PolicyApply) -> Result<ListDiff, StorageError> {
        let mut summary = ListDiff::default();
        let (tld, _) = apply.policy.parts();
        each_change(view, apply, |label, was, is| summary.add(view, tld, label, [was, is]))?;
        Ok(summary)
    }

    pub fn frees_names(&self) -> bool {
        self.freed.count > 0
    }

    /// What is easy to overlook.
    pub fn warnings(&self) -> Vec<String> {
        let warnings = [
            self.freed.warning("This frees names that are reserved or blocked now"),
            self.missed_drop_fee.warning(release_warnings::MISSED_DROP_FEE),
            self.registered.warning("Registered names keep their class"),
        ];
        warnings.into_iter().flatten().collect()
    }

    pub fn changes(self) -> Vec<PolicyChange> {
        let lists =
            [self.premium.change("premium", "to another class"), self.reserved.change("reserved", "changed")];
        lists.into_iter().flatten().collect()
    }
}

/// Calls `each` with every label of a command, and its entries before and after.
fn each_change(
    view: &View,
    apply: &PolicyApply,
    mut each: impl FnMut(&str, &ListEntry, &ListEntry) -> Result<(), StorageError>,
) -> Result<(), StorageError> {
    let (name, _) = apply.policy.parts();
    let tld = DomainName::parse(name).map_or(Ok(None), |name| tld::by_name(view, &name))?.map(|tld| tld.id);

    for (label, is) in &apply.labels {
        let old = tld.map_or(Ok(None), |tld| tld::label_entry_by_id(view, tld, label))?;
        each(label, &old.map(ListEntry::from).unwrap_or_default(), is)?;
    }

    let Some(number) = apply.staged else { return Ok(()) };
    // both are sorted by label
    let stored = tld.map(|tld| tld::label_entries(view, tld, String::new())).transpose()?;
    let mut stored = stored.into_iter().flatten().peekable();
    for entry in tld::staged_entries(view, number, String::new()) {
        let (label, is) = entry?;
        let mut was = ListEntry::default();
        while let Some(old) = stored.next_if(|old| !old.as_ref().is_ok_and(|(known, _)| *known > label)) {
            let (known, old) = old?;
            if known == label {
                was = old.into();
            }
        }
        each(&label, &was, &is)?;
    }

    Ok(())
}

/// The differences between two versions of a TLD's lists.
pub(crate) fn between(old: &tld::LabelLists, new: &tld::LabelLists) -> Vec<PolicyChange> {
    let mut summary = ListDiff::default();
    let unlisted = ListEntry::default();
    for label in BTreeSet::from_iter(old.keys().chain(new.keys())) {
        let [was, is] = [old, new].map(|lists| lists.get(label).unwrap_or(&unlisted));
        summary.add_rows(label, was, is);
    }
    summary.changes().into_iter().map(|change| PolicyChange { effect: String::new(), ..change }).collect()
}
