//! `namingo-admin backup …`
//!
//! This folder has backups and restores. It may not know the files' format, which the crate `backup` has.

mod histories;
mod known_losses;
pub(crate) mod restore_hold;
pub(crate) mod restore_loss;

use super::cluster::rejoin_steps;
use crate::{
    commands::cluster::recover,
    input::{self, time_spans},
    output::{
        self, Progress,
        columns::columns,
        list::{ListArgs, ShowArgs},
        result::{CliError, CommandOutput},
    },
    target_node::{CONFIG_HELP, TargetNode},
};
use backup::{
    BackupError, BackupLocation, BackupManifest, ClusterSelector, HistoryPoint, RestoreOptions,
    RestoredCluster, SelectedCluster,
};
use clap::{Args, Subcommand};
use config::{ClusterFile, InstalledService, NodeBundle, command_hint::quote};
use operations::{
    cluster::{BackupStatus, BackupView, CreateBackup, ShowBackupStatus},
    values::DateTime,
};
use parking_lot::Mutex;
use registry::{DAY_MS, MINUTE_MS, Timestamp};
use restore_loss::RestoreLossReport;
use serde::Serialize;
use std::{
    collections::BTreeMap,
    fmt::Write,
    path::{Path, PathBuf},
    time::Duration,
};

/// How often to ask a node whether its backup is finished.
const POLL_INTERVAL: Duration = Duration::from_millis(300);
/// After how many files the progress is updated.
const PROGRESS_FILES: u64 = 50;
/// How much later than planned the log may reach the archive.
const ARCHIVE_DELAY_MAX_MS: i64 = 60_000;
/// How long an idle cluster collects heartbeats before it archives them: see [`backup::LogArchiver::can_wait`].
const ARCHIVE_IDLE_MAX_MS: i64 = 10 * MINUTE_MS;

#[derive(Debug, Subcommand)]
pub enum BackupCommand {
    /// Make a backup now, on the node you ask, and wait until it is done.
    ///
    /// [backup] in cluster.toml says where it goes. Registrars can go on working meanwhile.
    #[command(after_long_help = "Example:\n  namingo-admin --data-dir data/cluster backup create")]
    Create,
    /// List the backups of a cluster (works without a node).
    #[command(after_long_help = "Examples:\n  \
        namingo-admin backup list\n  \
        namingo-admin backup list --from s3://namingo/backup")]
    List(ListArgs<BackupSourceArgs>),
    /// Show a backup by its log entry (works without a node).
    #[command(after_long_help = "Example:\n  namingo-admin backup show 51234")]
    Show(ShowArgs<BackupSourceArgs>),
    /// Try to restore every backup with the archived log, and name what is damaged (works without a node).
    ///
    /// If the cluster runs, this also fails for what `doctor` knows its backups to lack, unless you give --from or
    /// --history. The temporary directory (TMPDIR, or else /var/tmp) needs room for one state file.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin backup verify --from /media/backup\n  \
        namingo-admin backup verify --newest")]
    Verify {
        #[command(flatten)]
        source: BackupSourceArgs,
        /// The recovery key, or what `keys export` wrote; checks that a restore gets every key with it
        #[arg(long, value_name = "FILE")]
        keys: Option<PathBuf>,
        /// Check only the newest backup, and the log after it
        #[arg(long)]
        newest: bool,
    },
    /// Remove old backups and their part of the log. The two newest verified backups always stay (works without a node).
    ///
    /// The last backup before the N days stays too, because their first hours are restored from it. The cluster does
    /// the same by itself.
    #[command(after_long_help = "Example:\n  namingo-admin backup prune --keep-days 30", mut_arg("history", |arg| arg.hide(true)))]
    Prune {
        #[command(flatten)]
        source: BackupSourceArgs,
        /// Keep what is needed to restore any second of the N days before the newest backup, and since
        #[arg(long, value_name = "N")]
        keep_days: u32,
        /// Prune even if N is less than keep_days in the cluster's file
        #[arg(long)]
        force: bool,
    },
    /// Create a new cluster from a backup (works without a node).
    ///
    /// Describe the new cluster in a file like cluster.toml, with its own data_dir and addresses. Its nodes get new
    /// numbers, which are written to that file. Zones are not published until you run `namingo-admin restore-hold
    /// resume`. With --at, it lists what is taken back, repeats the revocations, suspensions and erasures among it, and
    /// writes a file of lost events for each registrar.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin backup restore --from /media/backup --keys recovery.keys --config new.toml\n  \
        namingo-admin backup restore --from /media/backup --keys recovery.keys --config new.toml \\\n    \
        --at 2027-03-01T12:00:00Z")]
    Restore(RestoreBackupArgs),
    /// Record which history or cluster is the registry's, if the backups have several (works without a node).
    ///
    /// `backup list` shows them. With --history, restores then follow the chosen history, and pruning goes on. It
    /// deletes the others after keep_days. With --cluster alone, restores follow the chosen cluster, and the voters of
    /// the others wait at their next start. This changes no node's data.
    #[command(
        after_long_help = "Examples:\n  \
            namingo-admin backup choose --history 1913-5f0c2e9a71d3b846\n  \
            namingo-admin backup choose --cluster 8011c25f097de659b897a6c6869a260f",
        mut_arg("history", |arg| arg.required_unless_present("cluster").help("The registry's history")),
        mut_arg("cluster", |arg| arg.help("The registry's cluster, or the one whose history is chosen"))
    )]
    Choose(BackupSourceArgs),
    /// Let a voter start that waits behind its backups, or because its cluster was replaced (on its machine).
    ///
    /// Use it only if a copy made the later writes, or if the other cluster is not the registry. Otherwise the node
    /// would sell names and issue invoice numbers a second time. If the machine was rolled back, use `backup restore`.
    #[command(after_long_help = "Example:\n  namingo-admin backup continue-here")]
    ContinueHere,
}

