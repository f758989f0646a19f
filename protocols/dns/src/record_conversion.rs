//! Converts the registry's published data to DNS records.

use bytes::Bytes;
use domain::{
    base::{
        Name, ParsedName, Record, Serial, Ttl, UnknownRecordData,
        iana::{Class, DigestAlgorithm, Rtype, SecurityAlgorithm},
        name::FlattenInto,
        rdata::ParseRecordData,
    },
    dep::octseq::Parser,
    rdata::{A, Aaaa, Ds, Ns, Soa, ZoneRecordData},
};
use registry::{
    DomainName,
    tld::DnsPolicy,
    zone::{OwnRecord, PublishedZone, ZoneRecords},
};
use std::net::IpAddr;

pub(crate) type WireName = Name<Vec<u8>>;
pub(crate) type DnsRecord = Record<WireName, ZoneRecordData<Vec<u8>, WireName>>;

/// SOA timers in seconds: how often a secondary asks if it gets no NOTIFY, how soon it retries after a failure, and
/// when it gives up.
const REFRESH: u32 = 900;
const RETRY: u32 = 300;
const EXPIRE: u32 = 1_209_600;

/// Converts a name to its DNS form.
pub(crate) fn wire_name(name: &DomainName) -> WireName {
    from_labels(name.labels()).unwrap_or_else(Name::root_vec)
}

/// `None`: the name is too long.
pub(crate) fn from_labels<'l>(labels: impl Iterator<Item = &'l str>) -> Option<WireName> {
    let mut bytes = Vec::with_capacity(64);
    for label in labels {
        bytes.push(u8::try_from(label.len()).ok()?);
        bytes.extend_from_slice(label.as_bytes());
    }
    bytes.push(0);
    Name::from_octets(bytes).ok()
}

pub(crate) fn new_record(
    owner: &WireName,
    seconds: u32,
    data: impl Into<ZoneRecordData<Vec<u8>, WireName>>,
) -> DnsRecord {
    Record::new(owner.clone(), Class::IN, Ttl::from_secs(seconds), data.into())
}

/// The SOA record of a zone at a serial.
pub(crate) fn soa(name: &DomainName, dns: &DnsPolicy, serial: u32) -> DnsRecord {
    let zone = wire_name(name);
    let primary = dns.servers.first().map_or_else(|| zone.clone(), |server| wire_name(&server.name));
    let (local, domain) = dns.mailbox(name);
    let mailbox = from_labels([local].into_iter().chain(domain.split('.'))).unwrap_or_else(|| zone.clone());
    new_soa(&zone, primary, mailbox, serial, dns.ttl_s.ns, dns.ttl_s.negative)
}

pub(crate) fn new_soa(
    zone: &WireName,
    primary: WireName,
    mailbox: WireName,
    serial: u32,
    ttl: u32,
    negative: u32,
) -> DnsRecord {
    let [refresh, retry, expire, negative] = [REFRESH, RETRY, EXPIRE, negative].map(Ttl::from_secs);
    new_record(zone, ttl, Soa::new(primary, mailbox, Serial(serial), refresh, retry, expire, negative))
}

/// The zone's own name servers.
pub(crate) fn apex(name: &DomainName, zone: &PublishedZone) -> Vec<DnsRecord> {
    let owner = wire_name(name);
    let server = |server: &registry::tld::ZoneNameServer| {
        new_record(&owner, zone.dns.ttl_s.ns, Ns::new(wire_name(&server.name)))
    };
    zone.dns.servers.iter().map(server).collect()
}

/// The operator's own records. DS records are part of their delegation.
pub(crate) fn own_records(name: &DomainName, dns: &DnsPolicy) -> Vec<DnsRecord> {
    let convert = |own: OwnRecord| {
        let owner = from_labels(own.owner.split('.'))?;
        let rtype = Rtype::from_int(own.rtype);
        // parsed, so that a zone file shows the data in its usual form
        let bytes = Bytes::from(own.data.clone());
        let parsed =
            ZoneRecordData::<Bytes, ParsedName<Bytes>>::parse_rdata(rtype, &mut Parser::from_ref(&bytes));
        let data: ZoneRecordData<Vec<u8>, WireName> = match parsed.ok().flatten() {
            Some(parsed) => parsed.try_flatten_into().ok()?,
            None => ZoneRecordData::Unknown(UnknownRecordData::from_octets(rtype, own.data).ok()?),
        };
        Some(new_record(&owner, own.ttl_s.unwrap_or(dns.ttl_s.ns), data))
    };
    dns.own_records(name).into_iter().filter(|own| own.ds().is_none()).filter_map(convert).collect()
}

/// The records of a name in the zone.
pub(crate) fn for_name(name: &DomainName, records: &ZoneRecords, dns: &DnsPolicy) -> Vec<DnsRecord> {
    let owner = wire_name(name);
    let ttl = &dns.ttl_s;
    let mut result = Vec::with_capacity(records.ns.len() + records.ds.len() + records.addresses.len());
    result.extend(records.ns.iter().map(|server| new_record(&owner, ttl.ns, Ns::new(wire_name(server)))));
    result.extend(records.ds.iter().filter_map(|ds| {
        let algorithm = SecurityAlgorithm::from_int(ds.algorithm);
        let digest = DigestAlgorithm::from_int(ds.digest_type);
        Some(new_record(&owner, ttl.ds, Ds::new(ds.key_tag, algorithm, digest, ds.digest.to_vec()).ok()?))
    }));
    result.extend(records.addresses.iter().map(|address| match address {
        IpAddr::V4(address) => new_record(&owner, ttl.glue, A::new(*address)),
        IpAddr::V6(address) => new_record(&owner, ttl.glue, Aaaa::new(*address)),
    }));
    result
}

/// The records that are in `all` but not in `others`.
pub(crate) fn subtract(all: &ZoneRecords, others: &ZoneRecords) -> ZoneRecords {
    fn rest<T: Clone + PartialEq>(all: &[T], others: &[T]) -> Vec<T> {
        all.iter().filter(|item| !others.contains(item)).cloned().collect()
    }
    ZoneRecords {
        ns: rest(&all.ns, &others.ns),
        ds: rest(&all.ds, &others.ds),
        addresses: rest(&all.addresses, &others.addresses),
    }
}
