//! Chooses among the clusters that have backups in one location.
//!
//! Each restore and each recovery creates a cluster with a folder of its own. A cluster that went live after all
//! earlier ones had stopped is their *successor*. One that is held, or went live beside an earlier one, is a *copy*.
//! The last successor is the registry:
//!
//! ```text
//!   A ──────────────────┤              the first cluster
//!         B ──┤                        a copy: A went on
//!                          C ───────   the successor
//! ```
//! [`crate::succession`] decides about two clusters whose archives overlap. An operator's choice overrides it,
//! from the chosen cluster's release on.

use crate::{
    BackupCatalog, BackupError, BackupLocation, BackupManifest, ClusterMarker,
    history::Choice,
    log_archive,
    succession::{self, ClusterChoice, LiveCluster, Obstacle, Relation},
};
use registry::{MINUTE_MS, Timestamp};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

/// The archives of two running clusters end at most this far apart, because an idle one uploads rarely.
const RUNNING_MS: i64 = 15 * MINUTE_MS;

/// What is known about the wanted cluster.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClusterSelector<'a> {
    /// The ID that the operator named.
    pub cluster: Option<&'a str>,
    /// The cluster of the configuration file. It is taken unless it has a successor.
    pub configured: Option<&'a str>,
    /// The instant to restore, which may be before a successor began.
    pub at: Option<Timestamp>,
}

#[derive(Debug)]
pub struct SelectedCluster {
    pub catalog: BackupCatalog,
    /// Lines for the operator, if there were other clusters to choose from. Otherwise empty.
    pub notice: String,
    /// Names the clusters that could not be chosen for lack of a backup. One of them may be the registry. Also names
    /// two that have both taken writes.
    pub warning: Option<String>,
    /// The clusters that have no full backup.
    without_backup: Vec<String>,
}