#[derive(Debug, Args)]
pub struct BackupSourceArgs {
    /// A directory or s3://BUCKET/PREFIX [default: what [backup] in the cluster's file says]
    #[arg(long, value_name = "LOCATION")]
    from: Option<String>,
    #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
    config: Option<PathBuf>,
    /// Which cluster's backups, if the location holds several [default: the live registry's]
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
    /// Which history, if a copied or rolled-back machine has added one [default: the chosen one]
    #[arg(long, value_name = "ID")]
    history: Option<HistoryPoint>,
}

#[derive(Debug, Args)]
pub struct RestoreBackupArgs {
    /// A directory or s3://BUCKET/PREFIX
    #[arg(long, value_name = "LOCATION")]
    from: String,
    /// The recovery key, or what `keys export` wrote
    #[arg(long, value_name = "FILE")]
    keys: PathBuf,
    /// The file of the new cluster
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Restore the state of this instant, such as 2027-03-01T12:00:00Z [default: the newest]
    #[arg(long, value_name = "TIME")]
    at: Option<DateTime>,
    /// Don't repeat the revocations, suspensions and erasures that came after --at, for example those of a thief
    #[arg(long, requires = "at")]
    no_repeat: bool,
    /// Try the whole restore in a temporary directory, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Which cluster's backups, if the location holds several [default: the live registry's]
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
    /// Which history, if a copied or rolled-back machine has added one [default: the chosen one]
    #[arg(long, value_name = "ID")]
    history: Option<HistoryPoint>,
}

/// The result of a restore, as JSON.
#[derive(Serialize)]
struct RestoreReport<'a> {
    cluster_id: &'a str,
    index: u64,
    time: String,
    digest: &'a str,
    first_node: u64,
    nodes: &'a [u64],
    /// The new number of each node section in the configuration file, by its old number.
    renumbered: &'a BTreeMap<u64, u64>,
    /// The members of the old cluster that the file lacks.
    unlisted: &'a [config::FormerMember],
    warnings: &'a [String],
    /// What `--at` takes back.
    lost: Option<RestoreLossReport<'a>>,
}

/// The result of `verify`, as JSON.
#[derive(Serialize)]
struct VerifyReport {
    sound: Vec<BackupView>,
    until: Option<DateTime>,
    /// The start and end of each period that the archived log lacks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    gaps: Vec<[DateTime; 2]>,
    damage: Vec<String>,
    /// What the running cluster knows that the backups lack; `None` if it was not asked.
    missing: Option<Vec<String>>,
    keys_checked: bool,
    warning: Option<String>,
}

