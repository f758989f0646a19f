//! A position in one history.

use crate::BackupError;
use raft::{HistoryHash, LoggedEntry};
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};
use storage::StateHeader;

/// No log gets this long. A name with a higher index is not ours, and sums with it could overflow.
const INDEX_MAX: u64 = 1 << 62;

/// A log entry with everything before it. As text it is `INDEX-HASH`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct HistoryPoint {
    pub index: u64,
    pub hash: HistoryHash,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a history's ID looks like 1912-5f0c2e9a71d3b846; `backup list` shows them")]
pub struct ParseHistoryError;

impl HistoryPoint {
    /// The last entry that a state has applied.
    ///
    /// # Errors
    /// The header can't be read.
    pub fn of(header: &StateHeader) -> Result<HistoryPoint, BackupError> {
        Ok(HistoryPoint { index: header.index, hash: HistoryHash::of(header)? })
    }

    pub(crate) fn legacy(index: u64) -> HistoryPoint {
        HistoryPoint { index, hash: HistoryHash::NONE }
    }

    /// Whether it comes before the history got an identity.
    pub fn is_legacy(self) -> bool {
        self.hash.is_none()
    }

    /// The point after these next entries.
    #[must_use]
    pub fn after(self, entries: &[LoggedEntry]) -> HistoryPoint {
        entries.iter().fold(self, |point, (index, command)| HistoryPoint {
            index: *index,
            hash: point.hash.after(*index, command.as_ref()),
        })
    }

    pub(crate) fn parse(index: &str, hash: &str) -> Option<HistoryPoint> {
        let index = index.parse::<u64>().ok().filter(|index| *index <= INDEX_MAX)?;
        if hash.len() != 16 {
            return None;
        }
        let value = u64::from_str_radix(hash, 16).ok()?;
        Some(HistoryPoint { index, hash: HistoryHash::new(value) })
    }
}

impl fmt::Display for HistoryPoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.index, self.hash)
    }
}

impl FromStr for HistoryPoint {
    type Err = ParseHistoryError;

    fn from_str(text: &str) -> Result<HistoryPoint, ParseHistoryError> {
        text.split_once('-')
            .and_then(|(index, hash)| HistoryPoint::parse(index, hash))
            .ok_or(ParseHistoryError)
    }
}

impl TryFrom<String> for HistoryPoint {
    type Error = ParseHistoryError;

    fn try_from(text: String) -> Result<HistoryPoint, ParseHistoryError> {
        text.parse()
    }
}

impl From<HistoryPoint> for String {
    fn from(point: HistoryPoint) -> String {
        point.to_string()
    }
}
