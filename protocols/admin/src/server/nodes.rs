//! Allocates new nodes, removes old ones, and revokes certificates.

use super::{Context, Control, Handle, access::fingerprint};
use crate::wire::{
    Failure, Kind, NodeAllocate, NodeAllocated, NodeCertified, NodeCertify, NodeRemove, NodeRemoved,
};
use registry::{
    About, Backend, Refusal, Reply, Verb,
    node::{self, NodeRole},
};
use std::collections::{BTreeMap, BTreeSet};

/// The facts about the cluster that are needed to add and remove nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Membership {
    pub cluster_id: String,
    /// The highest number of a founder or member.
    pub highest: u64,
    pub roles: BTreeMap<u64, NodeRole>,
    /// The addresses at which nodes reach the voters. A new node contacts them.
    pub contacts: BTreeMap<u64, cluster::Address>,
    pub voters: BTreeSet<u64>,
    /// The members that don't answer.
    pub silent: BTreeSet<u64>,
    /// A leader that answers, and that most voters can follow.
    pub leader: Option<u64>,
}

impl Membership {
    fn is_meant(&self, cluster_id: &str) -> Result<(), Failure> {
        if self.cluster_id == cluster_id {
            return Ok(());
        }
        let why = format!("this is cluster {}, not {cluster_id}; ask a node of that one", self.cluster_id);
        Err(Failure::bad_request("other_cluster", why))
    }

    /// The role of a node that is a member or was allocated.
    async fn role<B: Backend, C: Control>(
        &self,
        context: &Context<B, C>,
        id: u64,
    ) -> Result<NodeRole, Failure> {
        if let Some(role) = self.roles.get(&id) {
            return Ok(*role);
        }
        let row = node::find(&context.view().await?, id)?;
        let unknown = || Refusal::NotFound { about: About::Object, object: format!("node {id}") };
        Ok(row.ok_or_else(unknown)?.role)
    }
}

impl<B: Backend, C: Control> Handle<B, C> for NodeCertify {
    async fn handle(self, context: &Context<B, C>) -> Result<NodeCertified, Failure> {
        let (id, known) = (self.id, context.site().control.membership().await);
        known.is_meant(&self.cluster_id)?;
        let certificate = fingerprint(&self.certificate)?;
        if known.leader == Some(id) && known.voters.len() > 1 {
            return Err(Failure::new(Kind::Refused, "node_leads", leads(id)));
        }
        let role = known.role(context, id).await?;
        context.write(Verb::NodeCertify(node::NodeCertify { id, role, certificate })).await?;
        Ok(NodeCertified { id })
    }
}

fn leads(id: u64) -> String {
    format!("node {id} leads; hand leadership over first: `namingo-admin cluster transfer-leader`")
}

impl<B: Backend, C: Control> Handle<B, C> for NodeAllocate {
    async fn handle(self, context: &Context<B, C>) -> Result<NodeAllocated, Failure> {
        let known = context.site().control.membership().await;
        known.is_meant(&self.cluster_id)?;
        let at_least = self.at_least.max(known.highest);
        let allocate = node::NodeAllocate { role: self.role.into(), at_least };
        match context.write(Verb::NodeAllocate(allocate)).await? {
            (_, Reply::NodeAllocated { id }) => Ok(NodeAllocated { id, contacts: known.contacts }),
            (svtrid, _) => Err(Failure::new(
                Kind::Internal,
                "internal",
                format!("{svtrid} was answered with something else"),
            )),
        }
    }
}

