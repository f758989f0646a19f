//! openraft's type configuration. The types are spelled out so that log and state don't depend on the runtime.

use openraft::{ChangeMembers, RaftTypeConfig, declare_raft_types, entry::RaftPayload};
use registry::{Outcome, StampedRequest, SvTrid, Timestamp, public::PublicChanges};
use serde::{Deserialize, Serialize};
use std::{fmt, sync::Arc};
use words::words;

declare_raft_types!(
    /// For production: tokio and real time.
    pub LiveConfig: D = StampedRequest, R = AppliedOutcome, NodeId = u64, Node = NodeInfo, Payload = Payload,
        AsyncRuntime = openraft_rt_tokio::TokioRuntime
);

pub(crate) type Leader = openraft::impls::leader_id_adv::LeaderId<u64, u64>;
pub(crate) type LogId = openraft::LogId<Leader>;
pub(crate) type Vote = openraft::impls::Vote<Leader>;
pub(crate) type MemberSet = openraft::Membership<u64, NodeInfo>;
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

/// The content of an entry. The order is part of the stored format: append only.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Payload {
    /// A leader's first entry.
    Blank,
    Normal(StampedRequest),
    Membership(MemberSet),
    /// What an edge gets in place of a `Normal` entry, under the same log ID.
    Public(PublicCommand),
}

/// All that an edge learns of a command. It depends on the log alone, and not on who sends it or when: a node skips an
/// entry whose log ID it has.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PublicCommand {
    pub at: Timestamp,
    pub svtrid: SvTrid,
    /// The edge records its digest after it.
    pub is_checkpoint: bool,
    pub changes: Arc<PublicChanges>,
}

impl RaftPayload for Payload {
    type D = StampedRequest;
    type Membership = MemberSet;

    fn blank() -> Payload {
        Payload::Blank
    }

    fn with_normal(self, stamped: StampedRequest) -> Payload {
        Payload::Normal(stamped)
    }

    fn with_membership(self, members: MemberSet) -> Payload {
        Payload::Membership(members)
    }

    fn get_membership(&self) -> Option<MemberSet> {
        match self {
            Payload::Membership(members) => Some(members.clone()),
            Payload::Blank | Payload::Normal(_) | Payload::Public(_) => None,
        }
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Payload::Blank => f.write_str("blank"),
            Payload::Normal(stamped) => write!(f, "normal:{stamped}"),
            Payload::Membership(members) => write!(f, "membership:{members}"),
            Payload::Public(command) => write!(f, "public:{}", command.svtrid),
        }
    }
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
        /// Gets only public rows, and has no keys. Answers public requests.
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
