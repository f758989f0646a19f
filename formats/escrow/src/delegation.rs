//! The name servers, DS records and keys of a domain record, and their form as text.

use crate::{
    DomainRecord, DsDataRecord, HostAttrRecord, KeyDataRecord, RecordError, canonical_name,
    normalize_keywords,
    source_report::{ObjectDiagnostics, sanitize},
};
use data_encoding::BASE64;
use registry::types::{
    dnssec::Ds,
    idn::pasted_name,
    pasted_record::{self, PastedRecord},
};
use std::{collections::HashSet, net::IpAddr};

impl DomainRecord {
    /// A domain has host objects or host attributes, never both. Attributes can hold either.
    pub(crate) fn unify_name_servers(&mut self, at: ObjectDiagnostics<'_>) {
        if self.attributes.is_empty() {
            return;
        }
        let mut known: HashSet<String> =
            self.attributes.iter().map(|server| canonical_name(&server.name)).collect();
        for name in self.hosts.drain(..) {
            at.changed("host objects beside host attributes become host attributes");
            if known.insert(canonical_name(&name)) {
                self.attributes.push(HostAttrRecord { name, addresses: Vec::new() });
            }
        }
    }

    /// Adds a DS record in the form of a zone file. An error means that it is another domain's.
    pub(crate) fn add_ds(&mut self, text: &str) -> Result<(), RecordError> {
        let Some(record) = pasted_record::ds(text) else {
            self.add_unreadable(text, "KEYTAG ALGORITHM DIGESTTYPE DIGEST");
            return Ok(());
        };
        let ds = data_for(&self.name, record)?;
        self.ds.push(DsDataRecord::from(&ds));
        Ok(())
    }

    /// As [`DomainRecord::add_ds`].
    pub(crate) fn add_key(&mut self, text: &str) -> Result<(), RecordError> {
        let Some(record) = pasted_record::key(text) else {
            self.add_unreadable(text, "FLAGS PROTOCOL ALGORITHM KEY");
            return Ok(());
        };
        let key = data_for(&self.name, record)?;
        self.keys.push(KeyDataRecord {
            flags: key.flags,
            protocol: key.protocol,
            algorithm: key.algorithm,
            key: BASE64.encode(&key.key),
        });
        Ok(())
    }

    fn add_unreadable(&mut self, text: &str, form: &'static str) {
        self.unreadable_dnssec.push(RecordError::Syntax { text: sanitize(text), form }.to_string());
    }
}

/// One DS record: `12345 13 2 A1B2…`, as in a zone file.
impl DsDataRecord {
    pub(crate) fn text(&self) -> String {
        format!("{} {} {} {}", self.key_tag, self.algorithm, self.digest_type, self.digest)
    }
}

impl From<&Ds> for DsDataRecord {
    fn from(ds: &Ds) -> DsDataRecord {
        DsDataRecord {
            key_tag: ds.key_tag,
            algorithm: ds.algorithm,
            digest_type: ds.digest_type,
            digest: ds.digest_hex(),
        }
    }
}

/// One key: `257 3 13 mdsswUyr…`, as in a zone file.
impl KeyDataRecord {
    pub(crate) fn text(&self) -> String {
        format!("{} {} {} {}", self.flags, self.protocol, self.algorithm, self.key)
    }
}

/// Refuses the record of another domain, with which this one would fail validation.
fn data_for<T>(domain: &str, record: PastedRecord<T>) -> Result<T, RecordError> {
    match record.owner {
        Some(owner) if pasted_name(&owner) != pasted_name(domain) => Err(RecordError::OtherOwner(owner)),
        _ => Ok(record.data),
    }
}

/// A name server with its addresses: `ns1.a.test=192.0.2.1,2001:db8::1`.
impl HostAttrRecord {
    pub(crate) fn text(&self) -> String {
        format!("{}={}", self.name, self.addresses.join(","))
    }

    /// Reads a list of name servers. An address belongs to the name before it.
    pub(crate) fn parse_list(text: &str) -> Result<Vec<HostAttrRecord>, RecordError> {
        let mut servers: Vec<HostAttrRecord> = Vec::new();
        for item in normalize_keywords::items(text) {
            let (name, address) = match item.split_once('=') {
                Some(both) => both,
                None if servers.is_empty() => (item, ""),
                None if item.parse::<IpAddr>().is_ok() || item.contains(':') => ("", item),
                None => (item, ""),
            };
            if !name.is_empty() {
                servers.push(HostAttrRecord { name: name.to_owned(), addresses: Vec::new() });
            }
            let server = servers.last_mut().ok_or_else(|| RecordError::AddressWithoutHost(item.into()))?;
            server.addresses.extend(Some(address.to_owned()).filter(|address| !address.is_empty()));
        }
        Ok(servers)
    }
}
