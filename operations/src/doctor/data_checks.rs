//! Checks imports, the result of `data check`, backups and escrow.

use super::{
    BackupObservation,
    DoctorCheck::{Backup, Escrow, Imports, Integrity, RecoveryKey},
    DoctorFinding, FindingStatus, FindingText, Observations, Probe, RemedyForm,
    finding::node_subject,
};
use crate::text;
use config::command_hint::quote;
use registry::{
    HOUR_MS, Timestamp,
    crypto::recovery_key,
    duties::{self, Channel, DeliveryKind, DutyStatus},
    import::{self, Import, ImportStep},
    tld,
    view::state_time,
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

/// How many of the newest imports are checked.
const IMPORTS_MAX: usize = 1000;
const CREATE_BACKUP: &str = "namingo-admin backup create";

pub(super) fn check(view: &View, seen: &Observations) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found =
        [imports(view)?, backups(seen, state_time(view)), escrow(view)?, super::tmch_check::check(view)?]
            .concat();
    found.extend(recovery_key(view, seen)?);
    found.extend(integrity(seen));
    Ok(found)
}

fn integrity(seen: &Observations) -> Option<DoctorFinding> {
    match seen.data_check.as_ref()? {
        Probe::Passed(last) if last.findings() == 0 => None,
        Probe::Passed(last) => {
            let message = text!("some-rows-contradict-each")
                .and(text!("repairable", value = last.repairable))
                .and(text!("person-decide", value = last.reported));
            Some(Integrity.failure("", message).with_command("namingo-admin data repair"))
        }
        Probe::Failed(reason) | Probe::Unknown(reason) => {
            let finding = Integrity.unknown("", text!("no-data-check-last", reason));
            Some(finding.with_command("namingo-admin data check"))
        }
    }
}

/// Checks the newest import of each TLD, which has replaced the earlier ones.
fn imports(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut unchecked: BTreeSet<_> = tld::all(view)?.into_iter().map(|(name, _)| name).collect();
    let mut found = Vec::new();
    for (number, import) in import::all(view, IMPORTS_MAX)? {
        if import.tlds.iter().any(|name| unchecked.contains(name)) {
            unchecked.retain(|name| !import.tlds.contains(name));
            found.extend(import_problem(number, &import));
        }
    }
    Ok(found)
}

fn import_problem(number: u64, import: &Import) -> Option<DoctorFinding> {
    let finding = |status, message| Imports.finding(status, &number.to_string(), message);
    let open = finding(FindingStatus::Failure, text!("import-open-nobody-can", number));
    let compare = text!("run-files-options", code = "namingo-admin import compare FILES --reason TEXT");
    let accept = format!("namingo-admin doctor accept imports:{number} --reason TEXT");
    // An import with skipped data can never pass the comparison.
    let way_out = if import.ended.is_none() {
        format!("namingo-admin import finish {number} --force --reason TEXT")
    } else {
        accept.clone()
    };
    let compare = compare.and(text!("if-only-skipped-data-differs", code = way_out));

    Some(if import.is_move() && import.ended.is_none() {
        open.with_step(text!("take-next-step-names", code = "namingo-admin move status"))
    } else if import.is_interrupted() {
        let step = text!("unless-still-running-repeat", code = "import run");
        finding(FindingStatus::Failure, text!("import-incomplete", number)).with_step(step)
    } else if import.progress.is_some() && import.step(ImportStep::Compare).is_none() {
        finding(FindingStatus::Failure, text!("import-not-passed-comparison", number)).with_step(compare)
    } else if import.ended.is_none() {
        open.with_command(format!("namingo-admin import finish {number} --reason complete"))
    } else if import.step(ImportStep::Compare).is_some_and(|record| record.skipped.is_some()) {
        finding(FindingStatus::Warning, text!("import-skipped-comparison-files", number)).with_step(compare)
    } else if import.progress.is_none() {
        finding(FindingStatus::Unknown, text!("import-from-version-recorded", number))
            .with_step(text!("if-you-compared-then", code = accept))
            .with_form(RemedyForm::Accept)
    } else {
        return None;
    })
}

