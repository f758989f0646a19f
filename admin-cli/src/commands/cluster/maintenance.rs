//! `namingo-admin cluster can-stop`, `drain` and `undrain`

use super::status;
use crate::{
    output::result::{CliError, CommandOutput, UNCHANGED},
    target_node::TargetNode,
};
use config::command_hint;
use operations::cluster::{ClusterStatus, DrainStatus, MemberState, NodeProblem, as_sentence};
use registry::cluster::quorum::{QuorumObstacle, VoterChange};
use serde::Serialize;
use std::fmt::Write;

#[derive(Serialize)]
struct StopVerdict {
    id: u64,
    can_stop: bool,
    /// Without this node.
    current_voters: Vec<u64>,
    majority: usize,
    last_serving_edge: bool,
    /// What is wrong with the nodes that answer.
    problems: Vec<String>,
    /// Why it can't be stopped.
    causes: Vec<String>,
    only_drained_voters: bool,
}

pub async fn can_stop(target: &TargetNode, id: u64) -> Result<CommandOutput, CliError> {
    render_stop_verdict(&status::fetch(target).await?, id)
}

fn render_stop_verdict(status: &ClusterStatus, id: u64) -> Result<CommandOutput, CliError> {
    let Some(member) = status.members.iter().find(|member| member.id == id) else {
        return Err(CliError::Failed(format!("node {id} is not a member; `cluster status` lists them")));
    };
    let current_voters: Vec<u64> =
        status.current_voters().map(|voter| voter.id).filter(|it| *it != id).collect();
    let majority = status.majority();
    let refusal = status.quorum().check(VoterChange::Stop(id)).err();
    let can_stop = refusal.is_none();
    let obstacles = refusal.map(|refusal| refusal.obstacles).unwrap_or_default();
    let last_serving_edge = status.is_last_edge(member);

    let verdict = if can_stop { "can" } else { "can't" };
    let mut text = format!(
        "Node {id} {verdict} be stopped safely. Current voters without it: {}. Needed: {majority}.\n",
        current_voters.len()
    );
    if status.has_drill() {
        text += "A drill is running. Ask again when `drill status` shows its result.\n";
    } else if status.leader.is_none() {
        text += "The cluster has no leader.\n";
    } else if !can_stop && current_voters.len() >= majority {
        text += if obstacles.is_empty() {
            "But the voters are changing. Try again in a moment.\n"
        } else {
            "But they could not elect a leader.\n"
        };
    }

    for voter in status.voters().filter(|voter| voter.id != id && !current_voters.contains(&voter.id)) {
        // For these, one of the problems below says why they don't count.
        let looks_well =
            voter.state() == MemberState::Serving && !voter.disk_full && !status.is_behind(voter);
        if looks_well || voter.state() == MemberState::DiskStalled {
            continue;
        }
        let lag = voter.behind_s.map(|seconds| format!(", {seconds} s behind")).unwrap_or_default();
        let disk = if voter.disk_full { ", with a full disk" } else { "" };
        let _ = writeln!(text, "Node {} is {}{lag}{disk}.", voter.id, voter.state());
    }
    let problems: Vec<String> = status.problems().iter().map(NodeProblem::to_string).collect();
    for problem in &problems {
        let _ = writeln!(text, "{}", as_sentence(problem));
    }
    for obstacle in &obstacles {
        // The lines above cover the other kinds.
        if matches!(
            obstacle,
            QuorumObstacle::DiskTooSlow(_) | QuorumObstacle::ClocksDiffer(..) | QuorumObstacle::MayNotLead(_)
        ) {
            let _ = writeln!(text, "{}", as_sentence(&obstacle.to_string()));
        }
    }

    let mut remaining = status.current_voters().filter(|voter| voter.id != id);
    let only_drained_voters =
        !current_voters.is_empty() && remaining.all(|voter| voter.state() == MemberState::Drained);
    if only_drained_voters {
        text += "Warning: only drained voters would remain, and load balancers avoid them.\n";
    }
    if last_serving_edge {
        text += "Warning: it is the last serving edge.\n";
    }

    let causes = obstacles.iter().map(ToString::to_string).collect();
    let verdict = StopVerdict {
        id,
        can_stop,
        current_voters,
        majority,
        last_serving_edge,
        problems,
        causes,
        only_drained_voters,
    };
    Ok(CommandOutput::new(&verdict, text)?.with_success(can_stop))
}

pub fn render_drain(status: &DrainStatus) -> Result<CommandOutput, CliError> {
    let id = status.id;
    if status.unchanged && status.unavailable_services.is_empty() {
        return CommandOutput::new(status, UNCHANGED.to_owned());
    }
    if !status.drained {
        return CommandOutput::new(status, format!("Node {id} is not drained any more."));
    }

    let leads = if status.leads { " It leads until another voter can." } else { "" };
    let warning = match status.unavailable_services.as_slice() {
        [] => String::new(),
        services => format!("Warning: no node is available for {}.\n", services.join(", ")),
    };
    let text = format!(
        "Node {id} is drained: it fails /readyz and /servingz, and keeps answering.{leads}\n\
         {warning}To end that: namingo-admin cluster undrain {id}"
    );
    CommandOutput::new(status, command_hint::complete(&text))
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::cluster::{ConsensusReport, DiskState, NodeHealth};

    #[test]
    fn a_stop_that_leaves_only_drained_voters_is_safe_with_a_warning() {
        let mut status = fake_node::cluster_status("test", 2, (1..=3).map(fake_node::voter).collect());
        for voter in &mut status.members[1..] {
            voter.state = MemberState::Drained.into();
        }

        for (id, warns) in [(1, true), (2, false)] {
            let output = render_stop_verdict(&status, id).unwrap();
            assert_eq!((output.status, output.text.contains("only drained voters")), (0, warns));
        }
    }

    #[test]
    fn no_node_can_stop_during_a_drill() {
        let mut status = fake_node::cluster_status("test", 2, (1..=3).map(fake_node::voter).collect());
        status.members[0].health = Some(NodeHealth { drill: true, ..NodeHealth::default() });

        let output = render_stop_verdict(&status, 3).unwrap();
        assert!(output.status == 1 && output.text.contains("A drill is running."), "{}", output.text);
    }

    #[test]
    fn a_refusal_names_the_stalled_disk() {
        let stalled = ConsensusReport {
            disk: DiskState::Stalled.into(),
            disk_wait_ms: 8200,
            ..ConsensusReport::default()
        };
        let mut status = fake_node::cluster_status("test", 2, (1..=3).map(fake_node::voter).collect());
        let state = MemberState::Serving.into();
        status.members[2].health =
            Some(NodeHealth { state, consensus: Some(stalled), ..NodeHealth::default() });

        let output = render_stop_verdict(&status.assessed(), 2).unwrap();
        assert_eq!(output.status, 1);
        assert_eq!(
            output.text,
            "Node 2 can't be stopped safely. Current voters without it: 1. Needed: 2.\n\
             Node 3 has a stalled disk: a write has waited for 8 s.\n"
        );
    }
}
