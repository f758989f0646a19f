//! The period of a tax return.

use registry::{DAY_MS, Timestamp, types::time::Month};
use std::{fmt, ops::RangeInclusive};

/// A month, a quarter or a year.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaxPeriod {
    first: Month,
    last: Month,
}

impl TaxPeriod {
    /// Reads `2027-03`, `2027-Q1` and `2027`. The year can also come last, and after another separator: `Q1 2027`, `3/2027`.
    pub fn parse(text: &str) -> Option<TaxPeriod> {
        let spaced = text.to_ascii_lowercase().replace('q', " q");
        let is_separator =
            |c: char| c.is_whitespace() || matches!(c, '-' | '/' | '.' | '\u{2010}'..='\u{2013}');
        let words = Vec::from_iter(spaced.split(is_separator).filter(|word| !word.is_empty()));

        let (year, part) = match words[..] {
            [year] => return TaxPeriod::of_year(year, 1, 12),
            [year, part] | [part, year] if year.len() == 4 => (year, part),
            _ => return None,
        };
        match part.strip_prefix('q') {
            Some(quarter) => {
                let last = 3 * number(quarter, 1..=4)?;
                TaxPeriod::of_year(year, last - 2, last)
            }
            None => {
                let month = number(part, 1..=12)?;
                TaxPeriod::of_year(year, month, month)
            }
        }
    }

    /// The last quarter that has ended.
    pub fn quarter_before(now: Timestamp) -> TaxPeriod {
        let mut next = Month::of(now);
        while next.number() % 3 != 1 {
            next = next.previous();
        }
        TaxPeriod { first: next.previous().previous().previous(), last: next.previous() }
    }

    fn of_year(year: &str, first: u32, last: u32) -> Option<TaxPeriod> {
        let year = number(year, 1970..=9998)?;
        let month = |nth: u32| Month::parse(&format!("{year}-{nth:02}"));
        Some(TaxPeriod { first: month(first)?, last: month(last)? })
    }

    pub fn months(self) -> RangeInclusive<Month> {
        self.first..=self.last
    }

    pub fn first_day(self) -> Timestamp {
        self.first.start()
    }

    pub fn last_day(self) -> Timestamp {
        self.last.next().start().plus_ms(-DAY_MS)
    }
}

fn number(digits: &str, range: RangeInclusive<u32>) -> Option<u32> {
    let number = digits.parse().ok()?;
    if digits.starts_with('+') || !range.contains(&number) { None } else { Some(number) }
}

impl fmt::Display for TaxPeriod {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let year = self.first.year();
        match self.last.number() - self.first.number() {
            0 => write!(f, "{}", self.first),
            2 => write!(f, "{year}-Q{}", self.last.number() / 3),
            _ => write!(f, "{year}"),
        }
    }
}
