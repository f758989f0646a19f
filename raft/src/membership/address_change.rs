//! Moves of members to other addresses. At each start, a node announces its address until the leader confirms it. Its
//! own log can't do that, because a node that was moved to a blocked address never got that entry.
//!
//! Each member checks a new address by itself, and then uses it at once, so that voters that all moved can elect a
//! leader. The leader also writes it into the membership.
//!
//! Only the node itself can announce a move, because its certificate proves who it is. But a copy of its machine has
//! that certificate too, and one process can answer at two addresses. So each process is asked which address it claims.

use super::{
    bootstrap::ROUND_INTERVAL,
    members::{Members, MembershipError},
};
use crate::{
    network::{Network, PeerCallError, RemoteError, TrafficClass},
    peer::messages::{ClaimedAddress, Hello, PeerRequest, ReadIndex, sanitize},
    type_config::{NodeInfo, TypeConfig},
};
use futures_util::future::join_all;
use openraft::{ChangeMembers, type_config::TypeConfigExt};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// How long a process may take to say which address it claims.
const CLAIM_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a member may take to answer an announcement. It asks at the old and the new address first. If that takes
/// longer, it still completes the move, and the next announcement learns of it.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// After this many rounds, a node announces less often, and logs what it waits for.
const QUICK_ROUNDS: u64 = 5;
const SLOW_ROUND_INTERVAL: Duration = Duration::from_secs(1);
const LOG_EVERY: u64 = 10;

/// The responses to an announcement, by member. `Ok` means that its membership has the address.
type Responses = BTreeMap<u64, Result<(), RemoteError>>;

/// How an announcement has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Announcement {
    Confirmed,
    /// This process is a copy of a node that still runs.
    Duplicate,
}

impl<C: TypeConfig, N: Network> Members<C, N> {
    /// Announces this node's address until the leader confirms it. `listed`: where others may be if they moved too.
    pub(crate) async fn announce(
        self: &Arc<Self>,
        raft: &str,
        listed: &BTreeMap<u64, String>,
    ) -> Announcement {
        self.own_address.get_or_init(|| raft.to_owned());
        // A node that has lost its log must not move the member that it once was.
        while !self.bootstrap.is_consensus_allowed() {
            C::sleep(ROUND_INTERVAL).await;
        }

        let mut rounds = 0_u64;
        loop {
            rounds += 1;
            C::sleep(if rounds <= QUICK_ROUNDS { ROUND_INTERVAL } else { SLOW_ROUND_INTERVAL }).await;
            let own = self.node.listed(self.node.id);
            // Not every voter knows a new member yet. If it gets no entries, it may have joined with a wrong address.
            if own.is_none() && rounds <= QUICK_ROUNDS {
                continue;
            }

            let former = own.map(|own| own.raft).filter(|former| former != raft);
            if let Some(former) = &former
                && self.is_duplicate(former, raft).await
            {
                return Announcement::Duplicate;
            }

            let responses = self.notify_members(raft, listed, former.is_some()).await;
            if self.is_confirmed(&responses).await {
                return Announcement::Confirmed;
            }

            let refusals: BTreeSet<String> =
                responses.into_values().filter_map(Result::err).map(|error| sanitize(error).0).collect();
            if rounds % LOG_EVERY == QUICK_ROUNDS && (former.is_some() || !refusals.is_empty()) {
                tracing::warn!(raft, ?refusals, "the cluster does not know this node's new address yet");
            }
        }
    }

    /// A copy must give up. It would otherwise take the original's place, with an old log, when that one restarts.
    async fn is_duplicate(&self, former: &str, raft: &str) -> bool {
        let claim = self.claim_at(TrafficClass::OldAddress, self.node.id, former).await;
        let is_duplicate = matches!(claim, Ok(Some(claimed)) if claimed != raft);
        if is_duplicate {
            tracing::error!(
                original = former,
                "this is a copy of a node that still runs, so it can't join the cluster; stop it, and delete its data"
            );
        }
        is_duplicate
    }

    async fn notify_members(
        self: &Arc<Self>,
        raft: &str,
        listed: &BTreeMap<u64, String>,
        has_moved: bool,
    ) -> Responses {
        let own = self.node.id;
        // After a move, a leader that has joined meanwhile can't reach this node, and only its own file names it.
        let mut members = if has_moved { self.trusted_voters() } else { self.known_voters() };
        if has_moved {
            members.extend(self.node.members().into_iter().filter(|(id, _)| *id != own));
        }

        let mut asked = Vec::new();
        for (id, member) in members {
            // on a lane of its own, because a call to an address where nobody is can take long
            let elsewhere = listed.get(&id).filter(|at| **at != member.raft);
            let elsewhere = elsewhere.map(|at| NodeInfo { raft: at.clone(), ..member.clone() });
            asked.extend(elsewhere.map(|there| (TrafficClass::Snapshot, id, there)));
            asked.push((TrafficClass::Forward, id, member));
        }

        let request = &PeerRequest::Moved { raft: raft.to_owned() };
        let calls = asked.iter().map(|(lane, id, member)| async move {
            let reply: Result<Result<(), RemoteError>, PeerCallError> =
                self.node.call_on(*lane, *id, member, request, RESPONSE_TIMEOUT).await;
            tracing::debug!(peer = id, at = member.raft, ?reply, "announced this node's address");
            Some((*id, reply.ok()?))
        });
        let mut responses: Responses = join_all(calls).await.into_iter().flatten().collect();

        if self.node.is_leader() {
            let moved = self.move_leader(raft).await;
            responses.insert(own, moved.map_err(RemoteError::new));
        }
        responses
    }

