//! Collects the status of the jobs of all nodes, so that any voter or standby can show those of the leader. An edge
//! may not send such requests.

use crate::consensus::RaftNode;
use futures_util::future::join_all;
use job::{JobRegistry, JobStatus};
use operations::{cluster::JobView, values::DateTime};
use registry::Timestamp;
use std::time::Duration;
use storage::codec;

/// The only byte of a request for a node's jobs.
pub const JOB_STATUS_REQUEST: u8 = 0xB0;
/// How long a node may take to respond.
const TIMEOUT: Duration = Duration::from_secs(2);
/// With the longest errors, this many jobs fit into a response between nodes.
const JOBS_MAX: usize = 150;

/// The response to [`JOB_STATUS_REQUEST`]. If there are too many jobs, healthy ones are left out.
pub fn job_status(job_registry: &JobRegistry) -> Vec<u8> {
    let mut jobs = active_jobs(job_registry);
    jobs.sort_by_key(|job| (!job.overdue, job.consecutive_failures == 0));
    jobs.truncate(JOBS_MAX);
    codec::encode(&jobs)
}

fn active_jobs(job_registry: &JobRegistry) -> Vec<JobStatus> {
    job_registry.status().into_iter().filter(|job| job.active).collect()
}

/// The active jobs of this node alone.
pub fn own_jobs(node: u64, job_registry: &JobRegistry) -> Vec<JobView> {
    active_jobs(job_registry).into_iter().map(|job| job_view(node, job)).collect()
}

/// The active jobs of all members, and the members that did not report them.
pub async fn cluster_jobs(
    cluster: &RaftNode,
    job_registry: &JobRegistry,
    silent: &[u64],
) -> (Vec<JobView>, Vec<u64>) {
    let requests = cluster.status().members.into_keys().map(|node| async move {
        if node == cluster.id() {
            return (node, Some(active_jobs(job_registry)));
        }
        if silent.contains(&node) {
            return (node, None);
        }
        let response = cluster.request(node, vec![JOB_STATUS_REQUEST], TIMEOUT).await;
        (node, response.ok().and_then(|bytes| codec::decode::<Vec<JobStatus>>(&bytes).ok()))
    });
    let mut all = Vec::new();
    let mut unreachable = Vec::new();
    for (node, jobs) in join_all(requests).await {
        match jobs {
            Some(jobs) => all.extend(jobs.into_iter().map(|job| job_view(node, job))),
            None => unreachable.push(node),
        }
    }
    all.sort_by(|a, b| (a.node, &a.name).cmp(&(b.node, &b.name)));
    (all, unreachable)
}

fn job_view(node: u64, job: JobStatus) -> JobView {
    let instant = |ms| DateTime(Timestamp(ms));
    let (last_error, last_error_at) = job.last_error.map(|error| (error.text, instant(error.at_ms))).unzip();
    JobView {
        node,
        name: job.name,
        overdue: job.overdue,
        overdue_after_s: job.overdue_after_ms.div_ceil(1000),
        consecutive_failures: job.consecutive_failures,
        last_success: job.last_success_ms.map(instant),
        last_error,
        last_error_at,
    }
}
