//! How a node joins a cluster that it did not bootstrap. It asks the leader until it has its allocated role. The leader
//! adds it as a learner, and makes it a voter once it has proved itself (`promotion`).
//!
//! The replicated list of nodes (`registry::cluster::node`) decides who may join. For initial learners the list of
//! initial members does.
//!
//! A new node doesn't trust a peer just because it has a certificate. It was told about some voters, in the list of
//! initial members or when it was added. It listens to the nodes that more than half of them currently call voters.

use super::{
    bootstrap::{InitialMember, ROUND_INTERVAL},
    members::Members,
};
use crate::{
    leadership::{eligibility::Eligibility, probes::large_probe},
    network::{Network, PeerCallError},
    peer::messages::{Hello, JoinRequest, JoinResponse, PeerRequest},
    startup_checks::StartError,
    type_config::{NodeInfo, RaftRole, TypeConfig},
};
use openraft::{ChangeMembers, async_runtime::WatchReceiver, type_config::TypeConfigExt};
use registry::{
    cluster::{
        node,
        node::{Node, NodeRole, NodeState},
    },
    engine::feature_level,
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// How long the leader may take to answer. A change of the membership continues after that.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// How long the leader may take to apply what it has confirmed.
const APPLY_TIMEOUT: Duration = Duration::from_secs(1);
/// When the log first says what the node waits for, and how often after that.
const LOG_AFTER: Duration = Duration::from_secs(2);
const LOG_INTERVAL: Duration = Duration::from_secs(10);

impl<C: TypeConfig, N: Network> Members<C, N> {
    /// Asks for this node's role until it has it.
    pub(crate) async fn join(
        &self,
        own: InitialMember,
        contacts: BTreeMap<u64, String>,
        initial_members: &BTreeMap<u64, InitialMember>,
    ) -> Result<(), StartError> {
        self.bootstrap.set_initial_members(initial_members);
        let has_role = if own.role == RaftRole::Voter {
            self.has_committed_vote()
        } else {
            self.has_role(self.node.id, own.role)
        };
        if self.bootstrap.is_consensus_allowed() && has_role {
            return Ok(());
        }
        let incarnation = self.node.incarnation;
        let release = self.node.release.clone();
        let request = JoinRequest { role: own.role, raft: own.raft, incarnation, release };
        let mut attempt = JoinAttempt {
            members: self,
            request,
            contacts,
            turn: 0,
            leader: None,
            is_learning: false,
            probed: None,
        };
        attempt.run().await
    }
}

struct JoinAttempt<'a, C: TypeConfig, N: Network> {
    members: &'a Members<C, N>,
    request: JoinRequest,
    contacts: BTreeMap<u64, String>,
    turn: usize,
    leader: Option<(u64, String)>,
    is_learning: bool,
    /// The last voter that a large message has reached.
    probed: Option<u64>,
}

/// What one round of requests has come to.
enum Progress {
    Member,
    /// A voter has named the leader.
    Redirected,
    WaitsFor(String),
}

