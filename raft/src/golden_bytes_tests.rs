//! Holds the messages between nodes and the stored records of consensus to their bytes in `tests/golden_bytes`. Other
//! tests run today's code on both sides, so they can't notice that an update of openraft has changed a type.

use crate::{
    apply::state_machine::ReplicationMeta,
    clock_trust::ClockState,
    health::voters::VoterReport,
    leadership::{eligibility::TimeReply, fast_failover::Agreement, status::RaftStatus},
    log_conflict::{committed_log::LogSample, evidence::Evidence},
    network::RemoteError,
    peer::{
        self,
        messages::{AppendResponse, Hello, JoinResponse, PeerRequest, ReadIndex, SubmitResponse},
    },
    repair::{digest_check::DigestReply, digest_offset::MeasuredOffset, source::RepairOffer},
    type_config::{Leader, LiveConfig, LogId, Membership, Payload, RaftEntry, RaftRole, Vote},
};
use openraft::raft::{SnapshotResponse, TransferLeaderError, VoteResponse};
use serde::{Serialize, de::DeserializeOwned};
use serde_bytes::ByteBuf;
use storage::LogMetaKey;

const FILES: [&str; 2] =
    [include_str!("../tests/golden_bytes/0.4.0.txt"), include_str!("../tests/golden_bytes/derived.txt")];

/// One line of the files.
#[derive(Debug)]
struct Sample {
    name: &'static str,
    kind: &'static str,
    bytes: Vec<u8>,
    json: &'static str,
}

impl Sample {
    fn parse(line: &'static str) -> Sample {
        let fields: Vec<&str> = line.splitn(4, ' ').collect();
        let [name, kind, hex, json] = fields[..] else { panic!("a line has four fields: {line}") };
        let byte = |at: usize| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        Sample { name, kind, bytes: (0..hex.len()).step_by(2).map(byte).collect(), json }
    }

    /// The bytes alone would not show that two fields or variants of the same shape have changed places.
    fn assert_is<T: Serialize + DeserializeOwned>(&self) {
        let value: T =
            peer::messages::decode(&self.bytes).unwrap_or_else(|error| panic!("{error}: {self:?}"));
        assert_eq!(peer::messages::encode(&value), self.bytes, "{self:?}");

        let json = serde_json::to_string(&value).unwrap();
        match self.json.strip_suffix('…') {
            Some(beginning) => assert!(json.starts_with(beginning), "{json} does not begin with {beginning}"),
            None => assert_eq!(json, self.json),
        }
    }

    fn assert_is_response<T: Serialize + DeserializeOwned>(&self) {
        self.assert_is::<Result<T, RemoteError>>();
    }

    /// It was recorded as a pair, before it had a history's hash.
    fn check_replication_meta(&self) {
        let meta: ReplicationMeta = peer::messages::decode(&self.bytes).unwrap();
        assert_eq!(peer::messages::encode(&meta), self.bytes, "{self:?}");
        assert!(meta.history.is_none());

        let pair: (Option<LogId>, Membership) = (meta.last_log_id, meta.membership);
        assert_eq!(serde_json::to_string(&pair).unwrap(), self.json);
    }

