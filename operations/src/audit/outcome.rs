//! Finds the outcome of a command by its svTRID.

use super::{JournalRowView, journal::to_view};
use crate::{
    ApiError, Context, Workflow,
    api_error::{ApiErrorKind, ParseFieldError},
    context::scan,
    values::DateTime,
};
use clap::Args;
use registry::{
    Command, DAY_MS, SvTrid, Timestamp,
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
