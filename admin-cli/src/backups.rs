//! `namingo-admin backup …`

use crate::{
    answer::{Answer, Stop},
    columns::columns,
    output::Progress,
    target::Target,
};
use admin::wire::{BackupCreate, BackupQuery, BackupStatus, BackupView, Instant};
use backup::{Founded, Manifest, Place, Selected, Selector};
use clap::{Args, Subcommand};
use cluster::{Bundle, ClusterFile, hint::quote};
use registry::Timestamp;
use serde::Serialize;
use std::{
    collections::BTreeMap,
    fmt::Write,
    path::PathBuf,
    sync::{Mutex, PoisonError},
    time::{Duration, SystemTime, UNIX_EPOCH},
};

/// How often to ask a node whether its backup is finished.
const LOOK: Duration = Duration::from_millis(300);
/// After how many files the progress is updated.
const PROGRESS_FILES: u64 = 50;
const DAY_MS: i64 = 24 * 3_600_000;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Make a backup now, on the node you ask, and wait until it is done.
    ///
    /// [backup] in cluster.toml says where it goes. Registrars can go on working meanwhile.
    #[command(after_long_help = "Example:\n  namingo-admin --data-dir data/cluster backup create")]
    Create,
    /// List the backups of a cluster (works without a node).
    #[command(after_long_help = "Examples:\n  \
        namingo-admin backup list\n  \
        namingo-admin backup list --from s3://namingo/backup")]
    List(Source),
    /// Read every file of the backups and of the archived log, and name those that are damaged (works without a node).
    #[command(after_long_help = "Example:\n  namingo-admin backup verify --from /media/backup")]
    Verify(Source),
    /// Remove old backups and their part of the log. The newest backup always stays (works without a node).
    ///
    /// The last backup before the N days stays too, because their first hours are restored from it. The cluster does the
    /// same by itself.
    #[command(after_long_help = "Example:\n  namingo-admin backup prune --keep-days 30")]
    Prune {
        #[command(flatten)]
        source: Source,
        /// Keep what is needed to restore any second of the last N days
        #[arg(long, value_name = "N")]
        keep_days: u32,
    },
    /// Create a new cluster from a backup (works without a node).
    ///
    /// Describe the new cluster in a file like cluster.toml, with its own data_dir and addresses. Its nodes get new
    /// numbers, which are written to that file. Zones are not published until you run `namingo-admin jobs resume`.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin backup restore --from /media/backup --keys namingo.keys --config new.toml\n  \
        namingo-admin backup restore --from /media/backup --keys namingo.keys --config new.toml \\\n    \
        --at 2027-03-01T12:00:00Z")]
    Restore(Restore),
}

#[derive(Debug, Args)]
pub struct Source {
    /// A directory or s3://BUCKET/PREFIX [default: what [backup] in the cluster's file says]
    #[arg(long, value_name = "PLACE")]
    from: Option<String>,
    /// The cluster's configuration file, which says where the backups are [env: NAMINGO_CONFIG]
    /// [default: cluster.toml, or else /etc/namingo/cluster.toml]
    #[arg(long, value_name = "FILE", default_value_os_t = crate::target::cluster_file(), hide_default_value = true)]
    config: PathBuf,
    /// Which cluster's backups, if the place holds several [default: the live registry's]
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
}

#[derive(Debug, Args)]
pub struct Restore {
    /// A directory or s3://BUCKET/PREFIX
    #[arg(long, value_name = "PLACE")]
    from: String,
    /// What `keys export` wrote
    #[arg(long, value_name = "FILE")]
    keys: PathBuf,
    /// The file of the new cluster
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Restore the state of this instant, such as 2027-03-01T12:00:00Z [default: the newest]
    #[arg(long, value_name = "TIME")]
    at: Option<Instant>,
    /// Try the whole restore in a temporary directory, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Which cluster's backups, if the place holds several [default: the live registry's]
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
}

/// The result of a restore, as JSON.
#[derive(Serialize)]
struct Restored<'a> {
    cluster_id: &'a str,
    index: u64,
    time: String,
    digest: &'a str,
    first_node: u64,
    nodes: &'a [u64],
    /// The new number of each node section in the configuration file, by its old number.
    renumbered: &'a BTreeMap<u64, u64>,
}