    fn check_response(&self) {
        match self.name {
            "Append" => self.assert_is_response::<AppendResponse>(),
            "PipelinedAppend" => self.assert_is_response::<peer::messages::HintedResponse>(),
            "Vote" | "PreVote" => self.assert_is_response::<VoteResponse<LiveConfig>>(),
            "TransferLeader" => self.assert_is_response::<Result<(), TransferLeaderError<LiveConfig>>>(),
            "Submit" | "SubmitCharged" => self.assert_is_response::<SubmitResponse>(),
            "ReadIndex" => self.assert_is_response::<ReadIndex>(),
            "Address" => self.assert_is_response::<peer::messages::ClaimedAddress>(),
            "Hello" => self.assert_is_response::<Hello>(),
            "Status" => self.assert_is_response::<RaftStatus>(),
            "HandOver" | "Expel" | "Moved" => self.assert_is_response::<Result<(), RemoteError>>(),
            "SnapshotBegin" => self.assert_is_response::<u64>(),
            "SnapshotHasPart" => self.assert_is_response::<bool>(),
            "SnapshotEnd" => self.assert_is_response::<SnapshotResponse<LiveConfig>>(),
            "Time" => self.assert_is_response::<TimeReply>(),
            "ClockSteady" => self.assert_is_response::<Option<u64>>(),
            "Probe" => self.assert_is_response::<VoterReport>(),
            "Digest" => self.assert_is_response::<DigestReply>(),
            "DigestOffset" => self.assert_is_response::<MeasuredOffset>(),
            "Application" => self.assert_is_response::<Result<Vec<u8>, RemoteError>>(),
            "Join" => self.assert_is_response::<JoinResponse>(),
            "Follows" => self.assert_is_response::<Option<Leader>>(),
            "LeaderGone" => self.assert_is_response::<Option<Agreement>>(),
            "LogSample" => self.assert_is_response::<Result<LogSample, RemoteError>>(),
            "RepairBegin" => self.assert_is_response::<RepairOffer>(),
            "RepairPart" | "RepairCompressedPart" => self.assert_is_response::<ByteBuf>(),
            "SnapshotPart"
            | "SnapshotCompressedPart"
            | "AcceptClock"
            | "Withdraw"
            | "Acknowledged"
            | "LogConflict"
            | "StepAside" => {
                self.assert_is_response::<()>();
            }
            other => panic!("name the type of the response to {other}"),
        }
    }

    fn check_stored(&self) {
        match self.name {
            "Entry" => self.assert_is::<RaftEntry>(),
            "Vote" => self.assert_is::<Vote>(),
            "Committed" => self.assert_is::<Option<LogId>>(),
            "Incarnation" => self.assert_is::<u128>(),
            "Public" => self.assert_is::<()>(),
            "Evidence" => self.assert_is::<(Evidence, u32)>(),
            "Purged" => self.assert_is::<LogId>(),
            "ReplicationMeta" => self.check_replication_meta(),
            other => panic!("name the type of the record {other}"),
        }
    }
}

fn samples() -> Vec<Sample> {
    let lines = FILES.into_iter().flat_map(str::lines);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#')).map(Sample::parse).collect()
}

/// The names of an enum's variants, from serde's error "unknown variant `?`, expected one of `A`, `B`".
fn variants<T: DeserializeOwned>() -> Vec<String> {
    let error = serde_json::from_str::<T>(r#""?""#).err().unwrap().to_string();
    let names: Vec<String> = error.split('`').skip(3).step_by(2).map(str::to_owned).collect();
    assert!(names.len() > 1, "{error}");
    names
}

#[test]
fn messages_and_stored_records_keep_their_bytes() {
    for sample in samples() {
        match sample.kind {
            "request" => sample.assert_is::<PeerRequest<LiveConfig>>(),
            "response" => sample.check_response(),
            "stored" => sample.check_stored(),
            other => panic!("{other} is no kind of sample"),
        }
    }
}

#[test]
fn every_variant_has_golden_bytes() {
    let samples = samples();
    let assert_has = |name: &str, kind: &str, text: &str| {
        let is_it =
            |sample: &Sample| sample.name == name && sample.kind == kind && sample.json.contains(text);
        assert!(samples.iter().any(is_it), "tests/golden_bytes has no line `{name} {kind}` {text}");
    };

    for request in variants::<PeerRequest<LiveConfig>>() {
        assert_has(&request, "request", &format!("{request:?}"));
        assert_has(&request, "response", r#"{"Ok":"#);
    }
    for key in variants::<LogMetaKey>() {
        assert_has(&key, "stored", "");
    }
    for (name, kind, names) in [
        ("Append", "response", variants::<AppendResponse>()),
        ("TransferLeader", "response", variants::<TransferLeaderError<LiveConfig>>()),
        ("Submit", "response", variants::<SubmitResponse>()),
        ("Status", "response", variants::<ClockState>()),
        ("Join", "response", variants::<JoinResponse>()),
        ("Entry", "stored", variants::<Payload>()),
        ("Entry", "stored", variants::<RaftRole>()),
    ] {
        for variant in names {
            assert_has(name, kind, &format!("{variant:?}"));
        }
    }
}
