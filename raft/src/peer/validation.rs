//! Checks messages from peers before consensus sees them, because openraft trusts every message. It unwraps fields that
//! an honest peer always sets, and permanently adopts any vote that it receives.
//!
//! A peer's certificate proves who it is, and the membership tells its role. This module checks three things:
//!
//! - *May it say this?* Only voters have a say in who leads. Edges run anywhere. With a stolen one, nobody may write,
//!   vote, depose a leader or give commands.
//! - *Is it consistent?* A response must match its request. Leaders and candidates may only speak for themselves.
//! - *Is the term near?* Terms never decrease, and the highest possible one would end the cluster. See [`TERMS_AHEAD`].
//!
//! Raft has no defence against voters that lie. Such a voter can depose leaders and damage a log. But it can't use up
//! the terms or crash other nodes with a number.

use super::messages::{AppendResponse, PART_BYTES, PeerRequest, SnapshotOffer, VoteRequest};
use crate::type_config::{LogId, RaftRole, TypeConfig, Vote};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, ConflictHint, SnapshotResponse, VoteResponse,
};

/// How far a peer's term may be above the highest one known here.
///
/// An honest node that was cut off has not raised its term (pre-vote), but those of the others have grown by one with
/// each election. 16 million are half a year of nothing but elections. A lying voter gains no more than this with each
/// lie: at a thousand lies a second, the terms last for 34 years.
pub(crate) const TERMS_AHEAD: u64 = 1 << 24;
/// No log has this many entries. Near `u64::MAX` the next index would overflow.
const INDEX_MAX: u64 = 1 << 62;

/// The most entries in a conflict's hint. openraft sends eight.
const HINT_MAX: usize = 64;

/// The longest address of a node: a name in the DNS and a port.
const ADDRESS_MAX: usize = 260;

/// Why a peer's message is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum InvalidMessage {
    #[error("it is not a voter and has no say in who leads")]
    NotAVoter,
    #[error("its term is too far above the one known here")]
    TermTooHigh,
    #[error("it speaks for another node")]
    WrongSender,
    #[error("it reports a candidacy of this node that this node does not know")]
    OwnCandidacy,
    #[error("its part of a snapshot is too long")]
    PartTooLong,
    #[error("its new address is invalid")]
    BadAddress,
    #[error("it acts as the leader but was not elected")]
    NotElected,
    #[error("it refers to an entry that can't exist")]
    ImpossibleEntry,
    #[error("its entries are not consecutive")]
    EntriesNotConsecutive,
    #[error("it asks for votes but claims to be elected")]
    ElectedCandidate,
    #[error("its snapshot has no last entry")]
    EmptySnapshot,
    #[error("its snapshot does not match its announcement")]
    SnapshotMismatch,
    #[error("its snapshot contradicts what is committed here")]
    SnapshotContradictsLog,
    #[error("it says that it accepted a part of the entries, but nodes accept all or none")]
    PartialSuccess,
    #[error("it says that its log differs before the first entry")]
    ConflictBeforeFirstEntry,
    #[error("it says that it lacks entries that it has acknowledged; replace it with `cluster replace-node`")]
    ConflictInAcknowledged,
    #[error("it says that it follows a later leader, but names none")]
    NoHigherVote,
    #[error("it grants a different vote than requested")]
    WrongVoteGranted,
    #[error("it asks for a snapshot of public rows, but was sent none")]
    UnexpectedSnapshotRequest,
    #[error("its snapshot is for a node with another role")]
    SnapshotForOtherRole,
}

impl<C: TypeConfig> PeerRequest<C> {
    /// Whether a member with this role may send this request.
    pub(crate) fn is_allowed_for(&self, role: RaftRole) -> bool {
        match role {
            RaftRole::Voter => true,
            RaftRole::Standby => !self.is_consensus(),
            // an edge can't order a full recomputation at will, because it keeps a thread busy
            RaftRole::Edge => {
                matches!(
                    self,
                    PeerRequest::ReadIndex { .. }
                        | PeerRequest::Status
                        | PeerRequest::ClockSteady
                        | PeerRequest::Digest { recompute: false, .. }
                        | PeerRequest::Moved { .. }
                        | PeerRequest::RepairBegin { .. }
                        | PeerRequest::RepairPart { .. }
                        | PeerRequest::RepairCompressedPart { .. }
                        | PeerRequest::DigestOffset { .. }
                        | PeerRequest::LogSample { .. }
                ) || matches!(self, PeerRequest::Application { bytes }
                    if matches!(bytes[..], [crate::EDGE_REQUEST | crate::HEALTH_REQUEST, ..]))
            }
        }
    }