/// The result of `verify`, as JSON.
#[derive(Serialize)]
struct Checked {
    sound: Vec<BackupView>,
    until: Option<Instant>,
    damage: Vec<String>,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        match self {
            Command::Create => create(target).await,
            Command::List(source) => {
                let Selected { catalogue, notice } = source.read().await?;
                let all: Vec<BackupView> = catalogue.backups.iter().map(to_view).collect();
                Answer::new(&all, notice + &table(&all))
            }
            Command::Verify(source) => verify(&source).await,
            Command::Prune { source, keep_days } => {
                let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
                let now = Timestamp(i64::try_from(now.as_millis()).unwrap_or(i64::MAX));
                let before = now.plus_ms(-i64::from(keep_days) * DAY_MS);
                let Selected { catalogue, notice } = source.read().await?;
                if !notice.is_empty() && !source.describes(&catalogue) {
                    return Err(Stop::Failed(format!(
                        "{notice}Nothing was removed, because {} does not describe that cluster; name the one to \
                         prune with --cluster",
                        source.config.display()
                    )));
                }
                let pruned = backup::prune(&catalogue, before).await?;
                let gone: Vec<BackupView> = pruned.backups.iter().map(to_view).collect();
                let (backups, files) = (gone.len(), pruned.log_files);
                Answer::new(
                    &gone,
                    format!("{notice}removed {backups} backups and {files} files of the archived log"),
                )
            }
            Command::Restore(restore) => {
                let place = open(&restore.from)?;
                let at = restore.at.map(|at| at.0);
                let selector = Selector { cluster: restore.cluster.as_deref(), configured: None, at };
                let Selected { catalogue: there, notice } = backup::select(&place, selector).await?;
                if restore.dry_run {
                    let tried = backup::restore_dry_run(&there, at, &restore.keys, &restore.config).await?;
                    let answer = crate::recover::dry_run_answer(&tried)?;
                    return Ok(Answer { text: notice + &answer.text, ..answer });
                }
                let founded = backup::restore(&there, at, &restore.keys, &restore.config).await?;
                founded_answer(&founded, &restore.config, &(notice + &crate::recover::skipped(&founded)))
            }
        }
    }
}

impl Source {
    /// Whether these are the backups of the configuration's own cluster.
    fn describes(&self, catalogue: &backup::Catalogue) -> bool {
        let configured = ClusterFile::load(&self.config).ok().as_ref().and_then(cluster_id);
        catalogue.backups.iter().all(|backup| Some(&backup.owner.cluster_id) == configured.as_ref())
    }

    async fn read(&self) -> Result<Selected, Stop> {
        let file = ClusterFile::load(&self.config);
        let configured = file.as_ref().ok().and_then(cluster_id);
        let place = match &self.from {
            Some(place) => place.clone(),
            None => {
                let missing =
                    || format!("{} has no [backup]; name a place with --from", self.config.display());
                file.map_err(|e| Stop::Usage(e.to_string()))?
                    .backup_place()
                    .ok_or_else(|| Stop::Usage(missing()))?
            }
        };
        let selector =
            Selector { cluster: self.cluster.as_deref(), configured: configured.as_deref(), at: None };
        Ok(backup::select(&open(&place)?, selector).await?)
    }
}

/// The ID of the cluster that a file describes, if one of its nodes is on this machine.
fn cluster_id(file: &ClusterFile) -> Option<String> {
    let bundle = file.nodes.keys().find_map(|id| Bundle::load(&file.node_dir(*id), *id).ok())?;
    Some(bundle.cluster_id().to_owned())
}

async fn create(target: &Target) -> Result<Answer, Stop> {
    let client = target.client()?;
    let BackupStatus { begun, .. } = client.call(&BackupCreate {}).await?;
    loop {
        let status = client.call(&BackupQuery {}).await?;
        if status.running && status.begun == begun {
            tokio::time::sleep(LOOK).await;
            continue;
        }
        if let Some(why) = status.failure {
            return Err(Stop::Failed(format!("no backup was made: {why}")));
        }
        let text = match &status.last {
            Some(last) => {
                format!("{} holds a new backup:\n\n{}", status.place, table(std::slice::from_ref(last)))
            }
            None => return Err(Stop::Failed(format!("{} holds no backup", status.place))),
        };
        return Answer::new(&status, text);
    }
}

