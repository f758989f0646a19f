//! Turns what a drill has found into its verdict, and a sentence for each problem. Without a problem, it has passed.

use super::{
    disturbance::Disturbance,
    problem::{Delay, Finding, Problem},
};
use operations::cluster::DrillReport;
use registry::cluster::drill_results::DrillVerdict;
use std::collections::{BTreeMap, BTreeSet};

pub struct Evidence {
    /// The one that has stopped the drill comes first.
    pub findings: Vec<Finding>,
    pub disturbances: BTreeMap<u64, Disturbance>,
    /// The voters and the observer. Only they can hold up another node.
    pub core_nodes: BTreeSet<u64>,
}

impl Evidence {
    /// Ends the report. Its last problem is the one that has decided the verdict.
    pub fn conclude(&self, report: &mut DrillReport) {
        let mut sentences = Vec::new();
        for finding in self.findings.iter().rev() {
            let (verdict, text) = self.assess(&finding.problem);
            let sentence = match finding.at_ms {
                Some(at_ms) => report.noticed_at(at_ms, &text),
                None => report.stopped_by(&text),
            };
            sentences.push((verdict, sentence));
        }
        sentences.sort_by_key(|(verdict, _)| *verdict);

        let verdict = sentences.last().map_or(DrillVerdict::Passed, |(verdict, _)| *verdict);
        report.running = false;
        report.passed = verdict == DrillVerdict::Passed;
        report.not_run = verdict == DrillVerdict::NotRun;
        report.problems = sentences.into_iter().map(|(_, sentence)| sentence).collect();
    }

    fn assess(&self, problem: &Problem) -> (DrillVerdict, String) {
        match problem {
            Problem::Obstacle(error) => (DrillVerdict::NotRun, error.to_string()),
            Problem::Defect(defect) => (DrillVerdict::Failed, defect.to_string()),
            Problem::Delay { node, what } => match self.excuse(*node, what) {
                Some((other, disturbance)) => {
                    (DrillVerdict::NotRun, format!("node {node} {what}, but node {other} {disturbance}"))
                }
                None => {
                    (DrillVerdict::Failed, format!("node {node} {what}; look at its log and the leader's"))
                }
            },
        }
    }

    /// A node whose disturbance can explain the delay.
    fn excuse(&self, node: u64, what: &Delay) -> Option<(u64, Disturbance)> {
        let suspects = [node].into_iter().chain(self.core_nodes.iter().copied());
        let mut disturbed = suspects.filter_map(|other| Some((other, *self.disturbances.get(&other)?)));
        // A node that never comes back from its fault can't excuse itself by that, nor the others for not replacing it.
        let is_about_victim = matches!(what, Delay::Recovery | Delay::Election);
        disturbed.find(|found| !is_about_victim || *found != (node, Disturbance::Silent))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drills::{error::DrillError, problem::Defect};
    use operations::cluster::Milestone;

    fn concluded(findings: Vec<Finding>, disturbances: &[(u64, Disturbance)]) -> DrillReport {
        let step = |what: &str, at_ms| Milestone { what: what.into(), at_ms };
        let moments = vec![step("the fault begins", Some(1_000)), step("the node is well again", None)];
        let mut report = DrillReport { running: true, moments, ..DrillReport::default() };
        let disturbances = disturbances.iter().copied().collect();
        Evidence { findings, disturbances, core_nodes: [1, 2, 3].into() }.conclude(&mut report);
        report
    }

    #[test]
    fn unanswered_queries_fail_a_drill_unless_that_node_or_a_voter_was_slow() {
        let beside = |disturbances: &[(u64, Disturbance)]| {
            let problem = Problem::Delay { node: 4, what: Delay::Unanswered(2) };
            concluded(vec![Finding { problem, at_ms: Some(1_500) }], disturbances)
        };

        let failed = beside(&[(5, Disturbance::Busy)]);
        assert!(!failed.passed && !failed.not_run);
        let sentence = "After the step \"the fault begins\", node 4 left 2 queries of WHOIS, RDAP or DAS unanswered \
                        while it ran; look at its log and the leader's.";
        assert_eq!(failed.problems, [sentence]);

        for slow in [4, 2] {
            let report = beside(&[(slow, Disturbance::Busy)]);
            assert!(report.not_run && report.problems[0].contains(&format!("but node {slow} mostly waited")));
        }
    }

    #[test]
    fn a_lost_write_decides_whatever_else_has_happened() {
        let findings = vec![
            Finding { problem: DrillError::NotReady(3).into(), at_ms: None },
            Finding { problem: Defect::WritesLost { node: 1, count: 2 }.into(), at_ms: Some(9_000) },
        ];
        let report = concluded(findings, &[(1, Disturbance::Busy)]);

        assert!(!report.passed && !report.not_run);
        assert!(
            report.problems[0].starts_with("The step \"the node is well again\" was not reached: node 3")
        );
        assert!(report.problems[1].contains("lacks 2 acknowledged writes"));
    }

    #[test]
    fn a_node_that_hangs_after_its_fault_fails_the_drill() {
        for what in [Delay::Recovery, Delay::Election] {
            let problem = Problem::Delay { node: 2, what };
            let report = concluded(vec![Finding { problem, at_ms: None }], &[(2, Disturbance::Silent)]);
            assert!(!report.passed && !report.not_run, "{report:?}");
        }
    }
}
