//! The operator's own records in a zone: `dns.records` in its policy, one line of a zone file each (RFC 1035 section 5).

use crate::{
    engine::{
        feature_level,
        tables::{DOMAIN, TLD},
    },
    tld::{DnsPolicy, PolicyError},
    types::{
        dnssec::{Ds, DsError, parse_hex},
        domain_name::DomainName,
        zone_syntax,
    },
};
use std::net::{Ipv4Addr, Ipv6Addr};
use storage::{Read, StorageError};

/// The longest record, in characters.
const LINE_MAX: usize = 4096;
/// How many records of one type a name can have, and how many bytes. Name servers refuse a zone with very large sets.
const SET_RECORDS_MAX: usize = 50;
const SET_BYTES_MAX: usize = 16_384;
/// The longest TTL, in seconds: a week.
const TTL_MAX: u32 = 604_800;

const A: u16 = 1;
const CNAME: u16 = 5;
const MX: u16 = 15;
const AAAA: u16 = 28;
const SRV: u16 = 33;
const DS: u16 = 43;
const SSHFP: u16 = 44;
const TLSA: u16 = 52;

/// A field of a record's data.
#[derive(Clone, Copy)]
enum Field {
    U8,
    U16,
    Ipv4,
    Ipv6,
    Name,
    /// The tag of a CAA record.
    Tag,
    /// One string without a length.
    Value,
    /// Strings until the end.
    Strings,
    /// Hexadecimal digits until the end.
    Hex,
}

/// The types: name, number, fields, and an example of the data.
const TYPES: [(&str, u16, &[Field], &str); 10] = {
    use Field::*;
    [
        ("A", A, &[Ipv4], "192.0.2.1"),
        ("AAAA", AAAA, &[Ipv6], "2001:db8::1"),
        ("CAA", 257, &[U8, Tag, Value], "0 issue \"ca.example\""),
        ("CNAME", CNAME, &[Name], "host.example."),
        ("DS", DS, &[U16, U8, U8, Hex], "12345 13 2 49FD…"),
        ("MX", MX, &[U16, Name], "10 mail.example."),
        ("SRV", SRV, &[U16, U16, U16, Name], "0 0 43 whois.example."),
        ("SSHFP", SSHFP, &[U8, U8, Hex], "4 2 49FD…"),
        ("TLSA", TLSA, &[U8, U8, U8, Hex], "3 1 1 49FD…"),
        ("TXT", 16, &[Strings], "\"some text\""),
    ]
};

/// Why a line is not a record that the zone can have. The text is stored in the journal: never reword it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    #[error("write it as NAME [TTL] [IN] TYPE DATA, with at most {LINE_MAX} printable ASCII characters")]
    Form,
    #[error("a quotation mark or an escape is not closed")]
    Quote,
    #[error("{0} is not a valid name")]
    Name(String),
    #[error("{0} is outside the zone")]
    Outside(String),
    #[error("{0} is relative to the zone; end it with a dot if it is the whole name")]
    DotMissing(String),
    #[error("the TTL is a number of seconds, at most {TTL_MAX}")]
    Ttl,
    #[error("the type {0} is not one of A, AAAA, CAA, CNAME, DS, MX, SRV, SSHFP, TLSA and TXT")]
    Type(String),
    #[error("the data of a record of this type looks like {0}")]
    Data(&'static str),
    #[error("a string has at most 255 bytes; split it into several")]
    LongString,
    #[error("{}", stored_ds_text(.0))]
    Ds(DsError),
    #[error("a digest of this type has {0} bytes")]
    DigestLength(usize),
    #[error("a name has at most {SET_RECORDS_MAX} records of one type, with {SET_BYTES_MAX} bytes")]
    LargeSet,
    #[error("it is listed twice")]
    Repeated,
    #[error("a CNAME record must be the only record of its name")]
    Cname,
    #[error("records of one name and type need the same TTL")]
    TtlDiffers,
    #[error("{0} is a name server of the zone; put its addresses in dns.servers")]
    NameServer(String),
    #[error("{0} is delegated, so resolvers would never see the record")]
    Delegated(DomainName),
    #[error("a DS record belongs at the name of a TLD directly inside this one")]
    DsMisplaced,
    #[error("a wildcard directly below the zone would make unregistered names resolve")]
    Wildcard,
}