    /// Whether the leader has the address. A read index shows that it still leads.
    async fn is_confirmed(&self, responses: &Responses) -> bool {
        let Some((leader, _)) = self.node.leader() else { return false };
        if responses.get(&leader) != Some(&Ok(())) {
            return false;
        }
        if leader == self.node.id {
            return self.node.read_index_for_peer(None).await.is_some();
        }
        let request = PeerRequest::ReadIndex { follows: None };
        matches!(self.node.call::<ReadIndex>(leader, &request, RESPONSE_TIMEOUT).await, Ok(Some(_)))
    }

    /// A node behind a firewall can win an election. So the leader's own address changes only once another member uses it.
    async fn move_leader(self: &Arc<Self>, raft: &str) -> Result<(), MembershipError> {
        let own = self.node.id;
        if self.node.listed(own).is_some_and(|member| member.raft != raft) {
            let voters = self.node.voters();
            let is_only_voter = voters == [own];
            let mut others = self.node.members();
            others.retain(|id, _| *id != own && (is_only_voter || voters.contains(id)));

            let hellos = self.hellos(&others).await;
            let uses_it = |hello: &Hello| hello.members.get(&own).is_some_and(|member| member.raft == raft);
            let is_alone = is_only_voter && hellos.is_empty();
            if !is_alone && !hellos.values().any(uses_it) {
                return Err(MembershipError::AddressUnconfirmed(raft.to_owned()));
            }
        }
        self.store_address(own, raft).await
    }

    /// Learns the address of member `id` from that member.
    ///
    /// # Errors
    /// The address is refused, or the membership doesn't have it yet.
    pub(crate) async fn handle_address_change(
        self: &Arc<Self>,
        id: u64,
        raft: String,
    ) -> Result<(), MembershipError> {
        let listed = self.node.listed(id).ok_or(MembershipError::NotAMember(id))?.raft;
        let current = self.node.leader_state.current_address(id, listed.clone());
        if listed != raft {
            for old in BTreeSet::from([&listed, &current]) {
                if *old != raft {
                    self.ensure_vacated(id, old, &raft).await?;
                }
            }
            self.ensure_reachable(id, &raft).await?;
        }

        let is_move = listed != raft || current != raft;
        if is_move && !self.node.leader_state.record_address(id, listed, raft.clone()) {
            return Err(MembershipError::MovedRecently(id));
        }
        self.store_address(id, &raft).await
    }

    async fn ensure_vacated(&self, id: u64, old: &str, new: &str) -> Result<(), MembershipError> {
        match self.claim_at(TrafficClass::OldAddress, id, old).await {
            // One process answers at both, as when a name replaces an IP address.
            Ok(Some(claimed)) if claimed == new => Ok(()),
            // If the machine is gone, the silent connection is closed before the next announcement.
            Ok(_) | Err(PeerCallError::Lost(_) | PeerCallError::Refused(_)) => {
                Err(MembershipError::AddressInUse { id, at: old.to_owned() })
            }
            Err(PeerCallError::Unreachable(_) | PeerCallError::ConnectionRefused(_)) => Ok(()),
        }
    }

    async fn ensure_reachable(&self, id: u64, new: &str) -> Result<(), MembershipError> {
        let at = new.to_owned();
        match self.claim_at(TrafficClass::Probe, id, new).await {
            Ok(Some(claimed)) if claimed == new => Ok(()),
            Ok(_) => Err(MembershipError::AddressInUse { id, at }),
            Err(error) => Err(MembershipError::AddressUnreachable { by: self.node.id, at, error }),
        }
    }

    /// Asks the process of member `id` at exactly this address.
    async fn claim_at(&self, lane: TrafficClass, id: u64, at: &str) -> Result<ClaimedAddress, PeerCallError> {
        let member = self.node.members().remove(&id).unwrap_or_default();
        let there = NodeInfo { raft: at.to_owned(), ..member };
        self.node.call_on(lane, id, &there, &PeerRequest::Address, CLAIM_TIMEOUT).await
    }

    /// Writes an address into the membership, unless it is there.
    async fn store_address(self: &Arc<Self>, id: u64, raft: &str) -> Result<(), MembershipError> {
        let member = self.node.listed(id).ok_or(MembershipError::NotAMember(id))?;
        if !self.node.is_leader() {
            return if member.raft == raft { Ok(()) } else { Err(MembershipError::NotLeader(self.node.id)) };
        }
        if member.raft == raft {
            return self.ensure_committed();
        }

        // The unfinished change may be this node's removal, which a new address must not undo.
        self.finish_change().await?;
        let member = self.node.listed(id).ok_or(MembershipError::NotAMember(id))?;
        let from = member.raft.clone();
        let moved = NodeInfo { raft: raft.to_owned(), ..member };
        self.change(ChangeMembers::SetNodes(BTreeMap::from([(id, moved)]))).await?;
        tracing::info!(node = id, from, to = raft, "the node has moved");
        Ok(())
    }
}
