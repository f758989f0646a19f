//! The keys that only give the first values of the [`PublicSettings`].

use super::ClusterFile;
use crate::ServiceLimits;
use registry::repository::public_settings::{PublicSettings, QueryRate};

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
            unlimited: self.access.unlimited.clone(),
            whois: rate(self.limits.whois),
            das: rate(self.limits.das),
            rdap: rate(self.limits.rdap),
            das_single_digit: self.das_single_digit,
            drills: self.drills,
        }
    }
}
