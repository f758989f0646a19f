//! Checks messages from peers before consensus sees them, because openraft trusts every message. It unwraps fields that
//! an honest peer always sets, and permanently adopts any vote that it receives.
//!
//! A peer's certificate proves who it is, and the membership tells its role. This module checks three things:
//!
//! - *May it say this?* Only voters have a say in who leads. Edges run anywhere. With a stolen one, nobody may write,
//!   vote, depose a leader or give commands.
//! - *Is it consistent?* An answer must match its question. Leaders and candidates may only speak for themselves.
//! - *Is the term near?* Terms never decrease, and the highest possible one would end the cluster. See [`TERMS_AHEAD`].
//!
//! Raft has no defence against voters that lie. Such a voter can depose leaders and damage a log. But it can't use up
//! the terms or crash other nodes with a number.

use crate::{
    types::{Cx, LogId, Role, Vote},
    wire::{Announced, PART, Request},
};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, VoteRequest, VoteResponse,
};

/// How far a peer's term may be above the highest one known here.
///
/// An honest node that was cut off has not raised its term (pre-vote), but those of the others have grown by one with
/// each election. 16 million are half a year of nothing but elections. A lying voter gains no more than this with each
/// lie: at a thousand lies a second, the terms last for 34 years.
pub(crate) const TERMS_AHEAD: u64 = 1 << 24;
/// No log has this many entries. Near `u64::MAX` the next index would overflow.
const INDEX_MAX: u64 = 1 << 62;

/// The longest address of a node: a name in the DNS and a port.
const ADDRESS_MAX: usize = 260;

/// Why a peer's message is rejected.
pub(crate) type Lie = &'static str;

const NOT_A_VOTER: Lie = "it is not a voter and has no say in who leads";
const FAR_TERM: Lie = "its term is too far above the one known here";
const NOT_ITSELF: Lie = "it speaks for another node";
const OWN_CANDIDACY: Lie = "it reports a candidacy of this node that this node does not know";

impl<C: Cx> Request<C> {
    /// Whether a member with this role may send this request.
    pub(crate) fn is_for(&self, role: Role) -> bool {
        match role {
            Role::Voter => true,
            Role::Standby => !self.is_consensus(),
            // an edge can't order a full recomputation, because it keeps a thread busy
            Role::Edge => matches!(
                self,
                Request::ReadIndex { .. }
                    | Request::Status
                    | Request::Digest { recompute: false, .. }
                    | Request::Moved { .. }
            ),
        }
    }

    /// Whether any node with a certificate of the cluster may send this, member or not.
    pub(crate) fn is_introduction(&self) -> bool {
        matches!(self, Request::Hello | Request::Time | Request::Join(_))
    }

    /// Whether the answer depends on this node's log and votes.
    pub(crate) fn is_consensus(&self) -> bool {
        matches!(
            self,
            Request::Append(_)
                | Request::Vote(_)
                | Request::PreVote(_)
                | Request::TransferLeader(_)
                | Request::SnapshotBegin(_)
                | Request::SnapshotPart { .. }
                | Request::SnapshotEnd { .. }
                | Request::Follows
        )
    }

    /// Whether a request from node `from` is plausible. `known` is the highest term known here.
    pub(crate) fn fits(&self, from: u64, known: u64) -> Result<(), Lie> {
        match self {
            Request::Append(rpc) => append(from, known, rpc),
            Request::Vote(rpc) | Request::PreVote(rpc) => candidate(from, known, rpc),
            Request::TransferLeader(rpc) => leader(from, known, rpc.from_leader()),
            Request::SnapshotBegin(announced) => snapshot(from, known, announced),
            Request::SnapshotPart { bytes, .. } if bytes.len() > PART => {
                Err("its part of a snapshot is too long")
            }
            // these have only numbers that are compared with others
            Request::SnapshotPart { .. }
            | Request::SnapshotEnd { .. }
            | Request::ReadIndex { .. }
            | Request::Follows
            | Request::Digest { .. }
            | Request::Withdraw { .. }
            | Request::HandOver { .. }
            | Request::Expel { .. } => Ok(()),
            // these have no content
            Request::Hello | Request::Status | Request::Time | Request::AcceptClock => Ok(()),
            Request::Moved { raft }
                if raft.len() > ADDRESS_MAX || !raft.chars().all(|c| c.is_ascii_graphic()) =>
            {
                Err("its new address is none")
            }
            // these are checked where they are handled
            Request::Submit { .. }
            | Request::Application { .. }
            | Request::Join(_)
            | Request::Moved { .. } => Ok(()),
        }
    }
}

