//! Sorts the files of a cluster's folder into histories, mostly by their names.
//!
//! Files of which each continues the one before form a *chain*. A backup is a chain without entries. Two chains belong
//! to one history if they have the same hash at the last entry that both have. That takes one download at most, so a
//! month of files needs few. Overlapping files of two leaders are no fork, and neither is a gap.

use super::{Choice, Discontinuity, History, HistoryPoint};
use crate::{
    BackupCatalog, BackupError, BackupLocation, LogArchiver,
    log_archive::{self, LogFile, LogFileName},
};
use std::collections::BTreeMap;

pub(crate) struct Survey {
    pub(crate) location: BackupLocation,
    pub(crate) histories: Vec<History>,
    pub(crate) choice: Option<Choice>,
    pub(crate) discontinuities: Vec<Discontinuity>,
}

impl Survey {
    /// Surveys the archive from shortly before the entry `from` on. Only 0 finds every fork.
    pub(crate) async fn run(catalog: &BackupCatalog, from: u64) -> Result<Survey, BackupError> {
        let location = &catalog.location;
        let names = log_archive::names_from(location, from).await?;
        let mut parts = chains(&names);
        let mut backup_indexes = Vec::new();
        for backup in &catalog.backups {
            let point = backup.point();
            if !point.is_legacy() && point.index >= from {
                backup_indexes.push(point.index);
                parts.push(History {
                    backups: vec![backup.clone()],
                    start: point,
                    end: point,
                    ..History::default()
                });
            }
        }
        parts.sort_by_key(|part| part.start.index);
        log_archive::read_hashes_ahead(location, &names, &backup_indexes).await?;

        let mut survey = Survey {
            location: location.clone(),
            histories: Vec::from_iter(legacy_history(catalog).await?),
            choice: Choice::read(location).await?,
            discontinuities: Discontinuity::list(location).await?,
        };
        for part in parts {
            survey.add(part).await?;
        }
        Ok(survey)
    }

    /// Adds a chain that begins no earlier than those before it.
    async fn add(&mut self, chain: History) -> Result<(), BackupError> {
        let location = &self.location;
        let mut is_placed = false;
        let mut conflicts = Vec::new();
        for (position, history) in self.histories.iter_mut().enumerate() {
            let last_common = history.end.index.min(chain.end.index);
            match agree_at(location, history, &chain, last_common).await? {
                Some(true) => {
                    history.extend(&chain);
                    is_placed = true;
                }
                Some(false) => conflicts.push(position),
                None => {}
            }
        }
        if is_placed {
            return Ok(());
        }
        if conflicts.is_empty() && self.may_bridge_gap(&chain).await? {
            self.histories[0].extend(&chain);
            return Ok(());
        }

        let mut branch = None;
        for position in conflicts {
            let other = &mut self.histories[position];
            if other.contains(location, chain.start).await? {
                let fork = Some(find_fork(location, other, &chain).await?);
                other.fork = other.fork.max(fork);
                let shared = branch.get_or_insert_with(|| other.until(chain.start));
                shared.fork = shared.fork.max(fork);
            }
        }
        if let Some(shared) = &mut branch {
            shared.extend(&chain);
        }
        self.histories.push(branch.unwrap_or(chain));
        Ok(())
    }

    /// Nothing shows what a chain after a gap continues. With one history, it is taken to be that one.
    async fn may_bridge_gap(&self, chain: &History) -> Result<bool, BackupError> {
        let [history] = self.histories.as_slice() else { return Ok(false) };
        for known in &self.discontinuities {
            if chain.start.index <= known.until && history.contains(&self.location, known.after).await? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The positions of the histories that have a point.
    pub(crate) async fn containing(&self, point: HistoryPoint) -> Result<Vec<usize>, BackupError> {
        let mut found = Vec::new();
        for (position, history) in self.histories.iter().enumerate() {
            if history.contains(&self.location, point).await? {
                found.push(position);
            }
        }
        Ok(found)
    }
}

/// `names` is sorted.
fn chains(names: &[LogFileName]) -> Vec<History> {
    let mut all: Vec<History> = Vec::new();
    let mut by_end = BTreeMap::new();
    for name in names {
        let Some(span) = name.span else { continue };
        let position = by_end.remove(&span.start).unwrap_or(all.len());
        if position == all.len() {
            all.push(History { start: span.start, ..History::default() });
        }
        all[position].files.push(LogFile::whole(*name));
        all[position].end = span.end;
        by_end.insert(span.end, position);
    }
    all
}

async fn legacy_history(catalog: &BackupCatalog) -> Result<Option<History>, BackupError> {
    let location = &catalog.location;
    let mut backups = catalog.backups.clone();
    backups.retain(|backup| backup.point().is_legacy());
    let newest = backups.last().map(|backup| backup.index);

    let near = newest.unwrap_or(0);
    let logged = match LogArchiver::resume(location, 0, near).await {
        Err(BackupError::Damaged { .. }) => {
            log_archive::legacy_names_from(location, near).await?.last().map(|name| name.first)
        }
        resumed => resumed?.map(|archiver| archiver.position().index),
    };
    Ok(logged.max(newest).map(|end| History {
        legacy_until: Some(end),
        start: backups.first().map(|oldest| oldest.point()).unwrap_or_default(),
        backups,
        end: HistoryPoint::legacy(end),
        ..History::default()
    }))
}

/// `None` if one of them lacks the entry.
async fn agree_at(
    location: &BackupLocation,
    history: &History,
    chain: &History,
    index: u64,
) -> Result<Option<bool>, BackupError> {
    let Some(hash) = chain.hash_at(location, index).await? else { return Ok(None) };
    Ok(history.hash_at(location, index).await?.map(|other| other == hash))
}

/// The last entry that both share. They agree at the chain's start, and differ at the last entry that both have.
async fn find_fork(
    location: &BackupLocation,
    history: &History,
    chain: &History,
) -> Result<u64, BackupError> {
    let mut shared = chain.start.index;
    let mut different = history.end.index.min(chain.end.index);
    while shared + 1 < different {
        let middle = shared.midpoint(different);
        if agree_at(location, history, chain, middle).await? == Some(false) {
            different = middle;
        } else {
            shared = middle;
        }
    }
    Ok(shared)
}
