//! Whether two descriptions of an object mean the same.

use crate::{ObjectRecord, RecordKind, RgpRecord, canonical_name, plain_csv::row};
use std::{collections::BTreeSet, net::IpAddr};

/// What follows from everything else, and what no registry gives away.
const IGNORED: [&str; 2] = ["computed_statuses", "auth_info"];
/// What a registry fills in, or some formats have no field for. It is compared only if the file has it.
const OPTIONAL: [&str; 9] = [
    "roid",
    "creator",
    "created",
    "updater",
    "updated",
    "price_class",
    "kind",
    "identity_type",
    "identity_number",
];

impl ObjectRecord {
    /// What differs between this object, from a file, and the same object in a registry. Values are compared, not their
    /// spellings. The texts have no personal data.
    pub fn differences(&self, actual: &ObjectRecord) -> Vec<String> {
        let mut expected = row(self);
        let theirs = row(actual);
        if matches!(self.kind(), RecordKind::Contact | RecordKind::Domain) {
            let is_optional = |column: &str| OPTIONAL.contains(&column) || column.starts_with("transfer");
            for column in theirs.keys().filter(|column| !is_optional(column)) {
                expected.entry(column).or_default();
            }
        }

        let mut found = Vec::new();
        for (column, value) in expected {
            let other = theirs.get(column).map_or("", String::as_str);
            let is_same = match (column, self, actual) {
                ("rgp", ObjectRecord::Domain(expected), ObjectRecord::Domain(actual)) => {
                    same_periods(&expected.rgp, &actual.rgp)
                }
                _ => {
                    value == other
                        || canonical(self.kind(), column, &value) == canonical(self.kind(), column, other)
                }
            };
            if is_same || IGNORED.contains(&column) {
                continue;
            }

            found.push(match self.kind() {
                RecordKind::Contact => format!("{column} differs"),
                _ => format!("{column} is {value:?} in the files, and {other:?} here"),
            });
        }
        found
    }
}

/// A cell in a form that is the same for all of its spellings. The order of a list means nothing.
fn canonical(kind: RecordKind, column: &str, text: &str) -> BTreeSet<String> {
    let words = text.split_whitespace();
    match column {
        "addresses" => words.map(address).collect(),
        "name_servers" => words.map(name_server).collect(),
        "statuses" | "admin" | "tech" | "billing" | "show" | "hide" => {
            words.map(str::to_ascii_lowercase).collect()
        }
        "ds" => text.split(" | ").map(str::to_ascii_lowercase).collect(),
        "keys" => text.split(" | ").map(str::to_owned).collect(),
        "name" if kind == RecordKind::Registrar => [text.to_owned()].into(),
        "name" => [canonical_name(text)].into(),
        "id" | "registrar" | "creator" | "updater" | "registrant" | "transfer_to" | "transfer_answer_by"
        | "country" | "int_country" | "loc_country" => [text.to_ascii_lowercase()].into(),
        _ => [text.to_owned()].into(),
    }
}

fn address(text: &str) -> String {
    text.parse::<IpAddr>().map_or_else(|_| text.to_owned(), |address| address.to_string())
}

/// `NAME`, or `NAME=ADDRESS,ADDRESS`.
fn name_server(text: &str) -> String {
    let (name, addresses) = text.split_once('=').unwrap_or((text, ""));
    let addresses: BTreeSet<String> = addresses.split(',').map(address).collect();
    format!("{} {addresses:?}", canonical_name(name))
}

/// The same periods. Only the ends and years that the file states must be the same.
fn same_periods(expected: &[RgpRecord], actual: &[RgpRecord]) -> bool {
    let mut unmatched: Vec<&RgpRecord> = actual.iter().collect();
    let mut expected: Vec<&RgpRecord> = expected.iter().collect();
    // those that state the most choose first
    expected.sort_by_key(|period| (period.until.is_none(), period.years.is_none()));
    let all_match = expected.into_iter().all(|period| {
        let location = unmatched.iter().position(|other| {
            other.status == period.status
                && (period.until.is_none() || period.until == other.until)
                && (period.years.is_none() || period.years == other.years)
        });
        location.map(|location| unmatched.remove(location)).is_some()
    });
    all_match && unmatched.is_empty()
}
