//! Messages of a lying peer, encoded: requests and answers of every kind, with very small and very large numbers.

#![allow(dead_code, reason = "each test program uses a part of it")]

use openraft::{
    Entry, LogId,
    impls::leader_id_adv::LeaderId,
    raft::{AppendEntriesRequest, SnapshotResponse, TransferLeaderRequest, VoteResponse},
};
use raft::{LiveConfig, NodeInfo, Payload};
use serde::Serialize;
use storage::codec;

type Leader = LeaderId<u64, u64>;
type Vote = openraft::impls::Vote<Leader>;

/// The position of that request, which the list below doesn't reach.
pub const PIPELINED_APPEND: u32 = 29;

/// The requests between nodes, as encoded. Some variants leave out their content.
#[derive(Serialize)]
pub enum PeerRequest {
    Append(AppendEntriesRequest<LiveConfig>),
    Vote(VoteRequest),
    PreVote(VoteRequest),
    TransferLeader(TransferLeaderRequest<LiveConfig>),
    Submit,
    ReadIndex { follows: Option<Leader> },
    Hello,
    Status,
    HandOver { to: u64 },
    SnapshotBegin(SnapshotOffer),
    SnapshotPart { transfer: u64, number: u64, bytes: Vec<u8> },
    SnapshotEnd { transfer: u64 },
    Time,
    AcceptClock,
    Digest { index: u64, recompute: bool },
}

#[derive(Serialize)]
pub struct VoteRequest {
    vote: Vote,
    last_log_id: Option<LogId<Leader>>,
    leadership_transfer: bool,
}

#[derive(Serialize)]
enum AppendResponse {
    Success,
    PartialSuccess(Option<LogId<Leader>>),
    Conflict,
    HigherVote(Vote),
}

/// Announces a snapshot.
#[derive(Serialize)]
pub struct SnapshotOffer {
    vote: Vote,
    meta: openraft::SnapshotMeta<Leader, openraft::Membership<u64, NodeInfo>>,
    index: u64,
    state_time: i64,
    next_id: u64,
    digest: u128,
    head: Vec<u8>,
}

fn vote(term: u64, node_id: u64, committed: bool) -> Vote {
    Vote { leader_id: LeaderId { term, node_id }, committed }
}

fn id(term: u64, node_id: u64, index: u64) -> LogId<Leader> {
    LogId::new(LeaderId { term, node_id }, index)
}

/// The response to the end of a snapshot, from a peer that follows `node`.
pub fn snapshot_response(term: u64, node: u64, committed: bool) -> Vec<u8> {
    codec::encode_record(&Ok::<_, String>(SnapshotResponse::<LiveConfig>::new(vote(term, node, committed))))
}

/// Everything that `from` could send to `to` to make somebody else lead in `term`.
pub fn forged_requests(from: u64, to: u64, term: u64) -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for (leader, committed) in [(from, true), (from, false), (to, true), (to, false), (u64::MAX, true)] {
        let vote = vote(term, leader, committed);
        let last = id(term, leader, u64::MAX);
        let entry = Entry { log_id: last, payload: Payload::Blank };
        let ask = |last_log_id| VoteRequest { vote, last_log_id, leadership_transfer: true };
        let append = |prev_log_id, entries, leader_commit| {
            PeerRequest::Append(AppendEntriesRequest { vote, prev_log_id, entries, leader_commit })
        };
        let meta = openraft::SnapshotMeta { last_log_id: Some(last), last_membership: Default::default() };
        let index = u64::MAX;
        let state_time = i64::MIN;
        let next_id = u64::MAX;
        let digest = u128::MAX;
        let head = vec![];
        let asked = [
            PeerRequest::PreVote(ask(Some(last))),
            PeerRequest::Vote(ask(Some(last))),
            PeerRequest::Vote(ask(Some(id(0, 0, 1 << 40)))),
            append(None, vec![], None),
            append(Some(last), vec![], Some(last)),
            append(None, vec![entry], Some(last)),
            PeerRequest::TransferLeader(TransferLeaderRequest::new(vote, to, Some(last))),
            PeerRequest::SnapshotBegin(SnapshotOffer {
                vote,
                meta,
                index,
                state_time,
                next_id,
                digest,
                head,
            }),
            PeerRequest::SnapshotPart { transfer: u64::MAX, number: u64::MAX, bytes: vec![0; 9] },
            PeerRequest::SnapshotEnd { transfer: 1 },
        ];
        all.extend(asked.iter().map(codec::encode_record));
        for request in asked {
            if let PeerRequest::Append(append) = request {
                all.push(codec::encode_record(&(PIPELINED_APPEND, append, false)));
            }
        }
    }
    all
}

/// Everything that node `from` could answer to `leader`, to make somebody else lead in `term` or to make the leader
/// believe something impossible.
pub fn forged_responses(from: u64, leader: u64, term: u64) -> Vec<Vec<u8>> {
    let encoded = |response: AppendResponse| codec::encode_record(&Ok::<_, String>(response));
    let hinted = |response: AppendResponse, hint: Option<Vec<LogId<Leader>>>| {
        codec::encode_record(&Ok::<_, String>((response, hint)))
    };
    let mut all = vec![
        hinted(AppendResponse::Conflict, Some(vec![])),
        hinted(AppendResponse::Conflict, Some(vec![id(term, from, u64::MAX)])),
        hinted(AppendResponse::PartialSuccess(None), None),
        encoded(AppendResponse::Conflict),
        encoded(AppendResponse::PartialSuccess(None)),
        encoded(AppendResponse::PartialSuccess(Some(id(term, from, u64::MAX)))),
        codec::encode_record(&Err::<(), _>("\u{1b}]0;gone\u{7}".repeat(10_000))),
        codec::encode_record(&Ok::<_, String>(u64::MAX)),
        vec![0xff; 64],
        vec![],
    ];
    for (node, committed) in [(from, true), (from, false), (leader, true), (leader, false), (u64::MAX, true)]
    {
        let vote = vote(term, node, committed);
        let last_log_id = Some(id(term, node, u64::MAX));
        all.push(encoded(AppendResponse::HigherVote(vote)));
        all.push(hinted(AppendResponse::HigherVote(vote), None));
        all.push(snapshot_response(term, node, committed));
        for vote_granted in [true, false] {
            let response = VoteResponse::<LiveConfig> { vote, vote_granted, last_log_id };
            all.push(codec::encode_record(&Ok::<_, String>(response)));
        }
    }
    all
}