fn backups(seen: &Observations, now: Timestamp) -> Vec<DoctorFinding> {
    let voters = || seen.nodes.iter().filter(|(_, node)| node.is_voter);
    // The checks of the cluster list this as unknown then.
    if voters().next().is_none() {
        return Vec::new();
    }
    if voters().all(|(_, node)| node.backup.is_none()) {
        return vec![Backup.failure("", text!("no-backups-configured")).with_step(share_location())];
    }

    let newest = voters().filter_map(|(_, node)| match &node.backup {
        Some(Probe::Passed(Some(backup))) => Some(backup.index),
        _ => None,
    });
    let newest = newest.max();

    let mut found = Vec::new();
    for (id, node) in voters() {
        let subject = node_subject(*id);
        let failure = |message| Backup.failure(&subject, message);
        found.extend(match &node.backup {
            None => Some(failure(text!("node-no-backup-makes", id)).with_step(share_location())),
            Some(Probe::Failed(reason)) => {
                Some(failure(text!("node-cant-read-backups", id)).with_step(text!("restore-access", reason)))
            }
            Some(Probe::Unknown(reason)) => Some(
                Backup
                    .unknown(&subject, text!("node-not-looked-backups", id, reason))
                    .with_command("namingo-admin backup verify"),
            ),
            Some(Probe::Passed(None)) if newest.is_none() => {
                Some(failure(text!("node-finds-no-backup", id)).with_command(CREATE_BACKUP))
            }
            Some(Probe::Passed(Some(BackupObservation { fork: Some(fork), .. }))) => {
                Some(failure(text!("node-finds-backups-forked", id, fork)).with_step(resolve_fork()))
            }
            Some(Probe::Passed(Some(backup))) if Some(backup.index) == newest => {
                newest_backup(*id, backup, now)
            }
            Some(Probe::Passed(_)) => {
                Some(failure(text!("node-doesnt-find-newest", id)).with_step(share_location()))
            }
        });
    }
    found.extend(local_backups(seen));
    found.extend(rival(seen));
    found.extend(damaged_backup(seen));
    found.extend(deleted_backups(seen));
    found
}

fn local_backups(seen: &Observations) -> Option<DoctorFinding> {
    if !seen.nodes.values().any(|node| node.has_local_backups) {
        return None;
    }
    let message = text!("backups-on-same-file-system");
    let step = text!("mount-another-machines-storage").and(text!(
        "if-something-copies-folder",
        code = "namingo-admin doctor accept backup:same-disk --reason TEXT"
    ));
    Some(Backup.failure("same-disk", message).with_step(step).with_form(RemedyForm::Accept))
}

fn recovery_key(view: &View, seen: &Observations) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found = Vec::new();
    // The key is good for nothing else.
    let Some(voter) = seen.nodes.values().find(|node| node.backup.is_some()) else { return Ok(found) };

    if recovery_key::is_missing(view)? {
        let message = text!("registry-no-recovery-key");
        let finding = RecoveryKey.failure("", message).with_step(text!("create-one-move-its-file"));
        // There, this check finds the file until it is taken away.
        found.push(
            finding.with_command(format!("namingo-admin keys export {}", quote(&voter.recovery_key_file))),
        );
    }
    for (id, node) in seen.nodes.iter().filter(|(_, node)| node.has_recovery_key_file) {
        let file = &node.recovery_key_file;
        let message = text!("recovery-key-on-machine", id);
        let step = text!("move-offline-storage", dir = file).and(text!("without-it-nobody-can-restore"));
        found.push(RecoveryKey.failure(&node_subject(*id), message).with_step(step));
    }
    Ok(found)
}

/// What the voters have seen, by node.
fn observed_backups(seen: &Observations) -> impl Iterator<Item = (u64, &BackupObservation)> {
    seen.nodes.iter().filter_map(|(id, node)| match &node.backup {
        Some(Probe::Passed(Some(backup))) => Some((*id, backup)),
        _ => None,
    })
}

fn rival(seen: &Observations) -> Option<DoctorFinding> {
    let mut unknown = None;
    for (id, backup) in observed_backups(seen) {
        match &backup.rival {
            Some(Probe::Failed(rival)) => {
                let message = text!("registry-has-second-cluster", reason = rival);
                return Some(Backup.failure("second-cluster", message).with_step(resolve_rivalry()));
            }
            Some(Probe::Unknown(reason)) => {
                let message = text!("node-not-compared-clusters", id);
                let step = text!("check-again-few-minutes", reason);
                unknown = Some(Backup.unknown("second-cluster", message).with_step(step));
            }
            Some(Probe::Passed(())) | None => {}
        }
    }
    unknown
}

/// The message names only the newest, so that it stays the same while the older ones expire.
fn deleted_backups(seen: &Observations) -> Option<DoctorFinding> {
    let newest = observed_backups(seen).filter_map(|(_, backup)| backup.newest_deleted).max()?;
    let message = text!("backups-gone-not-pruned", value = newest);
    let step = text!("find-out-what-deleted").and(text!("bucket-versioning-give-back"));
    Some(Backup.warning("deleted", message).with_step(step))
}

fn damaged_backup(seen: &Observations) -> Option<DoctorFinding> {
    let damage = observed_backups(seen).find_map(|(_, backup)| backup.damage.as_ref())?;
    let finding = Backup.warning("damaged", text!("one-backup-cant-be-restored", reason = damage));
    Some(finding.with_step(text!("put-file-back")))
}