impl SelectedCluster {
    /// A cluster that has taken the place of the selected one, and has no full backup: the `configured` one,
    /// or one that was released later.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn successor_without_backup(
        &self,
        configured: Option<&str>,
    ) -> Result<Option<&str>, BackupError> {
        let root = self.catalog.location.parent();
        let own = ClusterMarker::read(&self.catalog.location).await?;
        for id in &self.without_backup {
            let is_successor = match (&own, ClusterMarker::read(&root.for_cluster(id)).await?) {
                (Some(own), Some(other)) => {
                    succession::is_relative(&other, own) && other.since_ms > own.since_ms
                }
                _ => configured == Some(id.as_str()),
            };
            if is_successor {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }
}

/// A cluster with backups.
struct Candidate {
    id: String,
    catalog: BackupCatalog,
    marker: Option<ClusterMarker>,
    since: Timestamp,
    until: Timestamp,
    /// Why its archive may go on beyond `until`.
    obstacle: Option<Obstacle>,
    keys: BTreeSet<String>,
    /// Whether an operator has chosen another cluster instead.
    is_rejected: bool,
    /// Whether it was chosen instead of another.
    is_chosen: bool,
    /// Whether it is left out, because it began after the wanted instant.
    is_too_late: bool,
    /// What it is to each live cluster that began before it, by that one's ID.
    relations: BTreeMap<String, Relation>,
}

/// Reads the catalog of the wanted cluster.
///
/// # Errors
/// There is no such cluster; there are several, and the choice is not clear; the location can't be read.
pub async fn select(
    location: &BackupLocation,
    selector: ClusterSelector<'_>,
) -> Result<SelectedCluster, BackupError> {
    let mut ids = location.folders("").await?;
    // A disk also has folders such as lost+found.
    ids.retain(|id| id.bytes().all(|byte| byte.is_ascii_hexdigit()) || selector.cluster == Some(id.as_str()));

    // A cluster on hold has no folder.
    let mut without_backup: Vec<String> = selector.configured.map(str::to_owned).into_iter().collect();
    without_backup.retain(|id| selector.cluster.is_none() && !ids.contains(id));

    let only = ids.first().filter(|_| ids.len() == 1).map(String::as_str);
    if let Some(id) = selector.cluster.or(only).filter(|id| ids.iter().any(|known| known == id)) {
        return Ok(SelectedCluster {
            catalog: BackupCatalog::load(location.for_cluster(id)).await?,
            notice: String::new(),
            warning: warning(&without_backup),
            without_backup,
        });
    }

    let mut all = Vec::new();
    for id in ids {
        match Candidate::read(location, id.clone()).await? {
            Some(candidate) => all.push(candidate),
            None if config::is_cluster_id(&id) => without_backup.push(id),
            // Somebody else's folder, such as `2026`.
            None => {}
        }
    }
    all.sort_by_key(|candidate| candidate.since);

    let refusal = match (selector.cluster, all.is_empty()) {
        (None, true) => format!("{location} holds no backup"),
        (Some(id), true) => format!("{location} holds no backup of cluster {id}"),
        (Some(id), false) => format!("{location} holds no backup of cluster {id}. It has:{}", list(&all)),
        (None, false) => {
            Box::pin(relate(location, &mut all, selector.at)).await?;
            if let Some(at) = choose(&all, selector) {
                return Ok(selected(all, at, without_backup));
            }
            let rivalry = rivalry(&all)
                .or_else(|| doubt(&all))
                .map(|text| format!("\nAlso, {text}"))
                .unwrap_or_default();
            format!(
                "{location} holds backups of several clusters, name one with --cluster:{}{rivalry}",
                list(&all)
            )
        }
    };
    Err(BackupError::Refused(refusal))
}

/// When the archive in a cluster's folder ends; `None` if it has no backup.
pub(crate) async fn archive_end(location: &BackupLocation) -> Result<Option<Timestamp>, BackupError> {
    let candidate = Box::pin(Candidate::read(&location.parent(), location.cluster_id().to_owned())).await?;
    Ok(candidate.map(|candidate| candidate.until))
}

/// Whether that archive goes on beyond `instant`, or ends with a damaged file.
pub(crate) async fn may_go_beyond(
    location: &BackupLocation,
    instant: Timestamp,
) -> Result<bool, BackupError> {
    let candidate = Box::pin(Candidate::read(&location.parent(), location.cluster_id().to_owned())).await?;
    Ok(candidate.is_some_and(|candidate| candidate.until > instant || candidate.obstacle.is_some()))
}

/// Finds the relations of the live clusters. `all` is sorted by `since`.
async fn relate(
    location: &BackupLocation,
    all: &mut [Candidate],
    at: Option<Timestamp>,
) -> Result<(), BackupError> {
    apply_choice(&ClusterChoice::read(location).await?, all, at);

    for count in 1..=all.len() {
        let Some((later, earlier)) = all[..count].split_last_mut() else { continue };
        for earlier in earlier {
            if !earlier.is_held() && !later.is_held() && !later.is_too_late {
                let relation = later.relation_to(earlier).await?;
                later.relations.insert(earlier.id.clone(), relation);
            }
        }
    }
    Ok(())
}

/// A rejected cluster may have been the registry until the chosen one began. For such an instant, that choice and the
/// later clusters don't count.
fn apply_choice(choice: &ClusterChoice, all: &mut [Candidate], at: Option<Timestamp>) {
    let later = all.iter().filter(|candidate| at.is_some_and(|at| candidate.since > at));
    let later = BTreeSet::from_iter(later.map(|candidate| candidate.id.clone()));
    let is_rejected_later = |id: &str| {
        !later.contains(id) && choice.chosen_instead_of(id).is_some_and(|chosen| later.contains(chosen))
    };
    let is_before_choice = all.iter().any(|candidate| is_rejected_later(&candidate.id));

    for candidate in all {
        candidate.is_rejected = choice.rejects(&candidate.id) && !is_rejected_later(&candidate.id);
        candidate.is_chosen = choice.has_chosen(&candidate.id);
        candidate.is_too_late = is_before_choice && later.contains(&candidate.id);
    }
}

/// A sentence about the last two clusters that have both taken writes.
fn rivalry(all: &[Candidate]) -> Option<String> {
    all.iter().rev().find_map(|later| {
        let (earlier, _) = later.relations.iter().find(|(_, relation)| **relation == Relation::Rivals)?;
        Some(format!(
            "registrars or staff have written in both cluster {earlier} and cluster {} since {}. Stop one of them, and \
             name the registry with `backup choose --cluster ID`",
            later.id, later.since
        ))
    })
}

/// A sentence about what may hide a write.
fn doubt(all: &[Candidate]) -> Option<String> {
    all.iter().rev().flat_map(|later| later.relations.values()).find_map(|relation| match relation {
        Relation::Unknown(doubt) => Some(doubt.clone()),
        _ => None,
    })
}

fn selected(mut all: Vec<Candidate>, at: usize, without_backup: Vec<String>) -> SelectedCluster {
    let warnings = warning(&without_backup).into_iter().chain(rivalry(&all)).chain(doubt(&all));
    let warning = warnings.reduce(|first, second| format!("{first}; {second}"));
    let chosen = all.remove(at);
    let notice = if all.is_empty() {
        String::new()
    } else {
        format!("Using the backups of cluster {}. There are others:{}\n\n", chosen.id, list(&all))
    };
    SelectedCluster { catalog: chosen.catalog, notice, warning, without_backup }
}

fn warning(without_backup: &[String]) -> Option<String> {
    if without_backup.is_empty() {
        return None;
    }
    Some(format!(
        "this location has no full backup of cluster {}, so its changes can't be restored from here. If you need \
         them, keep its disks, and run `backup create` on it",
        without_backup.join(" or ")
    ))
}

fn list(all: &[Candidate]) -> String {
    all.iter().map(|candidate| format!("\n  {candidate}")).collect::<Vec<_>>().concat()
}

/// Returns a position in `all`, which is sorted by `since`. `None`: the operator must choose.
fn choose(all: &[Candidate], selector: ClusterSelector<'_>) -> Option<usize> {
    let position = |id: &str| all.iter().position(|candidate| candidate.id == id);
    let configured = selector.configured.and_then(position);
    let is_wanted = |candidate: &&Candidate| {
        !candidate.is_too_late && configured.is_none_or(|at| all[at].is_related(candidate))
    };
    let live: Vec<&Candidate> =
        all.iter().filter(|candidate| !candidate.is_held()).filter(is_wanted).collect();
    // A cluster on hold takes registrations too, so one that outlived the registry may have taken its place.
    let is_outlived = |last: &Candidate| {
        let end = last.until.plus_ms(RUNNING_MS);
        all.iter()
            .any(|other| other.is_held() && !other.is_too_late && other.is_related(last) && other.until > end)
    };
    let line = succession(&live).filter(|line| line.last().is_none_or(|last| !is_outlived(last)));
    let Some(line) = line else { return configured.or((all.len() == 1).then_some(0)) };
    if configured
        .is_some_and(|at| !all[at].is_too_late && line.iter().all(|candidate| candidate.id != all[at].id))
    {
        return configured;
    }
    // Before a chosen cluster, the line may lack its predecessor.
    let covers = |candidate: &&&Candidate| {
        selector.at.is_none_or(|at| candidate.since <= at)
            && (candidate.is_chosen || candidate.catalog.newest(selector.at).is_ok())
    };
    position(&line.iter().rfind(covers).or(line.first())?.id)
}

/// The first cluster and its successors. `None` if it is not certain that the last of them is the registry.
fn succession<'a>(live: &[&'a Candidate]) -> Option<Vec<&'a Candidate>> {
    let is_successor = |at: &usize| {
        live[..*at].iter().all(|earlier| live[*at].relations.get(&earlier.id) == Some(&Relation::Successor))
    };
    let line: Vec<&Candidate> = (0..live.len()).filter(is_successor).map(|at| live[at]).collect();
    let last = line.last()?;
    // A copy that outlived the registry may have taken its place.
    let outlives =
        |other: &Candidate| other.since > last.until || other.until > last.until.plus_ms(RUNNING_MS);
    let is_no_copy =
        |other: &Candidate| other.relations.get(&last.id).is_some_and(|it| *it != Relation::Copy);
    let is_in_doubt = |other: &&Candidate| {
        let may_be_registry =
            other.id != last.id && (!other.is_related(last) || outlives(other) || is_no_copy(other));
        !other.is_rejected && (other.catalog.backups.is_empty() || may_be_registry)
    };
    // Without a marker, a later cluster may be a copy that was never released.
    let is_known = line.len() == 1 || last.marker.is_some();
    (is_known && !live.iter().any(is_in_doubt)).then_some(line)
}

