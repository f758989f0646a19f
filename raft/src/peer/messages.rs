//! The messages between nodes, encoded as records of `storage::codec`.
//!
//! Nodes of neighbouring releases talk to each other, so a message never changes. A new one goes to the end of
//! [`PeerRequest`], with a response of its own. The last release refuses what it doesn't know. But any node may refuse
//! any request, so a refusal never passes a check.

use crate::{
    apply::state_machine::replication_meta,
    long_work,
    network::{PeerCallError, RemoteError},
    node_version::NodeRelease,
    type_config::{Leader, LogId, Meta, NodeInfo, RaftRole, TypeConfig, Vote},
};
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, TransferLeaderRequest};
use registry::{Outcome, Request, Timestamp};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use storage::{StateHeader, StorageError, codec};

/// The longest part of a snapshot in a request, in bytes.
pub(crate) const PART_BYTES: usize = 1 << 20;
/// The most characters kept of a peer's error message.
const MESSAGE_MAX: usize = 300;

/// The first bytes of the two kinds of request that an edge may send. Their handlers must not trust the sender.
pub const EDGE_REQUEST: u8 = 0xE0;
pub const HEALTH_REQUEST: u8 = 0xE1;

/// A request between nodes. The order is part of the wire format: append only.
#[derive(Serialize, Deserialize)]
#[serde(bound = "")]
pub(crate) enum PeerRequest<C: TypeConfig> {
    Append(AppendEntriesRequest<C>),
    Vote(VoteRequest),
    PreVote(VoteRequest),
    TransferLeader(TransferLeaderRequest<C>),
    Submit {
        command: Box<Request>,
        /// The sender's wall clock, to compare with the leader's.
        sent: Timestamp,
    },
    ReadIndex {
        /// The leader that the sender has voted for.
        follows: Option<Leader>,
    },
    Hello,
    Status,
    /// Asks the leader to hand leadership to a voter.
    HandOver {
        to: u64,
    },
    SnapshotBegin(Box<SnapshotOffer>),
    SnapshotPart {
        transfer: u64,
        number: u64,
        #[serde(with = "serde_bytes")]
        bytes: Vec<u8>,
    },
    SnapshotEnd {
        transfer: u64,
    },
    /// Asks for the node's time and whether it can lead.
    Time,
    /// The operator accepts the current clock.
    AcceptClock,
    /// Asks for the digest after the checkpoint at `index`.
    Digest {
        index: u64,
        recompute: bool,
    },
    /// Tells a node that its state differs from the majority's.
    Withdraw {
        index: u64,
    },
    /// A request that doesn't concern consensus. Its handler interprets it.
    Application {
        #[serde(with = "serde_bytes")]
        bytes: Vec<u8>,
    },
    /// A node asks to join.
    Join(JoinRequest),
    /// Asks the leader to remove a node.
    Expel {
        id: u64,
    },
    /// Asks for the leader that the node has voted for.
    Follows,
    /// A member announces its address, which may be new.
    Moved {
        raft: String,
    },
    /// Asks whether the voter also considers this leader's process gone.
    LeaderGone {
        leader: Vote,
    },
    /// Tells a node that seems to lack entries how far it has acknowledged this leader's log.
    Acknowledged {
        leader: Vote,
        index: u64,
    },
    /// A node with a damaged state file asks for a state that includes the entry `min_index`.
    RepairBegin {
        min_index: u64,
    },
    /// Asks for the next part of that state. An empty part is the end.
    RepairPart {
        transfer: u64,
    },
    /// Asks by how much the digest misses the rows, after the entry `index` or a later one.
    DigestOffset {
        index: u64,
    },
    /// Asks whether a part of a snapshot has arrived.
    SnapshotHasPart {
        transfer: u64,
        number: u64,
    },
    /// It may overtake other parts, and may come again.
    SnapshotCompressedPart {
        transfer: u64,
        number: u64,
        #[serde(with = "serde_bytes")]
        bytes: Vec<u8>,
    },
    /// Asks for a compressed part of the state for a repair, possibly again. Parts after the last are empty.
    RepairCompressedPart {
        transfer: u64,
        number: u64,
    },
    /// An append that is handled in order. Its response is a [`HintedResponse`].
    PipelinedAppend {
        append: AppendEntriesRequest<C>,
        /// The append before it was unanswered when this one was sent, so this one may have overtaken it.
        has_predecessor: bool,
    },
    /// Asks a voter for its report. The padding tests whether large messages arrive.
    Probe {
        #[serde(with = "serde_bytes")]
        padding: Vec<u8>,
    },
    /// The leader steps aside. Its appends are to be ignored until its next heartbeat.
    StepAside {
        leader: Vote,
    },
    /// A `Submit` that is not to be charged to its registrar's budget again.
    SubmitCharged {
        command: Box<Request>,
        sent: Timestamp,
    },
    /// Asks for how many milliseconds the node's clock has been trusted without moving, if it is trusted.
    ClockSteady,
    /// Asks for a sample of the committed log, to compare it with that of the sender, which has these indexes. Errors
    /// come as a value.
    LogSample {
        committed: u64,
        applied: u64,
    },
    /// Tells a node that this leader's log contradicts its sample.
    LogConflict {
        leader: Vote,
    },
    /// Asks a process which address it claims.
    Address,
}

