//! The alerts about nodes that answer but don't get their work done, and about services that drains have emptied.

use crate::{
    components::{Alert, Block, Inline, Line, Severity},
    i18n::Arg,
    request_context::RequestContext,
};
use operations::cluster::{ClusterStatus, NodeProblem, WriteStallCause};

pub fn alerts(ctx: &RequestContext, cluster: &ClusterStatus) -> Vec<Block> {
    let mut alerts: Vec<Block> =
        cluster.problems().into_iter().map(|problem| problem_alert(ctx, problem)).collect();

    let drained = cluster.drained_services();
    if !drained.is_empty() {
        alerts.push(alert(ctx, Severity::Warn, "alarm-drained", &[("services", drained.join(", ").into())]));
    }
    alerts
}

fn problem_alert(ctx: &RequestContext, problem: NodeProblem) -> Block {
    let severity = if problem.is_failure() { Severity::Error } else { Severity::Warn };
    let with_figure = |id: &str, node: u64, figure: u64| {
        alert(ctx, severity, id, &[("node", node.into()), ("n", figure.into())])
    };

    match problem {
        NodeProblem::DiskStalled { node, wait_ms } => with_figure("alarm-disk-stalled", node, wait_ms / 1000),
        NodeProblem::DiskSlow { node, sync_ms } => with_figure("alarm-disk-slow", node, sync_ms),
        NodeProblem::Overdue { node, overdue_ms } => with_figure("alarm-overdue", node, overdue_ms / 1000),
        NodeProblem::LinkStuck { from, to } => {
            alert(ctx, severity, "alarm-link-stuck", &[("from", from.into()), ("to", to.into())])
        }
        NodeProblem::LinkCut { from, to } => {
            alert(ctx, severity, "alarm-link-cut", &[("from", from.into()), ("to", to.into())])
        }
        NodeProblem::WritesStalled { node, cause, .. } => {
            let cause = ctx.t(cause_id(cause));
            alert(ctx, severity, "alarm-writes-stalled", &[("node", node.into()), ("cause", cause.into())])
        }
        NodeProblem::LogConflict { node, conflict } => {
            let id = if conflict.out_of_service { "alarm-rolled-back" } else { "alarm-second-leader" };
            alert(ctx, severity, id, &[("node", node.into()), ("leader", conflict.leader.into())])
        }
        NodeProblem::SteppingAside { node } => {
            alert(ctx, severity, "alarm-stepping-aside", &[("node", node.into())])
        }
    }
}

fn cause_id(cause: Option<WriteStallCause>) -> &'static str {
    match cause {
        Some(WriteStallCause::NoMajority) => "stall-no-majority",
        Some(WriteStallCause::Replication) => "stall-replication",
        Some(WriteStallCause::Apply) => "stall-apply",
        Some(WriteStallCause::Full) => "stall-full",
        None => "not-known",
    }
}

fn alert(ctx: &RequestContext, severity: Severity, id: &str, args: &[Arg<'_>]) -> Block {
    let text = Line::from(Inline::Strong(ctx.t_args(id, args))).and(ctx.t_args(&format!("{id}-text"), args));
    Alert::new(severity, text).into()
}