impl BackupCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            BackupCommand::Create => create(target).await,
            BackupCommand::List(args) => list(target, &args).await,
            BackupCommand::Show(args) => list(target, &args.into()).await,
            BackupCommand::Verify { source, keys, newest } => {
                verify(target, &source, keys.as_deref(), newest).await
            }
            BackupCommand::Choose(source) => histories::choose(target, &source).await,
            BackupCommand::ContinueHere => histories::continue_here(target),
            BackupCommand::Prune { source, .. } if source.history.is_some() => Err(CliError::Usage(
                "pruning takes no --history; run `backup choose --history ID` first".into(),
            )),
            BackupCommand::Prune { source, keep_days, force } => {
                if !force {
                    source.ensure_retention(target, keep_days)?;
                }
                let (SelectedCluster { catalog, notice, .. }, own_id) =
                    source.select_with_own_id(target).await?;
                let is_own =
                    catalog.backups.iter().all(|backup| Some(&backup.owner.cluster_id) == own_id.as_ref());

                // Pruning can't be undone, so an automatically chosen cluster must be the configured one.
                if !notice.is_empty() && !is_own {
                    return Err(CliError::Failed(format!(
                        "{notice}Nothing was removed, because {} does not describe that cluster; name the one to \
                         prune with --cluster",
                        target.cluster_file(source.config.as_deref()).display()
                    )));
                }

                // Nobody has confirmed this machine's clock, but the time of a backup is that of a command.
                let chosen = catalog.follow(None).await?;
                let now = chosen
                    .backups
                    .last()
                    .map_or_else(time_spans::local_time, |newest| newest.at().min(time_spans::local_time()));
                let before = now.plus_ms(-i64::from(keep_days) * DAY_MS);
                let pruned = Box::pin(backup::prune(&catalog, before)).await?;
                let removed: Vec<BackupView> = pruned.backups.iter().map(to_view).collect();
                let backups = removed.len();
                let files = pruned.log_files;
                CommandOutput::new(
                    &removed,
                    format!("{notice}removed {backups} backups and {files} files of the archived log"),
                )
            }
            BackupCommand::Restore(restore) => {
                target.note_other_config(&restore.config);
                restore.run().await
            }
        }
    }
}

impl RestoreBackupArgs {
    async fn run(self) -> Result<CommandOutput, CliError> {
        let location = open_location(&self.from, &self.config).await?;
        let at = self.at.map(|at| at.0);
        let selector = ClusterSelector { cluster: self.cluster.as_deref(), configured: None, at };
        let mut selected = backup::select(&location, selector).await?;
        histories::follow(&mut selected, self.history).await?;
        let SelectedCluster { catalog, notice, warning, .. } = selected;

        let options = RestoreOptions { at, is_dry_run: self.dry_run, skips_repetition: self.no_repeat };
        let mut restored =
            Box::pin(backup::restore_with(&catalog, options, &self.keys, &self.config)).await?;
        restored.warnings.extend(warning);
        if self.dry_run {
            let output = recover::render_dry_run(&restored)?;
            return Ok(CommandOutput { text: notice + &output.text, ..output });
        }
        render_bootstrap(&restored, &self.config, &(notice + &recover::render_skipped(&restored)))
    }
}

impl BackupSourceArgs {
    /// A warning if the cluster's own location has not received its log lately. `--from` may name an old copy.
    fn stale_archive(&self, target: &TargetNode, until: Timestamp, now: Timestamp) -> Option<String> {
        let config = ClusterFile::load(&target.cluster_file(self.config.as_deref())).ok()?.backup?;
        (self.from.is_none() && is_stale(until, config.log_every_s, now)).then(|| {
            config::command_hint::complete(&format!(
                "the archive ends at {until}. If the cluster is running, this location is not shared with its leader, or \
                 backups fail: see `namingo-admin doctor`"
            ))
        })
    }

    /// `None` if no node was asked. `--from` and `--history` may name other files than the cluster writes.
    async fn known_losses(&self, target: &TargetNode, cluster_id: &str) -> Option<Vec<String>> {
        if self.from.is_some() || self.history.is_some() {
            return None;
        }
        let file = ClusterFile::load(&target.cluster_file(self.config.as_deref())).ok()?;
        Box::pin(known_losses::ask(target, &file, cluster_id)).await
    }

    async fn select(&self, target: &TargetNode) -> Result<SelectedCluster, CliError> {
        Ok(self.select_with_own_id(target).await?.0)
    }

