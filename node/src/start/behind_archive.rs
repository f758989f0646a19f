//! Makes a single voter wait if its own archive has writes that it lacks, and any voter if its cluster was
//! [replaced]. Serving would sell names a second time.
//!
//! The wait comes before consensus, so nothing is appended, published or sent. The node's files are closed meanwhile,
//! so that `cluster recover` can use them. A marker keeps the wait across restarts, even if the archive is out of reach.

use super::{context::StartContext, fellow_voters, replaced};
use crate::{
    backups,
    data_dir::NodeData,
    fatal_error::{FatalError, NodeResult},
    fault_injection, local_log,
    process::systemd,
    servers::status,
};
use backup::{
    BackupCatalog, BackupError, BackupLocation, ClusterMarker, HistoryPoint, LocalLog, MissingWrites,
    Successor,
};
use config::{
    command_hint::{self, quote},
    paths,
};
use job::JobRegistry;
use registry::{Actor, Outcome, view};
use std::{fs, future::pending, io, path, sync::Arc, time::Duration};
use storage::{StorageError, View};
use tokio::{
    sync::Notify,
    task::spawn_blocking,
    time::{Instant, sleep, timeout},
};

/// How long a backup location that never answers can delay a start. It allows for two dead resolvers of 5 s each, and
/// for the handshakes with a distant store. One that has had this cluster's files gets as long to show them again.
const SILENCE_MAX: Duration = Duration::from_secs(15);
/// The limit once it has answered. On a thin link, a single file takes longer than the first limit.
const COMPARISON_MAX: Duration = Duration::from_secs(120);
/// How often the archive is read again after a failure.
const RETRIES: usize = 3;
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The folder in the node's directory in which the archive's newest state is built.
const SCRATCH: &str = "archived-state";
const STATUS: &str =
    "this node waits, because its backups have writes that it lacks; its log says what to do\n";

/// Why a node waits.
pub enum Wait {
    Found {
        location: BackupLocation,
        missing: MissingWrites,
    },
    Replaced(Vec<Successor>),
    /// Only the marker of an earlier start says so.
    Marked,
}

/// `None` if the node may start.
pub async fn check(context: &StartContext<'_>, data: &NodeData) -> Result<Option<Wait>, FatalError> {
    let dir = &context.bundle.dir;
    let failed = |error: io::Error| FatalError::with_context(dir.display(), error);
    let release = dir.join(paths::CONTINUE_MARKER);
    if release.exists() {
        let successors = replaced::awaited(dir);
        if successors.is_empty() {
            tracing::warn!("an operator lets this node continue without the later writes in its backups");
        } else {
            tracing::warn!(?successors, "an operator lets this cluster continue, although it was replaced");
            replaced::settle(context, &successors).await.map_err(failed)?;
        }
        // The order goes first. A crash then makes the node wait again, and never applies the order to another wait.
        fs::remove_file(&release).and_then(|()| unmark(dir)).map_err(failed)?;
        // A cluster that was replaced may have been rolled back too.
        if successors.is_empty() {
            return Ok(None);
        }
    }
    let is_marked = dir.join(paths::BEHIND_ARCHIVE_MARKER).try_exists().map_err(failed)?;

    let mount_timeout =
        JobRegistry::new(fault_injection::job_speedup(context.file)?).scale("late-mount", SILENCE_MAX);
    let compared = tokio::select! {
        biased;
        compared = Box::pin(compare(context, data, mount_timeout)) => compared,
        () = fellow_voters::wait_for_leader(context) => Ok(None),
    };
    let found = compared.unwrap_or_else(|error| {
        tracing::warn!(%error, "this node's log could not be compared with its backups");
        None
    });
    let wait = found.or(is_marked.then_some(Wait::Marked));

    // Files in the location are not signed. Whoever can write there must not be able to halt a cluster node by node.
    if wait.is_some() && fellow_voters::have_leader(context).await {
        unmark(dir).map_err(failed)?;
        return Ok(None);
    }
    Ok(wait)
}

fn unmark(dir: &path::Path) -> io::Result<()> {
    drop(fs::remove_dir_all(dir.join(SCRATCH)));
    let marker = dir.join(paths::BEHIND_ARCHIVE_MARKER);
    if marker.try_exists()? {
        fs::remove_file(marker)?;
    }
    replaced::set_awaited(dir, &[])?;
    durable::sync(dir)
}

