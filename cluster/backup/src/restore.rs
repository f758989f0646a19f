//! Bootstraps a new cluster from a backup and the archived log.

use crate::{
    AvailableKeys, BackupCatalog, BackupError, BackupManifest, ClusterMarker, RestoredCluster, TakenBack,
    bootstrap_new_cluster::{Predecessor, RestoreTarget},
    fresh_identifiers::{self, Counters},
    log_archive::ArchiveReader,
    read_state,
    restore_loss::{self, EventFiles},
    restore_successors,
};
use config::KeyFile;
use raft::LoggedEntry;
use registry::{
    Timestamp,
    engine::apply::{CommittedEntry, apply_batch},
};
use std::{fs, path::Path, sync::Arc};
use storage::{Read, Store};

/// How many entries are applied in one transaction.
const BATCH: usize = 1024;

/// What to restore, and how.
#[derive(Clone, Copy, Debug, Default)]
pub struct RestoreOptions {
    /// The instant to restore; `None`: the newest state.
    pub at: Option<Timestamp>,
    /// Does all the work in a temporary directory, and then deletes it.
    pub is_dry_run: bool,
    /// Doesn't repeat the protections and erasures that came after `at`, and so needs no list of them.
    pub skips_repetition: bool,
}

/// [`restore_with`] an instant, and no other option.
///
/// # Errors
/// As [`restore_with`].
pub async fn restore(
    catalog: &BackupCatalog,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
) -> Result<RestoredCluster, BackupError> {
    restore_with(catalog, RestoreOptions { at, ..RestoreOptions::default() }, keys, config).await
}

/// Bootstraps the cluster that the file `config` describes. `keys` is a [`KeyFile`]. If a backup is
/// damaged, an older one is used with the archived log, and the result has warnings.
///
/// # Errors
/// Data or a key is damaged or missing, no history is chosen, or what must be repeated is not known. In these cases, no
/// new files are left behind.
pub async fn restore_with(
    catalog: &BackupCatalog,
    options: RestoreOptions,
    keys: &Path,
    config: &Path,
) -> Result<RestoredCluster, BackupError> {
    let RestoreOptions { at, is_dry_run, .. } = options;
    let catalog = &catalog.follow(None).await?;
    let newest = catalog.newest(at)?;
    let keys = AvailableKeys::recover(KeyFile::load(keys)?, &catalog.location).await?;
    keys.select(&newest.keys)?;

    let mut damage = catalog.damaged.clone();
    for backup in catalog.backups.iter().rev().filter(|backup| backup.index <= newest.index) {
        let target = RestoreTarget::prepare(config, is_dry_run)?;
        match read_state::into_store(&catalog.location, backup, &target.store).await {
            Err(found @ BackupError::Damaged { .. }) => {
                damage.push(found);
                continue;
            }
            loaded => loaded?,
        }
        let has_reached_instant = match replay_archive(catalog, backup, at, &target.store).await {
            // Every older backup needs this part of the log too.
            Err(found @ BackupError::Damaged { .. }) => {
                damage.push(found);
                break;
            }
            replayed => replayed?,
        };

        let reached = target.store.applied();
        let mut warnings = fallback_warnings(&damage, backup, newest, reached);
        if !has_reached_instant {
            warnings.extend(loss_before_damaged_manifest(catalog, reached));
        }
        let predecessor = examine(catalog, newest, &target, options, &mut warnings).await?;
        let restored = tokio::task::spawn_blocking(move || target.bootstrap(&keys, predecessor)).await??;
        warnings.extend_from_slice(&restored.warnings);
        return Ok(RestoredCluster { warnings, ..restored });
    }

    let reasons: Vec<String> = damage.iter().map(ToString::to_string).collect();
    Err(BackupError::Refused(reasons.join("; ")))
}

