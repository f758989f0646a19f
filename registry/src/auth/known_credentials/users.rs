//! What lets somebody act as another user.

use super::{KnownCredentialKind as Kind, Search, USER_VERSIONS_MAX};
use crate::{
    Actor, CommandKind, RegistrarId,
    audit::history::{ObjectVersion, versions},
    auth::{
        User, UserPrevious,
        sign_in::{self, UserLinkKind},
        users_of_tenant,
    },
    engine::journal::JournalRow,
    registrar::last_change,
};
use data_encoding::HEXUPPER;
use storage::StorageError;

impl Search<'_> {
    /// Suspended users are included, because their credentials work again afterwards.
    pub(super) fn users(&mut self, tenant: Option<RegistrarId>) -> Result<(), StorageError> {
        for other in users_of_tenant(self.view, tenant)? {
            if other.name == self.user.name || other.has_left(self.at) {
                continue;
            }
            let versions = versions(self.view, &other.name, Some(other.clone()), USER_VERSIONS_MAX)?;
            let history = UserHistory { user: other, versions };
            self.panel_sign_in(&history)?;
            self.command_line(&history);
        }
        Ok(())
    }

    fn panel_sign_in(&mut self, history: &UserHistory) -> Result<(), StorageError> {
        let other = &history.user;
        let sign_in = sign_in::load(self.view, &other.name)?;

        let password_author = history.last_author(|_, was| was.password);
        let totp_author = history.last_author(|_, was| was.totp_secret);
        let knows_password = other.password.is_some() && self.may_be(password_author.as_ref());
        let knows_totp = other.totp_secret.is_some() && self.may_be(totp_author.as_ref());
        // Only these replace every second factor, and so shut out whoever had the account before.
        let account_author = history.last_author(|row, was| match row.command_kind() {
            Some(CommandKind::UserInvite) => true,
            Some(CommandKind::UserSecrets) => {
                was.totp_secret && row.by.user_name() != Some(other.name.as_str())
            }
            _ => false,
        });
        if knows_password || knows_totp {
            self.add(Kind::UserSecrets, &other.name, "");
        } else if other.password.is_some() && self.may_be(account_author.as_ref()) {
            self.add(Kind::Account, &other.name, "");
        }

        if let Some(link) = sign_in.link(UserLinkKind::Invitation)
            && link.issuer.as_ref() == Some(&self.user.name)
            && link.email.is_some()
            && self.at < link.until()
        {
            self.add(Kind::Invitation, &other.name, "");
        }

        let has_address = sign_in.email.is_some() || sign_in.link(UserLinkKind::EmailConfirmation).is_some();
        let address_change =
            history.versions.iter().find(|it| it.row.command_kind() == Some(CommandKind::UserEmailSet));
        if has_address && address_change.is_some_and(|it| self.may_be(Some(&it.row.by))) {
            self.add(Kind::UserEmail, &other.name, "");
        }
        Ok(())
    }

    fn command_line(&mut self, history: &UserHistory) {
        let other = &history.user;
        for certificate in &other.certificates {
            let author = history.last_author(|_, was| {
                was.certificates.as_ref().is_some_and(|old| !old.contains(certificate))
            });
            if certificate.until.is_none_or(|until| self.at < until) && self.may_be(author.as_ref()) {
                self.add(Kind::UserCertificate, &other.name, &HEXUPPER.encode(&certificate.fingerprint));
            }
        }
        for account in &other.unix_users {
            let author = history
                .last_author(|_, was| was.unix_users.as_ref().is_some_and(|old| !old.contains(account)));
            if self.may_be(author.as_ref()) {
                self.add(Kind::UnixUser, &other.name, account);
            }
        }
    }
}

struct UserHistory {
    user: User,
    /// The newest first.
    versions: Vec<ObjectVersion<User>>,
}

impl UserHistory {
    /// The author of the newest change that `is_wanted`, or else of the user's creation. `None`: it is too far back.
    fn last_author(&self, is_wanted: impl Fn(&JournalRow, &UserPrevious) -> bool) -> Option<Actor> {
        let change =
            last_change(&self.versions, &self.user.name, |version, was| is_wanted(&version.row, was));
        change.map(|(author, _)| author)
    }
}