/// The error as the journal has always worded it.
fn stored_ds_text(error: &DsError) -> String {
    match error {
        DsError::DigestLength { digest, expected } => {
            format!("the digest has {} octets, its type wants {expected}", digest.len())
        }
        other => other.to_string(),
    }
}

/// A parsed record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnRecord {
    /// The whole name in lower case, without the final dot. Labels may have underscores.
    pub owner: String,
    /// `None`: the TTL of the zone's NS records.
    pub ttl_s: Option<u32>,
    pub rtype: u16,
    /// In the form of a DNS message, without compression.
    pub data: Vec<u8>,
}

impl OwnRecord {
    /// Parses a line. Names without a final dot are relative to `zone`, and `@` is the zone itself.
    pub fn parse(line: &str, zone: &DomainName) -> Result<OwnRecord, RecordError> {
        OwnRecord::parse_at(line, zone, feature_level::NEWEST)
    }

    /// The feature level decides which algorithms a DS record can have.
    fn parse_at(line: &str, zone: &DomainName, level: u8) -> Result<OwnRecord, RecordError> {
        if line.len() > LINE_MAX || !line.bytes().all(|b| b == b'\t' || (b' '..=b'~').contains(&b)) {
            return Err(RecordError::Form);
        }

        let words = zone_syntax::words(line).filter(|word| !matches!(word, Ok("(" | ")")));
        let words = words.collect::<Result<Vec<_>, _>>().map_err(|_| RecordError::Quote)?;
        let (first, mut rest) = words.split_first().ok_or(RecordError::Form)?;
        let owner = absolute(first, zone)?;
        if owner != zone.as_str() && !owner.ends_with(&format!(".{zone}")) {
            return Err(RecordError::Outside(owner));
        }

        // RFC 1035 allows the TTL and the class in either order, and both are optional.
        let mut ttl_s = None;
        let name = loop {
            let (word, after) = rest.split_first().ok_or(RecordError::Form)?;
            rest = after;
            if ttl_s.is_none() && word.starts_with(|c: char| c.is_ascii_digit()) {
                ttl_s = Some(word.parse::<u32>().ok().filter(|ttl| *ttl <= TTL_MAX).ok_or(RecordError::Ttl)?);
            } else if !word.eq_ignore_ascii_case("IN") {
                break word.to_ascii_uppercase();
            }
        };
        let found = TYPES.iter().find(|(known, ..)| *known == name);
        let (_, rtype, fields, example) = *found.ok_or(RecordError::Type(name))?;

        let mut data = Vec::new();
        for field in fields {
            let count = if matches!(field, Field::Strings | Field::Hex) { rest.len().max(1) } else { 1 };
            let (own, after) = rest.split_at_checked(count).ok_or(RecordError::Data(example))?;
            data.extend(field.encode(own, zone)?.ok_or(RecordError::Data(example))?);
            rest = after;
        }
        if !rest.is_empty() {
            return Err(RecordError::Data(example));
        }

        // BIND refuses the whole zone otherwise
        let (expected, digest) = match (rtype, data.as_slice()) {
            (SSHFP, [_, 1, digest @ ..]) => (20, digest.len()),
            (SSHFP, [_, 2, digest @ ..]) | (TLSA, [_, _, 1, digest @ ..]) => (32, digest.len()),
            (TLSA, [_, _, 2, digest @ ..]) => (64, digest.len()),
            _ => (0, 0),
        };
        if digest != expected {
            return Err(RecordError::DigestLength(expected));
        }

        let record = OwnRecord { owner, ttl_s, rtype, data };
        record.ds().map_or(Ok(()), |ds| ds.validate_at(level)).map_err(RecordError::Ds)?;
        Ok(record)
    }

    /// The data of a DS record. It is published with the delegation that it belongs to.
    pub fn ds(&self) -> Option<Ds> {
        let (&[high, low, algorithm, digest_type], digest) = self.data.split_first_chunk::<4>()?;
        let key_tag = u16::from_be_bytes([high, low]);
        (self.rtype == DS).then(|| Ds { key_tag, algorithm, digest_type, digest: digest.into() })
    }

