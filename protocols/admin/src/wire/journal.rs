//! The outcome of a command, and the rows of the journal.

use super::{DateTime, Operation};
use serde::{Deserialize, Serialize};

/// Requests the outcome of a command by its svTRID.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FindOutcome {
    pub svtrid: String,
    /// The maximum age of the command. Older rows are not searched.
    #[serde(default)]
    pub since: SearchStart,
}

/// An instant, or a number of days before now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SearchStart {
    Days(u32),
    At(DateTime),
}

impl Default for SearchStart {
    fn default() -> SearchStart {
        SearchStart::Days(7)
    }
}

impl std::str::FromStr for SearchStart {
    type Err = String;

    /// Parses a number of days, a date or an RFC 3339 instant.
    fn from_str(text: &str) -> Result<SearchStart, String> {
        if let Ok(days) = text.parse() {
            return Ok(SearchStart::Days(days));
        }
        text.parse().map(SearchStart::At).map_err(|reason| format!("{reason}, nor a number of days"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutcomeView {
    /// `None`: no such command issued since [`OutcomeView::since`] was carried out or refused up to
    /// [`OutcomeView::state_time`].
    pub row: Option<JournalRowView>,
    /// Commands issued before this were not searched.
    pub since: DateTime,
    /// A command that was issued before this and not found will never be carried out.
    pub settled_before: DateTime,
    pub state_time: DateTime,
}

/// Searches the journal, newest rows first. An absent field matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SearchJournal {
    /// How many rows, at most [`SearchJournal::ROWS_MAX`].
    pub rows: u16,
    /// Only rows before this position: a log index, or [`JournalView::next`] of the previous page.
    #[serde(default)]
    pub before: Option<JournalCursor>,
    #[serde(default)]
    pub since: Option<DateTime>,
    #[serde(default)]
    pub until: Option<DateTime>,
    /// Who did or approved it, by name.
    #[serde(default)]
    pub person: Option<String>,
    #[serde(default)]
    pub object: Option<String>,
    #[serde(default)]
    pub verb: Option<String>,
}

/// A position in the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, expecting = "expected a position in the journal, such as 51234 or \"51234-1\"")]
pub enum JournalCursor {
    /// A log index.
    Index(u64),
    /// A log index, optionally followed by a hyphen and a step.
    Text(String),
}

impl SearchJournal {
    pub const ROWS_MAX: u16 = 1000;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalView {
    /// A page may have fewer rows than requested, or none, even if it is not the last.
    pub rows: Vec<PositionedJournalRow>,
    /// Where the next page begins; absent on the last one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A row and its position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PositionedJournalRow {
    /// Log index.
    pub index: u64,
    /// The step within the log index: overdue tasks come first, then the command.
    pub step: u16,
    #[serde(flatten)]
    pub row: JournalRowView,
}

/// One row of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
}

/// A field that changed, and its old value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviousValueView {
    pub field: String,
    pub old: String,
}

impl Operation for FindOutcome {
    const NAME: &'static str = "outcome";
    type Reply = OutcomeView;
}

impl Operation for SearchJournal {
    const NAME: &'static str = "journal";
    type Reply = JournalView;
}
