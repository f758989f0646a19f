//! One field of a record, with its values before and after a command.

use crate::audit::FieldChangeView;
use registry::{
    Timestamp, audit::history::FieldChange, billing::Money, engine::record_with_history::FieldValue,
};
use ring::digest::{SHA256, digest};
use serde::Serialize;
use std::{collections::BTreeMap, fmt::Display};
use storage::codec;
use words::words;

/// From this many unchanged items on, a reader can miss what differs between two lists.
const UNCHANGED_ITEMS_MIN: usize = 3;

words! {
    /// What it means that a field has no value.
    pub enum EmptyMeaning {
        Nothing = "none",
        All = "all",
        NotSet = "not set",
        NotRequired = "not required",
        Default = "default",
        Standard = "standard",
        Off = "off",
        Never = "never",
        Manual = "manual",
        NoVat = "no VAT",
        AlwaysApproval = "always needs approval",
    }
}

impl EmptyMeaning {
    /// For a field of a record with a history.
    pub fn of_history(field: &str) -> EmptyMeaning {
        match field {
            "allowed from" => EmptyMeaning::NotSet,
            "write budget" | "language" => EmptyMeaning::Default,
            "price class" => EmptyMeaning::Standard,
            "status tolerance" => EmptyMeaning::Off,
            "until" => EmptyMeaning::Never,
            _ => EmptyMeaning::Nothing,
        }
    }
}

/// A field of one version of a record.
pub(super) struct Field {
    name: &'static str,
    qualifier: String,
    pub value: FieldValue,
    empty: EmptyMeaning,
}

impl Field {
    pub fn new(name: &'static str, value: Option<FieldValue>) -> Field {
        let value = match value.unwrap_or_default() {
            FieldValue::Text(text) if text.is_empty() => FieldValue::Empty,
            FieldValue::List(items) if items.is_empty() => FieldValue::Empty,
            FieldValue::Words(words) if words.is_empty() => FieldValue::Empty,
            FieldValue::Rates(rates) if rates.is_empty() => FieldValue::Empty,
            value => value,
        };
        Field { name, qualifier: String::new(), value, empty: EmptyMeaning::Nothing }
    }

    pub fn text(name: &'static str, value: impl Display) -> Field {
        Field::optional(name, Some(value))
    }

    pub fn optional(name: &'static str, value: Option<impl Display>) -> Field {
        Field::new(name, value.map(FieldValue::text))
    }

    pub fn list(name: &'static str, items: impl IntoIterator<Item = impl Display>) -> Field {
        Field::new(name, Some(FieldValue::List(items.into_iter().map(FieldValue::text).collect())))
    }

    pub fn contact(name: &'static str, handle: Option<&String>) -> Field {
        let handle = handle.filter(|handle| !handle.is_empty());
        Field::new(name, handle.map(|handle| FieldValue::Contact(None, handle.clone())))
    }

    pub fn words(name: &'static str, words: impl IntoIterator<Item = &'static str>) -> Field {
        Field::new(name, Some(FieldValue::Words(words.into_iter().collect())))
    }

    pub fn switch(name: &'static str, is_on: bool) -> Field {
        Field::words(name, [if is_on { "on" } else { "off" }])
    }

    pub fn time(name: &'static str, at: impl Into<Option<Timestamp>>) -> Field {
        Field::new(name, at.into().map(FieldValue::Time))
    }

    pub fn amount(name: &'static str, money: impl Into<Option<Money>>) -> Field {
        Field::new(name, money.into().map(FieldValue::Amount))
    }

    pub fn secret(name: &'static str, value: &impl Serialize) -> Field {
        Field::new(name, Some(FieldValue::Secret(digest(&SHA256, &codec::encode(value)).as_ref().to_vec())))
    }

    /// For a field that a record has several times, such as one for each currency.
    pub fn of(self, qualifier: impl Display) -> Field {
        Field { qualifier: qualifier.to_string(), ..self }
    }

    pub fn if_empty(self, empty: EmptyMeaning) -> Field {
        Field { empty, ..self }
    }
}

/// A field that would change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldDiff {
    /// In English. The panel has a text for each.
    pub name: &'static str,
    /// Such as a currency. Mostly empty.
    pub qualifier: String,
    pub before: FieldValue,
    pub after: FieldValue,
    pub empty: EmptyMeaning,
}

/// What differs between two lists.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListEdit {
    pub added: Vec<FieldValue>,
    pub removed: Vec<FieldValue>,
}

impl FieldDiff {
    /// Pairs the fields of two versions, including the equal ones.
    pub(super) fn pair(before: Vec<Field>, after: Vec<Field>) -> Vec<FieldDiff> {
        let mut all = Vec::new();
        for Field { name, qualifier, value, empty } in after {
            all.push(FieldDiff { name, qualifier, before: FieldValue::Empty, after: value, empty });
        }
        for Field { name, qualifier, value, empty } in before {
            match all.iter_mut().find(|it| it.name == name && it.qualifier == qualifier) {
                Some(found) => found.before = value,
                None => {
                    all.push(FieldDiff { name, qualifier, before: value, after: FieldValue::Empty, empty });
                }
            }
        }
        all
    }

    /// Empty unless both values are lists with so much in common that the difference is easy to miss.
    pub fn list_edit(&self) -> ListEdit {
        let [before, after] = [&self.before, &self.after]
            .map(|list| BTreeMap::from_iter(list.items().iter().map(|item| (item.to_string(), item))));
        if before.keys().filter(|item| after.contains_key(*item)).count() < UNCHANGED_ITEMS_MIN {
            return ListEdit::default();
        }
        let [added, removed] = [(&after, &before), (&before, &after)].map(|(all, other)| {
            all.iter()
                .filter(|(text, _)| !other.contains_key(*text))
                .map(|(_, item)| (*item).clone())
                .collect()
        });
        ListEdit { added, removed }
    }

    pub(crate) fn to_view(&self) -> FieldChangeView {
        let ListEdit { added, removed } = self.list_edit();
        let [added, removed] = [added, removed].map(|items| items.iter().map(ToString::to_string).collect());
        let field = format!("{} {}", self.name, self.qualifier).trim_end().to_owned();
        let mut view = FieldChangeView { field, added, removed, ..FieldChangeView::default() };
        if self.before.is_hidden() && self.after.is_hidden() {
            return view;
        }

        let text = |value: &FieldValue| (*value != FieldValue::Empty).then(|| value.to_string());
        view.before = text(&self.before);
        view.after = text(&self.after);
        match (&view.before, &view.after) {
            // A new record's field. Two absent values would mean a secret.
            (None, None) => view.after = Some(self.empty.to_string()),
            (None, _) | (_, None) if self.empty != EmptyMeaning::Nothing => {
                view.empty = Some(self.empty.to_string());
            }
            _ => {}
        }
        view
    }
}

impl From<FieldChange> for FieldDiff {
    fn from(change: FieldChange) -> FieldDiff {
        let FieldChange { field, before, after } = change;
        let is_secret = before.is_none() && after.is_none();
        let absent = if is_secret { FieldValue::Secret(Vec::new()) } else { FieldValue::Empty };
        FieldDiff {
            name: field,
            qualifier: String::new(),
            before: before.unwrap_or(absent.clone()),
            after: after.unwrap_or(absent),
            empty: EmptyMeaning::of_history(field),
        }
    }
}
