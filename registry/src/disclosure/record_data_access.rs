//! Records that somebody reads the documents of a request, and the requested data. Nothing else changes.

use super::{find, not_found, object_name};
use crate::{
    DisclosureId,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{Refusal, RuleError},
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
        if find(ctx, self.number)?.received.is_none() {
            return Err(not_found(self.number).into());
        }
        match ctx.by {
            Actor::Operator { reason, .. } if reason.is_empty() => Err(Refusal::ReasonMissing.into()),
            _ => Ok(Reply::Ok),
        }
    }
}
