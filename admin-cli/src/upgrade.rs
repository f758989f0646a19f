//! `namingo-admin cluster upgrade`

use crate::{
    answer::{Answer, Stop},
    columns::{columns, or_dash},
    target::Target,
};
use admin::wire::{ClusterQuery, ClusterStatus, LevelRaise, Member};
use clap::Args;
use cluster::hint;
use serde::Serialize;

#[derive(Debug, Args)]
pub struct Upgrade {
    /// Raise the level. Without this, the command only says what it would do
    #[arg(long)]
    yes: bool,
}

/// What can be done now, as JSON.
#[derive(Debug, PartialEq, Eq, Serialize)]
struct Plan {
    level: u8,
    /// The newest level that any node can read.
    newest: u8,
    /// The nodes that can't read it yet, or don't answer.
    lacking: Vec<u64>,
}

impl Plan {
    fn of(status: &ClusterStatus) -> Plan {
        let newest = status.members.iter().filter_map(|member| member.reads).max().unwrap_or(status.level);
        let lacks = |member: &&Member| member.reads.is_none_or(|reads| reads < newest);
        let lacking = status.members.iter().filter(lacks).map(|member| member.id).collect();
        Plan { level: status.level, newest, lacking }
    }

    fn is_done(&self) -> bool {
        self.newest == self.level
    }
}

impl Upgrade {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        let status = client.call(&ClusterQuery {}).await?;
        let plan = Plan::of(&status);
        if self.yes && !plan.is_done() && plan.lacking.is_empty() {
            let raised = client.call(&LevelRaise { to: plan.newest }).await?;
            return Answer::new(&raised, format!("The cluster uses feature level {}.", raised.level));
        }
        Ok(Answer::new(&plan, text(&status, &plan))?.complete(!self.yes || plan.is_done()))
    }
}

fn text(status: &ClusterStatus, plan: &Plan) -> String {
    let row =
        |member: &Member| [member.id.to_string(), or_dash(member.version.as_deref()), or_dash(member.reads)];
    let rows: Vec<_> = status.members.iter().map(row).collect();
    let table = columns(["NODE", "VERSION", "READS UP TO LEVEL"], &rows);
    let Plan { level, newest, lacking } = plan;
    let nodes: Vec<String> = lacking.iter().map(u64::to_string).collect();
    let verdict = match lacking.is_empty() {
        _ if plan.is_done() => "There is nothing to do: no node knows a newer level.".to_owned(),
        true => format!(
            "Every node can read level {newest}. Once it is used, no node can go back to an earlier version.\n\
             To use it: namingo-admin cluster upgrade --yes"
        ),
        false => {
            format!("Level {newest} waits for these nodes, which need a newer version: {}", nodes.join(", "))
        }
    };
    format!("The cluster uses feature level {level}.\n\n{table}\n{}", hint::complete(&verdict))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn planned(level: u8, reads: &[Option<u8>]) -> Plan {
        let member = |(id, reads): (u64, &Option<u8>)| Member { id, reads: *reads, ..Member::default() };
        let members = (1..).zip(reads).map(member).collect();
        let (cluster_id, cluster_name) = (String::new(), String::new());
        Plan::of(&ClusterStatus { cluster_id, cluster_name, node: 1, leader: None, term: 1, level, members })
    }

    #[test]
    fn a_level_waits_for_every_node() {
        assert_eq!(planned(1, &[Some(2), Some(1), None]).lacking, [2, 3]);
        assert_eq!(planned(1, &[Some(2), Some(2)]), Plan { level: 1, newest: 2, lacking: vec![] });
        assert!(planned(2, &[Some(2), Some(2)]).is_done());
        assert!(planned(1, &[None, None]).is_done());
    }
}
