//! Turns the problems of nodes that answer into findings.

use super::{DoctorCheck::Nodes, DoctorFinding};
use crate::{ClusterStatus, NodeProblem, as_sentence};
use registry::cluster::node::NodeRole;

pub(super) fn check(cluster: &ClusterStatus) -> Vec<DoctorFinding> {
    let mut found: Vec<DoctorFinding> =
        cluster.problems().into_iter().map(|it| finding(cluster, it)).collect();

    let drained = cluster.drained_services();
    if !drained.is_empty() {
        let message = format!("No node is available for {}.", drained.join(", "));
        let step = "Undrain a node, unless the cluster is about to be shut down.";
        found.push(Nodes.warning("drained-services", message).with_step(step));
    }
    found
}

fn finding(cluster: &ClusterStatus, problem: NodeProblem) -> DoctorFinding {
    let is_edge = |node: u64| cluster.members.iter().any(|it| it.id == node && it.role == NodeRole::Edge);
    let (subject, advice) = match problem {
        NodeProblem::DiskStalled { node, .. } => {
            (format!("disk-{node}"), "Check its storage and its kernel's log. Stop no other voter meanwhile.")
        }
        NodeProblem::DiskSlow { node, .. } => {
            (format!("disk-{node}"), "Check whether the disk is busy, throttled or failing.")
        }
        NodeProblem::LinkStuck { from, to } => (
            format!("link-{from}-{to}"),
            "Look at both machines, and at each tunnel and firewall between them.",
        ),
        NodeProblem::LinkCut { from, to } => {
            (format!("cut-{from}-{to}"), "Check the routes and firewalls between them.")
        }
        NodeProblem::Overdue { node, .. } => {
            (format!("overdue-{node}"), "Check its disk, its log, and the link from the leader to it.")
        }
        NodeProblem::WritesStalled { node, .. } => {
            (format!("writes-{node}"), "Check the voters' disks and links, and the leader's log.")
        }
        NodeProblem::SteppingAside { node } => (format!("stepping-aside-{node}"), "Its log says why."),
        NodeProblem::LogConflict { node, conflict } if conflict.out_of_service && is_edge(node) => (
            format!("log-conflict-{node}"),
            "An edge has only public data, so the lost writes must come from a voter, a standby or the backups. To \
             discard its data, replace the node.",
        ),
        NodeProblem::LogConflict { node, conflict } if conflict.out_of_service => (
            format!("log-conflict-{node}"),
            "Keep its files: they may have the only copy of acknowledged writes. To continue with its data, stop all \
             nodes and run `namingo-admin cluster recover --from NODE_DIR --config NEW_FILE` on its machine. To \
             discard its data, replace the node.",
        ),
        NodeProblem::LogConflict { node, .. } => (
            format!("log-conflict-{node}"),
            "A voter was copied or rolled back. Find that machine and stop it. This finding ends ten minutes later.",
        ),
    };

    // The figures go into the step, because an accepted finding opens again when its message changes.
    let message = as_sentence(&problem.summary());
    let step = format!("{} {advice}", as_sentence(&problem.detail()));
    if problem.is_failure() {
        Nodes.failure(&subject, message).with_step(step)
    } else {
        Nodes.warning(&subject, message).with_step(step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FindingStatus;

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
