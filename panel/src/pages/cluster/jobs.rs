//! The background jobs of all nodes, on the cluster's page.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Severity, Shape, Table},
    request_context::RequestContext,
};
use operations::{ClusterStatus, DateTime, JobView};

/// Jobs that need attention come first.
pub async fn card(ctx: &RequestContext, cluster: &ClusterStatus) -> Card {
    let silent: Vec<u64> = cluster.members.iter().filter(|it| !it.reachable).map(|it| it.id).collect();
    let (mut jobs, unreachable) = ctx.panel.services.control.jobs(&silent).await;
    jobs.sort_by_key(|job| (!job.overdue, job.consecutive_failures == 0));
    let columns = vec![
        Column::key(ctx.t("job")),
        Column::new(ctx.t("node")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("job-last-success")).secondary(),
        Column::new(ctx.t("job-last-error")),
    ];
    let table = Table::new(ctx.t("background-jobs"), columns).with_rows(jobs.iter().map(|job| row(ctx, job)));
    let mut card = Card::new("background-jobs", ctx.t("background-jobs")).section(table);
    for node in unreachable {
        card = card
            .section(Line::from(Inline::warning(ctx.t_args("jobs-unreported", &[("node", node.into())]))));
    }
    card
}

fn row(ctx: &RequestContext, job: &JobView) -> Vec<Cell> {
    let time = |at: &Option<DateTime>| at.as_ref().map(|at| ctx.texts.date_time(at.0));
    let state = match (job.overdue, job.consecutive_failures) {
        (true, _) => Inline::Status(Severity::Error, Shape::Square, ctx.t("job-overdue")),
        (false, 1..) => Inline::warning(ctx.t("job-failing")),
        (false, 0) => Inline::ok(ctx.t("job-ok")),
    };
    let error = Line::from(job.last_error.clone().unwrap_or_default())
        .and(time(&job.last_error_at).map(Inline::Muted));
    vec![
        Inline::Code(job.name.clone()).into(),
        ctx.t_args("node-number", &[("node", job.node.into())]).into(),
        state.into(),
        time(&job.last_success).unwrap_or_else(|| ctx.t("job-never")).into(),
        error.into(),
    ]
}
