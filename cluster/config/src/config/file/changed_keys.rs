//! Finds the differences between two versions of the file. A running node can't apply most of them until it restarts.

use super::ClusterFile;
use std::collections::{BTreeMap, BTreeSet};
use toml::{Table, Value};

impl ClusterFile {
    /// Returns the keys whose value differs in `newer`, with dots, such as `limits.epp.connections`. Ignores comments,
    /// order, and defaults that are written out.
    pub fn changed_keys(&self, newer: &ClusterFile) -> Vec<String> {
        let old = self.values();
        let new = newer.values();
        let all: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        all.into_iter().filter(|key| old.get(*key) != new.get(*key)).cloned().collect()
    }

    fn values(&self) -> BTreeMap<String, Value> {
        let mut values = BTreeMap::new();
        // Our own output always parses.
        flatten("", self.to_string().parse().unwrap_or_default(), &mut values);
        values
    }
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