    /// The name that a CNAME, MX or SRV record points to, without the final dot.
    pub fn target(&self) -> Option<String> {
        let start = match self.rtype {
            CNAME => 0,
            MX => 2,
            SRV => 6,
            _ => return None,
        };
        let mut labels = Vec::new();
        let mut rest = self.data.get(start..)?;
        while let Some((&length, after)) = rest.split_first().filter(|(length, _)| **length > 0) {
            let (label, next) = after.split_at_checked(length.into())?;
            labels.push(String::from_utf8_lossy(label));
            rest = next;
        }
        Some(labels.join("."))
    }

    /// The label directly below the zone; `None` at the apex.
    fn top_label(&self, zone: &DomainName) -> Option<&str> {
        self.owner.strip_suffix(zone.as_str())?.strip_suffix('.')?.rsplit('.').next()
    }
}

impl Field {
    /// `None`: the words don't have the field's form. There is at least one word.
    fn encode(self, words: &[&str], zone: &DomainName) -> Result<Option<Vec<u8>>, RecordError> {
        let word = words[0];
        let counted = |bytes: Vec<u8>| match u8::try_from(bytes.len()) {
            Ok(length) => Ok([vec![length], bytes].concat()),
            Err(_) => Err(RecordError::LongString),
        };

        Ok(match self {
            Field::U8 => word.parse::<u8>().ok().map(|number| vec![number]),
            Field::U16 => word.parse::<u16>().ok().map(|number| number.to_be_bytes().to_vec()),
            Field::Ipv4 => word.parse::<Ipv4Addr>().ok().map(|address| address.octets().to_vec()),
            Field::Ipv6 => word.parse::<Ipv6Addr>().ok().map(|address| address.octets().to_vec()),
            // "no such service" (RFC 2782, RFC 7505)
            Field::Name if word == "." => Some(vec![0]),
            Field::Name => {
                let name = absolute(word, zone)?;
                let labels = name.split('.').chain([""]).map(|label| counted(label.into()));
                Some(labels.collect::<Result<Vec<_>, _>>()?.concat())
            }
            Field::Tag if word.len() <= 15 && word.bytes().all(|b| b.is_ascii_alphanumeric()) => {
                Some(counted(word.to_ascii_lowercase().into())?)
            }
            Field::Tag => None,
            Field::Value => Some(unescape(word)?),
            Field::Strings => {
                let strings = words.iter().map(|word| counted(unescape(word)?));
                Some(strings.collect::<Result<Vec<_>, _>>()?.concat())
            }
            Field::Hex => parse_hex(&words.concat()),
        })
    }
}

/// The bytes of a string, in which `\"` is a quotation mark and `\195` a byte.
fn unescape(word: &str) -> Result<Vec<u8>, RecordError> {
    let mut bytes = Vec::new();
    let mut rest = word.bytes();
    while let Some(byte) = rest.next() {
        match byte {
            b'"' => {}
            b'\\' => match rest.next().ok_or(RecordError::Quote)? {
                digit @ b'0'..=b'9' => {
                    let digits: String =
                        [digit].into_iter().chain(rest.by_ref().take(2)).map(char::from).collect();
                    bytes.push(
                        digits.parse::<u8>().ok().filter(|_| digits.len() == 3).ok_or(RecordError::Quote)?,
                    );
                }
                other => bytes.push(other),
            },
            other => bytes.push(other),
        }
    }
    Ok(bytes)
}

fn absolute(word: &str, zone: &DomainName) -> Result<String, RecordError> {
    let lower = word.to_ascii_lowercase();
    let name = match lower.strip_suffix('.') {
        _ if lower == "@" => zone.to_string(),
        Some(whole) => whole.to_owned(),
        None if lower.ends_with(&format!(".{zone}")) => return Err(RecordError::DotMissing(lower)),
        None => format!("{lower}.{zone}"),
    };
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_')
    };
    let is_valid = name.len() <= 253 && name.strip_prefix("*.").unwrap_or(&name).split('.').all(is_label);
    if is_valid { Ok(name) } else { Err(RecordError::Name(word.to_owned())) }
}

impl DnsPolicy {
    /// The parsed `records`. A stored policy has only valid ones.
    pub fn own_records(&self, zone: &DomainName) -> Vec<OwnRecord> {
        self.records.iter().filter_map(|line| OwnRecord::parse(line, zone).ok()).collect()
    }

