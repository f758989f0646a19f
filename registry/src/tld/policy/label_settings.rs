//! The policy keys for labels: IDN tables, variants, length and patterns.

use super::{
    PolicyValue, ValueKind, quoted,
    validation::{PATTERN_NEEDED, PolicyError},
};
use crate::{
    idn::IdnTableRef,
    tld::{Policy, PolicyReader, ReservationType, SpannedValue},
    types::{domain_name::LABEL_MAX, pattern::Pattern},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use words::words;

const TABLES_MAX: usize = 64;
const PATTERNS_MAX: usize = 100;
const TAG_MAX: usize = 35;

words! {
    /// Who may register the variants of a registered name. The order is replicated: append only.
    #[derive(Default, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum VariantPolicy {
        #[default]
        Blocked = "blocked",
        /// Its registrant, if the variant is allocatable. Without registrants, its registrar.
        #[serde(alias = "holder")]
        Registrant = "registrant",
    }
}

/// The least and the greatest number of characters in a label. An A-label counts as its U-label.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelLength(pub u8, pub u8);

impl Default for LabelLength {
    fn default() -> LabelLength {
        LabelLength(1, LABEL_MAX as u8)
    }
}

/// What applies to all labels that match a pattern. A row with neither status nor class is an exception to later rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LabelPattern {
    #[serde(rename = "match")]
    pub pattern: Pattern,
    #[serde(default)]
    pub status: Option<PatternStatus>,
    #[serde(default)]
    pub class: Option<Box<str>>,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PatternStatus {
    Reserved,
    Blocked,
}

impl From<PatternStatus> for ReservationType {
    fn from(status: PatternStatus) -> ReservationType {
        match status {
            PatternStatus::Reserved => ReservationType::Reserved,
            PatternStatus::Blocked => ReservationType::Blocked,
        }
    }
}

/// Reads the key `idn`. Whoever has the files fills in their digests.
pub(super) fn table_files(value: &SpannedValue, reader: &mut PolicyReader) -> Option<Vec<IdnTableRef>> {
    Some(reader.texts("idn", value)?.into_iter().map(|file| IdnTableRef { file, digest: [0; 32] }).collect())
}

fn is_table_file(table: &IdnTableRef) -> bool {
    let is_tag = (1..=TAG_MAX).contains(&table.tag().len())
        && table.tag().bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    is_tag && (table.is_xml() || table.file.ends_with(".txt"))
}

impl Policy {
    /// Whether more than the lists decides which ASCII labels are available, apart from their variants.
    pub(crate) fn restricts_labels(&self) -> bool {
        self.idn_only || self.label_length != LabelLength::default() || !self.patterns.is_empty()
    }

    /// The first pattern that matches a U-label or its index label.
    pub fn pattern_for(&self, label: &str, index: Option<&str>) -> Option<&LabelPattern> {
        self.patterns
            .iter()
            .find(|row| row.pattern.matches(label) || index.is_some_and(|it| row.pattern.matches(it)))
    }

    /// Gives the tables that were read from a policy file the versions that they have in another policy.
    pub fn keep_table_versions(&mut self, old: &Policy) {
        for table in &mut self.idn {
            table.digest =
                old.idn.iter().find(|known| known.file == table.file).map_or(table.digest, |it| it.digest);
        }
    }

    /// Whether `idn` has only plain file names, and not too many.
    pub fn has_valid_table_files(&self) -> bool {
        self.idn.is_valid() && self.idn.iter().all(is_table_file)
    }

    pub(super) fn label_errors(&self) -> Vec<PolicyError> {
        let mut errors = Vec::new();
        let mut tags = BTreeSet::new();
        for (n, table) in self.idn.iter().enumerate() {
            let mut must =
                |must: &str| errors.push(PolicyError::new("idn", Some(n), format!("{must}: {}", table.file)));
            if !is_table_file(table) {
                must("name files beside this one by their language tag, such as de.xml or und-Cyrl.txt");
            } else if !tags.insert(table.tag().to_ascii_lowercase()) {
                must("name each language tag once");
            }
        }

        if self.idn_only && self.idn.is_empty() {
            let must = "be false, since idn names no table".into();
            errors.push(PolicyError { key: "idn_only", conflicts_with: "idn", nth: None, must });
        }

        for (n, row) in self.patterns.iter().enumerate().take(PATTERNS_MAX) {
            let mut must = |must: String| errors.push(PolicyError::new("patterns", Some(n), must));
            if let Some(error) = row.pattern.error() {
                must(format!("{PATTERN_NEEDED} in match: {error}"));
            }
            if let Some(class) =
                row.class.as_ref().filter(|it| self.price.iter().all(|price| price.class != **it))
            {
                must(format!("name classes with a price: {class} has none"));
            }
        }

        errors
    }
}

impl PolicyValue for Vec<IdnTableRef> {
    const FORM: &'static str = "be a list of at most 64 files, such as [\"de.xml\", \"fr.txt\"]";
    const KIND: ValueKind = ValueKind::List;

    fn text(&self) -> String {
        rows(self.iter().map(|table| format!("{}, # version {}", quoted(&table.file), table.version())))
    }

    fn is_valid(&self) -> bool {
        self.len() <= TABLES_MAX
    }
}

impl PolicyValue for VariantPolicy {
    const FORM: &'static str = "be \"blocked\" or \"registrant\"";
    const KIND: ValueKind = ValueKind::OneOf(&["blocked", "registrant"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for LabelLength {
    const FORM: &'static str = "be the least and the most characters, 1 to 63, such as [3, 63]";

    fn text(&self) -> String {
        format!("[{}, {}]", self.0, self.1)
    }

    fn is_valid(&self) -> bool {
        1 <= self.0 && self.0 <= self.1 && usize::from(self.1) <= LABEL_MAX
    }
}

impl PolicyValue for Vec<LabelPattern> {
    const FORM: &'static str = "be a list of at most 100 rows, such as [{ match = \"..\", status = \"reserved\" }, \
        { match = \".*gold.*\", class = \"premium\" }]; status is \"reserved\" or \"blocked\"";

    fn text(&self) -> String {
        rows(self.iter().map(|row| {
            let status = row.status.map(|it| format!(", status = {}", quoted(ReservationType::from(it))));
            let class = row.class.as_ref().map(|class| format!(", class = {}", quoted(class)));
            let status = status.unwrap_or_default();
            let class = class.unwrap_or_default();
            format!("{{ match = {}{status}{class} }},", row.pattern.to_toml())
        }))
    }

    fn is_valid(&self) -> bool {
        self.len() <= PATTERNS_MAX
    }
}

/// A list with one row on each line.
fn rows(rows: impl Iterator<Item = String>) -> String {
    let lines: String = rows.map(|row| format!("  {row}\n")).collect();
    if lines.is_empty() { "[]".into() } else { format!("[\n{lines}]") }
}
