//! Keeps the monthly figures. The leader collects the query counters of all nodes, counts the journal, and closes the
//! months that are over. It asks the nodes, because edges may not write.

use super::{JobError, Jobs};
use crate::confirmed_time;
use futures_util::future::join_all;
use job::{JobProgress, JobSpec};
use raft::RaftRole;
use registry::{
    Actor, Backend, Command, Outcome, QueryCounters, SvTridGenerator,
    reports::{self, QueryCount, RunningTotal},
};
use std::time::Duration;
use storage::{View, codec};

/// The first byte of a request for a node's counters. The second is the number of the page.
pub const COUNTERS_REQUEST: u8 = 0xB7;
/// So many totals fit into a response between nodes.
const PAGE: usize = 1500;
const PAGES_MAX: u8 = 32;
/// How long a node may take to respond.
const TIMEOUT: Duration = Duration::from_secs(2);

/// Closing a month reads all domains.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(1),
    deadline: Duration::from_mins(30),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(5),
    grace: Duration::from_hours(1),
};

/// The number of a process's start, and some of its totals.
type CountersPage = (u64, Vec<RunningTotal>);

/// The response to [`COUNTERS_REQUEST`].
pub fn counters_page(
    counters: &QueryCounters,
    view: &View,
    svtrids: &SvTridGenerator,
    request: &[u8],
) -> Vec<u8> {
    let totals = counters.totals(registry::view::state_time(view));
    let page = totals.chunks(PAGE).nth(request.get(1).copied().unwrap_or_default().into());
    codec::encode::<CountersPage>(&(svtrids.next().boot, page.unwrap_or_default().to_vec()))
}

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn count_figures(self) {
        let every = self.job_registry.scale("figures", SPEC.every);
        let mut job = self.leader_job("figures", JobSpec { every, ..SPEC });
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(async {
                // first, so that a month has its last queries before it is closed
                self.collect_counters().await?;
                self.count_journal(Some(&progress)).await
            })
            .await;
        }
    }

    /// Counts the journal to its end, and closes the months that are over.
    pub async fn count_journal(&self, progress: Option<&JobProgress>) -> Result<(), JobError> {
        while self.cluster.is_leader() {
            let view = self.cluster.store().view();
            let (counts, has_more) =
                tokio::task::spawn_blocking(move || reports::next_counts(&view)).await??;
            for count in counts {
                match self.submit(Command::FiguresCount(Box::new(count)), Actor::System).await? {
                    Outcome::Done(_) => progress.into_iter().for_each(JobProgress::report),
                    Outcome::Superseded => return Ok(()),
                    other => return Err(other.into()),
                }
            }
            if !has_more {
                break;
            }
        }
        Ok(())
    }

    /// A node that doesn't respond is asked again in the next run, and has lost nothing.
    async fn collect_counters(&self) -> Result<(), JobError> {
        let members = self.cluster.status().members;
        let pages = join_all(members.keys().map(|node| self.counters_of(*node))).await;

        let count = {
            let view = self.cluster.store().view();
            let now = confirmed_time::now(&self.cluster);
            let mut count = QueryCount::default();
            for ((node, info), pages) in members.iter().zip(pages) {
                let is_edge = info.role == RaftRole::Edge;
                for (boot, totals) in pages {
                    let ignored = count.collect(&view, now, *node, boot, is_edge, &totals)?;
                    if ignored > 0 {
                        tracing::warn!(
                            node,
                            ignored,
                            "a node reports query counts that can't be true; they are ignored"
                        );
                    }
                }
            }
            count
        };

        if count.rows.is_empty() {
            return Ok(());
        }
        match self.submit(Command::QueryCount(Box::new(count)), Actor::System).await? {
            Outcome::Done(_) => Ok(()),
            other => Err(other.into()),
        }
    }

    async fn counters_of(&self, node: u64) -> Vec<CountersPage> {
        let mut pages = Vec::new();
        for number in 0..PAGES_MAX {
            let request = vec![COUNTERS_REQUEST, number];
            let response = match node == self.cluster.id() {
                true => self
                    .cluster
                    .counters()
                    .map(|own| counters_page(own, &self.cluster.store().view(), &self.svtrids, &request)),
                false => self.cluster.request(node, request, TIMEOUT).await.ok(),
            };
            let Some(page) = response.and_then(|bytes| codec::decode::<CountersPage>(&bytes).ok()) else {
                break;
            };
            let is_last = page.1.len() < PAGE;
            pages.push(page);
            if is_last {
                break;
            }
        }
        pages
    }
}
