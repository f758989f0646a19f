//! The instant at which a deleted name is free.

use super::{Policy, PolicyValue, ValueKind, quoted};
use crate::{DAY_MS, HOUR_MS, Timestamp};
use serde::{Deserialize, Deserializer, Serialize, de::Error};

/// The policy key `drop_hour`: an hour in UTC, or `None` for `"any"`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DropHour(pub Option<u8>);

impl DropHour {
    /// The first instant from `at` on at which names are released. With the hour 14, 14:00:00.000 stays, and
    /// 14:00:00.001 becomes 14:00 of the next day.
    pub fn round_up(self, at: Timestamp) -> Timestamp {
        self.0.map_or(at, |hour| at.plus_ms((i64::from(hour) * HOUR_MS - at.0).rem_euclid(DAY_MS)))
    }
}

impl Policy {
    /// When a name is free that can't be restored from `redemption_end` on.
    pub fn release_time(&self, redemption_end: Timestamp) -> Timestamp {
        self.drop_hour.round_up(redemption_end.plus_days(self.pending_delete_days))
    }
}

impl PolicyValue for DropHour {
    const FORM: &'static str = "be an hour in UTC, 0 to 23, or \"any\"";
    const KIND: ValueKind = ValueKind::Word;

    fn text(&self) -> String {
        self.0.map_or_else(|| quoted("any"), |hour| hour.to_string())
    }

    fn is_valid(&self) -> bool {
        self.0.is_none_or(|hour| hour < 24)
    }
}

impl<'de> Deserialize<'de> for DropHour {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<DropHour, D::Error> {
        #[derive(Deserialize)]
        #[serde(untagged)]
        enum InFile {
            Hour(u8),
            Word(String),
        }
        if !from.is_human_readable() {
            return Option::deserialize(from).map(DropHour);
        }
        match InFile::deserialize(from)? {
            InFile::Hour(hour) => Ok(DropHour(Some(hour))),
            InFile::Word(word) if word == "any" => Ok(DropHour(None)),
            InFile::Word(_) => Err(D::Error::custom("expected an hour or \"any\"")),
        }
    }
}