    /// Also returns the ID of the cluster that the configuration describes.
    async fn select_with_own_id(
        &self,
        target: &TargetNode,
    ) -> Result<(SelectedCluster, Option<String>), CliError> {
        let file = ClusterFile::load(&target.cluster_file(self.config.as_deref()));
        let configured = file.as_ref().ok().and_then(cluster_id);
        let selector =
            ClusterSelector { cluster: self.cluster.as_deref(), configured: configured.as_deref(), at: None };
        let selected = backup::select(&self.location(target).await?, selector).await?;
        Ok((selected, configured))
    }

    /// Refuses to keep fewer days than the cluster's file does.
    fn ensure_retention(&self, target: &TargetNode, keep_days: u32) -> Result<(), CliError> {
        let path = target.cluster_file(self.config.as_deref());
        match ClusterFile::load(&path).ok().and_then(|file| file.backup) {
            Some(configured) if keep_days < configured.keep_days => Err(CliError::Failed(format!(
                "{} has keep_days = {}, so nothing was removed. To keep fewer days anyway, add --force",
                path.display(),
                configured.keep_days
            ))),
            _ => Ok(()),
        }
    }

    async fn location(&self, target: &TargetNode) -> Result<BackupLocation, CliError> {
        let config = target.cluster_file(self.config.as_deref());
        let name = match &self.from {
            Some(name) => name.clone(),
            None => {
                let missing = || format!("{} has no [backup]; name a location with --from", config.display());
                let file = ClusterFile::load(&config).map_err(|e| CliError::Usage(e.to_string()))?;
                file.backup_location().ok_or_else(|| CliError::Usage(missing()))?
            }
        };
        open_location(&name, &config).await
    }
}

/// Whether a running cluster would have archived something after `until`.
fn is_stale(until: Timestamp, log_every_s: u32, now: Timestamp) -> bool {
    until.plus_ms(ARCHIVE_IDLE_MAX_MS + i64::from(log_every_s) * 1000 + ARCHIVE_DELAY_MAX_MS) < now
}

/// The ID of the cluster that a file describes, if one of its nodes is on this machine.
fn cluster_id(file: &ClusterFile) -> Option<String> {
    let bundle = file.nodes.keys().find_map(|id| NodeBundle::load(&file.node_dir(*id), *id).ok())?;
    Some(bundle.cluster_id().to_owned())
}

async fn create(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let client = target.client()?;
    let BackupStatus { begun, .. } = client.call(&CreateBackup {}).await?;

    loop {
        let status = client.call(&ShowBackupStatus {}).await?;
        if status.running && status.begun == begun {
            tokio::time::sleep(POLL_INTERVAL).await;
            continue;
        }

        if let Some(reason) = status.failure {
            return Err(CliError::Failed(format!("no backup was made: {reason}")));
        }

        let text = match &status.last {
            Some(last) => {
                format!(
                    "{} holds a new backup:\n\n{}",
                    status.place,
                    render_table(std::slice::from_ref(last))
                )
            }
            None => return Err(CliError::Failed(format!("{} holds no backup", status.place))),
        };
        return CommandOutput::new(&status, text);
    }
}

