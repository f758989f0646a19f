//! Asks a server for a sample of delegations, and keeps the answers that come.

use crate::{
    checks::{
        client::{Client, Data, ParsedRecord},
        signatures::RrSet,
    },
    record_conversion::{WireName, wire_name},
};
use domain::base::{ToName, iana::Rtype};
use futures_util::future::join_all;
use registry::{DomainName, types::dnssec::Ds, zone::ZoneRecords};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
};

const NAMES_AT_ONCE: usize = 8;

/// What a server says about a name.
pub(super) struct Delegation {
    /// `None`: it gave no answer, or it also serves the zone below and answers from that.
    pub ns: Option<BTreeSet<WireName>>,
    /// `None`: it gave no answer.
    ds: Option<Vec<Ds>>,
    /// Whether it has answered both queries.
    is_complete: bool,
}

impl Delegation {
    pub fn contradicts(&self, records: &ZoneRecords) -> bool {
        let ns: BTreeSet<WireName> = records.ns.iter().map(wire_name).collect();
        let has_other_ds = self.ds.as_ref().is_some_and(|found| {
            found.len() != records.ds.len() || records.ds.iter().any(|ds| !found.contains(ds))
        });
        has_other_ds || self.ns.as_ref().is_some_and(|found| *found != ns)
    }
}

pub(super) struct Answers {
    pub at: SocketAddr,
    pub is_signed: bool,
    /// Its serial before and after the queries.
    pub serials: (u32, u32),
    pub delegations: BTreeMap<DomainName, Delegation>,
}

impl Answers {
    /// The names for which an answer is missing.
    pub fn unanswered(&self) -> BTreeSet<DomainName> {
        self.delegations
            .iter()
            .filter(|(_, found)| !found.is_complete)
            .map(|(name, _)| name.clone())
            .collect()
    }
}

impl Client {
    /// `None`: the server gave no serial, without which no answer can be judged.
    pub(super) async fn ask_for_sample(
        &self,
        at: SocketAddr,
        zone: &DomainName,
        names: &BTreeSet<DomainName>,
    ) -> Option<Answers> {
        let (before, is_signed) = self.serial(at, zone).await?;
        let delegations = self.delegations(at, names).await;
        // The first serial is enough: names that have changed since then are not judged.
        let after = self.serial(at, zone).await.map_or(before, |(serial, _)| serial);
        Some(Answers { at, is_signed, serials: (before, after), delegations })
    }

    pub(super) async fn delegations(
        &self,
        at: SocketAddr,
        names: &BTreeSet<DomainName>,
    ) -> BTreeMap<DomainName, Delegation> {
        let mut delegations = BTreeMap::new();
        for some in Vec::from_iter(names).chunks(NAMES_AT_ONCE) {
            let queries: Vec<_> = some.iter().map(|name| self.delegation(at, name)).collect();
            for (name, found) in some.iter().zip(join_all(queries).await) {
                delegations.insert((*name).clone(), found);
            }
        }
        delegations
    }

    /// The serial, and whether it is signed.
    async fn serial(&self, at: SocketAddr, zone: &DomainName) -> Option<(u32, bool)> {
        let answer = self.ask(at, &wire_name(zone), Rtype::SOA).await.ok()?.answer;
        let serial = answer.iter().find_map(|record| match record.data() {
            Data::Soa(soa) => Some(soa.serial().into_int()),
            _ => None,
        });
        Some((serial?, answer.iter().any(|record| record.rtype() == Rtype::RRSIG)))
    }

    async fn delegation(&self, at: SocketAddr, name: &DomainName) -> Delegation {
        let name = wire_name(name);
        let servers = |section: &[ParsedRecord]| -> BTreeSet<WireName> {
            let own = section.iter().filter(|record| record.owner().name_eq(&name));
            own.filter_map(|record| match record.data() {
                Data::Ns(ns) => Some(ns.nsdname().to_vec()),
                _ => None,
            })
            .collect()
        };

        // `ask` would refuse a referral, which has no authority, and would give up on a server that drops queries.
        let referral = self.query(at, &name, Rtype::NS, false).await.ok().filter(|it| it.is_conclusive());
        let ds = self.query(at, &name, Rtype::DS, false).await.ok();
        let ds = ds.filter(|it| it.is_conclusive() && it.message.header().aa());
        Delegation {
            is_complete: referral.is_some() && ds.is_some(),
            ns: referral.filter(|it| servers(&it.answer).is_empty()).map(|it| servers(&it.authority)),
            ds: ds.map(|it| RrSet::of(&it.answer, &name, Rtype::DS).ds()),
        }
    }
}
