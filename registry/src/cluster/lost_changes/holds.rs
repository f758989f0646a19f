//! The holds and locks that a domain has in the lost state, but not in the restored one.
//!
//! A case and the contacts of a registry lock are not brought back: the contacts may be a thief's, and could unlock the
//! domain. Their statuses become those of staff instead.

use super::{LostChange, LostKind, Remedy};
use crate::{
    Command, DomainName,
    domain::{Domain, DomainAddRem, DomainUpdate, REGISTRY_LOCK},
    registry_lock::{self, LockAction, RegistryLockAct},
    restriction::{StaffMeasure, StaffStatuses},
    types::epp_status::{Status, Statuses},
};
use storage::{StorageError, View};

/// The sponsor's come first, because a lock of the registry would refuse them.
pub(super) fn of_domain(
    restored: &View,
    lost: &View,
    name: &DomainName,
    old: &Domain,
    new: &Domain,
) -> Result<Vec<LostChange>, StorageError> {
    let mut found = Vec::from_iter(of_sponsor(name, old, new));

    let mut statuses = new.statuses;
    if let Some(new_lock) = registry_lock::confirmed(lost, name)? {
        if let Some(old_lock) = registry_lock::confirmed(restored, name)? {
            if old_lock.unlocked_until.is_some() && new_lock.unlocked_until.is_none() {
                found.push(relock(name));
                statuses = REGISTRY_LOCK.into_iter().fold(statuses, Statuses::without);
            }
        } else {
            // Even if it was lifted for a while, because nothing would lock it again.
            statuses = REGISTRY_LOCK.into_iter().fold(statuses, Statuses::with);
        }
    }

    let held = StaffStatuses::load(lost, new.id.0)?;
    for measure in StaffMeasure::ALL {
        let is_added = |status: &Status| !status.is_client_status() && !old.statuses.has(*status);
        let mut added = Vec::from_iter(statuses.iter().filter(is_added));
        added.retain(|status| measure_of(held, *status) == measure);
        if !added.is_empty() {
            let update = DomainUpdate { measure, ..status_update(name, &added, &[]) };
            found.push(hold(name, &added, Command::DomainUpdate(Box::new(update))));
        }
    }
    Ok(found)
}

/// What staff have set by naming the status keeps that measure, so that an unlock still can't lift it.
fn measure_of(held: StaffStatuses, status: Status) -> StaffMeasure {
    if held.has(StaffMeasure::Update, status) {
        return StaffMeasure::Update;
    }
    let preset = StaffMeasure::ALL.into_iter().find(|measure| measure.statuses().contains(&status));
    preset.unwrap_or_default()
}

fn of_sponsor(name: &DomainName, old: &Domain, new: &Domain) -> Option<LostChange> {
    let is_added = |status: &Status| status.is_client_status() && !old.statuses.has(*status);
    let added = Vec::from_iter(new.statuses.iter().filter(is_added));
    if added.is_empty() {
        return None;
    }
    // Only the sponsor can set them, and its successor's choice is not its own.
    if old.sponsor != new.sponsor {
        return Some(LostChange::new(LostKind::Hold, describe(name, &added)));
    }

    let update =
        |add: &[Status], rem: &[Status]| Command::DomainUpdate(Box::new(status_update(name, add, rem)));
    let lock = Status::ClientUpdateProhibited;
    let commands = if old.statuses.has(lock) {
        // Only an update that lifts this lock can change something else.
        vec![update(&added, &[lock]), update(&[lock], &[])]
    } else {
        vec![update(&added, &[])]
    };
    Some(LostChange { author: Some(old.sponsor), ..hold(name, &added, Remedy::Commands(commands)) })
}

fn relock(name: &DomainName) -> LostChange {
    let act = RegistryLockAct { name: name.to_string(), action: LockAction::Relock };
    hold(name, &REGISTRY_LOCK, Command::RegistryLockAct(Box::new(act)))
}

fn hold(name: &DomainName, statuses: &[Status], remedy: impl Into<Remedy>) -> LostChange {
    LostChange::repeatable(LostKind::Hold, describe(name, statuses), remedy)
}

fn describe(name: &DomainName, statuses: &[Status]) -> String {
    format!("{name}: {}", words(statuses).join(", "))
}

fn status_update(name: &DomainName, add: &[Status], rem: &[Status]) -> DomainUpdate {
    DomainUpdate {
        name: name.to_string(),
        add: DomainAddRem { statuses: words(add), ..DomainAddRem::default() },
        rem: DomainAddRem { statuses: words(rem), ..DomainAddRem::default() },
        ..DomainUpdate::default()
    }
}

fn words(statuses: &[Status]) -> Vec<String> {
    statuses.iter().map(|status| status.as_str().to_owned()).collect()
}
