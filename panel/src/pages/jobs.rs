//! The background jobs of all nodes, on the cluster's page.

use crate::{
    ask::Ask,
    part::{Bit, Cell, Column, Line, Shape, Sheet, Table, Tone},
};
use admin::wire::{Instant, JobView};

/// Jobs that need attention come first.
pub async fn sheet(ask: &Ask) -> Sheet {
    let (mut jobs, unreachable) = ask.site.cluster.jobs().await;
    jobs.sort_by_key(|job| (!job.overdue, job.consecutive_failures == 0));
    let columns = vec![
        Column::key(ask.say("job")),
        Column::new(ask.say("node")),
        Column::new(ask.say("state")),
        Column::new(ask.say("job-last-success")).second(),
        Column::new(ask.say("job-last-error")),
    ];
    let table = Table::new(ask.say("background-jobs"), columns).with(jobs.iter().map(|job| row(ask, job)));
    let mut sheet = Sheet::new("background-jobs", ask.say("background-jobs")).part(table);
    for node in unreachable {
        sheet = sheet.part(Line::from(Bit::warning(ask.tell("jobs-unreported", &[("node", node.into())]))));
    }
    sheet
}

fn row(ask: &Ask, job: &JobView) -> Vec<Cell> {
    let time = |at: &Option<Instant>| at.as_ref().map(|at| ask.texts.minute(at.0));
    let state = match (job.overdue, job.consecutive_failures) {
        (true, _) => Bit::State(Tone::Bad, Shape::Square, ask.say("job-overdue")),
        (false, 1..) => Bit::warning(ask.say("job-failing")),
        (false, 0) => Bit::fine(ask.say("job-ok")),
    };
    let error =
        Line::from(job.last_error.clone().unwrap_or_default()).and(time(&job.last_error_at).map(Bit::Mute));
    vec![
        Bit::Code(job.name.clone()).into(),
        ask.tell("node-number", &[("node", job.node.into())]).into(),
        state.into(),
        time(&job.last_success).unwrap_or_else(|| ask.say("job-never")).into(),
        error.into(),
    ]
}
