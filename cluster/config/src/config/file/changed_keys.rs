//! The file as a flat list of keys, to compare it with another version or another node's, and for bug reports.

use super::{ClusterFile, is_public_setting};
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use std::collections::{BTreeMap, BTreeSet};
use toml::{Table, Value};

/// How the keys begin whose effect must not depend on which voter leads or answers.
const SHARED: [&str; 11] = [
    "backup.",
    "mail.",
    "service.",
    "feed.",
    "stripe.",
    "dns_checks.",
    "webhooks.",
    "repository.",
    "cluster.profile",
    "cluster.panel_url",
    "cluster.epp_public_address",
];
/// The keys whose texts are words of ours or addresses of listeners.
const PUBLIC: [&str; 14] = [
    "profile",
    "tls",
    "role",
    "resolver",
    "raft",
    "admin",
    "metrics",
    "epp",
    "whois",
    "das",
    "rdap",
    "rdap_https",
    "dns",
    "panel",
];

impl ClusterFile {
    /// Returns the keys whose value differs in `newer`, with dots, such as `limits.epp.connections`. Ignores comments,
    /// order, and defaults that are written out.
    pub fn changed_keys(&self, newer: &ClusterFile) -> Vec<String> {
        let old = self.values();
        let new = newer.values();
        let all: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        all.into_iter().filter(|key| old.get(*key) != new.get(*key)).cloned().collect()
    }

    /// A hash of each value that all voters must share. The values stay here, because a URL can contain a token.
    pub fn shared_settings(&self) -> BTreeMap<String, String> {
        let mut values = self.values();
        values.retain(|key, _| SHARED.iter().any(|start| key.starts_with(start)));
        values.retain(|key, _| !key.ends_with("_file"));
        // Each machine may have a resolver of its own, but all need one.
        values.entry("dns_checks.resolver".into()).and_modify(|value| *value = Value::Boolean(true));
        hashes(values)
    }

    /// A hash of each value that edges should share too, because clients notice a difference.
    pub fn common_settings(&self) -> BTreeMap<String, String> {
        let mut values = self.values();
        values.retain(|key, _| {
            key.starts_with("access.") || key.starts_with("limits.") || is_public_setting(key)
        });
        // A voter may have it from another key.
        values.extend(self.panel_url().map(|url| ("cluster.panel_url".to_owned(), Value::from(url))));
        hashes(values)
    }

    /// All keys, without the texts that could be secret or personal.
    pub fn redacted_settings(&self) -> BTreeMap<String, Value> {
        let mut values = self.values();
        for (key, value) in &mut values {
            let name = key.rsplit('.').next().unwrap_or_default();
            if !(value.is_integer() || value.is_bool() || PUBLIC.contains(&name)) {
                *value = Value::String("(redacted)".into());
            }
        }
        values
    }

    pub(super) fn values(&self) -> BTreeMap<String, Value> {
        let mut values = BTreeMap::new();
        // Our own output always parses.
        flatten("", self.to_string().parse().unwrap_or_default(), &mut values);
        values
    }
}

fn hashes(values: BTreeMap<String, Value>) -> BTreeMap<String, String> {
    values.into_iter().map(|(key, value)| (key, short_hash(&value.to_string()))).collect()
}

pub(super) fn short_hash(text: &str) -> String {
    HEXLOWER.encode(&digest(&SHA256, text.as_bytes()).as_ref()[..8])
}

fn flatten(prefix: &str, table: Table, values: &mut BTreeMap<String, Value>) {
    for (key, value) in table {
        let key = if prefix.is_empty() { key } else { format!("{prefix}.{key}") };
        match value {
            Value::Table(inner) => flatten(&key, inner, values),
            value => drop(values.insert(key, value)),
        }
    }
}
