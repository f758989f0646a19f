//! Picks the next mail. Urgent ones come first. New and refused mails take turns, so that neither kind can hold up the
//! other.

use registry::{
    Timestamp,
    engine::tables::OUTBOX,
    mail::{
        outbox,
        outbox::{DueMail, MailKey},
        urgent,
    },
};
use std::time::{Duration, Instant};
use storage::{Read, StorageError, View};

/// How often to search the refused mails for those that are due.
const SEARCH_EVERY: Duration = Duration::from_secs(1);

/// The leader's position among the new and the refused mails.
#[derive(Default)]
pub(crate) struct Cursor {
    /// How far the journal was read without finding a mail.
    pub read: MailKey,
    /// Refused mails that are due, the oldest last.
    retries: Vec<DueMail>,
    /// Where the search for them continues, if it has not reached the end.
    next_page: Option<MailKey>,
    searched: Option<Instant>,
    prefer_retry: bool,
}

impl Cursor {
    pub fn next(&mut self, view: &View, now: Timestamp) -> Result<Option<DueMail>, StorageError> {
        if let Some(mail) = urgent::next(view, now)? {
            return Ok(Some(mail));
        }

        let new = match outbox::next_in_journal(view, self.read.max(outbox::load_cursor(view)?.next))? {
            Ok(mail) => Some(mail),
            Err(end) => {
                self.read = end;
                None
            }
        };
        let retry = if self.prefer_retry || new.is_none() { self.retry(view, now)? } else { None };
        self.prefer_retry = retry.is_none();
        Ok(retry.or(new))
    }

    /// Offers a mail again whose try was not recorded. A new or urgent one is still next anyway.
    pub fn put_back(&mut self, mail: DueMail) {
        if mail.tries.is_some() && !mail.item.is_urgent() {
            self.retries.push(mail);
        }
    }

    fn retry(&mut self, view: &View, now: Timestamp) -> Result<Option<DueMail>, StorageError> {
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
