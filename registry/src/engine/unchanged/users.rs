//! Compares commands with registrars and users. A password is only the first one, so it is never compared.

use super::{RepeatCheck, have_same_items};
use crate::{
    Command, RegistrarId, RuleError,
    auth::{
        self, User, UserAdd, UserUpdate,
        sign_in::{self, OnboardedRegistrar, RegistrarOnboard, UserInvite, UserLinkKind},
    },
    crypto::seal::Sealed,
    registrar::{self, Registrar, RegistrarCreate, RegistrarUpdate},
};

impl RepeatCheck<'_> {
    pub(super) fn has_account(&self, command: &Command) -> Result<bool, RuleError> {
        Ok(match command {
            Command::RegistrarCreate(create) => self.has_registrar(create)?,
            Command::RegistrarOnboard(onboard) => self.is_onboarded(onboard)?,
            Command::RegistrarResume(resume) => self.can_act(&resume.handle)?,
            Command::RegistrarUnfreeze(unfreeze) => self.can_act(&unfreeze.handle)?,
            Command::UserAdd(add) => self.equal_user(add)?.is_some_and(|user| {
                user.language == add.language
                    && user.password.is_some() == add.password.is_some()
                    && user.totp_secret.is_some() == add.totp_secret.is_some()
            }),
            Command::UserInvite(invite) => {
                let Some(add) = &invite.add else { return Ok(false) };
                let Some(user) = self.equal_user(add)? else { return Ok(false) };
                let has_language = add.language == sign_in::BROWSER_LANGUAGE || add.language == user.language;
                has_language && self.is_invited(&user, invite)?
            }
            Command::UserUpdate(update) => {
                self.user(&update.name)?.is_some_and(|user| has_update(&user, update))
            }
            Command::UserRemove(remove) => {
                auth::user_by_name(self.view, &remove.name)?.is_some_and(|user| user.removed.is_some())
            }
            // An address that isn't confirmed yet gets its link again.
            Command::UserEmailSet(set) => {
                let stored = sign_in::load(self.view, &set.name)?;
                stored.unconfirmed_email().is_none()
                    && self.is_same_email(&set.name, set.email.as_ref(), stored.email.as_ref())
            }
            _ => false,
        })
    }

    /// Whether both addresses exist, and are equal.
    pub(super) fn is_same_email(&self, user: &str, one: Option<&Sealed>, other: Option<&Sealed>) -> bool {
        let open = |sealed: Option<&Sealed>| sign_in::open_email(self.keys, user, sealed?).ok();
        open(one).is_some_and(|address| Some(address) == open(other))
    }

    fn registrar_id(&self, handle: &str) -> Result<RegistrarId, RuleError> {
        registrar::acting_for(self.view, self.by, Some(handle))
    }

    fn can_act(&self, handle: &str) -> Result<bool, RuleError> {
        Ok(registrar::by_handle(self.view, handle)?.is_some_and(|(_, found)| found.suspended.is_none()))
    }

    fn has_registrar(&self, create: &RegistrarCreate) -> Result<bool, RuleError> {
        let RegistrarCreate { handle, profile, password: _, certificate, allow_from, sessions_max } = create;
        let Some((_, stored)) = registrar::by_handle(self.view, handle)? else { return Ok(false) };

        let mut requested = Registrar {
            handle: handle.clone(),
            profile: profile.clone(),
            certificates: Vec::from_iter(*certificate),
            allow_from: allow_from.iter().map(registrar::canonical_network).collect(),
            sessions_max: *sessions_max,
            ..stored.clone()
        };
        requested.open_in_sandbox(self.view)?;
        Ok(have_same_items(&requested.allow_from, &stored.allow_from)
            && Registrar { allow_from: stored.allow_from.clone(), ..requested } == stored)
    }

    fn is_onboarded(&self, onboard: &RegistrarOnboard) -> Result<bool, RuleError> {
        let RegistrarOnboard {
            registrar: OnboardedRegistrar::Imported(known),
            accounts,
            user: invite,
            access,
        } = onboard
        else {
            return Ok(false);
        };
        let Some(user) = self.user(&invite.name)? else { return Ok(false) };
        let is_own_user = invite.add.is_none() && user.registrar == Some(self.registrar_id(&known.handle)?);
        if !is_own_user || !self.is_invited(&user, invite)? {
            return Ok(false);
        }

        let update = RegistrarUpdate {
            handle: known.handle.clone(),
            access: access.clone(),
            ..RegistrarUpdate::default()
        };
        let mut steps = vec![Command::RegistrarUpdate(Box::new(update))];
        steps.extend(accounts.iter().cloned().map(Command::AccountSet));
        for step in &steps {
            if self.try_command(step)?.is_none() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn user(&self, name: &str) -> Result<Option<User>, RuleError> {
        Ok(auth::user_by_name(self.view, name)?.filter(|user| user.removed.is_none()))
    }

    /// The user that a command would add, if they have its values. The callers compare the language and the secrets.
    fn equal_user(&self, add: &UserAdd) -> Result<Option<User>, RuleError> {
        let employer = add.registrar.as_deref().map(|handle| self.registrar_id(handle)).transpose()?;
        Ok(self.user(&add.name)?.filter(|user| {
            user.registrar == employer
                && user.role == add.role
                && user.until == add.until
                && user.program.is_some() == add.is_program
                && add.certificate.is_none_or(|certificate| user.certificates.contains(&certificate))
        }))
    }

    /// Whether the user has accepted an invitation or still can, and has its address.
    fn is_invited(&self, user: &User, invite: &UserInvite) -> Result<bool, RuleError> {
        let stored = sign_in::load(self.view, &user.name)?;
        let is_open = stored.link(UserLinkKind::Invitation).is_some_and(|link| self.at < link.until());
        let address = stored.email.as_ref().or(stored.unconfirmed_email());
        let has_address =
            invite.email.is_none() || self.is_same_email(&user.name, invite.email.as_ref(), address);
        Ok((is_open || user.password.is_some()) && has_address)
    }
}

/// The rule reports the withdrawal of an absent credential, which may be a typo.
fn has_update(user: &User, update: &UserUpdate) -> bool {
    let UserUpdate {
        name: _,
        role,
        until,
        language,
        add_certificate,
        withdraw_certificate,
        add_unix_user,
        remove_unix_user,
        is_program,
    } = update;
    role.is_none_or(|role| role == user.role)
        && until.is_none_or(|until| until == user.until)
        && language.as_ref().is_none_or(|language| *language == user.language)
        && add_certificate.is_none_or(|certificate| user.certificates.contains(&certificate))
        && add_unix_user.as_ref().is_none_or(|account| user.unix_users.contains(account))
        && is_program.is_none_or(|is_program| is_program == user.program.is_some())
        && withdraw_certificate.is_none()
        && remove_unix_user.is_none()
}