/// Asks for a vote or a pre-vote. openraft's own type has another layout.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct VoteRequest {
    pub(crate) vote: Vote,
    pub(crate) last_log_id: Option<LogId>,
    /// The candidate stands because of a hand-over or a fast failover, so the leader's lease doesn't apply.
    pub(crate) leadership_transfer: bool,
}

impl VoteRequest {
    pub(crate) fn new<C: TypeConfig>(rpc: &openraft::raft::VoteRequest<C>) -> VoteRequest {
        let leadership_transfer = rpc.leadership_transfer_from.is_some();
        VoteRequest { vote: rpc.vote, last_log_id: rpc.last_log_id, leadership_transfer }
    }
}

/// The response to an append. The order is part of the wire format: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum AppendResponse {
    /// The log matches up to the request's last entry.
    Success,
    /// No node sends this. It holds its position.
    PartialSuccess(Option<LogId>),
    /// The log lacks the entry before the request's entries.
    Conflict,
    HigherVote(Vote),
    /// The entries have public rows, and this node has no sound public state to apply them to.
    NeedsSnapshot,
}

impl AppendResponse {
    /// Drops a conflict's hint. Without it, the leader finds the last common entry by binary search.
    pub(crate) fn new<C: TypeConfig>(result: &AppendResult<C>) -> AppendResponse {
        match result {
            Ok(_) => AppendResponse::Success,
            Err(AppendError::Conflict { .. }) => AppendResponse::Conflict,
            Err(AppendError::HigherVote(vote)) => AppendResponse::HigherVote(*vote),
        }
    }
}

/// The response to a pipelined append.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct HintedResponse {
    pub(crate) response: AppendResponse,
    /// After a conflict: some entries of this log, ending with its last. They save the leader a search.
    pub(crate) hint: Option<Vec<LogId>>,
}

impl HintedResponse {
    pub(crate) fn plain(response: AppendResponse) -> HintedResponse {
        HintedResponse { response, hint: None }
    }

    pub(crate) fn new<C: TypeConfig>(result: &AppendResult<C>) -> HintedResponse {
        let hint = match result {
            Err(AppendError::Conflict { hint: Some(hint), .. }) => Some(hint.log_ids.clone()),
            _ => None,
        };
        HintedResponse { response: AppendResponse::new::<C>(result), hint }
    }
}

/// Announces a snapshot.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SnapshotOffer {
    pub(crate) vote: Vote,
    pub(crate) meta: Meta,
    pub(crate) index: u64,
    pub(crate) state_time: i64,
    pub(crate) next_id: u64,
    pub(crate) digest: u128,
    pub(crate) head: Vec<u8>,
}

impl SnapshotOffer {
    pub(crate) fn new(vote: Vote, meta: Meta, header: &StateHeader) -> SnapshotOffer {
        SnapshotOffer {
            vote,
            meta,
            index: header.index,
            state_time: header.state_time,
            next_id: header.next_id,
            digest: header.digest,
            head: header.meta.to_vec(),
        }
    }

    pub(crate) fn header(&self) -> StateHeader {
        StateHeader {
            index: self.index,
            state_time: self.state_time,
            next_id: self.next_id,
            digest: self.digest,
            meta: self.head.clone().into(),
        }
    }

    /// Whether openraft's description of the snapshot matches the header of its state.
    pub(crate) fn is_consistent(&self) -> bool {
        let Meta { last_log_id, last_membership } = &self.meta;
        last_log_id.is_some_and(|id| id.index == self.index)
            && replication_meta(&self.header()).is_ok_and(|stored| {
                stored.last_log_id == *last_log_id && stored.membership == *last_membership
            })
    }
}

