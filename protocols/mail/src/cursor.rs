//! Picks the next mail. New and refused mails take turns, so that neither kind can hold up the other.

use registry::{
    Timestamp,
    outbox::{self, MailKey, Next},
    tables::OUTBOX,
};
use std::time::{Duration, Instant};
use storage::{Fault, Read, View};

/// How often to search the refused mails for those that are due.
const SEARCH_EVERY: Duration = Duration::from_secs(1);

/// The leader's position among the new and the refused mails.
#[derive(Default)]
pub(crate) struct Cursor {
    /// How far the journal was read without finding a mail.
    pub read: MailKey,
    /// Refused mails that are due, the oldest last.
    retries: Vec<Next>,
    /// Where the search for them continues, if it has not reached the end.
    next_page: Option<MailKey>,
    searched: Option<Instant>,
    is_retrys_turn: bool,
}

impl Cursor {
    pub fn next(&mut self, view: &View, now: Timestamp) -> Result<Option<Next>, Fault> {
        let new = match outbox::next_in_journal(view, self.read.max(outbox::place(view)?.next))? {
            Ok(mail) => Some(mail),
            Err(end) => {
                self.read = end;
                None
            }
        };
        let retry = if self.is_retrys_turn || new.is_none() { self.retry(view, now)? } else { None };
        self.is_retrys_turn = retry.is_none();
        Ok(retry.or(new))
    }

    /// Offers a mail again whose try was not recorded. A new one is still next in the journal.
    pub fn put_back(&mut self, mail: Next) {
        if mail.tries.is_some() {
            self.retries.push(mail);
        }
    }

    fn retry(&mut self, view: &View, now: Timestamp) -> Result<Option<Next>, Fault> {
        let is_time = self.searched.is_none_or(|at| at.elapsed() >= SEARCH_EVERY);
        if self.retries.is_empty() && (is_time || self.next_page.is_some()) {
            (self.retries, self.next_page) = outbox::due(view, now, self.next_page.unwrap_or_default())?;
            self.retries.reverse();
            self.searched = Some(Instant::now());
        }
        while let Some(mail) = self.retries.pop() {
            // It may have been dropped since the search.
            if view.get(&OUTBOX, &mail.key)?.map(|waiting| waiting.tries) == mail.tries {
                return Ok(Some(mail));
            }
        }
        Ok(None)
    }
}
