//! `namingo-admin cluster upgrade`

use crate::{
    output::{
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Args;
use config::{NodeAddress, command_hint};
use operations::cluster::{
    ClusterStatus, FormerDefault, HoldUpgrade, KeepFormerDefault, MemberStatus, RaiseFeatureLevel,
    ShowClusterStatus, UpgradeStatus,
};
use registry::cluster::node::NodeRole;
use serde::Serialize;

#[derive(Debug, Args)]
pub struct UpgradeArgs {
    /// Raise the level now, even if the upgrade is on hold
    #[arg(long)]
    yes: bool,
    /// Don't let the level rise by itself
    #[arg(long, conflicts_with_all = ["yes", "resume"])]
    hold: bool,
    /// End the hold. If the seven days are over, the backup and the raise begin at once
    #[arg(long, conflicts_with = "yes")]
    resume: bool,
    /// Keep the unsafe former default of this setting, such as authinfo_reset:example
    #[arg(long, value_name = "SETTING")]
    keep: Vec<String>,
    /// Undo --keep for this setting
    #[arg(long, value_name = "SETTING")]
    replace: Vec<String>,
}

/// What can be done now, as JSON.
#[derive(Debug, PartialEq, Eq, Serialize)]
struct UpgradePlan {
    level: u8,
    /// The newest level that any node can read.
    newest: u8,
    /// The nodes that can't read it yet, or don't answer.
    lacking: Vec<u64>,
    /// The nodes whose `cluster.toml` has other public settings than the leader's, which the raise adopts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    differing: Vec<u64>,
    /// When it happens by itself, and what it changes. Absent if the answering node doesn't know the new level.
    #[serde(skip_serializing_if = "Option::is_none")]
    upgrade: Option<UpgradeStatus>,
    /// Each given choice had been made already.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    unchanged: bool,
}

impl UpgradePlan {
    fn from_status(status: &ClusterStatus) -> UpgradePlan {
        let newest = status.members.iter().filter_map(|member| member.reads).max().unwrap_or(status.level);
        let lacks = |member: &&MemberStatus| member.reads.is_none_or(|reads| reads < newest);
        let lacking = status.members.iter().filter(lacks).map(|member| member.id).collect();
        UpgradePlan {
            level: status.level,
            newest,
            lacking,
            differing: differing_nodes(status),
            upgrade: status.upgrade.clone(),
            unchanged: false,
        }
    }

    fn is_done(&self) -> bool {
        self.newest == self.level
    }
}

fn differing_nodes(status: &ClusterStatus) -> Vec<u64> {
    let settings = |member: &MemberStatus| member.health.as_ref()?.file_settings.clone();
    let leader = status.members.iter().find(|member| Some(member.id) == status.leader);
    let Some(adopted) = leader.and_then(settings) else { return Vec::new() };
    let differs = |member: &&MemberStatus| settings(member).is_some_and(|own| own != adopted);
    status.members.iter().filter(differs).map(|member| member.id).collect()
}

impl UpgradeArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        let mut replies = Vec::new();
        if self.hold || self.resume {
            replies.push(client.call(&HoldUpgrade { is_held: self.hold }).await?);
        }
        for setting in self.keep {
            replies.push(client.call(&KeepFormerDefault { setting, is_kept: true }).await?);
        }
        for setting in self.replace {
            replies.push(client.call(&KeepFormerDefault { setting, is_kept: false }).await?);
        }

        let status = client.call(&ShowClusterStatus {}).await?;
        let unchanged = !self.yes && !replies.is_empty() && replies.iter().all(|reply| reply.unchanged);
        let plan = UpgradePlan { unchanged, ..UpgradePlan::from_status(&status) };
        if self.yes && !plan.is_done() && plan.lacking.is_empty() {
            let raised = client.call(&RaiseFeatureLevel { to: plan.newest }).await?;
            let text = format!(
                "The cluster uses feature level {}.\n{}",
                raised.level,
                render_defaults(&raised.defaults)
            );
            return CommandOutput::new(&raised, text.trim_end().to_owned());
        }
        Ok(CommandOutput::new(&plan, render(&status, &plan))?
            .or_unchanged(unchanged)
            .with_success(!self.yes || plan.is_done()))
    }
}

