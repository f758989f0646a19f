//! Record sets with their signatures, and the chain of trust from DS records to a zone's data (RFC 4035 section 5).

use super::client::{Client, Data, ParsedRecord, QueryError, Response};
use crate::record_conversion::{WireName, wire_name};
use bytes::Bytes;
use domain::{
    base::{
        Message, ParsedName, ToName,
        iana::{DigestAlgorithm, Rtype, SecurityAlgorithm},
    },
    dnssec::validator::base::{DnskeyExt, RrsigExt},
    rdata::{Dnskey, Rrsig, dnssec::Timestamp},
};
use registry::{
    DomainName,
    types::dnssec::{DnsKey, Ds},
    zone::soa_serial::is_later,
};
use std::net::SocketAddr;

/// How many keys and signatures of one set are looked at. Many with the same tag would cost much time (CVE-2023-50387).
const KEYS_MAX: usize = 16;
const SIGNATURES_MAX: usize = 8;
/// The flag of keys that may sign zone data.
const ZONE_KEY: u16 = 256;

/// Whether the library can verify signatures of an algorithm.
pub(super) fn is_supported(algorithm: u8) -> bool {
    matches!(algorithm, 5 | 7 | 8 | 10 | 13 | 14 | 15)
}

fn library_key(key: &DnsKey) -> Option<Dnskey<&[u8]>> {
    Dnskey::new(key.flags, key.protocol, SecurityAlgorithm::from_int(key.algorithm), &*key.key).ok()
}

/// Whether a DS record refers to a key of the zone.
pub(super) fn refers_to(ds: &Ds, zone: &WireName, key: &DnsKey) -> bool {
    let digest = |key: Dnskey<&[u8]>| key.digest(zone, DigestAlgorithm::from_int(ds.digest_type)).ok();
    (ds.key_tag, ds.algorithm) == (key.tag(), key.algorithm)
        && library_key(key).and_then(digest).is_some_and(|digest| digest.as_ref() == &*ds.digest)
}

/// When a signature is valid, in seconds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Validity {
    pub inception: u32,
    pub expiration: u32,
}

#[derive(Default)]
pub(super) struct RrSet {
    records: Vec<ParsedRecord>,
    pub signatures: Vec<Rrsig<Bytes, ParsedName<Bytes>>>,
}

impl RrSet {
    pub fn of(section: &[ParsedRecord], owner: &impl ToName, rtype: Rtype) -> RrSet {
        let mut set = RrSet::default();
        for record in section.iter().filter(|record| record.owner().name_eq(owner)) {
            match record.data() {
                Data::Rrsig(signature) if signature.type_covered() == rtype => {
                    set.signatures.push(signature.clone());
                }
                _ if record.rtype() == rtype => set.records.push(record.clone()),
                _ => {}
            }
        }
        set.signatures.truncate(SIGNATURES_MAX);
        set
    }

    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    pub fn ttl_s(&self) -> u32 {
        self.records.first().map_or(0, |record| record.ttl().as_secs())
    }

    /// Its DS or CDS records, sorted.
    pub fn ds(&self) -> Vec<Ds> {
        let new = |key_tag, algorithm: SecurityAlgorithm, digest_type: DigestAlgorithm, digest: &Bytes| Ds {
            key_tag,
            algorithm: algorithm.to_int(),
            digest_type: digest_type.to_int(),
            digest: digest.to_vec().into(),
        };
        let records = self.records.iter().filter_map(|record| match record.data() {
            Data::Ds(ds) => Some(new(ds.key_tag(), ds.algorithm(), ds.digest_type(), ds.digest())),
            Data::Cds(ds) => Some(new(ds.key_tag(), ds.algorithm(), ds.digest_type(), ds.digest())),
            _ => None,
        });
        let mut records: Vec<Ds> = records.collect();
        records.sort_unstable();
        records.dedup();
        records
    }

    /// Its DNSKEY or CDNSKEY records, sorted.
    pub fn keys(&self) -> Vec<DnsKey> {
        let new = |flags, protocol, algorithm: SecurityAlgorithm, key: &Bytes| DnsKey {
            flags,
            protocol,
            algorithm: algorithm.to_int(),
            key: key.to_vec().into(),
        };
        let keys = self.records.iter().filter_map(|record| match record.data() {
            Data::Dnskey(key) => Some(new(key.flags(), key.protocol(), key.algorithm(), key.public_key())),
            Data::Cdnskey(key) => Some(new(key.flags(), key.protocol(), key.algorithm(), key.public_key())),
            _ => None,
        });
        let mut keys: Vec<DnsKey> = keys.collect();
        keys.sort_by(|a, b| (b.flags, a.algorithm, &a.key).cmp(&(a.flags, b.algorithm, &b.key)));
        keys.dedup();
        keys.truncate(KEYS_MAX);
        keys
    }

