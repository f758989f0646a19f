//! The commands for a cluster whose machine was copied or rolled back, or has returned after a restore.

use super::BackupSourceArgs;
use crate::{
    input::time_spans,
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use backup::{BackupError, BackupLocation, HistoryPoint, HistorySummary, SelectedCluster};
use config::paths;
use serde_json::json;

/// Narrows a cluster's backups to one history. If it has others, the notice lists them.
pub(super) async fn follow(
    selected: &mut SelectedCluster,
    wanted: Option<HistoryPoint>,
) -> Result<(), BackupError> {
    let catalog = selected.catalog.follow(wanted).await?;
    if let Some(id) = catalog.history_id {
        let all = Box::pin(selected.catalog.histories()).await?;
        selected.notice += &format!("Using history {id} of these:\n{}\n\n", render(&all));
    }
    selected.catalog = catalog;
    Ok(())
}

pub(super) async fn choose(
    target: &TargetNode,
    source: &BackupSourceArgs,
) -> Result<CommandOutput, CliError> {
    if source.history.is_none()
        && let Some(id) = &source.cluster
    {
        return choose_cluster(&source.location(target).await?, id).await;
    }

    let missing =
        || CliError::Usage("name the registry's history with --history; `backup list` shows them".into());
    let wanted = source.history.ok_or_else(missing)?;
    let SelectedCluster { catalog, notice, .. } = source.select(target).await?;
    let all = Box::pin(backup::choose(&catalog, wanted, time_spans::local_time())).await?;
    let text = format!(
        "{notice}{}\n\nRestores now follow the chosen history, and pruning goes on. It deletes the others after \
         keep_days. Until then, you can restore them with --history, or choose again.",
        render(&all)
    );
    CommandOutput::new(&all, text)
}

async fn choose_cluster(location: &BackupLocation, id: &str) -> Result<CommandOutput, CliError> {
    let rejected = Box::pin(backup::choose_cluster(location, id, time_spans::local_time())).await?;
    let mut text = format!("Restores now follow cluster {id}.\n");
    text.extend(rejected.iter().map(|other| {
        format!(
            "Stop cluster {other}, if it runs. Its backups stay, and you can restore them with --cluster.\n"
        )
    }));
    CommandOutput::new(&json!({ "chosen": id, "rejected": rejected }), text)
}

pub(super) fn continue_here(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let (dir, node) = target.directory()?;
    let failed = |error: std::io::Error| CliError::Failed(format!("{}: {error}", dir.display()));
    if !dir.join(paths::BEHIND_ARCHIVE_MARKER).try_exists().map_err(failed)? {
        return Err(CliError::Failed(format!(
            "{} is not the directory of a node that waits behind its backups; nothing was changed",
            dir.display()
        )));
    }

    // The node deletes this file once it sees the order.
    let is_replaced = dir.join(paths::SUCCESSORS).try_exists().map_err(failed)?;
    durable::write(dir.join(paths::CONTINUE_MARKER), "").map_err(failed)?;
    let consequence = if is_replaced {
        "The other voters follow it. If both clusters take writes, you must choose one"
    } else {
        "Its backups then have a fork"
    };
    let text = format!(
        "Node {node} continues from its own log, now or at its next start. {consequence}, and this shows how to \
         resolve it:\n  namingo-admin doctor"
    );
    CommandOutput::new(&json!({ "node": node }), text)
}

fn render(all: &[HistorySummary]) -> String {
    Vec::from_iter(all.iter().map(ToString::to_string)).join("\n")
}
