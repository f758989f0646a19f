//! The keys that only give the first values of the [`PublicSettings`].

use super::{ClusterFile, changed_keys::short_hash};
use crate::ServiceLimits;
use registry::repository::public_settings::{PublicSettings, QueryRate, sorted_networks};

const KEYS: [&str; 5] = [
    "cluster.das_single_digit",
    "cluster.drills",
    "repository.terms",
    "repository.terms_url",
    "access.unlimited",
];

/// Whether a key with dots is one of them.
pub fn is_public_setting(key: &str) -> bool {
    KEYS.contains(&key) || key.starts_with("limits.") && key.contains(".queries_per_minute")
}

impl ClusterFile {
    /// They apply until the cluster has stored its own.
    pub fn public_settings(&self) -> PublicSettings {
        let rate = |limits: ServiceLimits| QueryRate {
            per_source: limits.queries_per_minute,
            per_network: limits.queries_per_minute_of_network,
        };
        PublicSettings {
            terms: self.terms.text.clone(),
            terms_url: self.terms.url.clone(),
            unlimited: sorted_networks(self.access.unlimited.iter().copied()),
            whois: rate(self.limits.whois),
            das: rate(self.limits.das),
            rdap: rate(self.limits.rdap),
            das_single_digit: self.das_single_digit,
            drills: self.drills,
        }
    }

    /// Equal for two files that give the same settings.
    pub fn public_settings_hash(&self) -> String {
        short_hash(&format!("{:?}", self.public_settings()))
    }

    /// Those of the keys that don't have their defaults, and have no other effect.
    pub fn public_setting_keys(&self) -> Vec<String> {
        let mut values = self.values();
        if self.has_simulated_distances() {
            values.remove("cluster.drills");
        }
        values.into_keys().filter(|key| is_public_setting(key)).collect()
    }
}
