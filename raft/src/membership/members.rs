//! Who belongs to the cluster: changes of the membership, one at a time, and whose requests are answered.
//!
//! A certificate of the cluster is not enough: only members get answers. Until a node has a membership, it also answers
//! the voters that it was told about. Anybody else may only send introductions, such as `Join`. So a removed node is
//! excluded although its certificate is still valid. `peer/validation.rs` checks what members send.

use super::bootstrap::Bootstrap;
use crate::{
    network::{Network, PeerCallError, RemoteError},
    peer::{
        messages::{Hello, PeerRequest},
        validation::InvalidMessage,
    },
    shared_node_state::Node,
    startup_checks::StartError,
    type_config::{NodeInfo, RaftRole, TypeConfig},
};
use futures_util::future::join_all;
use openraft::{ChangeMembers, RaftMetrics, async_runtime::WatchReceiver, type_config::TypeConfigExt};
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::sync::oneshot;

/// After this time the caller is told that the change is still in progress.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long the leader may take to remove a node.
const REMOVE_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a node asks whether it was removed.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long a member may take to answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);
/// How many unknown peers are remembered. No cluster has this many nodes.
const UNKNOWN_PEERS_MAX: usize = 1024;

/// Why the membership was not changed.
#[derive(Debug, thiserror::Error)]
pub enum MembershipError {
    #[error("the cluster has no leader at the moment")]
    NoLeader,
    #[error("node {0} does not lead")]
    NotLeader(u64),
    #[error("the leader has changed; try again")]
    LeaderChanged,
    #[error("a change of the membership is under way")]
    InProgress,
    #[error("node {0} leads; hand leadership over first: `namingo-admin cluster transfer-leader`")]
    IsLeader(u64),
    #[error("node {0} is the last voter")]
    LastVoter(u64),
    #[error("node {0} is not a member")]
    NotAMember(u64),
    #[error("node {0} has just moved to another address")]
    MovedRecently(u64),
    #[error("another process of node {id} runs at {at}; never start a copy of a node")]
    AddressInUse { id: u64, at: String },
    #[error(
        "node {by} can't connect to {at}; open that port, or restore the old address in cluster.toml ({error})"
    )]
    AddressUnreachable { by: u64, at: String, error: PeerCallError },
    #[error("no other member has reached the leader at {0}")]
    AddressUnconfirmed(String),
    #[error("this node is stopping")]
    Stopping,
    /// openraft's message.
    #[error("{0}")]
    Raft(String),
    /// The request did not reach the leader.
    #[error(transparent)]
    Call(#[from] PeerCallError),
    /// The leader is another node, and it refused.
    #[error(transparent)]
    Leader(#[from] RemoteError),
}

/// Why a peer's request is not answered.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AccessError {
    #[error("{}", StartError::Removed { id: *from })]
    Removed { from: u64 },
    #[error("node {own} does not take part in consensus yet")]
    NotBootstrapped { own: u64 },
    #[error("node {from} is not a member of the cluster, according to node {own}")]
    NotAMember { from: u64, own: u64 },
    #[error("node {from} has the role {role}, which does not allow this request")]
    WrongRole { from: u64, role: RaftRole },
    #[error("a message from node {from} is rejected: {reason}")]
    Invalid { from: u64, reason: InvalidMessage },
}

/// Peers that have a certificate of the cluster but aren't members, or that sent something implausible.
#[derive(Debug, Default)]
struct UnknownPeers(Mutex<BTreeMap<u64, UnknownPeer>>);

#[derive(Debug, Default)]
struct UnknownPeer {
    /// A warning about it was logged.
    is_logged: bool,
    /// Voters are being asked about it.
    asked: bool,
    /// Its role according to a voter with a newer membership, and the index of that membership.
    vouched_role: Option<(u64, RaftRole)>,
}

impl UnknownPeers {
    /// Returns its role, if a voter reported one from a newer membership than `index`. Otherwise returns whether to ask
    /// the voters about it.
    fn look_up(&self, id: u64, index: u64) -> Result<RaftRole, bool> {
        let mut all = self.0.lock();
        if all.len() >= UNKNOWN_PEERS_MAX {
            all.clear();
        }
        let peer = all.entry(id).or_default();
        if let Some((_, role)) = peer.vouched_role.filter(|(newer, _)| *newer > index) {
            return Ok(role);
        }
        if !std::mem::replace(&mut peer.is_logged, true) {
            tracing::warn!(
                peer = id,
                "refused a peer that has a certificate of the cluster but is not a member; if it has replaced the \
                 voters, copy its section's role, raft and admin into this node's cluster.toml, and restart this node"
            );
        }
        Err(!std::mem::replace(&mut peer.asked, true))
    }

