//! A page of matches, and the position at which its search goes on.

use crate::{CommandRecord, CommandSearch, Gap};
use serde::{Deserialize, Serialize};
use std::{
    cmp::{Ordering, Reverse},
    fmt,
    num::ParseIntError,
    str::FromStr,
};

/// A place in the order of all nodes' commands. As text it is `MILLISECONDS` or `MILLISECONDS_SVTRID`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// Milliseconds since 1970.
    pub at: i64,
    /// Orders the commands of one millisecond, between which a page can end.
    pub svtrid: String,
}

impl Position {
    /// Before all commands of this millisecond.
    pub fn start_of(at: i64) -> Position {
        Position { at, svtrid: String::new() }
    }
}

impl Ord for Position {
    /// A node numbers its commands as they arrive. The length puts `…-9` before `…-10`.
    fn cmp(&self, other: &Position) -> Ordering {
        (self.at, self.svtrid.len(), &self.svtrid).cmp(&(other.at, other.svtrid.len(), &other.svtrid))
    }
}

impl PartialOrd for Position {
    fn partial_cmp(&self, other: &Position) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.svtrid.is_empty() { "" } else { "_" };
        write!(f, "{}{separator}{}", self.at, self.svtrid)
    }
}

impl FromStr for Position {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Position, ParseIntError> {
        let (at, svtrid) = text.split_once('_').unwrap_or((text, ""));
        Ok(Position { at: at.parse()?, svtrid: svtrid.to_owned() })
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandPage {
    /// Every stored match back to `next`, newest first. There can be none although the search goes on.
    pub records: Vec<CommandRecord>,
    /// How far back the search got, and so the `before` of the next page. `None`: to the end.
    pub next: Option<Position>,
    /// Those of this page, and the known ones of the following pages.
    pub gaps: Vec<Gap>,
    pub bytes_read: u64,
}

impl CommandPage {
    /// Adds the page of another node. The result goes back only as far as both do.
    pub fn merge(&mut self, other: CommandPage, search: &CommandSearch) {
        self.records.extend(other.records);
        for gap in other.gaps {
            self.add_gap(gap);
        }
        self.bytes_read += other.bytes_read;
        self.next = self.next.take().max(other.next);
        self.cut(search.page_rows());
    }

    /// Keeps one gap for each node and cause.
    pub fn add_gap(&mut self, gap: Gap) {
        if !self.gaps.iter().any(|known| known.node == gap.node && known.cause == gap.cause) {
            self.gaps.push(gap);
        }
    }

    /// Sorts the records, and leaves to the next page those beyond `next` or beyond the first `rows`, at least one.
    pub fn cut(&mut self, rows: usize) {
        if let Some(next) = &self.next {
            self.records.retain(|record| record.position() >= *next);
        }
        self.records.sort_by_cached_key(|record| Reverse(record.position()));

        let rows = rows.max(1);
        if self.records.len() > rows {
            self.records.truncate(rows);
            self.next = self.records.last().map(CommandRecord::position);
        }
    }
}