/// Finds out how the registry went on after the state in `target`. `newest` is the last backup before that moment.
pub(crate) async fn examine(
    catalog: &BackupCatalog,
    newest: &BackupManifest,
    target: &RestoreTarget,
    options: RestoreOptions,
    warnings: &mut Vec<String>,
) -> Result<Predecessor, BackupError> {
    let location = &catalog.location;
    let restored = target.store.view().header().clone();
    let mut seen = Counters::of_backups(catalog).await?;
    let end = Counters::last_index(&seen);

    let scratch = target.staging.scratch();
    // The clusters that went on after this state, and whose last state is not known yet.
    let mut unexamined = Vec::new();
    let mut next_invoices = Vec::new();
    let mut loss = None;
    if options.at.is_some() && end > restored.index {
        let events_dir = target.staging.lost_events();
        match restore_loss::find(catalog, end, target.store.clone(), &scratch, events_dir).await {
            Ok((found, counters)) => {
                if let Some(reason) = &found.incomplete
                    && !options.skips_repetition
                {
                    return Err(unknown_loss(reason));
                }
                if found.incomplete.is_some() {
                    unexamined.push(catalog.clone());
                }
                next_invoices.clone_from(&found.next_invoices);
                seen.push(counters);
                loss = Some(found);
            }
            Err(error) if !options.skips_repetition => return Err(unknown_loss(&error.to_string())),
            Err(error) => {
                // A full disk may have cut the registrars' files short.
                let _ = fs::remove_dir_all(target.staging.lost_events());
                warnings.push(format!("What this restore takes back is not known: {error}."));
                unexamined.push(catalog.clone());
            }
        }
    }

    let own_end = seen.iter().map(|counters| counters.time).max().unwrap_or_default();
    let mut latest = None;
    let mut relatives = fresh_identifiers::relatives(catalog, newest).await;
    relatives.sort_by_key(|relative| relative.backups.first().map_or(u64::MAX, |oldest| oldest.index));
    let ancestors = Vec::from_iter([catalog].into_iter().chain(relatives.iter().rev()).cloned());
    for relative in relatives {
        let counters = Counters::of_backups(&relative).await.unwrap_or_default();
        let until = counters.iter().map(|it| it.time).max();
        seen.extend(counters);
        if until.is_some_and(|until| until.0 <= restored.state_time) {
            continue;
        }

        // A copy that was never released has sent no invoice.
        if ClusterMarker::is_live(&relative.location).await.unwrap_or(true) {
            let id = relative.location.cluster_id();
            match Box::pin(add_successor(&relative, &ancestors, own_end, target, &mut loss)).await {
                Ok(true) => {
                    next_invoices.extend(loss.iter().flat_map(|loss| loss.next_invoices.clone()));
                    continue;
                }
                Ok(false) => {}
                Err(error) if !options.skips_repetition => {
                    return Err(unknown_loss(&format!("the registry went on in cluster {id}, and {error}")));
                }
                Err(error) => warnings.push(format!("What changed in cluster {id} is not known: {error}.")),
            }
            unexamined.push(relative);
        }
        latest = latest.max(until);
    }
    if let Some(latest) = latest {
        warnings.push(format!(
            "Another cluster of this registry has backups up to {latest}. What changed there is not listed, and not \
             repeated."
        ));
    }

    fresh_identifiers::add_all_next_invoices(&unexamined, &scratch, &mut next_invoices, warnings).await;

    // The newest manifest knows the latest members, even if its parts are damaged.
    let members = crate::former_members::of_header(&newest.header(location)?)?;
    let highest = members.iter().map(|member| member.id).max().unwrap_or(0);
    let reason = format!("restored from {location}");
    Ok(Predecessor {
        highest,
        members,
        has_current_addresses: false,
        reason,
        seen,
        next_invoices,
        loss,
        repeats_revocations: !options.skips_repetition,
    })
}