impl Candidate {
    /// `None` if no backup in the folder was ever completed.
    async fn read(location: &BackupLocation, id: String) -> Result<Option<Candidate>, BackupError> {
        let catalog = BackupCatalog::load(location.for_cluster(&id)).await?;
        // A rejected history may have gone on after the registry had stopped, or have run in the future.
        let mut chosen = None;
        if Choice::read(&catalog.location).await?.is_some() {
            chosen = match catalog.follow(None).await {
                Err(BackupError::Forked(_)) => None,
                followed => Some(followed?),
            };
        }
        let own = chosen.as_ref().unwrap_or(&catalog);

        let BackupCatalog { location, backups, damaged, .. } = own;
        if backups.is_empty() && damaged.is_empty() {
            return Ok(None);
        }
        let marker = ClusterMarker::read(location).await?;
        let since = marker
            .as_ref()
            .map(|marker| Timestamp(marker.since_ms))
            .or(backups.first().map(BackupManifest::at));
        let near = backups.last().map_or(0, |newest| newest.index);
        let end = log_archive::readable_end(own, near).await?;
        let logged = end.last_command.map(|(_, at)| at);
        let until = logged.max(backups.last().map(BackupManifest::at)).max(since);
        let mut keys = marker.as_ref().map(|marker| marker.keys.clone()).unwrap_or_default();
        for backup in backups {
            keys.extend(backup.keys.values().cloned());
        }
        let since = since.unwrap_or_default();
        let until = until.unwrap_or_default();
        Ok(Some(Candidate {
            id,
            catalog,
            marker,
            since,
            until,
            obstacle: end.damaged.map(Obstacle::DamagedFile),
            keys,
            is_rejected: false,
            is_chosen: false,
            is_too_late: false,
            relations: BTreeMap::new(),
        }))
    }

