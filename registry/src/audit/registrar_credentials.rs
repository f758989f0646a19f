//! All that lets somebody act as a registrar, and who made it.

use super::history::Author;
use crate::{
    Actor, CommandKind, RegistrarId, Timestamp,
    auth::{self, User, api_token},
    engine::record_with_history::{
        RecordChange, RecordWithHistory,
        change_chain::{ObjectVersion, versions},
    },
    registrar::{ANYWHERE, CredentialKind, Registrar},
    webhook,
};
use data_encoding::HEXUPPER;
use storage::{StorageError, View};

/// How many versions of a registrar are searched for the origins of its credentials.
const REGISTRAR_VERSIONS_MAX: usize = 2000;
/// The same for each of its users.
const USER_VERSIONS_MAX: usize = 100;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Credential {
    pub kind: CredentialKind,
    /// A certificate's fingerprint, a network, the name of a token or a user, or a webhook's ID and server. It is empty for
    /// the password.
    pub name: String,
    pub expires: Option<Timestamp>,
    /// `None`: too many changes have followed it.
    pub origin: Option<CredentialOrigin>,
}

/// Who made a credential, and when.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CredentialOrigin {
    pub by: Author,
    pub at: Timestamp,
}

/// The credentials of a registrar, in the order of their kinds.
pub fn credentials(
    view: &View,
    id: RegistrarId,
    registrar: &Registrar,
) -> Result<Vec<Credential>, StorageError> {
    let history = versions(view, &registrar.handle, Some(registrar.clone()), REGISTRAR_VERSIONS_MAX)?;
    let mut all = Vec::new();
    let mut add =
        |kind, name: String, expires, made: Option<(Actor, Timestamp)>| -> Result<(), StorageError> {
            let origin = made.map(|(by, at)| origin(view, &by, at)).transpose()?;
            all.push(Credential { kind, name, expires, origin });
            Ok(())
        };

    add(
        CredentialKind::Password,
        String::new(),
        None,
        last_change(&history, &registrar.handle, |_, was| was.password),
    )?;
    for certificate in &registrar.certificates {
        let made = last_change(&history, &registrar.handle, |_, was| {
            was.certificates.as_ref().is_some_and(|old| !old.contains(certificate))
        });
        add(CredentialKind::Certificate, HEXUPPER.encode(&certificate.fingerprint), certificate.until, made)?;
    }
    // Access from anywhere is nobody's network, and revoking it would lock the registrar out.
    for network in registrar.allow_from.iter().filter(|network| !ANYWHERE.contains(network)) {
        let made = last_change(&history, &registrar.handle, |_, was| {
            was.allow_from.as_ref().is_some_and(|old| !old.contains(network))
        });
        add(CredentialKind::Network, network.to_string(), None, made)?;
    }

    for token in api_token::of_registrar(view, id)? {
        let by = token
            .load_creator(view)?
            .map_or_else(|| Actor::operator("owner of a node"), |user| user.actor(""));
        add(CredentialKind::Token, token.name, Some(token.expires), Some((by, token.created)))?;
    }
    for user in auth::users_of_tenant(view, Some(id))? {
        let made = user_origin(view, &user)?;
        add(CredentialKind::User, user.name, user.until, made)?;
    }
    // Only the registrar can make one.
    for endpoint in webhook::of_registrar(view, id)? {
        let name = format!("{} {}", webhook::id_text(endpoint.id), webhook::origin(&endpoint.url));
        add(CredentialKind::Webhook, name, None, Some((Actor::Registrar(id), endpoint.created)))?;
    }
    Ok(all)
}

/// Who added a user. If somebody else has invited the user or set their secrets since, it is they.
fn user_origin(view: &View, user: &User) -> Result<Option<(Actor, Timestamp)>, StorageError> {
    let history = versions(view, &user.name, Some(user.clone()), USER_VERSIONS_MAX)?;
    Ok(last_change(&history, &user.name, |version, _| {
        matches!(version.row.command_kind(), Some(CommandKind::UserInvite | CommandKind::UserSecrets))
            && version.row.by.user_name() != Some(user.name.as_str())
    }))
}

/// The author and time of the newest change that `is_wanted` by its old values, or else of the object's creation.
pub(super) fn last_change<R: RecordWithHistory>(
    history: &[ObjectVersion<R>],
    name: &str,
    is_wanted: impl Fn(&ObjectVersion<R>, &R::Previous) -> bool,
) -> Option<(Actor, Timestamp)> {
    let found = history.iter().find(|version| {
        version.row.events.iter().filter_map(|event| R::change(event, name)).any(|change| match change {
            RecordChange::Created => true,
            RecordChange::Updated { was, .. } => is_wanted(version, was),
            RecordChange::Deleted { .. } => false,
        })
    });
    found.map(|version| (version.row.by.clone(), version.row.at))
}

fn origin(view: &View, by: &Actor, at: Timestamp) -> Result<CredentialOrigin, StorageError> {
    Ok(CredentialOrigin { by: Author::new(view, by)?, at })
}
