//! Limits how many one-time codes somebody can guess who has a user's password or session (NIST SP 800-63B).
//!
//! Wrong passwords are not counted here, so that strangers can neither fill the log nor lock an account.

use super::{SignIn, UserMail, load, notify, store};
use crate::{
    Actor,
    auth::active_user,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// After so many wrong codes in a row, codes are refused until the password changes.
pub const WRONG_CODES_MAX: u8 = 20;

impl SignIn {
    /// Passkeys and recovery codes still work then, because nobody can guess them.
    pub fn refuses_codes(&self) -> bool {
        self.wrong_codes >= WRONG_CODES_MAX
    }
}

/// Counts a wrong code. The accepting node has found the password or the session valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrongCodeRecord {
    pub user: String,
}

impl Rule for WrongCodeRecord {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if *ctx.by != Actor::System {
            return Err(Refusal::NotOperator.into());
        }
        let mut sign_in = load(ctx, &self.user)?;
        if active_user(ctx, &self.user, ctx.at)?.is_none() || sign_in.refuses_codes() {
            return Err(Refusal::NothingToDo.into());
        }

        sign_in.wrong_codes += 1;
        if sign_in.refuses_codes() {
            notify(ctx, &self.user, &sign_in, UserMail::CodesRefused);
        }
        store(ctx, &self.user, &sign_in)?;
        Ok(Reply::Ok)
    }
}

/// Starts the count again after a right code.
///
/// # Errors
/// [`Refusal::AuthenticationFailed`] if codes are refused. The accepting node may not have known that yet.
pub(crate) fn on_right_code(ctx: &mut RuleContext<'_>, user: &str) -> Result<(), RuleError> {
    let sign_in = load(ctx, user)?;
    if sign_in.refuses_codes() {
        return Err(Refusal::AuthenticationFailed.into());
    }
    if sign_in.wrong_codes > 0 {
        store(ctx, user, &SignIn { wrong_codes: 0, ..sign_in })?;
    }
    Ok(())
}
