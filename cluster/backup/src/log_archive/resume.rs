//! Finds where a node's history ends in the archive, and archives the node's log from there.

use super::{
    LogArchiver, LogFileName, OVERLAP, legacy_names_from, names_from, read_if_sound, writer::is_heartbeat,
};
use crate::{
    BackupCatalog, BackupError, BackupLocation, HistoryPoint, LocalLog,
    history::{Agreement, Discontinuity, LocalHistory},
};
use std::sync::Arc;

/// How many earlier log entries are included when a node starts to save the log.
const LOOKBACK_ENTRIES: u64 = 10_000;

/// What a writer has noticed. It holds even if the writer has failed afterwards.
#[derive(Debug, Default)]
pub struct ArchiveFindings {
    /// Why the next entries can be restored only from a new full backup.
    pub gap: Option<String>,
    /// Whether the archive goes on beyond the node's part. Those files are a later leader's, or another history's.
    pub may_be_forked: bool,
}

impl LogArchiver {
    /// Continues after the last archived entry that is proved to be the node's own.
    ///
    /// # Errors
    /// `Forked` if the legacy log is another history's, and this one has no identity to be stored beside it. The
    /// location or the log can't be used.
    pub async fn for_log(
        location: &BackupLocation,
        log: &Arc<dyn LocalLog>,
        findings: &mut ArchiveFindings,
    ) -> Result<LogArchiver, BackupError> {
        let mut search = EndSearch { location, own: LocalHistory::new(log)?, findings };
        let archiver = Box::pin(search.run()).await?;
        Ok(LogArchiver { writer: log.writer(), ..archiver })
    }

    /// Archives all that the node has applied. With `may_wait`, it leaves heartbeats that [can wait](Self::can_wait).
    ///
    /// # Errors
    /// As [`LogArchiver::for_log`].
    pub async fn catch_up(
        &mut self,
        log: &Arc<dyn LocalLog>,
        may_wait: bool,
        findings: &mut ArchiveFindings,
    ) -> Result<(), BackupError> {
        let own = LocalHistory::new(log)?;
        loop {
            if self.is_ahead || self.next < log.first() {
                *self = LogArchiver::for_log(&self.location, log, findings).await?;
            }
            let next = self.next;
            if next > own.end.index {
                return Ok(());
            }

            let entries = own.read(next).await?;
            if entries.first().is_none_or(|(first, _)| *first != next) {
                return Err(BackupError::state(format!("entry {next} is no longer in this node's log")));
            }
            let is_all = entries.last().is_some_and(|(last, _)| *last >= own.end.index);
            if may_wait && is_all && self.can_wait(&entries) {
                return Ok(());
            }
            self.append(&entries).await?;
        }
    }

    /// Call this between taking a snapshot and writing its backup. Only the log up to a backup shows which history it
    /// belongs to.
    ///
    /// # Errors
    /// As [`LogArchiver::for_log`].
    pub async fn prepare_backup(
        location: &BackupLocation,
        log: &Arc<dyn LocalLog>,
    ) -> Result<(), BackupError> {
        let mut findings = ArchiveFindings::default();
        let mut archiver = LogArchiver::for_log(location, log, &mut findings).await?;
        // The leader may still have the entries that this node lacks.
        if findings.gap.is_some() {
            return Ok(());
        }
        archiver.catch_up(log, false, &mut findings).await
    }
}

struct EndSearch<'a> {
    location: &'a BackupLocation,
    own: LocalHistory,
    findings: &'a mut ArchiveFindings,
}

