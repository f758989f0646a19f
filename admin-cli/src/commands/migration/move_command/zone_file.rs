//! Reads zone files (RFC 1035 section 5) into a form in which they can be compared.

use crate::{commands::migration::supplements::unreadable_zone, output::result::CliError};
use decoding::Encoding;
use domain::{
    base::{
        Name,
        iana::{Class, Rtype},
    },
    rdata::ZoneRecordData,
    zonefile::inplace::{Entry, ScannedRecordData, Zonefile},
};
use escrow::{FileLocation, SourceError, ZoneFileRecord, ZoneReader, record_type_name};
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

/// A record without its TTL. Names are in lower case; the owner has no final dot.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ZoneRecord {
    pub owner: String,
    pub rtype: Rtype,
    pub data: String,
}

impl fmt::Display for ZoneRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}. {} {}", self.owner, record_type_name(self.rtype), self.data)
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

impl ZoneContent {
    pub fn add_file(
        &mut self,
        zone: &DomainName,
        path: &Path,
        encoding: Option<Encoding>,
    ) -> Result<(), CliError> {
        let name = path.display().to_string();
        let added = ZoneReader::open(path, Some(zone.as_str()), encoding)
            .and_then(|reader| self.add_records(zone, &name, reader));
        added.map_err(|error| unreadable_zone(&error, path, zone.as_str()))
    }

    /// `name` is what errors call the text.
    pub fn add_text(&mut self, zone: &DomainName, name: &str, text: &[u8]) -> Result<(), SourceError> {
        self.add_records(zone, name, ZoneReader::from_text(text, name, Some(zone.as_str())))
    }

    fn add_records(
        &mut self,
        zone: &DomainName,
        name: &str,
        mut reader: ZoneReader<'_>,
    ) -> Result<(), SourceError> {
        let mut apex = Apex::default();
        while let Some(record) = reader.read()? {
            self.add_record(zone, record, &mut apex)?;
        }
        if apex.serial.is_none() {
            let location = FileLocation { file: name.into(), line: 0 };
            return Err(SourceError::at(&location, format!("it has no SOA record for {zone}")));
        }
        self.apexes.insert(zone.clone(), apex);
        Ok(())
    }

    fn add_record(
        &mut self,
        zone: &DomainName,
        record: ZoneFileRecord,
        apex: &mut Apex,
    ) -> Result<(), SourceError> {
        let is_apex = record.owner == zone.as_str();
        let malformed =
            || SourceError::at(&record.location, format!("this {} record is malformed", record.rtype));

        match record.rtype {
            Rtype::SOA if is_apex => apex.serial = Some(record.data[2].parse().map_err(|_| malformed())?),
            Rtype::DNSKEY if is_apex => {
                let Some(ZoneRecordData::Dnskey(key)) = parse_data(zone, &record) else {
                    return Err(malformed());
                };
                apex.keys.push(DnsKey {
                    flags: key.flags(),
                    protocol: key.protocol(),
                    algorithm: key.algorithm().to_int(),
                    key: key.public_key().to_vec().into(),
                });
            }
            Rtype::RRSIG => {
                // The type that it covers is the first field, and the key tag the seventh (RFC 4034 section 3.2).
                let tag = record.data.get(6).and_then(|tag| tag.parse().ok()).ok_or_else(malformed)?;
                let covers = |rtype: &&str| rtype.eq_ignore_ascii_case(&record.data[0]);
                let is_about_keys = ["DNSKEY", "CDS", "CDNSKEY"].iter().any(covers);
                let signers = if is_about_keys { &mut apex.key_signers } else { &mut apex.zone_signers };
                signers.insert(tag);
            }
            _ if record.is_made_by_signer() => {}
            rtype => {
                let data = comparable_data(zone, &record);
                self.records.insert(ZoneRecord { owner: record.owner, rtype, data });
            }
        }
        Ok(())
    }
}

/// The same text for all spellings of a record's data. Data that the library can't parse stays as it is, and is then a
/// mismatch.
fn comparable_data(zone: &DomainName, record: &ZoneFileRecord) -> String {
    if [Rtype::NS, Rtype::CNAME, Rtype::MX, Rtype::SRV].contains(&record.rtype) {
        return record.data.join(" ");
    }
    match parse_data(zone, record) {
        // with numbers, so that the line can be pasted into a policy
        Some(ZoneRecordData::Ds(ds)) => format!(
            "{} {} {} {}",
            ds.key_tag(),
            ds.algorithm().to_int(),
            ds.digest_type().to_int(),
            hex(ds.digest())
        ),
        Some(data) => data.to_string(),
        None => record.data.join(" "),
    }
}

fn parse_data(zone: &DomainName, record: &ZoneFileRecord) -> Option<ScannedRecordData> {
    let mut line = Zonefile::from(format!("@ {} {}\n", record.rtype, record.data.join(" ")).as_str());
    line.set_origin(Name::from_str(zone.as_str()).ok()?);
    line.set_default_class(Class::IN);
    match line.next_entry() {
        Ok(Some(Entry::Record(parsed))) => Some(parsed.into_data()),
        _ => None,
    }
}
