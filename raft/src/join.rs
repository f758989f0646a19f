//! How a node joins a cluster that it did not found. It asks the leader until it has its allocated role. The leader
//! adds it as a learner, and makes it a voter once it has caught up.
//!
//! The replicated list of nodes (`registry::node`) decides who may join. For founding learners the list of founders
//! does.
//!
//! A new node doesn't trust a peer just because it has a certificate. It was told about some voters, in the list of
//! founders or when it was added. It listens to the nodes that more than half of them currently call voters.

use crate::{
    founding::{Founder, ROUND},
    membership::Members,
    net::{CallError, Net},
    start::StartError,
    types::{Cx, NodeInfo, Role},
    wire::{Hello, Joined, Request, Seat},
};
use openraft::{ChangeMembers, async_runtime::WatchReceiver, type_config::TypeConfigExt};
use registry::{
    level,
    node::{self, Node, NodeRole, NodeState},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// How long the leader may take to answer. A change of the membership continues after that.
const ANSWER: Duration = Duration::from_secs(2);
/// How long the leader may take to apply what it has confirmed.
const APPLY: Duration = Duration::from_secs(1);
/// A learner becomes a voter when it lacks no more entries than this.
const NEAR: u64 = 1_000;
/// The log says what the node waits for, once in this many rounds.
const LOG_EVERY: u64 = 50;
const LOG_AT: u64 = 10;

impl<C: Cx, N: Net> Members<C, N> {
    /// Asks for this node's role until it has it.
    pub(crate) async fn join(
        &self,
        own: Founder,
        contacts: BTreeMap<u64, String>,
        founders: &BTreeMap<u64, Founder>,
    ) -> Result<(), StartError> {
        self.founding.list(founders);
        if self.founding.is_settled() && self.is_seated(self.node.id, own.role) {
            return Ok(());
        }
        let (incarnation, release) = (self.node.incarnation, self.node.release.clone());
        let seat = Seat { role: own.role, raft: own.raft, incarnation, release };
        let mut joining = Joining { members: self, seat, contacts, turn: 0, leader: None };
        joining.run().await
    }
}

struct Joining<'a, C: Cx, N: Net> {
    members: &'a Members<C, N>,
    seat: Seat,
    contacts: BTreeMap<u64, String>,
    turn: usize,
    leader: Option<(u64, String)>,
}

impl<C: Cx, N: Net> Joining<'_, C, N> {
    async fn run(&mut self) -> Result<(), StartError> {
        let founding = &self.members.founding;
        let id = self.members.node.id;
        let (mut rounds, mut learns) = (0_u64, false);
        if !self.contacts.keys().any(|contact| *contact != id) {
            return Err(StartError::Config(format!("node {id} knows no other node that it could ask")));
        }
        loop {
            rounds += 1;
            let (to, at) = self.next().await;
            let waits_for = match self.ask(to, &at).await {
                Ok(Joined::Member) => {
                    founding.settle();
                    tracing::info!(role = %self.seat.role, "this node is a member of the cluster");
                    return Ok(());
                }
                Ok(Joined::Learning { behind }) => {
                    founding.settle();
                    if !learns {
                        tracing::info!(leader = to, behind, "added to the cluster; catching up");
                    }
                    learns = true;
                    self.leader = Some((to, at));
                    format!("this node lacks {behind} entries of node {to}")
                }
                Ok(Joined::NotLeader(leader)) => {
                    let known = leader.is_some() && self.leader != leader;
                    self.leader = leader;
                    if known {
                        continue;
                    }
                    format!("node {to} does not lead and knows no leader that answers")
                }
                Ok(Joined::Later(why)) => why,
                Ok(Joined::Forgotten) => return Err(StartError::Forgotten { id, known_by: Some(to) }),
                Ok(Joined::Removed) => return Err(StartError::Removed { id }),
                Ok(Joined::Refused(why)) => return Err(StartError::NotAdmitted { id, why }),
                Err(error) => {
                    self.leader = None;
                    format!("node {to} at {at}: {error}")
                }
            };
            if rounds % LOG_EVERY == LOG_AT {
                tracing::warn!(waits_for, "this node does not have its role in the cluster yet");
            }
            C::sleep(ROUND).await;
        }
    }

    /// Whom to ask next: the leader that a voter named, otherwise one voter after the other.
    async fn next(&mut self) -> (u64, String) {
        let members = self.members;
        if let Some(leader) = self.leader.as_ref().filter(|(id, _)| *id != members.node.id) {
            return leader.clone();
        }
        let mut rounds = 0_u64;
        loop {
            if members.node.members().is_empty() {
                self.look_around().await;
            }
            let voters = members.known_voters();
            self.turn += 1;
            if let Some((id, voter)) = voters.iter().nth(self.turn % voters.len().max(1)) {
                return (*id, voter.raft.clone());
            }
            rounds += 1;
            if rounds % LOG_EVERY == LOG_AT {
                let voters: Vec<_> = self.contacts.keys().collect();
                tracing::warn!(
                    ?voters,
                    "waiting for more than half of these voters to say who belongs to the cluster"
                );
            }
            C::sleep(ROUND).await;
        }
    }

    /// Asks the voters that this node was told about who votes now.
    async fn look_around(&self) {
        let members = self.members;
        let named = self.contacts.iter().filter(|(id, _)| **id != members.node.id);
        let named: BTreeMap<u64, NodeInfo> =
            named.map(|(id, at)| (*id, NodeInfo { raft: at.clone(), ..NodeInfo::default() })).collect();
        let hellos: Vec<Hello> = members.hellos(&named).await.into_values().collect();
        if let Some((voters, term)) = introduction(named.len(), &hellos) {
            members.founding.introduce(voters, term);
        }
    }

    async fn ask(&self, to: u64, at: &str) -> Result<Joined, CallError> {
        let there = NodeInfo { raft: at.to_owned(), ..NodeInfo::default() };
        self.members.node.ask_at(to, &there, &Request::Join(self.seat.clone()), ANSWER).await
    }
}

