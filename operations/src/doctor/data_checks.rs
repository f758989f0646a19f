//! Checks imports, the result of `data check`, backups and escrow.

use super::{
    BackupObservation,
    DoctorCheck::{Backup, Escrow, Imports, Integrity, RecoveryKey},
    DoctorFinding, FindingStatus, Observations, Probe,
    finding::node_subject,
};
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
const RESOLVE_FORK: &str = "A machine was copied or rolled back. Stop any copy. If `namingo-admin backup list` shows \
    several histories, name the registry's with `backup choose --history ID`.";
const RESOLVE_RIVALRY: &str = "Stop the cluster that is not the registry. Unless you have done so, name the \
    registry with `namingo-admin backup choose --cluster ID`.";
const SHARE_LOCATION: &str = "In [backup] of cluster.toml, set `to` to a bucket or a directory that all voters share. \
    Then restart them one after the other.";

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
            let message = format!(
                "Some rows contradict each other. Repairable: {}. For a person to decide: {}.",
                last.repairable, last.reported
            );
            Some(Integrity.failure("", message).with_command("namingo-admin data repair"))
        }
        Probe::Failed(reason) | Probe::Unknown(reason) => {
            let finding =
                Integrity.unknown("", format!("No data check of the last week has a result: {reason}."));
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
    let finding = |status, problem: &str| {
        Imports.finding(status, &number.to_string(), format!("Import {number} {problem}."))
    };
    let open = finding(FindingStatus::Failure, "is open, so nobody can register names in its TLDs");
    let compare = "Run `namingo-admin import compare FILES --reason TEXT` with its files and options.";

    Some(if import.is_move() && import.ended.is_none() {
        open.with_step("Take the next step that `namingo-admin move status` names.")
    } else if import.is_interrupted() {
        let step = "Unless it is still running, repeat `import run` with the same files and options.";
        finding(FindingStatus::Failure, "is incomplete").with_step(step)
    } else if import.progress.is_some() && import.step(ImportStep::Compare).is_none() {
        finding(FindingStatus::Failure, "has not passed a comparison with its files").with_step(compare)
    } else if import.ended.is_none() {
        open.with_command(format!("namingo-admin import finish {number} --reason complete"))
    } else if import.step(ImportStep::Compare).is_some_and(|record| record.skipped.is_some()) {
        finding(FindingStatus::Warning, "has skipped the comparison with its files").with_step(compare)
    } else if import.progress.is_none() {
        let step = format!(
            "If you compared it then, run `namingo-admin doctor accept imports:{number} --reason TEXT`."
        );
        finding(FindingStatus::Unknown, "is from a version that recorded no comparison").with_step(step)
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
        return vec![Backup.failure("", "No backups are configured.").with_step(SHARE_LOCATION)];
    }

    let newest = voters().filter_map(|(_, node)| match &node.backup {
        Some(Probe::Passed(Some(backup))) => Some(backup.index),
        _ => None,
    });
    let newest = newest.max();

    let mut found = Vec::new();
    for (id, node) in voters() {
        let subject = node_subject(*id);
        let failure = |problem: &str| Backup.failure(&subject, format!("Node {id} {problem}."));
        found.extend(match &node.backup {
            None => Some(
                failure("has no [backup], so it makes no backups when it leads").with_step(SHARE_LOCATION),
            ),
            Some(Probe::Failed(reason)) => {
                Some(failure("can't read the backups").with_step(format!("Restore its access: {reason}")))
            }
            Some(Probe::Unknown(reason)) => Some(
                Backup
                    .unknown(&subject, format!("Node {id} has not looked for backups: {reason}."))
                    .with_command("namingo-admin backup verify"),
            ),
            Some(Probe::Passed(None)) if newest.is_none() => {
                Some(failure("finds no backup").with_command(CREATE_BACKUP))
            }
            Some(Probe::Passed(Some(BackupObservation { fork: Some(fork), .. }))) => {
                Some(failure(&format!("finds that the backups have forked: {fork}")).with_step(RESOLVE_FORK))
            }
            Some(Probe::Passed(Some(backup))) if Some(backup.index) == newest => {
                newest_backup(*id, backup, now)
            }
            Some(Probe::Passed(_)) => Some(
                failure("doesn't find the newest backup, so the location is not shared")
                    .with_step(SHARE_LOCATION),
            ),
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
    let message = "The backups are on the same file system as a node's data, so one lost disk takes both.";
    let step = "Mount another machine's storage there, or use a bucket. If something copies the folder elsewhere all \
                the time, run `namingo-admin doctor accept backup:same-disk --reason TEXT`.";
    Some(Backup.failure("same-disk", message).with_step(step))
}

fn recovery_key(view: &View, seen: &Observations) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found = Vec::new();
    // The key is good for nothing else.
    let Some(voter) = seen.nodes.values().find(|node| node.backup.is_some()) else { return Ok(found) };

    if recovery_key::is_missing(view)? {
        let message = "The registry has no recovery key, so a restore depends on an export of the keys.";
        let finding =
            RecoveryKey.failure("", message).with_step("Create one, and move its file to offline storage.");
        // There, this check finds the file until it is taken away.
        found.push(
            finding.with_command(format!("namingo-admin keys export {}", quote(&voter.recovery_key_file))),
        );
    }
    for (id, node) in seen.nodes.iter().filter(|(_, node)| node.has_recovery_key_file) {
        let file = &node.recovery_key_file;
        let message = format!("The recovery key is on the machine of node {id}, and would be lost with it.");
        let step = format!("Move {file} to offline storage. Without it, nobody can restore a backup.");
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
                let message = format!("This registry has a second cluster: {rival}.");
                return Some(Backup.failure("second-cluster", message).with_step(RESOLVE_RIVALRY));
            }
            Some(Probe::Unknown(reason)) => {
                let message = format!("Node {id} has not compared the clusters in the backup location.");
                let step = format!("Check again in a few minutes: {reason}.");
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
    let message = format!("Backups are gone that were not pruned, the newest of them from {newest}.");
    let step = "Find out what deleted them. A bucket with versioning can give them back until its lifecycle rule \
                erases them.";
    Some(Backup.warning("deleted", message).with_step(step))
}

fn damaged_backup(seen: &Observations) -> Option<DoctorFinding> {
    let damage = observed_backups(seen).find_map(|(_, backup)| backup.damage.as_ref())?;
    let finding = Backup.warning("damaged", format!("One of the backups can't be restored: {damage}."));
    Some(finding.with_step("Put that file back, or delete its folder."))
}

fn newest_backup(id: u64, backup: &BackupObservation, now: Timestamp) -> Option<DoctorFinding> {
    // The same allowance as in the alert FullBackupOld.
    let is_old = backup.at.plus_ms(i64::from(backup.every_h) * HOUR_MS * 5 / 4 + HOUR_MS) < now;
    let message = match &backup.verified {
        Probe::Failed(reason) => format!("Node {id} can't verify the newest backup: {reason}."),
        _ if is_old => format!("The newest backup is from {}.", backup.at),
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
            let message = format!("Node {id} finds that {reason}.");
            Some(Backup.failure(&subject, message).with_command(CREATE_BACKUP))
        }
        Probe::Unknown(reason) => {
            let finding = Backup.unknown(&subject, format!("Node {id} has not read the archived log yet."));
            Some(finding.with_step(format!("Check again in a few minutes: {reason}.")))
        }
    }
}

fn unverified(id: u64, reason: &str) -> DoctorFinding {
    let finding = Backup.unknown(&node_subject(id), format!("Node {id} has not read the newest backup yet."));
    finding.with_step(format!("Check again in a few minutes: {reason}."))
}

fn escrow(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let duties = duties::duties(view, state_time(view), 1)?;
    let mut found = Vec::new();
    for (name, tld) in tld::all(view)? {
        let deposits = || duties.iter().filter(|it| it.id.tld == name && it.id.kind == DeliveryKind::Deposit);
        let zone = name.as_str();

        if duties::destination(view, &name, Channel::Escrow)?.is_none() {
            let status = if tld.policy.icann { FindingStatus::Failure } else { FindingStatus::Warning };
            let step = format!(
                "Escrow is not set up for .{zone}. Get an account from an escrow agent. Then run `namingo-admin duty set escrow \
                 {zone} --host HOST --user NAME --host-key FILE --ssh-key FILE --recipient-key FILE --signing-key FILE`."
            );
            found.push(
                Escrow
                    .finding(status, zone, format!("No deposit has the domains of {zone}."))
                    .with_step(step),
            );
        } else if deposits().any(|duty| duty.is_at_risk) {
            let step = format!("Correct what `namingo-admin duty show deposit {zone}` reports.");
            found.push(
                Escrow.failure(zone, format!("The deposit of {zone} fails or is late.")).with_step(step),
            );
        } else if !deposits().any(|duty| duty.status == DutyStatus::Delivered) {
            let finding = Escrow.unknown(zone, format!("The first deposit of {zone} is not delivered yet."));
            found.push(finding.with_step("Check again in a few minutes."));
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeObservation;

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
}
