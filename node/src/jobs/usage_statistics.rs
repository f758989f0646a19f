//! Collects statistics for charts. The leader counts domain events in the journal, and every voter and standby reports
//! the commands that it served.

use super::{JobError, Jobs};
use command_log::CommandLog;
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Command, Outcome,
    audit::{
        daily_usage_counts,
        daily_usage_counts::{DayKey, Usage, UsageCount},
    },
};
use std::{collections::BTreeMap, time::Duration};

const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(1),
    deadline: Duration::from_mins(5),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(5),
    grace: Duration::from_mins(30),
};

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn count_usage(self, command_log: Option<CommandLog>) {
        let mut job = self.job_registry.register("usage", SPEC);
        let progress = job.progress();
        let mut days = BTreeMap::<DayKey, Usage>::new();
        loop {
            job.wait().await;
            let work = async {
                for count in command_log.as_ref().map(CommandLog::take_counts).unwrap_or_default() {
                    let sum = days.entry((count.registrar, count.day)).or_default();
                    (sum.commands, sum.refused) =
                        (sum.commands + count.commands, sum.refused + count.refused);
                }
                self.count_domain_events(&progress).await.and(self.report_commands(&mut days).await)
            };
            job.run(work).await;
        }
    }

    /// Never repeats a report with an unknown outcome, so a chart may miss a minute. It counts one twice if the report
    /// enters the log twice, as after a lost response.
    async fn report_commands(&self, days: &mut BTreeMap<DayKey, Usage>) -> Result<(), JobError> {
        if days.is_empty() {
            return Ok(());
        }
        let reported = std::mem::take(days);
        let count = UsageCount::of_days(None, reported.clone());
        let Err(reason) = self.submit(Command::UsageCount(Box::new(count)), Actor::System).await else {
            return Ok(());
        };
        if !matches!(reason, registry::Unavailable::Unknown { .. }) {
            *days = reported;
        }
        Err(reason.into())
    }

    async fn count_domain_events(&self, progress: &JobProgress) -> Result<(), JobError> {
        while self.cluster.is_leader() {
            let view = self.cluster.store().view();
            let counted = tokio::task::spawn_blocking(move || daily_usage_counts::count(&view)).await??;
            let Some(count) = counted else { break };
            match self.submit(Command::UsageCount(Box::new(count)), Actor::System).await {
                Ok(Outcome::Done(_)) => progress.report(),
                Ok(Outcome::Superseded) => break,
                Ok(other) => return Err(other.into()),
                Err(reason) => return Err(reason.into()),
            }
        }
        Ok(())
    }
}