/// A node's request to join: its role, address and log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct JoinRequest {
    pub(crate) role: RaftRole,
    pub(crate) raft: String,
    pub(crate) incarnation: u128,
    pub(crate) release: NodeRelease,
}

/// The response to a node that wants to join. The order is part of the wire format: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum JoinResponse {
    /// It has the requested role.
    Member,
    /// It is a learner and lacks this many entries.
    Learning {
        behind: u64,
    },
    /// This node doesn't lead. Contains the leader, if known.
    NotLeader(Option<(u64, String)>),
    /// Nothing was decided. Ask again.
    Later(String),
    /// It is a member with another log.
    LogLost,
    Removed,
    Refused(String),
}

/// What the supposed leader did with a command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum SubmitResponse {
    Outcome(Outcome),
    NotLeader,
    /// Not proposed: the leader's memory fills faster than it flushes, or its disk is full.
    Busy,
    /// Not proposed: the clocks of sender and leader differ too much.
    ClockOff {
        by_ms: i64,
    },
    /// Not proposed: the operator must first confirm the leader's clock.
    ClockHeld,
    /// Possibly proposed; the outcome is unknown.
    Unknown,
    /// Not proposed: the leader has too many proposals.
    TooManyProposals,
    /// Not proposed, but charged to its registrar's budget: send it as `SubmitCharged` after this time.
    Delayed {
        wait_ms: u64,
    },
    /// Not proposed: its registrar's budget is used up.
    OverBudget {
        retry_after_ms: u64,
    },
}

/// The read index, or `None` if this node can't provide one now.
pub(crate) type ReadIndex = Option<u64>;

/// The address that a process announces, or `None` in the first moments of its start.
pub(crate) type ClaimedAddress = Option<String>;

/// How a node introduces itself, member or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Hello {
    pub(crate) incarnation: u128,
    /// The node's time. Nodes whose clocks differ don't bootstrap a cluster together.
    pub(crate) wall: Timestamp,
    /// The members that the cluster was bootstrapped with, if still known.
    pub(crate) initial_members: Option<BTreeMap<u64, NodeInfo>>,
    /// The current members, as far as the node knows. Empty if it knows of no bootstrapped cluster.
    pub(crate) members: BTreeMap<u64, NodeInfo>,
    /// The log index of this membership.
    pub(crate) index: u64,
    /// The highest term that it knows.
    pub(crate) term: u64,
    /// The node that asks was removed permanently.
    pub(crate) is_removed: bool,
}

pub(crate) fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    codec::encode_record(value)
}

pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, StorageError> {
    long_work::run(long_work::is_large(bytes), || codec::decode_record(bytes))
}

/// Decodes a peer's response: a value, or its error message.
pub(crate) fn decode_response<T: DeserializeOwned>(
    bytes: &[u8],
) -> Result<Result<T, RemoteError>, StorageError> {
    Ok(decode::<Result<T, RemoteError>>(bytes)?.map_err(sanitize))
}

/// The same, as the result of a call.
pub(crate) fn call_result<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, PeerCallError> {
    let response = decode_response(bytes).map_err(|error| PeerCallError::Lost(error.to_string()))?;
    response.map_err(|refusal| PeerCallError::Refused(refusal.0))
}

/// Makes a peer's error message safe for logs and terminals: short, on one line, and without control characters.
pub(crate) fn sanitize(RemoteError(mut text): RemoteError) -> RemoteError {
    if let Some((end, _)) = text.char_indices().nth(MESSAGE_MAX) {
        text.truncate(end);
        text.push('…');
    }
    RemoteError(text.replace(char::is_control, " "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_message_of_a_peer_is_made_safe() {
        assert_eq!(sanitize(RemoteError::new("the disk is full")).0, "the disk is full");
        let RemoteError(text) = sanitize(RemoteError("\u{1b}[2Jé\n".repeat(MESSAGE_MAX)));
        assert!(text.chars().count() == MESSAGE_MAX + 1 && !text.contains(char::is_control), "{text}");
    }

    #[test]
    fn a_remote_error_is_encoded_as_its_message() {
        let sent = encode(&Err::<u64, _>(RemoteError::new("no")));
        assert_eq!(sent, encode(&Err::<u64, _>("no")));
    }
}
