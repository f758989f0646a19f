//! Users change their own password and second factors, in a session that is stepped up.

use super::{PASSKEYS_MAX, Passkey, RecoveryCode, UserMail, load, notify, second_factor, store};
use crate::{
    auth::{SessionToken, invalid, panel_session, write},
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    registrar::is_text,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CredentialsUpdate {
    pub user: String,
    /// The session that asks. It stays open.
    pub session: SessionToken,
    pub edit: CredentialEdit,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CredentialEdit {
    /// Ends the user's other sessions and all links.
    Password(Sealed),
    /// Ends the user's other sessions. `code` is the number of the code that proved the new secret.
    Totp {
        secret: Sealed,
        code: u64,
    },
    /// Replaces all codes.
    RecoveryCodes(Vec<RecoveryCode>),
    AddPasskey(Passkey),
    RemovePasskey(Vec<u8>),
}

impl Rule for CredentialsUpdate {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        match &self.edit {
            CredentialEdit::Password(secret) | CredentialEdit::Totp { secret, .. } => {
                [Some(secret.epoch), None]
            }
            _ => [None; 2],
        }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = panel_session::load_own_user(ctx, &self.user)?;
        if !panel_session::load_own_session(ctx, &self.user, &self.session)?.is_stepped_up(ctx.at) {
            return Err(Refusal::SessionExpired.into());
        }

        let mut user = old.clone();
        let mut sign_in = load(ctx, &self.user)?;
        match &self.edit {
            CredentialEdit::Password(password) => {
                user.password = Some(password.clone());
                sign_in.links.clear();
                sign_in.wrong_codes = 0;
                panel_session::end_others(ctx, &self.user, &self.session)?;
            }
            CredentialEdit::Totp { secret, code } => {
                user.totp_secret = Some(secret.clone());
                panel_session::forget_last_code(ctx, &self.user)?;
                panel_session::use_code(ctx, &self.user, *code)?;
                panel_session::end_others(ctx, &self.user, &self.session)?;
            }
            CredentialEdit::RecoveryCodes(codes) => {
                sign_in.recovery_codes = second_factor::checked_codes(codes)?;
            }
            CredentialEdit::AddPasskey(passkey) => {
                validate_passkey(passkey, &sign_in.passkeys)?;
                sign_in.passkeys.push(Passkey { created: ctx.at, last_challenge: None, ..passkey.clone() });
            }
            CredentialEdit::RemovePasskey(id) => {
                let position = sign_in.passkeys.iter().position(|passkey| passkey.id == *id);
                sign_in.passkeys.remove(position.ok_or(Refusal::NothingToDo)?);
            }
        }

        notify(ctx, &self.user, &sign_in, UserMail::CredentialsChanged);
        store(ctx, &self.user, &sign_in)?;
        write(ctx, Some(&old), &mut user)?;
        Ok(Reply::Ok)
    }
}

fn validate_passkey(new: &Passkey, present: &[Passkey]) -> Result<(), Refusal> {
    if !is_text(&new.label) {
        Err(invalid("passkey", "its name has 1 to 255 printable characters"))
    } else if present.iter().any(|passkey| passkey.id == new.id) {
        Err(invalid("passkey", "it is added already"))
    } else if present.len() >= PASSKEYS_MAX {
        Err(invalid("passkey", format!("you can have {PASSKEYS_MAX}; remove one first")))
    } else {
        Ok(())
    }
}
