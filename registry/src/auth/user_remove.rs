//! Removes a user: the name stays reserved, and all credentials are deleted.

use super::{ensure_owner_remains, load_managed, panel_session, sign_in, write};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserRemove {
    pub name: String,
}

impl Rule for UserRemove {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_managed(ctx, &self.name)?;
        let mut new = old.clone();
        new.removed = Some(ctx.at);
        new.certificates.clear();
        new.unix_users.clear();
        (new.password, new.totp_secret) = (None, None);
        ensure_owner_remains(ctx, &old, &new)?;
        write(ctx, Some(&old), &mut new)?;
        panel_session::end_all(ctx, &self.name)?;
        sign_in::store(ctx, &self.name, &sign_in::SignIn::default())?;
        Ok(Reply::Ok)
    }
}
