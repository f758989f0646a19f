//! The search of 0.6.0 and earlier. It goes by the time of the answer, and reads only the newest 256 MiB of a log.

use crate::{CommandPage, CommandRecord, CommandSearch, Gap, GapCause, Position};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How many records a reply can have.
const REPLY_ROWS_MAX: usize = 200;
/// How long after its arrival such a node answers a command at the latest. It has no write budget to wait for.
const ANSWER_DELAY_MAX_MS: i64 = 60_000;
/// After so many queries, a page ends as soon as it can.
const QUERIES_MAX: usize = 8;

/// See [`CommandSearch`]. It travels in bincode, so its fields can't change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandQuery {
    pub registrar: Option<u64>,
    pub words: Vec<String>,
    pub refused: bool,
    /// Only commands answered before this instant.
    pub before: Option<i64>,
    pub most: usize,
    pub frames: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandMatches {
    /// The latest answer first.
    pub records: Vec<CommandRecord>,
    /// Whether the search ended before it had read everything.
    pub is_partial: bool,
}

impl From<CommandQuery> for CommandSearch {
    fn from(query: CommandQuery) -> CommandSearch {
        let CommandQuery { registrar, words, refused, before, most, frames } = query;
        let before = before.map(Position::start_of);
        let rows = most.min(REPLY_ROWS_MAX);
        CommandSearch {
            registrar,
            words,
            refused,
            before,
            rows,
            frames,
            is_by_answer: true,
            ..CommandSearch::default()
        }
    }
}

/// Gets one page from such a node: send it [`LegacySearch::query`] until [`LegacySearch::receive`] returns the page.
pub struct LegacySearch<'s> {
    node: u64,
    search: &'s CommandSearch,
    /// The answers from this instant on are known, or too late to matter.
    before: Option<i64>,
    found: BTreeMap<Position, CommandRecord>,
    queries: usize,
    has_gap: bool,
}

impl<'s> LegacySearch<'s> {
    pub fn new(node: u64, search: &'s CommandSearch) -> LegacySearch<'s> {
        let before = search.before.as_ref().map(|cursor| cursor.at.saturating_add(ANSWER_DELAY_MAX_MS));
        LegacySearch { node, search, before, found: BTreeMap::new(), queries: 0, has_gap: false }
    }

    pub fn query(&self) -> CommandQuery {
        let CommandSearch { registrar, mut words, svtrid, refused, frames, .. } = self.search.clone();
        words.extend(svtrid);
        CommandQuery { registrar, words, refused, before: self.before, most: REPLY_ROWS_MAX, frames }
    }

    pub fn receive(&mut self, reply: &CommandMatches) -> Option<CommandPage> {
        let search = self.search;
        let matches = reply.records.iter().filter(|record| search.matches(record));
        self.found.extend(matches.map(|record| (search.position(record), record.clone())));
        self.queries += 1;

        if !reply.is_partial {
            return Some(self.page(None));
        }
        let Some(oldest) = reply.records.last() else {
            // The rest of its log is beyond its reach.
            self.has_gap = true;
            return Some(self.page(None));
        };
        if search.since.is_some_and(|since| oldest.at < since) {
            // A refused login comes from other files, so it doesn't show how far the commands were read.
            self.has_gap |= oldest.is_refused() && !oldest.address.is_empty();
            return Some(self.page(None));
        }

        // The reply may end within a millisecond, so the next one repeats that, unless this one had nothing else.
        let mut before = oldest.at.saturating_add(1);
        if self.before == Some(before) {
            self.has_gap = true;
            before = oldest.at;
        }

        let reached = Position::start_of(before);
        let is_late = self.queries >= QUERIES_MAX;
        let is_full =
            self.found.keys().filter(|position| **position >= reached).count() >= search.page_rows();
        if search.is_ahead(&reached) && (is_full || is_late) {
            return Some(self.page(Some(reached)));
        }

        // Too many answers follow the cursor to look through them all for slow commands.
        if is_late && let Some(cursor) = &search.before {
            self.has_gap = true;
            before = before.min(cursor.at.saturating_add(1));
        }
        self.before = Some(before);
        None
    }

    fn page(&mut self, next: Option<Position>) -> CommandPage {
        let records = std::mem::take(&mut self.found).into_values().collect();
        let mut page = CommandPage { records, next, ..CommandPage::default() };
        if self.has_gap {
            page.gaps.push(Gap::unbounded(self.node, GapCause::OldVersion));
        }
        page.cut(self.search, self.search.page_rows());
        page
    }
}
