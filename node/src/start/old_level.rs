//! Data below [`OLDEST_SERVED`] is replayed, and never served. The node waits here until the leader has raised its level.

use crate::{
    fatal_error::NodeResult,
    jobs::{JobError, Jobs},
};
use futures_util::future::join_all;
use registry::{
    Command,
    engine::feature_level::{self, LevelRaise, OLDEST_SERVED},
};
use std::time::Duration;
use tokio::time::sleep;

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The pause after an attempt, which asks all members.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// The pause after a raise that has failed, which may have left an entry in the log.
const FAILURE_INTERVAL: Duration = Duration::from_secs(10);
/// A member that takes longer to answer is away.
const STATUS_TIMEOUT: Duration = Duration::from_secs(5);

/// What the raise waits for.
#[derive(Debug, thiserror::Error)]
enum RaiseError {
    #[error("the leader raises it, unless it runs an earlier version; stop each node that does")]
    NotLeader,
    #[error("the nodes {0:?} can't read that level; upgrade or stop them")]
    Outdated(Vec<u64>),
    #[error(transparent)]
    Command(#[from] JobError),
}

/// Returns once the level is served. While this node leads, it raises an older one.
///
/// # Errors
/// The state can't be read.
pub async fn wait_until_raised(jobs: &Jobs) -> NodeResult {
    let store = jobs.cluster.store();
    let mut logged = String::new();
    loop {
        let level = feature_level::current(&store.view())?;
        if level >= OLDEST_SERVED {
            return Ok(());
        }
        // A new cluster gets its level from the scheduler.
        if !feature_level::is_too_old(&store.view())? {
            sleep(POLL_INTERVAL).await;
            continue;
        }

        let Err(error) = raise(jobs, level).await else { continue };
        let reason = error.to_string();
        if reason != logged {
            tracing::warn!(
                "this node serves nobody until feature level {level} has risen to {OLDEST_SERVED}: {reason}"
            );
            logged = reason;
        }
        let has_failed = matches!(error, RaiseError::Command(_));
        sleep(if has_failed { FAILURE_INTERVAL } else { RETRY_INTERVAL }).await;
    }
}

async fn raise(jobs: &Jobs, level: u8) -> Result<(), RaiseError> {
    let cluster = &jobs.cluster;
    if !cluster.is_leader() {
        return Err(RaiseError::NotLeader);
    }

    let ask = |id: u64| async move { (id, cluster.status_of(id, STATUS_TIMEOUT).await) };
    let mut outdated = Vec::new();
    let mut away = Vec::new();
    for (id, response) in join_all(cluster.status().members.into_keys().map(ask)).await {
        match response {
            Ok(status) if status.release.reads < OLDEST_SERVED => outdated.push(id),
            Ok(_) => {}
            Err(_) => away.push(id),
        }
    }
    if !outdated.is_empty() {
        return Err(RaiseError::Outdated(outdated));
    }

    jobs.execute(Command::LevelRaise(LevelRaise { to: OLDEST_SERVED })).await?;
    tracing::info!(from = level, to = OLDEST_SERVED, "the feature level was raised");
    if !away.is_empty() {
        tracing::warn!("the nodes {away:?} were away during the raise; upgrade them before they start again");
    }
    Ok(())
}