fn newest_backup(id: u64, backup: &BackupObservation, now: Timestamp) -> Option<DoctorFinding> {
    // The same allowance as in the alert FullBackupOld.
    let is_old = backup.at.plus_ms(i64::from(backup.every_h) * HOUR_MS * 5 / 4 + HOUR_MS) < now;
    let message = match &backup.verified {
        Probe::Failed(reason) => text!("node-cant-verify-newest", id, reason),
        _ if is_old => text!("newest-backup-from", value = backup.at),
        Probe::Unknown(reason) => return Some(unverified(id, reason)),
        Probe::Passed(()) => return archived_log(id, backup.log.as_ref()?),
    };
    Some(Backup.failure(&node_subject(id), message).with_command(CREATE_BACKUP))
}

fn archived_log(id: u64, log: &Probe) -> Option<DoctorFinding> {
    let subject = node_subject(id);
    match log {
        Probe::Passed(()) => None,
        Probe::Failed(reason) => {
            let message = text!("node-finds", id, reason);
            Some(Backup.failure(&subject, message).with_command(CREATE_BACKUP))
        }
        Probe::Unknown(reason) => {
            let finding = Backup.unknown(&subject, text!("node-not-read-archived", id));
            Some(finding.with_step(text!("check-again-few-minutes", reason)))
        }
    }
}

fn unverified(id: u64, reason: &str) -> DoctorFinding {
    let finding = Backup.unknown(&node_subject(id), text!("node-not-read-newest", id));
    finding.with_step(text!("check-again-few-minutes", reason))
}

fn escrow(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let duties = duties::duties(view, state_time(view), 1)?;
    let mut found = Vec::new();
    for (name, tld) in tld::all(view)? {
        let deposits = || duties.iter().filter(|it| it.id.tld == name && it.id.kind == DeliveryKind::Deposit);
        let zone = name.as_str();

        if duties::destination(view, &name, Channel::Escrow)?.is_none() {
            let status = if tld.policy.icann { FindingStatus::Failure } else { FindingStatus::Warning };
            let code = format!(
                "namingo-admin duty set escrow {zone} --host HOST --user NAME --host-key FILE --ssh-key FILE \
                 --recipient-key FILE --signing-key FILE"
            );
            let step = text!("escrow-not-set-up", zone)
                .and(text!("get-account-from-escrow"))
                .and(text!("then-run", code));
            found.push(Escrow.finding(status, zone, text!("no-deposit-domains", zone)).with_step(step));
        } else if deposits().any(|duty| duty.is_at_risk) {
            let step =
                text!("correct-what-reports", code = format!("namingo-admin duty show deposit {zone}"));
            found.push(Escrow.failure(zone, text!("deposit-fails-or-late", zone)).with_step(step));
        } else if !deposits().any(|duty| duty.status == DutyStatus::Delivered) {
            let finding = Escrow.unknown(zone, text!("first-deposit-not-delivered", zone));
            found.push(finding.with_step(text!("check-again-few-minutes-plain")));
        }
    }
    Ok(found)
}

fn resolve_fork() -> FindingText {
    text!("machine-was-copied-or").and(text!("stop-any-copy")).and(text!(
        "if-shows-several-histories",
        code = "namingo-admin backup list",
        next = "backup choose --history ID"
    ))
}

fn resolve_rivalry() -> FindingText {
    text!("stop-cluster-not-registry")
        .and(text!("unless-done-name-registry", code = "namingo-admin backup choose --cluster ID"))
}

fn share_location() -> FindingText {
    text!("backup-cluster-toml-set", code = "to").and(text!("then-restart-them-one"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::NodeObservation;
    use registry::engine::tables;
    use std::sync::Arc;
    use storage::Store;

    #[test]
    fn backups_are_unconfigured_only_if_a_voter_says_so() {
        let findings_of = |is_voter| {
            let node = NodeObservation { is_voter, ..NodeObservation::default() };
            let seen = Observations { nodes: [(4, node)].into(), ..Observations::default() };
            Vec::from_iter(backups(&seen, Timestamp(0)).into_iter().map(|finding| finding.message))
        };
        assert_eq!(findings_of(true), ["No backups are configured."]);
        assert!(findings_of(false).is_empty());
    }

    #[test]
    fn level_9_asks_for_no_recovery_key_and_claims_none() {
        let node = NodeObservation {
            is_voter: true,
            backup: Some(Probe::Passed(None)),
            ..NodeObservation::default()
        };
        let seen = Observations { nodes: [(1, node)].into(), ..Observations::default() };
        let findings_at = |level: u64| {
            let store = Store::memory(tables::ALL);
            let mut batch = store.begin();
            batch.insert(&tables::LEVEL, &0, &level).unwrap();
            batch.commit(1, Arc::default());
            let found = recovery_key(&store.view(), &seen).unwrap();
            Vec::from_iter(found.into_iter().map(|finding| finding.message_text))
        };
        assert_eq!(findings_at(10), [text!("registry-no-recovery-key")]);

        // The check passes although a restore needs an export of the keys, so its text must not deny that.
        assert!(findings_at(9).is_empty());
        assert_eq!(
            RecoveryKey.passed().message,
            "No recovery key needs to be created now, and no node's data directory has one."
        );
    }
}