    async fn relation_to(&self, earlier: &Candidate) -> Result<Relation, BackupError> {
        if earlier.is_rejected != self.is_rejected {
            return Ok(if self.is_rejected { Relation::Copy } else { Relation::Successor });
        }
        if earlier.until <= self.since {
            let doubt = earlier.obstacle.as_ref().filter(|_| !earlier.is_rejected);
            let doubt = doubt.map(|obstacle| obstacle.describe(&earlier.catalog.location));
            return Ok(doubt.map_or(Relation::Successor, Relation::Unknown));
        }
        if self.is_rejected || !self.is_related(earlier) {
            return Ok(Relation::Copy);
        }
        succession::of_overlapping(earlier.as_live(), self.as_live()).await
    }

    fn as_live(&self) -> LiveCluster<'_> {
        LiveCluster { location: &self.catalog.location, since: self.since }
    }

    fn is_held(&self) -> bool {
        self.marker.as_ref().is_some_and(|marker| marker.is_held)
    }

    /// Whether both have the data of the same registry.
    fn is_related(&self, other: &Candidate) -> bool {
        self.id == other.id || !self.keys.is_disjoint(&other.keys)
    }
}

impl fmt::Display for Candidate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Candidate { id, until, .. } = self;
        let backups = &self.catalog.backups;
        let (Some(oldest), Some(newest)) = (backups.first(), backups.last()) else {
            return write!(f, "--cluster {id}  all its backups are damaged");
        };
        let name = &newest.owner.cluster_name;
        let repository = &newest.owner.repository;
        let mib = newest.bytes() as f64 / f64::from(1 << 20);
        let held = if self.is_held() { ", a restored copy that was never released" } else { "" };
        let rejected = if self.is_rejected { ", rejected by `backup choose`" } else { "" };
        write!(
            f,
            "--cluster {id}  {name}/{repository}, {} to {until}, newest backup {mib:.1} MiB{held}{rejected}",
            oldest.time
        )
    }
}
