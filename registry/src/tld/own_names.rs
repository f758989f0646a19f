//! The domains on which the registry's zones and services depend. Whoever registered one could answer for a whole TLD.

use super::{DnsPolicy, Tld, TldCache};
use crate::{DomainName, Feature, engine::tables::TLD};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// The labels that section 3.1 of Specification 5 of ICANN's registry agreement keeps for the registry's operations.
pub const OPERATIONS_LABELS: [&str; 4] = ["nic", "rdds", "whois", "www"];

impl DnsPolicy {
    /// Its servers, the domain of its mailbox, and the owners and targets of its records.
    pub(super) fn mentioned_names(&self, zone: &DomainName) -> Vec<DomainName> {
        let servers = self.servers.iter().map(|server| server.name.to_string());
        let records = self.own_records(zone).into_iter();
        let of_records = records.flat_map(|record| record.target().into_iter().chain([record.owner]));
        let mailbox = self.mailbox(zone).1.to_owned();
        servers.chain(of_records).chain([mailbox]).filter_map(|text| longest_valid_suffix(&text)).collect()
    }
}

/// Names in records may have underscores and wildcards, as in `_whois._tcp.nic.example`.
fn longest_valid_suffix(mut text: &str) -> Option<DomainName> {
    loop {
        match DomainName::parse(text) {
            Ok(name) => return Some(name),
            Err(_) => text = text.split_once('.')?.1,
        }
    }
}

/// The registrable names that the `dns` key of the TLD `zone` mentions. That TLD need not exist yet.
pub fn own_names(
    db: &impl Read,
    zone: &DomainName,
    dns: &DnsPolicy,
) -> Result<BTreeSet<DomainName>, StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    let registrable = |name: &DomainName| match tlds.get(zone) {
        None if name == zone || name.is_subdomain_of(zone) => name.suffixes().find(|it| it.is_child_of(zone)),
        _ => tlds.locate(name).registrable(),
    };
    Ok(dns.mentioned_names(zone).iter().filter_map(registrable).collect())
}

/// Whether only staff can register a name in `tld`, because a `dns` key mentions it or ICANN's contract keeps it.
pub fn is_own_name(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<bool, StorageError> {
    if tld.policy.icann
        && OPERATIONS_LABELS.contains(&name.label())
        && Feature::OperationsNamesReserved.is_on(db)?
    {
        return Ok(true);
    }

    let name = name.as_str().as_bytes();
    Ok(tld.policy.dns.has_records_in(name)
        || db.cached(TLD.meta(), TldCache::load)?.is_mentioned(name)
            && Feature::OwnNamesReserved.is_on(db)?)
}
