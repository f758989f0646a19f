//! Collects the status of all nodes, also of those that are silent or have not joined.

use super::{
    Fleet,
    reports::{Detail, STATUS_TIMEOUT},
};
use futures_util::future::join_all;
use operations::{
    cluster::{AwaitedNode, ClusterStatus, IndexBuildStatus, MemberStatus, NodeHealth, UpgradeStatus},
    values::DateTime,
};
use raft::{ClockState, NodeInfo, RaftStatus};
use registry::{
    cluster::node::{NodeRole, NodeState},
    engine::tables::NODE,
};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

#[derive(Default)]
struct Responses {
    status: Option<RaftStatus>,
    health: Option<NodeHealth>,
}

impl Fleet {
    /// The members that let the last request time out.
    pub fn timed_out(&self) -> Vec<u64> {
        self.state
            .lock()
            .contacts
            .iter()
            .filter(|(_, contact)| contact.has_timed_out)
            .map(|(id, _)| *id)
            .collect()
    }

    /// Asks all members at once, except those in `silent`.
    pub async fn cluster_status(&self, silent: &[u64]) -> ClusterStatus {
        let own = self.cluster.status();
        let query = |id: u64| async move {
            if silent.contains(&id) {
                return Responses::default();
            }
            let (status, health) = tokio::join!(
                self.cluster.status_of(id, STATUS_TIMEOUT),
                self.health_of(id, Detail::WithWarnings)
            );
            Responses { status: status.ok(), health }
        };
        let responses = join_all(own.members.keys().copied().map(query)).await;

        let leader =
            responses.iter().filter_map(|it| it.status.as_ref()).find(|it| Some(it.id) == own.leader);
        let members = own.members.iter().zip(&responses);
        let mut members: Vec<MemberStatus> = members
            .map(|((id, node), responses)| self.member_status(*id, node, responses, &own, leader))
            .collect();

        // If the leader's report is late, it must not hide a drill. An edge has no records of them.
        let has_leader_report = members.iter().any(|it| Some(it.id) == own.leader && it.health.is_some());
        let own_health = members.iter_mut().find(|it| it.id == own.id).and_then(|it| it.health.as_mut());
        if let Some(health) = own_health
            && !has_leader_report
            && self.section().role.holds_keys()
        {
            health.drill |= self.drills.has_running_record();
        }

        let mut status = ClusterStatus {
            cluster_id: self.bootstrap.cluster_id.clone(),
            cluster_name: self.bootstrap.cluster_name.clone(),
            node: own.id,
            leader: own.leader.filter(|id| has_quorum(*id, &own, &members)),
            term: own.term,
            level: own.level,
            index_build: None,
            upgrade: None,
            voter_sets: self.cluster.voter_sets(leader),
            awaited: self.awaited(&own).unwrap_or_default(),
            has_simulated_distances: self.file.has_simulated_distances(),
            members,
        };

        // These are in private tables, which an edge doesn't have.
        if self.section().role.holds_keys() {
            let view = self.cluster.store().view();
            // The store reports a failed read itself, and the members are worth showing even then.
            status.index_build = IndexBuildStatus::of(&view).unwrap_or_default();
            status.upgrade =
                UpgradeStatus::of(&view, &status.members, self.file.backup.is_some()).unwrap_or_default();
        }
        status.assessed()
    }

    /// `leader` adds what the leader knows about the member.
    fn member_status(
        &self,
        id: u64,
        node: &NodeInfo,
        responses: &Responses,
        own: &RaftStatus,
        leader: Option<&RaftStatus>,
    ) -> MemberStatus {
        let reported = responses.status.as_ref();
        MemberStatus {
            id,
            role: NodeRole::from(node.role).into(),
            addresses: addresses(self.cluster.address_of(id).as_ref().unwrap_or(&node.raft), reported),
            reachable: reported.is_some(),
            has_revoked_certificate: reported.is_none() && self.has_revoked_certificate(id),
            label: self.label(id),
            round_trip_ms: reported.and(self.cluster.round_trip(id)).map(|it| it.as_millis() as u64),
            health: responses.health.clone(),
            matched: leader
                .and_then(|l| if l.id == id { Some(l.last_log) } else { l.matched.get(&id).copied() }),
            committed: reported.map(|s| s.committed),
            applied: reported.map(|s| s.applied),
            drained: reported.map(|s| s.flushed),
            state_time: reported.map(|s| DateTime(s.state_time)),
            clock: reported.map(|s| s.clock.to_string()),
            clock_trusted: reported
                .map(|s| matches!(s.clock, ClockState::Agrees | ClockState::Behind { .. })),
            clock_offset_ms: reported.and_then(|reported| clock_offset_ms(own, reported)),
            disk_full: reported.is_some_and(|s| s.disk_full),
            version: reported.map(|s| s.release.version.clone()),
            reads: reported.map(|s| s.release.reads),
            ..MemberStatus::default()
        }
    }

    pub fn label(&self, id: u64) -> Option<String> {
        let reported = self.state.lock().contacts.get(&id).and_then(|contact| contact.label.clone());
        reported.or_else(|| self.file.nodes.get(&id)?.placement.label.clone())
    }

    /// The initial and the allocated nodes that are neither members nor removed.
    pub(super) fn awaited(&self, own: &RaftStatus) -> Result<Vec<AwaitedNode>, StorageError> {
        let mut roles: BTreeMap<u64, NodeRole> =
            self.bootstrap.node.iter().map(|(id, spec)| (*id, spec.role.into())).collect();
        // A restored state also has the old cluster's nodes. Their numbers are lower than all in the new file.
        let lowest = roles.keys().chain(self.file.nodes.keys()).copied().min().unwrap_or(0);
        for row in self.cluster.store().view().range(&NODE, lowest..) {
            let (id, node) = row?;
            match node.state {
                NodeState::Allocated => roles.insert(id, node.role),
                NodeState::Removed => roles.remove(&id),
            };
        }
        roles.retain(|id, _| *id != own.id && !own.members.contains_key(id));

        let awaited = roles.into_iter().map(|(id, role)| AwaitedNode {
            id,
            role: role.into(),
            address: self.file.nodes.get(&id).map(|node| node.addresses.raft.to_string()),
            label: self.label(id),
        });
        Ok(awaited.collect())
    }
}

/// Returns the addresses that a member reports. If it does not answer, returns the one that was `dialled`.
fn addresses(dialled: &str, reported: Option<&RaftStatus>) -> BTreeMap<String, String> {
    let known = reported.map(|status| status.services.clone()).filter(|services| !services.is_empty());
    known.unwrap_or_else(|| BTreeMap::from([("raft".to_owned(), dialled.to_owned())]))
}

/// How far the clock of `other` is ahead. Only voters are probed, so any other node's own measurement is used.
fn clock_offset_ms(own: &RaftStatus, other: &RaftStatus) -> Option<i64> {
    if own.id == other.id {
        return Some(0);
    }
    own.offsets.get(&other.id).copied().or_else(|| other.offsets.get(&own.id)?.checked_neg())
}

/// Whether the supposed leader answers, and a majority of the voters too.
fn has_quorum(leader: u64, own: &RaftStatus, members: &[MemberStatus]) -> bool {
    let voters = members.iter().filter(|m| own.voters.contains(&m.id));
    let (all, reachable) =
        voters.fold((0, 0), |(all, reachable), m| (all + 1, reachable + usize::from(m.reachable)));
    members.iter().any(|m| m.id == leader && m.reachable) && reachable > all / 2
}