fn render(status: &ClusterStatus, plan: &UpgradePlan) -> String {
    let row = |member: &MemberStatus| {
        [member.id.to_string(), or_dash(member.version.as_deref()), or_dash(member.reads)]
    };
    let rows: Vec<_> = status.members.iter().map(row).collect();
    let table = columns(["NODE", "VERSION", "READS UP TO LEVEL"], &rows);
    let UpgradePlan { level, newest, lacking, differing, upgrade, unchanged: _ } = plan;
    let nodes: Vec<String> = lacking.iter().map(u64::to_string).collect();
    let verdict = match lacking.is_empty() {
        _ if plan.is_done() => "There is nothing to do: no node knows a newer level.".to_owned(),
        true => format!(
            "Every node can read level {newest}. Once it is used, no node can go back to an earlier version.\n\
             To use it now: namingo-admin cluster upgrade --yes"
        ),
        false => {
            let steps: String = status.members.iter().filter_map(steps_for_silent_edge).collect();
            format!(
                "Level {newest} waits for these nodes, which need a newer version: {}{steps}",
                nodes.join(", ")
            )
        }
    };
    let mut outlook = upgrade.as_ref().map(render_outlook).unwrap_or_default();
    if !differing.is_empty() {
        let nodes: Vec<String> = differing.iter().map(u64::to_string).collect();
        outlook += &format!(
            "\nAll nodes get the terms, query rates and other public settings of the leader's cluster.toml.\n\
             These nodes have other values now: {}. To see the keys: namingo-admin doctor\n",
            nodes.join(", ")
        );
    }
    format!(
        "The cluster uses feature level {level}.\n\n{table}{}",
        command_hint::complete(&format!("{outlook}\n{verdict}"))
    )
}

/// What the raise changes, and when it happens by itself.
fn render_outlook(upgrade: &UpgradeStatus) -> String {
    let mut text = render_defaults(&upgrade.defaults);
    if upgrade.defaults.is_empty() {
        text += "\nThe raise changes no setting.\n";
    } else if upgrade.defaults.iter().any(|default| !default.is_kept) {
        text += "\nTo keep a value: namingo-admin cluster upgrade --keep SETTING\n";
    }
    // The verdict names the nodes that the level waits for.
    if upgrade.is_held || upgrade.outdated.is_empty() && upgrade.silent.is_empty() {
        text += &format!("\n{}\n", upgrade.summary());
    }
    if upgrade.is_held {
        text += "To let it finish: namingo-admin cluster upgrade --resume\n";
    }
    if upgrade.is_held || upgrade.defaults.iter().any(|default| default.is_kept) {
        text += "Going back to 0.9.0 can end a hold and what you keep. Check both when you upgrade again.\n";
    }
    text
}

fn render_defaults(defaults: &[FormerDefault]) -> String {
    if defaults.is_empty() {
        return String::new();
    }
    let row = |default: &FormerDefault| {
        let after = if default.is_kept { format!("{} (kept)", default.former) } else { default.safe.clone() };
        [default.setting.clone(), default.former.clone(), after, default.risk.clone()]
    };
    let rows: Vec<_> = defaults.iter().map(row).collect();
    format!("\n{}", columns(["SETTING", "BEFORE", "AFTER", "RISK OF THE OLD VALUE"], &rows))
}

/// The level can't rise without such an edge. With an older version, it would return, and serve old data for ever.
fn steps_for_silent_edge(member: &MemberStatus) -> Option<String> {
    if member.reachable || member.role != NodeRole::Edge {
        return None;
    }
    let id = member.id;
    let host = member.addresses.get("raft")?.parse::<NodeAddress>().ok()?.host();
    Some(format!(
        "\n\nEdge {id} is silent. To go on without it, remove it, and delete [node.{id}] from cluster.toml:\n  \
         namingo-admin cluster remove-node {id}\n\
         When its machine is back, install the new version there, and invite it again:\n  \
         namingo-admin cluster invite {host} --role edge\n\
         Add --anycast, --behind-nat and --label if the machine had them."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn planned(level: u8, reads: &[Option<u8>]) -> UpgradePlan {
        let member =
            |(id, reads): (u64, &Option<u8>)| MemberStatus { id, reads: *reads, ..MemberStatus::default() };
        let members = (1..).zip(reads).map(member).collect();
        UpgradePlan::from_status(&ClusterStatus { level, members, ..ClusterStatus::default() })
    }

    #[test]
    fn a_level_waits_for_every_node() {
        assert_eq!(planned(1, &[Some(2), Some(1), None]).lacking, [2, 3]);
        let ready = UpgradePlan {
            level: 1,
            newest: 2,
            lacking: vec![],
            differing: vec![],
            upgrade: None,
            unchanged: false,
        };
        assert_eq!(planned(1, &[Some(2), Some(2)]), ready);
        assert!(planned(2, &[Some(2), Some(2)]).is_done());
        assert!(planned(1, &[None, None]).is_done());
    }
}
