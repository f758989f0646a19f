//! Evaluates the condition of the shipped alert `JobOverdue` on a node's real metrics.

use crate::{
    test_cluster::{TestCluster, http},
    wait_until,
};

const ALERTS: &str = include_str!("../../packaging/prometheus/alerts.yml");

/// The metric and the value that the alert compares it with.
fn condition() -> (&'static str, &'static str) {
    let rule = ALERTS.split_once("alert: JobOverdue\n").expect("the alert JobOverdue").1;
    let expression =
        rule.lines().find_map(|line| line.trim().strip_prefix("expr: ")).expect("its expression");
    expression.split_once(" == ").expect("an expression of the form METRIC == VALUE")
}

impl TestCluster {
    /// The jobs of a node for which the alert's condition holds.
    pub fn overdue_jobs(&self, node: u64) -> Vec<String> {
        let (metric, value) = condition();
        let (_, text) = http(self.at(node, 7090), "GET", "/metrics").expect("metrics");
        let samples = text.lines().filter_map(|line| line.strip_prefix(metric)?.strip_prefix("{name=\""));
        let samples: Vec<_> = samples.filter_map(|sample| sample.split_once("\"} ")).collect();
        assert!(!samples.is_empty(), "no {metric} in\n{text}");
        samples.into_iter().filter(|(_, own)| *own == value).map(|(job, _)| job.to_owned()).collect()
    }

    /// Waits until the alert's condition holds for a job.
    pub fn wait_overdue(&self, node: u64, job: &str) {
        self.wait_for_alert(node, job, true);
    }

    /// Waits until it no longer holds.
    pub fn wait_not_overdue(&self, node: u64, job: &str) {
        self.wait_for_alert(node, job, false);
    }

    fn wait_for_alert(&self, node: u64, job: &str, holds: bool) {
        wait_until!(
            self.overdue_jobs(node).iter().any(|name| name == job) == holds,
            "overdue is not {holds} for the job {job}:\n{}",
            self.log()
        );
    }
}