impl<C: TypeConfig, N: Network> JoinAttempt<'_, C, N> {
    async fn run(&mut self) -> Result<(), StartError> {
        let id = self.members.node.id;
        if !self.contacts.keys().any(|contact| *contact != id) {
            return Err(StartError::Config(format!("node {id} knows no other node that it could ask")));
        }

        let mut log_at = C::now() + LOG_AFTER;
        loop {
            let waits_for = match self.round().await? {
                Progress::Member => break,
                Progress::Redirected => continue,
                Progress::WaitsFor(reason) => reason,
            };
            if C::now() >= log_at {
                log_at = C::now() + LOG_INTERVAL;
                tracing::warn!(waits_for, "this node does not have its role in the cluster yet");
            }
            C::sleep(ROUND_INTERVAL).await;
        }

        self.members.bootstrap.allow_consensus();
        tracing::info!(role = %self.request.role, "this node is a member of the cluster");
        Ok(())
    }

    async fn round(&mut self) -> Result<Progress, StartError> {
        let members = self.members;
        let id = members.node.id;
        // The leader may be gone before it has answered. If this node succeeds it, nobody ever will.
        if members.has_committed_vote() {
            return Ok(Progress::Member);
        }

        if members.node.members().is_empty() && self.leader.is_none() {
            self.discover_voters().await?;
        }
        let Some((to, at)) = self.next() else {
            let voters: Vec<_> = self.contacts.keys().collect();
            return Ok(Progress::WaitsFor(format!(
                "more than half of the voters {voters:?} must say who belongs to the cluster"
            )));
        };

        let waits_for = match self.request_join(to, &at).await {
            Ok(JoinResponse::Member) => return Ok(Progress::Member),
            Ok(JoinResponse::Learning { behind }) => {
                members.bootstrap.allow_consensus();
                if !std::mem::replace(&mut self.is_learning, true) {
                    tracing::info!(leader = to, behind, "added to the cluster; catching up");
                }
                self.leader = Some((to, at));
                format!(
                    "this node lacks {behind} entries of node {to}, which must be able to connect to {}",
                    self.request.raft
                )
            }
            Ok(JoinResponse::NotLeader(leader)) => {
                let is_news = leader.is_some() && self.leader != leader;
                self.leader = leader.filter(|(leader, _)| *leader != id);
                if is_news && self.leader.is_some() {
                    return Ok(Progress::Redirected);
                }
                format!("node {to} does not lead and knows no leader that answers")
            }
            Ok(JoinResponse::Later(reason)) => reason,
            Ok(JoinResponse::LogLost) => return Err(StartError::LogLost { id, known_by: Some(to) }),
            Ok(JoinResponse::Removed) => return Err(StartError::Removed { id }),
            Ok(JoinResponse::Refused(reason)) => return Err(StartError::NotAdmitted { id, reason }),
            Err(error) => {
                self.leader = None;
                format!("node {to} at {at}: {error}")
            }
        };
        Ok(Progress::WaitsFor(waits_for))
    }

    /// Whom to ask next: the leader that a voter named, otherwise one voter after the other.
    fn next(&mut self) -> Option<(u64, String)> {
        if self.leader.is_some() {
            return self.leader.clone();
        }
        let voters = self.members.trusted_voters();
        self.turn += 1;
        let (id, voter) = voters.iter().nth(self.turn % voters.len().max(1))?;
        Some((*id, voter.raft.clone()))
    }

    /// Asks the voters that this node was told about who votes now.
    async fn discover_voters(&self) -> Result<(), StartError> {
        let members = self.members;
        let named = self.contacts.iter().filter(|(id, _)| **id != members.node.id);
        let named: BTreeMap<u64, NodeInfo> =
            named.map(|(id, at)| (*id, NodeInfo { raft: at.clone(), ..NodeInfo::default() })).collect();
        let mut hellos = members.hellos(&named).await;

        // They may have moved since the invitation.
        let mut moved = BTreeMap::new();
        for (id, at) in members.configured_voters.get().into_iter().flatten() {
            if !hellos.contains_key(id) && named.get(id).is_some_and(|voter| voter.raft != *at) {
                moved.insert(*id, NodeInfo { raft: at.clone(), ..NodeInfo::default() });
            }
        }
        hellos.extend(members.hellos(&moved).await);

        let all: Vec<Hello> = hellos.values().cloned().collect();
        let Some((voters, term)) = agreed_voters(named.len(), &all) else { return Ok(()) };

        hellos.retain(|id, _| voters.contains_key(id));
        members.bootstrap.introduce(voters, term);

        // A stored membership of 0.7.0 can have a voter without any entry. No leader can admit it again without its vote.
        if self.request.role == RaftRole::Voter
            && is_own_log_listed(members.node.id, self.request.incarnation, &hellos)?
        {
            members.bootstrap.allow_consensus();
        }
        Ok(())
    }

    async fn request_join(&mut self, to: u64, at: &str) -> Result<JoinResponse, PeerCallError> {
        let node = &self.members.node;
        let there = NodeInfo { raft: at.to_owned(), ..NodeInfo::default() };

        // The leader can test only its own direction. A refusal has arrived, and so passes.
        let may_be_promoted =
            self.request.role == RaftRole::Voter && self.members.bootstrap.is_consensus_allowed();
        if may_be_promoted && self.probed != Some(to) {
            match large_probe(node, to, &there).await {
                Ok(_) | Err(PeerCallError::Refused(_)) => self.probed = Some(to),
                Err(PeerCallError::Lost(_)) => {
                    return Err(PeerCallError::Lost("a large message was lost; check the link's MTU".into()));
                }
                Err(error) => return Err(error),
            }
        }
        node.call_at(to, &there, &PeerRequest::Join(self.request.clone()), RESPONSE_TIMEOUT).await
    }
}

