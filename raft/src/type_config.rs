//! openraft's type configuration. The types are spelled out so that log and state don't depend on the runtime.

use openraft::{ChangeMembers, RaftTypeConfig, declare_raft_types};
use registry::{Outcome, StampedRequest};
use serde::{Deserialize, Serialize};
use std::fmt;
use words::words;

declare_raft_types!(
    /// For production: tokio and real time.
    pub LiveConfig: D = StampedRequest, R = AppliedOutcome, NodeId = u64, Node = NodeInfo, AsyncRuntime = openraft_rt_tokio::TokioRuntime
);

pub(crate) type Leader = openraft::impls::leader_id_adv::LeaderId<u64, u64>;
pub(crate) type LogId = openraft::LogId<Leader>;
pub(crate) type Vote = openraft::impls::Vote<Leader>;
pub(crate) type MemberSet = openraft::Membership<u64, NodeInfo>;
pub(crate) type Payload = openraft::EntryPayload<StampedRequest, MemberSet>;
pub(crate) type RaftEntry = openraft::Entry<Leader, Payload>;
pub(crate) type Membership = openraft::StoredMembership<Leader, MemberSet>;
pub(crate) type Meta = openraft::SnapshotMeta<Leader, MemberSet>;

/// Any configuration that this crate supports. Only the runtime can vary.
pub trait TypeConfig:
    RaftTypeConfig<
        D = StampedRequest,
        R = AppliedOutcome,
        NodeId = u64,
        Node = NodeInfo,
        Term = u64,
        LeaderId = Leader,
        Vote = Vote,
        Membership = MemberSet,
        MembershipEdit = ChangeMembers<u64, NodeInfo>,
        Payload = Payload,
        Entry = RaftEntry,
    >
{
}

impl<T> TypeConfig for T where
    T: RaftTypeConfig<
            D = StampedRequest,
            R = AppliedOutcome,
            NodeId = u64,
            Node = NodeInfo,
            Term = u64,
            LeaderId = Leader,
            Vote = Vote,
            Membership = MemberSet,
            MembershipEdit = ChangeMembers<u64, NodeInfo>,
            Payload = Payload,
            Entry = RaftEntry,
        >
{
}

/// The outcome of applying an entry. `None` for openraft's own entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppliedOutcome(pub Option<Outcome>);

impl fmt::Display for AppliedOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_some() { "applied" } else { "blank" })
    }
}

words! {
    #[derive(Default, Serialize, Deserialize)]
    pub enum RaftRole {
        /// Votes and can lead.
        #[default]
        Voter = "voter",
        /// Gets all data and has the keys. Can become a voter.
        Standby = "standby",
        /// Gets all data but has no keys. Answers public requests.
        Edge = "edge",
    }
}

/// A member, as stored in the replicated membership.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeInfo {
    pub role: RaftRole,
    /// A random number from when the node's log was created. A node that lost its log counts as another node.
    pub incarnation: u128,
    /// Where other nodes reach it: `HOST:PORT`, an IP address or a name.
    pub raft: String,
}

impl Default for NodeInfo {
    fn default() -> Self {
        NodeInfo { role: RaftRole::Voter, incarnation: 0, raft: "127.0.0.1:0".to_owned() }
    }
}

impl fmt::Display for NodeInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}", self.role, self.raft)
    }
}
