//! The job that sends DNS NOTIFY to the providers' name servers and checks their serials.

use crate::consensus::{RaftNode, may_act_externally};
use dns::Notifier;
use job::{JobRegistry, JobSpec};
use net::Shutdown;
use std::time::Duration;

/// Notifies and checks the providers' servers until `shutdown` is requested. A server that fails doesn't fail the job,
/// because it has its own metrics and alerts.
pub async fn notify(
    mut notifier: Notifier,
    cluster: RaftNode,
    job_registry: JobRegistry,
    mut shutdown: Shutdown,
) {
    let mut job = job_registry.register("dns-notify", JobSpec { every: Duration::ZERO, ..JobSpec::DEFAULT });
    let forever = async {
        loop {
            job.wait().await;
            job.run(notifier.step(&cluster, may_act_externally(&cluster))).await;
        }
    };
    tokio::select! {
        () = shutdown.requested() => {}
        () = forever => {}
    }
}