    /// Whether the zone has own records at or below a domain's name, so that the domain can't be delegated. This
    /// allocates nothing, since every availability check asks.
    pub fn has_records_in(&self, name: &[u8]) -> bool {
        let label = name.split(|b| *b == b'.').next().unwrap_or_default();
        let is_below = |owner: &[u8], top: &[u8]| {
            owner.len().checked_sub(top.len()).is_some_and(|start| {
                owner[start..].eq_ignore_ascii_case(top) && (start == 0 || owner[start - 1] == b'.')
            })
        };
        let mut owners = self
            .records
            .iter()
            .filter_map(|line| line.split([' ', '\t', '(', ')']).find(|word| !word.is_empty()));
        owners.any(|owner| match owner.strip_suffix('.') {
            Some(whole) => is_below(whole.as_bytes(), name),
            None => is_below(owner.as_bytes(), label),
        })
    }

    /// What is wrong with `records`, also in view of the zone's delegations.
    pub fn record_errors(&self, db: &impl Read, zone: &DomainName) -> Result<Vec<PolicyError>, StorageError> {
        let level = feature_level::current(db)?;
        let mut errors = Vec::new();
        let mut earlier = Vec::new();
        for line in &self.records {
            let error = match OwnRecord::parse_at(line, zone, level) {
                Ok(record) => {
                    let error = self.contradiction(zone, &record, &earlier);
                    let error = error.or(misplacement(db, zone, &record)?);
                    earlier.push(record);
                    error
                }
                Err(error) => Some(error),
            };
            let shown: String = line.chars().take(60).collect();
            let must = |error| format!("have valid records, but in {shown:?}: {error}");
            errors.extend(error.map(|error| PolicyError::new("dns", None, must(error))));
        }
        Ok(errors)
    }

    fn contradiction(
        &self,
        zone: &DomainName,
        new: &OwnRecord,
        earlier: &[OwnRecord],
    ) -> Option<RecordError> {
        let siblings = || earlier.iter().filter(|record| record.owner == new.owner);
        let of_type = || siblings().filter(|record| record.rtype == new.rtype);
        let ttl = |record: &OwnRecord| record.ttl_s.unwrap_or(self.ttl_s.ns);
        let is_server = self.servers.iter().any(|server| server.name.as_str() == new.owner);

        if of_type().any(|record| record.data == new.data) {
            Some(RecordError::Repeated)
        } else if siblings().any(|record| record.rtype == CNAME || new.rtype == CNAME)
            || (new.rtype == CNAME && new.owner == zone.as_str())
        {
            Some(RecordError::Cname)
        } else if of_type().count() >= SET_RECORDS_MAX
            || of_type().chain([new]).map(|record| record.data.len()).sum::<usize>() > SET_BYTES_MAX
        {
            Some(RecordError::LargeSet)
        } else if of_type().any(|record| ttl(record) != ttl(new)) {
            Some(RecordError::TtlDiffers)
        } else if is_server && [A, AAAA, CNAME].contains(&new.rtype) {
            Some(RecordError::NameServer(new.owner.clone()))
        } else {
            (new.top_label(zone) == Some("*")).then_some(RecordError::Wildcard)
        }
    }
}

fn misplacement(
    db: &impl Read,
    zone: &DomainName,
    record: &OwnRecord,
) -> Result<Option<RecordError>, StorageError> {
    let top = record.top_label(zone).and_then(|label| DomainName::parse(&format!("{label}.{zone}")).ok());
    let is_ds = record.rtype == DS;
    let Some(top) = top else { return Ok(is_ds.then_some(RecordError::DsMisplaced)) };
    let is_zone = db.has(&TLD, &top)?;
    if is_ds {
        return Ok((!is_zone || record.owner != top.as_str()).then_some(RecordError::DsMisplaced));
    }
    let is_delegated = is_zone || db.get(&DOMAIN, &top)?.is_some_and(|domain| domain.has_name_servers());
    Ok(is_delegated.then_some(RecordError::Delegated(top)))
}

/// Whether a name server's addresses come from the zone's own records. Then it gets no glue.
pub(super) fn answers_for(dns: &DnsPolicy, zone: &DomainName, server: &DomainName) -> bool {
    let is_address =
        |record: &OwnRecord| record.owner == server.as_str() && [A, AAAA, CNAME].contains(&record.rtype);
    dns.own_records(zone).iter().any(is_address)
}