fn is_near(term: u64, known: u64) -> Result<(), Lie> {
    if term.saturating_sub(known) <= TERMS_AHEAD { Ok(()) } else { Err(FAR_TERM) }
}

/// Whether `vote` is that of node `from` as an elected leader. With another node's vote, this node might follow a
/// leader that nobody elected.
fn leader(from: u64, known: u64, vote: &Vote) -> Result<(), Lie> {
    if vote.leader_id.node_id != from {
        return Err(NOT_ITSELF);
    }
    if !vote.committed {
        return Err("it acts as the leader but was not elected");
    }
    is_near(vote.leader_id.term, known)
}

/// Whether a log whose latest vote is `vote` can contain this entry.
fn is_before(id: &LogId, vote: &Vote) -> Result<(), Lie> {
    match id.leader_id <= vote.leader_id && id.index < INDEX_MAX {
        true => Ok(()),
        false => Err("it refers to an entry that can't exist"),
    }
}

fn append<C: Cx>(from: u64, known: u64, rpc: &AppendEntriesRequest<C>) -> Result<(), Lie> {
    leader(from, known, &rpc.vote)?;
    for id in rpc.prev_log_id.iter().chain(&rpc.leader_commit) {
        is_before(id, &rpc.vote)?;
    }
    let mut last = rpc.prev_log_id;
    for entry in &rpc.entries {
        let id = entry.log_id;
        let follows = id.index == last.map_or(0, |last| last.index + 1) && last < Some(id);
        if !follows {
            return Err("its entries are not consecutive");
        }
        is_before(&id, &rpc.vote)?;
        last = Some(id);
    }
    Ok(())
}

fn candidate<C: Cx>(from: u64, known: u64, rpc: &VoteRequest<C>) -> Result<(), Lie> {
    if rpc.vote.leader_id.node_id != from {
        return Err(NOT_ITSELF);
    }
    if rpc.vote.committed {
        return Err("it asks for votes but claims to be elected");
    }
    is_near(rpc.vote.leader_id.term, known)?;
    rpc.last_log_id.iter().try_for_each(|id| is_before(id, &rpc.vote))
}

fn snapshot(from: u64, known: u64, announced: &Announced) -> Result<(), Lie> {
    leader(from, known, &announced.vote)?;
    let last = announced.meta.last_log_id.as_ref().ok_or("its snapshot has no last entry")?;
    is_before(last, &announced.vote)?;
    if announced.is_consistent() { Ok(()) } else { Err("its snapshot does not match its announcement") }
}

/// Whether a snapshot is compatible with this node's committed log. If it isn't, openraft ends the node.
pub(crate) fn goes_on(snapshot: Option<&LogId>, committed: Option<&LogId>) -> Result<(), Lie> {
    match (snapshot, committed) {
        (Some(last), Some(committed)) if last > committed && last.index <= committed.index => {
            Err("its snapshot contradicts what is committed here")
        }
        _ => Ok(()),
    }
}

/// The facts about an append that its answer must match.
pub(crate) struct Appended {
    vote: Vote,
    prev: Option<LogId>,
    is_empty: bool,
}

impl Appended {
    pub(crate) fn of<C: Cx>(rpc: &AppendEntriesRequest<C>) -> Appended {
        Appended { vote: rpc.vote, prev: rpc.prev_log_id, is_empty: rpc.entries.is_empty() }
    }

