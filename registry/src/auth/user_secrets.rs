//! Sets a new password or new one-time codes. This ends all sessions of the user, on every node.

use super::{load_managed, panel_session, write};
use crate::{
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// The new secrets, already sealed; `None` leaves one unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserSecrets {
    pub name: String,
    pub password: Option<Sealed>,
    pub totp_secret: Option<Sealed>,
}

impl Rule for UserSecrets {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [&self.password, &self.totp_secret].map(|sealed| sealed.as_ref().map(|sealed| sealed.epoch))
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_managed(ctx, &self.name)?;
        if self.password.is_none() && self.totp_secret.is_none() {
            return Err(Refusal::NothingToDo.into());
        }
        let mut new = old.clone();
        if self.password.is_some() {
            new.password.clone_from(&self.password);
        }
        if self.totp_secret.is_some() {
            new.totp_secret.clone_from(&self.totp_secret);
            panel_session::forget_last_code(ctx, &self.name)?;
        }
        write(ctx, Some(&old), &mut new)?;
        panel_session::end_all(ctx, &self.name)?;
        super::sign_in::on_new_secrets(ctx, &self.name, self.password.is_some(), self.totp_secret.is_some())?;
        Ok(Reply::Ok)
    }
}
