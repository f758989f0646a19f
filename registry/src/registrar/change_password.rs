//! Changes a registrar's password, by the operator or by the registrar itself at login (RFC 5730 `newPW`).

use super::{CredentialKind, Registrar, announce_change, load_own, write};
use crate::{
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// The new password, hashed and sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarPassword {
    pub handle: String,
    pub password: Sealed,
    /// Whether the registrar's open EPP sessions end.
    #[serde(with = "storage::Since::<8>")]
    pub ends_sessions: bool,
}

impl Rule for RegistrarPassword {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.password.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, old) = load_own(ctx, &self.handle)?;
        let mut new = Registrar { password: self.password.clone(), updated: Some(ctx.at), ..old.clone() };
        if self.ends_sessions {
            new.end_epp_sessions(ctx)?;
        }
        write(ctx, id, Some(&old), &mut new)?;
        announce_change(ctx, id, CredentialKind::Password, "")?;
        Ok(Reply::Ok)
    }
}
