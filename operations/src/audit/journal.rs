//! Searches the journal, and describes its rows.

use super::{
    SelectChanges,
    large_number::{self, LargeNumber},
};
use crate::{ApiError, Context, Query, context::scan, values::DateTime};
use clap::Args;
use registry::{
    Outcome,
    audit::{
        history::Author,
        journal_search::{self, AuditFilter},
        mass_changes,
    },
    engine::journal::{JournalKey, JournalRow},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Searches the journal, newest rows first. An absent field matches everything.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchJournal {
    /// How many rows, at most 1000
    #[arg(skip)]
    pub rows: u16,
    /// Only rows before this cursor: the end of the previous page, or a log index
    #[serde(default)]
    #[arg(skip)]
    pub before: Option<JournalCursor>,
    /// From this time on: a date or an instant
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub since: Option<DateTime>,
    /// Before this time
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub until: Option<DateTime>,
    /// Done or approved by this user
    #[serde(default)]
    #[arg(long = "user", value_name = "NAME")]
    pub person: Option<String>,
    /// About this object
    #[serde(default)]
    #[arg(long, value_name = "NAME")]
    pub object: Option<String>,
    /// Only this command, as the journal names it, such as `domain_update`
    #[serde(default)]
    #[arg(long = "command", value_name = "NAME")]
    pub verb: Option<String>,
    /// Done by this registrar: over EPP, with its API tokens or by its users
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Done with the API token of this name
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NAME")]
    pub token: Option<String>,
    /// Only changes of these kinds: `name_servers`, `dnssec`, `glue`, `host_name`, `statuses`, `contacts`,
    /// `contact_data`, `authinfo`, `create`, `renew`, `transfer`, `delete` or `restore`
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[arg(long = "kind", value_name = "KIND", value_delimiter = ',')]
    pub kinds: Vec<String>,
    /// Part of the bulk action with this number
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "large_number::optional")]
    #[schemars(with = "Option<LargeNumber>")]
    #[arg(long, value_name = "NUMBER")]
    pub bulk: Option<u64>,
}

impl SearchJournal {
    pub const ROWS_MAX: u16 = 1000;
}

impl Query for SearchJournal {
    async fn run(self, context: &Context) -> Result<JournalView, ApiError> {
        if self.rows > SearchJournal::ROWS_MAX {
            let max = SearchJournal::ROWS_MAX;
            return Err(ApiError::bad_request("too_many_rows", format!("at most {max} rows at a time")));
        }

        let before = match &self.before {
            None => None,
            Some(JournalCursor::Index(index)) => Some((*index, 0)),
            Some(JournalCursor::Text(text)) => Some(parse_cursor(text)?),
        };
        let view = context.view().await?;
        let SearchJournal { registrar, person: user, token, since, until, kinds, bulk, rows, .. } = self;
        let wanted = AuditFilter {
            changes: SelectChanges { registrar, user, token, since, until, kinds, bulk }.resolve(&view)?,
            // A handle can begin or end with a dot.
            object: self.object.map(|text| match registry::types::idn::pasted_name(&text).into_owned() {
                name if name.contains('.') || !text.is_ascii() => name,
                _ => text,
            }),
            command: self.verb,
        };

        scan(view, move |view| {
            let page = journal_search::page(view, &wanted, before, rows.into())?;
            let rows = page.rows.into_iter().map(|((index, step), row)| {
                Ok(PositionedJournalRow { index, step, row: to_view(view, (index, step), row)? })
            });
            let next = page.next.map(|(index, step)| format!("{index}-{step}"));
            Ok(JournalView { rows: rows.collect::<Result<_, ApiError>>()?, next })
        })
        .await
    }
}

/// A position in the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "expected a position in the journal, such as 51234 or \"51234-1\"")]
pub enum JournalCursor {
    /// A log index.
    Index(u64),
    /// A log index, optionally followed by a hyphen and a step.
    Text(String),
}

impl From<String> for JournalCursor {
    fn from(text: String) -> JournalCursor {
        JournalCursor::Text(text)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct JournalView {
    /// A page may have fewer rows than requested, or none, even if it is not the last.
    pub rows: Vec<PositionedJournalRow>,
    /// Where the next page begins; absent on the last one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A row and its position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PositionedJournalRow {
    /// Log index.
    pub index: u64,
    /// The step within the log index: overdue tasks come first, then the command.
    pub step: u16,
    #[serde(flatten)]
    pub row: JournalRowView,
}

/// One row of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct JournalRowView {
    pub at: DateTime,
    /// For a scheduled task, the instant at which it took effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<DateTime>,
    pub issued: DateTime,
    pub svtrid: String,
    /// A registrar's clID, `operator (…)` with the name of a user or of a node's owner, or `system`.
    pub by: String,
    /// The operator's reason.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reason: String,
    /// The second user, if one had to approve it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approver: Option<String>,
    pub verb: String,
    pub object: String,
    /// `done`, `internal`, `expired`, or the refusal's word.
    pub outcome: String,
    /// The refusal's sentence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    pub changes: Vec<PreviousValueView>,
    /// The number of the bulk action that it is part of.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bulk: Option<u64>,
    /// The same as a string. After a restore, the number exceeds 2^53.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bulk_str: Option<String>,
    /// If it raised the alarm for mass changes: when those began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mass_change_since: Option<DateTime>,
}

/// A field that changed, and its old value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviousValueView {
    pub field: String,
    pub old: String,
}

/// Parses a position in the journal: a log index, optionally followed by a hyphen and a step.
fn parse_cursor(text: &str) -> Result<JournalKey, ApiError> {
    let (index, step) = text.split_once('-').unwrap_or((text, "0"));
    let read = || Some((index.parse().ok()?, step.parse().ok()?));
    let form = format!("{text:?} is not a position in the journal, such as 51234 or 51234-1");
    read().ok_or_else(|| ApiError::bad_request("before", form))
}

pub(super) fn to_view(view: &View, key: JournalKey, row: JournalRow) -> Result<JournalRowView, ApiError> {
    let changes =
        row.fields_at(view, key)?.into_iter().map(|(field, old)| PreviousValueView { field, old }).collect();
    let by = Author::new(view, &row.by)?.to_string();
    let reason = row.by.reason().to_owned();
    let approver =
        row.approver.as_ref().map(|by| Author::new(view, by)).transpose()?.map(|by| by.to_string());

    let (outcome, message) = match &row.outcome {
        Outcome::Done(_) => ("done", None),
        Outcome::Refused(refusal) => (refusal.reason(), Some(refusal.to_string())),
        Outcome::Internal => ("internal", None),
        Outcome::Expired => ("expired", None),
        Outcome::Superseded => ("superseded", None),
    };

    let mass_change_since = mass_changes::raised_by(&row).map(DateTime);
    Ok(JournalRowView {
        at: DateTime(row.at),
        due: row.due.map(DateTime),
        issued: DateTime(row.issued),
        svtrid: row.svtrid.to_string(),
        by,
        reason,
        approver,
        verb: row.command.into(),
        object: row.object.into(),
        outcome: outcome.to_owned(),
        message,
        changes,
        bulk: row.bulk,
        bulk_str: row.bulk.map(|number| number.to_string()),
        mass_change_since,
    })
}