impl<B: Backend, C: Control> Handle<B, C> for NodeRemove {
    async fn handle(self, context: &Context<B, C>) -> Result<NodeRemoved, Failure> {
        // This waits for a leader, so that the checks below see the cluster as the removal would.
        let view = context.view().await;
        let (id, known) = (self.id, context.site().control.membership().await);
        let explain = |failure: Failure| match failure.reason == "no_leader" {
            true => leaderless(id, known.voters.len()),
            false => failure,
        };
        // A member that is marked: an earlier removal was not completed, or a second person has just approved it.
        let is_marked = node::is_removed(&view.map_err(explain)?, id)?;
        admissible(&known, id, self.accept)?;
        let is_member = known.roles.contains_key(&id);
        let role = known.role(context, id).await?;
        if is_marked && !is_member {
            return Err(Refusal::NodeInvalid { id, why: "is removed already".into() }.into());
        }
        let removed =
            NodeRemoved { id, voters: known.voters.iter().copied().filter(|voter| *voter != id).collect() };
        if self.dry_run {
            return Ok(removed);
        }
        if !is_marked {
            context.write(Verb::NodeRemove(node::NodeRemove { id, role })).await.map_err(explain)?;
        }
        if is_member {
            context.site().control.remove(id).await.map_err(|why| {
                let message =
                    format!("node {id} is marked as removed and still a member: {why}; repeat the command");
                Failure::new(Kind::Unavailable, "not_removed_yet", message)
            })?;
        }
        Ok(removed)
    }
}

fn leaderless(id: u64, voters: usize) -> Failure {
    let majority = voters / 2 + 1;
    let message = format!(
        "nobody leads, so node {id} can't be removed: start voters until {majority} of {voters} run, then repeat the \
         command"
    );
    Failure::new(Kind::Unavailable, "no_leader", message)
}

/// Whether the cluster can do without the node. With `accept`: whether it survives the removal at all.
fn admissible(known: &Membership, id: u64, accept: bool) -> Result<(), Failure> {
    let refused = |reason: &str, message: String| Err(Failure::new(Kind::Refused, reason, message));
    if !known.voters.contains(&id) {
        return Ok(());
    }
    let left = known.voters.len() - 1;
    if left == 0 {
        return refused("last_voter", format!("node {id} is the last voter; a cluster can't do without one"));
    }
    let down = known.voters.intersection(&known.silent).filter(|voter| **voter != id);
    let down: Vec<String> = down.map(|voter| format!("node {voter}")).collect();
    if left - down.len() <= left / 2 {
        let message = format!(
            "without node {id}, too few voters would run and nothing could be written; first start or replace {}",
            down.join(", ")
        );
        return refused("no_majority_left", message);
    }
    if known.leader == Some(id) {
        return refused("node_leads", leads(id));
    }
    if accept || (left > 1 && left % 2 == 1) {
        return Ok(());
    }
    let why = match left {
        1 => "one voter: its disk is then the only one that counts".to_owned(),
        even => format!("{even} voters, of which {} must run for anything to be written", even / 2 + 1),
    };
    refused(
        "needs_yes",
        format!("that leaves {why}. Say it with --yes if it is meant, and add another voter soon"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(voters: u64) -> Membership {
        Membership { voters: (1..=voters).collect(), leader: Some(1), ..Membership::default() }
    }

    fn reason(voters: u64, id: u64, accept: bool) -> Option<String> {
        admissible(&of(voters), id, accept).err().map(|failure| failure.reason)
    }

    #[test]
    fn what_the_cluster_loses_is_weighed() {
        assert_eq!(reason(1, 1, true).as_deref(), Some("last_voter"));
        assert_eq!(reason(3, 1, true).as_deref(), Some("node_leads"));
        assert_eq!(reason(2, 2, false).as_deref(), Some("needs_yes"));
        assert_eq!(reason(3, 2, false).as_deref(), Some("needs_yes"));
        assert_eq!(reason(5, 2, false).as_deref(), Some("needs_yes"));
        assert_eq!(reason(4, 2, false), None, "three are as good as four");
        assert_eq!(reason(3, 7, false), None, "a learner");
        for voters in 2..=5 {
            assert_eq!(reason(voters, 2, true), None);
        }
        let reason_in = |known: &Membership, id| admissible(known, id, false).unwrap_err().reason;
        let one_down = Membership { silent: [3].into(), ..of(3) };
        assert_eq!(
            [1, 2, 3].map(|id| reason_in(&one_down, id)),
            ["no_majority_left", "no_majority_left", "needs_yes"]
        );
        let message = admissible(&of(3), 2, false).unwrap_err().message;
        assert!(
            message.starts_with("that leaves 2 voters, of which 2 must run") && message.contains("--yes"),
            "{message}"
        );
    }
}