async fn verify(
    target: &TargetNode,
    source: &BackupSourceArgs,
    keys: Option<&Path>,
    only_newest: bool,
) -> Result<CommandOutput, CliError> {
    let (mut selected, own_id) = source.select_with_own_id(target).await?;
    histories::follow(&mut selected, source.history).await?;
    // The cluster of the file has no reason to be in another location.
    let configured = if source.from.is_none() { own_id.as_deref() } else { None };
    let unsaved = selected.successor_without_backup(configured).await?.map(|id| {
        BackupError::Refused(format!(
            "the registry goes on in cluster {id}, which has no full backup; run `backup create`"
        ))
    });
    let SelectedCluster { mut catalog, notice, warning, .. } = selected;
    if only_newest {
        catalog.keep_newest();
    }
    if output::is_interactive() {
        let mib = catalog.backups.iter().map(BackupManifest::bytes).sum::<u64>().div_ceil(1 << 20);
        output::note(&format!(
            "checking {} backups of {mib} MiB together, and the archived log",
            catalog.backups.len()
        ));
    }

    let started = time_spans::local_time();
    let mut found = backup::verify(&catalog, keys).await?;
    found.damage.extend(unsaved);
    let missing = match found.intact.last() {
        Some(newest) => source.known_losses(target, &newest.owner.cluster_id).await,
        None => None,
    };
    // The archive's age is only a guess, for want of a node's answer.
    let stale = if missing.is_none() {
        found.until.and_then(|until| source.stale_archive(target, until, started))
    } else {
        None
    };
    let checked = VerifyReport {
        sound: found.intact.iter().map(to_view).collect(),
        until: found.until.map(DateTime),
        gaps: found.gaps.iter().map(|(from, to)| [DateTime(*from), DateTime(*to)]).collect(),
        damage: found.damage.iter().map(ToString::to_string).collect(),
        missing,
        keys_checked: keys.is_some(),
        warning: stale.into_iter().chain(warning).reduce(|first, second| format!("{first}; {second}")),
    };

    let mut text = notice + &render_table(&checked.sound);
    if let (Some(first), Some(until)) = (checked.sound.first(), checked.until) {
        let until = format!("\nAny second from {} to {until} can be restored.\n", first.time);
        if checked.damage.is_empty() {
            text.push_str(&until);
            for [from, to] in &checked.gaps {
                let _ = writeln!(text, "Except between {from} and {to}: that log is not archived.");
            }
        }
    }
    if checked.sound.is_empty() && checked.damage.is_empty() {
        text.push_str("This cluster has no full backup, so nothing can be restored; run `backup create`.\n");
    }
    for damage in &found.damage {
        // A missing key says nothing about the backup itself.
        let mark = if matches!(damage, BackupError::Refused(_)) { "NOT VERIFIED" } else { "DAMAGED" };
        let _ = writeln!(text, "{mark}: {damage}");
    }
    text.extend(checked.missing.iter().flatten().map(|missing| format!("MISSING: {missing}\n")));
    text.extend(checked.warning.iter().map(|warning| format!("WARNING: {warning}\n")));
    if !checked.keys_checked {
        text.push_str("To check your copy of the recovery key too, name its file with --keys.\n");
    }

    let is_complete = checked.missing.as_ref().is_none_or(Vec::is_empty);
    let is_sound = checked.damage.is_empty() && !checked.sound.is_empty();
    Ok(CommandOutput::new(&checked, text)?.with_success(is_sound && is_complete))
}

/// The next steps for a new cluster that was bootstrapped from another cluster's data.
pub fn render_bootstrap(
    bootstrapped: &RestoredCluster,
    config: &Path,
    before: &str,
) -> Result<CommandOutput, CliError> {
    let RestoredCluster { cluster, first, renumbered, index, time, digest, warnings, .. } = bootstrapped;
    let lost = RestoreLossReport::new(bootstrapped, false);
    let loss = lost.as_ref().map(RestoreLossReport::text).unwrap_or_default();
    let changed = renumbered.iter().filter(|(old, new)| old != new);
    let changes = Vec::from_iter(changed.map(|(old, new)| format!("[node.{old}] is now [node.{new}]")));
    let updated = if changes.is_empty() {
        String::new()
    } else {
        format!("Updated {}: {}.\n", config.display(), changes.join(", "))
    };

    let mut text = format!(
        "{before}{loss}The new cluster {} goes on after entry {index} of {time} (digest {digest}).\n\
         {updated}Start node {first}, which has the data:\n{}",
        cluster.cluster_id,
        rejoin_steps::start(config, *first)
    );

    if let Some(service) = InstalledService::find() {
        let copy = match service.config_note(config) {
            Some(_) => format!("put {} in the place of {}, and ", config.display(), service.config.display()),
            None => String::new(),
        };
        let _ = writeln!(
            text,
            "To run it as the service instead, now and at each boot, {copy}run:\n  \
             systemctl enable namingo && systemctl restart namingo"
        );
    }

    let options = format!("--data-dir {} --node {first}", quote(&cluster.data_dir));
    text += &rejoin_steps::render(bootstrapped, config, &options);
    let _ = write!(
        text,
        "Zones, mail and automatic backups are on hold. Check the registry, and release them unless this is a practice \
         copy:\n  namingo-admin {options} restore-hold status\n  namingo-admin {options} restore-hold resume\n"
    );

    let restored = RestoreReport {
        cluster_id: &cluster.cluster_id,
        index: *index,
        time: time.to_string(),
        digest,
        first_node: *first,
        nodes: &cluster.nodes,
        renumbered,
        unlisted: &bootstrapped.unlisted,
        warnings,
        lost,
    };
    CommandOutput::new(&restored, text)
}

