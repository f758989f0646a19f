//! What a restore to an earlier moment takes back: protections, money, privacy, decisions and settings.
//!
//! Two states are compared. The *restored* one is that of the chosen moment. The *lost* one has the rest of the log
//! too. A protection counts only for an object of the restored state, or for a name that it would sell again. No rule depends on this module.

mod access;
mod commands;
mod declared;
mod holds;
mod new_domains;
mod remedy;
mod retired_keys;
mod secrets;

pub use commands::{has_succeeded, is_examined, of_command};
pub use declared::Loss;
pub use remedy::{RandomSecret, Remedy};

use crate::{
    Command, RegistrarId, contact,
    engine::{
        event::Event,
        journal::{JournalKey, JournalRow},
        tables::{CASE, CONTACT, DOMAIN, JOURNAL},
    },
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, StorageError, View};
use words::words;

/// How many changes of each kind the journal adds to the list, besides those that can be repeated. A mistake that is worth
/// a restore can concern every domain.
pub const LISTED_MAX: usize = 10_000;

words! {
    /// What is lost, in the order of the repetition: a lock would keep an authInfo, and a suspended registrar can't set
    /// a hold.
    pub enum LostKind {
        Revocation = "revocation",
        Password = "password",
        /// A hold or a lock of a domain, or the registration of a name.
        Hold = "hold",
        Suspension = "suspension",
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
    /// What repeats it in the restored state, if commands can.
    pub repeat: Option<Remedy>,
    /// The registrar that must issue them; `None`: the operator.
    pub author: Option<RegistrarId>,
}

impl LostChange {
    fn new(kind: LostKind, object: String) -> LostChange {
        LostChange { kind, object, repeat: None, author: None }
    }

    fn repeatable(kind: LostKind, object: String, remedy: impl Into<Remedy>) -> LostChange {
        LostChange { repeat: Some(remedy.into()), ..LostChange::new(kind, object) }
    }

    fn revocation(object: String, repeat: Command) -> LostChange {
        LostChange::repeatable(LostKind::Revocation, object, repeat)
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
    all.listed.extend(retired_keys::compare(restored, lost)?);
    all.listed.extend(suspended_registrants(restored, lost)?);

    let mut counts: BTreeMap<LostKind, usize> = BTreeMap::new();
    for item in lost.range(&JOURNAL, (restored.header().index + 1, 0)..) {
        let (key, row) = item?;
        let of_row = [
            object_protections(restored, lost, key, &row)?,
            declared::disclosed_again(restored, lost, key, &row)?,
            declared::of_row(restored, lost, &row)?,
        ];
        for change in of_row.into_iter().flatten() {
            if change.repeat.is_some() {
                all.listed.push(change);
                continue;
            }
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

/// The holds, locks and authInfo of a domain or a contact. They are reported with the row of its last change.
fn object_protections(
    restored: &View,
    lost: &View,
    key: JournalKey,
    row: &JournalRow,
) -> Result<Vec<LostChange>, StorageError> {
    // A row can change an object more than once.
    let mut domains = BTreeSet::new();
    let mut contacts = BTreeSet::new();
    for event in &row.events {
        match event {
            Event::Domain { name, .. } => _ = domains.insert(name),
            Event::Contact { name, .. } => _ = contacts.insert(name),
            _ => {}
        }
    }

    let mut found = Vec::new();
    for name in domains {
        let Some(new) = lost.get(&DOMAIN, name)?.filter(|new| new.row == key) else { continue };
        match restored.get(&DOMAIN, name)? {
            Some(old) if old.id == new.id => {
                found.extend(secrets::of_domain(name, &old, &new));
                found.extend(holds::of_domain(restored, lost, name, &old, &new)?);
            }
            Some(_) => {}
            None => found.extend(new_domains::reserve(restored, lost, name, &new)?),
        }
    }
    for handle in contacts {
        if let Some((id, old)) = contact::by_handle(restored, handle)?
            && let Some(new) = lost.get(&CONTACT, &id)?
            && new.row == key
        {
            found.extend(secrets::of_contact(&old, &new));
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
