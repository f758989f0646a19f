//! `namingo-admin cluster trace`

use super::node_name;
use crate::{
    output::{
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use operations::cluster::{TraceEvent, TracePrecision, TraceStep, TraceWrite, WriteTrace};
use std::fmt::Write;

pub async fn run(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let trace = target.client()?.call(&TraceWrite {}).await?;
    CommandOutput::new(&trace, render(&trace))
}

fn render(trace: &WriteTrace) -> String {
    let rows: Vec<_> = trace.steps.iter().map(|step| row(trace, step)).collect();
    let mut text = columns(["AFTER", "NODE", "ROLE", "WHAT"], &rows);

    let has = |precision: TracePrecision| trace.steps.iter().any(|it| precision_of(it) == Some(precision));
    let _ = write!(text, "\nThe write changed no object. Times are on the clock of node {}", trace.node);
    text.push_str(if has(TracePrecision::Estimated) {
        "; ~ is estimated from a round trip.\n"
    } else {
        ".\n"
    });
    if has(TracePrecision::UpperBound) {
        text.push_str("< is the latest possible time.\n");
    }
    if trace.has_simulated_distances {
        text.push_str("The distances are simulated.\n");
    }
    text
}

fn precision_of(step: &TraceStep) -> Option<TracePrecision> {
    step.precision.as_ref()?.known()
}

fn row(trace: &WriteTrace, step: &TraceStep) -> [String; 4] {
    let sign = match precision_of(step) {
        Some(TracePrecision::Estimated) => "~",
        Some(TracePrecision::UpperBound) => "<",
        Some(TracePrecision::Measured) | None => "",
    };
    let after = step.after_ms.map_or_else(|| "-".to_owned(), |ms| format!("{sign}{ms} ms"));
    let role = if trace.leader == Some(step.node) { "leader" } else { step.role.as_str() };
    let what = match step.event.known() {
        Some(TraceEvent::Received) => "takes the write",
        Some(TraceEvent::Proposed) => "proposes it",
        Some(TraceEvent::Committed) => "commits it, once a majority has it on disk",
        Some(TraceEvent::Answered) => "answers the client",
        Some(TraceEvent::Applied) => "serves it",
        Some(TraceEvent::Behind) => "is behind: it doesn't have the write after 3 s",
        Some(TraceEvent::Silent) => "is silent",
        None => step.event.as_str(),
    };
    [after, node_name(step.node, step.label.as_deref()), role.to_owned(), what.to_owned()]
}
