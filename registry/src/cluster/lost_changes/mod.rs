//! What a restore to an earlier moment takes back: protections, money, privacy, decisions and settings.
//!
//! Two states are compared. The *restored* one is that of the chosen moment. The *lost* one has the rest of the log
//! too. A protection counts only for an object of the restored state. No rule depends on this module.

mod access;
mod commands;
mod declared;

pub use commands::{has_succeeded, is_examined, of_command};
pub use declared::Loss;

use crate::{
    Command, DomainName, RegistrarId,
    engine::{
        event::Event,
        journal::{JournalKey, JournalRow},
        tables::{CASE, CONTACT, DOMAIN, JOURNAL},
    },
    types::epp_status::Status,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, StorageError, View};
use words::words;

/// How many changes of each kind the journal adds to the list. A mistake that is worth a restore can concern every domain.
pub const LISTED_MAX: usize = 10_000;

words! {
    /// What is lost.
    pub enum LostKind {
        Revocation = "revocation",
        Password = "password",
        Suspension = "suspension",
        /// A hold or a lock of a domain.
        Hold = "hold",
        Erasure = "erasure",
        Money = "money",
        /// Data that is public again, a disclosure, or the record of who read personal data.
        Privacy = "privacy",
        Decision = "decision",
        Setting = "setting",
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LostChange {
    pub kind: LostKind,
    /// What it concerns, in words. It has no secret and no personal data.
    pub object: String,
    /// What repeats it in the restored state, if a command can. It lets in nobody whom that state refuses.
    pub repeat: Option<Command>,
    /// The registrar that must issue that command; `None`: the operator.
    pub author: Option<RegistrarId>,
}

impl LostChange {
    fn new(kind: LostKind, object: String) -> LostChange {
        LostChange { kind, object, repeat: None, author: None }
    }

    fn revocation(object: String, repeat: Command) -> LostChange {
        LostChange { repeat: Some(repeat), ..LostChange::new(LostKind::Revocation, object) }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LostChanges {
    /// By kind, and then in the order in which they can be repeated.
    pub listed: Vec<LostChange>,
    /// How many of each kind are beyond [`LISTED_MAX`].
    pub unlisted: BTreeMap<LostKind, usize>,
}

/// All that is lost. `of_commands` has what [`of_command`] has found for the lost commands that succeeded.
pub fn compare(
    restored: &View,
    lost: &View,
    of_commands: Vec<LostChange>,
) -> Result<LostChanges, StorageError> {
    let mut all = LostChanges { listed: access::compare(restored, lost)?, ..LostChanges::default() };
    for change in of_commands {
        if !all.listed.contains(&change) {
            all.listed.push(change);
        }
    }
    all.listed.extend(suspended_registrants(restored, lost)?);

    let mut counts: BTreeMap<LostKind, usize> = BTreeMap::new();
    for item in lost.range(&JOURNAL, (restored.header().index + 1, 0)..) {
        let (key, row) = item?;
        let of_row = [
            new_holds(restored, lost, key, &row)?,
            declared::disclosed_again(restored, lost, key, &row)?,
            declared::of_row(restored, lost, &row)?,
        ];
        for change in of_row.into_iter().flatten() {
            let count = counts.entry(change.kind).or_default();
            *count += 1;
            if *count <= LISTED_MAX {
                all.listed.push(change);
            } else {
                *all.unlisted.entry(change.kind).or_default() += 1;
            }
        }
    }
    all.listed.sort_by_key(|change| change.kind);
    Ok(all)
}

/// The holds and the registry's locks that a domain has in the end, but not in the restored state. They are reported
/// with the row of its last change.
fn new_holds(
    restored: &View,
    lost: &View,
    key: JournalKey,
    row: &JournalRow,
) -> Result<Vec<LostChange>, StorageError> {
    let changed = row.events.iter().filter_map(|event| match event {
        Event::Domain { name, .. } => Some(name),
        _ => None,
    });
    let names: BTreeSet<&DomainName> = changed.collect();

    let mut found = Vec::new();
    for name in names {
        let Some(old) = restored.get(&DOMAIN, name)? else { continue };
        let Some(new) = lost.get(&DOMAIN, name)?.filter(|new| new.id == old.id && new.row == key) else {
            continue;
        };
        let protects = |status: &Status| *status == Status::ClientHold || !status.is_client_status();
        let added = new.statuses.iter().filter(|status| protects(status) && !old.statuses.has(*status));
        let added: Vec<&str> = added.map(Status::as_str).collect();
        if !added.is_empty() {
            found.push(LostChange::new(LostKind::Hold, format!("{name}: {}", added.join(", "))));
        }
    }
    Ok(found)
}

/// Registrants whose domains a verification case has taken out of the zone.
fn suspended_registrants(restored: &View, lost: &View) -> Result<Vec<LostChange>, StorageError> {
    let mut found = Vec::new();
    for item in lost.range(&CASE, ..) {
        let (key, case) = item?;
        if !case.is_suspended() || restored.get(&CASE, &key)?.is_some_and(|old| old.is_suspended()) {
            continue;
        }
        if let Some(contact) = restored.get(&CONTACT, &key.0)? {
            let object = format!("domains of registrant {} in {}", contact.handle, key.1);
            found.push(LostChange::new(LostKind::Suspension, object));
        }
    }
    Ok(found)
}
