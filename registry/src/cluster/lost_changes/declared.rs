//! The lost changes that their command's declaration lists, and personal data that would be public again.

use super::{LostChange, LostKind};
use crate::{
    Actor, CommandKind, Outcome,
    audit::history::Author,
    auth::approval,
    billing::LedgerEntryKind,
    contact::{self, PublicContact},
    domain::Domain,
    engine::{
        event::Event,
        journal::{JournalKey, JournalRow},
        record_with_history::RecordChange,
        tables::{CONTACT, DOMAIN},
    },
    poll::message::PollMessage,
    registrar,
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, View};

/// What it means if a restore takes a command back. Its row in [`crate::engine::command`] declares that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// `routine`: jobs repeat it, nothing depends on it, or the journal has the command that it carries.
    Routine,
    /// `compared`: the comparison of the two states names what it has taken away.
    Compared,
    /// `objects`: it changes a registrar's objects. The registrar's file has its own changes, and staff's are listed.
    Objects,
    /// `money`, `privacy`, `decision` or `setting`: it is listed, whoever issued it.
    Listed(LostKind),
}

/// The lines for a lost journal row.
pub(super) fn of_row(
    restored: &View,
    lost: &View,
    row: &JournalRow,
) -> Result<Vec<LostChange>, StorageError> {
    let kind = match row.command_kind().map(CommandKind::loss) {
        _ if !matches!(row.outcome, Outcome::Done(_)) => return Ok(Vec::new()),
        Some(Loss::Listed(kind)) => kind,
        Some(Loss::Objects) if row.by.is_operator() => LostKind::Decision,
        _ => return Ok(Vec::new()),
    };

    let mut found = Vec::new();
    for event in &row.events {
        if let Event::LedgerEntry(entry) = event
            && matches!(entry.kind, LedgerEntryKind::Payment | LedgerEntryKind::Manual)
        {
            let registrar = registrar::handle_of(lost, entry.registrar)?;
            let what = if entry.kind == LedgerEntryKind::Payment { "payment" } else { "correction" };
            found.push(LostChange::new(
                LostKind::Money,
                format!("{what} of {} for {registrar} at {}", entry.money, row.at),
            ));
        }
    }
    if found.is_empty()
        && let Some(subject) = subject_of(restored, lost, row)?
    {
        let mut object = format!("{} {subject}", row.command).trim_end().to_owned();
        if row.by != Actor::System {
            object += &format!(" by {}", Author::new(lost, &row.by)?);
        }
        found.push(LostChange::new(kind, object));
    }
    Ok(found)
}

/// What to repeat a row's command with. `None` if the revocations cover all of it.
fn subject_of(restored: &View, lost: &View, row: &JournalRow) -> Result<Option<String>, StorageError> {
    if row.command_kind() == Some(CommandKind::ApprovalSettingsSet) {
        let old = approval::settings(restored)?;
        let new = approval::settings(lost)?;
        let is_revocation = |word: &str| match word.split_once('=') {
            Some(("registrar_access", _)) => new.registrar_access && !old.registrar_access,
            Some(("payments", _)) => new.payments && !old.payments,
            Some(("delegations", _)) => new.delegations && !old.delegations,
            _ => false,
        };
        let rest: Vec<&str> = row.object.split_whitespace().filter(|word| !is_revocation(word)).collect();
        return Ok((!rest.is_empty()).then(|| rest.join(" ")));
    }

    let mut pauses = Vec::new();
    for event in &row.events {
        if let Event::Broadcast { message: PollMessage::TldPaused { tld, until, .. }, .. } = event {
            pauses.push(format!("{tld} until {until}"));
        }
    }
    Ok(Some(if pauses.is_empty() { row.object.to_string() } else { pauses.join(", ") }))
}

/// The contacts and domains of the restored state that show the public something that they no longer did in the end. They
/// are reported with the row of their last change.
pub(super) fn disclosed_again(
    restored: &View,
    lost: &View,
    key: JournalKey,
    row: &JournalRow,
) -> Result<Vec<LostChange>, StorageError> {
    let mut objects = Vec::new();
    for event in &row.events {
        match event {
            Event::Contact { name, change } => {
                let Some((id, old)) = contact::by_handle(restored, name)? else { continue };
                let new = lost.get(&CONTACT, &id)?;
                let is_last =
                    new.as_ref().map_or(matches!(change, RecordChange::Deleted { .. }), |new| new.row == key);
                let shown = new.as_ref().map(|new| public_values(&new.public)).unwrap_or_default();
                if is_last && public_values(&old.public).iter().any(|value| !shown.contains(value)) {
                    objects.push(format!(
                        "contact {} publishes data that was withdrawn or replaced",
                        old.handle
                    ));
                }
            }
            Event::Domain { name, change } => {
                let Some(old) = restored.get(&DOMAIN, name)? else { continue };
                let new = lost.get(&DOMAIN, name)?.filter(|new| new.id == old.id);
                if !new.as_ref().map_or(matches!(change, RecordChange::Deleted { .. }), |new| new.row == key)
                {
                    continue;
                }
                let kept = BTreeSet::from_iter(new.iter().flat_map(Domain::contact_ids));
                for id in BTreeSet::from_iter(old.contact_ids()).difference(&kept) {
                    let contact = contact::load_linked(restored, *id)?;
                    if !public_values(&contact.public).is_empty() {
                        objects
                            .push(format!("domain {name} publishes its former contact {}", contact.handle));
                    }
                }
            }
            _ => {}
        }
    }
    objects.dedup();
    Ok(objects.into_iter().map(|object| LostChange::new(LostKind::Privacy, object)).collect())
}

/// Each with whether only TLDs show it that publish legal persons.
fn public_values(public: &PublicContact) -> Vec<(bool, &String)> {
    let postal = public.postal.iter().flat_map(|it| {
        [&it.name, &it.org, &it.city, &it.state, &it.postal_code].into_iter().flatten().chain(&it.street)
    });
    let own = [&public.voice, &public.fax, &public.email].into_iter().flatten().chain(postal);
    let of_legal_person = public.legal.iter().flat_map(|legal| public_values(legal));
    own.map(|value| (false, value)).chain(of_legal_person.map(|(_, value)| (true, value))).collect()
}
