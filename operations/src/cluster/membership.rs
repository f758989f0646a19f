//! Adds and removes nodes, and revokes their certificates.

use super::fault_drills::drill_running;
use crate::{
    ApiError, Context, Workflow,
    api_error::{ApiErrorKind, superseded},
    values::certificate::parse_fingerprint,
};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, Reply,
    cluster::{
        drill_results,
        node::{self, NodeRole},
        quorum::VoterChange,
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::View;

/// How often a removal is checked while other removals overtake it.
const CHECKS_MAX: usize = 5;

/// The role of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum NewNodeRole {
    Voter,
    Standby,
    Edge,
}

/// Allocates an id for a new node, which may then join.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AllocateNode {
    /// The role of the new node.
    pub role: NewNodeRole,
    /// The cluster that the id is for. Ids of another cluster would be useless.
    pub cluster_id: String,
    /// The highest id in use that the caller knows.
    pub at_least: u64,
}

impl Workflow for AllocateNode {
    async fn execute(self, context: &Context) -> Result<NodeAllocated, ApiError> {
        let known = context.services().control.membership().await;
        known.ensure_cluster(&self.cluster_id)?;
        let at_least = self.at_least.max(known.highest);
        let allocate = node::NodeAllocate { role: self.role.into(), at_least };
        let submitted = context.write(Command::NodeAllocate(allocate)).await?;
        let Reply::NodeAllocated { id } = submitted.reply else { return Err(submitted.unexpected()) };
        Ok(NodeAllocated { id, contacts: known.contacts })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeAllocated {
    pub id: u64,
    /// The addresses at which nodes reach the voters. A new node contacts them.
    #[schemars(with = "BTreeMap<u64, String>")]
    pub contacts: BTreeMap<u64, config::NodeAddress>,
}

/// Removes a node from the cluster for good.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveNode {
    /// The ID of the node
    #[arg(value_name = "N")]
    pub id: u64,
    /// Remove it even if that leaves one voter, or an even number of voters
    #[serde(default)]
    #[arg(long = "yes")]
    pub accept: bool,
    /// Only check whether the node could be removed
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub dry_run: bool,
    /// Remove it even if the disks, links or clocks of the other voters would then stop the writes, or a drill is running
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Workflow for RemoveNode {
    async fn execute(self, context: &Context) -> Result<NodeRemoved, ApiError> {
        for _ in 0..CHECKS_MAX {
            match self.check_and_remove(context).await {
                Err(error) if error.reason == superseded().reason => {}
                result => return result,
            }
        }
        Err(superseded())
    }
}

impl RemoveNode {
    async fn check_and_remove(&self, context: &Context) -> Result<NodeRemoved, ApiError> {
        // This waits for a leader, so that the checks below see the cluster as the removal would.
        let view = context.view().await;
        let id = self.id;
        let known = context.services().control.membership().await;
        let explain = |error: ApiError| match error.reason == ApiError::NO_LEADER {
            true => no_leader(id, known.voters.len()),
            false => error,
        };
        let view = view.map_err(explain)?;

        // A member that is marked: an earlier removal was not completed, or a second user has just approved it.
        let is_marked = node::is_removed(&view, id)?;
        ensure_enough_voters(&known, id)?;
        // A mark can't be taken back, so this check must not keep a marked node in the cluster.
        if !is_marked && !self.force {
            ensure_working_majority(context, &known, id).await.map_err(explain)?;
        }
        let mut others_leaving = leaving_voters(&view, &known)?;
        others_leaving.remove(&id);
        ensure_prepared(&known, id, others_leaving.len(), self.accept)?;

        let is_member = known.roles.contains_key(&id);
        let role = known.role(context, id).await?;
        if is_marked && !is_member {
            return Err(Refusal::NodeInvalid { id, reason: "is removed already".into() }.into());
        }

        let removed =
            NodeRemoved { id, voters: known.voters.iter().copied().filter(|voter| *voter != id).collect() };
        if self.dry_run {
            return Ok(removed);
        }

        if !is_marked {
            let mut remove = node::NodeRemove::new(id, role);
            if known.voters.contains(&id) && !self.force {
                remove.earlier_removals = Some(node::count_removals(&view)?);
            }
            context.write(Command::NodeRemove(remove)).await.map_err(explain)?;
        }
        if is_member {
            context.services().control.remove_node(id).await.map_err(|reason| {
                let message = format!(
                    "node {id} is marked as removed and still a member: {reason}; repeat the command"
                );
                ApiError::new(ApiErrorKind::Unavailable, "not_removed_yet", message)
            })?;
        }

        Ok(removed)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeRemoved {
    pub id: u64,
    /// The remaining voters.
    pub voters: Vec<u64>,
}

/// Gives a node a new certificate, and revokes its others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CertifyNode {
    /// The ID of the node.
    pub id: u64,
    /// The cluster whose authority issued it.
    pub cluster_id: String,
    /// SHA-256 fingerprint of the new certificate: 64 hexadecimal digits, colons allowed.
    pub certificate: String,
    /// Revoke the others only once the node uses the new one, so that it is never cut off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub routine: bool,
}

impl Workflow for CertifyNode {
    async fn execute(self, context: &Context) -> Result<NodeCertified, ApiError> {
        let id = self.id;
        let known = context.services().control.membership().await;
        known.ensure_cluster(&self.cluster_id)?;
        let certificate = parse_fingerprint(&self.certificate)?;
        if !self.routine && known.leader == Some(id) && known.voters.len() > 1 {
            return Err(ApiError::new(ApiErrorKind::Refused, "node_leads", leader_hint(id)));
        }
        let role = known.role(context, id).await?;
        let step = if self.routine { node::CertifyStep::Offer } else { node::CertifyStep::Replace };
        context.write(Command::NodeCertify(node::NodeCertify { id, role, certificate, step })).await?;
        Ok(NodeCertified { id })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeCertified {
    pub id: u64,
}

/// The facts about the cluster that are needed to add and remove nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterMembership {
    pub cluster_id: String,
    /// The highest id of an initial or present member.
    pub highest: u64,
    pub roles: BTreeMap<u64, NodeRole>,
    /// The addresses at which nodes reach the voters. A new node contacts them.
    pub contacts: BTreeMap<u64, config::NodeAddress>,
    pub voters: BTreeSet<u64>,
    /// The members that don't answer.
    pub unreachable: BTreeSet<u64>,
    /// A leader that answers, and that most voters can follow.
    pub leader: Option<u64>,
}

impl ClusterMembership {
    fn ensure_cluster(&self, cluster_id: &str) -> Result<(), ApiError> {
        if self.cluster_id == cluster_id {
            return Ok(());
        }
        let reason = format!("this is cluster {}, not {cluster_id}; ask a node of that one", self.cluster_id);
        Err(ApiError::bad_request("other_cluster", reason))
    }

    /// The role of a node that is a member or was allocated.
    async fn role(&self, context: &Context, id: u64) -> Result<NodeRole, ApiError> {
        if let Some(role) = self.roles.get(&id) {
            return Ok(*role);
        }
        let row = node::find(&context.view().await?, id)?;
        let unknown = || Refusal::NotFound { about: CommandField::Object, object: format!("node {id}") };
        Ok(row.ok_or_else(unknown)?.role)
    }
}

impl From<NewNodeRole> for NodeRole {
    fn from(role: NewNodeRole) -> NodeRole {
        match role {
            NewNodeRole::Voter => NodeRole::Voter,
            NewNodeRole::Standby => NodeRole::Standby,
            NewNodeRole::Edge => NodeRole::Edge,
        }
    }
}

fn leader_hint(id: u64) -> String {
    format!("node {id} leads; hand leadership over first: `namingo-admin cluster transfer-leader`")
}

fn no_leader(id: u64, voters: usize) -> ApiError {
    let majority = voters / 2 + 1;
    let message = format!(
        "nobody leads, so node {id} can't be removed: start voters until {majority} of {voters} run, then repeat the \
         command"
    );
    ApiError::new(ApiErrorKind::Unavailable, ApiError::NO_LEADER, message)
}

fn refused(reason: &str, message: String) -> Result<(), ApiError> {
    Err(ApiError::new(ApiErrorKind::Refused, reason, message))
}

/// Checks that a majority of the remaining voters runs. No option overrules this.
fn ensure_enough_voters(known: &ClusterMembership, id: u64) -> Result<(), ApiError> {
    if !known.voters.contains(&id) {
        return Ok(());
    }

    let left = known.voters.len() - 1;
    if left == 0 {
        return refused("last_voter", format!("node {id} is the last voter; a cluster can't do without one"));
    }

    let down = known.voters.intersection(&known.unreachable).filter(|voter| **voter != id);
    let down: Vec<String> = down.map(|voter| format!("node {voter}")).collect();
    if left - down.len() <= left / 2 {
        let message = format!(
            "without node {id}, too few voters would run and nothing could be written; first start or replace {}",
            down.join(", ")
        );
        return refused("no_majority_left", message);
    }
    Ok(())
}

/// Checks that no drill is running, and that the remaining voters would elect a leader and commit.
pub(crate) async fn ensure_working_majority(
    context: &Context,
    known: &ClusterMembership,
    id: u64,
) -> Result<(), ApiError> {
    if !drill_results::running(&context.view().await?)?.is_empty() {
        return Err(drill_running());
    }
    if !known.voters.contains(&id) {
        return Ok(());
    }
    let Some(mut quorum) = context.services().control.quorum_for_removal(id).await else { return Ok(()) };
    if quorum.leader.is_none() {
        return Err(no_leader(id, known.voters.len()));
    }

    quorum.leaving.extend(leaving_voters(&context.view().await?, known)?);

    let Err(cause) = quorum.check(VoterChange::Remove(id)) else { return Ok(()) };
    let message = format!(
        "without node {id}, nothing could be written: {cause}. Repair that first, or use --force to remove it anyway"
    );
    refused("no_working_majority", message)
}

/// The voters that are marked as removed, but are still members.
fn leaving_voters(view: &View, known: &ClusterMembership) -> Result<BTreeSet<u64>, ApiError> {
    let mut leaving = BTreeSet::new();
    for voter in &known.voters {
        if node::is_removed(view, *voter)? {
            leaving.insert(*voter);
        }
    }
    Ok(leaving)
}

/// Checks that a voter doesn't lead, and that the operator accepts the number of voters that remain.
fn ensure_prepared(
    known: &ClusterMembership,
    id: u64,
    others_leaving: usize,
    accept: bool,
) -> Result<(), ApiError> {
    if !known.voters.contains(&id) {
        return Ok(());
    }
    if known.leader == Some(id) {
        return refused("node_leads", leader_hint(id));
    }

    let left = known.voters.len() - 1 - others_leaving;
    if accept || (left > 1 && left % 2 == 1) {
        return Ok(());
    }

    let consequence = match left {
        1 => "one voter: its disk is then the only one that counts".to_owned(),
        even => format!("{even} voters, of which {} must run for anything to be written", even / 2 + 1),
    };
    refused("needs_yes", format!("that leaves {consequence}. Confirm with --yes, and add another voter soon"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_voters(voters: u64) -> ClusterMembership {
        ClusterMembership { voters: (1..=voters).collect(), leader: Some(1), ..ClusterMembership::default() }
    }

    fn ensure_removable(known: &ClusterMembership, id: u64, accept: bool) -> Result<(), ApiError> {
        ensure_enough_voters(known, id)?;
        ensure_prepared(known, id, 0, accept)
    }

    fn reason(voters: u64, id: u64, accept: bool) -> Option<String> {
        ensure_removable(&with_voters(voters), id, accept).err().map(|error| error.reason)
    }

    #[test]
    fn refuses_removals_that_endanger_the_quorum() {
        assert_eq!(reason(1, 1, true).as_deref(), Some("last_voter"));
        assert_eq!(reason(3, 1, true).as_deref(), Some("node_leads"));
        assert_eq!(reason(2, 2, false).as_deref(), Some("needs_yes"));
        assert_eq!(reason(3, 2, false).as_deref(), Some("needs_yes"));
        assert_eq!(reason(5, 2, false).as_deref(), Some("needs_yes"));
        assert_eq!(reason(4, 2, false), None, "three are as good as four");
        assert_eq!(ensure_prepared(&with_voters(4), 2, 1, false).unwrap_err().reason, "needs_yes");
        assert_eq!(reason(3, 7, false), None, "a learner");
        for voters in 2..=5 {
            assert_eq!(reason(voters, 2, true), None);
        }
        let reason_in =
            |known: &ClusterMembership, id| ensure_removable(known, id, false).unwrap_err().reason;
        let one_down = ClusterMembership { unreachable: [3].into(), ..with_voters(3) };
        assert_eq!(
            [1, 2, 3].map(|id| reason_in(&one_down, id)),
            ["no_majority_left", "no_majority_left", "needs_yes"]
        );
        let message = ensure_removable(&with_voters(3), 2, false).unwrap_err().message;
        assert!(
            message.starts_with("that leaves 2 voters, of which 2 must run") && message.contains("--yes"),
            "{message}"
        );
    }
}
