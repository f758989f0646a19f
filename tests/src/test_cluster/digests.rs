//! Compares the states of a cluster's members.

use super::TestCluster;
use operations::cluster::{DigestReport, MemberDigest};

/// The remark for a member that got the checkpoint as part of a snapshot.
const CAME_IN_SNAPSHOT: &str = "the entry came to it before it could record";

impl TestCluster {
    /// Lets all members compute their digests again. Returns how many have the right one, and the command's output. The
    /// number is 0 if the command failed.
    #[must_use]
    pub fn equal_members(&self, node: u64) -> (usize, String) {
        let mut result = (0, String::new());
        self.wait_until("no edge gets a snapshot", || {
            let (is_done, output) =
                self.try_admin(node, &["cluster", "status", "--digest", "--recompute", "--json"]);
            let report: Option<DigestReport> =
                if is_done { serde_json::from_str(&output).ok() } else { None };
            result = (report.as_ref().map_or(0, count_equal), output);
            !report.as_ref().is_some_and(has_edge_without_digest)
        });
        result
    }
}

/// How many members have the digest that they must have, and rows that match it.
pub fn count_equal(report: &DigestReport) -> usize {
    let is_equal = |member: &&MemberDigest| {
        member.digest.is_some()
            && member.digest.as_deref() == report.expected(member)
            && !member.differs
            && member.remark.as_deref() == Some("recomputed: equal")
    };
    report.members.iter().filter(is_equal).count()
}

/// Whether an edge was getting a snapshot, as after a raise of the feature level. The next comparison then includes it.
pub fn has_edge_without_digest(report: &DigestReport) -> bool {
    report.members.iter().any(|member| member.is_public && member.remark.as_deref() == Some(CAME_IN_SNAPSHOT))
}
