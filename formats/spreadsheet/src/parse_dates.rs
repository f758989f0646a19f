//! Dates and times as written by hand, by databases and by spreadsheets.

use crate::{error::quoted, expected_columns::narrow, split_csv_cells::trim};
use jiff::{Timestamp, civil::DateTime, tz::Offset};
use std::str::FromStr;

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/// Why a text is not an instant. The message has the value and the remedy.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} {cause}: write it as 2026-01-31 or 2026-01-31 12:00:00 (UTC)", quoted(text))]
pub struct ParseTimeError {
    pub(crate) text: String,
    pub(crate) cause: Cause,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Cause {
    #[error("is not a date")]
    Invalid,
    #[error("is ambiguous, since the day or the month can come first")]
    Ambiguous,
    #[error("is ambiguous, since its year doesn't have four digits")]
    ShortYear,
    #[error("is a number, not a date")]
    Number,
    #[error("has a time zone that is neither UTC nor an offset such as +01:00")]
    UnknownZone,
    #[error("is not a day or time that exists")]
    Impossible,
}

/// An instant. Without an offset it is in UTC, and without a time it is the start of the day.
///
/// `03/04/2030` is an error, and so is a year of two digits.
pub fn parse_time(text: &str) -> Result<Timestamp, ParseTimeError> {
    let plain = |c: char| if c.is_whitespace() { ' ' } else { narrow(c).to_ascii_lowercase() };
    instant(&expand_basic_format(trim(text).chars().map(plain).collect()))
        .map_err(|cause| ParseTimeError { text: text.to_owned(), cause })
}

/// Adds the colons to the basic format of ISO 8601, `20260131T120000Z`.
fn expand_basic_format(mut text: String) -> String {
    let has_digits = |range| text.get(range).is_some_and(is_digits);
    if has_digits(0..8) && has_digits(9..15) && text.get(8..9) == Some("t") {
        text.insert(13, ':');
        text.insert(11, ':');
    }
    text
}

fn instant(text: &str) -> Result<Timestamp, Cause> {
    let mut day = text.to_owned();
    let mut rest = "0:00";
    if let Some(colon) = text.find(':') {
        let before = text[..colon].trim_end_matches(|c: char| c.is_ascii_digit());
        day = before.strip_suffix(['t', ' ']).ok_or(Cause::Invalid)?.to_owned();
        rest = &text[before.len()..];
        // as `date` prints it: Sat Jan 31 12:00:00 UTC 2026
        if let Some((time, year)) =
            rest.rsplit_once(' ').filter(|(_, year)| year.len() == 4 && is_digits(year))
        {
            (day, rest) = (format!("{day} {year}"), time);
        }
    } else if let Some(bare) = ["utc", "gmt", "z"].iter().find_map(|zone| text.strip_suffix(zone)) {
        day = bare.to_owned();
    }

    let (year, month, day) = date(&day)?;
    let end = rest.find(|c: char| !c.is_ascii_digit() && !matches!(c, ':' | '.' | ',')).unwrap_or(rest.len());
    let (mut hour, minute, second, nanosecond) = clock(&rest[..end]).ok_or(Cause::Invalid)?;

    let mut zone = rest[end..].trim();
    for (word, added) in [("am", 0), ("a.m.", 0), ("pm", 12), ("p.m.", 12)] {
        if let Some(after) = zone.strip_prefix(word) {
            if !(1..=12).contains(&hour) {
                return Err(Cause::Impossible);
            }
            (hour, zone) = (hour % 12 + added, after.trim());
        }
    }

    let civil =
        DateTime::new(year, month, day, hour, minute, second, nanosecond).map_err(|_| Cause::Impossible)?;
    let offset = offset(zone).ok_or(Cause::UnknownZone)?;

    // Databases write 9999-12-31 for "never". The calendar library ends a day before it.
    let last = Timestamp::constant(Timestamp::MAX.as_second(), 0);
    Ok(offset.to_timestamp(civil).unwrap_or(last))
}

pub(crate) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

pub(crate) fn number<T: FromStr>(text: &str) -> Option<T> {
    text.parse().ok().filter(|_| is_digits(text))
}

/// The index of an English name, or of its first three or more letters.
fn name_index(names: &[&str], word: &str) -> Option<usize> {
    names.iter().position(|name| word.len() >= 3 && name.starts_with(word))
}

/// A month's number, from its digits or its English name.
pub(crate) fn month_number(word: &str) -> Option<i8> {
    number(word).or_else(|| name_index(&MONTHS, &word.to_ascii_lowercase()).map(|index| index as i8 + 1))
}

fn date(text: &str) -> Result<(i16, i8, i8), Cause> {
    let is_filler = |word: &str| matches!(word, "" | "at" | "of") || name_index(&WEEKDAYS, word).is_some();
    let words: Vec<&str> = text.split(['-', '/', '.', ' ', ',']).filter(|word| !is_filler(word)).collect();
    let is_name = |word: &str| name_index(&MONTHS, word).is_some();

    let (year, month, day) = match words[..] {
        [all] if all.len() == 8 && is_digits(all) => (&all[..4], &all[4..6], &all[6..]),
        [_] | [_, _] if words.iter().all(|word| is_digits(word)) && !text.contains(['-', '/']) => {
            return Err(Cause::Number);
        }
        [year, month, day] if year.len() == 4 && is_digits(year) => (year, month, day),
        [_, _, year] if year.len() == 2 && is_digits(year) => return Err(Cause::ShortYear),
        [month, day, year] if is_name(month) => (year, month, day),
        // where dates have dots, the day comes first
        [day, month, year] if is_name(month) || text.contains('.') => (year, month, day),
        [one, other, year] => {
            match (number::<u8>(one).ok_or(Cause::Invalid)?, number::<u8>(other).ok_or(Cause::Invalid)?) {
                (13.., _) => (year, other, one),
                (first, second) if second > 12 || first == second => (year, one, other),
                _ => return Err(Cause::Ambiguous),
            }
        }
        _ => return Err(Cause::Invalid),
    };

    let month = month_number(month);
    let day = ["st", "nd", "rd", "th"].iter().find_map(|ending| day.strip_suffix(ending)).unwrap_or(day);
    let year = number(year).filter(|_| year.len() == 4);
    Ok((year.ok_or(Cause::Invalid)?, month.ok_or(Cause::Invalid)?, number(day).ok_or(Cause::Invalid)?))
}

fn clock(text: &str) -> Option<(i8, i8, i8, i32)> {
    let (whole, fraction) =
        text.split_once(['.', ',']).map_or((text, None), |(whole, rest)| (whole, Some(rest)));
    let (hour, minute, second) = match (&whole.split(':').collect::<Vec<_>>()[..], fraction) {
        (&[hour, minute], None) => (hour, minute, "00"),
        (&[hour, minute, second], _) => (hour, minute, second),
        _ => return None,
    };
    let nanosecond = fraction.map_or(Some(0), |digits| number(&format!("{digits:0<9.9}")))?;
    // a leap second counts as the one before it
    let second = if second == "60" { "59" } else { second };
    (minute.len() == 2 && second.len() == 2).then_some((
        number(hour)?,
        number(minute)?,
        number(second)?,
        nanosecond,
    ))
}

fn offset(text: &str) -> Option<Offset> {
    // Go writes "+0100 CET", and mail "+0100 (CET)"
    let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphabetic() || matches!(c, '(' | ')'));
    let text = match text.rsplit_once(' ') {
        Some((offset, name))
            if is_name(name) && offset.contains(['+', '-']) && !matches!(name, "am" | "pm") =>
        {
            offset
        }
        _ => text,
    };

    let rest = ["(utc)", "utc", "gmt", "ut", "z"]
        .iter()
        .find_map(|name| text.strip_prefix(name))
        .unwrap_or(text)
        .trim();
    if rest.is_empty() {
        return Some(Offset::UTC);
    }

    let digits = rest.strip_prefix(['+', '-'])?;
    let (hours, minutes) = match digits.split_once(':') {
        Some(parts) => parts,
        None if digits.len() == 4 => digits.split_at_checked(2)?,
        None => (digits, "0"),
    };

    let hours = number::<u8>(hours).filter(|n| *n < 24)?;
    let minutes = number::<u8>(minutes).filter(|n| *n < 60)?;
    let seconds = (i32::from(hours) * 60 + i32::from(minutes)) * 60;
    Offset::from_seconds(if rest.starts_with('-') { -seconds } else { seconds }).ok()
}
