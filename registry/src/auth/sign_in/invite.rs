//! Invites a user, who then chooses a password and sets up a second factor.

use super::{SignIn, UserLinkKind, load, store};
use crate::{
    RegistrarId,
    auth::{User, UserAdd, invalid, load_managed, panel_session, users_of_tenant, write},
    contact::ValueHash,
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
    mail,
    registrar::RegistrarCreate,
};
use serde::{Deserialize, Serialize};
use storage::StorageError;

/// Makes an invitation link. An existing user loses password, second factors, sessions and earlier links at once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserInvite {
    pub name: String,
    /// Adds the user first.
    pub add: Option<UserAdd>,
    /// Where the link is mailed; `None`: to the address that the user has, if any.
    pub email: Option<Sealed>,
    /// The quota that a link to an unconfirmed address counts against.
    #[serde(with = "storage::Since::<4>")]
    pub mailbox: Option<ValueHash>,
}

impl Rule for UserInvite {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.email.as_ref().map(|email| email.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        match &self.add {
            Some(add) => {
                let name = self.name.clone();
                UserAdd { name, password: None, totp_secret: None, ..add.clone() }.apply(ctx)?;
            }
            None => self.revoke_credentials(ctx)?,
        }
        let old = load(ctx, &self.name)?;
        // otherwise an invitation could replace a colleague's address without approval
        if old.email.is_some() && self.email.is_some() {
            let reason = "the user has a confirmed address, and the invitation goes there; change it first";
            return Err(invalid("e-mail address", reason).into());
        }
        let unconfirmed = old.unconfirmed_email().filter(|_| old.email.is_none());
        let email = self.email.as_ref().or(unconfirmed).cloned();
        let mut new =
            SignIn { email: old.email, mailed: old.mailed, inbox_mail: old.inbox_mail, ..SignIn::default() };
        self.mailbox.map_or(Ok(()), |mailbox| mail::spend_quota(ctx, mailbox))?;
        new.issue(ctx, &self.name, UserLinkKind::Invitation, email)?;
        store(ctx, &self.name, &new)?;
        Ok(Reply::Ok)
    }
}

impl UserInvite {
    fn revoke_credentials(&self, ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
        let old = load_managed(ctx, &self.name)?;
        if ctx.by.user_name() == Some(&self.name) {
            return Err(invalid("name", "you can't invite yourself; ask a colleague").into());
        }
        Ok(end_secrets_and_sessions(ctx, &old)?)
    }
}

fn end_secrets_and_sessions(ctx: &mut RuleContext<'_>, user: &User) -> Result<(), StorageError> {
    write(ctx, Some(user), &mut User { password: None, totp_secret: None, ..user.clone() })?;
    panel_session::end_all(ctx, &user.name)
}

/// Leaves a registrar's users no way in but a new invitation. Nobody can tell which of them a thief has added or changed.
///
/// Their addresses end too, because the invitation would go to one that the thief has entered.
pub(crate) fn end_credentials_of_registrar(
    ctx: &mut RuleContext<'_>,
    registrar: RegistrarId,
) -> Result<(), StorageError> {
    for user in users_of_tenant(ctx, Some(registrar))? {
        end_secrets_and_sessions(ctx, &user)?;
        let old = load(ctx, &user.name)?;
        store(ctx, &user.name, &SignIn { inbox_mail: old.inbox_mail, ..SignIn::default() })?;
    }
    Ok(())
}

/// Creates a registrar and invites its first user, so that one approval covers both.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarAccredit {
    pub registrar: RegistrarCreate,
    pub user: UserInvite,
}

impl Rule for RegistrarAccredit {
    fn object(&self) -> String {
        self.registrar.object()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.registrar.epochs()[0], self.user.epochs()[0]]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if self.user.add.as_ref().and_then(|add| add.registrar.as_ref()) != Some(&self.registrar.handle) {
            return Err(invalid("registrar", "the first user must be a new user of the new registrar").into());
        }
        let reply = self.registrar.apply(ctx)?;
        self.user.apply(ctx)?;
        Ok(reply)
    }
}