    /// Whether any node with a certificate of the cluster may send this, member or not.
    pub(crate) fn is_introduction(&self) -> bool {
        matches!(self, PeerRequest::Hello | PeerRequest::Address | PeerRequest::Time | PeerRequest::Join(_))
    }

    /// Whether the response depends on this node's log and votes.
    pub(crate) fn is_consensus(&self) -> bool {
        matches!(
            self,
            PeerRequest::Append(_)
                | PeerRequest::PipelinedAppend { .. }
                | PeerRequest::Vote(_)
                | PeerRequest::PreVote(_)
                | PeerRequest::TransferLeader(_)
                | PeerRequest::SnapshotBegin(_)
                | PeerRequest::SnapshotPart { .. }
                | PeerRequest::SnapshotHasPart { .. }
                | PeerRequest::SnapshotCompressedPart { .. }
                | PeerRequest::SnapshotEnd { .. }
                | PeerRequest::Follows
                | PeerRequest::LeaderGone { .. }
                | PeerRequest::Acknowledged { .. }
                | PeerRequest::StepAside { .. }
                | PeerRequest::LogConflict { .. }
        )
    }

    /// Whether a request from node `from` is plausible. `known` is the highest term known here.
    pub(crate) fn validate(&self, from: u64, known: u64) -> Result<(), InvalidMessage> {
        match self {
            PeerRequest::Append(rpc) | PeerRequest::PipelinedAppend { append: rpc, .. } => {
                append(from, known, rpc)
            }
            PeerRequest::Vote(rpc) | PeerRequest::PreVote(rpc) => validate_candidate(from, known, rpc),
            PeerRequest::TransferLeader(rpc) => validate_leader(from, known, rpc.from_leader()),
            PeerRequest::Acknowledged { leader, .. }
            | PeerRequest::StepAside { leader }
            | PeerRequest::LogConflict { leader } => validate_leader(from, known, leader),
            PeerRequest::SnapshotBegin(announced) => validate_snapshot(from, known, announced),
            PeerRequest::SnapshotPart { bytes, .. } | PeerRequest::SnapshotCompressedPart { bytes, .. }
                if bytes.len() > PART_BYTES =>
            {
                Err(InvalidMessage::PartTooLong)
            }
            // these have only numbers that are compared with others
            PeerRequest::SnapshotPart { .. }
            | PeerRequest::SnapshotHasPart { .. }
            | PeerRequest::SnapshotCompressedPart { .. }
            | PeerRequest::SnapshotEnd { .. }
            | PeerRequest::ReadIndex { .. }
            | PeerRequest::Follows
            | PeerRequest::Digest { .. }
            | PeerRequest::DigestOffset { .. }
            | PeerRequest::LogSample { .. }
            | PeerRequest::Withdraw { .. }
            | PeerRequest::HandOver { .. }
            | PeerRequest::RepairBegin { .. }
            | PeerRequest::RepairPart { .. }
            | PeerRequest::RepairCompressedPart { .. }
            | PeerRequest::LeaderGone { .. }
            | PeerRequest::Expel { .. } => Ok(()),
            // these have no content
            PeerRequest::Hello
            | PeerRequest::Address
            | PeerRequest::Status
            | PeerRequest::Time
            | PeerRequest::AcceptClock
            | PeerRequest::ClockSteady
            | PeerRequest::Probe { .. } => Ok(()),
            PeerRequest::Moved { raft }
                if raft.len() > ADDRESS_MAX || !raft.chars().all(|c| c.is_ascii_graphic()) =>
            {
                Err(InvalidMessage::BadAddress)
            }
            // these are checked where they are handled
            PeerRequest::Submit { .. }
            | PeerRequest::SubmitCharged { .. }
            | PeerRequest::Application { .. }
            | PeerRequest::Join(_)
            | PeerRequest::Moved { .. } => Ok(()),
        }
    }
}

fn validate_term(term: u64, known: u64) -> Result<(), InvalidMessage> {
    if term.saturating_sub(known) <= TERMS_AHEAD { Ok(()) } else { Err(InvalidMessage::TermTooHigh) }
}

