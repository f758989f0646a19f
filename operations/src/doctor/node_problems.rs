//! Turns the problems of nodes that answer into findings.

use super::{DoctorCheck::Nodes, DoctorFinding};
use crate::{
    cluster::{ClusterStatus, NodeProblem},
    text,
};
use registry::cluster::node::NodeRole;

pub(super) fn check(cluster: &ClusterStatus) -> Vec<DoctorFinding> {
    let mut found: Vec<DoctorFinding> =
        cluster.problems().into_iter().map(|it| finding(cluster, it)).collect();

    let drained = cluster.drained_services();
    if !drained.is_empty() {
        let message = text!("no-node-available", value = drained.join(", "));
        let step = text!("undrain-node-unless-cluster");
        found.push(Nodes.warning("drained-services", message).with_step(step));
    }
    found
}

fn finding(cluster: &ClusterStatus, problem: NodeProblem) -> DoctorFinding {
    let is_edge = |node: u64| cluster.members.iter().any(|it| it.id == node && it.role == NodeRole::Edge);
    let (subject, advice) = match problem {
        NodeProblem::DiskStalled { node, .. } => {
            (format!("disk-{node}"), text!("check-storage-kernel-log").and(text!("stop-no-other-voter")))
        }
        NodeProblem::DiskSlow { node, .. } => (format!("disk-{node}"), text!("check-whether-disk-busy")),
        NodeProblem::LinkStuck { from, to } => (format!("link-{from}-{to}"), text!("look-at-both-machines")),
        NodeProblem::LinkCut { from, to } => {
            (format!("cut-{from}-{to}"), text!("check-routes-firewalls-between"))
        }
        NodeProblem::Overdue { node, .. } => (format!("overdue-{node}"), text!("check-disk-log-link")),
        NodeProblem::WritesStalled { node, .. } => {
            (format!("writes-{node}"), text!("check-voters-disks-links"))
        }
        NodeProblem::SteppingAside { node } => (format!("stepping-aside-{node}"), text!("log-says-why")),
        NodeProblem::LogConflict { node, conflict } if conflict.out_of_service && is_edge(node) => (
            format!("log-conflict-{node}"),
            text!("edge-has-only-public").and(text!("discard-data-replace-node")),
        ),
        NodeProblem::LogConflict { node, conflict } if conflict.out_of_service => (
            format!("log-conflict-{node}"),
            text!("keep-files-they-may")
                .and(text!(
                    "continue-data-stop-all",
                    code = "namingo-admin cluster recover --from NODE_DIR --config NEW_FILE"
                ))
                .and(text!("discard-data-replace-node")),
        ),
        NodeProblem::LogConflict { node, .. } => (
            format!("log-conflict-{node}"),
            text!("voter-was-copied-or").and(text!("find-machine-stop")).and(text!("this-finding-ends-ten")),
        ),
    };

    // The figures go into the step, because an accepted finding opens again when its message changes.
    let message = problem.summary();
    let step = problem.detail().and(advice);
    if problem.is_failure() {
        Nodes.failure(&subject, message).with_step(step)
    } else {
        Nodes.warning(&subject, message).with_step(step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::FindingStatus;

    #[test]
    fn a_slow_disk_stays_the_same_warning_while_its_figure_changes() {
        let cluster = ClusterStatus::default();
        let earlier = finding(&cluster, NodeProblem::DiskSlow { node: 3, sync_ms: 200 });
        let later = finding(&cluster, NodeProblem::DiskSlow { node: 3, sync_ms: 230 });
        assert_eq!(earlier.status, FindingStatus::Warning);
        assert_eq!(earlier.fingerprint(), later.fingerprint());
        assert!(later.step.unwrap().starts_with("A sync takes 230 ms."));
    }
}