async fn verify(source: &Source) -> Result<Answer, Stop> {
    let Selected { catalogue, notice } = source.read().await?;
    let found = backup::verify(&catalogue).await?;
    let checked = Checked {
        sound: found.sound.iter().map(to_view).collect(),
        until: found.until.map(Instant),
        damage: found.damage.iter().map(ToString::to_string).collect(),
    };
    let mut text = notice + &table(&checked.sound);
    if let (Some(first), Some(until)) = (checked.sound.first(), checked.until) {
        let until = format!("\nAny second from {} to {until} can be restored.\n", first.time);
        text.push_str(if checked.damage.is_empty() { &until } else { "" });
    }
    for damage in &checked.damage {
        // Writing into a String can't fail.
        let _ = writeln!(text, "DAMAGED: {damage}");
    }
    Ok(Answer::new(&checked, text)?.complete(checked.damage.is_empty() && !checked.sound.is_empty()))
}

/// The next steps for a new cluster that was founded on another cluster's data.
pub fn founded_answer(founded: &Founded, config: &std::path::Path, before: &str) -> Result<Answer, Stop> {
    let Founded { made, first, renumbered, index, time, digest } = founded;
    let changes: Vec<String> =
        renumbered.iter().map(|(old, new)| format!("[node.{old}] is now [node.{new}]")).collect();
    let start = |id: u64| format!("  namingo-node run --config {} --id {id}\n", quote(config));
    let mut text = format!(
        "{before}The new cluster {} goes on after entry {index} of {time} (digest {digest}).\n\
         Updated {}: {}.\n\
         Start node {first}, which has the data:\n{}",
        made.cluster_id,
        config.display(),
        changes.join(", "),
        start(*first)
    );
    let others: Vec<u64> = made.nodes.iter().copied().filter(|id| id != first).collect();
    if !others.is_empty() {
        let folders: Vec<String> = others.iter().map(|id| format!("node-{id}/")).collect();
        // Writing into a String can't fail.
        let _ = writeln!(
            text,
            "Copy {} and {} of {} to their machines and start them as well; they join by themselves:",
            config.display(),
            folders.join(", "),
            made.data_dir.display()
        );
        text.extend(others.into_iter().map(start));
    }
    let options = format!("--data-dir {} --node {first}", quote(&made.data_dir));
    let _ = write!(
        text,
        "Zones, mail and automatic backups are on hold. Check the registry, and release them unless this is a practice \
         copy:\n  namingo-admin {options} jobs status\n  namingo-admin {options} jobs resume\n"
    );
    let restored = Restored {
        cluster_id: &made.cluster_id,
        index: *index,
        time: time.to_string(),
        digest,
        first_node: *first,
        nodes: &made.nodes,
        renumbered,
    };
    Answer::new(&restored, text)
}

/// Opens a place, and shows progress while it is used.
fn open(name: &str) -> Result<Place, Stop> {
    let state = Mutex::new((Progress::default(), 0_u64));
    Ok(Place::open(name)?.with_progress(move || {
        let (progress, count) = &mut *state.lock().unwrap_or_else(PoisonError::into_inner);
        *count += 1;
        if count.is_multiple_of(PROGRESS_FILES) {
            progress.show(&format!("{count} files listed, read or deleted"));
        }
    }))
}

fn to_view(backup: &Manifest) -> BackupView {
    BackupView {
        index: backup.index,
        time: Instant(backup.at()),
        digest: backup.digest.clone(),
        octets: backup.octets(),
        keys: backup.keys.keys().copied().collect(),
    }
}

fn table(backups: &[BackupView]) -> String {
    let rows: Vec<[String; 5]> = backups
        .iter()
        .map(|backup| {
            let keys: Vec<String> = backup.keys.iter().map(u32::to_string).collect();
            [
                backup.time.to_string(),
                backup.index.to_string(),
                format!("{:.1} MiB", backup.octets as f64 / f64::from(1 << 20)),
                keys.join(","),
                backup.digest.clone(),
            ]
        })
        .collect();
    columns(["TIME", "ENTRY", "SIZE", "KEYS", "DIGEST"], &rows)
}
