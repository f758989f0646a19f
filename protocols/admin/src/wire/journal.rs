//! The outcome of a command, and the rows of the journal.

use super::{Instant, Operation};
use serde::{Deserialize, Serialize};

/// Requests the outcome of a command by its svTRID.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OutcomeQuery {
    pub svtrid: String,
    /// The maximum age of the command. Older rows are not searched.
    #[serde(default)]
    pub since: Since,
}

/// An instant, or a number of days before now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Since {
    Days(u32),
    At(Instant),
}

impl Default for Since {
    fn default() -> Since {
        Since::Days(7)
    }
}

impl std::str::FromStr for Since {
    type Err = String;

    /// Parses a number of days, a date or an RFC 3339 instant.
    fn from_str(text: &str) -> Result<Since, String> {
        if let Ok(days) = text.parse() {
            return Ok(Since::Days(days));
        }
        text.parse().map(Since::At).map_err(|why| format!("{why}, nor a number of days"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutcomeView {
    /// `None`: no such command issued since [`OutcomeView::since`] was carried out or refused up to
    /// [`OutcomeView::state_time`].
    pub row: Option<Row>,
    /// Commands issued before this were not searched.
    pub since: Instant,
    /// A command that was issued before this and not found will never be carried out.
    pub settled_before: Instant,
    pub state_time: Instant,
}

/// Searches the journal, newest rows first. An absent field matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct JournalQuery {
    /// How many rows, at most [`JournalQuery::ROWS_MAX`].
    pub rows: u16,
    /// Only rows before this position: a log index, or [`JournalView::next`] of the previous page.
    #[serde(default)]
    pub before: Option<JournalCursor>,
    #[serde(default)]
    pub since: Option<Instant>,
    #[serde(default)]
    pub until: Option<Instant>,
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

impl JournalQuery {
    pub const ROWS_MAX: u16 = 1000;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalView {
    /// A page may have fewer rows than requested, or none, even if it is not the last.
    pub rows: Vec<Placed>,
    /// Where the next page begins; absent on the last one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A row and its position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placed {
    /// Log index.
    pub index: u64,
    /// The step within the log index: overdue steps come first, then the command.
    pub step: u16,
    #[serde(flatten)]
    pub row: Row,
}

/// One row of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub at: Instant,
    /// For a step with a deadline, the instant at which it took effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<Instant>,
    pub issued: Instant,
    pub svtrid: String,
    /// A registrar's clID, `operator (…)` with the name of a person or of a node's owner, or `system`.
    pub by: String,
    /// The operator's reason.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reason: String,
    /// The second person, if one had to approve it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approver: Option<String>,
    pub verb: String,
    pub object: String,
    /// `done`, `internal`, `expired`, or the refusal's word.
    pub outcome: String,
    /// The refusal's sentence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    pub changes: Vec<Change>,
}

/// A field that changed, and its old value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    pub field: String,
    pub old: String,
}

impl Operation for OutcomeQuery {
    const NAME: &'static str = "outcome";
    type Reply = OutcomeView;
}

impl Operation for JournalQuery {
    const NAME: &'static str = "journal";
    type Reply = JournalView;
}
