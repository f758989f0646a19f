//! The messages to a provider's server, and its responses.

use super::freshness_probe::Probe;
use crate::{
    delegation_answer::DelegationAnswer,
    record_conversion::{DnsRecord, wire_name},
    response_builder::UDP_PAYLOAD,
};
use domain::{
    base::{
        Message, MessageBuilder, ParsedName, StreamTarget,
        iana::{Opcode, Rcode, Rtype},
    },
    rdata::{Soa, tsig::Time48},
    tsig::{ClientTransaction, Key},
};
use registry::zone::ZoneRecords;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Request {
    /// With the new SOA record as a hint, unless a signer chooses the serial.
    Notify {
        with_soa: bool,
    },
    Soa,
    Probe(Probe),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Response {
    Notified,
    Soa {
        serial: u32,
        is_signed: bool,
    },
    Probed {
        is_current: bool,
    },
    /// The probe can't tell which version this server has.
    Inconclusive,
    Error(String),
    Timeout,
}

/// A message about the zone of the SOA record. NOTIFY is signed. Anybody may send queries, so they are not.
pub(super) fn build(id: u16, soa: &DnsRecord, request: &Request, key: Option<Arc<Key>>) -> Option<Vec<u8>> {
    let is_notify = matches!(request, Request::Notify { .. });
    let mut message = MessageBuilder::from_target(StreamTarget::new_vec()).ok()?;
    message.header_mut().set_id(id);
    if is_notify {
        message.header_mut().set_opcode(Opcode::NOTIFY);
        message.header_mut().set_aa(true);
    }

    let mut question = message.question();
    match request {
        Request::Probe(probe) => question.push((wire_name(&probe.name), probe.rtype)).ok()?,
        _ => question.push((soa.owner(), Rtype::SOA)).ok()?,
    }

    let mut answer = question.answer();
    if *request == (Request::Notify { with_soa: true }) {
        answer.push(soa).ok()?;
    }

    let mut whole = answer.additional();
    if is_notify {
        ClientTransaction::request(key?, &mut whole, Time48::now()).ok()?;
    } else {
        let edns = whole.opt(|opt| {
            opt.set_udp_payload_size(UDP_PAYLOAD);
            opt.set_dnssec_ok(*request == Request::Soa);
            Ok(())
        });
        edns.ok()?;
    }

    Some(whole.finish().as_dgram_slice().to_vec())
}

/// Reads the response to a request. `expected` has the right records for a probe.
pub(super) fn parse(message: &Message<&[u8]>, request: &Request, expected: &ZoneRecords) -> Response {
    match (message.header().rcode(), request) {
        (Rcode::NOERROR, Request::Notify { .. }) => Response::Notified,
        (Rcode::NOERROR, Request::Soa) => {
            soa(message).unwrap_or_else(|| Response::Error("does not have the zone".to_owned()))
        }
        (Rcode::NOERROR | Rcode::NXDOMAIN, Request::Probe(probe)) => probed(message, probe, expected),
        (other, _) => Response::Error(format!("answers {other}")),
    }
}

fn soa(message: &Message<&[u8]>) -> Option<Response> {
    let answer = message.answer().ok()?;
    let serial = answer.limit_to::<Soa<ParsedName<&[u8]>>>().next()?.ok()?.data().serial().into_int();
    let is_signed = answer.map_while(Result::ok).any(|record| record.rtype() == Rtype::RRSIG);
    Some(Response::Soa { serial, is_signed })
}

fn probed(message: &Message<&[u8]>, probe: &Probe, expected: &ZoneRecords) -> Response {
    match DelegationAnswer::read(message.as_slice(), &probe.name, probe.rtype, probe.is_apex) {
        Some(DelegationAnswer::FromChild) => Response::Inconclusive,
        Some(answer) => Response::Probed { is_current: !answer.contradicts(expected) },
        // Probes are not repeated over TCP.
        None if message.header().tc() => Response::Inconclusive,
        None => Response::Probed { is_current: false },
    }
}