async fn compare(
    context: &StartContext<'_>,
    data: &NodeData,
    mount_timeout: Duration,
) -> Result<Option<Wait>, BackupError> {
    let StartContext { file, bundle, .. } = *context;
    let voters = fellow_voters::voters(context);
    let Some(name) = file.backup_location().filter(|_| voters.contains_key(&bundle.node)) else {
        return Ok(None);
    };
    let log =
        local_log::of_opened(bundle.node, data).map_err(|error| BackupError::State(error.to_string()))?;
    // The state is lost or old. The node repairs it, and then starts again.
    if log.first() > log.header().index + 1 {
        return Ok(None);
    }
    // Other voters may have entries that this one lacks.
    let end = if voters.len() == 1 { Some(backup::log_end(&log).await?) } else { None };

    let keys = Vec::from_iter(bundle.keys.fingerprints().into_values());
    let own = ClusterMarker::new(&data.store.view(), &keys)?;

    let responses = Arc::new(Notify::new());
    let comparison = async {
        let location = reach(context, &name, mount_timeout, &responses).await?;
        match with_retries(|| replaced::find(context, &location, &own, &log)).await {
            Ok(successors) if successors.is_empty() => {}
            Ok(successors) => return Ok(Some(Wait::Replaced(successors))),
            // The cluster's own folder may be readable all the same.
            Err(error) => tracing::warn!(%error, "it is not known whether this cluster was replaced"),
        }

        let Some(end) = end else { return Ok(None) };
        let missing = with_retries(|| find_missing(&location, &log, end)).await?;
        Ok::<_, BackupError>(missing.map(|missing| Wait::Found { location, missing }))
    };
    let late =
        || Err(BackupError::Location { location: name.clone(), reason: "no response in time".to_owned() });
    within_limits(Box::pin(comparison), &responses).await.unwrap_or_else(late)
}

/// Opens the cluster's folder. An empty or missing one may be a mount that is late, if it has had files before.
async fn reach(
    context: &StartContext<'_>,
    name: &str,
    mount_timeout: Duration,
    responses: &Arc<Notify>,
) -> Result<BackupLocation, BackupError> {
    let StartContext { file, bundle, .. } = *context;
    let is_known = backups::has_seen_location(file, bundle);
    let until = Instant::now() + mount_timeout;
    let open = || async {
        let root = if is_known {
            BackupLocation::connect(name).await?
        } else {
            BackupLocation::connect_or_create(name).await?
        };
        let progress = responses.clone();
        let location = root.for_cluster(bundle.cluster_id()).with_progress(move || progress.notify_one());
        let has_marker = ClusterMarker::exists(&location).await?;
        // The limit for silence must not end the wait for a mount, nor what follows it.
        if is_known {
            responses.notify_one();
        }
        Ok::<_, BackupError>((location, has_marker))
    };

    loop {
        match open().await {
            Ok((location, has_marker)) if has_marker || !is_known => return Ok(location),
            _ if is_known && Instant::now() < until => sleep(POLL_INTERVAL).await,
            Ok((location, _)) => {
                tracing::warn!(%location, "this cluster's earlier backups are not there, so the log can't be compared with them");
                return Ok(location);
            }
            Err(error) => return Err(error),
        }
    }
}

async fn find_missing(
    location: &BackupLocation,
    log: &Arc<dyn LocalLog>,
    end: HistoryPoint,
) -> Result<Option<MissingWrites>, BackupError> {
    if !backup::lists_entries_after(location, end).await? && !end.is_legacy() {
        return Ok(None);
    }
    Box::pin(backup::missing_writes(location, log, end)).await
}

async fn with_retries<T, F: Future<Output = Result<T, BackupError>>>(
    read: impl Fn() -> F,
) -> Result<T, BackupError> {
    for _ in 0..RETRIES {
        if let Ok(value) = read().await {
            return Ok(value);
        }
        sleep(POLL_INTERVAL).await;
    }
    read().await
}

/// `None` if the first response or the whole comparison takes too long.
async fn within_limits<T>(comparison: impl Future<Output = T>, responses: &Notify) -> Option<T> {
    tokio::select! {
        biased;
        result = timeout(COMPARISON_MAX, comparison) => result.ok(),
        Err(_) = timeout(SILENCE_MAX, responses.notified()) => None,
    }
}

impl Wait {
    /// Returns once an operator has run `backup continue-here`, or the other voters go on.
    pub async fn run(self, context: &StartContext<'_>) -> NodeResult {
        let dir = &context.bundle.dir;
        let text = match &self {
            Wait::Found { missing, .. } => mark(context, &explain(context, missing), &[])?,
            Wait::Replaced(successors) => mark(context, &replaced::explain(context, successors), successors)?,
            Wait::Marked => fs::read_to_string(dir.join(paths::BEHIND_ARCHIVE_MARKER)).unwrap_or_default(),
        };
        log_lines(&text);
        let successors = replaced::awaited(dir);
        let reason = if successors.is_empty() { STATUS } else { replaced::STATUS };
        let _status = status::serve_unavailable(context.file, context.bundle.node, reason).await?;
        systemd::report_started(reason.trim_end());

        // This restores a whole state, so the operator need not wait for it.
        let add_details = async {
            if let Wait::Found { location, missing } = &self {
                let details = Box::pin(details(context, location, missing)).await;
                drop(fs::remove_dir_all(dir.join(SCRATCH)));
                let details =
                    details.unwrap_or_else(|error| format!("The missing writes can't be counted: {error}\n"));
                if let Err(error) = mark(context, &format!("{text}{details}"), &[]) {
                    tracing::warn!(%error, "the details could not be saved");
                }
                log_lines(&details);
            }
            pending::<()>().await;
        };
        let release = async {
            while !dir.join(paths::CONTINUE_MARKER).exists() {
                sleep(POLL_INTERVAL).await;
            }
        };
        tokio::select! {
            biased;
            () = release => {}
            () = add_details => {}
            () = replaced::wait_for_other_voters(context, &successors) => {}
        }
        Ok(())
    }
}

