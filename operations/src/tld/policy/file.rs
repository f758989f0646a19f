//! Reads and writes a policy file: TOML with the keys of [`registry::tld::KEYS`], and the TLD that they are for. All
//! errors are found at once, with their lines.

use super::FileDiagnostic;
use crate::values::any_script::Names;
use registry::tld::{KEYS, Policy, PolicyError, PolicyReader, RawValue, SpannedValue, Tld};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
    ops::Range,
};
use toml::{
    Spanned,
    de::{DeTable, DeValue, ValueDeserializer},
};

/// How many characters of a value a diagnostic quotes.
const QUOTED_MAX: usize = 40;
/// The column at which comments start, without the space before them.
const COMMENT_COLUMN: usize = 33;
/// The parser's message for a duplicate key.
const DUPLICATE_KEY: &str = "duplicate key";
const TEXT: &str = "be a text in quotes";
const ROID_SUFFIX: &str = "the end of its domains' ROIDs; never changes";

/// The content of a file, and its errors.
#[derive(Debug, Default)]
pub struct PolicyFile {
    pub tld: Option<String>,
    pub roid_suffix: Option<String>,
    /// The names of the lists that belong to it.
    pub premium: Option<String>,
    pub reserved: Option<String>,
    /// Missing keys have their defaults.
    pub policy: Policy,
    /// Sorted by line: invalid TOML; unknown, duplicate or missing keys; values that are malformed or conflict with
    /// others.
    pub diagnostics: Vec<FileDiagnostic>,
    /// The line of each key, and its value as written.
    locations: BTreeMap<String, (usize, String)>,
    /// The lines of a list's rows.
    rows: BTreeMap<String, Vec<usize>>,
    /// Keys whose value could not be read.
    unparsed: BTreeSet<String>,
    /// Whether the parser found every key.
    is_toml: bool,
}

pub fn read_policy(text: &str) -> PolicyFile {
    let (table, errors) = DeTable::parse_recoverable(text);
    let lines = LineIndex::new(text);
    let diagnostics: Vec<_> = errors.iter().map(|error| syntax_error(text, &lines, error)).collect();
    let malformed: BTreeSet<_> = diagnostics.iter().map(|diagnostic| diagnostic.line).collect();
    let mut file = PolicyFile { diagnostics, ..PolicyFile::default() };
    for (key, value) in table.into_inner() {
        let line = lines.at(key.span().start);
        // a broken line is only reported once
        if malformed.contains(&line) {
            file.unparsed.insert(key.get_ref().to_string());
        } else {
            file.locations.insert(key.get_ref().to_string(), (line, quoted(text, value.span())));
            file.read_key(&lines, key.get_ref(), value);
        }
    }
    file.tld.convert();
    // otherwise a key on a broken line would count as missing
    file.is_toml = errors.iter().all(|error| error.message() == DUPLICATE_KEY);
    if file.is_toml {
        file.check();
    }
    file.diagnostics.sort_by_key(|diagnostic| diagnostic.line);
    // one wrong character can cause several errors
    file.diagnostics.dedup();
    file
}

impl PolicyFile {
    /// Reads the value of a key, or records its errors.
    fn read_key(&mut self, lines: &LineIndex, key: &str, value: Spanned<DeValue<'_>>) {
        let read = to_spanned(&value);
        let mut reader = PolicyReader::default();
        if self.policy.read(key, &read, &mut reader) {
            if reader.gave_up {
                self.unparsed.insert(key.to_owned());
            }
            let diagnostics = reader.diagnostics.into_iter();
            let diagnostics = diagnostics.map(|error| FileDiagnostic::at(lines.at(error.at), error.message));
            self.diagnostics.extend(diagnostics);
            if let RawValue::List(rows) = &read.value {
                self.rows.insert(key.to_owned(), rows.iter().map(|row| lines.at(row.at)).collect());
            }
            return;
        }

        let known = KEYS.iter().find(|known| known.name == key);
        let (is_valid, form) = match (key, known) {
            ("zone", _) => (string(&mut self.tld, &value), TEXT),
            ("roid_suffix", _) => (string(&mut self.roid_suffix, &value), TEXT),
            ("premium", _) => (string(&mut self.premium, &value), TEXT),
            ("reserved", _) => (string(&mut self.reserved, &value), TEXT),
            (_, Some(known)) => (self.policy.set(key, ValueDeserializer::from(value)), known.form),
            (_, None) => {
                let message = format!("{key}: there is no such key; `tld export` shows all");
                return self.diagnostics.push(FileDiagnostic::at(self.line(key), message));
            }
        };

        if !is_valid {
            self.unparsed.insert(key.to_owned());
            self.diagnostics.push(self.diagnostic(key, form));
        }
    }