    /// The signature by one of these keys that is valid now and lasts longest.
    pub fn signed_by(&self, zone: &WireName, keys: &[DnsKey]) -> Option<Validity> {
        let now = Timestamp::now().into_int();
        let valid = self.signatures.iter().filter_map(|signature| {
            let inception = signature.inception().into_int();
            let expiration = signature.expiration().into_int();
            if is_later(inception, now) || is_later(now, expiration) || !signature.signer_name().name_eq(zone)
            {
                return None;
            }
            let mut data: Vec<u8> = Vec::new();
            signature.signed_data(&mut data, &mut self.records.clone()).ok()?;
            let candidates =
                keys.iter().filter(|key| key.flags & ZONE_KEY != 0 && key.tag() == signature.key_tag());
            let mut candidates = candidates.take(2).filter_map(library_key);
            let verifies = candidates.any(|key| signature.verify_signed_data(&key, &data).is_ok());
            verifies.then_some(Validity { inception, expiration })
        });
        valid.max_by_key(|validity| validity.expiration.wrapping_sub(now))
    }
}

/// What a resolver makes of a zone with certain DS records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Chain {
    Valid,
    NoKey,
    BadSignature,
    /// The library lacks the algorithms.
    Unknown,
}

/// The records at the top of a zone, from one server.
pub(super) struct Apex {
    pub zone: WireName,
    pub serial: u32,
    pub soa: RrSet,
    pub dnskey: RrSet,
    /// The response with `dnskey`, if that was asked for.
    pub dnskey_message: Option<Message<Bytes>>,
    pub cds: RrSet,
    pub cdnskey: RrSet,
    /// Why the query for one of those two failed. Both are empty then, which says nothing about the zone.
    pub cds_error: Option<QueryError>,
}

impl Client {
    /// Fetches the SOA record, and the keys and CDS records if they are wanted. A request in CDS records needs the keys.
    pub async fn apex(
        &self,
        at: SocketAddr,
        name: &DomainName,
        wants_keys: bool,
        wants_cds: bool,
    ) -> Result<Apex, QueryError> {
        let zone = wire_name(name);
        let set = |response: &Response, rtype| RrSet::of(&response.answer, &zone, rtype);
        let soa = set(&self.ask(at, &zone, Rtype::SOA).await?, Rtype::SOA);
        let serial = match soa.records.first().map(ParsedRecord::data) {
            Some(Data::Soa(data)) => data.serial().into_int(),
            _ => return Err(QueryError::Lame),
        };

        let mut cds = RrSet::default();
        let mut cdnskey = RrSet::default();
        let mut dnskey = RrSet::default();
        let mut dnskey_message = None;
        let mut cds_error = None;
        // most zones are unsigned, and cost one query
        if wants_cds && !soa.signatures.is_empty() {
            match self.ask_for_cds(at, &zone).await {
                Ok(sets) => (cds, cdnskey) = sets,
                Err(error @ (QueryError::Lame | QueryError::Silent)) => cds_error = Some(error),
                Err(error) => return Err(error),
            }
        }

        if wants_keys || !cds.is_empty() || !cdnskey.is_empty() {
            let response = self.ask(at, &zone, Rtype::DNSKEY).await?;
            dnskey = set(&response, Rtype::DNSKEY);
            dnskey_message = Some(response.message);
        }

        Ok(Apex { zone, serial, soa, dnskey, dnskey_message, cds, cdnskey, cds_error })
    }

    /// The CDS and the CDNSKEY records.
    async fn ask_for_cds(&self, at: SocketAddr, zone: &WireName) -> Result<(RrSet, RrSet), QueryError> {
        let cds = RrSet::of(&self.ask(at, zone, Rtype::CDS).await?.answer, zone, Rtype::CDS);
        let cdnskey = RrSet::of(&self.ask(at, zone, Rtype::CDNSKEY).await?.answer, zone, Rtype::CDNSKEY);
        Ok((cds, cdnskey))
    }
}

impl Apex {
    /// The zone's keys that one of these DS records refers to.
    pub fn keys_of(&self, ds: &[Ds]) -> Vec<DnsKey> {
        let mut keys = self.dnskey.keys();
        keys.retain(|key| ds.iter().any(|ds| refers_to(ds, &self.zone, key)));
        keys
    }

    pub fn chain(&self, ds: &[Ds]) -> Chain {
        let entries = self.keys_of(ds);
        let is_signed = |set: &RrSet, keys: &[DnsKey]| set.signed_by(&self.zone, keys).is_some();
        let is_unknown = |ds: &Ds| !matches!(ds.digest_type, 1 | 2 | 4);
        let has_tag = |ds: &Ds| self.dnskey.keys().iter().any(|key| key.tag() == ds.key_tag);
        if is_signed(&self.dnskey, &entries) && is_signed(&self.soa, &self.dnskey.keys()) {
            Chain::Valid
        } else if entries.iter().any(|key| !is_supported(key.algorithm))
            || ds.iter().all(is_unknown)
            || (entries.is_empty() && ds.iter().any(|ds| is_unknown(ds) && has_tag(ds)))
        {
            Chain::Unknown
        } else if entries.is_empty() {
            Chain::NoKey
        } else {
            Chain::BadSignature
        }
    }

    /// Whether the zone validates with each algorithm of these DS records alone, since a resolver may know only that
    /// one (RFC 4035 section 2.2).
    pub fn is_valid_with_each_algorithm(&self, ds: &[Ds]) -> bool {
        ds.iter().all(|one| {
            let own = |keys: Vec<DnsKey>| {
                Vec::from_iter(keys.into_iter().filter(|key| key.algorithm == one.algorithm))
            };
            self.dnskey.signed_by(&self.zone, &own(self.keys_of(ds))).is_some()
                && self.soa.signed_by(&self.zone, &own(self.dnskey.keys())).is_some()
        })
    }
}
