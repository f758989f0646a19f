//! The history of an object.

use crate::{ApiError, Context, Query, context::scan, values::DateTime};
use registry::{ObjectKind, audit::history, auth::Tenant};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the changes of an object, newest first. The object may already be deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowHistory {
    /// The kind of object.
    pub kind: HistoryObjectKind,
    /// Its name, handle or clID.
    pub name: String,
    /// The value of `next` in the previous page.
    #[serde(default)]
    pub from: Option<String>,
}

impl Query for ShowHistory {
    async fn run(self, context: &Context) -> Result<HistoryView, ApiError> {
        scan(context.view().await?, move |view| {
            let kind = self.kind.into();
            let from = self.from.as_deref();
            let name = match self.kind {
                HistoryObjectKind::Domain | HistoryObjectKind::Tld => {
                    registry::types::idn::pasted_name(&self.name)
                }
                HistoryObjectKind::Host => {
                    history::last_host_name(view, &registry::types::idn::pasted_name(&self.name))?.into()
                }
                _ => self.name.as_str().into(),
            };
            let page = history::history(view, Tenant::Registry, kind, &name, from, history::PAGE_MAX)?;
            Ok(HistoryView { entries: page.entries.into_iter().map(Into::into).collect(), next: page.next })
        })
        .await
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum HistoryObjectKind {
    Domain,
    Host,
    Contact,
    Registrar,
    Tld,
    Person,
}

impl From<HistoryObjectKind> for ObjectKind {
    fn from(kind: HistoryObjectKind) -> ObjectKind {
        match kind {
            HistoryObjectKind::Domain => ObjectKind::Domain,
            HistoryObjectKind::Host => ObjectKind::Host,
            HistoryObjectKind::Contact => ObjectKind::Contact,
            HistoryObjectKind::Registrar => ObjectKind::Registrar,
            HistoryObjectKind::Tld => ObjectKind::Tld,
            HistoryObjectKind::Person => ObjectKind::User,
        }
    }
}

/// One page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HistoryView {
    pub entries: Vec<HistoryEntryView>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

/// What one command or deadline did to the object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HistoryEntryView {
    /// The journal row: log index, and the step within it.
    pub index: u64,
    pub step: u16,
    pub at: DateTime,
    /// For a scheduled task, the instant at which it took effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<DateTime>,
    /// A registrar's clID, `operator (…)`, or `system`.
    pub by: String,
    /// The operator's reason.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reason: String,
    /// The second user, if one had to approve it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approver: Option<String>,
    pub verb: String,
    /// The object that the command named. It can differ: a domain's purge also removes the hosts below it.
    pub object: String,
    pub what: HistoryAction,
    pub changes: Vec<FieldChangeView>,
}

impl From<history::HistoryEntry> for HistoryEntryView {
    fn from(entry: history::HistoryEntry) -> HistoryEntryView {
        HistoryEntryView {
            index: entry.row.0,
            step: entry.row.1,
            at: DateTime(entry.at),
            due: entry.due.map(DateTime),
            by: entry.by.to_string(),
            reason: entry.reason,
            approver: entry.approver.map(|by| by.to_string()),
            verb: entry.command,
            object: entry.object,
            what: entry.change_kind.into(),
            changes: entry.changes.into_iter().map(Into::into).collect(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum HistoryAction {
    Created,
    Changed,
    Deleted,
}

impl From<history::ChangeKind> for HistoryAction {
    fn from(what: history::ChangeKind) -> HistoryAction {
        match what {
            history::ChangeKind::Created => HistoryAction::Created,
            history::ChangeKind::Changed => HistoryAction::Changed,
            history::ChangeKind::Deleted => HistoryAction::Deleted,
        }
    }
}

/// A field before and after. Both are absent if the field is secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FieldChangeView {
    pub field: String,
    pub before: Option<String>,
    pub after: Option<String>,
    /// In a dry run or an approval: what the absent value means, such as `default`, if it is more than "none".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub empty: Option<String>,
    /// In a dry run or an approval: the new items of a list that keeps three or more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub added: Vec<String>,
    /// The items that such a list loses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub removed: Vec<String>,
}

impl From<history::FieldChange> for FieldChangeView {
    fn from(change: history::FieldChange) -> FieldChangeView {
        let history::FieldChange { field, before, after } = change;
        let [before, after] = [before, after].map(|value| value.map(|it| it.to_string()));
        FieldChangeView { field: field.to_owned(), before, after, ..FieldChangeView::default() }
    }
}

/// `allowed from 192.0.2.0/24 -> not set`
impl std::fmt::Display for FieldChangeView {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let FieldChangeView { field, before, after, empty, added, removed } = self;
        if before.is_none() && after.is_none() {
            return write!(f, "{field} changes");
        }

        // The difference comes first, because an approval's summary cuts long lines.
        f.write_str(field)?;
        for (verb, items) in [("added", added), ("removed", removed)] {
            if !items.is_empty() {
                write!(f, " ({verb}: {})", items.join(", "))?;
            }
        }
        let [before, after] = [before, after].map(|it| it.as_deref().or(empty.as_deref()).unwrap_or("none"));
        write!(f, " {before} -> {after}")
    }
}
