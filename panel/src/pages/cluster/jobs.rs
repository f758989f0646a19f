//! The background jobs of all nodes, on the cluster's page.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Section, Severity, Shape, Table},
    request_context::RequestContext,
};
use operations::{
    cluster::{ClusterStatus, JobView},
    values::DateTime,
};

/// Shows the jobs that need attention, the overdue ones first. The others are folded away.
pub async fn card(ctx: &RequestContext, cluster: &ClusterStatus) -> Card {
    let silent: Vec<u64> = cluster.members.iter().filter(|it| !it.reachable).map(|it| it.id).collect();
    let (mut jobs, unreachable) = ctx.panel.services.control.jobs(&silent).await;
    jobs.sort_by_key(|job| (!job.overdue, job.consecutive_failures == 0));
    let (unhealthy, healthy): (Vec<JobView>, Vec<JobView>) =
        jobs.into_iter().partition(|job| job.overdue || job.consecutive_failures > 0);

    let mut card = Card::new("background-jobs", ctx.t("background-jobs"));
    if !unhealthy.is_empty() {
        card = card.section(table(ctx, ctx.t("background-jobs"), &unhealthy));
    }
    for node in unreachable {
        card = card
            .section(Line::from(Inline::warning(ctx.t_args("jobs-unreported", &[("node", node.into())]))));
    }
    if !healthy.is_empty() {
        let summary = ctx.t_args("jobs-healthy", &[("n", healthy.len().into())]);
        card = card.section(Section::Folded(summary.clone(), table(ctx, summary, &healthy)));
    }
    card
}

fn table(ctx: &RequestContext, caption: String, jobs: &[JobView]) -> Table {
    let columns = vec![
        Column::key(ctx.t("job")),
        Column::new(ctx.t("node")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("job-last-success")).secondary(),
        Column::new(ctx.t("job-last-error")),
    ];
    Table::new(caption, columns).with_rows(jobs.iter().map(|job| row(ctx, job)))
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
