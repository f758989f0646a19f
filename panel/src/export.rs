//! Whole lists as CSV, sent while they are read. All rows come from one view, so the table shows one instant, however
//! long the transfer takes.

use crate::{
    ask::Ask,
    problem::Problem,
    refuse,
    reply::{Answer, Reply, csv},
};
use axum::body::{Body, Bytes};
use registry::{Outcome, Verb, export::ListExport};
use std::{borrow::Cow, convert::Infallible, sync::Arc};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

/// Exports at a time. Each keeps an old view alive, which costs memory.
const EXPORTS: usize = 4;
/// Parts of a table that wait for a slow reader.
const PARTS: usize = 4;
/// How long a part is, in octets.
const PART: usize = 64 << 10;

/// The exports that may still begin.
pub struct Room(Arc<Semaphore>);

impl Default for Room {
    fn default() -> Room {
        Room(Arc::new(Semaphore::new(EXPORTS)))
    }
}

pub type Cells = Vec<Cow<'static, str>>;

/// Takes the rows of a table.
pub struct Rows {
    text: String,
    parts: mpsc::Sender<Bytes>,
}

impl Rows {
    /// Adds a row. Returns false once the reader has left.
    #[must_use]
    pub fn add(&mut self, row: Cells) -> bool {
        self.text.push_str(&csv([row]));
        self.text.len() < PART || self.send()
    }

    fn send(&mut self) -> bool {
        let text = std::mem::take(&mut self.text);
        text.is_empty() || self.parts.blocking_send(text.into()).is_ok()
    }
}

/// Sends a table. `read` passes its rows on, one after the other, on a thread where it may block. The journal keeps who
/// took which list.
///
/// # Errors
/// Too many exports at a time; the journal can't be written now.
pub async fn stream(
    ask: Ask,
    name: &str,
    filter: &str,
    head: &'static [&'static str],
    read: impl FnOnce(&Ask, &mut Rows) -> Result<(), Problem> + Send + 'static,
) -> Answer {
    let place = reserve(&ask)?;
    let verb = Verb::ListExport(ListExport { list: name.to_owned(), filter: filter.to_owned() });
    let by = ask.who()?.person.actor("");
    match ask.site.state.submit(verb, by, ask.site.svtrids.next()).await? {
        Outcome::Done(_) => {}
        Outcome::Refused(refusal) => return Err(Problem::Refused(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => return Err(Problem::Busy),
    }
    Ok(send(ask, place, name, head, read))
}

/// Like [`stream`], without a row in the journal. So it also works while there is no leader.
///
/// # Errors
/// Too many exports at a time.
pub fn unrecorded(
    ask: Ask,
    name: &str,
    head: &'static [&'static str],
    read: impl FnOnce(&Ask, &mut Rows) -> Result<(), Problem> + Send + 'static,
) -> Answer {
    let place = reserve(&ask)?;
    Ok(send(ask, place, name, head, read))
}

fn reserve(ask: &Ask) -> Result<OwnedSemaphorePermit, Problem> {
    ask.site.memory.exports.0.clone().try_acquire_owned().map_err(|_| Problem::Busy)
}

fn send(
    ask: Ask,
    place: OwnedSemaphorePermit,
    name: &str,
    head: &'static [&'static str],
    read: impl FnOnce(&Ask, &mut Rows) -> Result<(), Problem> + Send + 'static,
) -> Reply {
    let (parts, mut waiting) = mpsc::channel(PARTS);
    tokio::task::spawn_blocking(move || {
        let _place = place;
        let mut rows = Rows { text: String::with_capacity(PART + 1024), parts };
        let head = head.iter().map(|title| Cow::Borrowed(*title)).collect();
        let read = if rows.add(head) { read(&ask, &mut rows) } else { Ok(()) };
        if let Err(problem) = read {
            // the status is sent already, so the table itself has to say it
            let why = match &problem {
                Problem::Refused(refusal) => refuse::sentence(ask.texts, refusal),
                _ => ask.say("export-broken"),
            };
            tracing::warn!(?problem, "an export broke off");
            let _ = rows.add(vec![why.into()]);
        }
        rows.send();
    });
    let parts = futures_util::stream::poll_fn(move |context| {
        waiting.poll_recv(context).map(|part| part.map(Ok::<Bytes, Infallible>))
    });
    Reply::Stream { name: name.to_owned(), body: Body::from_stream(parts) }
}
