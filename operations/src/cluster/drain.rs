//! Takes a node out of service, and back in. Both are local to the node, so they need no leader.

use super::{ClusterStatus, MemberState, MemberStatus, fault_drills::drill_running};
use crate::{ApiError, Context, Workflow, api_error::ApiErrorKind};
use clap::Args;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The services whose clients a drain sends to other nodes.
const CLIENT_SERVICES: [&str; 7] = ["epp", "panel", "whois", "das", "rdap", "rdap_https", "dns"];
/// Load balancers check `/readyz` for these, and have no last resort.
const WRITING_SERVICES: [&str; 2] = ["epp", "panel"];

/// Makes a node fail `/readyz` and `/servingz`, and hand over leadership. It keeps answering and voting.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DrainNode {
    /// The ID of the node
    #[arg(value_name = "N")]
    pub id: u64,
    /// Drain it even if it is the last serving edge, or a drill is running
    #[serde(default)]
    #[arg(long)]
    pub force: bool,
}

/// Ends a node's drain.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UndrainNode {
    /// The ID of the node
    #[arg(value_name = "N")]
    pub id: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrainStatus {
    pub id: u64,
    pub drained: bool,
    /// Whether the node leads. A drained one does until another voter can.
    pub leads: bool,
    /// The node's services for which no node is available now, such as `epp`.
    #[serde(default)]
    pub unavailable_services: Vec<String>,
    /// The node was in this state already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl Workflow for DrainNode {
    async fn execute(self, context: &Context) -> Result<DrainStatus, ApiError> {
        let control = &context.services().control;
        let before = control.cluster_status().await;
        if !self.force && before.has_drill() {
            return Err(drill_running());
        }
        let member = before.members.iter().find(|member| member.id == self.id);
        if !self.force && member.is_some_and(|member| before.is_last_edge(member)) {
            return Err(last_edge(self.id));
        }
        let mut status = set_drained(context, self.id, true).await?;
        let Some(member) = member else { return Ok(status) };
        status.unchanged = member.state() == MemberState::Drained;

        // A script may drain all edges at once, and then each passes the first check.
        let mut after = control.cluster_status().await;
        if !self.force && after.is_last_edge(member) {
            set_drained(context, self.id, false).await?;
            return Err(last_edge(self.id));
        }

        // The handover can make the others fail `/readyz` for a moment.
        after.keep_readiness_of(&before);

        // This only warns, because scripts drain all nodes before a shutdown.
        let lost = CLIENT_SERVICES.into_iter().filter(|service| after.is_only_node_for(member, service));
        status.unavailable_services = lost.map(str::to_owned).collect();
        Ok(status)
    }
}

impl Workflow for UndrainNode {
    async fn execute(self, context: &Context) -> Result<DrainStatus, ApiError> {
        let before = context.services().control.cluster_status().await;
        let mut status = set_drained(context, self.id, false).await?;
        // Another state, such as silence, can hide a drain.
        status.unchanged = before
            .members
            .iter()
            .any(|member| member.id == self.id && member.state() == MemberState::Serving);
        Ok(status)
    }
}

impl ClusterStatus {
    /// The services that a drained node has, and for which no other node is available.
    pub fn drained_services(&self) -> Vec<&'static str> {
        let is_lost = |service: &&str| {
            let mut drained = self.members.iter().filter(|member| member.state() == MemberState::Drained);
            drained.any(|member| self.is_only_node_for(member, service))
        };
        CLIENT_SERVICES.into_iter().filter(is_lost).collect()
    }

    /// Counts the members that were ready in `earlier` as still ready.
    fn keep_readiness_of(&mut self, earlier: &ClusterStatus) {
        for member in &mut self.members {
            let was_ready =
                earlier.members.iter().any(|it| it.id == member.id && readiness(it) == Some(true));
            if was_ready && let Some(health) = &mut member.health {
                health.ready = Some(true);
            }
        }
    }

    fn is_only_node_for(&self, member: &MemberStatus, service: &str) -> bool {
        let mut others = self.members.iter().filter(|other| other.id != member.id);
        member.addresses.contains_key(service) && !others.any(|other| is_available_for(other, service))
    }
}

fn is_available_for(member: &MemberStatus, service: &str) -> bool {
    if !member.addresses.contains_key(service) {
        return false;
    }
    let state = member.state();
    if !WRITING_SERVICES.contains(&service) {
        return state.is_available();
    }
    let is_current = matches!(state, MemberState::Serving | MemberState::NoCertificate);
    is_current && !member.disk_full && readiness(member) != Some(false)
}

/// `None` if the member has not reported its health.
fn readiness(member: &MemberStatus) -> Option<bool> {
    member.health.as_ref()?.ready
}

async fn set_drained(context: &Context, id: u64, drained: bool) -> Result<DrainStatus, ApiError> {
    let status = context.services().control.set_drained(id, drained).await;
    status.map_err(|error| ApiError::new(ApiErrorKind::Refused, "drain_failed", error.to_string()))
}

fn last_edge(id: u64) -> ApiError {
    let reason = format!(
        "node {id} is the last serving edge, as far as this node can see; to drain it anyway, add --force"
    );
    ApiError::new(ApiErrorKind::Refused, "last_serving_edge", reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::NodeHealth;

    fn node(id: u64, state: MemberState, services: &[&str]) -> MemberStatus {
        let addresses = services.iter().map(|name| ((*name).to_owned(), String::new())).collect();
        MemberStatus { id, reachable: true, state: state.into(), addresses, ..MemberStatus::default() }
    }

    #[test]
    fn a_node_that_is_not_ready_stands_in_only_for_queries() {
        let lost_beside = |other: MemberState| {
            let drained = node(1, MemberState::Drained, &["raft", "metrics", "epp", "whois"]);
            let members = vec![drained, node(2, other, &["epp", "whois", "das"])];
            ClusterStatus { members, ..ClusterStatus::default() }.drained_services()
        };
        assert!(lost_beside(MemberState::Serving).is_empty());
        assert_eq!(lost_beside(MemberState::DiskStalled), ["epp"]);
        assert_eq!(lost_beside(MemberState::Starting), ["epp", "whois"]);
        assert_eq!(lost_beside(MemberState::Drained), ["epp", "whois", "das"]);
    }

    fn drained_beside_serving(ready: Option<bool>) -> ClusterStatus {
        let mut serving = node(2, MemberState::Serving, &["epp", "whois"]);
        serving.health = Some(NodeHealth { ready, ..NodeHealth::default() });
        let members = vec![node(1, MemberState::Drained, &["epp", "whois"]), serving];
        ClusterStatus { members, ..ClusterStatus::default() }
    }

    #[test]
    fn a_serving_node_is_unavailable_for_writes_if_it_says_that_it_is_not_ready() {
        assert_eq!(drained_beside_serving(Some(false)).drained_services(), ["epp"]);
        assert!(drained_beside_serving(Some(true)).drained_services().is_empty());
        assert!(drained_beside_serving(None).drained_services().is_empty());
    }

    #[test]
    fn a_drain_overlooks_a_node_that_is_unready_only_since_the_handover() {
        let mut after = drained_beside_serving(Some(false));
        after.keep_readiness_of(&drained_beside_serving(Some(false)));
        assert_eq!(after.drained_services(), ["epp"]);

        after.keep_readiness_of(&drained_beside_serving(Some(true)));
        assert!(after.drained_services().is_empty());
    }
}