/// Whether voters list node `id` with this log. An empty log may have replaced a lost one, and then must never vote.
fn is_own_log_listed(id: u64, incarnation: u128, hellos: &BTreeMap<u64, Hello>) -> Result<bool, StartError> {
    let mut is_listed = false;
    for (voter, hello) in hellos {
        let Some(member) = hello.members.get(&id) else { continue };
        if member.incarnation != incarnation {
            return Err(StartError::LogLost { id, known_by: Some(*voter) });
        }
        is_listed = true;
    }
    Ok(is_listed)
}

/// The nodes that more than half of the `named` voters call a voter, and a term that at least one honest voter has
/// reached. So an edge, or a few removed nodes, can't present themselves as voters or inject a high term.
fn agreed_voters(named: usize, hellos: &[Hello]) -> Option<(BTreeMap<u64, NodeInfo>, u64)> {
    let mut counts: BTreeMap<(u64, &str), usize> = BTreeMap::new();
    for (id, member) in hellos.iter().flat_map(|hello| &hello.members) {
        if member.role == RaftRole::Voter {
            *counts.entry((*id, member.raft.as_str())).or_default() += 1;
        }
    }
    let agreed = counts.into_iter().filter(|(_, count)| *count > named / 2);
    let voters: BTreeMap<u64, NodeInfo> = agreed
        .map(|((id, raft), _)| (id, NodeInfo { raft: raft.to_owned(), ..NodeInfo::default() }))
        .collect();
    let mut terms: Vec<u64> = hellos.iter().map(|hello| hello.term).collect();
    terms.sort_unstable_by(|a, b| b.cmp(a));
    // skip the highest terms, as many as a minority could have invented
    let term = terms.get(named.saturating_sub(1) / 2)?;
    (!voters.is_empty()).then_some((voters, *term))
}

impl<C: TypeConfig, N: Network> Members<C, N> {
    /// Whether a node has this role, according to the membership known here.
    fn has_role(&self, id: u64, role: RaftRole) -> bool {
        let metrics = self.node.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let votes = membership.get_joint_config().iter().all(|config| config.contains(&id));
        membership.get_node(&id).is_some() && (role != RaftRole::Voter || votes)
    }

    /// Whether this node votes for good. A promotion that is lost with its leader must be asked for again.
    fn has_committed_vote(&self) -> bool {
        self.has_role(self.node.id, RaftRole::Voter) && self.ensure_committed().is_ok()
    }

    /// Answers a node that wants to join.
    pub(crate) async fn admit(
        self: &Arc<Self>,
        from: u64,
        request: JoinRequest,
        eligibility: &Eligibility<C, N>,
    ) -> JoinResponse {
        if self.is_removed(from) {
            return JoinResponse::Removed;
        }
        if !self.node.is_leader() {
            return JoinResponse::NotLeader(self.node.leader().map(|(id, leader)| (id, leader.raft)));
        }

        // answer only while this node really leads, and with the newest state
        let Some(index) = self.node.read_index_for_peer(None).await else {
            return JoinResponse::NotLeader(None);
        };
        if !matches!(C::timeout(APPLY_TIMEOUT, self.node.progress.wait(index)).await, Ok(Ok(()))) {
            return JoinResponse::Later("the leader has not applied its whole log yet".into());
        }

        match feature_level::current(&self.node.store.view()) {
            Ok(level) => {
                if let Some(reason) = request.release.unsupported_reason(level) {
                    return JoinResponse::Refused(reason);
                }
            }
            Err(error) => return JoinResponse::Later(error.to_string()),
        }

        match self.node.members().remove(&from) {
            Some(member) if member.incarnation != request.incarnation => JoinResponse::LogLost,
            Some(member) if !self.has_role(from, member.role) => self.promote(from, eligibility).await,
            Some(_) => match self.ensure_committed() {
                Ok(()) => JoinResponse::Member,
                Err(error) => JoinResponse::Later(error.to_string()),
            },
            None => match self.may_join(from, request.role) {
                Ok(()) => self.add_learner(from, request).await,
                Err(refusal) => refusal,
            },
        }
    }

    /// Whether a node may join, according to the replicated list of nodes or the list of initial members.
    fn may_join(&self, id: u64, role: RaftRole) -> Result<(), JoinResponse> {
        let known = match node::find(&self.node.store.view(), id) {
            Ok(known) => known,
            Err(error) => return Err(JoinResponse::Later(error.to_string())),
        };
        match known {
            Some(Node { state: NodeState::Removed, .. }) => Err(JoinResponse::Removed),
            Some(Node { role: allocated, .. }) if RaftRole::from(allocated) == role => Ok(()),
            Some(Node { role: allocated, .. }) => {
                Err(JoinResponse::Refused(format!("it was allocated as {allocated}, not as {role}")))
            }
            // A refusal would end the node that asks.
            None if !self.bootstrap.has_initial_members() => {
                Err(JoinResponse::Later("the leader is still starting".into()))
            }
            None if role != RaftRole::Voter && self.bootstrap.listed_role(id) == Some(role) => Ok(()),
            None => {
                Err(JoinResponse::Refused("the cluster has no such node; `cluster add-node` adds one".into()))
            }
        }
    }