    /// Whether the answer to this append is plausible. `has` returns the index up to which the peer has acknowledged
    /// this leader's log.
    pub(crate) fn fits<C: Cx>(
        &self,
        peer: Role,
        answer: &AppendEntriesResponse<C>,
        has: impl FnOnce() -> Option<u64>,
    ) -> Result<(), Lie> {
        match answer {
            AppendEntriesResponse::Success => Ok(()),
            AppendEntriesResponse::PartialSuccess(_) => {
                Err("it says that it accepted a part of the entries, but nodes accept all or none")
            }
            AppendEntriesResponse::Conflict => match self.prev {
                None => Err("it says that its log differs before the first entry"),
                // without entries, a leader refers only to what the peer has acknowledged
                Some(_) if self.is_empty => Err("it says that it lacks entries that it has acknowledged"),
                Some(prev) if has().is_some_and(|index| prev.index <= index) => {
                    Err("it says that it lacks entries that it has acknowledged")
                }
                Some(_) => Ok(()),
            },
            AppendEntriesResponse::HigherVote(vote) => deposes(peer, &self.vote, vote),
        }
    }
}

/// Whether a peer may depose the leader of `own` with `vote`.
fn deposes(peer: Role, own: &Vote, vote: &Vote) -> Result<(), Lie> {
    if peer != Role::Voter {
        return Err(NOT_A_VOTER);
    }
    if vote <= own {
        return Err("it says that it follows a later leader, but names none");
    }
    if vote.leader_id.node_id == own.leader_id.node_id {
        return Err(OWN_CANDIDACY);
    }
    is_near(vote.leader_id.term, own.leader_id.term)
}

/// Whether a peer's answer to a leader's snapshot is plausible.
pub(crate) fn installed<C: Cx>(peer: Role, own: &Vote, answer: &SnapshotResponse<C>) -> Result<(), Lie> {
    if answer.vote == *own { Ok(()) } else { deposes(peer, own, &answer.vote) }
}

/// Whether the answer to a request for a vote is plausible. `is_question`: it was a pre-vote, which only asks whether
/// the peer would vote.
pub(crate) fn voted<C: Cx>(
    peer: Role,
    request: &VoteRequest<C>,
    answer: &VoteResponse<C>,
    is_question: bool,
) -> Result<(), Lie> {
    if peer != Role::Voter {
        return Err(NOT_A_VOTER);
    }
    let (own, reported) = (request.vote.leader_id, answer.vote.leader_id);
    answer.last_log_id.iter().try_for_each(|id| is_before(id, &answer.vote))?;
    match answer.vote_granted {
        // a peer keeps its current vote when it answers a pre-vote
        true if is_question && answer.vote <= request.vote || answer.vote == request.vote => Ok(()),
        true => Err("it grants a different vote than requested"),
        false if reported.node_id == own.node_id && reported.term >= own.term => Err(OWN_CANDIDACY),
        false => is_near(reported.term, own.term),
    }
}