    /// Logs that a peer's message was rejected, but only once for each peer, so that it can't fill the log.
    fn warn_once(&self, id: u64, reason: &str) {
        let mut all = self.0.lock();
        if all.len() < UNKNOWN_PEERS_MAX
            && !std::mem::replace(&mut all.entry(id).or_default().is_logged, true)
        {
            tracing::warn!(peer = id, reason, "rejected a message from a peer");
        }
    }

    fn record_response(&self, id: u64, vouched: Option<(u64, RaftRole)>) {
        if let Some(peer) = self.0.lock().get_mut(&id) {
            peer.vouched_role = vouched.or(peer.vouched_role);
            peer.asked = false;
        }
    }
}

/// Who belongs to the cluster, as far as this node knows.
pub(crate) struct Members<C: TypeConfig, N: Network> {
    pub(crate) node: Arc<Node<C, N>>,
    pub(crate) bootstrap: Bootstrap,
    /// With their addresses.
    pub(crate) configured_voters: OnceLock<BTreeMap<u64, String>>,
    /// The address that this process announces.
    pub(crate) own_address: OnceLock<String>,
    unknown_peers: UnknownPeers,
    /// This node is changing the membership.
    changing: AtomicBool,
}

/// The voters among `members`, without `own`.
fn other_voters(own: u64, members: &BTreeMap<u64, NodeInfo>) -> BTreeMap<u64, NodeInfo> {
    let voters = members.iter().filter(|(id, member)| **id != own && member.role == RaftRole::Voter);
    voters.map(|(id, member)| (*id, member.clone())).collect()
}

impl<C: TypeConfig, N: Network> Members<C, N> {
    pub(crate) fn new(node: Arc<Node<C, N>>) -> Members<C, N> {
        let bootstrap = Bootstrap::default();
        let unknown_peers = UnknownPeers::default();
        Members {
            node,
            bootstrap,
            configured_voters: OnceLock::new(),
            own_address: OnceLock::new(),
            unknown_peers,
            changing: AtomicBool::new(false),
        }
    }

    /// Removes a node. Works on any node.
    pub(crate) async fn remove(self: &Arc<Self>, id: u64) -> Result<(), MembershipError> {
        let (leader, _) = self.node.leader().ok_or(MembershipError::NoLeader)?;
        if leader == self.node.id {
            return self.remove_as_leader(id).await;
        }
        let request = PeerRequest::Expel { id };
        Ok(self.node.call::<Result<(), RemoteError>>(leader, &request, REMOVE_TIMEOUT).await??)
    }

    /// Resolves when this node was removed from the cluster. Returns a message that says so.
    pub(crate) async fn removed(&self) -> String {
        let node = &self.node;
        loop {
            C::sleep(POLL_INTERVAL).await;
            let (_, members) = node.membership();
            let is_out = !members.is_empty() && !members.contains_key(&node.id);
            if (is_out && node.is_removed(node.id)) || self.is_reported_removed().await {
                return StartError::Removed { id: node.id }.to_string();
            }
        }
    }

    /// Whether voters report that this node was removed; its own log may end before that. A majority must say so, or a
    /// single voter if the state here agrees. Edges are not asked: they run anywhere and must not be able to stop other
    /// nodes.
    async fn is_reported_removed(&self) -> bool {
        let (index, members) = self.node.membership();
        let known = other_voters(self.node.id, &members);
        let mut hellos = self.hellos(&known).await;
        // the voters may have changed: one with a newer membership knows the current ones
        let newest =
            hellos.values().filter(|hello| Some(hello.index) > index).max_by_key(|hello| hello.index);
        let voters = newest.map_or(known, |hello| other_voters(self.node.id, &hello.members));
        let unasked = voters.iter().filter(|(id, _)| !hellos.contains_key(*id));
        let unasked: BTreeMap<u64, NodeInfo> = unasked.map(|(id, node)| (*id, node.clone())).collect();
        hellos.extend(self.hellos(&unasked).await);
        let gone = voters.keys().filter(|id| hellos.get(*id).is_some_and(|hello| hello.is_removed)).count();
        gone > voters.len() / 2 || (gone > 0 && self.node.is_removed(self.node.id))
    }

