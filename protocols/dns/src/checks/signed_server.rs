//! Checks the signatures of one of the registry's zones at one server.

use super::{
    client::{Client, QueryError, Response},
    signatures::{Apex, RrSet, is_supported},
};
use crate::record_conversion::{from_labels, wire_name};
use bytes::Bytes;
use domain::{
    base::{Message, iana::Rtype},
    dnssec::validator::{
        anchor::TrustAnchors,
        context::{ValidationContext, ValidationState},
    },
    net::client::request::{self, GetResponse, RequestMessage, SendRequest},
};
use registry::DomainName;
use std::{net::SocketAddr, pin::Pin};

/// What a server's answers are worth.
pub(super) struct ServerCheck {
    pub apex: Apex,
    /// Whether every record set has a valid signature by one of the zone's keys, and denials prove what they say.
    pub is_valid: bool,
    /// The earliest expiration among the valid ones.
    pub expiration: Option<u32>,
}

impl Client {
    /// Checks the apex, the DS records of some delegations or their absence, and a name that doesn't exist.
    pub async fn check_server(
        &self,
        at: SocketAddr,
        zone: &DomainName,
        delegations: &[DomainName],
    ) -> Result<ServerCheck, QueryError> {
        let mut apex = self.apex(at, zone, true, true).await?;
        // Our own rollovers depend on these records, so a server that can't return them has failed.
        if let Some(error) = apex.cds_error.take() {
            return Err(error);
        }
        let mut check = ServerCheck { is_valid: true, expiration: None, apex };
        let keys = check.apex.dnskey.keys();

        // Signatures of an unsupported algorithm can't be verified, which doesn't make them invalid.
        if !keys.iter().any(|key| is_supported(key.algorithm)) {
            return Ok(check);
        }

        let name = check.apex.zone.clone();
        let label = format!("_check-{}", crate::notify::random_id());
        let absent =
            from_labels([label.as_str()].into_iter().chain(zone.labels())).unwrap_or_else(|| name.clone());
        let denial = self.ask(at, &absent, Rtype::A).await?;
        check.is_valid = !is_bogus(zone, &check.apex, denial.message.clone()).await;

        let mut responses = vec![denial, self.ask(at, &name, Rtype::NS).await?];
        for delegation in delegations {
            match self.ask(at, &wire_name(delegation), Rtype::DS).await {
                // The child's keys have signed that.
                Ok(response) if response.is_from_child(delegation, Rtype::DS) => {}
                Ok(response) => responses.push(response),
                Err(QueryError::Lame) => {}
                Err(other) => return Err(other),
            }
        }

        let sets: Vec<RrSet> = responses.iter().flat_map(record_sets).collect();
        for set in [&check.apex.dnskey, &check.apex.soa].into_iter().chain(&sets) {
            match set.signed_by(&name, &keys) {
                Some(valid) => {
                    check.expiration = Some(valid.expiration.min(check.expiration.unwrap_or(u32::MAX)));
                }
                None => check.is_valid = false,
            }
        }
        Ok(check)
    }
}

/// The record sets of an authoritative response. All of them must be signed.
fn record_sets(response: &Response) -> Vec<RrSet> {
    let mut sets = Vec::new();
    for section in [&response.answer, &response.authority] {
        for (index, record) in section.iter().enumerate() {
            let owner = record.owner();
            let rtype = record.rtype();
            let is_first =
                !section[..index].iter().any(|earlier| earlier.rtype() == rtype && earlier.owner() == owner);
            if is_first && rtype != Rtype::RRSIG {
                sets.push(RrSet::of(section, owner, rtype));
            }
        }
    }
    sets
}

/// Whether a resolver that trusts the zone's keys rejects a response. This also checks what NSEC and NSEC3 records prove.
async fn is_bogus(zone: &DomainName, apex: &Apex, mut response: Message<Bytes>) -> bool {
    // the library's validator knows fewer algorithms than its signature check
    let keys = apex.dnskey.keys().into_iter().filter(|key| matches!(key.algorithm, 8 | 10 | 13));
    let lines: Vec<String> = keys.map(|key| format!("{zone}. 0 IN DS {}\n", key.ds(zone))).collect();
    let anchors = TrustAnchors::from_u8(lines.concat().as_bytes()).ok().filter(|_| !lines.is_empty());
    let Some((anchors, keys)) = anchors.zip(apex.dnskey_message.clone()) else { return false };
    let validator = ValidationContext::new(anchors, KnownKeys(keys));
    let result = validator.validate_msg::<Bytes, Vec<u8>>(&mut response).await;
    matches!(result, Ok((ValidationState::Bogus, _)))
}

/// Answers the validator's only query, that for the zone's keys, with the response that the server gave.
#[derive(Clone, Debug)]
struct KnownKeys(Message<Bytes>);

impl SendRequest<RequestMessage<Vec<u8>>> for KnownKeys {
    fn send_request(&self, _: RequestMessage<Vec<u8>>) -> Box<dyn GetResponse + Send + Sync> {
        Box::new(self.clone())
    }
}

impl GetResponse for KnownKeys {
    fn get_response(
        &mut self,
    ) -> Pin<Box<dyn Future<Output = Result<Message<Bytes>, request::Error>> + Send + Sync + '_>> {
        Box::pin(std::future::ready(Ok(self.0.clone())))
    }
}