    /// Finds errors that involve several keys. Values that could not be read are left out.
    fn check(&mut self) {
        if !self.has("zone") {
            let message = "zone is missing: say which TLD this policy is for, as in zone = \"example\"";
            self.diagnostics.push(FileDiagnostic::at(1, message.to_owned()));
        }
        self.diagnostics.extend(self.locate(&self.policy.errors()));
    }

    /// Takes the later keys that the file leaves out from another policy.
    pub(crate) fn fill_in(&mut self, other: &Policy) {
        for key in Policy::keys_kept_if_omitted() {
            if !self.has(key) {
                self.policy = self.policy.with(key, other);
            }
        }
    }

    /// Whether the policy has what the file says about a key. Prices mean nothing without their currencies.
    pub(crate) fn is_parsed(&self, key: &str) -> bool {
        let lacks_currencies = key == "price" && self.unparsed.contains("currencies");
        self.is_toml && !self.unparsed.contains(key) && !lacks_currencies
    }

    /// Finds the line of each error. Those of values that could not be read are left out.
    pub(crate) fn locate(&self, faults: &[PolicyError]) -> Vec<FileDiagnostic> {
        let real =
            faults.iter().filter(|error| self.is_parsed(error.key) && self.is_parsed(error.conflicts_with));
        real.map(|error| self.locate_one(error)).collect()
    }

    /// The error behind a diagnostic. `None`: it is about the file, or a value that can't be read.
    pub fn cause(&self, diagnostic: &FileDiagnostic) -> Option<PolicyError> {
        self.policy.errors().into_iter().find(|error| self.locate_one(error) == *diagnostic)
    }

    /// The line of a list's row.
    pub(crate) fn row_line(&self, key: &str, nth: usize) -> Option<usize> {
        self.rows.get(key)?.get(nth).copied()
    }

    /// Keeps the lines of a list's rows right after one was removed from the policy.
    pub(super) fn forget_row(&mut self, key: &str, nth: usize) {
        if let Some(lines) = self.rows.get_mut(key).filter(|lines| nth < lines.len()) {
            lines.remove(nth);
        }
    }

    /// An error in a missing key is shown at the other key that it conflicts with.
    fn locate_one(&self, error: &PolicyError) -> FileDiagnostic {
        if let Some(line) = error.nth.and_then(|nth| self.row_line(error.key, nth)) {
            return FileDiagnostic::at(line, format!("{}: must {}", error.key, error.must));
        }
        if self.has(error.key) {
            return self.diagnostic(error.key, &error.must);
        }
        let default = Policy::default().pairs().into_iter().find(|(key, _)| *key == error.key);
        let default = default.map(|(_, value)| value).unwrap_or_default();
        let message = format!("{} is left out, and so {default}: must {}", error.key, error.must);
        FileDiagnostic::at(self.line(error.conflicts_with), message)
    }

    /// A diagnostic for a key, with its value.
    pub fn diagnostic(&self, key: &str, must: &str) -> FileDiagnostic {
        self.at_key(key, &format!("must {must}"))
    }

    pub(super) fn at_key(&self, key: &str, message: &str) -> FileDiagnostic {
        let value = self.locations.get(key).map_or("", |(_, value)| value);
        FileDiagnostic::at(self.line(key), format!("{key} = {value}: {message}"))
    }

    pub fn has(&self, key: &str) -> bool {
        self.locations.contains_key(key)
    }

    /// The line of a key, or the first line if the key is missing.
    pub fn line(&self, key: &str) -> usize {
        self.locations.get(key).map_or(1, |(line, _)| *line)
    }
}

/// Converts a value with its position for the registry.
fn to_spanned(value: &Spanned<DeValue<'_>>) -> SpannedValue {
    let plain = match value.get_ref() {
        DeValue::String(text) => RawValue::Text(text.to_string()),
        DeValue::Integer(number) => {
            i64::from_str_radix(number.as_str(), number.radix()).map_or(RawValue::Other, RawValue::Number)
        }
        DeValue::Boolean(flag) => RawValue::Flag(*flag),
        DeValue::Datetime(at) => {
            crate::values::parse_time(&at.to_string()).map_or(RawValue::Other, RawValue::Time)
        }
        DeValue::Array(items) => RawValue::List(items.iter().map(to_spanned).collect()),
        DeValue::Table(table) => RawValue::Table(
            table.iter().map(|(key, value)| (key.get_ref().to_string(), to_spanned(value))).collect(),
        ),
        DeValue::Float(_) => RawValue::Other,
    };
    SpannedValue { at: value.span().start, value: plain }
}

