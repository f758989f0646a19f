//! What visitors who are not signed in can do: ask for a password reset, and use a link. A node issues the commands.

use super::{RecoveryCode, UserLinkKind, UserMail, load, notify, second_factor, store};
use crate::{
    Feature,
    auth::{active_user, panel_session, write},
    crypto::seal::Sealed,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    types::time::MINUTE_MS,
};
use serde::{Deserialize, Serialize};

/// The least time between two reset mails to one user: 15 minutes.
const RESET_PAUSE_MS: i64 = 15 * MINUTE_MS;

/// Mails a reset link to the confirmed address of a user who has a password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasswordResetRequest {
    pub name: String,
}

impl Rule for PasswordResetRequest {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_node(ctx)?;
        let has_password = active_user(ctx, &self.name, ctx.at)?.is_some_and(|user| user.password.is_some());
        let mut sign_in = load(ctx, &self.name)?;
        let last = sign_in.link(UserLinkKind::PasswordReset);
        let is_recent = last.is_some_and(|link| ctx.at < link.issued.plus_ms(RESET_PAUSE_MS));
        if !has_password || sign_in.email.is_none() || is_recent {
            return Err(Refusal::NothingToDo.into());
        }
        sign_in.issue(ctx, &self.name, UserLinkKind::PasswordReset, None)?;
        store(ctx, &self.name, &sign_in)?;
        Ok(Reply::Ok)
    }
}

/// Uses a link up. The accepting node has checked its HMAC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserLinkUse {
    pub name: String,
    pub serial: u64,
    pub action: LinkAction,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkAction {
    AcceptInvitation {
        password: Sealed,
        totp_secret: Sealed,
        recovery_codes: Vec<RecoveryCode>,
        /// Whether the link came by mail, which confirms the address.
        was_mailed: bool,
    },
    /// The second factors stay as they are.
    ResetPassword(Sealed),
    ConfirmEmail,
}

impl Rule for UserLinkUse {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        match &self.action {
            LinkAction::AcceptInvitation { password, totp_secret, .. } => {
                [Some(password.epoch), Some(totp_secret.epoch)]
            }
            LinkAction::ResetPassword(password) => [Some(password.epoch), None],
            LinkAction::ConfirmEmail => [None; 2],
        }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_node(ctx)?;
        let old = active_user(ctx, &self.name, ctx.at)?.ok_or(Refusal::LinkInvalid)?;
        // A user outlasts a freeze, and so do the user's links.
        if let Some(id) = old.registrar {
            crate::registrar::ensure_not_stopped_by_freeze(ctx, id)?;
        }

        let mut user = old.clone();
        let mut sign_in = load(ctx, &self.name)?;
        let link = sign_in.valid_link(self.serial, ctx.at).cloned().ok_or(Refusal::LinkInvalid)?;
        sign_in.remove_link(link.kind);

        match (link.kind, &self.action) {
            (
                UserLinkKind::Invitation,
                LinkAction::AcceptInvitation { password, totp_secret, recovery_codes, was_mailed },
            ) => {
                // The accepting node has checked this too, but its state may be stale.
                if !*was_mailed
                    && Feature::InvitationEndsWithInviter.is_on(ctx)?
                    && !link.is_inviter_copy_valid(ctx, ctx.at)?
                {
                    return Err(Refusal::LinkInvalid.into());
                }
                (user.password, user.totp_secret) = (Some(password.clone()), Some(totp_secret.clone()));
                sign_in.wrong_codes = 0;

                // The last code belongs to the old secret, so it must not block a code of the new one.
                panel_session::forget_last_code(ctx, &self.name)?;
                sign_in.recovery_codes = second_factor::checked_codes(recovery_codes)?;

                // Only an invitation that arrived by mail proves that the user reads this address.
                match link.email {
                    Some(email) if *was_mailed => sign_in.email = Some(email),
                    Some(email) => {
                        // the daily limit must not stop the acceptance
                        sign_in.mailed.pop();
                        sign_in.issue(ctx, &self.name, UserLinkKind::EmailConfirmation, Some(email))?;
                    }
                    None => notify(ctx, &self.name, &sign_in, UserMail::CredentialsChanged),
                }
            }
            (UserLinkKind::PasswordReset, LinkAction::ResetPassword(password)) => {
                user.password = Some(password.clone());
                sign_in.wrong_codes = 0;
                // whoever knew the old password may have asked for another address
                sign_in.links.clear();
                panel_session::end_all(ctx, &self.name)?;
                if let Some(id) = old.registrar {
                    crate::registrar::mail_password_reset(ctx, id)?;
                }
                notify(ctx, &self.name, &sign_in, UserMail::CredentialsChanged);
            }
            (UserLinkKind::EmailConfirmation, LinkAction::ConfirmEmail) => {
                sign_in.email = link.email;

                // An open reset link went to the previous address, so it must stop working.
                sign_in.remove_link(UserLinkKind::PasswordReset);
            }
            _ => return Err(Refusal::LinkInvalid.into()),
        }

        store(ctx, &self.name, &sign_in)?;
        write(ctx, Some(&old), &mut user)?;
        Ok(Reply::Ok)
    }
}

fn ensure_node(ctx: &RuleContext<'_>) -> Result<(), Refusal> {
    if *ctx.by == Actor::System { Ok(()) } else { Err(Refusal::NotOperator) }
}