impl EndSearch<'_> {
    async fn run(&mut self) -> Result<LogArchiver, BackupError> {
        let applied = self.own.end.index;
        let mut has_files = false;
        if !self.own.end.is_legacy() {
            // The second listing is the longer one. Only a fork or a gap needs it.
            for from in [applied, self.own.log.first()] {
                let names = names_from(self.location, from).await?;
                has_files |= !names.is_empty();
                if let Some(archiver) = self.after_own_file(&names).await? {
                    return Ok(archiver);
                }
            }
        }
        self.findings.may_be_forked |= has_files;

        match LogArchiver::resume(self.location, self.own.log.node(), applied).await {
            Ok(Some(legacy)) => self.after_legacy(legacy).await,
            Ok(None) if has_files => self.after_purge().await,
            Ok(None) => self.in_empty_archive().await,
            Err(damage @ BackupError::Damaged { .. }) => {
                self.findings.gap = Some(damage.to_string());
                self.begin(applied).await
            }
            Err(other) => Err(other),
        }
    }

    /// A writer always begins where a file does, or where one ends. So a new branch needs no file of the old one.
    async fn after_own_file(&mut self, names: &[LogFileName]) -> Result<Option<LogArchiver>, BackupError> {
        let mut points: Vec<(HistoryPoint, Option<LogFileName>)> = Vec::new();
        for name in names {
            if let Some(span) = name.span {
                points.extend([(span.start, None), (span.end, Some(*name))]);
            }
        }
        points.sort_unstable();

        for (later, (point, last_file)) in points.into_iter().rev().enumerate() {
            if point.is_legacy() || self.own.has(point).await? != Some(true) {
                continue;
            }
            self.findings.may_be_forked |= later > 0;
            if let Some(name) = last_file
                && read_if_sound(self.location, name).await?.is_none()
            {
                self.findings.gap = Some(format!("{}/{} is damaged", self.location, name.file()));
            }
            let archiver = LogArchiver::begin(self.location, self.own.log.node(), point.index + 1);
            return Ok(Some(LogArchiver { hash: point.hash, last_file, ..archiver }));
        }
        Ok(None)
    }

    async fn after_legacy(&mut self, legacy: LogArchiver) -> Result<LogArchiver, BackupError> {
        // The node itself may have uploaded more since this search began.
        self.own = LocalHistory::new(&self.own.log)?;
        let end = legacy.position();
        let own_end = self.own.end;
        let is_ahead = end.index > own_end.index;
        let may_lag = own_end.is_legacy() && self.own.may_lag_behind(end.index)?;
        let is_foreign = (is_ahead && !may_lag)
            || self.own.has(end).await? == Some(false)
            || compare_legacy(self.location, &self.own, own_end.index).await? == Agreement::Different;

        if !is_foreign {
            if legacy.next < self.own.log.first() {
                return self.after_purge().await;
            }
            return Ok(LogArchiver { is_ahead, ..legacy });
        }
        if own_end.is_legacy() {
            return Err(BackupError::legacy_fork(self.location));
        }
        Discontinuity { after: end, until: own_end.index }.write(self.location).await?;
        self.findings.may_be_forked = true;
        self.findings.gap = Some("the earlier log is that of another history".to_owned());
        self.begin(0).await
    }

    async fn after_purge(&mut self) -> Result<LogArchiver, BackupError> {
        self.findings.gap = Some("entries left the log before they were archived".to_owned());
        self.begin(0).await
    }

    /// A backup that is new or in progress needs the entries right after it. An older one may have been made on request
    /// while the cluster was on hold.
    async fn in_empty_archive(&mut self) -> Result<LogArchiver, BackupError> {
        let catalog = BackupCatalog::load(self.location.clone()).await?;
        let needed = catalog.backups.last().map_or(u64::MAX, |newest| newest.index + 1);
        let archiver = self.begin(self.own.end.index.saturating_sub(LOOKBACK_ENTRIES).min(needed)).await?;
        if needed < archiver.next {
            self.findings.gap = Some("the log after the newest backup is gone".to_owned());
        }
        Ok(archiver)
    }

    /// Begins with the entry `from`, or as soon after it as the log allows.
    async fn begin(&mut self, from: u64) -> Result<LogArchiver, BackupError> {
        let (first, hash) = self.own.first_from(from).await?;
        Ok(LogArchiver { hash, ..LogArchiver::begin(self.location, self.own.log.node(), first) })
    }
}

/// Compares the last legacy files that begin at the entry `index` or before with the node's log.
pub(crate) async fn compare_legacy(
    location: &BackupLocation,
    own: &LocalHistory,
    index: u64,
) -> Result<Agreement, BackupError> {
    let mut names = legacy_names_from(location, index).await?;
    names.retain(|name| name.first <= index);
    let last_first = names.last().map(|name| name.first);

    let mut agreement = Agreement::Unknown;
    let mut is_decided = false;
    for name in names.into_iter().rev().take(OVERLAP) {
        if is_decided && Some(name.first) != last_first {
            break;
        }
        if let Some(content) = read_if_sound(location, name).await? {
            let mut entries = own.read(name.first).await?;
            agreement = agreement.max(Agreement::of(&content.entries, &entries));

            // Copies with the same memory can write equal heartbeats after they have forked.
            entries.retain(|logged| !is_heartbeat(logged));
            is_decided |= Agreement::of(&content.entries, &entries) != Agreement::Unknown;
        }
    }
    Ok(agreement)
}
