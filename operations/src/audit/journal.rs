//! The outcome of a command, and the rows of the journal.

use super::large_number::{self, LargeNumber};
use crate::{
    ApiError, ApiErrorKind, Context, DateTime, ParseFieldError, Query, SelectChanges, Workflow, context::scan,
};
use clap::Args;
use registry::{
    Command, DAY_MS, Outcome, SvTrid, Timestamp,
    audit::{
        history::field_text,
        journal_search::{self, AuditFilter},
        mass_changes,
    },
    engine::{
        journal::{EXPIRES_MS, JournalKey, JournalRow, JournalSearch, search},
        tables,
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};
use storage::{Read, View};
use tokio::sync::Semaphore;

/// Shows the outcome of a command. Use it after the error `unknown_outcome`.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FindOutcome {
    /// The svTRID that the error message gave
    pub svtrid: String,
    /// How old the command may be: a number of days, a date, or an instant as 2026-11-24T12:00:00Z
    #[serde(default)]
    #[arg(long, value_name = "TIME", default_value = "7")]
    pub since: SearchStart,
}

impl Workflow for FindOutcome {
    /// Advances state time first. So a command that is old enough and not found can never be carried out later.
    async fn execute(self, context: &Context) -> Result<OutcomeView, ApiError> {
        let svtrid = self
            .svtrid
            .parse::<SvTrid>()
            .map_err(|form| ApiError::bad_request("svtrid", form.to_string()))?;

        context.write(Command::Heartbeat).await?;
        let view = context.view().await?;
        let state_time = Timestamp(view.header().state_time);

        let since = match self.since {
            SearchStart::Days(days) => state_time.plus_ms(-DAY_MS * i64::from(days)),
            SearchStart::At(instant) => instant.0,
        };
        let respond = move |view: &View, row: Option<(JournalKey, JournalRow)>| {
            Ok(OutcomeView {
                row: row.map(|(key, row)| to_view(view, key, row)).transpose()?,
                since: DateTime(since),
                settled_before: DateTime(state_time.plus_ms(-EXPIRES_MS)),
                state_time: DateTime(state_time),
            })
        };

        // a remembered outcome needs no search
        if let Some(key) = view.get(&tables::OUTCOME, &svtrid)? {
            return scan(view, move |view| {
                respond(view, view.get(&tables::JOURNAL, &key)?.map(|row| (key, row)))
            })
            .await;
        }

        let searches = &context.services().searches;
        let work = move |view: &View, wanted: &dyn Fn() -> bool| match search(view, &svtrid, since, wanted)? {
            JournalSearch::Found(key, row) => respond(view, Some((key, *row))),
            JournalSearch::Absent => respond(view, None),
            JournalSearch::Cancelled => {
                Err(ApiError::new(ApiErrorKind::Unavailable, "given_up", "the search was cancelled"))
            }
        };
        searches.run(view, work).await
    }
}

