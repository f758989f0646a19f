//! Bootstraps a cluster. The initial voters exchange the incarnations of their logs; then each initializes with the
//! same list of members. A voter without a log never joins a cluster that is already bootstrapped.
//!
//! Until this is settled, a node takes no part in consensus. It may have lost its log, and then its vote could
//! contradict an earlier one. For learners see `join`.

use crate::{
    clock_trust::{SKEW_MAX_MS, ahead_ms},
    network::{Network, PeerCallError},
    peer::messages::{Hello, PeerRequest},
    shared_node_state::Node,
    startup_checks::StartError,
    type_config::{NodeInfo, RaftRole, TypeConfig},
};
use futures_util::future::join_all;
use openraft::{async_runtime::WatchReceiver, type_config::TypeConfigExt};
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
    time::Duration,
};

/// Pause between two rounds of requests.
pub(crate) const ROUND_INTERVAL: Duration = Duration::from_millis(200);
/// The log says whom the bootstrap waits for, once in this many rounds. The first rounds are silent.
const LOG_EVERY: u64 = 50;
const LOG_AT: u64 = 10;
/// How long one initial member may take to answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// An initial member as listed in `cluster.toml`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitialMember {
    pub role: RaftRole,
    /// `HOST:PORT`
    pub raft: String,
}