/// Writes the marker, and returns its text.
fn mark(context: &StartContext<'_>, text: &str, successors: &[Successor]) -> Result<String, FatalError> {
    let marker = context.bundle.dir.join(paths::BEHIND_ARCHIVE_MARKER);
    let text = command_hint::complete(text);
    let noted = replaced::set_awaited(&context.bundle.dir, successors);
    match noted.and_then(|()| durable::replace(&marker, &text, durable::DEFAULT_MODE)) {
        Ok(()) => Ok(text),
        Err(error) => {
            Err(FatalError::with_context(format!("{text}{} can't be written", marker.display()), error))
        }
    }
}

fn log_lines(text: &str) {
    for line in text.lines() {
        tracing::error!("{line}");
    }
}

fn explain(context: &StartContext<'_>, missing: &MissingWrites) -> String {
    let StartContext { file, bundle, .. } = *context;
    let absolute = |it: &path::Path| quote(path::absolute(it).unwrap_or_else(|_| it.to_owned()));
    let name = file.backup_location().unwrap_or_default();
    let is_directory = file.backup.as_ref().is_some_and(|config| config.is_directory());
    let location = if is_directory { absolute(path::Path::new(&name)) } else { quote(&name) };
    let dir = absolute(&bundle.dir);
    let config = absolute(&file.path);
    let MissingWrites { own_end, first, history } = missing;

    // The restore names no history: if there are several, the operator must see their list.
    format!(
        "This node waits, because its backups have writes that it lacks. Its machine was rolled back, or a copy of it has run.\n\
         Its log ends at entry {own_end}, and the archive at entry {}. The first missing write is: {first}\n\
         It serves nobody and sends nothing until you take one of these ways:\n\
         1. If the machine was rolled back, get the writes back. Stop this node, and run:\n     \
         namingo-admin backup restore --from {location} --keys KEY_FILE --config NEW_FILE\n\
         2. To give the writes up, stop this node, and run:\n     \
         namingo-admin cluster recover --from {dir} --config NEW_FILE --force\n\
         3. If a copy made the writes and this is the original, stop the copy, and run:\n     \
         namingo-admin backup continue-here\n\
         NEW_FILE is a copy of {config} in the same folder, with another data_dir. KEY_FILE is the recovery key.\n\
         If this machine is the copy, stop it. The manual has the steps under \"A single server waits\" in \
         how-to/disaster-recovery.md.\n",
        history.index
    )
}

/// The log has commands but no outcomes, so only the archive's state shows which of them were writes.
async fn details(
    context: &StartContext<'_>,
    location: &BackupLocation,
    missing: &MissingWrites,
) -> Result<String, BackupError> {
    let scratch = context.bundle.dir.join(SCRATCH);
    drop(fs::remove_dir_all(&scratch));
    let catalog = BackupCatalog::load(location.clone()).await?.follow(Some(missing.history)).await?;
    let store = backup::newest_state(&catalog, &scratch).await?;
    let own_end = missing.own_end;
    Ok(spawn_blocking(move || describe_state(&store.view(), own_end)).await??)
}

fn describe_state(archived: &View, own_end: u64) -> Result<String, StorageError> {
    let mut count = 0_u64;
    let mut last = None;
    for row in view::journal_after(archived, own_end) {
        let row = row?;
        if row.by != Actor::System && matches!(row.outcome, Outcome::Done(_)) {
            count += 1;
            last = Some(row);
        }
    }
    let last =
        last.map(|row| format!(" The last is: {} {} {}", row.at, row.command, row.object.escape_debug()));

    Ok(format!("Missing writes of registrars and staff: {count}.{}\n", last.unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_slow_location_is_waited_for_but_a_silent_one_is_not() {
        for (case, listing_s, download_s, is_compared) in [
            ("a dead resolver", 8, 0, true),
            ("a thin link", 0, 30, true),
            ("no answer", 20, 0, false),
            ("a stalled download", 0, 130, false),
        ] {
            let responses = Notify::new();
            let comparison = async {
                sleep(Duration::from_secs(listing_s)).await;
                responses.notify_one();
                sleep(Duration::from_secs(download_s)).await;
            };
            assert_eq!(within_limits(comparison, &responses).await.is_some(), is_compared, "{case}");
        }
    }
}
