//! Changes that only their command describes. The lost state has no trace of what was revoked or erased.

use super::{LostChange, LostKind};
use crate::{
    Actor, Command, ContactId, Feature, Outcome, Refusal,
    auth::api_token,
    disclosure::RequesterToken,
    engine::{
        apply::dry_run,
        tables::{APPROVAL, CONTACT, FORMER_CONTACT, JOURNAL, TOKEN},
    },
    privacy::data_subject::SubjectErase,
    registrar,
    view::state_time,
    webhook,
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, View};

/// Whether [`of_command`] can find something for a command.
pub fn is_examined(command: &Command) -> bool {
    let command = command.unconditional();
    matches!(command, Command::ApprovalGrant(_) | Command::SubjectErase(_) | Command::RegistrarUnfreeze(_))
        || describe(command).is_some()
        || of_secret(command).is_some()
}

/// Whether the command of a log entry was carried out.
pub fn has_succeeded(lost: &View, index: u64) -> Result<bool, StorageError> {
    for item in lost.range(&JOURNAL, (index, 0)..=(index, u16::MAX)) {
        let (_, row) = item?;
        if row.due.is_none() {
            return Ok(matches!(row.outcome, Outcome::Done(_)));
        }
    }
    Ok(false)
}

/// What a lost command removes or replaces in the restored state, if it succeeds. `lost` is the state right before it.
pub fn of_command(restored: &View, lost: &View, command: &Command) -> Result<Vec<LostChange>, StorageError> {
    match command.unconditional() {
        Command::ApprovalGrant(grant) => {
            let planned = lost.get(&APPROVAL, &grant.number)?.and_then(|approval| approval.planned);
            match planned.as_deref() {
                None | Some(Command::ApprovalGrant(_)) => Ok(Vec::new()),
                Some(planned) => of_command(restored, lost, planned),
            }
        }
        Command::SubjectErase(erase) => of_erasure(restored, lost, erase),
        Command::RegistrarUnfreeze(unfreeze) if unfreeze.password.is_some() => {
            let mut found = of_api_tokens(restored, lost, &unfreeze.handle)?;
            if Feature::UnfreezeEndsAllAccess.is_on(lost)? {
                // Only another freeze and replacement repeats this.
                let object = format!("authInfo and webhooks of registrar {}", unfreeze.handle);
                found.push(LostChange::new(LostKind::Password, object));
            }
            Ok(found)
        }
        other => match of_secret(other) {
            Some(change) => Ok(vec![change]),
            None => Ok(Vec::from_iter(of_removal(restored, other)?)),
        },
    }
}

/// The secret that a command replaces, if its record has no history.
fn of_secret(command: &Command) -> Option<LostChange> {
    let kind = LostKind::Password;
    Some(match command {
        Command::RequesterToken(replace) => {
            // No token has this hash.
            let revoke =
                Command::RequesterToken(RequesterToken { name: replace.name.clone(), token: [0; 32] });
            LostChange::repeatable(kind, format!("token of {}", command.object()), revoke)
        }
        // It only signs what the registry sends, and so lets nobody in.
        Command::WebhookRotate(_) => LostChange::new(kind, format!("secret of webhook {}", command.object())),
        // A key is replaced by removing its provider, which is repeated.
        Command::ProviderSet(_) => {
            LostChange::new(kind, format!("key and addresses of {}", command.object()))
        }
        _ => return None,
    })
}

/// The API tokens that end when a freeze is lifted with a new password.
fn of_api_tokens(restored: &View, lost: &View, handle: &str) -> Result<Vec<LostChange>, StorageError> {
    let mut found = Vec::new();
    let Some((id, _)) = registrar::by_handle(lost, handle)? else { return Ok(found) };
    for token in api_token::of_registrar(lost, id)? {
        let revoke = api_token::ApiTokenRevoke { registrar: handle.to_owned(), name: token.name };
        found.extend(of_removal(restored, &Command::ApiTokenRevoke(revoke))?);
    }
    Ok(found)
}

/// What a command removes, if it can be repeated as it is.
fn describe(command: &Command) -> Option<(LostKind, String)> {
    let revoked = match command {
        Command::ApiTokenRevoke(revoke) => format!("API token {} of {}", revoke.name, revoke.registrar),
        Command::RegistrarDelete(_) => format!("registrar {}", command.object()),
        Command::WebhookDelete(_) => format!("webhook {}", command.object()),
        Command::DestinationRemove(_) => format!("destination {}", command.object()),
        Command::RevokeAttestations(_) => format!("attestations of {}", command.object()),
        Command::RequesterClose(_) | Command::ProviderRemove(_) => command.object(),
        Command::TokenRemove(_) => "allocation token".to_owned(),
        Command::AttachmentErase(erase) => {
            return Some((LostKind::Erasure, format!("file {:016x} of case {}", erase.id, erase.number)));
        }
        _ => return None,
    };
    Some((LostKind::Revocation, revoked))
}

/// `None` if the restored state doesn't have the object yet.
fn of_removal(restored: &View, command: &Command) -> Result<Option<LostChange>, StorageError> {
    let Some((kind, object)) = describe(command) else { return Ok(None) };
    let change = LostChange::repeatable(kind, object, command.clone());
    match command {
        // Its registrar can delete an endpoint at every feature level.
        Command::WebhookDelete(delete) => {
            let endpoints = webhook::all(restored)?;
            let owner = endpoints.iter().find(|it| it.id == delete.id).map(|it| it.registrar);
            Ok(owner.is_some().then_some(LostChange { author: owner, ..change }))
        }
        Command::TokenRemove(remove) => {
            let token = restored.get(&TOKEN, &remove.hash.0)?;
            Ok(token.map(|token| LostChange { object: format!("allocation token {}", token.id), ..change }))
        }
        _ => {
            let by = Actor::operator("restore").with_reason("a dry run");
            let (outcome, _) = dry_run(restored, &by, command, state_time(restored))?;
            Ok((!matches!(outcome, Outcome::Refused(Refusal::NotFound { .. }))).then_some(change))
        }
    }
}

/// One change for each record, so that a contact which is in use again doesn't keep the others from being erased.
fn of_erasure(restored: &View, lost: &View, erase: &SubjectErase) -> Result<Vec<LostChange>, StorageError> {
    let erasure = |object: String, repeat: SubjectErase| {
        LostChange::repeatable(LostKind::Erasure, object, Command::SubjectErase(Box::new(repeat)))
    };
    let mut found = Vec::new();
    let mut contacts: BTreeSet<ContactId> = erase.contacts.iter().map(|(id, _)| *id).collect();

    for key in &erase.versions {
        let first_lost = (key.0, restored.header().index + 1, 0);
        if let Some(version) = restored.get(&FORMER_CONTACT, key)? {
            let object = format!("data of contact {} until {}", version.handle, version.ended);
            let handles = vec![version.handle];
            found.push(erasure(object, SubjectErase { handles, contacts: Vec::new(), versions: vec![*key] }));
        } else if *key >= first_lost
            && lost.row_keys(&FORMER_CONTACT, first_lost..).next().transpose()? == Some(*key)
        {
            // The first version that was replaced after the chosen moment is current again.
            contacts.insert(key.0);
        }
    }

    for id in contacts {
        let Some(contact) = restored.get(&CONTACT, &id)? else { continue };
        let object = format!("contact {}", contact.handle);
        let contacts = vec![(id, contact.row)];
        let handles = vec![contact.handle];
        found.push(erasure(object, SubjectErase { handles, contacts, versions: Vec::new() }));
    }
    Ok(found)
}
