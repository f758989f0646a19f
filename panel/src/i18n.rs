//! Translations, from the Fluent files in `lang/`, and the format of numbers, dates and amounts.

use registry::{DAY_MS, HOUR_MS, MINUTE_MS, Timestamp};
use std::collections::BTreeSet;
use translations::{Catalog, Language};

pub use translations::Arg;

/// The panel's texts. `build.rs` lists the files.
pub static CATALOG: Catalog = Catalog::new("panel", include!(concat!(env!("OUT_DIR"), "/lang.rs")));

/// Among how many numbers of a text a date is looked for.
const DATE_NUMBERS_MAX: usize = 12;

tokio::task_local! {
    /// The language of the request that this task answers.
    static CURRENT: Texts;
}

/// The texts of one language.
#[derive(Clone, Copy, Debug)]
pub struct Texts(&'static Language);

impl Texts {
    /// The best language for an `Accept-Language` header.
    pub fn from_accept_language(header: &str) -> Texts {
        Texts(CATALOG.negotiate(header))
    }

    /// The language with this RFC 5646 tag, if the panel has it.
    pub fn for_tag(tag: &str) -> Option<Texts> {
        CATALOG.find(tag).map(Texts)
    }

    /// Every language, English first.
    pub fn all() -> impl Iterator<Item = Texts> {
        CATALOG.all().iter().map(Texts)
    }

    /// The language of the request that is being answered, or else English.
    pub fn current() -> Texts {
        CURRENT.try_with(|texts| *texts).unwrap_or_else(|_| Texts(CATALOG.default_language()))
    }

    /// Makes this the current language while a request is answered.
    pub async fn scope<F: Future>(self, answer: F) -> F::Output {
        CURRENT.scope(self, answer).await
    }

    /// Makes this the current language during work on a blocking thread.
    pub fn sync_scope<T>(self, work: impl FnOnce() -> T) -> T {
        CURRENT.sync_scope(self, work)
    }

    pub fn tag(self) -> &'static str {
        self.0.tag()
    }

    /// What its speakers call it.
    pub fn name(self) -> String {
        self.0.name()
    }

    pub fn has_decimal_comma(self) -> bool {
        self.0.has_decimal_comma()
    }

    /// A text without placeholders.
    pub fn t(self, id: &str) -> String {
        self.t_args(id, &[])
    }

    /// A text with values in its placeholders. A missing text shows its id; a test makes sure that there is none.
    pub fn t_args(self, id: &str, args: &[Arg<'_>]) -> String {
        debug_assert!(self.0.has(id), "there is no text {id}");
        self.find(id, args).unwrap_or_else(|| id.to_owned())
    }

    /// A text that may not exist.
    pub fn find(self, id: &str, args: &[Arg<'_>]) -> Option<String> {
        self.0.format(id, None, args)
    }

    /// `24 Nov 2026`
    pub fn date(self, at: Timestamp) -> String {
        let date = at.date();
        let part = |n: usize| date.split('-').nth(n).unwrap_or_default().trim_start_matches('0').to_owned();
        let month = self.t(&format!("month-{}", part(1)));
        self.t_args("date", &[("day", part(2).into()), ("month", month.into()), ("year", part(0).into())])
    }

    /// `24 Nov 2026, 14:32`
    pub fn date_time(self, at: Timestamp) -> String {
        let time = at.to_string().get(11..16).unwrap_or_default().to_owned();
        self.t_args("date-and-time", &[("date", self.date(at).into()), ("time", time.into())])
    }

    /// Reads a typed date or time, also as this language prints it.
    pub fn parse_time(self, text: &str) -> Option<Timestamp> {
        operations::values::parse_time(&self.with_iso_date(text))
    }

    /// Replaces a date as [`Texts::date`] prints it with `2026-11-24`. The operator's languages can have any format, so
    /// this prints each date that the text's numbers allow, and looks for it.
    pub fn with_iso_date(self, text: &str) -> String {
        let numbers = text.split(|c: char| !c.is_ascii_digit()).filter(|number| !number.is_empty());
        let numbers = BTreeSet::from_iter(numbers.take(DATE_NUMBERS_MAX));

        let mut dates = Vec::new();
        for year in numbers.iter().filter(|number| number.len() == 4) {
            for day in numbers.iter().filter(|number| number.len() <= 2) {
                dates.extend(
                    (1..=12).filter_map(|month| Timestamp::parse(&format!("{year}-{month:02}-{day:0>2}"))),
                );
            }
        }

        let is_digit = |c: char| c.is_ascii_digit();
        for date in dates {
            // `25 Nov 2026` contains `5 Nov 2026`.
            if let Some((before, after)) = text.split_once(&self.date(date))
                && !before.ends_with(is_digit)
                && !after.starts_with(is_digit)
            {
                return format!("{before}{}{after}", date.date());
            }
        }
        text.to_owned()
    }

    /// The start of a period: its day, with the time unless that is midnight.
    pub fn first_day(self, from: Timestamp) -> String {
        if from.0.rem_euclid(DAY_MS) == 0 { self.date(from) } else { self.date_time(from) }
    }

    /// The exclusive end of a period. One that ends on 20 March at 00:00 has the last day `19 Mar 2027`.
    pub fn last_day(self, until: Timestamp) -> String {
        if until.0.rem_euclid(DAY_MS) == 0 { self.date(until.plus_ms(-1)) } else { self.date_time(until) }
    }

    /// `1 Mar 2027 to 19 Mar 2027`. `until` is exclusive.
    pub fn period(self, from: Timestamp, until: Timestamp) -> String {
        self.t_args(
            "from-until",
            &[("from", self.first_day(from).into()), ("until", self.last_day(until).into())],
        )
    }

    /// `in 11 days`, `3 hours ago`
    pub fn relative_time(self, now: Timestamp, at: Timestamp) -> String {
        let away = at.0.saturating_sub(now.0);
        let id = if away <= 0 { "ago" } else { "ahead" };
        let (unit, count) = largest_unit(away.abs());
        // German declines these units after a preposition.
        let unit = if matches!(unit, "years" | "months" | "days") {
            format!("relative-{unit}")
        } else {
            unit.to_owned()
        };
        self.t_args(id, &[("span", self.t_args(&unit, &[("n", count.into())]).into())])
    }

    /// A length of time in its largest unit.
    pub fn duration(self, ms: i64) -> String {
        let (unit, count) = largest_unit(ms);
        self.t_args(unit, &[("n", count.into())])
    }
}

/// The id of a unit's text, and how many of it fit into `ms`. Only seconds can be fewer than two.
fn largest_unit(ms: i64) -> (&'static str, i64) {
    let (id, unit) = match ms {
        ms if ms >= 730 * DAY_MS => ("years", 365 * DAY_MS),
        ms if ms >= 90 * DAY_MS => ("months", 30 * DAY_MS),
        ms if ms >= 2 * DAY_MS => ("days", DAY_MS),
        ms if ms >= 2 * HOUR_MS => ("hours", HOUR_MS),
        ms if ms >= 2 * MINUTE_MS => ("minutes", MINUTE_MS),
        _ => ("seconds", 1000),
    };
    (id, ms / unit)
}

/// `10,204,118`
pub fn format_count(number: u64) -> String {
    group_digits(&number.to_string())
}

/// Writes a number or amount with the separators of the current language.
pub fn group_digits(digits: &str) -> String {
    Texts::current().0.number(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn numbers_follow_the_language_of_the_request() {
        let german = Texts::from_accept_language("de-DE, en;q=0.5");
        assert_eq!(german.scope(async { group_digits("1234.50 EUR") }).await, "1.234,50 EUR");
    }

    #[test]
    fn formats_numbers_dates_and_durations() {
        let en = Texts::from_accept_language("xx, en-GB;q=0.8");
        assert_eq!(en.tag(), "en");
        assert_eq!(
            (format_count(7), format_count(1234), format_count(10_204_118)),
            ("7".into(), "1,234".into(), "10,204,118".into())
        );
        let amounts = ["50.00", "-1234.50", "1234567.000", "1200"].map(group_digits);
        assert_eq!(amounts, ["50.00", "−1,234.50", "1,234,567.000", "1,200"]);
        let at = Timestamp::parse("2026-11-05T08:14:07Z").unwrap();
        assert_eq!((en.date(at), en.date_time(at)), ("5 Nov 2026".into(), "5 Nov 2026, 08:14".into()));
        let midnight = Timestamp::parse("2026-11-20T00:00:00Z").unwrap();
        assert_eq!(en.period(at, midnight), "5 Nov 2026, 08:14 to 19 Nov 2026");
        assert_eq!(en.period(midnight, midnight.plus_ms(HOUR_MS)), "20 Nov 2026 to 20 Nov 2026, 01:00");
        let from = |ms: i64| en.relative_time(at, at.plus_ms(ms));
        assert_eq!(from(11 * DAY_MS), "in 11 days");
        assert_eq!(from(-3 * HOUR_MS), "3 hours ago");
        assert_eq!(from(1000), "in 1 second");
        assert_eq!(from(0), "0 seconds ago");
        assert_eq!(from(-800 * DAY_MS), "2 years ago");
    }
}
