//! The commands for a cluster whose machine was copied or rolled back.

use super::BackupSourceArgs;
use crate::{
    input::time_spans,
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use backup::{BackupError, HistoryPoint, HistorySummary, SelectedCluster};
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

pub(super) fn continue_here(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let (dir, node) = target.directory()?;
    let failed = |error: std::io::Error| CliError::Failed(format!("{}: {error}", dir.display()));
    if !dir.join(paths::BEHIND_ARCHIVE_MARKER).try_exists().map_err(failed)? {
        return Err(CliError::Failed(format!(
            "{} is not the directory of a node that waits behind its backups; nothing was changed",
            dir.display()
        )));
    }

    durable::write(dir.join(paths::CONTINUE_MARKER), "").map_err(failed)?;
    let text = format!(
        "Node {node} continues from its own log, now or at its next start. Its backups then have a fork, and this \
         shows how to resolve it:\n  namingo-admin doctor"
    );
    CommandOutput::new(&json!({ "node": node }), text)
}

fn render(all: &[HistorySummary]) -> String {
    Vec::from_iter(all.iter().map(ToString::to_string)).join("\n")
}
