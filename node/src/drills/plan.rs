//! What a drill finds out before it begins: which nodes take part, and where it can ask them.

use super::{
    DrillRunner,
    error::DrillError,
    host::Fault,
    patience::repeat,
    public::QueryTargets,
    requests::{DrillRequest, NodeStatus},
};
use futures_util::future::join_all;
use operations::cluster::{ClusterStatus, DrillKind};
use raft::RaftRole;
use registry::{cluster::node::NodeRole, engine::feature_level::NEWEST};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// A smaller cluster survives no fault.
const VOTERS_MIN: usize = 3;
/// How long a voter or a standby may take to be ready. A user waits for the answer.
const READY_TIMEOUT: Duration = Duration::from_secs(10);
/// The same for an edge, which is then left out.
const EDGE_READY_TIMEOUT: Duration = Duration::from_secs(3);

pub struct DrillPlan {
    pub kind: DrillKind,
    pub voters: BTreeSet<u64>,
    /// The nodes that were ready.
    pub nodes: BTreeMap<u64, Participant>,
    /// They get no fault, and can't fail the drill.
    pub unready_edges: Vec<u64>,
    /// The nodes besides the observer, with the leader last.
    pub others: Vec<u64>,
    /// For `cut-off-edge`.
    pub edge: Option<ChosenEdge>,
}

pub struct Participant {
    pub is_edge: bool,
    /// Before the drill.
    pub status: NodeStatus,
}

#[derive(Clone, Copy)]
pub struct ChosenEdge {
    pub id: u64,
    /// Whether the drill can ask one of its public ports.
    pub is_asked: bool,
}

impl DrillRunner {
    /// # Errors
    /// The cluster already has a problem, or lacks what this drill needs.
    pub(super) async fn plan(
        &self,
        kind: DrillKind,
        status: ClusterStatus,
    ) -> Result<(DrillPlan, QueryTargets), DrillError> {
        self.ensure_may_begin(&status).await?;
        let mut plan = self.find_participants(kind).await?;

        if kind == DrillKind::DamagedDisk {
            // Otherwise the refusal would come only after the scrubs.
            repeat(READY_TIMEOUT, || self.ensure_follower_repairable(&plan.voters)).await?;
        }
        if matches!(kind, DrillKind::SlowDisk | DrillKind::StuckLink) {
            ensure_voters_well(&plan)?;
        }

        let ready = Vec::from_iter(plan.nodes.keys().copied());
        let targets = self.host.query_targets(status, ready).await;
        if kind == DrillKind::CutOffEdge {
            plan.edge = Some(self.choose_edge(&plan, &targets).await?);
        }
        Ok((plan, targets))
    }

    async fn ensure_may_begin(&self, status: &ClusterStatus) -> Result<(), DrillError> {
        if self.host.roles().get(&self.host.id()) == Some(&RaftRole::Edge) {
            return Err(DrillError::OnEdge);
        }
        // This node may not have applied yet that drills are allowed, or that the last one has ended.
        let view = self.host.current_view().await.unwrap_or_else(|_| self.host.view());
        if !self.is_allowed() {
            return Err(DrillError::Forbidden);
        }
        if self.voters().len() < VOTERS_MIN {
            return Err(DrillError::TooFewVoters);
        }
        for member in &status.members {
            if member.role != NodeRole::Edge && member.reads.is_some_and(|reads| reads < NEWEST) {
                return Err(DrillError::OldVersion(member.id));
            }
        }

        // This comes before the health, because another drill may be why nobody leads or a node is down.
        self.ensure_no_drill(&view)
    }

    fn voters(&self) -> BTreeSet<u64> {
        self.host.voter_sets().into_iter().flatten().collect()
    }

    /// All voters and standbys must be ready, because a drill would make an existing problem worse.
    async fn find_participants(&self, kind: DrillKind) -> Result<DrillPlan, DrillError> {
        let roles = self.host.roles();
        let mut checks = Vec::new();
        for (node, role) in roles.clone() {
            let limit = if role == RaftRole::Edge { EDGE_READY_TIMEOUT } else { READY_TIMEOUT };
            checks.push(repeat(limit, move || self.ready_status(node)));
        }
        let statuses = join_all(checks).await;

        let mut nodes = BTreeMap::new();
        let mut unready_edges = Vec::new();
        for ((node, role), status) in roles.into_iter().zip(statuses) {
            let is_edge = role == RaftRole::Edge;
            if is_edge && status.is_err() {
                unready_edges.push(node);
            } else {
                nodes.insert(node, Participant { is_edge, status: status? });
            }
        }

        let leader = self.host.leader();
        let mut others: Vec<u64> = nodes.keys().copied().filter(|node| *node != self.host.id()).collect();
        others.sort_by_key(|node| leader == Some(*node));
        Ok(DrillPlan { kind, voters: self.voters(), nodes, unready_edges, others, edge: None })
    }

    async fn ready_status(&self, node: u64) -> Result<NodeStatus, DrillError> {
        let status = self.ask(node, DrillRequest::Status).await?;
        if status.condition.is_ready { Ok(status) } else { Err(DrillError::NotReady(node)) }
    }

    pub(super) fn leader(&self) -> Result<u64, DrillError> {
        self.host.leader().ok_or(DrillError::NoLeader(self.host.id()))
    }

    /// The voters that neither lead nor observe.
    pub(super) fn followers(&self, voters: &BTreeSet<u64>, leader: u64) -> Vec<u64> {
        voters.iter().copied().filter(|node| ![leader, self.host.id()].contains(node)).collect()
    }

    async fn ensure_follower_repairable(&self, voters: &BTreeSet<u64>) -> Result<(), DrillError> {
        let followers = self.followers(voters, self.leader()?);
        let follower = followers.first().copied().ok_or(DrillError::TooFewVoters)?;
        self.ask(follower, DrillRequest::Prepare(Fault::DamageState)).await.map(drop)
    }

    /// The farthest edge has the hardest time catching up.
    async fn choose_edge(&self, plan: &DrillPlan, targets: &QueryTargets) -> Result<ChosenEdge, DrillError> {
        let edges: Vec<u64> = plan.nodes.iter().filter(|(_, node)| node.is_edge).map(|(id, _)| *id).collect();
        // The cluster's status has no round trip for a node that has answered late.
        let round_trips =
            join_all(edges.clone().into_iter().map(|id| self.host.measure_round_trip(id))).await;

        let candidates = edges.into_iter().zip(round_trips);
        let farthest = candidates.max_by_key(|(id, round_trip)| (targets.includes(*id), *round_trip));
        let (id, _) = farthest.ok_or(DrillError::NoEdge)?;
        Ok(ChosenEdge { id, is_asked: targets.includes(id) })
    }
}

/// Checks that no voter has the symptoms of `slow-disk` or `stuck-link` already.
fn ensure_voters_well(plan: &DrillPlan) -> Result<(), DrillError> {
    for (id, node) in plan.nodes.iter().filter(|(id, _)| plan.voters.contains(*id)) {
        if node.status.condition.has_slow_disk {
            return Err(DrillError::SlowDisk(*id));
        }
        if node.status.condition.has_stuck_link {
            return Err(DrillError::StuckLink(*id));
        }
    }
    Ok(())
}
