//! Parses requests and checks the sender: only providers get answers, and they sign with their keys.

use crate::{
    Site,
    answer::{self, Sequence},
    served::{Part, Served},
};
use domain::{
    base::{
        Message, ParsedName,
        iana::{Class, Opcode, OptRcode, Rtype},
    },
    rdata::{Soa, tsig::Time48},
    tsig::ServerSequence,
};
use storage::{Fault, View};

/// The words under which requests are counted.
pub(crate) const WORDS: &[&str] = &["soa", "axfr", "ixfr", "refused", "invalid", "error"];

/// The transport of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Over {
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

/// A transfer that its sender may have.
pub(crate) struct Transfer {
    pub request: Message<Vec<u8>>,
    pub sequence: Sequence,
    pub zone: String,
    pub part: Part,
    /// Whether all delegations are sent, which an IXFR can also lead to.
    pub is_full: bool,
}

/// # Errors
/// A storage fault.
pub(crate) fn judge(view: &View, site: &Site, octets: Vec<u8>, over: Over) -> Result<Reply, Fault> {
    let Ok(mut request) = Message::from_octets(octets) else { return Ok(Reply::Nothing) };
    // refusals repeat all questions uncompressed: with a false sender address, short messages could cause long ones to
    // somebody else
    if request.header().qr() || request.header_counts().qdcount() > 1 {
        return Ok(Reply::Nothing);
    }
    let ring = site.keys.ring(view)?;
    let mut sequence = match ServerSequence::request(&*ring, &mut request, Time48::now()) {
        Ok(sequence) => sequence,
        Err(error) => {
            site.answers.count("refused", 1);
            return Ok(message(answer::tsig_error(&request, error)));
        }
    };
    if let Some(rcode) = edns_error(&request) {
        site.answers.count("invalid", 1);
        return Ok(message(answer::error(&request, sequence.as_mut(), rcode)));
    }
    let Some(mut sequence) = sequence else { return Ok(refuse(site, &request, None, OptRcode::REFUSED)) };
    if request.header().opcode() != Opcode::QUERY {
        return Ok(refuse(site, &request, Some(&mut sequence), OptRcode::NOTIMP));
    }
    let question = request.sole_question().ok().filter(|question| question.qclass() == Class::IN);
    let Some((zone, qtype)) = question.map(|q| (q.qname().to_string(), q.qtype())) else {
        site.answers.count("invalid", 1);
        return Ok(message(answer::error(&request, Some(&mut sequence), OptRcode::FORMERR)));
    };
    let Some(served) = Served::find(view, &site.repository, &zone)? else {
        return Ok(refuse(site, &request, Some(&mut sequence), OptRcode::NOTAUTH));
    };
    let part = match (qtype, over) {
        (Rtype::AXFR, Over::Tcp) => Part::Whole,
        (Rtype::IXFR, Over::Tcp) => match known_serial(&request) {
            Some(serial) => Part::Since(serial),
            None => Part::Whole,
        },
        // over UDP, IXFR gets only the serial, and the client repeats the request over TCP (RFC 1995 section 2)
        (Rtype::SOA, _) | (Rtype::IXFR, Over::Udp) => {
            site.answers.count("soa", 1);
            let soa = served.soa();
            return Ok(message(answer::single(&request, &mut sequence, &soa, over == Over::Udp)));
        }
        _ => return Ok(refuse(site, &request, Some(&mut sequence), OptRcode::REFUSED)),
    };
    site.answers.count(if matches!(part, Part::Whole) { "axfr" } else { "ixfr" }, 1);
    let is_full = served.is_full_transfer(view, part)?;
    Ok(Reply::Transfer(Box::new(Transfer { request, sequence, zone, part, is_full })))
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

fn message(octets: Option<Vec<u8>>) -> Reply {
    octets.map_or(Reply::Nothing, Reply::Message)
}

fn refuse(
    site: &Site,
    request: &Message<Vec<u8>>,
    sequence: Option<&mut Sequence>,
    rcode: OptRcode,
) -> Reply {
    site.answers.count("refused", 1);
    message(answer::error(request, sequence, rcode))
}

/// The serial that the sender of an IXFR request already has.
fn known_serial(request: &Message<Vec<u8>>) -> Option<u32> {
    let mut known = request.authority().ok()?.limit_to::<Soa<ParsedName<&[u8]>>>();
    Some(known.next()?.ok()?.data().serial().into_int())
}
