//! Whether two descriptions of an object mean the same.

use crate::{Kind, Object, Rgp, plain::row};
use std::{collections::BTreeSet, net::IpAddr};

/// What follows from everything else, and what no registry gives away.
const IGNORED: [&str; 2] = ["computed_statuses", "auth_info"];
/// What a registry fills in, or some formats have no place for. It is compared only if the file has it.
const OPTIONAL: [&str; 7] = ["roid", "creator", "created", "updater", "updated", "price_class", "kind"];

impl Object {
    /// What differs between this object, from a file, and the same object in a registry. Values are compared, not their
    /// spellings. The texts have no personal data.
    pub fn differences(&self, here: &Object) -> Vec<String> {
        let (mut own, theirs) = (row(self), row(here));
        if matches!(self.kind(), Kind::Contact | Kind::Domain) {
            let is_optional = |column: &str| OPTIONAL.contains(&column) || column.starts_with("transfer");
            for column in theirs.keys().filter(|column| !is_optional(column)) {
                own.entry(column).or_default();
            }
        }
        let mut found = Vec::new();
        for (column, value) in own {
            let other = theirs.get(column).map_or("", String::as_str);
            let is_same = match (column, self, here) {
                ("rgp", Object::Domain(own), Object::Domain(here)) => same_periods(&own.rgp, &here.rgp),
                _ => {
                    value == other
                        || meaning(self.kind(), column, &value) == meaning(self.kind(), column, other)
                }
            };
            if is_same || IGNORED.contains(&column) {
                continue;
            }
            found.push(match self.kind() {
                Kind::Contact => format!("{column} differs"),
                _ => format!("{column} is {value:?} in the files, and {other:?} here"),
            });
        }
        found
    }
}

/// A cell in a form that is the same for all of its spellings. The order of a list means nothing.
fn meaning(kind: Kind, column: &str, text: &str) -> BTreeSet<String> {
    let words = text.split_whitespace();
    match column {
        "addresses" => words.map(address).collect(),
        "name_servers" => words.map(name_server).collect(),
        "statuses" | "admin" | "tech" | "billing" | "show" | "hide" => {
            words.map(str::to_ascii_lowercase).collect()
        }
        "ds" => text.split(" | ").map(str::to_ascii_lowercase).collect(),
        "keys" => text.split(" | ").map(str::to_owned).collect(),
        "name" if kind == Kind::Registrar => [text.to_owned()].into(),
        "name" => [dns_name(text)].into(),
        "id" | "registrar" | "creator" | "updater" | "registrant" | "transfer_to" | "transfer_answer_by"
        | "country" | "int_country" | "loc_country" => [text.to_ascii_lowercase()].into(),
        _ => [text.to_owned()].into(),
    }
}

fn dns_name(text: &str) -> String {
    text.trim_end_matches('.').to_ascii_lowercase()
}

fn address(text: &str) -> String {
    text.parse::<IpAddr>().map_or_else(|_| text.to_owned(), |address| address.to_string())
}

/// `NAME`, or `NAME=ADDRESS,ADDRESS`.
fn name_server(text: &str) -> String {
    let (name, addresses) = text.split_once('=').unwrap_or((text, ""));
    let addresses: BTreeSet<String> = addresses.split(',').map(address).collect();
    format!("{} {addresses:?}", dns_name(name))
}

/// The same periods. Only the ends and years that the file states must be the same.
fn same_periods(own: &[Rgp], here: &[Rgp]) -> bool {
    let mut unmatched: Vec<&Rgp> = here.iter().collect();
    let mut own: Vec<&Rgp> = own.iter().collect();
    // those that state the most choose first
    own.sort_by_key(|period| (period.until.is_none(), period.years.is_none()));
    let all_match = own.into_iter().all(|period| {
        let place = unmatched.iter().position(|other| {
            other.status == period.status
                && (period.until.is_none() || period.until == other.until)
                && (period.years.is_none() || period.years == other.years)
        });
        place.map(|place| unmatched.remove(place)).is_some()
    });
    all_match && unmatched.is_empty()
}
