//! The registered names that new rules for labels would refuse, or would make variants of each other. They stay.

use super::{PolicyChange, diff::pluralize};
use crate::ApiError;
use registry::{
    DomainName, domain,
    idn::{self, TableSet},
    tld::{self, LabelLength, Policy},
    types::idn::both_forms,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::View;

/// How many names, and how many sets of variants, a plan lists.
const ROWS_MAX: usize = 1000;

/// Reads all domains, but only if a key for labels changes. `tables` are those of the new policy.
pub(super) fn find(
    view: &View,
    tld: &DomainName,
    old: &Policy,
    new: &Policy,
    tables: &TableSet,
) -> Result<Vec<PolicyChange>, ApiError> {
    let has_new_tables = old.idn != new.idn;
    if !has_new_tables
        && (old.idn_only, old.label_length, &old.patterns) == (new.idn_only, new.label_length, &new.patterns)
    {
        return Ok(Vec::new());
    }

    let before = idn::table_set(view, &old.idn)?;
    let mut invalid = Rows::default();
    let mut by_index = BTreeMap::<String, Vec<DomainName>>::new();
    for item in tld::domains(view, tld) {
        let (name, _) = item?;
        let label = unicode_label(&name);

        // An IDN in a TLD without tables is checked against the first tables, although it broke the old rules too.
        let is_imported = !label.is_ascii() && old.idn.is_empty() && has_new_tables;
        if let Some(reason) = objection(new, tables, &label)
            && (is_imported || objection(old, &before, &label).is_none())
        {
            invalid.push(&format!("{}: {reason}", both_forms(name.as_str())));
        }
        if has_new_tables && !label.is_ascii() {
            by_index.entry(tables.variants.index_label(&label)).or_default().push(name);
        }
    }

    let mut colliding = Rows::default();
    for (index, mut names) in by_index {
        // ASCII names were left out of the map, but one can still be a variant of an IDN.
        if let Some(ascii) = tld.child(&index).filter(|name| !idn::is_a_label(name.label()))
            && domain::by_name(view, &ascii)?.is_some()
        {
            names.insert(0, ascii);
        }

        // Names that were already variants of each other are not a new collision.
        let old_sets: BTreeSet<_> =
            names.iter().map(|name| before.variants.index_label(&unicode_label(name))).collect();
        if old_sets.len() > 1 {
            colliding.push(&Vec::from_iter(names.iter().map(|name| both_forms(name.as_str()))).join(", "));
        }
    }

    Ok([invalid.change("names no longer allowed", "name"), colliding.change("names that collide", "set")]
        .into_iter()
        .flatten()
        .collect())
}

fn unicode_label(name: &DomainName) -> String {
    idn::u_label(name.label()).unwrap_or_else(|| name.label().to_owned())
}

/// Why a registrar could not register a label under a policy.
fn objection(policy: &Policy, tables: &TableSet, label: &str) -> Option<String> {
    let LabelLength(min, max) = policy.label_length;
    if label.is_ascii() && policy.idn_only {
        return Some("it is not internationalized".into());
    }
    if !label.is_ascii() && tables.accepting(label, None).is_none() {
        return Some("no IDN table allows it".into());
    }
    if !(usize::from(min)..=usize::from(max)).contains(&label.chars().count()) {
        return Some(format!("it does not have {min} to {max} characters"));
    }
    let index = (!label.is_ascii()).then(|| tables.variants.index_label(label));
    let row = policy.pattern_for(label, index.as_deref()).filter(|row| row.status.is_some())?;
    Some(format!("it matches the pattern {}", row.pattern))
}

#[derive(Default)]
struct Rows {
    rows: Vec<String>,
    count: u64,
}

impl Rows {
    fn push(&mut self, row: &str) {
        self.count += 1;
        if self.rows.len() < ROWS_MAX {
            self.rows.push(format!("! {row}"));
        }
    }

    fn change(self, key: &str, noun: &str) -> Option<PolicyChange> {
        let omitted = Some(self.count - self.rows.len() as u64).filter(|omitted| *omitted > 0);
        (self.count > 0).then(|| PolicyChange {
            key: key.into(),
            old: "-".into(),
            new: pluralize(self.count, noun),
            rows: self.rows,
            omitted: omitted.map(|omitted| ("!".to_owned(), omitted)).into_iter().collect(),
            effect: "they stay, and can be renewed and transferred".into(),
            names: 0,
        })
    }
}
