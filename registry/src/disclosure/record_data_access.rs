//! Records that somebody reads the documents of a request, and the requested data.

use super::{data_subject, find, not_found, object_name, write};
use crate::{
    DisclosureId,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// Must be committed before anything is shown. The journal keeps who reads it, and why.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureReveal {
    pub number: DisclosureId,
}

impl Rule for DisclosureReveal {
    fn object(&self) -> String {
        object_name(self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = find(ctx, self.number)?;
        if old.received.is_none() {
            return Err(not_found(self.number).into());
        }
        ctx.by.ensure_reason()?;

        let mut new = old.clone();
        data_subject::record_reader(ctx, self.number, &mut new)?;
        if new != old {
            write(ctx, self.number, Some(&old), Some(&new))?;
        }
        Ok(Reply::Ok)
    }
}
