//! The part of the wait in [`super::behind_archive`] for a cluster that has a successor. Serving would make it a second
//! registry.
//!
//! The node's directory has the successors for which it waits, and those that an operator has settled. The backup location
//! has the settled ones too, so that one `backup continue-here` reaches all voters.

use super::{context::StartContext, fellow_voters};
use backup::{BackupError, BackupLocation, ClusterMarker, LocalLog, Successor, SuccessorCause};
use config::paths;
use std::{fs, future::pending, io, path::Path, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};

pub const STATUS: &str = "this node waits, because its cluster was replaced; its log says what to do\n";
/// How often a node that waits looks whether another voter was told to continue.
const SETTLED_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long the location can delay a node that was told to continue.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(15);

/// The successors that this node must wait for.
pub async fn find(
    context: &StartContext<'_>,
    location: &BackupLocation,
    own: &ClusterMarker,
    log: &Arc<dyn LocalLog>,
) -> Result<Vec<Successor>, BackupError> {
    let settled = read_keys(&context.bundle.dir.join(paths::SETTLED_SUCCESSORS));
    let mut found = Box::pin(backup::successors(location, own, log)).await?;
    found.retain(|successor| !settled.contains(&successor.key()));
    Ok(found)
}

/// Records why the node waits. Without successors, it waits for another reason, or not at all.
pub fn set_awaited(dir: &Path, successors: &[Successor]) -> io::Result<()> {
    let file = dir.join(paths::SUCCESSORS);
    if !successors.is_empty() {
        let keys = Vec::from_iter(successors.iter().map(Successor::key));
        return durable::replace(&file, keys.join("\n"), durable::DEFAULT_MODE);
    }
    if file.try_exists()? {
        fs::remove_file(file)?;
    }
    Ok(())
}

pub fn awaited(dir: &Path) -> Vec<String> {
    read_keys(&dir.join(paths::SUCCESSORS))
}

fn read_keys(file: &Path) -> Vec<String> {
    let text = config::bounded_read::read_text(file).unwrap_or_default();
    text.lines().map(str::to_owned).collect()
}

/// Records for good that these successors make nobody wait.
pub async fn settle(context: &StartContext<'_>, keys: &[String]) -> io::Result<()> {
    let file = context.bundle.dir.join(paths::SETTLED_SUCCESSORS);
    let all = [read_keys(&file).as_slice(), keys].concat();
    durable::replace(&file, all.join("\n"), durable::DEFAULT_MODE)?;

    let tell_others = async {
        let location = own_folder(context).await?;
        for key in keys {
            backup::settle(&location, key).await?;
        }
        Ok::<(), BackupError>(())
    };
    let told = timeout(SETTLE_TIMEOUT, tell_others).await;
    if !matches!(told, Ok(Ok(()))) {
        tracing::warn!(
            ?told,
            "the backup location can't be written, so each voter needs `backup continue-here`"
        );
    }
    Ok(())
}

/// Completes when the cluster goes on without an order to this node. The next start then finds the same.
pub async fn wait_for_other_voters(context: &StartContext<'_>, keys: &[String]) {
    if keys.is_empty() {
        return pending().await;
    }
    let settled_elsewhere = async {
        loop {
            sleep(SETTLED_POLL_INTERVAL).await;
            if are_settled(context, keys).await == Ok(true)
                && durable::write(context.bundle.dir.join(paths::CONTINUE_MARKER), "").is_ok()
            {
                return;
            }
        }
    };
    tokio::select! {
        () = settled_elsewhere => {}
        () = fellow_voters::wait_for_leader(context) => {}
    }
}

async fn are_settled(context: &StartContext<'_>, keys: &[String]) -> Result<bool, BackupError> {
    let location = own_folder(context).await?;
    for key in keys {
        if !backup::is_settled(&location, key).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

async fn own_folder(context: &StartContext<'_>) -> Result<BackupLocation, BackupError> {
    let name = context.file.backup_location();
    let name = name.ok_or_else(|| BackupError::Refused("cluster.toml has no [backup]".to_owned()))?;
    Ok(BackupLocation::connect(&name).await?.for_cluster(context.bundle.cluster_id()))
}

pub fn explain(context: &StartContext<'_>, successors: &[Successor]) -> String {
    let describe = |Successor { id, cause }: &Successor| match cause {
        SuccessorCause::Released(time) => {
            format!("Cluster {id} was released at {time}, after this one had stopped.\n")
        }
        SuccessorCause::Chosen(_) => format!("An operator has chosen cluster {id} instead of this one.\n"),
    };
    format!(
        "This node waits, because its cluster {} was replaced. Serving would make it a second registry.\n\
         {}\
         It serves nobody and sends nothing until you take one of these ways:\n\
         1. If the other cluster is the registry, stop this node, and keep it from starting again.\n\
         2. If that was a practice copy, or you give up its writes, stop it, and run on one voter of this cluster:\n     \
         namingo-admin backup continue-here\n\
         The manual has the steps under \"The old site returns\" in how-to/disaster-recovery.md.\n",
        context.bundle.cluster_id(),
        Vec::from_iter(successors.iter().map(describe)).concat()
    )
}