/// Whether an answer that was rejected with `lie` is honest and only late. `campaign_term` is the last term in which
/// this node asked for votes.
///
/// A request can be overtaken. While it is on its way to a slow peer, this node wins with the other voters, and the slow
/// peer hears of that first. It then answers with this node's own vote.
pub(crate) fn is_late(lie: Lie, reported: &Vote, campaign_term: u64) -> bool {
    lie == OWN_CANDIDACY && reported.leader_id.term <= campaign_term
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{Leader, Live, LogEntry, Payload};

    const ENDS: [u64; 6] = [0, 1, 7, 1 << 40, u64::MAX - 1, u64::MAX];
    const ROLES: [Role; 3] = [Role::Voter, Role::Standby, Role::Edge];

    fn vote(term: u64, node_id: u64, committed: bool) -> Vote {
        Vote { leader_id: Leader { term, node_id }, committed }
    }

    fn id(term: u64, node_id: u64, index: u64) -> LogId {
        LogId::new(Leader { term, node_id }, index)
    }

    fn append(vote: Vote, prev: Option<LogId>, entries: &[LogId]) -> AppendEntriesRequest<Live> {
        let entry = |log_id: &LogId| LogEntry { log_id: *log_id, payload: Payload::Blank };
        let entries = entries.iter().map(entry).collect();
        AppendEntriesRequest { vote, prev_log_id: prev, entries, leader_commit: prev }
    }

    /// Votes with very small and very large numbers.
    fn votes() -> impl Iterator<Item = Vote> {
        let all = ENDS.into_iter().flat_map(|term| ENDS.into_iter().map(move |node| (term, node)));
        all.flat_map(|(term, node)| [vote(term, node, true), vote(term, node, false)])
    }

    #[test]
    fn no_number_is_too_large_to_be_judged() {
        for (vote, index) in votes().flat_map(|vote| ENDS.map(|index| (vote, index))) {
            let last = LogId::new(vote.leader_id, index);
            let ask = VoteRequest::<Live> { vote, last_log_id: Some(last), leadership_transfer: false };
            let answer = VoteResponse::<Live> { vote, vote_granted: true, last_log_id: Some(last) };
            for known in ENDS {
                let is_far = vote.leader_id.term.saturating_sub(known) > TERMS_AHEAD;
                let append = append(vote, Some(last), &[last]);
                assert!(
                    Request::Append(append).fits(7, known).is_err(),
                    "an entry that is its own successor"
                );
                let request = Request::Vote(ask.clone()).fits(vote.leader_id.node_id, known);
                assert!(!is_far || request.is_err(), "{vote} where {known} is known");
            }
            for peer in ROLES {
                for is_question in [true, false] {
                    let granted = voted(peer, &ask, &answer, is_question);
                    assert_eq!(granted.is_ok(), peer == Role::Voter && index < INDEX_MAX, "{granted:?}");
                }
            }
        }
    }

    #[test]
    fn only_voters_depose_and_only_for_somebody_later_and_near() {
        let own = vote(7, 1, true);
        let request = Appended { vote: own, prev: None, is_empty: false };
        let reported = |peer, vote| {
            let answer = AppendEntriesResponse::<Live>::HigherVote(vote);
            let by_snapshot = installed(peer, &own, &SnapshotResponse::<Live>::new(vote));
            let by_append = request.fits(peer, &answer, || None);
            assert!(by_append == by_snapshot || vote == own, "{vote}");
            by_append.is_ok()
        };
        for vote in votes() {
            assert!(!reported(Role::Edge, vote) && !reported(Role::Standby, vote), "{vote}");
            let Leader { term, node_id } = vote.leader_id;
            let is_honest = node_id != 1 && vote > own && term - 7 <= TERMS_AHEAD;
            assert_eq!(reported(Role::Voter, vote), is_honest, "{vote}");
        }
        // a leader that was away during many elections must still be able to learn the current term
        assert!(reported(Role::Voter, vote(7 + TERMS_AHEAD, 2, true)));
        assert!(!reported(Role::Voter, vote(8 + TERMS_AHEAD, 2, true)));
    }

    #[test]
    fn an_append_is_taken_whole_or_differs_where_nothing_was_acknowledged() {
        let (own, prev) = (vote(7, 1, true), id(7, 1, 20));
        let answer = |rpc: &AppendEntriesRequest<Live>, answer, has| {
            Appended::of(rpc).fits(Role::Voter, &answer, || has).is_ok()
        };
        let conflict = || AppendEntriesResponse::<Live>::Conflict;
        let entries = [id(7, 1, 21)];
        assert!(answer(&append(own, Some(prev), &entries), conflict(), None), "a search for where logs part");
        assert!(answer(&append(own, Some(prev), &entries), conflict(), Some(19)));
        assert!(!answer(&append(own, Some(prev), &entries), conflict(), Some(20)));
        assert!(!answer(&append(own, Some(prev), &[]), conflict(), None), "a heartbeat names what it has");
        assert!(
            !answer(&append(own, None, &[id(7, 1, 0)]), conflict(), None),
            "openraft unwraps what is not there"
        );
        for part in [None, Some(prev), Some(id(7, 1, u64::MAX))] {
            let part = AppendEntriesResponse::PartialSuccess(part);
            assert!(!answer(&append(own, Some(prev), &entries), part, None));
        }
    }

    #[test]
    fn a_leader_speaks_for_itself_and_its_entries_follow_each_other() {
        let own = vote(7, 2, true);
        let fits = |rpc| Request::Append(rpc).fits(2, 6).is_ok();
        assert!(fits(append(own, None, &[id(0, 1, 0), id(6, 1, 1), id(7, 2, 2)])));
        assert!(fits(append(own, Some(id(6, 1, 4)), &[id(7, 2, 5)])));
        assert!(fits(append(own, None, &[])));
        for other in [vote(7, 1, true), vote(7, 3, true), vote(7, 2, false), vote(u64::MAX, 2, true)] {
            assert!(!fits(append(other, None, &[])), "{other}");
        }
        assert!(!fits(append(own, None, &[id(7, 2, 1)])), "a gap");
        assert!(!fits(append(own, Some(id(7, 2, 4)), &[id(6, 1, 5)])), "an older entry behind a newer one");
        assert!(!fits(append(own, None, &[id(8, 3, 0)])), "an entry of a leader to come");
    }

    #[test]
    fn a_vote_is_granted_as_it_was_asked_for() {
        let ask =
            VoteRequest::<Live> { vote: vote(8, 1, false), last_log_id: None, leadership_transfer: false };
        let says = |vote, vote_granted, is_question| {
            let answer = VoteResponse::<Live> { vote, vote_granted, last_log_id: None };
            voted(Role::Voter, &ask, &answer, is_question).is_ok()
        };
        assert!(says(vote(8, 1, false), true, false) && says(vote(7, 3, true), true, true));
        assert!(!says(vote(7, 3, true), true, false) && !says(vote(9, 3, true), true, true));
        // a refusal contains the voter's own vote, so that a node that was away learns the current term
        assert!(says(vote(5_000, 3, true), false, true) && says(vote(7, 1, true), false, true));
        assert!(!says(vote(9, 1, true), false, true) && !says(vote(u64::MAX, 3, true), false, false));
    }

    #[test]
    fn an_overtaken_request_gets_a_late_answer_and_no_false_one() {
        let ask =
            VoteRequest::<Live> { vote: vote(8, 1, false), last_log_id: None, leadership_transfer: false };
        for (is_question, committed) in [(true, false), (true, true), (false, true)] {
            let late = |term, campaign_term| {
                let vote = vote(term, 1, committed);
                let answer = VoteResponse::<Live> { vote, vote_granted: false, last_log_id: None };
                is_late(voted(Role::Voter, &ask, &answer, is_question).unwrap_err(), &vote, campaign_term)
            };
            assert!(late(8, 8) && late(9, 9));
            assert!(!late(8, 7) && !late(9, 8), "this node never ran in that term");
        }
        let again = vote(9, 1, true);
        let late = |peer| is_late(deposes(peer, &vote(8, 1, true), &again).unwrap_err(), &again, 9);
        assert!(late(Role::Voter) && !late(Role::Edge));
    }

    #[test]
    fn a_snapshot_does_not_contradict_what_is_committed() {
        let committed = id(5, 1, 100);
        assert!(goes_on(Some(&id(6, 2, 101)), Some(&committed)).is_ok());
        assert!(goes_on(Some(&id(5, 1, 90)), Some(&committed)).is_ok(), "an old one changes nothing");
        assert!(goes_on(Some(&id(6, 2, 100)), Some(&committed)).is_err());
        assert!(goes_on(Some(&id(6, 2, 1)), None).is_ok());
    }
}