/// The nodes that more than half of the `named` voters call a voter, and a term that at least one honest voter has
/// reached. So an edge, or a few removed nodes, can't present themselves as voters or inject a high term.
fn introduction(named: usize, hellos: &[Hello]) -> Option<(BTreeMap<u64, NodeInfo>, u64)> {
    let mut counts: BTreeMap<(u64, &str), usize> = BTreeMap::new();
    for (id, member) in hellos.iter().flat_map(|hello| &hello.members) {
        if member.role == Role::Voter {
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

impl<C: Cx, N: Net> Members<C, N> {
    /// Whether a node has this role, according to the membership known here.
    fn is_seated(&self, id: u64, role: Role) -> bool {
        let metrics = self.node.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let votes = membership.get_joint_config().iter().all(|config| config.contains(&id));
        membership.get_node(&id).is_some() && (role != Role::Voter || votes)
    }

    /// Answers a node that wants to join.
    pub(crate) async fn admit(self: &Arc<Self>, from: u64, seat: Seat) -> Joined {
        if self.is_gone(from) {
            return Joined::Removed;
        }
        if !self.node.leads() {
            return Joined::NotLeader(self.node.leader().map(|(id, leader)| (id, leader.raft)));
        }
        // answer only while this node really leads, and with the newest state
        let Some(index) = self.node.read_index_for_peer(None).await else {
            return Joined::NotLeader(None);
        };
        if !matches!(C::timeout(APPLY, self.node.progress.wait(index)).await, Ok(Ok(()))) {
            return Joined::Later("the leader has not applied its whole log yet".into());
        }
        match level::of(&self.node.store.view()) {
            Ok(level) => {
                if let Some(why) = seat.release.lacks(level) {
                    return Joined::Refused(why);
                }
            }
            Err(fault) => return Joined::Later(fault.to_string()),
        }
        match self.node.members().remove(&from) {
            Some(member) if member.incarnation != seat.incarnation => Joined::Forgotten,
            Some(member) => self.advance(from, member.role).await,
            None => match self.may_join(from, seat.role) {
                Ok(()) => self.take_in(from, seat).await,
                Err(no) => no,
            },
        }
    }

    /// Whether a node may join, according to the replicated list of nodes or the list of founders.
    fn may_join(&self, id: u64, role: Role) -> Result<(), Joined> {
        let known = match node::find(&self.node.store.view(), id) {
            Ok(known) => known,
            Err(fault) => return Err(Joined::Later(fault.to_string())),
        };
        match known {
            Some(Node { state: NodeState::Removed, .. }) => Err(Joined::Removed),
            Some(Node { role: allocated, .. }) if Role::from(allocated) == role => Ok(()),
            Some(Node { role: allocated, .. }) => {
                Err(Joined::Refused(format!("it was allocated as {allocated}, not as {role}")))
            }
            None if role != Role::Voter && self.founding.listed(id) == Some(role) => Ok(()),
            None => Err(Joined::Refused("the cluster has no such node; `cluster add-node` adds one".into())),
        }
    }

    async fn take_in(self: &Arc<Self>, id: u64, seat: Seat) -> Joined {
        let Seat { role, raft, incarnation, .. } = seat;
        let at = raft.clone();
        let nodes = BTreeMap::from([(id, NodeInfo { role, incarnation, raft })]);
        match self.change(ChangeMembers::AddNodes(nodes)).await {
            Ok(()) => {
                tracing::info!(node = id, %role, at, "added to the cluster");
                if role == Role::Voter {
                    Joined::Learning { behind: self.node.last_log() }
                } else {
                    Joined::Member
                }
            }
            Err(why) => Joined::Later(why),
        }
    }

    /// Makes a learner a voter, if that is its role and it has caught up.
    async fn advance(self: &Arc<Self>, id: u64, role: Role) -> Joined {
        if self.is_seated(id, role) {
            return Joined::Member;
        }
        if let Err(why) = self.finish_change().await {
            return Joined::Later(why);
        }
        let behind = self.node.last_log().saturating_sub(self.node.matched(id));
        if behind > NEAR {
            return Joined::Learning { behind };
        }
        match self.change(ChangeMembers::AddVoterIds(BTreeSet::from([id]))).await {
            Ok(()) => {
                tracing::info!(node = id, "caught up; votes from now on");
                Joined::Member
            }
            Err(why) => Joined::Later(why),
        }
    }
}

impl From<NodeRole> for Role {
    fn from(role: NodeRole) -> Role {
        match role {
            NodeRole::Voter => Role::Voter,
            NodeRole::Standby => Role::Standby,
            NodeRole::Edge => Role::Edge,
        }
    }
}

impl From<Role> for NodeRole {
    fn from(role: Role) -> NodeRole {
        match role {
            Role::Voter => NodeRole::Voter,
            Role::Standby => NodeRole::Standby,
            Role::Edge => NodeRole::Edge,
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
    fn hello(term: u64, members: &[(u64, Role, u16)]) -> Hello {
        let member = |(id, role, port): &(u64, Role, u16)| {
            (*id, NodeInfo { role: *role, raft: at(*port), ..NodeInfo::default() })
        };
        Hello {
            incarnation: 1,
            wall: Timestamp(0),
            founded: None,
            members: members.iter().map(member).collect(),
            index: 9,
            term,
            gone: false,
        }
    }

    #[test]
    fn a_new_node_listens_to_voters_that_more_than_half_confirm() {
        let honest = || hello(7, &[(1, Role::Voter, 1), (2, Role::Voter, 2), (4, Role::Edge, 4)]);
        // it was removed, or it cooperates with the edge
        let liar = hello(u64::MAX, &[(3, Role::Voter, 3), (4, Role::Voter, 4), (1, Role::Voter, 66)]);
        let (voters, term) = introduction(3, &[honest(), liar, honest()]).unwrap();
        let listened: Vec<_> = voters.iter().map(|(id, voter)| (*id, voter.raft.clone())).collect();
        assert_eq!((listened, term), (vec![(1, at(1)), (2, at(2))], 7));
    }

    #[test]
    fn a_new_node_waits_for_more_than_half_of_the_answers() {
        let one = || hello(7, &[(1, Role::Voter, 1)]);
        assert!(introduction(3, &[]).is_none());
        assert!(introduction(3, &[one()]).is_none());
        assert!(introduction(2, &[one()]).is_none());
        assert!(introduction(2, &[one(), hello(0, &[])]).is_none(), "it knows of no founding");
        assert!(introduction(1, &[one()]).is_some());
        assert!(introduction(3, &[one(), one()]).is_some());
    }
}