    async fn add_learner(self: &Arc<Self>, id: u64, request: JoinRequest) -> JoinResponse {
        let JoinRequest { role, raft, incarnation, .. } = request;
        let at = raft.clone();
        let nodes = BTreeMap::from([(id, NodeInfo { role, incarnation, raft })]);
        match self.change(ChangeMembers::AddNodes(nodes)).await {
            Ok(()) => {
                tracing::info!(node = id, %role, at, "added to the cluster");
                if role == RaftRole::Voter {
                    JoinResponse::Learning { behind: self.node.last_log() }
                } else {
                    JoinResponse::Member
                }
            }
            Err(error) => JoinResponse::Later(error.to_string()),
        }
    }
}

impl From<NodeRole> for RaftRole {
    fn from(role: NodeRole) -> RaftRole {
        match role {
            NodeRole::Voter => RaftRole::Voter,
            NodeRole::Standby => RaftRole::Standby,
            NodeRole::Edge => RaftRole::Edge,
        }
    }
}

impl From<RaftRole> for NodeRole {
    fn from(role: RaftRole) -> NodeRole {
        match role {
            RaftRole::Voter => NodeRole::Voter,
            RaftRole::Standby => NodeRole::Standby,
            RaftRole::Edge => NodeRole::Edge,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::Timestamp;

    fn at(port: u16) -> String {
        format!("127.0.0.1:{port}")
    }

    /// What a node with these members reports.
    fn hello(term: u64, members: &[(u64, RaftRole, u16)]) -> Hello {
        let member = |(id, role, port): &(u64, RaftRole, u16)| {
            (*id, NodeInfo { role: *role, raft: at(*port), ..NodeInfo::default() })
        };
        Hello {
            incarnation: 1,
            wall: Timestamp(0),
            initial_members: None,
            members: members.iter().map(member).collect(),
            index: 9,
            term,
            is_removed: false,
        }
    }

    #[test]
    fn a_new_node_listens_to_voters_that_more_than_half_confirm() {
        let honest = || hello(7, &[(1, RaftRole::Voter, 1), (2, RaftRole::Voter, 2), (4, RaftRole::Edge, 4)]);
        // it was removed, or it cooperates with the edge
        let forged =
            hello(u64::MAX, &[(3, RaftRole::Voter, 3), (4, RaftRole::Voter, 4), (1, RaftRole::Voter, 66)]);
        let (voters, term) = agreed_voters(3, &[honest(), forged, honest()]).unwrap();
        let listened: Vec<_> = voters.iter().map(|(id, voter)| (*id, voter.raft.clone())).collect();
        assert_eq!((listened, term), (vec![(1, at(1)), (2, at(2))], 7));
    }

    #[test]
    fn an_empty_log_votes_only_if_the_voters_list_its_incarnation() {
        let hellos = BTreeMap::from([(1, hello(7, &[(1, RaftRole::Voter, 1), (2, RaftRole::Voter, 2)]))]);
        let listed = NodeInfo::default().incarnation;
        assert!(is_own_log_listed(2, listed, &hellos).unwrap());
        assert!(!is_own_log_listed(3, listed, &hellos).unwrap());
        let lost = is_own_log_listed(2, listed + 1, &hellos);
        assert!(matches!(lost, Err(StartError::LogLost { id: 2, known_by: Some(1) })), "{lost:?}");
    }

    #[test]
    fn a_new_node_waits_for_more_than_half_of_the_answers() {
        let one = || hello(7, &[(1, RaftRole::Voter, 1)]);
        assert!(agreed_voters(3, &[]).is_none());
        assert!(agreed_voters(3, &[one()]).is_none());
        assert!(agreed_voters(2, &[one()]).is_none());
        assert!(agreed_voters(2, &[one(), hello(0, &[])]).is_none(), "it knows of no founding");
        assert!(agreed_voters(1, &[one()]).is_some());
        assert!(agreed_voters(3, &[one(), one()]).is_some());
    }
}