/// Whether `vote` is that of node `from` as an elected leader. With another node's vote, this node might follow a
/// leader that nobody elected.
fn validate_leader(from: u64, known: u64, vote: &Vote) -> Result<(), InvalidMessage> {
    if vote.leader_id.node_id != from {
        return Err(InvalidMessage::WrongSender);
    }
    if !vote.committed {
        return Err(InvalidMessage::NotElected);
    }
    validate_term(vote.leader_id.term, known)
}

/// Whether a log whose latest vote is `vote` can contain this entry.
fn validate_log_id(id: &LogId, vote: &Vote) -> Result<(), InvalidMessage> {
    match id.leader_id <= vote.leader_id && id.index < INDEX_MAX {
        true => Ok(()),
        false => Err(InvalidMessage::ImpossibleEntry),
    }
}

fn append<C: TypeConfig>(from: u64, known: u64, rpc: &AppendEntriesRequest<C>) -> Result<(), InvalidMessage> {
    validate_leader(from, known, &rpc.vote)?;
    for id in rpc.prev_log_id.iter().chain(&rpc.leader_commit) {
        validate_log_id(id, &rpc.vote)?;
    }
    let mut last = rpc.prev_log_id;
    for entry in &rpc.entries {
        let id = entry.log_id;
        let follows = id.index == last.map_or(0, |last| last.index + 1) && last < Some(id);
        if !follows {
            return Err(InvalidMessage::EntriesNotConsecutive);
        }
        validate_log_id(&id, &rpc.vote)?;
        last = Some(id);
    }
    Ok(())
}

fn validate_candidate(from: u64, known: u64, rpc: &VoteRequest) -> Result<(), InvalidMessage> {
    if rpc.vote.leader_id.node_id != from {
        return Err(InvalidMessage::WrongSender);
    }
    if rpc.vote.committed {
        return Err(InvalidMessage::ElectedCandidate);
    }
    validate_term(rpc.vote.leader_id.term, known)?;
    rpc.last_log_id.iter().try_for_each(|id| validate_log_id(id, &rpc.vote))
}

fn validate_snapshot(from: u64, known: u64, announced: &SnapshotOffer) -> Result<(), InvalidMessage> {
    validate_leader(from, known, &announced.vote)?;
    let last = announced.meta.last_log_id.as_ref().ok_or(InvalidMessage::EmptySnapshot)?;
    validate_log_id(last, &announced.vote)?;
    if announced.is_consistent() { Ok(()) } else { Err(InvalidMessage::SnapshotMismatch) }
}

/// Whether a snapshot is compatible with this node's committed log. If it isn't, openraft ends the node.
pub(crate) fn validate_against_committed(
    snapshot: Option<&LogId>,
    committed: Option<&LogId>,
) -> Result<(), InvalidMessage> {
    match (snapshot, committed) {
        (Some(last), Some(committed)) if last > committed && last.index <= committed.index => {
            Err(InvalidMessage::SnapshotContradictsLog)
        }
        _ => Ok(()),
    }
}

/// The facts about an append that its response must match.
pub(crate) struct SentAppend {
    pub(crate) vote: Vote,
    pub(crate) prev: Option<LogId>,
    /// The last entry, or `prev` without entries.
    pub(crate) last: Option<LogId>,
}

impl SentAppend {
    pub(crate) fn new<C: TypeConfig>(rpc: &AppendEntriesRequest<C>) -> SentAppend {
        SentAppend { vote: rpc.vote, prev: rpc.prev_log_id, last: rpc.last_log_id() }
    }

    pub(crate) fn has_entries(&self) -> bool {
        self.last != self.prev
    }

    /// The hint of a conflict, if it describes a log that ends before this append. Without it the leader only searches
    /// longer. A false one can't harm others, because it acknowledges nothing.
    pub(crate) fn validate_hint<C: TypeConfig>(&self, log_ids: Vec<LogId>) -> Option<ConflictHint<C>> {
        let prev = self.prev?;
        let is_valid = log_ids.len() <= HINT_MAX
            && log_ids.is_sorted_by(|a, b| a < b && a.index < b.index)
            && log_ids.iter().all(|id| id.index < prev.index && validate_log_id(id, &self.vote).is_ok());
        is_valid.then(|| ConflictHint::new(log_ids))
    }

