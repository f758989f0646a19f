//! Finds a date or time among the words of a search.

use crate::values::{parse_time, parse_time_of_day};
use registry::{DAY_MS, MINUTE_MS, Timestamp};
use std::ops::Range;

/// `25 March 2027 at 2:02 pm UTC`
const TIME_WORDS_MAX: usize = 7;
/// Among how many words a time is looked for.
const WORDS_MAX: usize = 40;
/// A time with milliseconds may be a `crDate`. Its command arrived a little earlier, perhaps at a distant edge.
const ARRIVAL_MARGIN_MS: i64 = 5000;
const ENDINGS: [&str; 6] = ["utc", "(utc)", "gmt", "z", "am", "pm"];

/// Removes the first date or time from the words, and returns that day, minute or second. A time of day is the last one
/// up to `latest`.
pub fn take_period(words: &mut Vec<&str>, latest: Timestamp) -> Option<Range<Timestamp>> {
    for first in 0..words.len().min(WORDS_MAX) {
        for end in (first + 1..=words.len().min(first + TIME_WORDS_MAX)).rev() {
            if let Some(period) = parse_period(&words[first..end], latest) {
                words.drain(first..end);
                return Some(period);
            }
        }
    }
    None
}

fn parse_period(words: &[&str], latest: Timestamp) -> Option<Range<Timestamp>> {
    // The parser skips weekdays and the names of time zones, which would swallow `sun.at` or `create`.
    let is_digit = |c: char| c.is_ascii_digit();
    let last = words.last()?.to_ascii_lowercase();
    if !words.first()?.starts_with(is_digit) || !(last.contains(is_digit) || ENDINGS.contains(&last.as_str()))
    {
        return None;
    }

    let text = words.join(" ");
    let at = parse_time(&text).or_else(|| parse_time_of_day(&text, latest))?;
    let Some((_, after_hour)) = text.split_once(':') else {
        // A single word in another form, such as `20270301`, is more likely a clTRID.
        let is_date = words.len() > 1 || text == at.date();
        return if is_date { Some(at..at.plus_ms(DAY_MS)) } else { None };
    };

    let clock = after_hour.split(|c: char| !is_digit(c) && !":.,".contains(c)).next()?;
    Some(if clock.contains(['.', ',']) {
        at.plus_ms(-ARRIVAL_MARGIN_MS)..at.plus_ms(1000)
    } else if clock.contains(':') {
        at..at.plus_ms(1000)
    } else {
        at..at.plus_ms(MINUTE_MS)
    })
}