/// Opens a backup location, and shows progress while it is used.
pub(crate) async fn open_location(name: &str, config: &Path) -> Result<BackupLocation, CliError> {
    match ClusterFile::load(config) {
        Ok(file) => file.install_http_proxy(),
        Err(error) if name.starts_with("s3://") && config.exists() => {
            let bytes = input::read_bytes(config, input::SMALL_FILE_MAX).unwrap_or_default();
            if has_http_proxy(&String::from_utf8_lossy(&bytes)) {
                return Err(CliError::Usage(error.to_string()));
            }
            output::note(&format!("{error}; any [http_proxy] in it is ignored"));
        }
        // With `--from`, there need not be a file.
        Err(_) => {}
    }

    let state = Mutex::new((Progress::default(), 0_u64));
    Ok(BackupLocation::connect(name).await?.with_progress(move || {
        let (progress, count) = &mut *state.lock();
        *count += 1;
        if count.is_multiple_of(PROGRESS_FILES) {
            progress.show(&format!("{count} files listed, read or deleted"));
        }
    }))
}

/// Goes by lines, because the text may not be valid TOML.
fn has_http_proxy(text: &str) -> bool {
    text.lines().any(|line| line.trim_start_matches([' ', '\t', '[', '"', '\'']).starts_with("http_proxy"))
}

const HEADING: [&str; 5] = ["TIME", "ENTRY", "SIZE", "KEYS", "DIGEST"];

async fn list(target: &TargetNode, args: &ListArgs<BackupSourceArgs>) -> Result<CommandOutput, CliError> {
    let mut selected = args.request.select(target).await?;
    match histories::follow(&mut selected, args.request.history).await {
        // The list then has the backups of all histories.
        Err(BackupError::Forked(fork)) => output::note(&format!("WARNING: {fork}")),
        followed => followed?,
    }

    let SelectedCluster { catalog, notice, warning, .. } = selected;
    // JSON and CSV have only rows, so it goes to standard error.
    if let Some(warning) = warning {
        output::note(&format!("WARNING: {warning}"));
    }

    let mut all: Vec<BackupView> = catalog.backups.iter().map(to_view).collect();
    args.options.cut(&mut all)?.keyed_by(1).rows(HEADING, &all, row).between(&notice, "").output(&all)
}

fn render_table(backups: &[BackupView]) -> String {
    columns(HEADING, &Vec::from_iter(backups.iter().map(row)))
}

fn row(backup: &BackupView) -> [String; 5] {
    let keys: Vec<String> = backup.keys.iter().map(u32::to_string).collect();
    [
        backup.time.to_string(),
        backup.index.to_string(),
        format!("{:.1} MiB", backup.octets as f64 / f64::from(1 << 20)),
        keys.join(","),
        backup.digest.clone(),
    ]
}

fn to_view(backup: &BackupManifest) -> BackupView {
    BackupView {
        index: backup.index,
        time: DateTime(backup.at()),
        digest: backup.digest.clone(),
        octets: backup.bytes(),
        keys: backup.keys.keys().copied().collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_broken_file_with_a_proxy_opens_no_bucket() {
        let file = tempfile::NamedTempFile::new().unwrap();
        durable::write(file.path(), "[http_proxy]\nno_proxy = ['*'").unwrap();
        let expected = ClusterFile::load(file.path()).unwrap_err().to_string();
        let error = open_location("s3://b/p", file.path()).await.err();
        assert_eq!(error.map(|error| error.to_string()), Some(expected));

        assert!(!has_http_proxy("broken\n# [http_proxy]\n"));
    }

    #[test]
    fn the_archive_of_an_idle_cluster_is_not_stale() {
        for (minutes, log_every_s, expected) in
            [(3, 5, false), (11, 5, false), (12, 5, true), (70, 3600, false)]
        {
            assert_eq!(
                is_stale(Timestamp(0), log_every_s, Timestamp(minutes * MINUTE_MS)),
                expected,
                "{minutes}"
            );
        }
    }
}
