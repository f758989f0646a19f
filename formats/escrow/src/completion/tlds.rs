//! What the completion has to know of the registry.

use crate::zone_file::{parent, suffixes};
use domain::base::iana::Rtype;
use registry::zone::OwnRecord;
use std::collections::BTreeSet;

/// The TLDs of the registry that takes the files. A second level such as `com.example` is one too.
#[derive(Clone, Debug, Default)]
pub struct TargetTlds {
    pub all: BTreeSet<String>,
    pub with_host_attributes: BTreeSet<String>,
    /// Those that are imported. Empty: all of them.
    pub selected: BTreeSet<String>,
    /// What their policies have in `dns.records`.
    pub own_records: Vec<OwnRecord>,
}

impl TargetTlds {
    /// The nearest TLD at or above a name.
    pub(super) fn tld_of<'n>(&self, name: &'n str) -> Option<&'n str> {
        suffixes(name).find(|suffix| self.all.contains(*suffix))
    }

    /// The name directly below the nearest TLD, which may be the name itself.
    pub(super) fn domain_of<'n>(&self, name: &'n str) -> Option<&'n str> {
        let tld = self.tld_of(name)?;
        suffixes(name).find(|suffix| parent(suffix) == Some(tld))
    }

    pub(super) fn has_host_attributes(&self, name: &str) -> bool {
        !self.with_host_attributes.is_empty()
            && self.tld_of(name).is_some_and(|tld| self.with_host_attributes.contains(tld))
    }

    pub(super) fn has_own_record(&self, owner: &str, rtype: Rtype) -> bool {
        self.own_records.iter().any(|own| own.owner == owner && own.rtype == rtype.to_int())
    }

    pub(super) fn is_selected(&self, name: &str) -> bool {
        self.selected.is_empty() || self.tld_of(name).is_some_and(|tld| self.selected.contains(tld))
    }
}
