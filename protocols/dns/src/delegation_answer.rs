//! What a response says about the NS or DS records of a name in a zone. The freshness probe and the sample both go by this.

use crate::record_conversion::{WireName, wire_name};
use domain::{
    base::{
        Message, ParsedName, ToName,
        iana::{Rcode, Rtype},
    },
    rdata::ZoneRecordData,
};
use registry::{DomainName, types::dnssec::Ds, zone::ZoneRecords};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum DelegationAnswer {
    Ns(BTreeSet<WireName>),
    Ds(BTreeSet<Ds>),
    /// The server also has the zone below, and has answered from that. This says nothing about the parent zone.
    FromChild,
}

impl DelegationAnswer {
    /// Reads the response to a query for NS or DS. `None`: it is an error, truncated or malformed, or lacks authority.
    pub fn read(response: &[u8], name: &DomainName, rtype: Rtype, is_apex: bool) -> Option<DelegationAnswer> {
        let message = Message::from_octets(response).ok()?;
        let header = message.header();
        // Only a referral comes without authority.
        let is_lame = rtype == Rtype::DS && !header.aa();
        if is_lame || header.tc() || ![Rcode::NOERROR, Rcode::NXDOMAIN].contains(&header.rcode()) {
            return None;
        }

        let owner = wire_name(name);
        let mut servers: BTreeSet<WireName> = BTreeSet::new();
        let mut digests = BTreeSet::new();
        for (section, is_answer) in [(message.answer().ok()?, true), (message.authority().ok()?, false)] {
            for record in section.limit_to::<ZoneRecordData<&[u8], ParsedName<&[u8]>>>() {
                let record = record.ok()?;
                if !record.owner().name_eq(&owner) {
                    continue;
                }
                match record.data() {
                    // A parent has no SOA record there, and puts the NS records into the authority section.
                    ZoneRecordData::Soa(_) if !is_apex => return Some(DelegationAnswer::FromChild),
                    ZoneRecordData::Ns(_) if is_answer && !is_apex => {
                        return Some(DelegationAnswer::FromChild);
                    }
                    ZoneRecordData::Ns(ns) => {
                        servers.insert(ns.nsdname().to_vec());
                    }
                    ZoneRecordData::Ds(ds) => {
                        digests.insert(Ds {
                            key_tag: ds.key_tag(),
                            algorithm: ds.algorithm().to_int(),
                            digest_type: ds.digest_type().to_int(),
                            digest: <[u8]>::to_vec(ds.digest()).into(),
                        });
                    }
                    _ => {}
                }
            }
        }
        Some(if rtype == Rtype::DS { DelegationAnswer::Ds(digests) } else { DelegationAnswer::Ns(servers) })
    }

    pub fn contradicts(&self, records: &ZoneRecords) -> bool {
        match self {
            DelegationAnswer::Ns(found) => *found != BTreeSet::from_iter(records.ns.iter().map(wire_name)),
            DelegationAnswer::Ds(found) => *found != BTreeSet::from_iter(records.ds.iter().cloned()),
            DelegationAnswer::FromChild => false,
        }
    }
}
