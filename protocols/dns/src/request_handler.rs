//! Parses requests and checks the sender: only providers get answers, and they sign with their keys.

use crate::{
    DnsContext,
    response_builder::{self, TsigSequence},
    served_zone::{ServedZone, TransferScope},
};
use domain::{
    base::{
        Message, ParsedName,
        iana::{Class, Opcode, OptRcode, Rtype},
    },
    rdata::{Soa, tsig::Time48},
    tsig::ServerSequence,
};
use registry::DomainName;
use storage::{StorageError, View};

/// The labels under which requests are counted.
pub(crate) const METRIC_LABELS: &[&str] = &["soa", "axfr", "ixfr", "refused", "invalid", "error"];

/// The transport of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transport {
    Tcp,
    Udp,
}

pub(crate) enum Reply {
    /// No response, because no client would expect one.
    Nothing,
    /// A message, preceded by its length.
    Message(Vec<u8>),
    Transfer(Box<Transfer>),
}

/// An authorized zone transfer.
pub(crate) struct Transfer {
    pub request: Message<Vec<u8>>,
    pub sequence: TsigSequence,
    pub zone: String,
    /// The zones that the provider may have; empty: all.
    pub allowed: Vec<DomainName>,
    pub scope: TransferScope,
    /// Whether all delegations are sent, which an IXFR can also lead to.
    pub is_full: bool,
}

pub(crate) fn handle(
    view: &View,
    context: &DnsContext,
    bytes: Vec<u8>,
    transport: Transport,
) -> Result<Reply, StorageError> {
    let Ok(mut request) = Message::from_octets(bytes) else { return Ok(Reply::Nothing) };
    // refusals repeat all questions uncompressed: with a false sender address, short messages could cause long ones to
    // somebody else
    if request.header().qr() || request.header_counts().qdcount() > 1 {
        return Ok(Reply::Nothing);
    }

    let ring = context.keys.ring(view)?;

    // TSIG is verified first, because errors in response to a signed request must be signed too.
    let mut sequence = match ServerSequence::request(&ring.keys, &mut request, Time48::now()) {
        Ok(sequence) => sequence,
        Err(error) => {
            context.responses.count("refused", 1);
            return Ok(message(response_builder::tsig_error(&request, error)));
        }
    };

    if let Some(rcode) = edns_error(&request) {
        context.responses.count("invalid", 1);
        return Ok(message(response_builder::error(&request, sequence.as_mut(), rcode)));
    }

    // Only requests signed with a provider's TSIG key are served.
    let Some(mut sequence) = sequence else { return Ok(refuse(context, &request, None, OptRcode::REFUSED)) };
    if request.header().opcode() != Opcode::QUERY {
        return Ok(refuse(context, &request, Some(&mut sequence), OptRcode::NOTIMP));
    }

    let question = request.sole_question().ok().filter(|question| question.qclass() == Class::IN);
    let Some((zone, qtype)) = question.map(|q| (q.qname().to_string(), q.qtype())) else {
        context.responses.count("invalid", 1);
        return Ok(message(response_builder::error(&request, Some(&mut sequence), OptRcode::FORMERR)));
    };

    // A zone that this provider may not transfer gets the same response as an unknown one.
    let allowed = ring.owner_of(sequence.key()).map(|provider| provider.zones.clone()).unwrap_or_default();
    let Some(served) =
        ServedZone::find(view, &context.repository, &zone)?.and_then(|all| all.limited_to(&allowed))
    else {
        return Ok(refuse(context, &request, Some(&mut sequence), OptRcode::NOTAUTH));
    };

    let scope = match (qtype, transport) {
        (Rtype::AXFR, Transport::Tcp) => TransferScope::Full,
        (Rtype::IXFR, Transport::Tcp) => match known_serial(&request) {
            Some(serial) => TransferScope::Since(serial),
            None => TransferScope::Full,
        },
        // over UDP, IXFR gets only the serial, and the client repeats the request over TCP (RFC 1995 section 2)
        (Rtype::SOA, _) | (Rtype::IXFR, Transport::Udp) => {
            context.responses.count("soa", 1);
            let soa = served.soa();
            return Ok(message(response_builder::single(
                &request,
                &mut sequence,
                &soa,
                transport == Transport::Udp,
            )));
        }
        _ => return Ok(refuse(context, &request, Some(&mut sequence), OptRcode::REFUSED)),
    };

    if served.is_partial_transfer(view, scope)? {
        return Ok(refuse(context, &request, Some(&mut sequence), OptRcode::SERVFAIL));
    }

    context.responses.count(if matches!(scope, TransferScope::Full) { "axfr" } else { "ixfr" }, 1);
    let is_full = served.is_full_transfer(view, scope)?;
    Ok(Reply::Transfer(Box::new(Transfer { request, sequence, zone, allowed, scope, is_full })))
}

/// Checks the OPT record (RFC 6891 sections 6.1.1 and 6.1.3).
fn edns_error(request: &Message<Vec<u8>>) -> Option<OptRcode> {
    let Ok(additional) = request.additional() else { return Some(OptRcode::FORMERR) };
    let count = additional.map_while(Result::ok).filter(|record| record.rtype() == Rtype::OPT).count();
    match (count, request.opt()) {
        (0, _) => None,
        (1, Some(opt)) => (opt.version() != 0).then_some(OptRcode::BADVERS),
        _ => Some(OptRcode::FORMERR),
    }
}

fn message(bytes: Option<Vec<u8>>) -> Reply {
    bytes.map_or(Reply::Nothing, Reply::Message)
}

fn refuse(
    context: &DnsContext,
    request: &Message<Vec<u8>>,
    sequence: Option<&mut TsigSequence>,
    rcode: OptRcode,
) -> Reply {
    context.responses.count("refused", 1);
    message(response_builder::error(request, sequence, rcode))
}

/// The serial that the sender of an IXFR request already has.
fn known_serial(request: &Message<Vec<u8>>) -> Option<u32> {
    let mut known = request.authority().ok()?.limit_to::<Soa<ParsedName<&[u8]>>>();
    Some(known.next()?.ok()?.data().serial().into_int())
}
