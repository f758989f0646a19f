//! The statuses and grace periods of records, with the texts that all formats give them.

use crate::{
    RecordError, RecordMeta, RecordTime, RgpRecord, normalize_keywords, source_report::ObjectDiagnostics,
};

/// More than there are. An object with a longer list has an unknown status, so its repeats need not be found.
const STATUSES_MAX: usize = 64;

/// Statuses that nobody sets (RFC 5731 section 2.3, RFC 5732 and RFC 5733 section 2.2).
const COMPUTED: [&str; 8] = [
    "ok",
    "linked",
    "inactive",
    "pendingCreate",
    "pendingDelete",
    "pendingRenew",
    "pendingTransfer",
    "pendingUpdate",
];

/// The text of a status that could be set, but here follows from the object's dates. Whoever reads the file again must
/// not set it for ever.
pub(crate) const FROM_DATES: &str = "follows from the dates";

impl RecordMeta {
    /// Adds a status with its text.
    pub(crate) fn add_status(&mut self, word: &str, text: &str) {
        let word = normalize_keywords::status(word);
        let is_computed = COMPUTED.contains(&word.as_str()) || text == FROM_DATES;
        let list = if is_computed { &mut self.computed } else { &mut self.statuses };
        if !list.iter().take(STATUSES_MAX).any(|known| *known == word) {
            list.push(word);
        }
    }

    /// Adds a status of a deposit. The registry keeps no descriptions.
    pub(crate) fn add_described(&mut self, word: &str, text: &str, at: ObjectDiagnostics<'_>) {
        if !text.is_empty() && text != FROM_DATES {
            at.ignored("the descriptions of statuses");
        }
        self.add_status(word, text);
    }

    /// All statuses with their texts; never none, as the schemas want.
    pub(crate) fn all_statuses(&self) -> Vec<(&str, &'static str)> {
        let text = |word: &str| if COMPUTED.contains(&word) { "" } else { FROM_DATES };
        let computed = self.computed.iter().map(|word| (word.as_str(), text(word)));
        let all: Vec<_> = self.statuses.iter().map(|word| (word.as_str(), "")).chain(computed).collect();
        if all.is_empty() { vec![("ok", "")] } else { all }
    }
}

impl RgpRecord {
    /// `until 2026-01-06T00:00:00.000Z, 2 years`
    pub(crate) fn text(&self) -> String {
        let until = self.until.map(|until| format!("until {until}"));
        let years = self.years.map(|years| format!("{years} years"));
        until.into_iter().chain(years).collect::<Vec<_>>().join(", ")
    }

    /// Reads what [`RgpRecord::text`] writes, with the end in any form of a time. A wrong end can purge a name, so the rest is an error.
    pub(crate) fn parse(
        status: &str,
        text: &str,
        at: ObjectDiagnostics<'_>,
    ) -> Result<RgpRecord, RecordError> {
        let mut rgp = RgpRecord { status: normalize_keywords::rgp_status(status), until: None, years: None };
        let mut rest = text.trim();
        if let Some(before) = without_suffix(rest, "years").or_else(|| without_suffix(rest, "year")) {
            let (before, years) = before.rsplit_once([' ', ',']).unwrap_or(("", before));
            rgp.years = Some(years.parse().map_err(|_| RecordError::Years(years.into()))?);
            rest = before.trim_end_matches([' ', ',']);
        }
        if !rest.is_empty() {
            rgp.until = Some(RecordTime::from_cell(strip_end_marker(rest).unwrap_or(rest), at)?);
        }
        Ok(rgp)
    }

    /// In a deposit, the text of a status is free. It is only an error if it announces an end that can't be read.
    pub(crate) fn from_deposit(
        status: &str,
        text: &str,
        at: ObjectDiagnostics<'_>,
    ) -> Result<RgpRecord, RecordError> {
        RgpRecord::parse(status, text, at).or_else(|error| {
            if strip_end_marker(text).is_some_and(|end| end.contains(|c: char| c.is_ascii_digit())) {
                return Err(error.context(format_args!("the end of {status}")));
            }
            at.ignored("the descriptions of grace periods");
            RgpRecord::parse(status, "", at)
        })
    }
}

/// What follows the word that announces the end of a period.
fn strip_end_marker(text: &str) -> Option<&str> {
    ["until ", "endDate="].into_iter().find_map(|word| {
        let (start, rest) = text.split_at_checked(word.len())?;
        start.eq_ignore_ascii_case(word).then(|| rest.trim())
    })
}

fn without_suffix<'t>(text: &'t str, word: &str) -> Option<&'t str> {
    let (rest, end) = text.split_at_checked(text.len().checked_sub(word.len())?)?;
    end.eq_ignore_ascii_case(word).then(|| rest.trim_end())
}