    /// What the response to this append means to openraft, if it is plausible. `has` returns the index up to which the
    /// peer has acknowledged this leader's log.
    pub(crate) fn validate<C: TypeConfig>(
        &self,
        peer: RaftRole,
        response: &AppendResponse,
        has: impl FnOnce() -> Option<u64>,
    ) -> Result<AppendResult<C>, InvalidMessage> {
        match response {
            AppendResponse::Success => Ok(Ok(self.last)),
            AppendResponse::PartialSuccess(_) => Err(InvalidMessage::PartialSuccess),
            AppendResponse::NeedsSnapshot => Err(InvalidMessage::UnexpectedSnapshotRequest),
            AppendResponse::Conflict => match self.prev {
                None => Err(InvalidMessage::ConflictBeforeFirstEntry),
                // without entries, a leader refers only to what the peer has acknowledged
                Some(_) if self.last == self.prev => Err(InvalidMessage::ConflictInAcknowledged),
                Some(prev) if has().is_some_and(|index| prev.index <= index) => {
                    Err(InvalidMessage::ConflictInAcknowledged)
                }
                Some(log_id) => Ok(Err(AppendError::Conflict { log_id, hint: None })),
            },
            AppendResponse::HigherVote(vote) => {
                validate_higher_vote(peer, &self.vote, vote).map(|()| Err(AppendError::HigherVote(*vote)))
            }
        }
    }
}

/// Whether a peer may depose the leader of `own` with `vote`.
fn validate_higher_vote(peer: RaftRole, own: &Vote, vote: &Vote) -> Result<(), InvalidMessage> {
    if peer != RaftRole::Voter {
        return Err(InvalidMessage::NotAVoter);
    }
    if vote <= own {
        return Err(InvalidMessage::NoHigherVote);
    }
    if vote.leader_id.node_id == own.leader_id.node_id {
        return Err(InvalidMessage::OwnCandidacy);
    }
    validate_term(vote.leader_id.term, own.leader_id.term)
}

/// Whether a peer's response to a leader's snapshot is plausible.
pub(crate) fn validate_snapshot_response<C: TypeConfig>(
    peer: RaftRole,
    own: &Vote,
    response: &SnapshotResponse<C>,
) -> Result<(), InvalidMessage> {
    if response.vote == *own { Ok(()) } else { validate_higher_vote(peer, own, &response.vote) }
}

/// Whether the response to a request for a vote is plausible. `is_pre_vote`: it was a pre-vote, which only asks whether
/// the peer would vote.
pub(crate) fn validate_vote_response<C: TypeConfig>(
    peer: RaftRole,
    request: &VoteRequest,
    response: &VoteResponse<C>,
    is_pre_vote: bool,
) -> Result<(), InvalidMessage> {
    if peer != RaftRole::Voter {
        return Err(InvalidMessage::NotAVoter);
    }
    let own = request.vote.leader_id;
    let reported = response.vote.leader_id;
    response.last_log_id.iter().try_for_each(|id| validate_log_id(id, &response.vote))?;
    match response.vote_granted {
        // a peer keeps its current vote when it answers a pre-vote
        true if is_pre_vote && response.vote <= request.vote || response.vote == request.vote => Ok(()),
        true => Err(InvalidMessage::WrongVoteGranted),
        false if reported.node_id == own.node_id && reported.term >= own.term => {
            Err(InvalidMessage::OwnCandidacy)
        }
        false => validate_term(reported.term, own.term),
    }
}