/// Adds to `loss` what `relative` has changed, if it is a successor. Returns whether it is one. `ancestors` begins with
/// the restored cluster, whose archive ends at `own_end`.
///
/// # Errors
/// Not all of its changes are known. `loss` then has those that are.
async fn add_successor(
    relative: &BackupCatalog,
    ancestors: &[BackupCatalog],
    own_end: Timestamp,
    target: &RestoreTarget,
    loss: &mut Option<TakenBack>,
) -> Result<bool, BackupError> {
    if !restore_successors::is_successor(&ancestors[0], own_end, relative).await? {
        return Ok(false);
    }

    let after = loss.as_ref().map_or(target.store.applied(), |loss| loss.index);
    let events = EventFiles { dir: target.staging.lost_events(), after };
    let scratch = target.staging.scratch();
    let mut found =
        restore_successors::find_changes(relative, ancestors, target.store.clone(), &scratch, events).await?;

    let incomplete = found.incomplete.clone();
    if let Some(earlier) = loss.take() {
        found.add_predecessor(earlier);
    }
    *loss = Some(found);
    incomplete.map_or(Ok(true), |reason| Err(BackupError::Refused(reason)))
}

pub(crate) fn unknown_loss(reason: &str) -> BackupError {
    BackupError::Refused(format!(
        "the revocations and erasures after that time can't all be listed, so they can't be repeated: {reason}. Correct \
         that, or add --no-repeat, which brings back the access and the data that they removed"
    ))
}

/// `reached`: the last entry that was restored.
fn fallback_warnings(
    damage: &[BackupError],
    used: &BackupManifest,
    newest: &BackupManifest,
    reached: u64,
) -> Vec<String> {
    let mut warnings: Vec<String> = damage.iter().map(|found| format!("{found}.")).collect();
    if !damage.is_empty() {
        warnings
            .push(format!("Using the backup of {} (entry {}) with the archived log.", used.time, used.index));
    }
    if reached < newest.index {
        warnings.push(format!(
            "The archived log ends at entry {reached}, before the damaged backup of {} (entry {}). Changes between \
             them are lost.",
            newest.time, newest.index
        ));
    }
    warnings
}

/// Only the name of its folder shows how far such a backup went.
fn loss_before_damaged_manifest(catalog: &BackupCatalog, reached: u64) -> Option<String> {
    let index = catalog.damaged_indexes().max().filter(|index| *index > reached)?;
    Some(format!(
        "The archived log ends at entry {reached}, before the damaged backup of entry {index}. Changes between them \
         are lost."
    ))
}

/// Applies the archived log up to an instant to `store`, which has the state of `backup`. Returns whether the log goes
/// on beyond that instant.
///
/// # Errors
/// Something is damaged or missing.
pub(crate) async fn replay_archive(
    catalog: &BackupCatalog,
    backup: &BackupManifest,
    at: Option<Timestamp>,
    store: &Arc<Store>,
) -> Result<bool, BackupError> {
    let mut reader = ArchiveReader::after(catalog, backup).await?;
    loop {
        let entries = reader.read().await?;
        if entries.is_empty() {
            return Ok(false);
        }
        let store = store.clone();
        if tokio::task::spawn_blocking(move || replay(&store, entries, at)).await?? {
            return Ok(true);
        }
    }
}

/// Applies entries like the nodes did. Returns true, and stops, if an entry is later than `until`.
pub(crate) fn replay(
    store: &Store,
    mut entries: Vec<LoggedEntry>,
    until: Option<Timestamp>,
) -> Result<bool, BackupError> {
    let is_later =
        |(_, entry): &LoggedEntry| entry.as_ref().is_some_and(|entry| until.is_some_and(|at| entry.at > at));
    let end = entries.iter().position(is_later);
    entries.truncate(end.unwrap_or(entries.len()));
    let meta = store.view().header().meta.clone();
    let mut steps = entries
        .into_iter()
        .map(|(index, entry)| CommittedEntry { index, meta: meta.clone(), entry })
        .peekable();
    while steps.peek().is_some() {
        let batch: Vec<CommittedEntry> = steps.by_ref().take(BATCH).collect();
        apply_batch(store, &batch)?;
        if store.should_freeze() {
            raft::flush_store(store)?;
        }
    }
    Ok(end.is_some())
}
