//! How a zone looks from outside: its delegation at the parent, and the answer of a validating resolver.

use super::client::{CheckError, CheckSettings, Client, Data, Response};
use crate::record_conversion::{WireName, wire_name};
use domain::base::{
    ToName,
    iana::{Rcode, Rtype},
};
use futures_util::future::join_all;
use registry::DomainName;
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, SocketAddr},
};

/// How many addresses of each family are used for one of the registry's own hosts.
const PUBLISHED_ADDRESSES_MAX: usize = 32;

/// Name servers in lower case, each with its glue.
pub type Referral = BTreeMap<String, BTreeSet<IpAddr>>;

/// What a resolver says about a zone's SOA record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ResolverAnswer {
    Validated,
    Insecure,
    /// It has no such record, and this response code.
    Missing(String),
}

/// Sends no query unless the settings name a resolver.
pub struct PublicView(Client);

impl PublicView {
    pub fn new(settings: CheckSettings) -> PublicView {
        let mut client = Client::new(settings);
        client.family_addresses_max = PUBLISHED_ADDRESSES_MAX;
        PublicView(client)
    }

    /// The referral of each server of the parent that answers. An empty one denies the delegation.
    pub async fn referrals(
        &self,
        zone: &DomainName,
        may_ask: &(dyn Fn(IpAddr) -> bool + Sync),
    ) -> Result<Vec<Referral>, CheckError> {
        let name = wire_name(zone);
        let mut servers = self.0.parent_servers(zone).await?;
        servers.retain(|at| may_ask(at.ip()));
        let queries: Vec<_> = servers.iter().map(|at| self.0.query(*at, &name, Rtype::NS, false)).collect();
        let responses = join_all(queries).await;

        let mut conclusive = Vec::from_iter(responses.iter().flatten().filter(|it| it.is_conclusive()));
        // A server that has both zones hides the delegation. If all do, their answers are what resolvers get.
        if !conclusive.iter().all(|response| response.is_from_child(zone, Rtype::NS)) {
            conclusive.retain(|response| !response.is_from_child(zone, Rtype::NS));
        }
        let referrals: Vec<_> = conclusive.into_iter().map(|response| referral(response, &name)).collect();
        if referrals.is_empty() { Err(CheckError::ParentSilent) } else { Ok(referrals) }
    }

    /// # Errors
    /// The resolver itself doesn't work.
    pub async fn resolve(&self, zone: &DomainName) -> Result<ResolverAnswer, CheckError> {
        self.0.ensure_validating().await?;
        let response = match self.0.resolve(&wire_name(zone), Rtype::SOA).await {
            // It has just answered for the root, so it is waiting for the zone's servers.
            Err(CheckError::ResolverSilent(_)) => {
                return Ok(ResolverAnswer::Missing(Rcode::SERVFAIL.to_string()));
            }
            response => response?,
        };

        let header = response.message.header();
        Ok(match response.answer.iter().any(|record| record.rtype() == Rtype::SOA) {
            true if header.ad() => ResolverAnswer::Validated,
            true => ResolverAnswer::Insecure,
            false => ResolverAnswer::Missing(header.rcode().to_string()),
        })
    }

    pub async fn addresses(&self, host: &DomainName) -> Result<Vec<IpAddr>, CheckError> {
        self.0.addresses_of(&wire_name(host)).await
    }

    /// Whether an address is global, or in an allowed network.
    pub fn may_ask(&self, address: IpAddr) -> bool {
        self.0.permitted(address).is_some()
    }

    /// Whether a server returns the zone's SOA record with authority.
    pub async fn is_served_at(&self, zone: &DomainName, at: SocketAddr) -> bool {
        let response = self.0.ask(at, &wire_name(zone), Rtype::SOA).await;
        response.is_ok_and(|response| response.answer.iter().any(|record| record.rtype() == Rtype::SOA))
    }
}

fn referral(response: &Response, zone: &WireName) -> Referral {
    let mut servers = Referral::new();
    // A server that has both zones answers instead of referring.
    for record in response.authority.iter().chain(&response.answer) {
        if let Data::Ns(ns) = record.data()
            && record.owner().name_eq(zone)
        {
            servers.entry(ns.nsdname().to_string().to_ascii_lowercase()).or_default();
        }
    }

    let Ok(additional) = response.message.additional() else { return servers };
    for record in additional.limit_to::<Data>().flatten() {
        let address: IpAddr = match record.data() {
            Data::A(a) => a.addr().into(),
            Data::Aaaa(aaaa) => aaaa.addr().into(),
            _ => continue,
        };
        if let Some(glue) = servers.get_mut(&record.owner().to_string().to_ascii_lowercase()) {
            glue.insert(address);
        }
    }
    servers
}
