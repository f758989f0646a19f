//! Tells whether two requests for approval ask for the same.

use crate::{
    Command,
    auth::{
        UserAdd,
        sign_in::{OnboardedRegistrar, UserInvite},
    },
    crypto::seal::Sealed,
    tld::NewPolicy,
};

/// Ignores what differs each time that a command is prepared: first passwords, the sealing of an address, and the log
/// index of a policy's check. `is_same_email` compares two sealed addresses of a user.
pub(crate) fn is_same_command(
    command: &Command,
    earlier: &Command,
    is_same_email: impl Fn(&str, Option<&Sealed>, Option<&Sealed>) -> bool,
) -> bool {
    let align_email = |user: &str, new: &mut Option<Sealed>, old: Option<&Sealed>| {
        if is_same_email(user, new.as_ref(), old) {
            *new = old.cloned();
        }
    };
    let align_invitation =
        |new: &mut UserInvite, old: &UserInvite| align_email(&old.name, &mut new.email, old.email.as_ref());

    if command.kind() != earlier.kind() || command.object() != earlier.object() {
        return false;
    }

    let mut command = command.clone();
    match (&mut command, earlier) {
        (Command::RegistrarCreate(new), Command::RegistrarCreate(old)) => {
            new.password.clone_from(&old.password);
        }
        (Command::RegistrarOnboard(new), Command::RegistrarOnboard(old)) => {
            align_password(&mut new.registrar, &old.registrar);
            align_invitation(&mut new.user, &old.user);
        }
        (Command::RegistrarAccredit(new), Command::RegistrarAccredit(old)) => {
            new.registrar.password.clone_from(&old.registrar.password);
            align_invitation(&mut new.user, &old.user);
        }
        (Command::UserAdd(new), Command::UserAdd(old)) => align_secrets(new, old),
        (Command::UserInvite(new), Command::UserInvite(old)) => align_invitation(new, old),
        (Command::UserEmailSet(new), Command::UserEmailSet(old)) => {
            align_email(&old.name, &mut new.email, old.email.as_ref());
        }
        (Command::PolicySet(new), Command::PolicySet(old)) => new.checked_at = old.checked_at,
        (Command::PolicyApply(new), Command::PolicyApply(old)) => {
            if let (NewPolicy::Set(new), NewPolicy::Set(old)) = (&mut new.policy, &old.policy) {
                new.checked_at = old.checked_at;
            }
        }
        _ => {}
    }
    command == *earlier
}

fn align_password(new: &mut OnboardedRegistrar, old: &OnboardedRegistrar) {
    match (new, old) {
        (OnboardedRegistrar::New(new), OnboardedRegistrar::New(old)) => {
            new.password.clone_from(&old.password);
        }
        (OnboardedRegistrar::Imported(new), OnboardedRegistrar::Imported(old)) => {
            new.password.clone_from(&old.password);
        }
        _ => {}
    }
}

fn align_secrets(new: &mut UserAdd, old: &UserAdd) {
    if new.password.is_some() && old.password.is_some() {
        new.password.clone_from(&old.password);
    }
    if new.totp_secret.is_some() && old.totp_secret.is_some() {
        new.totp_secret.clone_from(&old.totp_secret);
    }
}
