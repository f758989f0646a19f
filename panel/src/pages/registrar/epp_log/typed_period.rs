//! Finds a time among the words of a search.

use operations::parse_time;
use registry::{DAY_MS, MINUTE_MS, Timestamp};
use std::ops::Range;

/// Removes a time such as `14:02` or `2027-03-01 14:02:07` from the words, and returns that minute or second. Without a
/// date, it is the latest one that has begun.
pub fn take_period(words: &mut Vec<&str>, now: Timestamp) -> Option<Range<Timestamp>> {
    let is_time =
        |word: &&str| word.contains(':') && word.chars().all(|c| c.is_ascii_digit() || ":.".contains(c));
    let index = words.iter().position(is_time)?;
    let time = words[index];
    let on = |date: &str| parse_time(&format!("{date} {time}"));

    let start = if let Some(dated) = words[..index].last().copied().and_then(on) {
        words.drain(index - 1..=index);
        dated
    } else {
        let today = on(&now.date())?;
        words.remove(index);
        if today <= now { today } else { today.plus_ms(-DAY_MS) }
    };

    let has_seconds = time.matches(':').count() > 1;
    Some(start..start.plus_ms(if has_seconds { 1000 } else { MINUTE_MS }))
}
