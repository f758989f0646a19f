//! The parts of a drill's result that the terminal and the HTML page share.

use crate::commands::cluster::node_name;
use operations::cluster::{DrillNodeReport, DrillReport, Milestone};

pub(super) const NODE_COLUMNS: [&str; 6] =
    ["NODE", "ROLE", "HAS ALL WRITES", "ANSWERED", "UNANSWERED", "NOT ASKED"];
pub(super) const METHOD: &str = "The writes changed no object. The queries went to WHOIS, RDAP and DAS.";

pub(super) fn seconds(ms: u64) -> String {
    format!("{}.{:03} s", ms / 1000, ms % 1000)
}

pub(super) fn time_of(step: &Milestone, report: &DrillReport) -> String {
    match step.at_ms {
        Some(ms) => seconds(ms),
        None if report.running => "not yet".to_owned(),
        None => "not reached".to_owned(),
    }
}

/// Which nodes got the fault, which one took over, and what was lost.
pub(super) fn findings(report: &DrillReport) -> Vec<String> {
    let name = |id: &u64| {
        let label = report.nodes.iter().find(|node| node.id == *id).and_then(|node| node.label.as_deref());
        format!("node {}", node_name(*id, label))
    };

    let mut lines = Vec::new();
    if !report.affected_nodes.is_empty() {
        let names: Vec<String> = report.affected_nodes.iter().map(name).collect();
        let verb = if report.not_run { "may have been" } else { "was" };
        lines.push(format!("the fault {verb} at: {}", names.join(", ")));
    }
    lines.extend(report.successor.map(|id| format!("the new leader was: {}", name(&id))));
    lines.extend(report.lost_writes.map(|count| format!("acknowledged writes that were lost: {count}")));
    lines
}

pub(super) fn node_row(node: &DrillNodeReport) -> [String; 6] {
    let has_all_writes = match node.has_all_writes {
        Some(true) => "yes",
        Some(false) => "NO",
        None => "not checked",
    };
    let stopped = if node.was_stopped { " (it was stopped)" } else { "" };
    let not_asked = if node.not_asked.is_empty() { "-".to_owned() } else { node.not_asked.join(", ") };
    [
        node_name(node.id, node.label.as_deref()),
        node.role.to_string(),
        has_all_writes.to_owned(),
        node.answered.to_string(),
        format!("{}{stopped}", node.unanswered),
        not_asked,
    ]
}