impl InitialMember {
    /// As a member whose log is not known yet.
    fn node_info(&self) -> NodeInfo {
        NodeInfo { role: self.role, incarnation: 0, raft: self.raft.clone() }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Bootstrap {
    /// The log is certainly this node's own, so it can vote and acknowledge.
    consensus_allowed: AtomicBool,
    /// The cluster's term when this node first heard of it.
    term: AtomicU64,
    known: Mutex<BootstrapState>,
}

#[derive(Debug, Default)]
struct BootstrapState {
    /// The members that this process initialized consensus with.
    members: Option<BTreeMap<u64, NodeInfo>>,
    /// All listed initial members.
    initial_members: BTreeMap<u64, InitialMember>,
    /// The voters that this node was told about. It listens to them until its own log has a membership.
    introduced: BTreeMap<u64, NodeInfo>,
}

impl Bootstrap {
    /// Lets the node vote and acknowledge entries. Call it only once the log is certainly this node's own.
    pub(crate) fn allow_consensus(&self) {
        self.consensus_allowed.store(true, Ordering::Release);
    }

    pub(crate) fn is_consensus_allowed(&self) -> bool {
        self.consensus_allowed.load(Ordering::Acquire)
    }

    /// Stores the list of initial members.
    pub(crate) fn set_initial_members(&self, initial_members: &BTreeMap<u64, InitialMember>) {
        self.known.lock().initial_members.clone_from(initial_members);
    }

    /// Makes the node listen to these voters, and to terms near this one, until its own log has a membership.
    pub(crate) fn introduce(&self, voters: BTreeMap<u64, NodeInfo>, term: u64) {
        self.known.lock().introduced = voters;
        self.term.store(term, Ordering::Release);
    }

    pub(crate) fn introduced(&self) -> BTreeMap<u64, NodeInfo> {
        self.known.lock().introduced.clone()
    }

    pub(crate) fn term(&self) -> u64 {
        self.term.load(Ordering::Acquire)
    }

    /// The list is never empty, but a node with a log can lead before its start has stored it.
    pub(crate) fn has_initial_members(&self) -> bool {
        !self.known.lock().initial_members.is_empty()
    }

    /// The role that a node has in the list of initial members.
    pub(crate) fn listed_role(&self, id: u64) -> Option<RaftRole> {
        self.known.lock().initial_members.get(&id).map(|member| member.role)
    }

    /// What `node` tells `requester` about itself.
    pub(crate) fn hello<C: TypeConfig, N: Network>(&self, node: &Node<C, N>, requester: u64) -> Hello {
        let (index, members) = node.membership();
        // the log's first entry is the bootstrap itself
        let initial =
            self.known.lock().members.clone().or_else(|| (index == Some(0)).then(|| members.clone()));
        let gone = !members.contains_key(&requester) && node.is_removed(requester);
        let term = node.raft.metrics().borrow_watched().current_term;
        Hello {
            incarnation: node.incarnation,
            wall: node.wall_clock(),
            initial_members: initial,
            members,
            index: index.unwrap_or(0),
            term,
            is_removed: gone,
        }
    }

    /// Bootstraps the cluster with the other initial voters. Waits for them as long as it takes. Returns at once if the
    /// node has its log.
    pub(crate) async fn run<C: TypeConfig, N: Network>(
        &self,
        node: &Node<C, N>,
        voters: &BTreeMap<u64, InitialMember>,
    ) -> Result<(), StartError> {
        if self.is_consensus_allowed() {
            return Ok(());
        }

        self.introduce(voters.iter().map(|(id, member)| (*id, member.node_info())).collect(), 0);
        let mut rounds = 0_u64;
        loop {
            rounds += 1;
            match poll_voters(node, voters, rounds % LOG_EVERY == LOG_AT).await? {
                RoundOutcome::Wait => C::sleep(ROUND_INTERVAL).await,
                RoundOutcome::AlreadyMember => {
                    self.allow_consensus();
                    return Ok(());
                }
                RoundOutcome::Initialize(members) => {
                    self.known.lock().members = Some(members.clone());
                    node.raft.initialize(members).await.map_err(|e| StartError::Raft(e.to_string()))?;
                    self.allow_consensus();
                    return Ok(());
                }
            }
        }
    }
}

/// The result of one round of requests.
enum RoundOutcome {
    /// An initial member is silent, and nobody reports that the cluster is bootstrapped.
    Wait,
    /// These are the members: all initial voters answered and none is bootstrapped, or one was bootstrapped with them.
    Initialize(BTreeMap<u64, NodeInfo>),
    /// The cluster is bootstrapped and this log belongs to it. The leader sends what is missing.
    AlreadyMember,
}

/// Asks every other initial voter once. If `should_log` is set, logs whom it waits for.
async fn poll_voters<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    voters: &BTreeMap<u64, InitialMember>,
    should_log: bool,
) -> Result<RoundOutcome, StartError> {
    let others = voters.iter().filter(|(id, _)| **id != node.id);
    let asked =
        others.map(|(id, member)| async move { (*id, member, request_hello(node, *id, member).await) });
    let responses = join_all(asked).await;

    // One voter's response can decide the round, even if others did not respond.
    for (id, _, response) in &responses {
        if let Ok(hello) = response
            && let Some(round) = decide_from_hello(node, *id, hello)?
        {
            return Ok(round);
        }
    }

    // The first membership lists the incarnation of every voter, so all of them must respond.
    let raft = voters[&node.id].raft.clone();
    let own = NodeInfo { role: RaftRole::Voter, incarnation: node.incarnation, raft };
    let mut members = BTreeMap::from([(node.id, own)]);
    for (id, member, response) in responses {
        match response {
            Ok(hello) if ahead_ms(hello.wall, node.wall_clock()).abs() > SKEW_MAX_MS => {
                if should_log {
                    let by_ms = ahead_ms(hello.wall, node.wall_clock());
                    tracing::warn!(
                        peer = id,
                        by_ms,
                        "bootstrap is waiting because the clocks differ: correct them"
                    );
                }
                return Ok(RoundOutcome::Wait);
            }
            Ok(hello) => {
                let incarnation = hello.incarnation;
                let raft = member.raft.clone();
                members.insert(id, NodeInfo { role: RaftRole::Voter, incarnation, raft });
            }
            Err(error) => {
                if should_log {
                    tracing::warn!(peer = id, at = %member.raft, %error, "bootstrap is waiting for a voter");
                }
                return Ok(RoundOutcome::Wait);
            }
        }
    }

    Ok(RoundOutcome::Initialize(members))
}

/// What a single answer decides. Fails if the cluster removed this node, or knows it with another log.
fn decide_from_hello<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    peer: u64,
    hello: &Hello,
) -> Result<Option<RoundOutcome>, StartError> {
    if hello.is_removed {
        return Err(StartError::Removed { id: node.id });
    }
    let known = if hello.members.is_empty() { hello.initial_members.as_ref() } else { Some(&hello.members) };
    let Some(known) = known else { return Ok(None) };
    if known.get(&node.id).is_none_or(|me| me.incarnation != node.incarnation) {
        return Err(StartError::LogLost { id: node.id, known_by: Some(peer) });
    }
    Ok(Some(hello.initial_members.clone().map_or(RoundOutcome::AlreadyMember, RoundOutcome::Initialize)))
}

async fn request_hello<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    id: u64,
    member: &InitialMember,
) -> Result<Hello, PeerCallError> {
    let asked = node.call_at(id, &member.node_info(), &PeerRequest::Hello, RESPONSE_TIMEOUT).await;
    asked.inspect_err(|error| tracing::debug!(peer = id, %error, "an initial voter has not responded yet"))
}
