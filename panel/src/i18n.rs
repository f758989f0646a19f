//! Translations, from one Fluent file in `lang/` for each language, and the format of numbers, dates and amounts.

use fluent_bundle::{FluentArgs, FluentResource, FluentValue, concurrent::FluentBundle};
use registry::Timestamp;
use std::sync::LazyLock;
use unic_langid::LanguageIdentifier;

/// The tag and texts of each language. The first one is the default.
const FILES: &[(&str, &str)] = &[("en", include_str!("../lang/en.ftl"))];

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
const DAY_MS: i64 = 24 * HOUR_MS;

struct Language {
    tag: &'static str,
    bundle: FluentBundle<FluentResource>,
}

static LANGUAGES: LazyLock<Vec<Language>> =
    LazyLock::new(|| FILES.iter().map(|(tag, text)| load(tag, text)).collect());

/// # Panics
/// A file has a syntax error. A test reads all files.
fn load(tag: &'static str, text: &str) -> Language {
    let id: LanguageIdentifier = tag.parse().expect("a language tag");
    let resource = FluentResource::try_new(text.to_owned()).expect("a file of Fluent");
    let mut bundle = FluentBundle::new_concurrent(vec![id]);
    // templates isolate names that could change the direction of a line
    bundle.set_use_isolating(false);
    bundle.set_formatter(Some(|value, _| match value {
        FluentValue::Number(number) => Some(group_digits(&format!("{:.0}", number.value))),
        _ => None,
    }));
    bundle.add_resource(resource).expect("each text has a name of its own");
    Language { tag, bundle }
}

/// The texts of one language.
#[derive(Clone, Copy)]
pub struct Texts(&'static Language);

impl std::fmt::Debug for Texts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Texts({})", self.0.tag)
    }
}

/// A value for a placeholder of a text.
pub type Arg<'a> = (&'static str, FluentValue<'a>);

impl Texts {
    /// The first known language of an `Accept-Language` header.
    pub fn from_accept_language(header: &str) -> Texts {
        let requested = header.split(',').filter_map(|item| item.split([';', '-']).next());
        let find = |tag: &str| LANGUAGES.iter().find(|known| known.tag.eq_ignore_ascii_case(tag.trim()));
        Texts(requested.filter_map(find).next().unwrap_or(&LANGUAGES[0]))
    }

    pub fn tag(self) -> &'static str {
        self.0.tag
    }

    /// A text without placeholders.
    pub fn t(self, id: &str) -> String {
        self.t_args(id, &[])
    }

    /// A text with values in its placeholders. A missing text shows its id; a test makes sure that there is none.
    pub fn t_args(self, id: &str, args: &[Arg<'_>]) -> String {
        debug_assert!(self.0.bundle.has_message(id), "there is no text {id}");
        self.find(id, args).unwrap_or_else(|| id.to_owned())
    }

    /// A text that may not exist.
    pub fn find(self, id: &str, args: &[Arg<'_>]) -> Option<String> {
        let pattern = self.0.bundle.get_message(id)?.value()?;
        let args: FluentArgs<'_> = args.iter().map(|(name, value)| (*name, value.clone())).collect();
        Some(self.0.bundle.format_pattern(pattern, Some(&args), &mut Vec::new()).into_owned())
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

    /// `in 11 days`, `3 hours ago`
    pub fn relative_time(self, now: Timestamp, at: Timestamp) -> String {
        let away = at.0.saturating_sub(now.0);
        let id = if away < 0 { "ago" } else { "ahead" };
        self.t_args(id, &[("span", self.duration(away.abs()).into())])
    }

    /// A length of time in its largest unit.
    pub fn duration(self, ms: i64) -> String {
        let (id, unit) = match ms {
            ms if ms >= 730 * DAY_MS => ("years", 365 * DAY_MS),
            ms if ms >= 90 * DAY_MS => ("months", 30 * DAY_MS),
            ms if ms >= 2 * DAY_MS => ("days", DAY_MS),
            ms if ms >= 2 * HOUR_MS => ("hours", HOUR_MS),
            ms if ms >= 2 * MINUTE_MS => ("minutes", MINUTE_MS),
            _ => ("seconds", 1000),
        };
        self.t_args(id, &[("n", (ms / unit).into())])
    }
}

/// `10,204,118`
pub fn format_count(number: u64) -> String {
    group_digits(&number.to_string())
}

/// Groups digits by three. Sign and decimals stay as they are.
pub fn group_digits(digits: &str) -> String {
    let unsigned = digits.trim_start_matches('-');
    let (whole, part) = unsigned.split_at(unsigned.find('.').unwrap_or(unsigned.len()));
    let mut out = String::with_capacity(digits.len() + 4);
    if digits.starts_with('-') {
        out.push('−');
    }
    for (at, digit) in whole.chars().enumerate() {
        if at > 0 && (whole.len() - at).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out + part
}

#[cfg(test)]
mod tests {
    use super::*;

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
        let from = |ms: i64| en.relative_time(at, at.plus_ms(ms));
        assert_eq!(from(11 * DAY_MS), "in 11 days");
        assert_eq!(from(-3 * HOUR_MS), "3 hours ago");
        assert_eq!(from(1000), "in 1 second");
        assert_eq!(from(-800 * DAY_MS), "2 years ago");
    }
}
