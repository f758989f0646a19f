//! `namingo-admin backup …`

use crate::{
    answer::{Answer, Stop},
    columns::columns,
    target::Target,
};
use admin::wire::{BackupCreate, BackupQuery, BackupStatus, BackupView, Instant};
use backup::{Catalogue, Founded, Manifest, Place};
use clap::{Args, Subcommand};
use cluster::ClusterFile;
use registry::Timestamp;
use serde::Serialize;
use std::{
    fmt::Write,
    path::PathBuf,
    time::{Duration, SystemTime, UNIX_EPOCH},
};

/// How often to ask a node whether its backup is finished.
const LOOK: Duration = Duration::from_millis(300);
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
    /// The cluster does the same by itself, after each backup.
    #[command(after_long_help = "Example:\n  namingo-admin backup prune --keep-days 30")]
    Prune {
        #[command(flatten)]
        source: Source,
        /// Keep the backups of the last N days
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
    /// Which cluster's backups, if the place holds several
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
    /// Which cluster's backups, if the place holds several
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
                let all: Vec<BackupView> = source.read().await?.backups.iter().map(to_view).collect();
                Answer::new(&all, table(&all))
            }
            Command::Verify(source) => verify(&source).await,
            Command::Prune { source, keep_days } => {
                let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
                let now = Timestamp(i64::try_from(now.as_millis()).unwrap_or(i64::MAX));
                let before = now.plus_ms(-i64::from(keep_days) * DAY_MS);
                let pruned = backup::prune(&source.read().await?, before).await?;
                let gone: Vec<BackupView> = pruned.backups.iter().map(to_view).collect();
                let (backups, files) = (gone.len(), pruned.log_files);
                Answer::new(&gone, format!("removed {backups} backups and {files} files of the archived log"))
            }
            Command::Restore(restore) => {
                let place = Place::open(&restore.from)?;
                let there = Catalogue::read(&place, restore.cluster.as_deref()).await?;
                let at = restore.at.map(|at| at.0);
                if restore.dry_run {
                    let tried = backup::restore_dry_run(&there, at, &restore.keys, &restore.config).await?;
                    return crate::recover::dry_run_answer(&tried);
                }
                let founded = backup::restore(&there, at, &restore.keys, &restore.config).await?;
                founded_answer(&founded, &restore.config, &crate::recover::skipped(&founded))
            }
        }
    }
}

impl Source {
    async fn read(&self) -> Result<Catalogue, Stop> {
        let place = match &self.from {
            Some(place) => place.clone(),
            None => {
                let file = ClusterFile::load(&self.config).map_err(|e| Stop::Usage(e.to_string()))?;
                let missing =
                    || format!("{} has no [backup]; name a place with --from", self.config.display());
                file.backup_place().ok_or_else(|| Stop::Usage(missing()))?
            }
        };
        let place = Place::open(&place)?;
        Ok(Catalogue::read(&place, self.cluster.as_deref()).await?)
    }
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
    let there = source.read().await?;
    let found = backup::verify(&there).await?;
    let checked = Checked {
        sound: found.sound.iter().map(to_view).collect(),
        until: found.until.map(Instant),
        damage: found.damage.iter().map(ToString::to_string).collect(),
    };
    let mut text = table(&checked.sound);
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
    let Founded { made, first, index, time, digest } = founded;
    let (config, data_dir) = (config.display(), made.data_dir.display());
    let others: Vec<String> =
        made.nodes.iter().filter(|id| *id != first).map(|id| format!("node-{id}/")).collect();
    let mut text = format!(
        "{before}The new cluster {} goes on after entry {index} of {time} (digest {digest}).\n\
         Start node {first}, which has the data:\n  namingo-node run --config {config} --id {first}\n",
        made.cluster_id
    );
    if !others.is_empty() {
        // Writing into a String can't fail.
        let _ = writeln!(
            text,
            "Copy {config} and {} of {data_dir} to their machines and start them as well; they join by themselves.",
            others.join(", ")
        );
    }
    text.push_str("What would go out to the world is held: see `namingo-admin jobs status`.\n");
    let restored = Restored {
        cluster_id: &made.cluster_id,
        index: *index,
        time: time.to_string(),
        digest,
        first_node: *first,
        nodes: &made.nodes,
    };
    Answer::new(&restored, text)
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
