//! Reads zone files (RFC 1035 section 5) into a form in which they can be compared.

use crate::{input, output::result::CliError};
use config::command_hint::quote;
use domain::{
    base::{
        Name,
        iana::{Class, Rtype},
    },
    rdata::ZoneRecordData,
    zonefile::inplace::{Entry, ScannedRecord, Zonefile},
};
use registry::{
    DomainName,
    types::dnssec::{DnsKey, hex},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    path::Path,
    str::FromStr,
};

/// The maximum size of an old zone file, in bytes.
const ZONE_FILE_MAX: u64 = 2 << 30;
/// What each signer makes for itself. BIND keeps its state in the type 65534.
const SIGNER_TYPES: [Rtype; 8] = [
    Rtype::RRSIG,
    Rtype::NSEC,
    Rtype::NSEC3,
    Rtype::NSEC3PARAM,
    Rtype::CDS,
    Rtype::CDNSKEY,
    Rtype::ZONEMD,
    Rtype::from_int(65534),
];

/// A record without its TTL. Names are in lower case; the owner has no final dot.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ZoneRecord {
    pub owner: String,
    pub rtype: Rtype,
    pub data: String,
}

impl fmt::Display for ZoneRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}. {} {}", self.owner, self.rtype, self.data)
    }
}

#[derive(Default)]
pub struct Apex {
    pub serial: Option<u32>,
    pub keys: Vec<DnsKey>,
    /// The tags of the keys that sign the DNSKEY records.
    pub key_signers: BTreeSet<u16>,
    /// The tags of the keys that sign the zone's data.
    pub zone_signers: BTreeSet<u16>,
}

/// The records of several zones together, because a second level may have been part of the zone above it.
#[derive(Default)]
pub struct ZoneContent {
    pub apexes: BTreeMap<DomainName, Apex>,
    pub records: BTreeSet<ZoneRecord>,
}

#[derive(Debug, thiserror::Error)]
pub enum ZoneFileError {
    #[error("{0}")]
    Syntax(String),
    #[error("$INCLUDE is not supported")]
    Include,
    #[error("it has no SOA record for {0}")]
    NoSoa(DomainName),
}

impl ZoneContent {
    pub fn add_file(&mut self, zone: &DomainName, path: &Path) -> Result<(), CliError> {
        self.add(zone, &input::read_bytes(path, ZONE_FILE_MAX)?).map_err(|error| {
            let file = quote(path);
            CliError::Usage(format!(
                "{file}: {error}. Take the zone from its name server:\n  \
                 dig @SERVER {zone} AXFR +noall +answer +noidnout\n\
                 Or, if the file has $INCLUDE, $GENERATE or times such as 1d, let BIND convert it:\n  \
                 named-compilezone -i none -k ignore -o {file}.flat {zone} {file}"
            ))
        })
    }

    pub fn add(&mut self, zone: &DomainName, text: &[u8]) -> Result<(), ZoneFileError> {
        let syntax = |error: &dyn fmt::Display| ZoneFileError::Syntax(error.to_string());
        let mut file = Zonefile::with_capacity(text.len() + 1);
        file.extend_from_slice(text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text));
        file.extend_from_slice(b"\n");
        file.set_origin(Name::from_str(zone.as_str()).map_err(|error| syntax(&error))?);
        file.set_default_class(Class::IN);

        let mut apex = Apex::default();
        while let Some(entry) = file.next_entry().map_err(|error| syntax(&error))? {
            let Entry::Record(record) = entry else { return Err(ZoneFileError::Include) };
            self.add_record(zone, &record, &mut apex);
        }
        if apex.serial.is_none() {
            return Err(ZoneFileError::NoSoa(zone.clone()));
        }
        self.apexes.insert(zone.clone(), apex);
        Ok(())
    }

    fn add_record(&mut self, zone: &DomainName, record: &ScannedRecord, apex: &mut Apex) {
        let owner = record.owner().to_string().trim_end_matches('.').to_ascii_lowercase();
        let is_apex = owner == zone.as_str();
        let rtype = record.rtype();
        match record.data() {
            ZoneRecordData::Soa(soa) if is_apex => apex.serial = Some(soa.serial().into_int()),
            ZoneRecordData::Dnskey(key) if is_apex => apex.keys.push(DnsKey {
                flags: key.flags(),
                protocol: key.protocol(),
                algorithm: key.algorithm().to_int(),
                key: key.public_key().to_vec().into(),
            }),
            ZoneRecordData::Rrsig(signature) => {
                let is_about_keys =
                    [Rtype::DNSKEY, Rtype::CDS, Rtype::CDNSKEY].contains(&signature.type_covered());
                let signers = if is_about_keys { &mut apex.key_signers } else { &mut apex.zone_signers };
                signers.insert(signature.key_tag());
            }
            _ if SIGNER_TYPES.contains(&rtype) => {}
            data => {
                let data = match data {
                    // with numbers, so that the line can be pasted into a policy
                    ZoneRecordData::Ds(ds) => format!(
                        "{} {} {} {}",
                        ds.key_tag(),
                        ds.algorithm().to_int(),
                        ds.digest_type().to_int(),
                        hex(ds.digest())
                    ),
                    _ if [Rtype::NS, Rtype::CNAME, Rtype::MX, Rtype::SRV].contains(&rtype) => {
                        format!("{}.", data.to_string().trim_end_matches('.').to_ascii_lowercase())
                    }
                    _ => data.to_string(),
                };
                self.records.insert(ZoneRecord { owner, rtype, data });
            }
        }
    }
}
