//! Lets the requester collect the disclosed data.

use super::{
    CollectionCode, MAX_CODE_ATTEMPTS, find, not_found, object_name, submit_request::ensure_system, write,
};
use crate::{
    DisclosureId,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// Checks the code that a requester typed. The node shows the copy only after this has succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureCollect {
    pub number: DisclosureId,
    pub code: CollectionCode,
}

impl Rule for DisclosureCollect {
    fn object(&self) -> String {
        object_name(self.number)
    }

    /// A wrong code is no refusal, because it must be counted. The last one closes the copy.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_system(ctx.by)?;
        let old = find(ctx, self.number)?;
        if old.documents.copy.is_none() {
            return Err(not_found(self.number).into());
        }
        let mut new = old.clone();
        let is_right = self.code == old.code;
        if is_right {
            new.attempts_left = MAX_CODE_ATTEMPTS;
            new.collected = old.collected.or(Some(ctx.at));
        } else {
            new.attempts_left = old.attempts_left.saturating_sub(1);
            new.documents.copy = new.documents.copy.filter(|_| new.attempts_left > 0);
        }
        if new != old {
            write(ctx, self.number, Some(&old), Some(&new))?;
        }
        Ok(Reply::CodeChecked { is_right, left: new.attempts_left })
    }
}
