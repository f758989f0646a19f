//! The passwords, second factors and authInfo that work in the restored state, but no longer in the lost one.

use super::{LostChange, LostKind, Remedy};
use crate::{
    Command, CommandKind,
    auth::{
        User,
        sign_in::{self, SignIn, UserEmailSet},
    },
    contact::{Contact, ContactUpdate},
    crypto::seal::Sealed,
    domain::{Domain, DomainUpdate},
    engine::record_with_history::{RecordWithHistory, change_chain::ChangeChain},
    registrar::Registrar,
    types::{
        authinfo::{AuthInfoStrength, NewAuthInfo},
        domain_name::DomainName,
    },
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, View};

const NO_AUTHINFO: NewAuthInfo = NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None };

/// What the lost commands have done to a record. A comparison can't tell, because a new sealing key changes every
/// sealed value.
#[derive(Default)]
struct LostHistory {
    /// The labels of the secret fields that they replaced.
    secrets: BTreeSet<&'static str>,
    commands: Vec<CommandKind>,
}

impl LostHistory {
    fn of<R: RecordWithHistory>(
        restored: &View,
        lost: &View,
        name: &str,
        new: R,
    ) -> Result<LostHistory, StorageError> {
        let first_lost = (restored.header().index + 1, 0);
        let mut history = LostHistory::default();
        for link in ChangeChain::begin(lost, name, Some(new))?.own_links_since(first_lost) {
            let link = link?;
            let command = link.row.command_kind();
            if command != Some(CommandKind::Reseal) {
                history.secrets.extend(link.secrets);
                history.commands.extend(command);
            }
        }
        Ok(history)
    }
}

fn replaced(object: String, remedy: impl Into<Remedy>) -> LostChange {
    LostChange::repeatable(LostKind::Password, object, remedy)
}

pub(super) fn of_registrar(
    restored: &View,
    lost: &View,
    new: &Registrar,
) -> Result<Option<LostChange>, StorageError> {
    let handle = &new.handle;
    if !LostHistory::of(restored, lost, handle, new.clone())?.secrets.contains("password") {
        return Ok(None);
    }
    Ok(Some(replaced(format!("password of registrar {handle}"), Remedy::RegistrarPassword(handle.clone()))))
}

pub(super) fn of_user(restored: &View, lost: &View, user: &User) -> Result<Vec<LostChange>, StorageError> {
    let name = &user.name;
    let history = LostHistory::of(restored, lost, name, user.clone())?;
    let old = sign_in::load(restored, name)?;
    let new = sign_in::load(lost, name)?;
    let mut found = Vec::new();

    // Whoever reads that mailbox can reset the password. This comes first, so that the others send no mail there.
    let sets_address = |kind: &CommandKind| {
        matches!(kind, CommandKind::UserEmailSet | CommandKind::UserLinkUse | CommandKind::RegistrarUnfreeze)
    };
    if history.commands.iter().any(sets_address) && has_lost_address(&old, &new) {
        let remove = UserEmailSet { name: name.clone(), email: None, mailbox: None };
        let object = format!("email address of user {name}");
        found.push(LostChange::revocation(object, Command::UserEmailSet(Box::new(remove))));
    }

    // A new invitation ends the earlier one, also that of a user who has no password yet.
    let ends_invitation =
        |kind: &CommandKind| matches!(kind, CommandKind::UserInvite | CommandKind::RegistrarUnfreeze);
    if history.secrets.contains("password") || history.commands.iter().any(ends_invitation) {
        found.push(replaced(format!("password of user {name}"), Remedy::UserPassword(name.clone())));
    }

    // Only its user can remove a single passkey or recovery code, so all second factors end together.
    if history.secrets.contains("one-time codes") || has_lost_factor(&old, &new) {
        let object = format!("second factors of user {name}");
        found.push(replaced(object, Remedy::UserSecondFactors(name.clone())));
    }
    Ok(found)
}

fn has_lost_address(old: &SignIn, new: &SignIn) -> bool {
    let is_gone = |old: Option<&Sealed>, new: Option<&Sealed>| old.is_some() && old != new;
    is_gone(old.email.as_ref(), new.email.as_ref())
        || is_gone(old.unconfirmed_email(), new.unconfirmed_email())
}

fn has_lost_factor(old: &SignIn, new: &SignIn) -> bool {
    old.passkeys.iter().any(|passkey| new.passkeys.iter().all(|kept| kept.id != passkey.id))
        || old.recovery_codes.iter().any(|code| !new.recovery_codes.contains(code))
}

pub(super) fn of_domain(name: &DomainName, old: &Domain, new: &Domain) -> Option<LostChange> {
    if old.authinfo.is_none() || old.authinfo == new.authinfo {
        return None;
    }
    let unset =
        DomainUpdate { name: name.to_string(), authinfo: Some(NO_AUTHINFO), ..DomainUpdate::default() };
    Some(replaced(format!("authInfo of domain {name}"), Command::DomainUpdate(Box::new(unset))))
}

pub(super) fn of_contact(old: &Contact, new: &Contact) -> Option<LostChange> {
    if old.authinfo.is_none() || old.authinfo == new.authinfo {
        return None;
    }
    let handle = &old.handle;
    let unset =
        ContactUpdate { handle: handle.clone(), authinfo: Some(NO_AUTHINFO), ..ContactUpdate::default() };
    Some(replaced(format!("authInfo of contact {handle}"), Command::ContactUpdate(Box::new(unset))))
}
