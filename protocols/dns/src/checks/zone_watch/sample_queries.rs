//! Asks a server for a sample of delegations, and keeps the answers that come.

use crate::{
    checks::client::{Client, Data},
    delegation_answer::DelegationAnswer,
    record_conversion::wire_name,
};
use domain::base::iana::Rtype;
use futures_util::future::join_all;
use registry::{DomainName, zone::ZoneRecords};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
};

const NAMES_AT_ONCE: usize = 8;

/// What a server says about a name. `None`: it gave no answer.
pub(super) struct Delegation {
    ns: Option<DelegationAnswer>,
    ds: Option<DelegationAnswer>,
}

impl Delegation {
    pub fn contradicts(&self, records: &ZoneRecords) -> bool {
        self.ns.iter().chain(&self.ds).any(|answer| answer.contradicts(records))
    }

    pub fn is_missing(&self) -> bool {
        matches!(&self.ns, Some(DelegationAnswer::Ns(servers)) if servers.is_empty())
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
            .filter(|(_, found)| found.ns.is_none() || found.ds.is_none())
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
        let ns = self.delegation_answer(at, name, Rtype::NS).await;
        let ds = self.delegation_answer(at, name, Rtype::DS).await;
        Delegation { ns, ds }
    }

    async fn delegation_answer(
        &self,
        at: SocketAddr,
        name: &DomainName,
        rtype: Rtype,
    ) -> Option<DelegationAnswer> {
        // `ask` would refuse a referral, which has no authority, and would give up on a server that drops queries.
        let response = self.query(at, &wire_name(name), rtype, false).await.ok()?;
        DelegationAnswer::read(response.message.as_slice(), name, rtype, false)
    }
}
