//! The signed delegation of `nic`, for which ICANN's test dns-zz-consistency asks a gTLD's servers.

use registry::{
    DomainName,
    tld::Policy,
    zone::{self, ZoneRecords},
};
use storage::{StorageError, View};

pub struct NicDelegation {
    pub name: DomainName,
    /// What the test still needs. `None`: the published zone has the NS and DS records.
    pub need: Option<&'static str>,
}

impl NicDelegation {
    /// `None` unless `tld` is a top-level domain under ICANN's contract.
    pub fn of(view: &View, tld: &DomainName, policy: &Policy) -> Result<Option<NicDelegation>, StorageError> {
        if !policy.icann || tld.parent().is_some() {
            return Ok(None);
        }
        let Some(name) = tld.child("nic") else { return Ok(None) };
        let records = match zone::by_name(view, tld)? {
            Some(published) => zone::records(view, tld, &published, &name)?,
            None => ZoneRecords::default(),
        };

        let need = match (records.ns.is_empty(), records.ds.is_empty()) {
            (true, _) if policy.dns.has_records_in(name.as_str().as_bytes()) => Some(
                "a signed delegation of nic, which its dns.records prevent. See \"Delegate nic\" in docs/how-to/dns.md",
            ),
            (true, _) => Some("NS and DS records for nic. See \"Delegate nic\" in docs/how-to/dns.md"),
            (false, true) => Some("a DS record for nic. See \"Delegate nic\" in docs/how-to/dns.md"),
            (false, false) => None,
        };
        Ok(Some(NicDelegation { name, need }))
    }
}