/// The offsets of a text's line ends, so that finding a line doesn't read the text again.
struct LineIndex(Vec<usize>);

impl LineIndex {
    fn new(text: &str) -> LineIndex {
        LineIndex(text.match_indices('\n').map(|(offset, _)| offset).collect())
    }

    /// The line of an offset, counted from 1.
    fn at(&self, offset: usize) -> usize {
        self.0.partition_point(|end| *end < offset) + 1
    }
}

fn string(into: &mut Option<String>, value: &Spanned<DeValue<'_>>) -> bool {
    *into = value.get_ref().as_str().map(str::to_owned);
    into.is_some()
}

fn syntax_error(text: &str, lines: &LineIndex, error: &toml::de::Error) -> FileDiagnostic {
    let span = error.span().unwrap_or_default();
    let line = lines.at(span.start);
    let message = match error.message() {
        DUPLICATE_KEY => format!("{} is there twice: leave one of them", quoted(text, span)),
        _ => format!("this is not TOML: {}", config::toml_error::message(text, error)),
    };
    FileDiagnostic::at(line, message)
}

/// The text of a value, shortened to fit on a line.
fn quoted(text: &str, span: Range<usize>) -> String {
    let whole = text.get(span).unwrap_or_default();
    let short: String = whole.chars().take_while(|c| *c != '\n').take(QUOTED_MAX).collect();
    if short.len() < whole.len() { short + "…" } else { short }
}

/// Writes a TLD's policy as a file. Reading it gives the same policy.
pub(crate) fn write<'l>(
    zone: &str,
    when: &str,
    tld: &Tld,
    lists: impl Iterator<Item = &'l String>,
) -> String {
    let mut out = format!(
        "# The policy of .{zone}, {when}. To change it, edit this file and see what would change:\n\
         #     namingo-admin tld plan FILE\n\
         # A key that you leave out gets its default, not the value that holds now.\n\
         # Only these keep their value: registrars, {}, and the keys premium and reserved, which name lists in CSV files.\n\
         zone = \"{zone}\"\n",
        Policy::keys_kept_if_omitted().collect::<Vec<_>>().join(", ")
    );

    let suffix = ("roid_suffix", format!("\"{}\"", tld.roid_suffix), ROID_SUFFIX);
    let remarks = KEYS.iter().map(|key| key.remark.trim());
    let keys = tld.policy.pairs().into_iter().zip(remarks).map(|((key, value), remark)| (key, value, remark));
    for (key, value, remark) in std::iter::once(suffix).chain(keys) {
        // Writing into a String can't fail.
        let _ = if value.contains('\n') {
            writeln!(out, "# {remark}\n{key} = {value}")
        } else {
            writeln!(out, "{:<COMMENT_COLUMN$} # {remark}", format!("{key} = {value}"))
        };
    }

    for name in lists {
        let key = if name.ends_with("-premium.csv") { "premium" } else { "reserved" };
        let _ = writeln!(out, "{key} = \"{name}\"");
    }

    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contradiction_has_a_cause_and_an_unreadable_value_has_none() {
        let file = read_policy(
            "zone = \"a\"\nregistrant_authinfo = true\nregistrant_page = false\nadd_grace_days = \"x\"\n",
        );
        let cause = |line| file.cause(file.diagnostics.iter().find(|it| it.line == line).unwrap());
        assert_eq!(cause(2).unwrap().conflicts_with, "registrant_page");
        assert_eq!(cause(4), None);
    }

    #[test]
    fn reads_times_as_commands_do() {
        let read = |text| to_spanned(&DeValue::parse(text).unwrap()).value;
        for text in ["2027-04-01 10:00:00", "2027-04-01T10:00:00Z", "2027-04-01T12:00:00+02:00"] {
            assert_eq!(read(text), RawValue::Time(registry::Timestamp(1_806_573_600_000)), "{text}");
        }
        assert_eq!(read("10:00:00"), RawValue::Other);
    }
}
