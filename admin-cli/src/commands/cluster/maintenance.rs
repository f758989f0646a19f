//! `namingo-admin cluster can-stop`, `drain` and `undrain`

use super::status;
use crate::{
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use config::command_hint;
use operations::DrainStatus;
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
}

pub async fn can_stop(target: &TargetNode, id: u64) -> Result<CommandOutput, CliError> {
    let status = status::fetch(target).await?;
    let Some(member) = status.members.iter().find(|member| member.id == id) else {
        return Err(CliError::Failed(format!("node {id} is not a member; `cluster status` lists them")));
    };
    let current_voters: Vec<u64> =
        status.current_voters().map(|voter| voter.id).filter(|it| *it != id).collect();
    let majority = status.majority();
    let can_stop = status.leader.is_some() && current_voters.len() >= majority;
    let last_serving_edge = status.is_last_edge(member);

    let verdict = if can_stop { "can" } else { "can't" };
    let mut text = format!(
        "Node {id} {verdict} be stopped safely. Current voters without it: {}. Needed: {majority}.\n",
        current_voters.len()
    );
    if status.leader.is_none() {
        text += "The cluster has no leader.\n";
    }
    for voter in status.voters().filter(|voter| voter.id != id && !current_voters.contains(&voter.id)) {
        let lag = voter.behind_s.map(|seconds| format!(", {seconds} s behind")).unwrap_or_default();
        let disk = if voter.disk_full { ", with a full disk" } else { "" };
        let _ = writeln!(text, "Node {} is {}{lag}{disk}.", voter.id, voter.state());
    }
    if last_serving_edge {
        text += "Warning: it is the last serving edge.\n";
    }

    let verdict = StopVerdict { id, can_stop, current_voters, majority, last_serving_edge };
    Ok(CommandOutput::new(&verdict, text)?.with_success(can_stop))
}

pub fn render_drain(status: &DrainStatus) -> Result<CommandOutput, CliError> {
    let id = status.id;
    if !status.drained {
        return CommandOutput::new(status, format!("Node {id} is not drained any more."));
    }

    let leads = if status.leads { " It leads until another voter can." } else { "" };
    let text = format!(
        "Node {id} is drained: it fails /readyz and /servingz, and keeps answering.{leads}\n\
         To end that: namingo-admin cluster undrain {id}"
    );
    CommandOutput::new(status, command_hint::complete(&text))
}
