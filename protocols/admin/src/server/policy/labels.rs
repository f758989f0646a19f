//! Says what a command changes in a zone's lists, label by label.

use super::changes::count;
use crate::wire::PolicyChange;
use registry::{
    DomainName,
    tables::MARK,
    tld::{self, Listed, PolicyApply},
};
use std::collections::BTreeSet;
use storage::{Fault, Read, View};

/// A label before and after a command.
pub struct LabelChange<'c> {
    pub label: &'c str,
    pub was: Listed,
    pub is: &'c Listed,
}

/// What a command changes in the lists of premium and of reserved names.
///
/// # Errors
/// A storage fault.
pub fn list_changes(view: &View, apply: &PolicyApply) -> Result<Vec<PolicyChange>, Fault> {
    Ok(by_list(&compare(view, apply)?))
}

pub fn compare<'c>(view: &View, apply: &'c PolicyApply) -> Result<Vec<LabelChange<'c>>, Fault> {
    let (name, _) = apply.policy.parts();
    let zone = DomainName::parse(name).map_or(Ok(None), |name| tld::by_name(view, &name))?;
    let mut changes = Vec::new();
    for (label, is) in &apply.marks {
        let mark = zone.as_ref().map_or(Ok(None), |zone| view.get(&MARK, &(zone.id, label.clone())))?;
        changes.push(LabelChange { label, was: mark.map(Listed::from).unwrap_or_default(), is });
    }
    Ok(changes)
}

/// The differences between two versions of a zone's lists.
pub fn between(old: &tld::Lists, new: &tld::Lists) -> Vec<PolicyChange> {
    let (labels, unlisted) = (BTreeSet::from_iter(old.keys().chain(new.keys())), Listed::default());
    let change = |label| {
        let [was, is] = [old, new].map(|lists| lists.get(label).unwrap_or(&unlisted));
        LabelChange { label, was: was.clone(), is }
    };
    let changes = by_list(&Vec::from_iter(labels.into_iter().map(String::as_str).map(change)));
    changes.into_iter().map(|change| PolicyChange { effect: String::new(), ..change }).collect()
}

pub fn by_list(labels: &[LabelChange<'_>]) -> Vec<PolicyChange> {
    let class = |listed: &Listed| listed.class.as_ref().map(|class| format!("class {class}"));
    let restriction = |listed: &Listed| {
        let (kind, note) = (listed.kind?, &listed.note);
        Some(if note.is_empty() { kind.to_string() } else { format!("{kind}, {note:?}") })
    };
    let lists = [
        list("premium", "to another class", labels, class),
        list("reserved", "changed", labels, restriction),
    ];
    lists.into_iter().flatten().collect()
}

/// `+214 names, -3, 12 to another class`. In the rows, what is undone comes first.
fn list(
    key: &str,
    other: &str,
    labels: &[LabelChange<'_>],
    entry: impl Fn(&Listed) -> Option<String>,
) -> Option<PolicyChange> {
    let (mut removed, mut changed, mut added) = (Vec::new(), Vec::new(), Vec::new());
    for LabelChange { label, was, is } in labels {
        match (entry(was), entry(is)) {
            (Some(was), None) => removed.push(format!("- {label}: no longer {was}")),
            (Some(was), Some(is)) if was != is => changed.push(format!("~ {label}: {was} -> {is}")),
            (None, Some(is)) => added.push(format!("+ {label}: {is}")),
            _ => {}
        }
    }
    let mut sums = Vec::new();
    for (sign, names, what) in [("+", added.len(), ""), ("-", removed.len(), ""), ("", changed.len(), other)]
    {
        if names > 0 {
            let names = if sums.is_empty() { count(names as u64, "name") } else { names.to_string() };
            sums.push(format!("{sign}{names} {what}").trim_end().to_owned());
        }
    }
    (!sums.is_empty()).then(|| PolicyChange {
        key: key.to_owned(),
        rows: [removed, changed, added].concat(),
        old: String::new(),
        new: sums.join(", "),
        effect: "at once, for who registers them next".to_owned(),
        names: 0,
    })
}
