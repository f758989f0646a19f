//! Changes a TLD's policy.

use crate::{
    admin_cli::{admin_args, apply_policy},
    test_cluster::TestCluster,
};
use std::fs;

impl TestCluster {
    /// Changes keys of a TLD's policy like an operator: exports it, edits it, plans and applies.
    pub fn set_policy(&self, tld: &str, keys: &[(&str, &str)]) {
        let mut is_in_old_list = false;
        let change = |line: &str| {
            if is_in_old_list {
                is_in_old_list = !line.starts_with(']');
                return String::new();
            }
            let key = keys.iter().find(|(key, _)| line.split(' ').next() == Some(key));
            let value = line.split('#').next().unwrap_or_default();
            is_in_old_list = key.is_some() && value.trim_end().ends_with('[');
            key.map_or_else(|| format!("{line}\n"), |(key, value)| format!("{key} = {value}\n"))
        };
        let file = self.data_dir.join(format!("{tld}.toml"));
        let policy: String = admin_args(self, &["tld", "export", tld]).lines().map(change).collect();
        fs::write(&file, policy).expect("a policy file");
        apply_policy(self, &file);
    }
}
