//! Finds the request for approval that an author has sent before.

use super::RepeatCheck;
use crate::{
    Actor, Command, Outcome, Reply,
    auth::{
        UserAdd,
        approval::{self, Approval, ApprovalGrant},
        sign_in::{OnboardedRegistrar, UserInvite},
    },
    crypto::seal::Sealed,
    engine::apply,
    tld::NewPolicy,
};
use storage::StorageError;

/// One author's pending requests that have the same reason.
pub struct WaitingRequests<'c> {
    check: RepeatCheck<'c>,
    requests: Vec<(u64, Approval)>,
}

impl<'c> WaitingRequests<'c> {
    /// # Errors
    /// The state can't be read.
    pub fn load(check: RepeatCheck<'c>) -> Result<WaitingRequests<'c>, StorageError> {
        let mut requests = approval::pending(check.view, check.at)?;
        requests.retain(|(_, request)| request.author == *check.by);
        Ok(WaitingRequests { check, requests })
    }

    /// The reply that an equal request has got, if that can still be approved.
    ///
    /// # Errors
    /// The state can't be read.
    pub fn find(&self, command: &Command) -> Result<Option<Reply>, StorageError> {
        for (number, request) in &self.requests {
            if !request.planned.as_deref().is_some_and(|planned| self.is_same(command, planned)) {
                continue;
            }
            let grant = Command::ApprovalGrant(ApprovalGrant::new(*number));
            let (outcome, _) = apply::dry_run(self.check.view, &Actor::System, &grant, self.check.at)?;
            if matches!(outcome, Outcome::Done(_)) {
                return Ok(Some(Reply::ApprovalRequested { number: *number, until: request.until }));
            }
        }
        Ok(None)
    }

    /// Ignores what differs each time that a command is prepared: first passwords, the sealing of an address, and the
    /// log index of a policy's check.
    fn is_same(&self, command: &Command, earlier: &Command) -> bool {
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
                self.align_invitation(&mut new.user, &old.user);
            }
            (Command::RegistrarAccredit(new), Command::RegistrarAccredit(old)) => {
                new.registrar.password.clone_from(&old.registrar.password);
                self.align_invitation(&mut new.user, &old.user);
            }
            (Command::UserAdd(new), Command::UserAdd(old)) => align_secrets(new, old),
            (Command::UserInvite(new), Command::UserInvite(old)) => self.align_invitation(new, old),
            (Command::UserEmailSet(new), Command::UserEmailSet(old)) => {
                self.align_email(&old.name, &mut new.email, old.email.as_ref());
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

    fn align_invitation(&self, new: &mut UserInvite, old: &UserInvite) {
        self.align_email(&old.name, &mut new.email, old.email.as_ref());
    }

    fn align_email(&self, user: &str, new: &mut Option<Sealed>, old: Option<&Sealed>) {
        if self.check.is_same_email(user, new.as_ref(), old) {
            *new = old.cloned();
        }
    }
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
