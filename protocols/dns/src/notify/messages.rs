//! The messages to a provider's server, and its responses.

use super::freshness_probe::Probe;
use crate::{
    record_conversion::{DnsRecord, wire_name},
    response_builder::UDP_PAYLOAD,
};
use domain::{
    base::{
        Message, MessageBuilder, ParsedName, StreamTarget, ToName,
        iana::{Opcode, Rcode, Rtype},
    },
    rdata::{Soa, ZoneRecordData, tsig::Time48},
    tsig::{ClientTransaction, Key},
};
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
    Soa { serial: u32, is_signed: bool },
    Probed { is_current: bool },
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
pub(super) fn parse(message: &Message<&[u8]>, request: &Request, expected: &[DnsRecord]) -> Response {
    match (message.header().rcode(), request) {
        (Rcode::NOERROR, Request::Notify { .. }) => Response::Notified,
        (Rcode::NOERROR, Request::Soa) => {
            soa(message).unwrap_or_else(|| Response::Error("does not have the zone".to_owned()))
        }
        // a truncated response says nothing, and the other probes decide
        (Rcode::NOERROR | Rcode::NXDOMAIN, Request::Probe(probe)) => Response::Probed {
            is_current: message.header().tc() || has_exactly(message, probe, expected) == Some(true),
        },
        (other, _) => Response::Error(format!("answers {other}")),
    }
}

fn soa(message: &Message<&[u8]>) -> Option<Response> {
    let answer = message.answer().ok()?;
    let serial = answer.limit_to::<Soa<ParsedName<&[u8]>>>().next()?.ok()?.data().serial().into_int();
    let is_signed = answer.map_while(Result::ok).any(|record| record.rtype() == Rtype::RRSIG);
    Some(Response::Soa { serial, is_signed })
}

/// The NS records of a delegation are in the authority section, all others in the answer section.
fn has_exactly(message: &Message<&[u8]>, probe: &Probe, expected: &[DnsRecord]) -> Option<bool> {
    let owner = wire_name(&probe.name);
    let mut seen = vec![false; expected.len()];
    for section in [message.answer().ok()?, message.authority().ok()?] {
        for record in section.limit_to::<ZoneRecordData<&[u8], ParsedName<&[u8]>>>() {
            let record = record.ok()?;
            if record.rtype() == probe.rtype && record.owner().name_eq(&owner) {
                seen[expected.iter().position(|right| right.data() == record.data())?] = true;
            }
        }
    }
    Some(seen.iter().all(|is_seen| *is_seen))
}