/// Whether a response that was rejected with `reason` is honest and only late. `campaign_term` is the last term in
/// which this node asked for votes.
///
/// A request can be overtaken. While it is on its way to a slow peer, this node wins with the other voters, and the
/// slow peer hears of that first. It then answers with this node's own vote.
pub(crate) fn is_late(reason: InvalidMessage, reported: &Vote, campaign_term: u64) -> bool {
    reason == InvalidMessage::OwnCandidacy && reported.leader_id.term <= campaign_term
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::type_config::{Leader, LiveConfig, Payload, RaftEntry};

    const EXTREMES: [u64; 6] = [0, 1, 7, 1 << 40, u64::MAX - 1, u64::MAX];
    const ROLES: [RaftRole; 3] = [RaftRole::Voter, RaftRole::Standby, RaftRole::Edge];

    fn vote(term: u64, node_id: u64, committed: bool) -> Vote {
        Vote { leader_id: Leader { term, node_id }, committed }
    }

    fn id(term: u64, node_id: u64, index: u64) -> LogId {
        LogId::new(Leader { term, node_id }, index)
    }

    fn append(vote: Vote, prev: Option<LogId>, entries: &[LogId]) -> AppendEntriesRequest<LiveConfig> {
        let entry = |log_id: &LogId| RaftEntry { log_id: *log_id, payload: Payload::Blank };
        let entries = entries.iter().map(entry).collect();
        AppendEntriesRequest { vote, prev_log_id: prev, entries, leader_commit: prev }
    }

    /// Votes with very small and very large numbers.
    fn votes() -> impl Iterator<Item = Vote> {
        let all = EXTREMES.into_iter().flat_map(|term| EXTREMES.into_iter().map(move |node| (term, node)));
        all.flat_map(|(term, node)| [vote(term, node, true), vote(term, node, false)])
    }

    #[test]
    fn extreme_numbers_do_not_overflow() {
        for (vote, index) in votes().flat_map(|vote| EXTREMES.map(|index| (vote, index))) {
            let last = LogId::new(vote.leader_id, index);
            let vote_request = VoteRequest { vote, last_log_id: Some(last), leadership_transfer: false };
            let response = VoteResponse::<LiveConfig> { vote, vote_granted: true, last_log_id: Some(last) };
            for known in EXTREMES {
                let is_far = vote.leader_id.term.saturating_sub(known) > TERMS_AHEAD;
                let append = append(vote, Some(last), &[last]);
                assert!(
                    PeerRequest::Append(append).validate(7, known).is_err(),
                    "an entry that is its own successor"
                );
                let request =
                    PeerRequest::<LiveConfig>::Vote(vote_request).validate(vote.leader_id.node_id, known);
                assert!(!is_far || request.is_err(), "{vote} where {known} is known");
            }
            for peer in ROLES {
                for is_pre_vote in [true, false] {
                    let granted = validate_vote_response(peer, &vote_request, &response, is_pre_vote);
                    assert_eq!(granted.is_ok(), peer == RaftRole::Voter && index < INDEX_MAX, "{granted:?}");
                }
            }
        }
    }

    #[test]
    fn higher_vote_needs_a_voter_and_a_plausible_term() {
        let own = vote(7, 1, true);
        let request = SentAppend { vote: own, prev: None, last: Some(id(7, 1, 0)) };
        let reported = |peer, vote| {
            let response = AppendResponse::HigherVote(vote);
            let by_snapshot =
                validate_snapshot_response(peer, &own, &SnapshotResponse::<LiveConfig>::new(vote));
            let by_append = request.validate::<LiveConfig>(peer, &response, || None).map(drop);
            assert!(by_append == by_snapshot || vote == own, "{vote}");
            by_append.is_ok()
        };
        for vote in votes() {
            assert!(!reported(RaftRole::Edge, vote) && !reported(RaftRole::Standby, vote), "{vote}");
            let Leader { term, node_id } = vote.leader_id;
            let is_honest = node_id != 1 && vote > own && term - 7 <= TERMS_AHEAD;
            assert_eq!(reported(RaftRole::Voter, vote), is_honest, "{vote}");
        }
        // a leader that was away during many elections must still be able to learn the current term
        assert!(reported(RaftRole::Voter, vote(7 + TERMS_AHEAD, 2, true)));
        assert!(!reported(RaftRole::Voter, vote(8 + TERMS_AHEAD, 2, true)));
    }

    #[test]
    fn rejects_partial_success_and_impossible_conflicts() {
        let own = vote(7, 1, true);
        let prev = id(7, 1, 20);
        let response = |rpc: &AppendEntriesRequest<LiveConfig>, response, has| {
            SentAppend::new(rpc).validate::<LiveConfig>(RaftRole::Voter, &response, || has).is_ok()
        };
        let conflict = || AppendResponse::Conflict;
        let entries = [id(7, 1, 21)];
        assert!(
            response(&append(own, Some(prev), &entries), conflict(), None),
            "a search for where logs part"
        );
        assert!(response(&append(own, Some(prev), &entries), conflict(), Some(19)));
        assert!(!response(&append(own, Some(prev), &entries), conflict(), Some(20)));
        assert!(!response(&append(own, Some(prev), &[]), conflict(), None), "a heartbeat names what it has");
        assert!(
            !response(&append(own, None, &[id(7, 1, 0)]), conflict(), None),
            "openraft unwraps what is not there"
        );
        for part in [None, Some(prev), Some(id(7, 1, u64::MAX))] {
            let part = AppendResponse::PartialSuccess(part);
            assert!(!response(&append(own, Some(prev), &entries), part, None));
        }
    }

    #[test]
    fn a_hint_describes_a_log_that_ends_before_the_append() {
        let sent = SentAppend::new(&append(vote(7, 1, true), Some(id(7, 1, 100)), &[]));
        let is_valid = |log_ids: &[LogId]| sent.validate_hint::<LiveConfig>(log_ids.to_vec()).is_some();
        assert!(is_valid(&[]) && is_valid(&[id(5, 2, 9), id(6, 3, 99)]));
        for last in [id(6, 3, 100), id(6, 3, u64::MAX), id(8, 3, 10), id(4, 3, 10), id(6, 3, 9)] {
            assert!(!is_valid(&[id(5, 2, 9), last]), "{last}");
        }
        assert!(!is_valid(&Vec::from_iter((0..99).map(|index| id(5, 2, index)))));
    }

    #[test]
    fn append_needs_own_vote_and_consecutive_entries() {
        let own = vote(7, 2, true);
        let is_accepted = |rpc| PeerRequest::Append(rpc).validate(2, 6).is_ok();
        assert!(is_accepted(append(own, None, &[id(0, 1, 0), id(6, 1, 1), id(7, 2, 2)])));
        assert!(is_accepted(append(own, Some(id(6, 1, 4)), &[id(7, 2, 5)])));
        assert!(is_accepted(append(own, None, &[])));
        for other in [vote(7, 1, true), vote(7, 3, true), vote(7, 2, false), vote(u64::MAX, 2, true)] {
            assert!(!is_accepted(append(other, None, &[])), "{other}");
        }
        assert!(!is_accepted(append(own, None, &[id(7, 2, 1)])), "a gap");
        assert!(
            !is_accepted(append(own, Some(id(7, 2, 4)), &[id(6, 1, 5)])),
            "an older entry behind a newer one"
        );
        assert!(!is_accepted(append(own, None, &[id(8, 3, 0)])), "an entry of a leader to come");
    }

    #[test]
    fn a_vote_is_granted_as_it_was_asked_for() {
        let vote_request =
            VoteRequest { vote: vote(8, 1, false), last_log_id: None, leadership_transfer: false };
        let vote_reply = |vote, vote_granted, is_pre_vote| {
            let response = VoteResponse::<LiveConfig> { vote, vote_granted, last_log_id: None };
            validate_vote_response(RaftRole::Voter, &vote_request, &response, is_pre_vote).is_ok()
        };
        assert!(vote_reply(vote(8, 1, false), true, false) && vote_reply(vote(7, 3, true), true, true));
        assert!(!vote_reply(vote(7, 3, true), true, false) && !vote_reply(vote(9, 3, true), true, true));
        // a refusal contains the voter's own vote, so that a node that was away learns the current term
        assert!(vote_reply(vote(5_000, 3, true), false, true) && vote_reply(vote(7, 1, true), false, true));
        assert!(
            !vote_reply(vote(9, 1, true), false, true) && !vote_reply(vote(u64::MAX, 3, true), false, false)
        );
    }

    #[test]
    fn response_to_an_overtaken_request_counts_as_late() {
        let vote_request =
            VoteRequest { vote: vote(8, 1, false), last_log_id: None, leadership_transfer: false };
        for (is_pre_vote, committed) in [(true, false), (true, true), (false, true)] {
            let late = |term, campaign_term| {
                let vote = vote(term, 1, committed);
                let response = VoteResponse::<LiveConfig> { vote, vote_granted: false, last_log_id: None };
                is_late(
                    validate_vote_response(RaftRole::Voter, &vote_request, &response, is_pre_vote)
                        .unwrap_err(),
                    &vote,
                    campaign_term,
                )
            };
            assert!(late(8, 8) && late(9, 9));
            assert!(!late(8, 7) && !late(9, 8), "this node never ran in that term");
        }
        let again = vote(9, 1, true);
        let late =
            |peer| is_late(validate_higher_vote(peer, &vote(8, 1, true), &again).unwrap_err(), &again, 9);
        assert!(late(RaftRole::Voter) && !late(RaftRole::Edge));
    }

    #[test]
    fn a_snapshot_does_not_contradict_what_is_committed() {
        let committed = id(5, 1, 100);
        assert!(validate_against_committed(Some(&id(6, 2, 101)), Some(&committed)).is_ok());
        assert!(
            validate_against_committed(Some(&id(5, 1, 90)), Some(&committed)).is_ok(),
            "an old one changes nothing"
        );
        assert!(validate_against_committed(Some(&id(6, 2, 100)), Some(&committed)).is_err());
        assert!(validate_against_committed(Some(&id(6, 2, 1)), None).is_ok());
    }
}
