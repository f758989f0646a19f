//! Builds DNS responses: messages of limited size, each with its signature.

use crate::record_conversion::DnsRecord;
use domain::{
    base::{
        HashCompressor, Message, MessageBuilder, ParsedName, StreamTarget,
        iana::{OptRcode, Rcode, TsigRcode},
        message_builder::{AdditionalBuilder, AnswerBuilder, PushError},
    },
    rdata::tsig::{Time48, Tsig},
    tsig::{Key, ServerError, ServerSequence},
};
use std::{ops::RangeInclusive, sync::Arc};

/// The size of a transfer message in bytes, without its signature. Name compression works only within the first 16
/// KiB.
const MESSAGE_BYTES: usize = 16_000;

/// The UDP payload size that we advertise with EDNS.
pub(crate) const UDP_PAYLOAD: u16 = 1232;
/// The most that an OPT and a TSIG record add to a message.
const TRAILER_BYTES: usize = 11 + 65 + 71;
/// The lengths that an HMAC-SHA256 may be truncated to (RFC 8945 section 5.2.2.1).
const MAC_BYTES: RangeInclusive<usize> = 16..=32;

pub(crate) type TsigSequence = ServerSequence<Arc<Key>>;
type MessageBuffer = HashCompressor<StreamTarget<Vec<u8>>>;

/// Starts an empty response, to which records can be added.
pub(crate) fn begin(request: &Message<Vec<u8>>, rcode: Rcode) -> AnswerBuilder<MessageBuffer> {
    let mut message = MessageBuilder::from_target(HashCompressor::new(StreamTarget::new_vec()))
        .expect("a vector takes the header of a message");
    message.set_push_limit(MESSAGE_BYTES);
    let mut answer = message.start_error(request, rcode);
    answer.header_mut().set_aa(rcode == Rcode::NOERROR);
    answer
}

/// Ends the answer section, and adds an OPT record if the request has one (RFC 6891 section 7).
fn additional(
    request: &Message<Vec<u8>>,
    mut answer: AnswerBuilder<MessageBuffer>,
    extended: Option<OptRcode>,
) -> Result<AdditionalBuilder<MessageBuffer>, PushError> {
    answer.as_builder_mut().clear_push_limit();
    let mut message = answer.additional();
    if let Some(requested) = request.opt() {
        message.opt(|opt| {
            opt.set_udp_payload_size(UDP_PAYLOAD);
            opt.set_dnssec_ok(requested.dnssec_ok());
            if let Some(rcode) = extended {
                opt.set_rcode(rcode);
            }
            Ok(())
        })?;
    }
    Ok(message)
}

/// Signs a response if the client has a key. The result begins with its length, as TCP requires.
fn finish(
    mut message: AdditionalBuilder<MessageBuffer>,
    sequence: Option<&mut TsigSequence>,
) -> Result<Vec<u8>, PushError> {
    if let Some(sequence) = sequence {
        sequence.answer(&mut message, Time48::now())?;
    }
    Ok(message.finish().into_target().into_target())
}

/// A response without records.
pub(crate) fn error(
    request: &Message<Vec<u8>>,
    sequence: Option<&mut TsigSequence>,
    rcode: OptRcode,
) -> Option<Vec<u8>> {
    let mut answer = begin(request, rcode.rcode());
    answer.header_mut().set_aa(false);
    finish(additional(request, answer, Some(rcode)).ok()?, sequence).ok()
}

/// A response with one record. It is marked as truncated if the record doesn't fit into the client's datagram.
pub(crate) fn single(
    request: &Message<Vec<u8>>,
    sequence: &mut TsigSequence,
    record: &DnsRecord,
    is_udp: bool,
) -> Option<Vec<u8>> {
    let mut answer = begin(request, Rcode::NOERROR);
    if is_udp {
        let payload = request.opt().map_or(0, |opt| opt.udp_payload_size()).clamp(512, UDP_PAYLOAD);
        answer.as_builder_mut().set_push_limit(usize::from(payload) - TRAILER_BYTES);
    }
    let is_truncated = answer.push(record).is_err();
    answer.header_mut().set_tc(is_truncated);
    finish(additional(request, answer, None).ok()?, Some(sequence)).ok()
}

/// The response to a request whose TSIG record was not accepted (RFC 8945 section 5.2).
pub(crate) fn tsig_error(request: &Message<Vec<u8>>, failed: ServerError<Arc<Key>>) -> Option<Vec<u8>> {
    let code = failed.error();
    let builder = MessageBuilder::from_target(StreamTarget::new_vec()).ok()?;
    let built = failed.build_message(request, builder).ok()?;
    if code == TsigRcode::BADTIME {
        // only the library can sign this one
        return Some(built.finish().into_target());
    }
    let record = request.get_last_additional::<Tsig<&[u8], ParsedName<&[u8]>>>();
    let is_well_formed = |mac: &[u8]| code == TsigRcode::BADKEY || MAC_BYTES.contains(&mac.len());
    let Some(record) = record.filter(|record| {
        built.header().rcode() == Rcode::NOTAUTH && is_well_formed(record.data().mac_slice())
    }) else {
        return error(request, None, OptRcode::FORMERR);
    };
    // the library reports a wrong MAC as FORMERR
    let code = if code == TsigRcode::FORMERR { TsigRcode::BADSIG } else { code };
    let tsig = record.data();
    let id = request.header().id();
    let unsigned = Tsig::new(tsig.algorithm(), tsig.time_signed(), tsig.fudge(), b"", id, code, b"").ok()?;
    let mut message = additional(request, begin(request, Rcode::NOTAUTH), None).ok()?;
    message.push((record.owner(), record.class(), record.ttl(), unsigned)).ok()?;
    finish(message, None).ok()
}

/// Fills one message after the other.
pub(crate) struct TransferMessages<'r> {
    request: &'r Message<Vec<u8>>,
    sequence: &'r mut TsigSequence,
    message: AnswerBuilder<MessageBuffer>,
}

impl<'r> TransferMessages<'r> {
    pub fn new(request: &'r Message<Vec<u8>>, sequence: &'r mut TsigSequence) -> TransferMessages<'r> {
        TransferMessages { request, sequence, message: begin(request, Rcode::NOERROR) }
    }

    /// Adds a record. Returns the previous message if it is full.
    pub fn push(&mut self, record: &DnsRecord) -> Result<Option<Vec<u8>>, PushError> {
        if self.message.push(record).is_ok() {
            return Ok(None);
        }
        let full = std::mem::replace(&mut self.message, begin(self.request, Rcode::NOERROR));
        self.message.push(record)?;
        finish(additional(self.request, full, None)?, Some(self.sequence)).map(Some)
    }

    /// The last message.
    pub fn finish(self) -> Result<Vec<u8>, PushError> {
        finish(additional(self.request, self.message, None)?, Some(self.sequence))
    }
}