/// An instant, or a number of days before now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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
    type Err = ParseFieldError;

    /// Parses a number of days, a date or an RFC 3339 instant.
    fn from_str(text: &str) -> Result<SearchStart, ParseFieldError> {
        if let Ok(days) = text.parse() {
            return Ok(SearchStart::Days(days));
        }
        text.parse().map(SearchStart::At).map_err(|_| ParseFieldError::SearchStart(text.to_owned()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OutcomeView {
    /// Null if no such command, issued after `since`, was executed or refused up to `state_time`.
    pub row: Option<JournalRowView>,
    /// Commands issued before this were not searched.
    pub since: DateTime,
    /// A command that was issued before this and not found will never be carried out.
    pub settled_before: DateTime,
    pub state_time: DateTime,
}

/// Searches the journal, newest rows first. An absent field matches everything.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchJournal {
    /// How many rows, at most 1000
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub rows: u16,
    /// Only rows before this cursor: the end of the previous page, or a log index
    #[serde(default)]
    #[arg(long, value_name = "CURSOR")]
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
    #[arg(long = "user", alias = "person", value_name = "NAME")]
    pub person: Option<String>,
    /// About this object
    #[serde(default)]
    #[arg(long, value_name = "NAME")]
    pub object: Option<String>,
    /// Only this command, as the journal names it, such as `domain_update`
    #[serde(default)]
    #[arg(long = "command", alias = "verb", value_name = "NAME")]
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
            object: self.object.map(|text| match registry::view::pasted_name(&text).into_owned() {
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

/// Limits the searches through the journal at this node: one at a time, and none for a client that has left.
pub(crate) struct SearchLimiter(Arc<Semaphore>);

impl Default for SearchLimiter {
    fn default() -> SearchLimiter {
        SearchLimiter(Arc::new(Semaphore::new(1)))
    }
}

/// The client that waits for a search. Dropping it cancels the search.
struct CancelOnDrop(Arc<AtomicBool>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl SearchLimiter {
    /// Runs a search, unless another one is running. The search can ask whether this future still exists, and stops
    /// when it was dropped.
    async fn run<T: Send + 'static>(
        &self,
        view: View,
        work: impl FnOnce(&View, &dyn Fn() -> bool) -> Result<T, ApiError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let permit = Arc::clone(&self.0).try_acquire_owned().map_err(|_| {
            let message =
                "this node is busy with another journal search; try again later, or use another node";
            ApiError::new(ApiErrorKind::Unavailable, "busy", message)
        })?;
        let cancelled = Arc::new(AtomicBool::new(false));
        let _cancel = CancelOnDrop(cancelled.clone());
        scan(view, move |view| {
            let _permit = permit;
            work(view, &|| !cancelled.load(Ordering::Relaxed))
        })
        .await
    }
}

/// Parses a position in the journal: a log index, optionally followed by a hyphen and a step.
fn parse_cursor(text: &str) -> Result<JournalKey, ApiError> {
    let (index, step) = text.split_once('-').unwrap_or((text, "0"));
    let read = || Some((index.parse().ok()?, step.parse().ok()?));
    let form = format!("{text:?} is not a position in the journal, such as 51234 or 51234-1");
    read().ok_or_else(|| ApiError::bad_request("before", form))
}

fn to_view(view: &View, key: JournalKey, row: JournalRow) -> Result<JournalRowView, ApiError> {
    let changes =
        row.fields_at(view, key)?.into_iter().map(|(field, old)| PreviousValueView { field, old }).collect();
    let (by, reason) = field_text::actor(view, &row.by)?;
    let approver =
        row.approver.as_ref().map(|by| field_text::actor(view, by)).transpose()?.map(|(name, _)| name);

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

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use storage::Store;
    use test_support::{Deadline, TIMEOUT};

    fn view() -> View {
        Store::memory(tables::ALL).view()
    }

    #[tokio::test]
    async fn runs_one_search_at_a_time_and_cancels_it_on_drop() {
        let searches = Arc::new(SearchLimiter::default());
        let (began, runs) = std::sync::mpsc::channel();
        let first = tokio::spawn({
            let searches = searches.clone();
            async move {
                let endless = move |_: &View, wanted: &dyn Fn() -> bool| {
                    began.send(()).unwrap();
                    // This ends after the test's own deadline, because a panic would free the permit too.
                    let deadline = Deadline::after(2 * TIMEOUT);
                    while wanted() {
                        deadline.check("the search is cancelled");
                        std::thread::yield_now();
                    }
                    Ok(())
                };
                searches.run(view(), endless).await
            }
        });
        tokio::task::spawn_blocking(move || runs.recv().unwrap()).await.unwrap();
        let error = searches.run(view(), |_, _| Ok(())).await.unwrap_err();
        assert_eq!((error.kind, error.reason.as_str()), (ApiErrorKind::Unavailable, "busy"));
        first.abort();
        assert!(first.await.unwrap_err().is_cancelled());
        let deadline = Deadline::start();
        while searches.run(view(), |_, _| Ok(())).await.is_err() {
            deadline.check("another search may run");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}
