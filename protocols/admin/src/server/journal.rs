//! Reads the journal: the outcome of one command, and the latest rows.

use super::{Context, Control, Handle, scan};
use crate::wire::{
    self, Failure, Instant, JournalCursor, JournalQuery, JournalView, Kind, OutcomeQuery, OutcomeView,
    Placed, Row, Since,
};
use registry::{
    Backend, Outcome, SvTrid, Timestamp, Verb,
    audit::{self, Wanted},
    history::show,
    journal::{EXPIRES_MS, JournalKey, JournalRow, Searched, search},
    tables,
};
use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};
use storage::{Read, View};
use tokio::sync::Semaphore;

const DAY_MS: i64 = 86_400_000;

/// Limits the searches through the journal at this node: one at a time, and none for a client that has left.
pub(super) struct Searches(Arc<Semaphore>);

impl Default for Searches {
    fn default() -> Searches {
        Searches(Arc::new(Semaphore::new(1)))
    }
}

/// The client that waits for a search. Dropping it cancels the search.
struct Asker(Arc<AtomicBool>);

impl Drop for Asker {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Searches {
    /// Runs a search, unless another one is running. The search can ask whether this future still exists, and stops
    /// when it was dropped.
    async fn run<T: Send + 'static>(
        &self,
        view: View,
        work: impl FnOnce(&View, &dyn Fn() -> bool) -> Result<T, Failure> + Send + 'static,
    ) -> Result<T, Failure> {
        let place = Arc::clone(&self.0).try_acquire_owned().map_err(|_| {
            let message =
                "this node is searching the journal for somebody else; ask again later, or another node";
            Failure::new(Kind::Unavailable, "busy", message)
        })?;
        let gone = Arc::new(AtomicBool::new(false));
        let _asker = Asker(gone.clone());
        scan(view, move |view| {
            let _place = place;
            work(view, &|| !gone.load(Ordering::Relaxed))
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for OutcomeQuery {
    /// Advances state time first. So a command that is old enough and not found can never be carried out later.
    async fn handle(self, context: &Context<B, C>) -> Result<OutcomeView, Failure> {
        let svtrid: SvTrid = self.svtrid.parse().map_err(|form| Failure::bad_request("svtrid", form))?;
        context.write(Verb::Beat).await?;
        let view = context.view().await?;
        let state_time = Timestamp(view.header().state_time);
        let since = match self.since {
            Since::Days(days) => state_time.plus_ms(-DAY_MS * i64::from(days)),
            Since::At(instant) => instant.0,
        };
        let answer = move |view: &View, row: Option<JournalRow>| {
            Ok(OutcomeView {
                row: row.map(|row| to_view(view, row)).transpose()?,
                since: Instant(since),
                settled_before: Instant(state_time.plus_ms(-EXPIRES_MS)),
                state_time: Instant(state_time),
            })
        };
        // a remembered outcome needs no search
        if let Some(key) = view.get(&tables::OUTCOME, &svtrid)? {
            return scan(view, move |view| answer(view, view.get(&tables::JOURNAL, &key)?)).await;
        }
        let searches = &context.inner.searches;
        let work = move |view: &View, wanted: &dyn Fn() -> bool| match search(view, &svtrid, since, wanted)? {
            Searched::Found(row) => answer(view, Some(*row)),
            Searched::Absent => answer(view, None),
            Searched::GivenUp => {
                Err(Failure::new(Kind::Unavailable, "given_up", "nobody waits for the answer"))
            }
        };
        searches.run(view, work).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for JournalQuery {
    async fn handle(self, context: &Context<B, C>) -> Result<JournalView, Failure> {
        if self.rows > JournalQuery::ROWS_MAX {
            let most = JournalQuery::ROWS_MAX;
            return Err(Failure::bad_request("too_many_rows", format!("at most {most} rows at a time")));
        }
        let before = match &self.before {
            None => None,
            Some(JournalCursor::Index(index)) => Some((*index, 0)),
            Some(JournalCursor::Text(text)) => Some(place(text)?),
        };
        let wanted = Wanted {
            since: self.since.map(|at| at.0),
            until: self.until.map(|at| at.0),
            person: self.person,
            object: self.object,
            verb: self.verb,
        };
        scan(context.view().await?, move |view| {
            let page = audit::page(view, &wanted, before, self.rows.into())?;
            let rows = page
                .rows
                .into_iter()
                .map(|((index, step), row)| Ok(Placed { index, step, row: to_view(view, row)? }));
            let next = page.next.map(|(index, step)| format!("{index}-{step}"));
            Ok(JournalView { rows: rows.collect::<Result<_, Failure>>()?, next })
        })
        .await
    }
}

/// Parses a position in the journal: a log index, optionally followed by a hyphen and a step.
fn place(text: &str) -> Result<JournalKey, Failure> {
    let (index, step) = text.split_once('-').unwrap_or((text, "0"));
    let read = || Some((index.parse().ok()?, step.parse().ok()?));
    let form = format!("{text:?} is no place in the journal, such as 51234 or 51234-1");
    read().ok_or_else(|| Failure::bad_request("before", form))
}

fn to_view(view: &View, row: JournalRow) -> Result<Row, Failure> {
    let changes = row.fields(view)?.into_iter().map(|(field, old)| wire::Change { field, old }).collect();
    let (by, reason) = show::actor(view, &row.by)?;
    let approver = row.approver.as_ref().map(|by| show::actor(view, by)).transpose()?.map(|(name, _)| name);
    let (outcome, message) = match &row.outcome {
        Outcome::Done(_) => ("done", None),
        Outcome::Refused(refusal) => (refusal.reason(), Some(refusal.to_string())),
        Outcome::Internal => ("internal", None),
        Outcome::Expired => ("expired", None),
        Outcome::Superseded => ("superseded", None),
    };
    Ok(Row {
        at: Instant(row.at),
        due: row.due.map(Instant),
        issued: Instant(row.issued),
        svtrid: row.svtrid.to_string(),
        by,
        reason,
        approver,
        verb: row.verb.into(),
        object: row.object.into(),
        outcome: outcome.to_owned(),
        message,
        changes,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use storage::Store;

    fn view() -> View {
        Store::memory(tables::ALL).view()
    }

    #[tokio::test]
    async fn one_search_at_a_time_and_none_for_somebody_who_is_gone() {
        let searches = Arc::new(Searches::default());
        let (began, runs) = std::sync::mpsc::channel();
        let first = tokio::spawn({
            let searches = searches.clone();
            async move {
                let endless = move |_: &View, wanted: &dyn Fn() -> bool| {
                    began.send(()).unwrap();
                    let patience = std::time::Instant::now() + Duration::from_secs(10);
                    while wanted() && std::time::Instant::now() < patience {
                        std::thread::yield_now();
                    }
                    assert!(!wanted(), "nobody waits, and it goes on");
                    Ok(())
                };
                searches.run(view(), endless).await
            }
        });
        tokio::task::spawn_blocking(move || runs.recv().unwrap()).await.unwrap();
        let failure = searches.run(view(), |_, _| Ok(())).await.unwrap_err();
        assert_eq!((failure.kind, failure.reason.as_str()), (Kind::Unavailable, "busy"));
        first.abort();
        assert!(first.await.unwrap_err().is_cancelled());
        let over = async {
            while searches.run(view(), |_, _| Ok(())).await.is_err() {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        tokio::time::timeout(Duration::from_secs(5), over).await.expect("the place is free again");
    }
}