    /// Asks nodes to introduce themselves. Returns the responses that arrive in time.
    pub(crate) async fn hellos(&self, nodes: &BTreeMap<u64, NodeInfo>) -> BTreeMap<u64, Hello> {
        let asked = nodes.iter().map(|(id, node)| async move {
            let hello: Hello =
                self.node.call_at(*id, node, &PeerRequest::Hello, RESPONSE_TIMEOUT).await.ok()?;
            Some((*id, hello))
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// The other voters: from the membership, or until there is one, those that this node was told about.
    pub(crate) fn known_voters(&self) -> BTreeMap<u64, NodeInfo> {
        let members = self.node.members();
        other_voters(self.node.id, &if members.is_empty() { self.bootstrap.introduced() } else { members })
    }

    /// The known voters, and configured ones that came after this node's log ends.
    pub(super) fn trusted_voters(&self) -> BTreeMap<u64, NodeInfo> {
        let mut voters = self.known_voters();
        // A node that is joining goes by the majority of those that it was told about.
        let members = self.node.members();
        if members.is_empty() {
            return voters;
        }

        for (id, raft) in self.configured_voters.get().into_iter().flatten() {
            if *id != self.node.id && !members.contains_key(id) && !self.node.is_removed(*id) {
                voters.insert(*id, NodeInfo { role: RaftRole::Voter, incarnation: 0, raft: raft.clone() });
            }
        }
        voters
    }

    /// Whether a node was removed permanently and is no longer a member.
    pub(crate) fn is_removed(&self, id: u64) -> bool {
        !self.node.members().contains_key(&id) && self.node.is_removed(id)
    }

    pub(crate) fn warn_once(&self, from: u64, reason: &str) {
        self.unknown_peers.warn_once(from, reason);
    }

    /// Whether a peer's request is answered, or why not.
    pub(crate) fn authorize(
        self: &Arc<Self>,
        from: u64,
        request: &PeerRequest<C>,
    ) -> Result<(), AccessError> {
        if request.is_introduction() {
            let is_removed = matches!(request, PeerRequest::Time) && self.is_removed(from);
            return if is_removed { Err(AccessError::Removed { from }) } else { Ok(()) };
        }
        if request.is_consensus() && !self.bootstrap.is_consensus_allowed() {
            return Err(AccessError::NotBootstrapped { own: self.node.id });
        }
        let (role, index, term) = self.known_peer(from);
        let role = role.map_or_else(|| self.vouched_role(from, index), Ok)?;
        if !request.is_allowed_for(role) {
            return Err(AccessError::WrongRole { from, role });
        }
        request.validate(from, term).map_err(|reason| {
            self.unknown_peers.warn_once(from, &reason.to_string());
            AccessError::Invalid { from, reason }
        })
    }

    /// What is known about a peer: its role, the index of the membership that says so, and the highest known term.
    fn known_peer(&self, from: u64) -> (Option<RaftRole>, u64, u64) {
        let metrics = self.node.raft.metrics();
        let metrics = metrics.borrow_watched();
        let stored = &metrics.membership_config;
        let membership = stored.membership();
        let role = match membership.get_node(&from) {
            Some(member) => Some(member.role),
            None if membership.nodes().next().is_some() => None,
            None => self.bootstrap.introduced().get(&from).map(|voter| voter.role),
        };
        let index = stored.log_id().as_ref().map_or(0, |id| id.index);
        (role, index, metrics.current_term.max(self.bootstrap.term()))
    }

    /// The role of an unknown peer, if a voter reported one from a newer membership than `index`.
    fn vouched_role(self: &Arc<Self>, from: u64, index: u64) -> Result<RaftRole, AccessError> {
        self.unknown_peers.look_up(from, index).map_err(|ask| {
            if ask {
                drop(C::spawn(query_voters_about(self.clone(), from, index)));
            }
            AccessError::NotAMember { from, own: self.node.id }
        })
    }

    /// Changes the membership, one change at a time. Continues even if the caller stops waiting, because a change of
    /// voters can have two steps and must not end after the first.
    pub(crate) async fn change(
        self: &Arc<Self>,
        change: ChangeMembers<u64, NodeInfo>,
    ) -> Result<(), MembershipError> {
        if self.changing.swap(true, Ordering::AcqRel) {
            return Err(MembershipError::InProgress);
        }
        let (sender, response) = oneshot::channel();
        let own = self.clone();
        drop(C::spawn(async move {
            // openraft refuses a change until the leader has committed an entry of its own term. If that takes too long,
            // the refusal says so.
            let is_established = |metrics: &RaftMetrics<C>| {
                !metrics.state.is_leader()
                    || metrics.local_committed.is_some_and(|id| id.leader_id == metrics.vote.leader_id)
            };
            drop(own.node.raft.wait(Some(CHANGE_TIMEOUT)).metrics(is_established, "a first commit").await);

            let changed = own.node.raft.change_membership(change, false).await;
            own.changing.store(false, Ordering::Release);
            // the caller may have stopped waiting
            drop(sender.send(changed.map(drop).map_err(|e| MembershipError::Raft(e.to_string()))));
        }));
        match C::timeout(CHANGE_TIMEOUT, response).await {
            Ok(Ok(changed)) => changed,
            Ok(Err(_)) => Err(MembershipError::Stopping),
            Err(_) => Err(MembershipError::InProgress),
        }
    }

    /// Fails while the membership known here could still be lost with its leader.
    pub(super) fn ensure_committed(&self) -> Result<(), MembershipError> {
        let (index, _) = self.node.membership();
        let committed = self.node.raft.metrics().borrow_watched().local_committed.map(|id| id.index);
        if self.changing.load(Ordering::Acquire) || committed < index {
            return Err(MembershipError::InProgress);
        }
        Ok(())
    }

    /// Completes a change of voters whose leader is gone after the first step.
    pub(crate) async fn finish_change(self: &Arc<Self>) -> Result<(), MembershipError> {
        let joint = {
            let metrics = self.node.raft.metrics();
            let metrics = metrics.borrow_watched();
            metrics.membership_config.membership().get_joint_config().len() > 1
        };
        if !joint {
            return Ok(());
        }
        self.change(ChangeMembers::AddVoterIds(BTreeSet::new())).await
    }

    /// On the leader: removes a node.
    pub(crate) async fn remove_as_leader(self: &Arc<Self>, id: u64) -> Result<(), MembershipError> {
        if !self.node.is_leader() {
            return Err(MembershipError::LeaderChanged);
        }
        if id == self.node.id {
            return Err(MembershipError::IsLeader(id));
        }
        self.finish_change().await?;
        let voters = self.node.voters();
        let one = BTreeSet::from([id]);
        if !self.node.members().contains_key(&id) {
            return self.ensure_committed();
        }
        let change = match voters.contains(&id) {
            true if voters.len() == 1 => return Err(MembershipError::LastVoter(id)),
            true => ChangeMembers::RemoveVoters(one),
            false => ChangeMembers::RemoveNodes(one),
        };
        self.change(change).await?;
        self.node.snapshot_sender.forget(id);
        tracing::info!(node = id, "removed from the cluster");
        Ok(())
    }
}

/// Asks the voters about an unknown peer. It may have joined and become leader while this node was away. If this node
/// ignored it, it would never get the missing log. A response counts only if it comes from a newer membership.
async fn query_voters_about<C: TypeConfig, N: Network>(own: Arc<Members<C, N>>, peer: u64, index: u64) {
    let hellos = own.hellos(&own.trusted_voters()).await;
    let newer = hellos.values().filter(|hello| hello.index > index);
    let vouching = newer.filter_map(|hello| Some((hello.index, hello.members.get(&peer)?.role)));
    let vouched = vouching.max_by_key(|(index, _)| *index);
    if vouched.is_none() {
        C::sleep(RESPONSE_TIMEOUT).await;
    }
    own.unknown_peers.record_response(peer, vouched);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_peer_is_accepted_if_a_newer_membership_has_it() {
        let unknown_peers = UnknownPeers::default();
        assert_eq!(unknown_peers.look_up(4, 10), Err(true));
        assert_eq!(unknown_peers.look_up(4, 10), Err(false), "it is being asked about");
        unknown_peers.record_response(4, None);
        assert_eq!(unknown_peers.look_up(4, 10), Err(true));
        unknown_peers.record_response(4, Some((12, RaftRole::Edge)));
        assert_eq!(unknown_peers.look_up(4, 10), Ok(RaftRole::Edge), "and is heard as what it is");
        assert_eq!(
            unknown_peers.look_up(4, 12),
            Err(true),
            "the own membership is as new, and does not know it"
        );
        unknown_peers.record_response(5, Some((99, RaftRole::Voter)));
        assert_eq!(unknown_peers.look_up(5, 10), Err(true), "nobody asked about it");
    }
}
